import { minus } from "../../protocol/bigints.ts";
import type { Facility } from "../../schemas/api.ts";
import { FACILITY_STATES, STEP_KINDS, TRIGGERS } from "../../protocol/deal.ts";
import { RAY } from "../../protocol/units.ts";
import type { EventArgs, EventName } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { Settings } from "./deals.ts";

// A facility's ledger, rebuilt by replaying its events.

/** A facility's ledger. Sums of money are in base units of the settlement token. */
export interface Books {
  state: Facility["state"];
  periodStartAt: bigint;
  /** `escrow` is money that was raised and not yet drawn; `drawn` is what the sponsor drew. */
  escrow: bigint;
  drawn: bigint;
  /** By lot: what was drawn on it, also if it has left. */
  drawnByLot: Map<string, bigint>;
  collections: bigint;
  /** The principal account, which is part of the collections. */
  principal: bigint;
  /** While a payment date is run: the part of that account which belongs to later dates. */
  laterPrincipal: bigint;
  /** What that account paid in place of rent and has not got back. */
  deficiency: bigint;
  reserve: bigint;
  trapped: bigint;
  feesPaid: bigint;
  paymentCount: number;
  /** By class: interest that accrued up to the last payment date and is unpaid. */
  interestDue: Map<number, bigint>;
  /** By class: money that was raised, not drawn, and given back. */
  returned: Map<number, bigint>;
  /** By class: the prepayments, each with the scale of the schedule from its date on. */
  scales: Map<number, { paymentIndex: number; scaleRay: bigint }[]>;
  /** By class: money that it was paid after the close. */
  recovered: Map<number, bigint>;
  /** By class: the payment date whose interest is still missing. */
  missedAt: Map<number, string>;
  /** By payment date: net rent and debt service. */
  covers: { net: bigint; service: bigint }[];
  breaches: Map<string, Facility["breaches"][number]>;
  /** By interest period: the margin that was set, in basis points. */
  margins: Map<number, bigint>;
  lotIds: Set<string>;
}

/** The ledger at the head. */
export async function booksOf({ db, head }: View, address: string): Promise<Books> {
  const { rows } = await db.query<Row>(
    `select name, args from events where address = $1 and name = any($2) and block <= $3
     order by block, log_index`,
    [address, BOOKED_EVENTS, head.number],
  );
  return booksFrom(rows);
}

/** The ledger after these events of a facility. `afterEach` sees it after each of them. */
export function booksFrom<Event extends Row>(
  rows: readonly Event[],
  afterEach?: (books: Books, event: Event) => void,
): Books {
  const books: Books = {
    state: "Raising",
    periodStartAt: 0n,
    collections: 0n,
    principal: 0n,
    laterPrincipal: 0n,
    deficiency: 0n,
    reserve: 0n,
    feesPaid: 0n,
    paymentCount: 0,
    escrow: 0n,
    drawn: 0n,
    drawnByLot: new Map(),
    trapped: 0n,
    covers: [],
    interestDue: new Map(),
    missedAt: new Map(),
    returned: new Map(),
    scales: new Map(),
    recovered: new Map(),
    breaches: new Map(),
    margins: new Map(),
    lotIds: new Set(),
  };
  for (const row of rows) {
    book(books, row);
    afterEach?.(books, row);
  }
  return books;
}

/**
 * The margin on each coupon in an interest period, in basis points. It depends on the measured energy efficiency; until
 * it is set, the last row of the ratchet applies.
 */
export function marginOf({ margins }: Books, { ratchet }: Settings, periodIndex: number): bigint {
  if (periodIndex === 0) return 0n;
  return margins.get(periodIndex) ?? BigInt(ratchet.at(-1)?.marginBps ?? 0);
}

/** The scale of a class's schedule after a payment date, or now. */
export function scaleOf({ scales }: Books, classIndex: number, paymentIndex = Infinity): bigint {
  return scales.get(classIndex)?.findLast((scale) => scale.paymentIndex <= paymentIndex)?.scaleRay ?? RAY;
}

type ArgsByName = { [Name in EventName<"facility">]: EventArgs<"facility", Name> };
type Row<Name extends keyof ArgsByName = keyof ArgsByName> = {
  [Each in Name]: { name: Each; args: ArgsByName[Each] };
}[Name];
type Bookings = { readonly [Name in keyof ArgsByName]?: (books: Books, args: ArgsByName[Name]) => void };

function book<Name extends keyof ArgsByName>(books: Books, { name, args }: Row<Name>): void {
  BOOKINGS[name]?.(books, args);
}

