import { Type, type Static } from "typebox";
import { Address, Amount, Count, oneOf, strict, U64, UnixTime } from "../protocol/schemaTypes.ts";

// What a facility's equity would still get in a few scenarios. docs/reference/methods.md defines them.

export const EQUITY_SCENARIOS = ["Strong", "Base", "Default", "Downturn"] as const;

const Payments = Type.Array(Type.Object({ dueAt: UnixTime, assets: Amount }, strict), {
  description: "to the whole residual class",
});

const SeniorPayments = Type.Array(Payments.items);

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

const StopSchema = Type.Object(
  {
    ...OutcomeSchema.properties,
    scenario: oneOf(["Leaving", "Default", "Downturn"] as const),
    stopAt: Type.String({ ...UnixTime, description: "when rent stops; in Leaving, the largest lessee's first exit" }),
    classOwedAssets: Type.Array(Amount, {
      description: "in Leaving: each senior tranche's debt after the last rent before the exit; otherwise empty",
    }),
    feeAssets: Type.String({ ...Amount, description: "the fee that the lessee pays for leaving" }),
    sale: Type.Union(
      [Type.Object({ soldAt: UnixTime, assets: Amount, isForced: Type.Boolean() }, strict), Type.Null()],
      {
        description:
          "the time of the last sale, the proceeds of all, and whether it is in enforcement or by the security agent",
      },
    ),
  },
  strict,
);

const BookAssets = Type.String({ ...Amount, description: "depreciated cost" });
const SaleAssets = Type.String({ ...Amount, description: "what a forced sale brings if all rent stops on that day" });

const CoursePointSchema = Type.Object(
  {
    at: UnixTime,
    classOwedAssets: Type.Array(Amount, { description: "each senior tranche's principal and interest" }),
    bookAssets: BookAssets,
    saleAssets: SaleAssets,
    reserveAssets: Amount,
  },
  strict,
);

const ForcedSaleSchema = Type.Object(
  {
    soldAt: UnixTime,
    lots: Type.Array(Type.Object({ lotId: U64, bookAssets: BookAssets, saleAssets: SaleAssets }, strict)),
  },
  { ...strict, description: "the first point of the course by lot, and when its sale ends" },
);

const DefaulterSchema = Type.Object(
  {
    lessee: Address,
    rentBps: Type.Integer({ minimum: 0, description: "its part of all rent that is still to come" }),
    leaseBucket: Type.Integer({ minimum: 0, description: "the worst grade that its leases of these lots state" }),
    ratedBucket: Type.Union([Count, Type.Null()], { description: "the last grade from the platform's rater" }),
    isRated: Type.Boolean({ description: "false if that rating is missing or expired, or it is a related party" }),
    isOverdue: Type.Boolean({ description: "it owes the facility overdue rent" }),
  },
  { ...strict, description: "the lessee that stops paying in the scenario Default; left out if there is none" },
);

const CallPriceSchema = Type.Object(
  {
    priceAssets: Amount,
    equityAssets: Type.String({ ...Amount, description: "the part of the price that the senior tranches leave" }),
    binding: oneOf(["Table", "Appraisal", "Claims"] as const),
  },
  {
    ...strict,
    description:
      "for a facility with a table of call prices that can be called now, unless its lots have no fresh value: the price of a payoff, and which floor sets it",
  },
);

export type CallPrice = Static<typeof CallPriceSchema>;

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
    stops: Type.Optional(
      Type.Array(StopSchema, {
        description:
          "the scenarios in which rent stops, also for a loan, whose payments are empty; Leaving is left out in enforcement, and if the largest lessee cannot leave early",
      }),
    ),
    course: Type.Optional(
      Type.Array(CoursePointSchema, {
        description:
          "now, and after each payment date of the base case until a lot is sold in enforcement or none is left",
      }),
    ),
    forcedSale: Type.Optional(ForcedSaleSchema),
    seniorPayments: Type.Optional(
      Type.Object(
        { Base: SeniorPayments, Default: SeniorPayments, Downturn: SeniorPayments },
        { ...strict, description: "what the whole first tranche still gets in each scenario; also for a loan" },
      ),
    ),
    payoffs: Type.Optional(
      Type.Array(PayoffSchema, {
        description:
          "for a callable purchase, unless they are not known: the payoffs that can be the worst for its equity, each with the facility's state then; the yield to worst is the lowest yield of these and the base case",
      }),
    ),
    callPrice: Type.Optional(CallPriceSchema),
    defaulter: Type.Optional(DefaulterSchema),
    lateStops: Type.Optional(
      Type.Array(StopSchema, {
        description: "during a raise: Default and Downturn if it ends at its deadline, and rent stops only then",
      }),
    ),
    lateBasePayments: Type.Optional(
      Type.Array(Payments.items, {
        description:
          "during a raise, whose outcomes assume that it ends now: what the equity gets in the base case if it ends at its deadline",
      }),
    ),
  },
  strict,
);

export type Stop = Static<typeof StopSchema>;
export type CoursePoint = Static<typeof CoursePointSchema>;
export type Defaulter = Static<typeof DefaulterSchema>;
export type Payoff = Static<typeof PayoffSchema>;
export type EquityOutcome = Static<typeof OutcomeSchema>;
export type EquityOutcomes = Static<typeof EquityOutcomesSchema>;
