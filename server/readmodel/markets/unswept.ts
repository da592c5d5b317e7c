import { eventSql, type NamedEvent } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { RAY } from "../../protocol/units.ts";

const MARKET_EVENTS = ["SupplyCollateral", "WithdrawCollateral", "TakeIncome", "Recover"] as const;

type Row = { readonly at: bigint } & (
  NamedEvent<"classToken", "Accrued"> | NamedEvent<"markets", (typeof MARKET_EVENTS)[number]>
);

/** What posted shares have earned since their last sweep, and the time of the first such payment. */
export interface Unswept {
  readonly assets: bigint;
  readonly sinceAt: bigint;
}

/** By account. It needs only events, so it also knows a past block, but it can miss the contract's roundings. */
export async function findUnswept({ db, head }: View, id: string, token: string): Promise<Map<string, Unswept>> {
  const accrued = eventSql("classToken", "Accrued", "e");
  const own = eventSql("markets", MARKET_EVENTS, "e");
  const { rows } = await db.query<Row>(
    `select b.time at, e.contract, e.name, e.args from events e join blocks b on b.number = e.block
     where (e.address = $2 and ${accrued.is} or ${own.is} and ${own.text("id")} = $1) and e.block <= $3
     order by e.block, e.log_index`,
    [id, token, head.number],
  );
  const posted = new Map<string, bigint>();
  const unswept = new Map<string, Unswept>();
  const add = (account: string, more: Unswept) => {
    const { assets = 0n, sinceAt = more.sinceAt } = unswept.get(account) ?? {};
    if (more.assets > 0n) unswept.set(account, { assets: assets + more.assets, sinceAt });
  };
  let paidRay = 0n;
  for (const { name, args, at } of rows) {
    if (name === "Accrued") {
      const newRay = BigInt(args.interestPerShareRay) + BigInt(args.principalPerShareRay) - paidRay;
      paidRay += newRay;
      for (const [account, shares] of posted) add(account, { assets: (shares * newRay) / RAY, sinceAt: at });
    } else if (name === "TakeIncome") unswept.delete(args.onBehalf);
    else if (name === "Recover") {
      add(args.successor, unswept.get(args.lost) ?? { assets: 0n, sinceAt: at });
      unswept.delete(args.lost);
    } else {
      const shares = BigInt(args.collateralShares) * (name === "SupplyCollateral" ? 1n : -1n);
      posted.set(args.onBehalf, (posted.get(args.onBehalf) ?? 0n) + shares);
    }
  }
  return unswept;
}
