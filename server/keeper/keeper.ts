import { isError } from "ethers";

import { DUST_PARTS, FAILED, type DueCall } from "../actions/due/call.ts";
import { keepFacility } from "../actions/due/duties.ts";
import { nextPaymentOf } from "../actions/due/nextPayment.ts";
import { isOlder } from "../older/marks.ts";
import { answerOrRefusal, type Contracts } from "../protocol/contracts.ts";
import { FACILITY_STATES } from "../protocol/deal.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { nodeErrorOf } from "../protocol/nodeError.ts";
import { Refusal } from "../protocol/refusal.ts";
import { waitText, type Wait } from "../protocol/waits.ts";
import { rentWaitOf, type EventFacts } from "../chain/paymentWait.ts";
import { convertedAssets, rateRayOf } from "../protocol/currencies.ts";
import {
  Postponed,
  type Act,
  type Isolate,
  type KeeperAction,
  type KeeperResult,
  type LotWait,
  type Turn,
} from "./action.ts";
import { openCallReports } from "./agentCalls.ts";
import { bondsKeeper } from "./bonds.ts";
import { callerOf } from "./caller.ts";
import { DAY_ERRAND_COUNT } from "./compute/errands.ts";
import { computeKeeper } from "./compute/market.ts";
import { currencyKeeper } from "./currencies.ts";
import { feedKeeper } from "./feed.ts";
import { openFollower } from "./follower.ts";
import { leaseKeeper, nextEndAt, recordForLeases, type UnsettledPeriod } from "./leases/lease.ts";
import { otherLeasesKeeper } from "./leases/others.ts";
import { leaseRoll, type ReadLease, type Roll } from "./leases/roll.ts";
import { marketKeeper } from "./markets.ts";
import { openRecorder } from "./meters.ts";
import { recordForObservations } from "./observe.ts";
import { outageGrace } from "./outage.ts";
import { listedLots, pledgedLots } from "../actions/pledgedLots.ts";
import { powerKeeper } from "./power.ts";
import { isUnaffordable, openRetries, withGrowingGas } from "./retries.ts";
import { hasOverdueSales, isIrreversible } from "./searching.ts";
import { tokenFailures } from "./tokens.ts";
import { valueKeeper } from "./values.ts";
import { facilityWarden } from "./warden.ts";

/**
 * Does what anyone may do and somebody must: records Final meters, settles leases, sold hours and power, collects
 * the income, runs payment dates, observes the lots' meters, and appraises the lots again before their value expires.
 * It then sweeps income and pays out loans in the lending markets. Last, it updates the telemetry feed.
 */
export interface Keeper {
  /** Does all that is due at a chain time. Returns what it did and what has to wait. A second run does nothing. */
  run(nowAt: bigint): Promise<KeeperResult>;
  /** Does the search that the last turn left out, if it left one out. Turns may run meanwhile. */
  search(): Promise<void>;
}

export interface KeeperOptions {
  /** If set, nothing is sent. The result then has what would be done in the chain's present state. */
  readonly isDryRun?: boolean;
  /**
   * If set, a turn leaves a long search of the chain's events to `search`. It does what it can tell from the contracts'
   * state, and reports the rest as waiting.
   */
  readonly searchesApart?: boolean;
  /** If set, the keeper also shows breaches, cures and defaults, puts lots up for sale and closes facilities. */
  readonly isWarden?: boolean;
  /**
   * The daily limit (UTC) for each kind of errand: filling orders, closing orders, assigning devices, paying
   * refunds, and serving leases that concern no facility.
   */
  readonly dayErrandCount?: number;
  /** The only lots whose days it stores in the telemetry feed. By default it stores those of all reported lots. */
  readonly feedLotIds?: readonly bigint[] | undefined;
  /**
   * Called if a contract refuses something of one lease, facility, class or borrower; the others still get their turn.
   * Without it, the error ends the turn.
   */
  readonly onFailure?: (subject: string, error: unknown) => void;
  /** Called as soon as an action is done. A turn can last for hours. */
  readonly onAction?: (action: KeeperAction, nowAt: bigint) => void;
}

