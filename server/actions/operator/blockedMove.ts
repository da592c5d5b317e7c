import { readDrawn } from "../../model/call/priceNow.ts";
import { computeTableAssets, joinPeriods, listTablePeriods } from "../../model/call/table.ts";
import { dateAt } from "../../model/dates.ts";
import { limitOf } from "../../model/financing/advance.ts";
import { max } from "../../protocol/bigints.ts";
import { readCallTable } from "../../protocol/financing/callTable.ts";
import { ownershipOf } from "../../protocol/financing/ownershipOf.ts";
import { describeBlockedRefinancing } from "../../wording/callPrices.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";
import { lotsOf } from "../pledged.ts";
import { formatterOf, namedUnitOf } from "./amounts.ts";
import { recordOf } from "./price.ts";

/**
 * Says when a facility's table of call prices exceeds what a successor may draw on its lots at today's limits. Undefined
 * if it never does. `isNext` is whether that holds at the earliest time for a call.
 */
export async function findBlockedMove(
  context: ActionContext,
  from: string,
  to: string,
): Promise<{ readonly text: Text; readonly isNext: boolean } | undefined> {
  const { contracts } = context;
  const pricesWad = await readCallTable(contracts, from);
  if (pricesWad.length === 0 || (await isExempt(context, from))) return undefined;
  const [{ settings, datesAt }, successor] = await Promise.all([recordOf(context, from), recordOf(context, to)]);
  if (BigInt(settings.callableAt) === 0n) return undefined;
  const lotIds = await lotsOf(context, from);
  const lender = { address: to, advanceBps: BigInt(successor.settings.advanceBps), isOlder: false };
  let limitAssets = 0n;
  for (const lotId of lotIds) limitAssets += (await limitOf(contracts, lender, lotId)).limitAssets;
  const drawnAssets = await readDrawn(contracts, from, lotIds);
  const dates = { firstPaymentAt: BigInt(settings.firstPaymentAt), datesAt };
  const sinceAt = max(await chainTimeAt(context), BigInt(settings.callableAt));
  const blocked = listTablePeriods(pricesWad.length, (index) => dateAt(dates, index), sinceAt).filter(
    ({ index }) => computeTableAssets(pricesWad, index, drawnAssets) > limitAssets,
  );
  if (blocked[0] === undefined) return undefined;
  const { amount } = formatterOf(await namedUnitOf(context, await contracts.facility(from).asset()));
  const text = describeBlockedRefinancing(joinPeriods(blocked), amount(limitAssets));
  return { text, isNext: blocked[0].fromAt === sinceAt };
}

/** The sponsor of a loan pays no table while it holds the whole equity. */
async function isExempt({ contracts }: ActionContext, address: string): Promise<boolean> {
  const facility = contracts.facility(address);
  if ((await ownershipOf(facility)).ownership !== "loan") return false;
  const equity = contracts.classToken(await facility.classToken((await facility.classCount()) - 1n));
  return (await equity.balanceOf(await facility.sponsor())) === (await equity.totalSupply());
}
