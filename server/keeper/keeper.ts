import { isError } from "ethers";

import { keepFacility, keepLease } from "../actions/due/duties.ts";
import { nextPaymentOf } from "../actions/due/nextPayment.ts";
import { duePeriods } from "../actions/due/periods.ts";
import { codeOf } from "../base/failure.ts";
import { isOlder } from "../older/marks.ts";
import { answerOrRefusal, explainRevert, send, type Contracts } from "../protocol/contracts.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { Refusal } from "../protocol/refusal.ts";
import { causeOf, waitText, type RentCause, type Wait } from "../protocol/waits.ts";
import { rentWaitOf, type EventFacts } from "../chain/paymentWait.ts";
import { convertedAssets, rateRayOf, vaultsOf } from "../protocol/currencies.ts";
import type { Act, Isolate, KeeperAction, KeeperResult, LotWait, Turn } from "./action.ts";
import { bondsKeeper } from "./bonds.ts";
import { callerOf } from "./caller.ts";
import { keepVault, marketKeeper } from "./capital.ts";
import { DAY_ERRAND_COUNT } from "./compute/errands.ts";
import { computeKeeper } from "./compute/market.ts";
import { currencyKeeper } from "./currencies.ts";
import { openRecorder } from "./meters.ts";
import { pledgedLots } from "../actions/pledgedLots.ts";
import { powerKeeper } from "./power.ts";
import { valueKeeper } from "./values.ts";
import { facilityWarden } from "./warden.ts";

/** The keeper pays no gas to move less than 1 / `DUST_PARTS` of a dollar for somebody else. */
const DUST_PARTS = 10n;

/**
 * Does what anyone may do and somebody must: records Final meters, settles leases, sold hours and power, collects
 * the income, runs payment dates, observes the lots' meters, and appraises the lots again before their value expires.
 */
export interface Keeper {
  /** Does all that is due at a chain time. Returns what it did and what has to wait. A second run does nothing. */
  run(nowAt: bigint): Promise<KeeperResult>;
}

export interface KeeperOptions {
  /** If set, nothing is sent. The result then has what would be done in the chain's present state. */
  readonly isDryRun?: boolean;
  /**
   * The account whose money pays for liquidations. The keeper looks after the vault and the markets only if it is
   * given.
   */
  readonly capital?: string;
  /** If set, the keeper also shows breaches, cures and defaults, puts lots up for sale and closes facilities. */
  readonly isWarden?: boolean;
  /**
   * The daily limit (UTC) for each kind of errand: filling orders, closing orders, assigning devices and paying
   * refunds.
   */
  readonly dayErrandCount?: number;
  /**
   * Called if a contract refuses something of one lease, facility, class or borrower; the others still get their turn.
   * Without it, the error ends the turn.
   */
  readonly onFailure?: (subject: string, error: unknown) => void;
}

