import { Link } from "wouter";
import { sum } from "../../../server/protocol/bigints.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { coverText, percentDownText } from "../../../server/wording/ratios.ts";
import { useApiQuery } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { Fact } from "../../components/Fact.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { useEarlyExit } from "../../components/LeaseTerm.tsx";
import { Section } from "../../components/Section.tsx";
import { countText } from "../../format.ts";
import { hasSilentGpus, measuresOf } from "../../gpus/cells.ts";
import { GpuMap } from "../../gpus/GpuMap.tsx";
import { useTexts } from "../../gpus/Reading.tsx";
import { useLastDays } from "../../gpus/useLastDays.ts";
import { useLanguage } from "../../language.tsx";
import { shortModelOf } from "../../parts/tranche/offerList.ts";
import type { MarketFormatter } from "./marketFormatter.tsx";

const DAY_COUNT = 30;

interface BehindProps {
  title: string;
  formatter: MarketFormatter;
}

/** The GPUs and the rent behind a market's collateral. */
export function BehindSection({ market, ...props }: BehindProps & { market: Market }) {
  const facility = useCoins().facilityOf(market.params.collateralToken);
  return facility && <Behind facility={facility} {...props} />;
}

function Behind({ facility, title, formatter }: BehindProps & { facility: Facility }) {
  const { loan: words, cash, percent } = formatter;
  const { language } = useLanguage();
  const textsOf = useTexts();
  const { address, paymentCount, cover } = facility;
  const asked = { params: { address } };
  const hour = useApiQuery("/v1/last-hour", { query: { facility: address } }).data;
  const uptime = useLastDays(address, DAY_COUNT, "range").data?.items[0]?.availabilityBps ?? null;
  const paymentIndex = String(paymentCount - 1);
  const flow = useApiQuery(
    "/v1/facilities/:address/payments/:paymentIndex/flow",
    paymentCount === 0 ? null : { params: { address, paymentIndex } },
  ).data;
  const unpaid = useApiQuery("/v1/facilities/:address/servicing", asked).data?.unpaid;
  const defaulter = useApiQuery("/v1/facilities/:address/outcomes", asked).data?.defaulter;
  const model = shortModelOf(useApiQuery("/v1/facilities/:address/pool", asked).data?.models ?? []);
  const overdueAssets = unpaid && sum(unpaid.map((one) => (one.state === "Overdue" ? BigInt(one.leftAssets) : 0n)));
  const rentAssets = flow && sum(flow.sources.map(({ kind, assets }) => (kind === "Lot" ? BigInt(assets) : 0n)));
  const texts = hour?.report ? textsOf(measuresOf(hour.total), hour.total) : undefined;
  const exit = useEarlyExit(facility);
  const footer = (
    <div className="spread">
      {paymentCount > 0 && (
        <Link className="link" href={`/audit/waterfall?facility=${address}&date=${paymentIndex}`}>
          {words.checkPayout} <Glyph name="arrow" />
        </Link>
      )}
      <Link className="link" href={`/facilities/${address}`}>
        {shownName(facility.name, language)} <Glyph name="arrow" />
      </Link>
    </div>
  );
  return (
    <Section className="deep" title={title} footer={footer}>
      <GpuMap isCompact facility={address} name={words.gpus(countText(facility.gpuCount, language), model)} />
      <Figures perRow={3}>
        <Figure label={words.reporting} tone={hour && hasSilentGpus(hour.total) ? "bad" : undefined}>
          {texts?.reported ?? words.unknown}
        </Figure>
        <Figure label={words.inUse}>{texts?.use ?? words.unknown}</Figure>
        <Figure label={words.uptime(DAY_COUNT)}>{uptime === null ? words.unknown : percentDownText(uptime)}</Figure>
      </Figures>
      <dl className="facts">
        <Fact label={words.lastRent}>
          {paymentCount === 0 ? words.noneYet : rentAssets === undefined ? words.unknown : cash(rentAssets)}
        </Fact>
        <Fact label={words.overdue}>
          {overdueAssets ? <span className="bad">{cash(overdueAssets)}</span> : unpaid ? words.none : words.unknown}
        </Fact>
        <Fact label={words.cover}>{cover === null ? words.unknown : coverText(cover.ratioBps, language)}</Fact>
        <Fact label={words.largest}>{defaulter ? percent(defaulter.rentBps, 0) : words.unknown}</Fact>
      </dl>
      {exit && <small className="warn">{exit}</small>}
    </Section>
  );
}
