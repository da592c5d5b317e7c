import { Group, SimpleGrid, Stack } from "@mantine/core";
import { boundLease } from "../../../../server/model/committedRent.ts";
import { rentAt } from "../../../../server/model/lease.ts";
import type { Lease } from "../../../../server/schemas/leases.ts";
import type { PoolLot } from "../../../../server/schemas/pool.ts";
import { gradeText } from "../../../../server/wording/ratingScale.ts";
import { useApiQuery, useWholeList } from "../../../api/api.tsx";
import { useProfile } from "../../../api/profiles.ts";
import { Bar } from "../../../components/Bar.tsx";
import { Fact } from "../../../components/Fact.tsx";
import { Glyph } from "../../../components/Glyph.tsx";
import { LeaseTerm } from "../../../components/LeaseTerm.tsx";
import { Money } from "../../../components/Money.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered } from "../../../components/States.tsx";
import { amountText, bracketed, countText, dateText, percentText, shortHex } from "../../../format.ts";
import { dealWords } from "../../../words/deal.ts";
import { collateralWords } from "../collateralWords.ts";
import { createTokenFormatter, type Facts } from "../../../parts/tranche/explained.ts";
import { hardwareWords } from "./hardwareWords.ts";

/** The largest lots that a facility holds or lists, with their lessees. */
export function HardwareSection({ facts }: { facts: Facts }) {
  const { facility, language } = facts;
  const words = hardwareWords[language];
  const answer = useApiQuery("/v1/facilities/:address/pool", { params: { address: facility.address } });
  const pool = answer.data;
  const operators = pool?.operators ?? [];
  const name = useProfile(operators[0] ?? "")?.name ?? shortHex(operators[0] ?? "");
  if (pool?.lotCount === 0) return null;
  const operator = operators.length > 1 ? words.operators(operators.length) : name;
  const lead =
    pool &&
    words.lead(operator, pool.gridZones.join(", "), dateText(pool.firstCommissionedAt!, language, "month")) +
      words.evidence(
        pool.lowestEvidenceClass!,
        Object.values(dealWords[language].evidence)[pool.lowestEvidenceClass!]!,
      );
  const footer = pool && (
    <small>
      {words.names}
      {facility.reserveAssets !== "0" && words.reserve(createTokenFormatter(facts, amountText)(facility.reserveAssets))}
      {pool.lotCount > pool.largestLots.length && <a href="#/collateral">{words.all(pool.lotCount)}</a>}
    </small>
  );
  return (
    <Section title={facility.lotIds.length === 0 ? words.listedTitle : words.title} lead={lead} footer={footer}>
      <Answered of={answer}>
        {({ largestLots }) => (
          <SimpleGrid cols={{ base: 1, sm: Math.min(2, largestLots.length) }} spacing={40} verticalSpacing={28}>
            {largestLots.map((one) => (
              <Lot key={one.lot.lotId} facts={facts} {...one} />
            ))}
          </SimpleGrid>
        )}
      </Answered>
    </Section>
  );
}

function Lot({ facts, lot, lease, invoiceCount, paidCount, overdueCount }: { facts: Facts } & PoolLot) {
  const { language, facility } = facts;
  const { address, paymentCount, lotIds } = facility;
  const [words, named] = [hardwareWords[language], collateralWords[language]];
  const name = useProfile(lease?.lessee ?? "")?.name;
  // The holders' notes read the same list, so it is requested once.
  const value = useWholeList("/v1/facilities/:address/lot-values", "after", { params: { address } }).data?.find(
    ({ lotId }) => lotId === lot.lotId,
  );
  const last = paymentCount === 0 ? null : { params: { address, paymentIndex: String(paymentCount - 1) } };
  const sources = useApiQuery("/v1/facilities/:address/payments/:paymentIndex/flow", last).data?.sources ?? [];
  const rent = sources.reduce((sum, { kind, assets }) => sum + (kind === "Lot" ? Number(assets) : 0), 0);
  const rentBps = (10_000 * Number(sources.find(({ lotId }) => lotId === lot.lotId)?.assets ?? 0)) / rent;
  const marks = [
    lot.isFrozen && named.frozen,
    lot.isRetired && named.retired,
    lease?.isInDefault && named.inDefault,
    lease?.relatedParty && named.relatedParty,
  ];
  return (
    <Stack gap={12} style={{ overflowWrap: "anywhere" }}>
      <Group wrap="nowrap">
        <span className="disc">
          <Glyph name="rack" />
        </span>
        <div>
          <h3>
            {countText(lot.gpuCount, language)} × {lot.modelName}
          </h3>
          <small>
            {words.lot(lot.lotId)}
            {!lotIds.includes(lot.lotId)
              ? words.notPledged
              : rent > 0 && words.ofRent(percentText(rentBps, language, 0))}
            <span className="bad">{marks.map((mark) => mark && bracketed(mark, language))}</span>
          </small>
        </div>
      </Group>
      {rent > 0 && <Bar partBps={rentBps} />}
      <dl className="facts" style={{ gridTemplateColumns: "max-content 1fr" }}>
        <dt>{named.lessee}</dt>
        <dd title={lease?.lessee}>{lease === null ? named.idle : (name ?? shortHex(lease.lessee))}</dd>
        {lease !== null && (
          <>
            <dt>{words.grade}</dt>
            <dd style={{ textTransform: "capitalize" }}>{gradeText(lease.lesseeBucket)[language]}</dd>
            <Fact label={words.rent}>{rentText(facts, lease)}</Fact>
            <Fact label={named.term}>
              <LeaseTerm lease={lease} />
            </Fact>
          </>
        )}
        {lotIds.includes(lot.lotId) && (
          <>
            <Fact label={words.invoices}>
              {words.paid(paidCount, invoiceCount)}
              {overdueCount > 0 && <span className="bad">{words.overdue(overdueCount)}</span>}
            </Fact>
            <Fact label={words.value}>
              <Money assets={value?.isKnown ? value.exitAssets : null} digitCount={0} />
            </Fact>
          </>
        )}
      </dl>
    </Stack>
  );
}

export function rentText(facts: Facts, lease: Lease): string {
  const { pricing, rentSteps, settledCount } = lease;
  const [words, money] = [hardwareWords[facts.language], createTokenFormatter(facts, amountText)];
  if (pricing === "IndexLinked" || lease.asset !== facts.facility.asset)
    return dealWords[facts.language].pricing[pricing];
  if (pricing === "Metered") return words.metered(money(lease.gpuHourRateAssets));
  const assets = rentAt(boundLease(lease), Math.min(settledCount, lease.periodCount - 1));
  return words[rentSteps ? "stepped" : "fixed"](money(assets));
}
