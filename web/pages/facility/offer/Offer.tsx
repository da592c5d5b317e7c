import { Button, Group, Stack, Text, Title } from "@mantine/core";
import { Link } from "wouter";
import { maturityOf } from "../../../../server/model/buying.ts";
import { sum } from "../../../../server/model/waterfall.ts";
import { tradeRefusalOf } from "../../../../server/protocol/financing/offering.ts";
import { BPS } from "../../../../server/protocol/units.ts";
import type { FacilityClass } from "../../../../server/schemas/facilities.ts";
import { rateBpsOf } from "../../../../server/wording/debtTerms.ts";
import { useWholeList } from "../../../api/api.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { Loading } from "../../../components/States.tsx";
import { amountText, percentText, priceText, timesText, timeText } from "../../../format.ts";
import { useWords } from "../../../language.tsx";
import { dealWords } from "../../../words/deal.ts";
import { tradeWords } from "../../trade/tradeWords.ts";
import { facilityWords } from "../facilityWords.ts";
import { coverageOf, type Facts } from "../minute/explained.ts";
import { EquityOutcomes } from "./EquityOutcomes.tsx";
import { mainRiskOf } from "./mainRisk.ts";
import "./offer.css";
import { offerWords } from "./offerWords.ts";
import { useQuote } from "./useQuote.ts";

interface ClassProps {
  facts: Facts;
  of: FacilityClass;
}

/** What an investor decides on, for each class that is offered. The main risk is shown with the first. */
export function Offer({ facts }: { facts: Facts }) {
  const { classKind } = useWords(dealWords);
  const { facility } = facts;
  const isRepaid = ({ kind, owedAssets }: FacilityClass) =>
    kind === "Senior" && owedAssets === "0" && facility.state !== "Raising";
  return facility.classes
    .filter((of) => tradeRefusalOf(facility, of) === undefined && !isRepaid(of))
    .map((of, place) => (
      <section key={of.token} aria-label={of.symbol}>
        <Title order={2} size="h5" mb={6}>
          {of.symbol} <span className="unit">{classKind[of.kind]}</span>
        </Title>
        {of.kind === "Senior" ? (
          <Senior facts={facts} of={of} isFirst={place === 0} />
        ) : (
          <EquityOutcomes facts={facts}>
            {place === 0 && <Risk facts={facts} />}
            <TradeLinks facts={facts} of={of} />
          </EquityOutcomes>
        )}
      </section>
    ));
}

function Senior({ facts, of, isFirst }: ClassProps & { isFirst: boolean }) {
  const words = useWords(offerWords);
  const { principal } = useWords(dealWords);
  const { facility, calendar, language } = facts;
  const { quote, isLoading, isFailed } = useQuote(facts, of);
  const percent = (bps: number | null = null) => (bps === null ? "—" : percentText(bps, language));
  const maturityAt = maturityOf(calendar, of.classIndex);
  if (isLoading) return <Loading lineCount={3} />;
  const offered =
    quote === undefined || quote.shares === 0n
      ? words.notOffered
      : words.offered(
          priceText(quote.cleanWad, language),
          amountText(quote.shares, facility.assetDecimalCount, language, 0),
        );
  return (
    <Stack gap="xs" mb="lg" className="offer">
      <Figures perRow={5}>
        <Figure
          label={quote === undefined ? words.plainYield : words.yield[quote.basis]}
          note={words.coupon(percent(rateBpsOf(of, facility.marginBps)))}
        >
          {percent(quote?.yieldBps)}
        </Figure>
        <Figure label={words.price[quote?.basis ?? "ask"]} note={isFailed ? words.noBook : offered}>
          {percent(quote?.ofParBps)}
        </Figure>
        <Figure label={words.maturity} note={maturityAt === undefined ? words.noSchedule : principal[of.principalKind]}>
          {maturityAt === undefined ? "—" : timeText(maturityAt, language, true)}
        </Figure>
        {isFirst && <Ratios facts={facts} />}
      </Figures>
      {isFirst && <Risk facts={facts} />}
      <Group gap="4px 16px">
        <TradeLinks facts={facts} of={of} />
        <Text size="xs" c="dimmed">
          {facility.state === "Enforcement" ? words.noYield : words.asScheduled}
        </Text>
      </Group>
    </Stack>
  );
}

