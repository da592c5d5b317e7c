import { listingOf } from "../../protocol/currencies.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import { coinDigitCount, shownDebt, shownDigitCount, upToCents } from "../../wording/shownAmounts.ts";
import type { ActionContext } from "../action.ts";

export type InvoiceFigures = Awaited<ReturnType<typeof invoiceFiguresOf>>;

/** A lease's amounts in the smallest coin of its currency, as its invoices have them. An unlisted token has no such coin. */
export async function invoiceFiguresOf(context: Omit<ActionContext, "account">, token: string, unit: Unit) {
  const { decimalCount } = unit;
  const listed = await listingOf(context.contracts, context.deployment, token);
  const digitCount = listed && coinDigitCount(listed.code);
  const cut = (units: bigint) =>
    ({ kind: "amount", units, unit, digitCount: digitCount ?? shownDigitCount(units, decimalCount) }) as const;
  return {
    /** What the lessee has or is credited, rounded down. */
    owned: (assets: bigint | string) => cut(BigInt(assets)),
    /** A debt, rounded up, so that paying what is shown leaves no rest. */
    owed: (assets: bigint | string) =>
      cut(listed ? upToCents(assets, decimalCount, digitCount) : shownDebt(assets, decimalCount)),
  };
}
