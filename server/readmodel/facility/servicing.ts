import type { BlockRow, View } from "../../chain/events.ts";
import { forecastDate, type OutsideMoney } from "../../model/nextDate.ts";
import { ceilDiv } from "../../model/schedule.ts";
import { rulesFor } from "../../older/replay.ts";
import { sum } from "../../protocol/bigints.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { PAYING_STATES } from "../../protocol/deal.ts";
import { BPS, DAY_SEC, EPOCH_SEC } from "../../protocol/units.ts";
import type { Lease } from "../../schemas/leases.ts";
import type { Servicing } from "../../schemas/servicing.ts";
import { replayedEventsOf } from "../audit/paperEvents.ts";
import { receivablesAfter } from "../lease/invoices.ts";
import { leasesAfter } from "../lease/leases.ts";
import { newestEpochs } from "../telemetry/epochs.ts";
import { pastMetersOf } from "../telemetry/pastMeters.ts";
import type { Tokens } from "../tokens.ts";
import type { InView } from "../views.ts";
import { expectedRentOf, rentCutOffAt, type RentFacts } from "./expectedRent.ts";
import { facilityAt } from "./facilities.ts";

// The next payment date of a facility as it is expected now, its unpaid rent, and its distance from each covenant.

/** More than a facility has: it holds at most 100 lots. */
const ALL = { limit: 100_000 };
const COVERAGE_DAYS = 7n;

/** Undefined for an address that is no facility. */
export async function servicingAt(
  view: InView,
  tokens: Tokens,
  contractsAfter: (block: Pick<BlockRow, "hash">) => Contracts,
  address: string,
): Promise<Servicing | undefined> {
  const stored = await view((now) => storedFactsOf(now, tokens, address));
  if (stored === undefined) return undefined;
  const { head, lastEpoch, facility, unpaid, leases, events } = stored;
  const contracts = contractsAfter(head);
  const facts = { contracts, facility, unpaid, meters: pastMetersOf(view, lastEpoch), nowAt: head.time };
  const uncollectedAssets = await contracts.leases.collectableAssets(address, facility.asset);
  const coveredLotIds = facility.covenants.minCoverageBps === 0 ? [] : facility.lotIds;
  const [money, ltv, coverage] = await Promise.all([
    events && outsideMoneyOf(facts, leases, uncollectedAssets),
    ltvOf(facts),
    Promise.all(coveredLotIds.map((lotId) => coverageOf(facts, BigInt(lotId)))),
  ]);
  return {
    address,
    asOfAt: String(head.time),
    forecast: events && money ? forecastDate(events, rulesFor(facility), money, head.time) : null,
    unpaid,
    uncollectedAssets: String(uncollectedAssets),
    collectedAssets: String(BigInt(facility.collectionsAssets) - BigInt(facility.principalAssets)),
    ltv,
    coverage,
  };
}

/** A facility with its leases and unpaid invoices, and with its events if it is in one of these states. */
export async function storedFactsOf(now: View, tokens: Tokens, payee: string, states = PAYING_STATES) {
  const facility = await facilityAt(now, tokens, payee, false);
  if (facility === undefined) return undefined;
  const receivables = await receivablesAfter(now, ALL, { payee });
  const unpaid = receivables.filter(({ state, asset }) => state !== "Paid" && asset === facility.asset);
  const paying = (await leasesAfter(now, ALL, { payee })).filter(({ asset }) => asset === facility.asset);
  // An invoice stays with the facility when its lease passes to another payee.
  const owing = await leasesAfter(now, ALL, { leaseIds: unpaid.map(({ leaseId }) => leaseId) });
  const hasForecast = !facility.isOlder && states.includes(facility.state);
  return {
    head: now.head,
    lastEpoch: (await newestEpochs(now)).lastEpoch,
    facility,
    unpaid,
    leases: [...paying, ...owing.filter((lease) => lease.payee !== payee)],
    events: hasForecast ? await replayedEventsOf(now, payee) : undefined,
  };
}

async function outsideMoneyOf(facts: RentFacts, leases: Lease[], uncollectedAssets: bigint): Promise<OutsideMoney> {
  const { contracts, facility } = facts;
  const { address, asset } = facility;
  const [[rentAssets, priceAssets], afterCutOff, afterDate, rents] = await Promise.all([
    contracts.leases.collectableOf(address, asset),
    contracts.leases.takingsAfter(address, asset, rentCutOffAt(facility)),
    contracts.leases.takingsAfter(address, asset, facility.nextPaymentAt!),
    Promise.all(leases.map((lease) => expectedRentOf(facts, lease))),
  ]);
  return {
    waiting: { rentAssets, priceAssets, foundAssets: uncollectedAssets - rentAssets - priceAssets },
    later: { rentAssets: afterCutOff.rentAssets, priceAssets: afterDate.saleAssets },
    invoicedRentAssets: sum(rents.map(({ invoicedAssets }) => invoicedAssets)),
    estimatedRentAssets: sum(rents.map(({ estimatedAssets }) => estimatedAssets)),
  };
}

async function ltvOf({ contracts, facility, nowAt }: RentFacts): Promise<Servicing["ltv"]> {
  const { maxLtvBps } = facility.covenants;
  if (maxLtvBps === 0) return null;
  const { exitAssets, computedAt, maxAgeSec } = await contracts.valuation.facilityValue(facility.address);
  if (computedAt === 0n) return null;
  const owedAssets = sum(facility.classes.map((one) => BigInt(one.owedAssets)));
  return {
    owedAssets: String(owedAssets),
    valueAssets: String(exitAssets),
    leastValueAssets: String(ceilDiv(owedAssets * BPS, BigInt(maxLtvBps))),
    isStale: nowAt > computedAt + maxAgeSec,
  };
}

/** A lot's coverage as the covenant counts it (docs/rules/deal.md §5). The contract can tell it only from recorded meters. */
export async function coverageOf({ contracts, facility, meters, nowAt }: Omit<RentFacts, "unpaid">, lotId: bigint) {
  const [{ gpuCount, commissionedAt }, firstEpoch] = await Promise.all([
    contracts.registry.lot(lotId),
    contracts.telemetry.firstEpoch(lotId),
  ]);
  const expectedAt = commissionedAt > nowAt ? 0n : commissionedAt + COVERAGE_DAYS * DAY_SEC;
  const firstAt = (firstEpoch + 1n) * EPOCH_SEC;
  // The meters can end before the first report, if they are those of a past month.
  const isReported = firstEpoch > 0n && firstAt <= meters.untilAt;
  const testedFromAt = isReported ? firstAt : expectedAt;
  let count = 0n;
  for (let day = 0n; day < COVERAGE_DAYS; day++) {
    const midnightAt = (meters.untilAt / DAY_SEC - day) * DAY_SEC;
    const { isSkipped, reportingCount } = await meters.at(lotId, midnightAt);
    count += isSkipped || midnightAt < testedFromAt ? gpuCount : reportingCount;
  }
  return {
    lotId: String(lotId),
    gpuCount: Number(gpuCount),
    coverageBps: Number((count * BPS) / (gpuCount * COVERAGE_DAYS)),
    reportingCount: Number((await meters.at(lotId, meters.untilAt)).reportingCount),
    leastReportingCount: Number(ceilDiv(gpuCount * BigInt(facility.covenants.minCoverageBps), BPS)),
    ...(!isReported && { isUnreported: true }),
  };
}