function Ratios({ facts }: { facts: Facts }) {
  const words = useWords(offerWords);
  const named = useWords(facilityWords);
  const { facility, value, language } = facts;
  const { maxLtvBps, trapDscrBps } = facility.covenants;
  const gap = facility.lotIds.length === 0 ? words.noLots : value.computedAt === null ? words.notAppraised : undefined;
  const ltvBps = gap === undefined ? value.ltvBps : null;
  const most = maxLtvBps === 0 ? named.untested : named.ltvNote(percentText(maxLtvBps, language, 0));
  const least = trapDscrBps === 0 ? named.untested : named.coverageNote(timesText(trapDscrBps, language));
  const targets = facility.classes.map(({ targetAssets }) => BigInt(targetAssets));
  const dscr = coverageOf(facts);
  return (
    <>
      {facility.state === "Raising" ? (
        <Figure label={words.leverage} note={words.atTargets}>
          {percentText((sum(targets.slice(0, -1)) * BPS) / sum(targets), language, 1)}
        </Figure>
      ) : (
        <Figure
          label={named.ltv}
          note={gap ?? (value.isUsable ? most : words.stale)}
          tone={maxLtvBps > 0 && (ltvBps ?? 0) > maxLtvBps ? "bad" : undefined}
        >
          {ltvBps === null ? "—" : percentText(ltvBps, language, 1)}
        </Figure>
      )}
      <Figure label={words.dscr} note={facility.paymentCount === 0 ? words.noDate : least} tone={dscr.tone}>
        {dscr.figure}
      </Figure>
    </>
  );
}

function Risk({ facts }: { facts: Facts }) {
  const words = useWords(offerWords);
  const { facility, value, language } = facts;
  const leases = useWholeList("/v1/leases", "after", {
    query: { payee: facility.address, state: "Running", limit: 200 },
  });
  const lesseeCount = new Set(leases.data?.map(({ lessee }) => lessee)).size;
  const risk = mainRiskOf(facts, lesseeCount);
  if (leases.data === undefined && risk === "noLease") return leases.isLoading && <Loading lineCount={1} />;
  const percent = (bps: bigint | number) => percentText(bps, language, 0);
  const sentences = {
    ...words.risks,
    related: words.related(percent(facility.relatedPartyBps)),
    lessees: words.lessees(lesseeCount),
  };
  const owedAssets = BigInt(value.seniorOwedAssets);
  const isInvested = value.computedAt !== null && owedAssets > 0n && facility.escrowAssets === "0";
  return (
    <Text size="sm">
      <b>{words.risk}:</b> {sentences[risk]}{" "}
      {isInvested && words.hardware(percent((BigInt(value.parts.hardwareAssets) * BPS) / owedAssets))}
    </Text>
  );
}

/** "Buy" and "Sell" open the trading page with the class and the side chosen. During a raise one subscribes instead. */
function TradeLinks({ facts, of }: ClassProps) {
  const words = useWords(tradeWords);
  const { toForm } = useWords(offerWords);
  if (facts.facility.state === "Raising")
    return (
      BigInt(of.totalShares) < BigInt(of.targetAssets) && (
        <Button component="a" href="#subscribe" size="xs" w="fit-content">
          {toForm}
        </Button>
      )
    );
  return (
    <Group gap="xs" role="group" aria-label={of.symbol}>
      {(["buy", "sell"] as const).map((side) => (
        <Button
          key={side}
          component={Link}
          href={`/trade?class=${of.token}&side=${side}`}
          variant={side === "buy" ? "filled" : "default"}
          size="xs"
        >
          {words[side]}
        </Button>
      ))}
    </Group>
  );
}
