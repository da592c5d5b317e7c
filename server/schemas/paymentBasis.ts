import { Type, type Static } from "typebox";
import { Address, Amount, Count, Hash, orNull, strict, U64, UnixTime } from "../protocol/schemaTypes.ts";
import { HistoryEventSchema } from "./history.ts";

// What the rent of one payment date rests on: its invoices with all that they are computed from, and their hours.

const BasisEventSchema = Type.Object(
  {
    eventId: U64,
    blockAt: UnixTime,
    transactionHash: Hash,
    contract: Type.String(),
    name: Type.String(),
    args: HistoryEventSchema.properties.args,
  },
  strict,
);

const MeterAtSchema = Type.Object(
  {
    at: UnixTime,
    gpuCount: U64,
    availableGpuSec: U64,
    allocatedGpuSec: U64,
    curtailedGpuSec: U64,
    itEnergyWh: U64,
    facilityEnergyWh: U64,
  },
  strict,
);

const BasisInvoiceSchema = Type.Object(
  {
    eventId: Type.String({ ...U64, description: "its `Invoiced` or `FeeInvoiced`" }),
    receiptIds: Type.Array(U64, { description: "the events that paid it, as far as their money belongs to this date" }),
    meters: Type.Array(MeterAtSchema, {
      description: "the lot's meter at the ends of the period, of its maintenance windows and of its metered part",
    }),
    unreported: Type.Array(Type.Object({ fromAt: UnixTime, untilAt: UnixTime }, strict), {
      description: "the times of the period for which the oracles have filed no report",
    }),
  },
  strict,
);

const IncomeSchema = Type.Object(
  { lotId: U64, category: Type.String({ description: "such as spot or demandResponse" }), assets: Amount },
  strict,
);

export const PaymentBasisSchema = Type.Object(
  {
    invoices: Type.Array(BasisInvoiceSchema),
    incomes: Type.Array(IncomeSchema, { description: "income from GPU-hours and power, as far as it counts as rent" }),
    computeIndex: Type.String({ ...Address, description: "the index whose `Fixed` events are in the list" }),
    events: Type.Array(BasisEventSchema, {
      description: "these invoices, their payments, and the events that their amounts depend on, oldest first",
    }),
  },
  strict,
);

const PaidHourSchema = Type.Object(
  {
    epoch: U64,
    gpuCount: Type.Integer({ ...Count, description: "of the lots that were invoiced for this hour" }),
    reportingCount: orNull(Count),
    allocatedGpuSec: U64,
  },
  { ...strict, description: "`reportingCount` is null if the hour has no report" },
);

export const PaymentHoursSchema = Type.Object(
  {
    lots: Type.Array(Type.Object({ lotId: U64, signedCount: orNull(U64) }, strict), {
      description: "the invoiced GPU-hours that have a signed reading; null if `hours` lacks some of the lot's",
    }),
    hours: Type.Array(PaidHourSchema, { description: "oldest first; of more than 1,500, only the newest" }),
  },
  strict,
);

export type BasisEvent = Static<typeof BasisEventSchema>;
export type BasisInvoice = Static<typeof BasisInvoiceSchema>;
export type PaymentBasis = Static<typeof PaymentBasisSchema>;
export type PaymentHours = Static<typeof PaymentHoursSchema>;
