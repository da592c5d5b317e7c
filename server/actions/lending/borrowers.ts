import { sum } from "../../protocol/bigints.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { readInPages } from "../../protocol/pages.ts";
import { hintedEvents } from "../../protocol/searches.ts";
import type { ActionContext } from "../action.ts";

/**
 * The accounts that have debt in a market. Only events name them, so their debts must add up to the market's. No events
 * are searched if nobody but the account itself has debt.
 */
export async function findBorrowers(context: ActionContext, id: string): Promise<string[]> {
  const { markets } = context.contracts;
  /** Those of these accounts that have debt; undefined if somebody else has some. */
  const findAmong = async (named: readonly string[], at: { readonly blockTag: number }) => {
    const accounts = [...new Set(named)];
    const debts = await readInPages(accounts, async (one) => (await markets.position(id, one, at)).borrowShares);
    const isAll = sum(debts) === (await markets.market(id, at)).totalBorrowShares;
    return isAll ? accounts.filter((_, place) => debts[place]! > 0n) : undefined;
  };
  const at = { blockTag: await context.provider.getBlockNumber() };
  const own = await findAmong([context.account], at);
  if (own !== undefined) return own;
  const nameBorrowers = (loans: readonly { args: { onBehalf: string } }[]) => loans.map(({ args }) => args.onBehalf);
  const loans = await hintedEvents(
    context,
    markets,
    markets.filters.Borrow(id),
    async (found, block) => (await findAmong(nameBorrowers(found), block)) !== undefined,
  );
  const borrowers = await findAmong(nameBorrowers(loans), { blockTag: await context.provider.getBlockNumber() });
  if (borrowers === undefined) throw new MissingHistory("it does not give all loans of the market");
  return borrowers;
}
