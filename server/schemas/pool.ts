import { Type, type Static } from "typebox";
import { Address, Amount, Count, CountryCode, orNull, strict, U64, UnixTime } from "../protocol/schemaTypes.ts";
import { LotSchema } from "./api.ts";
import { LeaseSchema } from "./leases.ts";

// The totals of a facility's lots, for a client that should not have to read them all.

export const LARGEST_LOT_COUNT = 4;

const count = (description: string) => Type.Integer({ minimum: 0, description });

const PoolLotSchema = Type.Object(
  {
    lot: LotSchema,
    lease: orNull(LeaseSchema),
    invoiceCount: count("the lot's invoices that are payable to the facility"),
    paidCount: Count,
    overdueCount: Count,
  },
  strict,
);

const EarlyExitSchema = Type.Object(
  {
    leaseId: U64,
    lotId: U64,
    exitAt: Type.String({ ...UnixTime, description: "the lease's earliest end by notice" }),
    feeAssets: Amount,
    owedAssets: Type.Union([Amount, Type.Null()], {
      description:
        "the senior debt once the last rent before the exit is paid out, in the base scenario or else by the schedule; null without both",
    }),
    leaseCount: count("the leases with such an exit, including this one"),
  },
  {
    ...strict,
    description:
      "an exit whose fee is less than both the rent that it saves and the debt; of several, the one that saves most; left out if there is none",
  },
);

export const FacilityPoolSchema = Type.Object(
  {
    lotCount: count("the pledged lots and, until the draws end, the listed ones"),
    gpuCount: Count,
    models: Type.Array(Type.String()),
    countries: Type.Array(CountryCode),
    gridZones: Type.Array(Type.String()),
    operators: Type.Array(Address),
    firstCommissionedAt: orNull(UnixTime),
    lowestEvidenceClass: orNull(Count),
    lesseeCount: count("the lessees of running leases"),
    optionCount: count("running leases with a purchase option"),
    usageLeaseCount: count("running leases with rent by use, which is never committed"),
    earlyExit: Type.Optional(EarlyExitSchema),
    shortBondCount: count("lots whose performance deposit is too small"),
    listingWarningCount: count(
      "subordinate leases, and listed lots that are frozen or retired or whose listed lease is over or ends early",
    ),
    largestLots: Type.Array(PoolLotSchema, { description: `the ${LARGEST_LOT_COUNT} lots with the most GPUs` }),
  },
  strict,
);

export type EarlyExit = Static<typeof EarlyExitSchema>;
export type PoolLot = Static<typeof PoolLotSchema>;
export type FacilityPool = Static<typeof FacilityPoolSchema>;
