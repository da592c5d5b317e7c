import { LRUCache } from "lru-cache";

import { atMost } from "../../chain/atMost.ts";
import type { BlockRow } from "../../chain/events.ts";
import { cheapestPayoffs } from "../../model/call/payoffs.ts";
import { readCallPrice } from "../../model/call/priceNow.ts";
import { basePaymentsFrom, largestLesseeOf, paidToEquity } from "../../model/equityOutcomes.ts";
import * as model from "../../model/facility.ts";
import { limitOf } from "../../model/financing/advance.ts";
import { leaseRents } from "../../model/financing/rents.ts";
import { isHourly, payoffValuerOf, readLot, startNow, type ReadLot } from "../../model/lotsAhead.ts";
import { forecastOf, stopsFrom, type LeavableLot } from "../../model/rentStops.ts";
import { replayFor } from "../../older/replay.ts";
import { max } from "../../protocol/bigints.ts";
import { answerOrRefusal, type Contracts } from "../../protocol/contracts.ts";
import { rateRayOf } from "../../protocol/currencies.ts";
import { PAYING_STATES } from "../../protocol/deal.ts";
import type { EventArgs } from "../../protocol/eventJson.ts";
import { isCallablePurchase } from "../../protocol/financing/cautions.ts";
import { Refusal } from "../../protocol/refusal.ts";
import type { Lease } from "../../schemas/leases.ts";
import type { CallPrice, Defaulter, EquityOutcomes } from "../../schemas/outcomes.ts";
import { pastMetersOf } from "../telemetry/pastMeters.ts";
import type { Tokens } from "../tokens.ts";
import type { InView } from "../views.ts";
import { estimateOf, type RentFacts } from "./expectedRent.ts";
import { storedFactsOf } from "./servicing.ts";

// Puts a facility, its leases and its hardware into the model as the chain has them, for the scenarios of its equity.

const AT_ONCE = 8;
const KEPT_SEC = 60;

type Stored = NonNullable<Awaited<ReturnType<typeof storedFactsOf>>>;

/**
 * The query for a facility's outcomes, which is undefined for an address that is no facility. They are costly, so they
 * are kept for up to a minute, or until the facility's next event.
 */
export function keptEquityOutcomes(
  view: InView,
  tokens: Tokens,
  contractsAfter: (block: Pick<BlockRow, "hash">) => Contracts,
) {
  const kept = new LRUCache<string, EquityOutcomes, Stored>({
    max: 256,
    ttl: KEPT_SEC * 1000,
    ignoreFetchAbort: true,
    fetchMethod: (_key, _stale, { context }) => outcomesOf(view, contractsAfter(context.head), context),
  });
  return async (address: string): Promise<EquityOutcomes | undefined> => {
    const stored = await view((now) => storedFactsOf(now, tokens, address, ["Raising", "Funding", ...PAYING_STATES]));
    if (stored === undefined) return undefined;
    const key = [address, stored.events?.length, stored.head.time / BigInt(KEPT_SEC)].join();
    return await kept.fetch(key, { context: stored });
  };
}

async function outcomesOf(view: InView, contracts: Contracts, stored: Stored): Promise<EquityOutcomes> {
  const { head, lastEpoch, facility, unpaid, leases, events } = stored;
  const { address } = facility;
  const none = { address, asOfAt: String(head.time), outcomes: [], defaultLossAssets: [] };
  const isStarted = PAYING_STATES.includes(facility.state);
  if (events === undefined || facility.unwoundAt !== null) return none;
  if (!isStarted && (facility.listedLotIds.length === 0 || head.time >= BigInt(facility.firstPaymentAt))) return none;

  const facts = { contracts, facility, unpaid, meters: pastMetersOf(view, lastEpoch), nowAt: head.time };
  const openBooks = () => {
    const replayed = replayFor(facility)(events).facility;
    return { ...replayed, terms: { ...replayed.terms, lacksAgentPowers: !facility.hasAgentPowers } };
  };
  const books = openBooks();
  const { settings } = events[0]!.args as EventArgs<"facilities", "FacilityCreated">;
  const paidAssets = paidToEquity(books);
  const lateAt = max(head.time, BigInt(facility.raiseUntilAt));
  const late = facility.state === "Raising" ? openBooks() : undefined;
  if (!isStarted) {
    const limits = await limitsOf(facts, books, BigInt(settings.advanceBps));
    startNow(books, limits, head.time);
    if (late !== undefined) startNow(late, limits, lateAt);
  }
  const [waiting, rateRay] = await Promise.all([
    contracts.leases.collectableOf(address, facility.asset),
    rateRayOf(contracts, facility.asset),
  ]);
  // A replay does not know the days of the money that no date has paid yet, so the next date gets it all.
  books.receipts = books.receipts.map((receipt) => ({ ...receipt, dayIndex: 0n }));
  model.collect(books, waiting.rentAssets);
  model.bookSale(books, waiting.priceAssets);
  const source = { contracts, address, asset: facility.asset, rateRay, nowAt: head.time };
  const lots = await atMost(AT_ONCE, [...books.lots.keys()], async (lotId) =>
    withAllRent(facts, leases, await readLot(source, lotId)),
  );
  const isLoan = facility.ownership === "loan";
  const forecast = forecastOf(books, lots, head.time, paidAssets, isLoan);
  const defaulter = await defaulterOf(facts, lots);
  const callPrice = await findCallPrice(facts);
  const answer = {
    ...none,
    ...forecast,
    ...(defaulter && { defaulter }),
    ...(callPrice && { callPrice }),
    ...(late && { lateStops: stopsFrom(late, lots, lateAt, isLoan) }),
    ...(late && !isLoan && { lateBasePayments: basePaymentsFrom(late, lots, lateAt) }),
  };
  const isRentKnown = (lot: ReadLot) => !isHourly(lot) || leases.some(({ leaseId }) => leaseId === String(lot.leaseId));
  if (!isCallablePurchase(facility) || !lots.every(isRentKnown)) return answer;
  const valued = await atMost(AT_ONCE, lots, await payoffValuerOf(source));
  return { ...answer, payoffs: cheapestPayoffs(books, valued, head.time, paidAssets) };
}

