import { Type, type Static } from "typebox";

import { Address, Amount, strict } from "../protocol/schemaTypes.ts";
import { MISSING_HOUR_COUNT } from "./papers.ts";
import { PlanSchema } from "./plan.ts";

// What is declared about one loan for one period, as opposed to what is measured. It is plain JSON, so that it can be
// saved and hashed. Times are Unix seconds. Cents are hundredths of the loan's currency, also of the yen.

/** The id of a monitor's first loan. Later ones are loan-2, loan-3 and so on. */
export const FIRST_LOAN = "loan-1";

const Text = Type.Optional(Type.String());
const Time = Type.Integer({ minimum: 0 });
const Day = Type.String({ pattern: "^\\d{4}-\\d\\d-\\d\\d$" });

const Gpu = Type.Object(
  {
    uuid: Type.String(),
    /** The GPUs that had its place earlier in the period, the oldest first. */
    replaced: Type.Optional(Type.Array(Type.Object({ uuid: Type.String(), untilAt: Time }, strict))),
  },
  strict,
);

export const ScheduledHostSchema = Type.Object(
  {
    id: Type.String(),
    name: Type.String(),
    /** The names that it has lost since the period began, the oldest first. */
    formerNames: Type.Optional(Type.Array(Type.Object({ name: Type.String(), untilAt: Time }, strict))),
    site: Text,
    serial: Text,
    model: Type.String(),
    gpuCostCents: Amount,
    commissioned: Day,
    gpus: Type.Array(Gpu),
    /** When it was pledged to this loan. It is collateral at the period's end if the last span has no end. */
    spans: Type.Array(Type.Object({ fromAt: Time, untilAt: Type.Optional(Time) }, strict), { minItems: 1 }),
  },
  strict,
);

export const ScheduleSchema = Type.Object(
  {
    loanId: Type.String({ pattern: "^loan-[1-9][0-9]*$" }),
    /** The account that holds this loan's liens in the record. */
    holder: Address,
    lender: Text,
    borrower: Text,
    reference: Text,
    currency: Type.String({ pattern: "^[A-Z]{3}$" }),
    advanceRateBps: Type.Optional(Type.Integer({ minimum: 0, maximum: 10_000 })),
    lifeMonthCount: Type.Integer({ minimum: 1 }),
    /** The last hours of the period that decide whether a GPU counts, if the loan has fewer than the usual 72. */
    windowHourCount: Type.Optional(Type.Integer({ minimum: 1, maximum: MISSING_HOUR_COUNT })),
    /** The newest figure up to the period's end, and the day for which it was stated. */
    debt: Type.Optional(Type.Object({ cents: Amount, day: Day }, strict)),
    /** The hosts that were pledged at any time in the period. */
    hosts: Type.Array(ScheduledHostSchema),
    /** The GPUs that are excluded by hand at the period's end. */
    exclusions: Type.Array(Type.Object({ uuid: Type.String(), reason: Type.String(), fromAt: Time }, strict)),
    /** What the deal file expects of each month. */
    plan: Type.Optional(PlanSchema),
  },
  strict,
);

export type Schedule = Static<typeof ScheduleSchema>;
export type ScheduledHost = Static<typeof ScheduledHostSchema>;