export function startKeeper(contracts: Contracts, deployment: Deployment, options: KeeperOptions = {}): Keeper {
  const { leases } = contracts;
  const { isDryRun = false, capital, dayErrandCount = DAY_ERRAND_COUNT, onFailure } = options;
  const keepMarkets = capital === undefined ? undefined : marketKeeper(contracts, deployment, capital);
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
  const keepCurrencies = currencyKeeper(contracts, deployment);
  const keepCompute = computeKeeper(contracts, deployment, { recorder, dustAssets, dayErrandCount });
  const keepValue = valueKeeper(contracts, recorder, vaultsOf(deployment));
  const keepPower = powerKeeper(contracts, recorder, dustAssets);
  const keepBonds = bondsKeeper(contracts, deployment, dustAssets);

  const older = new Map<string, boolean>();
  const isOlderFacility = async (address: string): Promise<boolean> => {
    if (!older.has(address)) older.set(address, await isOlder("facility", contracts.facility(address)));
    return older.get(address)!;
  };
  const parts = { recorder, dustAssets, pledgedTo };
  const review = facilityWarden(contracts, parts);

  let hasOlderLeases: boolean | undefined;
  /**
   * The keeper declares a default only for a facility, which cannot decide for itself. It declares none on older
   * leases, where a default frees the lessee from its firm months.
   */
  const keepArrears = async (leaseId: bigint, payee: string, turn: Turn): Promise<void> => {
    hasOlderLeases ??= await isOlder("leases", leases);
    const mayDefault = !hasOlderLeases;
    // A facility keeps its invoices when the lot leaves it, so it need not be the payee any more.
    const creditors = deployment.facilities.map(({ address }) => address);
    if (mayDefault && (await contracts.facilities.isFacility(payee))) creditors.push(payee);
    await keepLease(
      callerOf(contracts, parts, turn),
      leaseId,
      ({ name }) => mayDefault || name !== "default",
      creditors,
    );
  };

  const isolate: Isolate = async (subject, keep) => {
    try {
      await keep();
      return undefined;
    } catch (error) {
      if (onFailure === undefined || !isOfOneSubject(error)) throw error;
      onFailure(subject, error);
      return error;
    }
  };

  /** Settles a period. Returns the cause if the period's index is not fixed yet. */
  const settle = async (leaseId: bigint, period: bigint, { act }: Turn): Promise<RentCause | undefined> => {
    const isIndexMissing = (given: unknown): given is Refusal =>
      given instanceof Refusal && given.code === "Lease_IndexNotFixed";
    if (isDryRun) {
      // A dry run must not note what the contract would refuse. Only a missing index counts: missing meters would be
      // recorded by then.
      const refusal = await answerOrRefusal(leases.settle.staticCall(leaseId, period));
      if (isIndexMissing(refusal)) return causeOf(refusal);
    }
    try {
      const subject = `lease ${leaseId}, period ${period}`;
      await act({ verb: "settle", subject }, () => send(leases.settle(leaseId, period)));
      return undefined;
    } catch (error) {
      if (isIndexMissing(error)) return causeOf(error);
      throw error;
    }
  };

  /** Settles every period that has ended, as far as its meters are final and its index is fixed. */
  const settleAll = async (turn: Turn): Promise<Rents> => {
    const rents: Rents = { waiting: new Map(), leaseIds: new Map(), owingLotIds: new Set() };
    const leaseCount = await leases.leaseCount();
    for (let leaseId = 1n; leaseId <= leaseCount; leaseId++) {
      const lease = await leases.lease(leaseId);
      const { terms, status } = lease;
      const { lotId } = terms;
      rents.leaseIds.set(lotId, [leaseId, ...(rents.leaseIds.get(lotId) ?? [])]);
      if (status.owedAssets > 0n) rents.owingLotIds.add(lotId);
      // The first period that is not settled, and the cause. After an error there is a period without a cause.
      const open: { periodIndex?: bigint; endedAt?: bigint; cause?: RentCause } = {};
      const doneCount = turn.actions.length;
      const failure = await turn.isolate(`lease ${leaseId}`, async () => {
        for await (const { period, untilAt, meterTimesAt } of duePeriods(contracts, leaseId, lease, turn.nowAt)) {
          open.periodIndex = period;
          open.endedAt = untilAt;
          open.cause = (await recorder.record(lotId, meterTimesAt, turn)) ?? (await settle(leaseId, period, turn));
          if (open.cause !== undefined) break;
          open.periodIndex = undefined;
          rents.owingLotIds.add(lotId);
        }
      });
      // The lease's last period may have been settled just now.
      const isEnding = status.settledCount === status.endCount || turn.actions.length > doneCount;
      if (status.owedAssets > 0n || (isEnding && status.prepaidAssets + status.depositAssets > 0n))
        await turn.isolate(`arrears of lease ${leaseId}`, () => keepArrears(leaseId, status.payee, turn));
      if (open.periodIndex === undefined && failure === undefined) continue;
      // If the failure came before a period was known, one may still be due.
      const { periodIndex = status.settledCount, endedAt = turn.nowAt, cause } = open;
      const payee = await leases.payeeOf(leaseId);
      const wait = { rent: { leaseId, periodIndex }, cause: cause ?? causeOfFailure(failure), endedAt };
      rents.waiting.set(payee, [...(rents.waiting.get(payee) ?? []), wait]);
    }
    return rents;
  };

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
      await act({ verb: "distribute", subject: address }, () => send(contracts.facility(address).distribute()));
      if (isDryRun) return;
    }
  };

  return {
    async run(nowAt) {
      const actions: KeeperAction[] = [];
      const waiting = new Map<string, Wait>(); // by text: several borrowers may wait for one price
      const act: Act = async (action, sending) => {
        const isNoted = actions.some(({ verb, subject }) => verb === action.verb && subject === action.subject);
        if (isDryRun && isNoted) return; // the first one would have done it
        if (!isDryRun) await sending();
        actions.push(action);
      };
      const defer = (wait: Wait) => void waiting.set(waitText(wait), wait);
      const turn: Turn = { nowAt, isDryRun, actions, act, isolate, defer };
      await keepCurrencies(turn);
      const rents = await settleAll(turn);
      const incomes = new Set(await keepCompute(turn));
      await keepPower(turn);
      await keepBonds(turn);
      for (const { address } of deployment.facilities) {
        await isolate(`payments of ${address}`, async () => {
          const watched = { address, isOlder: await isOlderFacility(address), lotIds: () => pledgedTo(address) };
          await keepFacility(callerOf(contracts, parts, turn), watched, ({ kind }) => kind === "money");
          await distribute(address, rents, incomes, turn);
        });
        await keepValue(address, turn);
        // On older contracts these steps can lose money: prices fall outside enforcement, and a close ends collecting.
        if (options.isWarden === true && !(await isOlderFacility(address)))
          await isolate(`covenants of ${address}`, () => review(address, rents.leaseIds, turn));
      }
      // Rent and other income that no payment date waits for.
      for (const { rent, cause } of [...rents.waiting.values()].flat()) defer({ rent, cause });
      for (const { subject, cause } of incomes) defer({ subject, cause });
      if (keepMarkets !== undefined) {
        for (const place of vaultsOf(deployment)) await keepVault(contracts, deployment, place, turn);
        await keepMarkets(turn);
      }
      return { actions, waiting: [...waiting.values()] };
    },
  };
}

