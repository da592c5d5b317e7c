import { max } from "../../protocol/bigints.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import { badValue } from "../../wording/typed.ts";
import { typedCount } from "../../wording/typedAmount.ts";
import { chainTimeAt, type ActionContext, type Field } from "../action.ts";

/** A shorter input could expire while its proposal is open. The contracts take no longer rating. */
const [LEAST_DAYS, MOST_DAYS] = [14, 400];

/** How long a rating or a curve is valid. It is typed in days, and its value is in seconds. */
export const validityField: Field<bigint> = {
  kind: "count",
  label: { en: "Days of validity, from today", ja: "今日からの有効日数" },
  about: `days from today for which it is valid, ${LEAST_DAYS} to ${MOST_DAYS}`,
  byDefault: String(MOST_DAYS),
  read(text) {
    const dayCount = typedCount(text, LEAST_DAYS, MOST_DAYS);
    if (dayCount !== undefined) return BigInt(dayCount) * DAY_SEC;
    throw badValue(
      text,
      `Give ${LEAST_DAYS} to ${MOST_DAYS} days.`,
      `${LEAST_DAYS}〜${MOST_DAYS}日で指定してください。`,
    );
  },
};

/** Several nodes can answer behind one address, and a late one refuses a date that is in its future. */
const LATE_SEC = 30n;

/** The date of a new rating or curve, which may not be before that of the last one. */
export async function dateInput(context: ActionContext, lastAt: bigint): Promise<bigint> {
  return max(lastAt, (await chainTimeAt(context)) - LATE_SEC);
}
