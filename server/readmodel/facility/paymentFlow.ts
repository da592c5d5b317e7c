import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { minus, sum } from "../../protocol/bigints.ts";
import type { Payment } from "../../schemas/facilities.ts";
import type { FlowSource, FlowUse, PaymentFlow } from "../../schemas/paymentFlow.ts";
import { createdAt } from "./deals.ts";
import { lotRentsOf, type LotRent } from "./lotRents.ts";
import { paymentsBefore } from "./payments.ts";

// The sources and uses of a payment date. The reserve and the trapped cash pass through every date whole, so only their
// change is a source or a use.

/** What a date's steps do not say. */
export interface DateBooks {
  /** The reserve before the steps, without what a shrinking reserve has moved to the principal account. */
  readonly reserveAssets: bigint;
  readonly trappedAssets: bigint;
  /** Rent that went back into the principal account. */
  readonly refilledAssets: bigint;
  readonly rents: readonly LotRent[];
}

const OF_A_CLASS: readonly FlowUse["kind"][] = ["Interest", "Principal", "Turbo", "Residual"];

const sumOf = (parts: readonly { assets: bigint | string }[]) => sum(parts.map(({ assets }) => BigInt(assets)));
const above = (one: bigint | string, other: bigint | string) => minus(BigInt(one), BigInt(other));

/** Undefined if the address is no facility, or if that date was not run. */
export async function paymentFlowAt(view: View, address: string, index: bigint): Promise<PaymentFlow | undefined> {
  const created = await createdAt(view, address);
  if (created === undefined) return undefined;
  const [earlier] = (await paymentsBefore(view, address, { limit: 1, before: index })) ?? [];
  const [payment] =
    (await paymentsBefore(view, address, { limit: 1, before: BigInt(earlier?.paymentIndex ?? -1) + 2n })) ?? [];
  if (payment?.paymentIndex !== String(index)) return undefined;
  const started = eventSql("facility", "PerformingStarted", "e");
  const freed = eventSql("facility", "ReserveFreed", "e");
  const refilled = eventSql("facility", "DeficiencyChanged", "e");
  const { rows } = await view.db.query<{ first: bigint; freed: bigint; refilled: bigint }>(
    `select coalesce(sum(${started.text("reserveAssets")}::numeric), 0) "first",
       coalesce(sum(${freed.text("assets")}::numeric), 0) freed,
       coalesce(sum(${refilled.text("refilledAssets")}::numeric), 0) refilled
     from events e where e.address = $1
       and (${started.is} or (${freed.is} or ${refilled.is}) and ${freed.text("paymentIndex")} = $2)`,
    [address, payment.paymentIndex],
  );
  const moved = rows[0]!;
  return flowOf(payment, {
    reserveAssets: BigInt(earlier?.reserveAssets ?? moved.first) - moved.freed,
    trappedAssets: BigInt(earlier?.trappedAssets ?? 0),
    refilledAssets: moved.refilled,
    rents: await lotRentsOf(view, created, index),
  });
}

export function flowOf(payment: Payment, books: DateBooks): PaymentFlow {
  const { paymentIndex, dueAt, transactionHash } = payment;
  const uses = usesOf(payment, books);
  const source = (kind: FlowSource["kind"], assets: bigint | string): FlowSource => ({
    kind,
    lotId: null,
    epoch: null,
    assets: String(assets),
  });
  const kept = [
    source("Reserve", above(books.reserveAssets, payment.reserveAssets)),
    source("Trap", above(books.trappedAssets, payment.trappedAssets)),
    source("PrincipalAccount", payment.principalAssets),
  ];
  const cameAssets = above(sumOf(uses), sumOf(kept));
  // Older contracts give rent to their dates by other rules. No lot is named if the rents do not fit the date.
  const rents = sumOf(books.rents) <= cameAssets ? books.rents : [];
  const lots = rents.map(({ lotId, epoch, assets }) => ({ ...source("Lot", assets), lotId, epoch }));
  const sources = [...lots, source("Other", cameAssets - sumOf(rents)), ...kept].filter(({ assets }) => assets !== "0");
  return { paymentIndex, dueAt, transactionHash, sources, uses };
}

/** The steps that paid or left something unpaid, in their order. All fees of one kind are one use. */
function usesOf({ steps, recourseAssets }: Payment, { reserveAssets, trappedAssets, refilledAssets }: DateBooks) {
  const uses: FlowUse[] = [];
  const add = (kind: FlowUse["kind"], classIndex: number | null, assets: bigint, unpaidAssets = 0n) => {
    let use = uses.find((one) => one.kind === kind && one.classIndex === classIndex);
    if (use === undefined) uses.push((use = { kind, classIndex, assets: "0", unpaidAssets: "0" }));
    use.assets = String(BigInt(use.assets) + assets);
    use.unpaidAssets = String(BigInt(use.unpaidAssets) + unpaidAssets);
  };
  const passing: Partial<Record<FlowUse["kind"], bigint>> = {
    Reserve: reserveAssets,
    Trap: trappedAssets,
    Residual: BigInt(recourseAssets),
  };
  for (const { kind, subjectIndex, dueAssets, paidAssets } of steps) {
    if (kind === "Residual") add("Refill", null, refilledAssets);
    const classIndex = OF_A_CLASS.includes(kind) ? subjectIndex : null;
    add(kind, classIndex, above(paidAssets, passing[kind] ?? 0n), above(dueAssets, paidAssets));
  }
  add("Recourse", null, BigInt(recourseAssets));
  return uses.filter(({ assets, unpaidAssets }) => assets !== "0" || unpaidAssets !== "0");
}