/** Facts about leases, collected while they are settled, which the payment dates of the same turn need. */
interface Rents {
  /** By payee: periods that have ended and are not settled. */
  readonly waiting: Map<string, UnsettledPeriod[]>;
  /** By lot: its leases, the newest first. */
  readonly leaseIds: Map<bigint, bigint[]>;
  /** Lots whose invoices may be unpaid. */
  readonly owingLotIds: Set<bigint>;
}

interface UnsettledPeriod {
  readonly rent: NonNullable<Wait["rent"]>;
  readonly cause: RentCause;
  readonly endedAt: bigint;
}

/** The cause for which rent has to wait, from the error that holds it up. */
function causeOfFailure(error: unknown): RentCause {
  const refusal = error instanceof Refusal ? error : explainRevert(error);
  return refusal === undefined ? { kind: "Refused", code: "CALL_EXCEPTION" } : causeOf(refusal);
}

/**
 * Whether an error concerns one subject only, because a contract refused something. If the chain does not answer or gas
 * is lacking, that concerns all subjects.
 */
function isOfOneSubject(error: unknown): boolean {
  if (error instanceof Refusal) return error.code !== "Transaction_NotMined";
  // A call with less gas may be within the cap on the whole fee.
  return isError(error, "CALL_EXCEPTION") || codeOf(error) === "Send_FeesTooHigh";
}
