import { Type, type Static } from "typebox";

import { FACILITY_STATES, STEP_KINDS } from "../protocol/deal.ts";
import { Address, Amount, Bps, Count, oneOf, orNull, strict, U64, UnixTime } from "../protocol/schemaTypes.ts";
import { ReceivableSchema } from "./leases.ts";

// What a sponsor watches between two payment dates.

const amount = (description: string) => Type.String({ ...Amount, description });

const BalanceSchema = Type.Object({ beforeAssets: Amount, afterAssets: Amount }, strict);

const DscrSchema = Type.Object(
  {
    ratioBps: Bps,
    isTested: Type.Boolean({ description: "false while the covenant does not have all its dates" }),
    trapRentAssets: amount("the least rent of the date that avoids a cash trap"),
    amortiseRentAssets: amount("the least rent of the date that meets the threshold for early amortisation"),
  },
  strict,
);

const ForecastSchema = Type.Object(
  {
    paymentIndex: Count,
    dueAt: UnixTime,
    state: { ...oneOf(FACILITY_STATES), description: "the facility's state after the date" },
    paidRentAssets: amount("rent of the date that is paid, whether or not it is collected"),
    invoicedRentAssets: amount("rent of the date that is invoiced and not overdue"),
    estimatedRentAssets: amount("rent of the date that is not invoiced yet"),
    steps: Type.Array(
      Type.Object(
        {
          kind: oneOf(STEP_KINDS),
          subjectIndex: Count,
          payee: Type.Union([Address, Type.Null()], { description: "only of a fee" }),
          dueAssets: Amount,
          paidAssets: Amount,
        },
        strict,
      ),
    ),
    reserve: BalanceSchema,
    trapped: BalanceSchema,
    principalAccount: BalanceSchema,
    dscr: orNull(DscrSchema),
  },
  strict,
);

const LtvSchema = Type.Object(
  {
    owedAssets: Amount,
    valueAssets: Amount,
    leastValueAssets: amount("the least exit value that meets the covenant"),
    isStale: Type.Boolean(),
  },
  strict,
);

const CoverageSchema = Type.Object(
  {
    lotId: U64,
    gpuCount: Count,
    coverageBps: { ...Bps, description: "over the last seven midnights that are reported, Final or not" },
    reportingCount: { ...Count, description: "in the newest report" },
    leastReportingCount: Count,
    isUnreported: Type.Optional(
      Type.Boolean({ description: "no report has named the lot yet, so coverageBps is no measurement" }),
    ),
  },
  strict,
);

export const ServicingSchema = Type.Object(
  {
    address: Address,
    asOfAt: UnixTime,
    forecast: Type.Union([ForecastSchema, Type.Null()], {
      description: "null before the facility performs, after its close, and on contracts from before 0.3.0",
    }),
    unpaid: Type.Array(ReceivableSchema, { description: "the facility's open and overdue invoices" }),
    uncollectedAssets: amount("paid to the lease contract, and not yet collected by the facility"),
    collectedAssets: amount("rent that the facility holds for its payment dates"),
    ltv: Type.Union([LtvSchema, Type.Null()], { description: "null without the covenant, or without an appraisal" }),
    coverage: Type.Array(CoverageSchema),
  },
  strict,
);

export type Servicing = Static<typeof ServicingSchema>;
export type DateForecast = Static<typeof ForecastSchema>;
