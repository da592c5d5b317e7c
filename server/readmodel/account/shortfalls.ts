import { eventSql } from "../../chain/eventFields.ts";
import { inTurn, type View } from "../../chain/events.ts";
import { findUnbackedDebt } from "../../model/depositWorth.ts";
import { liquidAssets, owedAssets, suppliedAssets } from "../../model/market.ts";
import { sum } from "../../protocol/bigints.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { classesOf } from "../facility/deals.ts";
import { marketBookOf } from "../markets/books.ts";
import { findUnswept } from "../markets/unswept.ts";
import { yearOf } from "./entries.ts";
import type { Place } from "./loanEvents.ts";

// A market never writes a debt off, so an account's books must. They do so when the tranche writes its own loss off, at
// the facility's close, as far as neither a loan's held money nor its waiting income can repay it.

/** A moment at which a market has debt that nothing is left to repay. */
export interface Shortfall extends Place {
  readonly name: "Shortfall";
  /** The most that the account's deposit can pay in the wind-up, with what it has collected. */
  readonly mostAssets: bigint;
  /** The most that can still be repaid of the account's own debt. */
  readonly payableAssets: bigint;
}

/** At most one a year, at the last event that can change it. So a past year's books stay as they are. */
export async function findShortfalls(
  view: View,
  { id, collateralToken }: { readonly id: Hex; readonly collateralToken: string },
  account: string,
): Promise<Shortfall[]> {
  const { db, head } = view;
  const closed = eventSql("facility", "FacilityClosed", "e");
  const settled = eventSql("markets", ["Repay", "Recover"], "e");
  const isClose = `e.address = $1 and ${closed.is}`;
  const { rows } = await db.query<Place>(
    `select e.block, e.log_index "logIndex", b.time at, e.tx_hash "transactionHash"
     from events e join blocks b on b.number = e.block
     where (${isClose} or ${settled.is} and ${settled.text("id")} = $2)
       and e.block between (select min(e.block) from events e where ${isClose}) and $3
     order by e.block, e.log_index`,
    [(await classesOf(db)).get(collateralToken)?.facility ?? null, id, head.number],
  );
  const places = new Map(rows.map((place) => [yearOf(place.at), place]));
  const found = await inTurn([...places.values()], async (place): Promise<Shortfall[]> => {
    const { totals, positions } = (await marketBookOf(db, id, false, place.block))!;
    const unswept = await findUnswept({ db, head: { ...head, number: place.block } }, id, collateralToken);
    const loans = [...positions.values()].map((position) => ({
      ...position,
      owedAssets: owedAssets(totals, position.borrowShares),
      incomeAssets: unswept.get(position.account)?.assets ?? 0n,
    }));
    // The shares of a closed facility are worth nothing.
    if (findUnbackedDebt(loans, 0n) === 0n) return [];
    const payable = new Map(loans.map((loan) => [loan.account, loan.owedAssets - findUnbackedDebt([loan], 0n)!]));
    const totalSupplyAssets = liquidAssets(totals) + sum([...payable.values()]);
    const mostAssets = suppliedAssets({ ...totals, totalSupplyAssets }, positions.get(account)?.supplyShares ?? 0n);
    return [{ ...place, name: "Shortfall", mostAssets, payableAssets: payable.get(account) ?? 0n }];
  });
  return found.flat();
}
