import { dayOf } from "../../model/deal/dates.ts";
import { lienEndOf } from "../../model/financing/loan.ts";
import { LOAN_TERMS } from "../../model/financing/loanFile.ts";
import { lettingOf } from "../../model/financing/price.ts";
import type { Letting } from "../../model/financing/rents.ts";
import { periodStartAt, rentAt } from "../../model/lease.ts";
import { max } from "../../protocol/bigints.ts";
import { ownershipOf } from "../../protocol/financing/ownershipOf.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import { hasRealMoney } from "../../protocol/testMoney.ts";
import { LOAN_WORDS } from "../../wording/loanWords.ts";
import { keptRentText } from "../../wording/raiseDeadlines.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";
import { stopping, type Warning } from "../risks.ts";
import { inferStartAt } from "../sponsor/keptRent.ts";
import { bothLanguages } from "./amounts.ts";
import { recordOf } from "./price.ts";

// A deal's payment dates are fixed for a closing on the last day of its raise. These warn of a closing far from it.

export function isTooEarly(nowAt: number, closingAt: number): boolean {
  return dayOf(nowAt + LOAN_TERMS.earlyDays * DAY_SEC) < dayOf(closingAt);
}

/** Whether rent is invoiced already for a month that ended after the planned closing. */
export function isTooLate(lease: Letting, closingAt: number): boolean {
  const { settledCount } = lease;
  return settledCount > 0 && periodStartAt(lease, settledCount) > closingAt && rentAt(lease, settledCount - 1) > 0n;
}

/** For the end of a raise. */
export async function earlyWarnings(context: ActionContext, address: string): Promise<Warning[]> {
  const closingAt = await closingAtOf(context, address);
  if (closingAt === undefined || !isTooEarly(Number(await chainTimeAt(context)), closingAt)) return [];
  return [await stopEarlyInterest(context, dayOf(closingAt))];
}

/** A trial does not wait for its deal's first day, so only real money is stopped. */
export async function stopEarlyInterest(context: ActionContext, closingDay: string): Promise<Warning> {
  const text = bothLanguages((to) => LOAN_WORDS[to].tooEarly(closingDay));
  return (await hasRealMoney(context)) ? stopping("earlyInterest", text) : text;
}

/** For the first draw on a lot. In a loan the borrower bears the missing rent, and in a purchase the investors do. */
export async function lateWarnings(
  context: ActionContext,
  address: string,
  asset: string,
  lotId: bigint,
): Promise<Warning[]> {
  const { ownership } = await ownershipOf(context.contracts.facility(address));
  if (ownership === null) return [];
  const lease = await lettingOf(context.contracts, lotId, asset);
  if (lease === undefined) return [];
  const { settings } = await recordOf(context, address);
  if (ownership !== "loan")
    return isTooLate(lease, inferStartAt(settings)) ? [stopping("keptRent", keptRentText(lotId))] : [];
  return isTooLate(lease, Number(settings.raiseUntilAt)) ? [bothLanguages((to) => LOAN_WORDS[to].tooLate(lotId))] : [];
}

/** The day by which a loan's lien on a lot ends, if all rent is paid when due. */
export async function lienEndAtOf({ contracts }: ActionContext, address: string, lotId: bigint): Promise<bigint> {
  const facility = contracts.facility(address);
  const length = Number(await facility.classCount()) - 1;
  const seniors = await Promise.all(Array.from({ length }, (_, index) => facility.classAt(index)));
  const maturityAt = await facility.paymentAt(seniors.map(({ terms }) => terms.termMonthCount).reduce(max) - 1n);
  const lease = await lettingOf(contracts, lotId, await facility.asset());
  return lease === undefined ? maturityAt : lienEndOf(lease, maturityAt);
}

/** Undefined for a facility that is no loan. */
async function closingAtOf(context: ActionContext, address: string): Promise<number | undefined> {
  const { ownership } = await ownershipOf(context.contracts.facility(address));
  return ownership === "loan" ? Number((await recordOf(context, address)).settings.raiseUntilAt) : undefined;
}
