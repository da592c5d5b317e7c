import { Type, type Static } from "typebox";

// What a deal file expects. It is computed once and saved, so that a later credit model changes no saved month.
// Amounts are hundredths of the currency, and times are Unix seconds.

const Figure = Type.Number();

export const PlanSchema = Type.Object({
  title: Type.String(),
  currency: Type.String(),
  /** Absent in a month that version 0.7.0 or earlier saved, whose audit compares the models' names as they are written. */
  usesCatalogue: Type.Optional(Type.Boolean()),
  /** Absent in a month that version 0.9.0 or earlier saved, whose audit knows no cards such as a TITAN or a Radeon PRO. */
  knowsCards: Type.Optional(Type.Boolean()),
  useBps: Figure,
  /** The part of the market curve value that a forced sale brings. */
  bidBps: Figure,
  /** What the lender has set of its own policy. `bidBps` already has its sale price. */
  policy: Type.Optional(
    Type.Partial(
      Type.Object({ targetCoverBps: Figure, targetAdvanceBps: Figure, salePriceBps: Figure, saleMonths: Figure }),
    ),
  ),
  lots: Type.Array(
    Type.Object({
      model: Type.String(),
      gpuCount: Type.Integer({ minimum: 1 }),
      meanW: Figure,
      cost: Figure,
      commissionedAt: Type.Integer(),
      residualBps: Type.Array(Figure, { minItems: 1 }),
    }),
    { minItems: 1 },
  ),
  fees: Type.Array(Type.Object({ fixed: Figure, rentBps: Figure, cap: Figure, paysBills: Type.Boolean() })),
  /** The principal at the start, and after each payment date. */
  balances: Type.Array(Type.Object({ at: Type.Integer(), debt: Figure }), { minItems: 1 }),
  months: Type.Array(
    Type.Object({
      fromAt: Figure,
      untilAt: Figure,
      /** The month's part of a payment date, for the fees. */
      dateShare: Figure,
      /** Take-or-pay rent less the credits for prepayments, and the hourly rent at full use. */
      fixedRent: Figure,
      hourlyRent: Figure,
      bills: Figure,
      service: Figure,
    }),
  ),
});

export type Plan = Static<typeof PlanSchema>;

/** How a month that this version saves compares the models' names. */
export const PLAN_MARKS = { usesCatalogue: true, knowsCards: true } as const;
