import { addAccrued, callSeniors } from "../model/enforcement.ts";
import { paymentAt, type Facility } from "../model/facility.ts";
import { noteMissed, openDate } from "../model/payment.ts";
import { amountOf, moneyRules, replay, type FacilityEvent, type MoneyRules, type Replay } from "../model/replay.ts";
import { sum } from "../protocol/bigints.ts";
import { runSteps } from "./payment.ts";

// The replay of facilities of earlier versions.

export interface FacilityVersion {
  /** The facility is from before 0.3.0. */
  readonly isOlder?: boolean | undefined;
  /** The facility is of 0.4.0 or later. */
  readonly hasWorkout?: boolean | undefined;
}

/** The replay that fits a facility of the API. An API that leaves out a mark is older than that mark itself. */
export function replayFor(version: FacilityVersion) {
  return (events: readonly FacilityEvent[], onEvent?: Parameters<typeof replay>[1]): Replay =>
    replay(events, onEvent, rulesFor(version));
}

/** The rules of a facility's version, for one replay. */
export function rulesFor({ isOlder = true, hasWorkout = false }: FacilityVersion): MoneyRules {
  return isOlder ? olderRules() : moneyRules(hasWorkout ? undefined : noCurePeriod);
}

/** Before 0.4.0, the first date with a low DSCR starts early amortisation. */
function noCurePeriod({ coverLowAt }: Facility): bigint {
  return coverLowAt;
}

/** Before 0.3.0, a facility has no principal account: all money goes to its collections. */
function olderRules(): MoneyRules {
  /** The rent and the prices of lots in the collections that no date has counted yet. */
  const open = { rentAssets: 0n, saleAssets: 0n };
  /** What the chain set aside for later dates than the one that is being run. */
  let setAside: FacilityEvent | undefined;
  const book = (name: string) => (facility: Facility, event: FacilityEvent) => {
    facility.collectionsAssets += amountOf(event, name);
  };
  return {
    moves: {
      Collected(facility, event) {
        const [assets, rentAssets] = [amountOf(event, "assets"), amountOf(event, "rentAssets")];
        facility.collectionsAssets += assets;
        open.rentAssets += rentAssets;
        open.saleAssets += assets - rentAssets;
      },
      SurplusBooked: book("assets"),
      LotSold: book("priceAssets"),
      Redeemed(facility, event) {
        facility.collectionsAssets += callSeniors(facility, BigInt(event.blockAt), amountOf(event, "priceAssets"));
      },
      SetAside(_, event) {
        setAside = event;
      },
    },
    distribute(facility, nowAt) {
      const later = (name: string) => (setAside === undefined ? 0n : amountOf(setAside, name));
      const date = openDate(facility, open.rentAssets - later("rentAssets"), noCurePeriod);
      const run = runSteps(facility, date.index, date.dueAt, {
        saleAssets: open.saleAssets - later("saleAssets"),
        laterAssets: later("collectionsAssets"),
        spareAssets: later("spareAssets"),
        takenAssets: later("takenAssets"),
      });
      noteMissed(facility, date.dueAt, nowAt);
      [open.rentAssets, open.saleAssets] = [later("rentAssets"), later("saleAssets")];
      setAside = undefined;
      return { ...date, ...run };
    },
    splitUndrawn(assets, raisedAssets) {
      const parts = raisedAssets.slice(0, -1).map((own) => (assets * own) / sum(raisedAssets));
      return [...parts, assets - sum(parts)];
    },
    payLast(facility, nowAt) {
      addAccrued(facility, nowAt);
      const money = { saleAssets: open.saleAssets, laterAssets: 0n, spareAssets: 0n, takenAssets: 0n };
      return runSteps(facility, facility.nextIndex, paymentAt(facility, facility.nextIndex), money);
    },
  };
}