async function findCallPrice({ contracts, facility, nowAt }: RentFacts): Promise<CallPrice | undefined> {
  const { address, state, callPrices, callableAt, lotIds } = facility;
  const isOpen = PAYING_STATES.includes(state) && state !== "Enforcement" && lotIds.length > 0;
  if (callPrices === undefined || !isOpen || callableAt === null || nowAt < BigInt(callableAt)) return undefined;
  const price = await answerOrRefusal(readCallPrice(contracts, address, lotIds.map(BigInt), nowAt));
  if (price instanceof Refusal) return undefined;
  const { priceAssets, classAssets, binding } = price;
  return { priceAssets: String(priceAssets), equityAssets: String(classAssets.at(-1)), binding };
}

async function defaulterOf({ contracts, unpaid, nowAt }: RentFacts, lots: ReadLot[]): Promise<Defaulter | undefined> {
  const { lessee, rentBps } = largestLesseeOf(lots);
  if (lessee === undefined || rentBps === 0) return undefined;
  const own = lots.filter((lot) => lot.lessee === lessee);
  const [rating, standings] = await Promise.all([
    contracts.valuation.ratingOf(lessee),
    atMost(AT_ONCE, own, ({ leaseId }) => contracts.leases.standing(leaseId)),
  ]);
  const wasRated = rating.maxAgeSec > 0n;
  return {
    lessee,
    rentBps,
    leaseBucket: Math.max(...standings.map(({ lesseeBucket }) => Number(lesseeBucket))),
    ratedBucket: wasRated ? Number(rating.lesseeBucket) : null,
    isRated: wasRated && nowAt <= rating.asOfAt + rating.maxAgeSec && !standings.some(({ isRelated }) => isRelated),
    isOverdue: unpaid.some((one) => one.lessee === lessee && one.state === "Overdue"),
  };
}

/** The most that can be drawn today on each listed lot that is not pledged yet. */
async function limitsOf({ contracts, facility }: RentFacts, books: model.Facility, advanceBps: bigint) {
  const lender = { address: facility.address, advanceBps, isOlder: false };
  const undrawn = facility.listedLotIds.filter((lotId) => !books.lots.has(lotId));
  const limits = await atMost(AT_ONCE, undrawn, (lotId) => limitOf(contracts, lender, BigInt(lotId)));
  return new Map(undrawn.map((lotId, place) => [lotId, limits[place]!.limitAssets]));
}

/** Adds a lot's lessee, its open invoices and an estimate of its metered rent. */
async function withAllRent(facts: RentFacts, leases: Lease[], lot: ReadLot): Promise<ReadLot & LeavableLot> {
  const { contracts, facility, unpaid, nowAt } = facts;
  const { letting, leaseId } = lot;
  if (letting === undefined) return lot;
  const lease = leases.find((one) => one.leaseId === String(leaseId));
  const isMetered = lease !== undefined && !letting.isFixed && lease.settledCount < lease.endCount;
  const invoiced = unpaid
    .filter((one) => one.leaseId === String(leaseId) && one.state === "Open")
    .map(({ leftAssets }) => ({ belongsAt: 0n, paidAt: nowAt, assets: BigInt(leftAssets) }));
  const assumedAssets = isMetered ? await estimateOf(facts, lease, lease.settledCount) : 0n;
  return {
    ...lot,
    lessee: lease?.lessee ?? (await contracts.leases.standing(leaseId)).lessee,
    rents: [...invoiced, ...leaseRents(letting, nowAt, assumedAssets)],
    assumedAssets,
    isListed:
      facility.hasAgentPowers && (await contracts.facility(facility.address).listedLeaseOf(lot.lotId)) === leaseId,
  };
}
