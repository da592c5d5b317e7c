import { max, min, sum } from "../protocol/bigints.ts";
import { dscrBpsOf } from "../protocol/cover.ts";
import { BPS } from "../protocol/units.ts";
import type { DateForecast } from "../schemas/servicing.ts";
import { cloneFacility, dayOf, sumReceipts, paymentAt, principalAssets, type Facility } from "./facility.ts";
import { openDate } from "./payment.ts";
import { amountOf, replay, type FacilityEvent, type MoneyRules } from "./replay.ts";
import { isAccelerated } from "./steps.ts";

// The forecast of a running facility's next payment date: its life is replayed, and the model then runs one date more.

const MOST_RENT_ASSETS = 1n << 128n;

/** The money that a facility's own events do not show. */
export interface OutsideMoney {
  /** What waits in the lease contract to be collected. */
  readonly waiting: Readonly<Record<"rentAssets" | "priceAssets" | "foundAssets", bigint>>;
  /** What lessees have paid for later dates than the next one. */
  readonly later: Readonly<Record<"rentAssets" | "priceAssets", bigint>>;
  readonly invoicedRentAssets: bigint;
  readonly estimatedRentAssets: bigint;
}

export function forecastDate(
  events: readonly FacilityEvent[],
  rules: MoneyRules,
  { waiting, later, invoicedRentAssets, estimatedRentAssets }: OutsideMoney,
  nowAt: bigint,
): DateForecast {
  const { facility } = replay(events, undefined, rules);
  const dueAt = paymentAt(facility, facility.nextIndex);
  const isLater = (at: bigint) => dayOf(at) > dayOf(dueAt);
  const bookedLater = (name: string, field: string) =>
    sum(events.filter((one) => one.name === name && isLater(BigInt(one.blockAt))).map((one) => amountOf(one, field)));
  /** Books an event that the contract will emit when it runs the date. */
  const book = (name: string, amounts: Record<string, bigint>) => {
    const args = Object.fromEntries(Object.entries(amounts).map(([field, assets]) => [field, String(assets)]));
    rules.moves[name]!(facility, { ...events.at(-1)!, name, args }, "");
  };

  const rentAssets = waiting.rentAssets + invoicedRentAssets + estimatedRentAssets;
  book("Collected", { rentAssets, assets: rentAssets + waiting.priceAssets + waiting.foundAssets });
  book("PrincipalBooked", { foundAssets: waiting.foundAssets });
  const aside = {
    rentAssets: min(
      later.rentAssets,
      sumReceipts(facility.receipts, "rent") - invoicedRentAssets - estimatedRentAssets,
    ),
    saleAssets: min(later.priceAssets + bookedLater("LotSold", "priceAssets"), sumReceipts(facility.receipts, "price")),
    foundAssets: bookedLater("PrincipalBooked", "foundAssets") + (isLater(nowAt) ? waiting.foundAssets : 0n),
  };
  book("SetAside", { ...aside, collectionsAssets: sum(Object.values(aside)) });

  const before = cloneFacility(facility);
  const date = rules.distribute(facility, max(nowAt, dueAt));
  const balance = (of: (books: Facility) => bigint) => ({
    beforeAssets: String(of(before)),
    afterAssets: String(of(facility)),
  });
  return {
    paymentIndex: date.index,
    dueAt: String(dueAt),
    state: facility.state,
    paidRentAssets: String(date.rentAssets - invoicedRentAssets - estimatedRentAssets),
    invoicedRentAssets: String(invoicedRentAssets),
    estimatedRentAssets: String(estimatedRentAssets),
    steps: date.steps.map(({ kind, subjectIndex }, place) => ({
      kind,
      subjectIndex,
      payee: kind === "Fee" || kind === "FeeExcess" ? facility.terms.fees[subjectIndex]!.payee : null,
      dueAssets: String((kind === "Residual" || kind === "Trap" ? date.paidAssets : date.dueAssets)[place]),
      paidAssets: String(date.paidAssets[place]),
    })),
    reserve: balance(({ reserveAssets }) => reserveAssets),
    trapped: balance(({ trappedAssets }) => trappedAssets),
    principalAccount: balance(principalAssets),
    dscr: dscrOf(before, date.rentAssets),
  };
}

/** The DSCR test of the next date with this rent. Null if there is no such test, or no debt service. */
function dscrOf(facility: Facility, rentAssets: bigint): DateForecast["dscr"] {
  const { dscrPeriodCount, trapDscrBps, amortiseDscrBps } = facility.terms.covenants;
  const testedWith = (assets: bigint) => {
    const tested = cloneFacility(facility);
    openDate(tested, assets);
    return tested;
  };
  const { netAssets, serviceAssets } = testedWith(rentAssets);
  const neededAssets = sum(serviceAssets);
  if (neededAssets === 0n || isAccelerated(facility)) return null;
  // Fees take a share of the rent up to their caps, so the least rent is found by bisection.
  const leastRent = (limitBps: bigint) => {
    let [low, high] = [0n, MOST_RENT_ASSETS];
    while (low < high) {
      const middle = (low + high) / 2n;
      if (sum(testedWith(middle).netAssets) * BPS >= limitBps * neededAssets) high = middle;
      else low = middle + 1n;
    }
    return String(low);
  };
  return {
    ratioBps: dscrBpsOf(sum(netAssets), neededAssets)!,
    isTested: netAssets.length === dscrPeriodCount,
    trapRentAssets: leastRent(trapDscrBps),
    amortiseRentAssets: leastRent(amortiseDscrBps),
  };
}