const BOOKINGS: Bookings = {
  Subscribed(books, { assets }) {
    books.escrow += BigInt(assets);
  },
  Refunded(books, { assets }) {
    books.escrow -= BigInt(assets);
  },
  Drawn(books, { lotId, assets, escrowAssets }) {
    books.drawnByLot.set(lotId, (books.drawnByLot.get(lotId) ?? 0n) + BigInt(assets));
    books.drawn += BigInt(assets);
    books.escrow = BigInt(escrowAssets);
  },
  DrawsUndone(books, { assets }) {
    books.drawn -= BigInt(assets);
    books.escrow += BigInt(assets);
  },
  FundingStarted(books, { startedAt }) {
    books.state = "Funding";
    books.periodStartAt = BigInt(startedAt);
  },
  RefundingStarted(books) {
    books.state = "Refunding";
    books.collections = books.principal = 0n; // the sponsor may claim them
  },
  PerformingStarted(books, { reserveAssets }) {
    books.state = "Performing";
    books.escrow = 0n;
    books.reserve = BigInt(reserveAssets);
  },
  ClassScheduled(books, { classIndex, returnedAssets, interestDueAssets }) {
    books.returned.set(Number(classIndex), BigInt(returnedAssets));
    books.interestDue.set(Number(classIndex), BigInt(interestDueAssets));
  },
  Collected(books, { collectionsAssets }) {
    books.collections = BigInt(collectionsAssets);
  },
  SurplusBooked(books, { collectionsAssets }) {
    books.collections = BigInt(collectionsAssets);
  },
  PrincipalBooked(books, { priceAssets, foundAssets }) {
    books.principal += BigInt(priceAssets) + BigInt(foundAssets);
  },
  ReserveFreed(books, { assets }) {
    books.collections += BigInt(assets);
    books.principal += BigInt(assets);
  },
  PrincipalUsed(books, { priceAssets, foundAssets }) {
    books.principal -= BigInt(priceAssets) + BigInt(foundAssets);
  },
  DeficiencyChanged(books, { refilledAssets, deficiencyAssets }) {
    books.principal += BigInt(refilledAssets);
    books.deficiency = BigInt(deficiencyAssets);
  },
  ClassPrepaid({ scales }, { paymentIndex, classIndex, scaleRay }) {
    const scale = { paymentIndex: Number(paymentIndex), scaleRay: BigInt(scaleRay) };
    scales.set(Number(classIndex), [...(scales.get(Number(classIndex)) ?? []), scale]);
  },
  RecoveryPaid({ recovered }, { classIndex, assets }) {
    recovered.set(Number(classIndex), (recovered.get(Number(classIndex)) ?? 0n) + BigInt(assets));
  },
  StateChanged(books, { to }) {
    books.state = FACILITY_STATES[Number(to)] ?? books.state;
  },
  CoverTested(books, { netAssets, serviceAssets }) {
    books.covers.push({ net: BigInt(netAssets), service: BigInt(serviceAssets) });
  },
  InterestMissed(books, { classIndex, missedAt }) {
    if (missedAt === "0") books.missedAt.delete(Number(classIndex));
    else books.missedAt.set(Number(classIndex), missedAt);
  },
  BreachOpened(books, { trigger, subjectId, openedAt }) {
    const breach = { trigger: TRIGGERS[Number(trigger)] ?? "Dscr", subjectId, openedAt };
    books.breaches.set(`${trigger} ${subjectId}`, breach);
  },
  BreachCured(books, { trigger, subjectId }) {
    books.breaches.delete(`${trigger} ${subjectId}`);
  },
  MarginSet(books, { periodIndex, marginBps }) {
    books.margins.set(Number(periodIndex), BigInt(marginBps));
  },
  StepPaid(books, { step, dueAssets, paidAssets }) {
    const paid = BigInt(paidAssets);
    const kind = STEP_KINDS[Number(step.kind)];
    if (kind === "Fee" || kind === "FeeExcess") books.feesPaid += paid;
    if (kind === "Interest") books.interestDue.set(Number(step.subjectIndex), BigInt(dueAssets) - paid);
  },
  SetAside(books, { collectionsAssets, rentAssets }) {
    books.laterPrincipal = BigInt(collectionsAssets) - BigInt(rentAssets);
  },
  PaymentMade(books, { dueAt, collectionsAssets, reserveAssets, trappedAssets }) {
    // The money of later dates is left, and the found money that nothing was due for.
    books.collections += minus(books.principal, books.laterPrincipal) - BigInt(collectionsAssets);
    books.laterPrincipal = 0n;
    books.reserve = BigInt(reserveAssets);
    books.trapped = BigInt(trappedAssets);
    books.periodStartAt = BigInt(dueAt);
    books.paymentCount += 1;
  },
  ClassRedeemed(books, { classIndex }) {
    books.interestDue.set(Number(classIndex), 0n); // it was set aside for the holders
    books.missedAt.delete(Number(classIndex));
  },
  ClassWrittenOff(books, { classIndex }) {
    books.interestDue.set(Number(classIndex), 0n); // nobody will pay it
  },
  Pledged(books, { lotId }) {
    books.lotIds.add(lotId);
  },
  Released(books, { lotId }) {
    books.lotIds.delete(lotId);
  },
  LotPurchased(books, { lotId }) {
    books.lotIds.delete(lotId);
  },
  LotSold(books, { lotId, collectionsAssets }) {
    books.lotIds.delete(lotId);
    books.collections = BigInt(collectionsAssets);
  },
  LotRedeemed(books, { lotId }) {
    books.lotIds.delete(lotId);
  },
  Redeemed(books, { collectionsAssets }) {
    books.collections = BigInt(collectionsAssets);
  },
  PaidOff(books, { collectionsAssets }) {
    books.collections = BigInt(collectionsAssets);
  },
  LossSettled(books, { collectionsAssets }) {
    books.collections = BigInt(collectionsAssets);
  },
  FacilityClosed(books) {
    books.state = "Closed";
    books.interestDue.clear(); // the rest will never be paid
  },
};

export const BOOKED_EVENTS = Object.keys(BOOKINGS);
