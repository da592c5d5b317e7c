import { Type, type Static } from "typebox";
import { Address, Amount, oneOf, strict, UnixTime } from "../protocol/schemaTypes.ts";

// What a facility's equity would still get in a few scenarios. docs/reference/portal.md defines them.

export const EQUITY_SCENARIOS = ["Strong", "Base", "Default", "Downturn"] as const;

const Payments = Type.Array(Type.Object({ dueAt: UnixTime, assets: Amount }, strict), {
  description: "to the whole residual class",
});

const PayoffSchema = Type.Object(
  { payoffAt: UnixTime, state: oneOf(["Performing", "CashTrap", "EarlyAmortisation"] as const), payments: Payments },
  strict,
);

const OutcomeSchema = Type.Object(
  {
    scenario: oneOf(EQUITY_SCENARIOS),
    payments: Payments,
    seniorLossAssets: Type.String({
      ...Amount,
      description: "principal and interest that the senior classes never get",
    }),
    classLossAssets: Type.Array(Amount, { description: "that loss for each senior tranche, the most senior first" }),
  },
  strict,
);

export const EquityOutcomesSchema = Type.Object(
  {
    address: Address,
    asOfAt: UnixTime,
    outcomes: Type.Array(OutcomeSchema, {
      description:
        "empty for a loan, while the lots are not known, after the end, and on contracts from before version 0.3.0",
    }),
    defaultLossAssets: Type.Array(Amount, {
      description:
        "what each senior tranche loses if the largest lessee stops paying now; also for a loan, and otherwise empty when the outcomes are",
    }),
    payoffs: Type.Optional(
      Type.Array(PayoffSchema, {
        description:
          "for a callable purchase, unless they are not known: the payoffs that can be the worst for its equity, each with the facility's state then; the yield to worst is the lowest yield of these and the base case",
      }),
    ),
  },
  strict,
);

export type Payoff = Static<typeof PayoffSchema>;
export type EquityOutcome = Static<typeof OutcomeSchema>;
export type EquityOutcomes = Static<typeof EquityOutcomesSchema>;