export function startKeeper(contracts: Contracts, deployment: Deployment, options: KeeperOptions = {}): Keeper {
  const { leases } = contracts;
  const { isDryRun = false, dayErrandCount = DAY_ERRAND_COUNT, onFailure } = options;
  const follower = openFollower(leases.runner!.provider!, deployment, options.searchesApart);
  const pledgedTo = pledgedLots(contracts);
  const recorder = openRecorder(contracts);
  let decimalCount: bigint | undefined;
  const { asset } = deployment.addresses;
  const dustAssets = async (token = asset) => {
    const assets = 10n ** (decimalCount ??= await contracts.classToken(asset).decimals()) / DUST_PARTS;
    if (token === asset) return assets;
    const rateRay = await answerOrRefusal(rateRayOf(contracts, token)); // a lease's token need not be listed
    return rateRay instanceof Refusal ? assets : convertedAssets(assets, rateRay);
  };
  const keepCurrencies = currencyKeeper(contracts, deployment, follower);
  const keepCompute = computeKeeper(contracts, deployment, { recorder, dustAssets, dayErrandCount }, follower);
  const keepValue = valueKeeper(contracts, recorder);
  const keepPower = powerKeeper(contracts, recorder, dustAssets);
  const keepBonds = bondsKeeper(contracts, deployment, dustAssets, follower);
  const keepFeed = feedKeeper(contracts, recorder, options.feedLotIds);

  const older = new Map<string, boolean>();
  const isOlderFacility = async (address: string): Promise<boolean> => {
    if (!older.has(address)) older.set(address, await isOlder("facility", contracts.facility(address)));
    return older.get(address)!;
  };
  const parts = { recorder, dustAssets, pledgedTo };
  const keepMarkets = marketKeeper(contracts, deployment, parts, follower);
  const reportCalls = openCallReports(contracts, follower);
  const openWarden = () =>
    facilityWarden(contracts, { ...parts, reportCalls, prepare: (address, turn) => catchUp(address, turn) });
  let review = openWarden();
  /** The calls that have waited for the search. As soon as that has ended, the facilities are reviewed again. */
  const held = new Map<string, KeeperAction>();
  let holdCount = 0;

  const listedBy = listedLots(contracts);
  const lotsOf = async (address: string) => {
    const state = FACILITY_STATES[Number(await contracts.facility(address).state())];
    const isListing = (state === "Raising" || state === "Funding") && !(await isOlderFacility(address));
    return [...(await pledgedTo(address)), ...(isListing ? await listedBy(address) : [])];
  };
  const readRoll = leaseRoll(contracts, deployment, lotsOf, follower);
  const serve = leaseKeeper(contracts, parts);
  const record = (all: readonly ReadLease[], turn: Turn) => recordForLeases(contracts, parts, all, turn);
  const keepOtherLeases = otherLeasesKeeper(contracts, deployment, { serve, record, dustAssets, dayErrandCount });
  const sendUnlessResting = openRetries();
  const explained = tokenFailures(contracts, deployment);

  /** Settles every period of the facilities' leases that has ended, as far as its meters and its index allow. */
  const settleFinanced = async ({ financed, leaseIds, isWhole }: Roll, turn: Turn): Promise<Rents> => {
    const rents: Rents = { waiting: new Map(), leaseIds, owingLotIds: new Set(), heldPayees: new Set(), isWhole };
    // Most leases have no period that has ended. Asking that for all together saves a request for each.
    const all = await Promise.all(
      financed.map(async (one) => ({ ...one, nextEndAt: await nextEndAt(contracts, one) })),
    );
    await record(all, turn);
    for (const one of all) {
      const { terms, status } = one.lease;
      const [doneCount, heldBefore] = [turn.actions.length, holdCount];
      const wait = await serve(one, turn);
      if (holdCount > heldBefore) rents.heldPayees.add(status.payee);
      if (status.owedAssets > 0n || turn.actions.length > doneCount) rents.owingLotIds.add(terms.lotId);
      if (wait !== undefined) rents.waiting.set(status.payee, [...(rents.waiting.get(status.payee) ?? []), wait]);
    }
    return rents;
  };

  /** The facilities whose money the last attempt has left unbooked. */
  const behind = new Set<string>();

  /** Collects and books a facility's money. Returns whether a payment date may follow. */
  const gather = async (address: string, turn: Turn): Promise<boolean> => {
    const watched = { address, isOlder: await isOlderFacility(address), lotIds: () => pledgedTo(address) };
    const caller = callerOf(contracts, parts, turn);
    const obstacles: (string | undefined)[] = [];
    const attempt = async (call: DueCall) => {
      obstacles.push(await caller.attempt(call));
      return obstacles.at(-1);
    };
    await keepFacility({ ...caller, attempt }, watched, ({ kind }) => kind === "money");
    if (obstacles.includes(FAILED)) behind.add(address);
    else behind.delete(address);
    // The date of an older facility does not collect by itself, and would run without the rent.
    return !watched.isOlder || !behind.has(address);
  };

  /** Strangers can make the booking rest, but a date or a default must not miss money that has arrived. */
  const catchUp = async (address: string, turn: Turn): Promise<void> => {
    const act: Act = (action, sending) => turn.act(action, sending, true);
    if (behind.has(address)) await gather(address, { ...turn, act });
  };

  /** Whether a payment date might pay otherwise once the search has ended. Waiting costs little: a late date pays as on its day. */
  const needsSearch = async (address: string, rents: Rents, waitsForRent: boolean, nowAt: bigint): Promise<boolean> =>
    !rents.isWhole ||
    rents.heldPayees.has(address) ||
    [...held.values()].some(({ verb, subject }) => verb.startsWith("declare") && subject.endsWith(address)) ||
    (await hasOverdueSales(contracts, await pledgedTo(address), nowAt, waitsForRent));

  /** Runs the payment dates of a facility that have come, and notes what the next one waits for. */
  const distribute = async (address: string, rents: Rents, incomes: Set<LotWait>, turn: Turn): Promise<void> => {
    const { nowAt, act, defer } = turn;
    const eventFacts: EventFacts = {
      leaseIdsOf: (lotId) => Promise.resolve(rents.leaseIds.get(lotId) ?? []),
      filedAt: async (epoch) => (await recorder.filingOf(epoch)).submittedAt,
    };
    for (;;) {
      const next = await nextPaymentOf(contracts, address, nowAt);
      if (next === undefined) return;
      const { paymentIndex, dueAt, cause, awaited, waitsForRent } = next;
      const payment = { facility: address, paymentIndex };
      const unsettled = rents.waiting.get(address) ?? [];
      // Rent for a period that ended after the date belongs to a later date. Older deployments make no such
      // distinction.
      const missing = waitsForRent ? unsettled.filter(({ endedAt }) => endedAt <= dueAt) : unsettled;
      // A facility that itself waits for rent also decides when it has waited long enough. The date then runs without
      // it.
      const isDue = waitsForRent && cause === undefined && awaited === undefined;
      if (missing.length > 0 && !isDue) {
        rents.waiting.set(
          address,
          unsettled.filter((wait) => !missing.includes(wait)),
        );
        for (const { rent, cause: rentCause } of missing) defer({ payment, rent, cause: rentCause });
        return;
      }
      if (cause !== undefined) {
        defer({ payment, cause });
        return;
      }
      if (awaited !== undefined) {
        const earningLotIds = [...incomes].map(({ lotId }) => lotId);
        for (const lotId of new Set([awaited.lotId, ...rents.owingLotIds, ...earningLotIds])) {
          const untilAt = await leases.awaitedUntilAt(lotId, address, dueAt);
          if (untilAt === 0n) continue;
          const wait = await rentWaitOf(contracts, { facility: address, dueAt, lotId, untilAt }, nowAt, eventFacts);
          // The leases report unsettled sales for any lot, so check that this lot is pledged to the facility.
          if (wait.rent === undefined && !(await contracts.facility(address).isPledged(lotId))) continue;
          const unsettled = wait.rent === undefined ? [...incomes].filter((income) => income.lotId === lotId) : [];
          if (unsettled.length === 0) defer({ payment, ...wait });
          for (const income of unsettled) {
            defer({ payment, subject: income.subject, cause: income.cause });
            incomes.delete(income);
          }
        }
        return;
      }
      if (follower.isSearching() && (await needsSearch(address, rents, waitsForRent, nowAt))) {
        defer({ payment, cause: { kind: "Searching" } });
        return;
      }
      await catchUp(address, turn);
      const facility = contracts.facility(address);
      const method = facility.getFunction<DueCall["method"]>("distribute");
      await act({ verb: "distribute", subject: address }, withGrowingGas(facility, method, []));
      if (isDryRun) return;
    }
  };

  return {
    search: () => follower.search(),
    async run(nowAt) {
      follower.resume();
      if (held.size > 0 && !follower.isSearching()) {
        review = openWarden();
        held.clear();
      }
      const actions: KeeperAction[] = [];
      const waiting = new Map<string, Wait>(); // by text, so that each is said once
      const heldUntilAt = outageGrace(leases.runner!.provider!, deployment.chainId);
      const act: Act = async (action, sending, isUrgent = false) => {
        if (follower.isSearching() && isIrreversible(action)) {
          const subject = `${action.verb} ${action.subject}`;
          held.set(subject, action);
          holdCount += 1;
          throw new Postponed({ subject, cause: { kind: "Searching" } });
        }
        const untilAt = await heldUntilAt(action);
        if (untilAt !== undefined)
          throw new Postponed({ subject: `${action.verb} ${action.subject}`, cause: { kind: "AfterOutage", untilAt } });
        const isNoted = actions.some(({ verb, subject }) => verb === action.verb && subject === action.subject);
        if (isDryRun && isNoted) return; // the first one would have done it
        if (!isDryRun) await (isUrgent ? sending() : sendUnlessResting(action, sending, nowAt));
        actions.push(action);
        options.onAction?.(action, nowAt);
      };
      const defer = (wait: Wait) => void waiting.set(waitText(wait), wait);
      const isolate: Isolate = async (subject, keep) => {
        try {
          await keep();
          return undefined;
        } catch (error) {
          if (error instanceof Postponed) {
            if (error.wait !== undefined) defer(error.wait);
          } else if (onFailure !== undefined && isOfOneSubject(error)) onFailure(subject, await explained(error));
          else throw error;
          return error;
        }
      };
      const turn: Turn = { nowAt, isDryRun, actions, act, isolate, defer };
      await isolate("currencies", () => keepCurrencies(turn));
      const roll = await readRoll(turn);
      const rents = await settleFinanced(roll, turn);
      const financedIds = roll.financed.map(({ leaseId }) => leaseId);
      let incomes = new Set<LotWait>();
      await isolate("compute market", async () => void (incomes = new Set(await keepCompute(turn))));
      await isolate("power programmes", () => keepPower(turn));
      await isolate("bonds", () => keepBonds(turn));
      // Values and covenants take many requests for each lot, so all payment dates come before them.
      for (const { address } of deployment.facilities)
        await isolate(`payments of ${address}`, async () => {
          if (await gather(address, turn)) await distribute(address, rents, incomes, turn);
        });
      if (deployment.facilities.length > 1)
        await isolate("meters of pledged lots", async () => {
          const lotIds = await Promise.all(deployment.facilities.map(({ address }) => pledgedTo(address)));
          await recordForObservations(contracts, recorder, lotIds.flat(), turn);
        });
      for (const { address } of deployment.facilities) {
        await keepValue(address, turn);
        // On older contracts these steps can lose money: prices fall outside enforcement, and a close ends collecting.
        if (options.isWarden === true && !(await isOlderFacility(address)))
          await isolate(`covenants of ${address}`, () => review(address, roll.leaseIds, turn, financedIds));
      }
      // Rent and other income that no payment date waits for.
      for (const { rent, cause } of [...rents.waiting.values()].flat()) defer({ rent, cause });
      for (const { subject, cause } of incomes) defer({ subject, cause });
      // A sweep needs the payment dates of this turn, and the payment of a loan its appraisal.
      await isolate("markets", () => keepMarkets(turn));
      await keepOtherLeases(roll, turn);
      // No error of the feed may lose the turn's result, which has the alerts.
      await isolate("telemetry feed", () => keepFeed(turn)).catch((error: unknown) => {
        if (onFailure === undefined) throw error;
        onFailure("telemetry feed", error);
      });
      if (follower.isSearching())
        defer({ subject: "sold hours, slashes, disputes, loans and defaults", cause: { kind: "Searching" } });
      return { actions, waiting: [...waiting.values()] };
    },
  };
}

/** Facts about leases, collected while they are settled, which the payment dates of the same turn need. */
interface Rents {
  /** By payee: periods that have ended and are not settled. */
  readonly waiting: Map<string, UnsettledPeriod[]>;
  readonly leaseIds: Roll["leaseIds"];
  readonly isWhole: Roll["isWhole"];
  /** Lots whose invoices may be unpaid. */
  readonly owingLotIds: Set<bigint>;
  /** The payees for whose leases a call waits for the search. A default, for example, pays rent from the deposit. */
  readonly heldPayees: Set<string>;
}

/**
 * Whether an error concerns one subject only, because a contract or the node refused something, or a call was too dear.
 * If the chain does not answer or takes no transaction, that concerns all subjects.
 */
function isOfOneSubject(error: unknown): boolean {
  if (error instanceof Refusal) return error.code !== "Transaction_NotMined";
  if (isError(error, "CALL_EXCEPTION") || isError(error, "BAD_DATA") || isUnaffordable(error)) return true;
  // Some nodes run a transaction before they take it.
  return ["rejected", "reverted", "halted"].includes(nodeErrorOf(error)?.kind ?? "");
}
