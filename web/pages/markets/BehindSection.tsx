import { Link } from "wouter";
import { sum } from "../../../server/protocol/bigints.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import type { FacilityTelemetry } from "../../../server/schemas/values.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { useAnswer } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { Fact } from "../../components/Fact.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { Section } from "../../components/Section.tsx";
import { countText, timesText } from "../../format.ts";
import { measuresOf } from "../../gpus/cells.ts";
import { GpuMap } from "../../gpus/GpuMap.tsx";
import { useTexts } from "../../gpus/Reading.tsx";
import { useLanguage } from "../../language.tsx";
import { shortModelOf } from "../home/offerList.ts";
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
  const hour = useAnswer("/v1/last-hour", { query: { facility: address } }).data;
  const to = hour?.report ? Number(hour.report.epoch) : undefined;
  const days = useAnswer(
    "/v1/facilities/:address/telemetry",
    to === undefined
      ? null
      : { ...asked, query: { from: Math.max(0, to - 24 * DAY_COUNT), to, step: "day", limit: DAY_COUNT + 1 } },
  ).data?.items;
  const paymentIndex = String(paymentCount - 1);
  const flow = useAnswer(
    "/v1/facilities/:address/payments/:paymentIndex/flow",
    paymentCount === 0 ? null : { params: { address, paymentIndex } },
  ).data;
  const unpaid = useAnswer("/v1/facilities/:address/servicing", asked).data?.unpaid;
  const defaulter = useAnswer("/v1/facilities/:address/outcomes", asked).data?.defaulter;
  const model = shortModelOf(useAnswer("/v1/facilities/:address/pool", asked).data?.models ?? []);
  const overdueAssets = unpaid && sum(unpaid.map((one) => (one.state === "Overdue" ? BigInt(one.leftAssets) : 0n)));
  const rentAssets = flow && sum(flow.sources.map(({ kind, assets }) => (kind === "Lot" ? BigInt(assets) : 0n)));
  const texts = hour?.report ? textsOf(measuresOf(hour.total), hour.total) : undefined;
  const uptime = days && uptimeOf(days);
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
        <Figure
          label={words.reporting}
          tone={hour && hour.total.reportingCount < hour.total.gpuCount ? "bad" : undefined}
        >
          {texts?.reported ?? words.unknown}
        </Figure>
        <Figure label={words.inUse}>{texts?.use ?? words.unknown}</Figure>
        <Figure label={words.uptime(uptime?.dayCount ?? DAY_COUNT)}>
          {uptime ? percent(uptime.bps, 2) : words.unknown}
        </Figure>
      </Figures>
      <dl className="facts">
        <Fact label={words.lastRent}>
          {paymentCount === 0 ? words.noneYet : rentAssets === undefined ? words.unknown : cash(rentAssets)}
        </Fact>
        <Fact label={words.overdue}>
          {overdueAssets ? <span className="bad">{cash(overdueAssets)}</span> : unpaid ? words.none : words.unknown}
        </Fact>
        <Fact label={words.cover}>{cover === null ? words.unknown : timesText(cover.ratioBps, language)}</Fact>
        <Fact label={words.largest}>{defaulter ? percent(defaulter.rentBps, 0) : words.unknown}</Fact>
      </dl>
    </Section>
  );
}

/** Available over possible GPU time. A day counts if it began with the GPUs that it ended with, so the first never does. */
function uptimeOf(items: readonly FacilityTelemetry[]) {
  const rising = items.toSorted((one, other) => Number(one.fromEpoch) - Number(other.fromEpoch));
  const days = rising.filter(({ gpuCount }, place) => gpuCount !== "0" && gpuCount === rising[place - 1]?.gpuCount);
  const gpuHours = sum(days.map((day) => BigInt(day.gpuCount) * (BigInt(day.toEpoch) - BigInt(day.fromEpoch) + 1n)));
  if (gpuHours === 0n) return undefined;
  const availableSec = sum(days.map(({ availableGpuSec }) => BigInt(availableGpuSec)));
  return { dayCount: days.length, bps: Number((availableSec * 10_000n) / (gpuHours * BigInt(HOUR_SEC))) };
}
