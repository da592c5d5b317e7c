import { Type, type Static } from "typebox";
import {
  Bps,
  Count,
  Flag,
  Hash,
  Month,
  PageLimit,
  U64,
  UnixTime,
  orNull,
  queryChoice,
  strict,
} from "../protocol/schemaTypes.ts";

// A lot's service record: how each of its GPUs served in the Final days (docs/reference/methods.md#the-service-record).
// An optional field is left out where it would be zero or empty.

const described = (description: string) => ({ ...strict, description });
const figure = (description: string) => orNull(Type.String({ ...U64, description }));

const OutageSchema = Type.Object(
  {
    fromEpoch: U64,
    hourCount: Count,
    deviceIndex: Type.Integer({ ...Count, description: "the GPU's index in the first hour" }),
    hasReading: Type.Boolean({ description: "the first hour has a reading to prove; otherwise prove the absence" }),
  },
  described(
    "a run of whole hours without service; a skipped hour neither counts nor ends it, and a wait for an auditor ends it",
  ),
);

const ServiceSchema = Type.Object(
  {
    owedSec: Type.String({ ...U64, description: "the reported hours less curtailed time: available plus down" }),
    availableSec: U64,
    downSec: U64,
    availabilityBps: orNull(Bps),
    longestOutage: orNull(OutageSchema),
  },
  strict,
);

const LoadSchema = Type.Object(
  {
    allocatedSec: U64,
    activeSec: figure("compute activity; null if it was not measured"),
    energyWh: figure("the GPUs' own energy; null if it was not measured"),
    activeGpuHoursPerMWh: figure("efficiency, with a part of the site's energy in proportion to the GPUs' own"),
  },
  strict,
);

const FIGURES = {
  unknownHourCount: Type.Integer({ ...Count, description: "hours that the figures leave out; see `gaps`" }),
  service: orNull(Type.Object(ServiceSchema.properties, described("null if no hour is known"))),
  isSealed: Type.Boolean({ description: "true if any of the readings is sealed" }),
  load: orNull(Type.Object(LoadSchema.properties, described("null if sealed, or if no hour is known"))),
  waitingSec: Type.Optional(
    Type.String({
      ...U64,
      description: "the part of the downtime in which readings were not allowed until an auditor attested",
    }),
  ),
};

const HOURS = { fromEpoch: U64, toEpoch: U64 };

const ABSENCES = {
  absentHourCount: Type.Optional(Type.Integer({ ...Count, description: "the hours of all its absences" })),
  absences: Type.Optional(
    Type.Array(Type.Object(HOURS, strict), {
      description: "the newest 20 times that it left the lot's list and came back; not in a month's row",
    }),
  ),
};

export const RecordRowSchema = Type.Object(
  {
    name: Type.String(),
    month: orNull(Type.String({ ...Month, description: "null in the row of the GPU's whole record" })),
    deviceId: Hash,
    deviceIndex: Type.Integer({ ...Count, description: "its last place in the lot, from 0" }),
    nodeId: Type.String({ ...U64, description: "its last host" }),
    fromAt: Type.String({ ...UnixTime, description: "since when the lot lists it" }),
    untilAt: orNull(Type.String({ ...UnixTime, description: "when it was taken out" })),
    isReplacement: Type.Boolean({ description: "true if it was put in after the record began" }),
    ...FIGURES,
    formerHosts: Type.Optional(
      Type.Array(Type.Object({ nodeId: U64, downSec: U64 }, strict), {
        description: "its downtime in other hosts than its last",
      }),
    ),
    ...ABSENCES,
  },
  strict,
);

export const RECORD_SORTS = ["down", "index", "available", "outage", "active", "energy", "efficiency"] as const;

export const RecordQuerySchema = Type.Object(
  {
    limit: Type.String({ ...PageLimit, description: "GPUs per page, 1 to 200" }),
    after: Type.Optional(Type.String({ pattern: "^(0|[1-9][0-9]{0,8})$" })),
    sort: Type.Optional(queryChoice(RECORD_SORTS)),
    isReversed: Type.Optional(Flag),
    hasMonths: Type.Optional(Flag),
    deviceId: Type.Optional(Hash),
  },
  strict,
);

export const RecordRowsSchema = Type.Object(
  {
    items: Type.Array(RecordRowSchema),
    next: orNull(Type.String()),
    earlierLots: Type.Array(
      Type.Object(
        { deviceId: Hash, lotId: U64, untilAt: orNull(UnixTime) },
        described("another lot whose record had a GPU of this page by its last hour here; its hours are not added"),
      ),
    ),
    otherLots: Type.Optional(
      Type.Array(
        Type.Object(
          {
            deviceId: Hash,
            lotId: U64,
            untilAt: orNull(UnixTime),
            ...HOURS,
            service: FIGURES.service,
            waitingSec: FIGURES.waitingSec,
            ...ABSENCES,
          },
          described(
            "any other lot whose record has a GPU of this page, with its first and last hour and its service there",
          ),
        ),
      ),
    ),
  },
  strict,
);

const band = (description: string) =>
  Type.Object({ gpuCount: Count, leastDownSec: orNull(U64), mostDownSec: orNull(U64) }, described(description));

const HostSchema = Type.Object(
  {
    nodeId: U64,
    downSec: Type.String({ ...U64, description: "of GPUs while they were in this host, without waits for an auditor" }),
    longestOutageHourCount: Count,
    isDownTogether: Type.Boolean({ description: "it has several GPUs, with the same downtime and longest outage" }),
    gpus: Type.Array(
      Type.Object(
        {
          deviceId: Hash,
          deviceIndex: Count,
          downSec: U64,
          hasOutage: Type.Boolean(),
          isWorst: Type.Boolean(),
          movedToNodeId: Type.Optional(Type.String({ ...U64, description: "its last host, if that is another" })),
        },
        strict,
      ),
      { description: "by index, with those that were taken out, and those that moved on; at most 256" },
    ),
  },
  strict,
);

export const RecordSchema = Type.Object(
  {
    lotId: U64,
    fromEpoch: orNull(Type.String({ ...U64, description: "the lot's first report; null until a day of it is Final" })),
    toEpoch: orNull(Type.String({ ...U64, description: "the last hour of the record, which ends a Final day" })),
    gaps: Type.Array(
      Type.Object(
        {
          month: Month,
          fromEpoch: U64,
          toEpoch: U64,
          isPending: Type.Boolean({
            description: "not yet read; otherwise a file is missing, or the lot has had too many GPUs",
          }),
        },
        described("hours that are unknown, which is neither service nor downtime of any GPU"),
      ),
    ),
    gpuCount: Type.Integer({ ...Count, description: "the GPUs with a row, those that were taken out included" }),
    replacedCount: Count,
    total: Type.Object(FIGURES, strict),
    meter: orNull(
      Type.Object(
        { availableSec: U64, load: orNull(LoadSchema) },
        described("the growth of the lot's meter on the chain in the known hours; without the load if sealed"),
      ),
    ),
    isSameAsMeter: orNull(Type.Boolean({ description: "agreeing totals prove no single GPU" })),
    leastActiveSec: figure("of one GPU"),
    mostActiveSec: figure("of one GPU"),
    downtime: Type.Object(
      {
        none: band("GPUs without an outage"),
        some: band("the other GPUs with an outage"),
        worst: band("GPUs with an outage and more than twice the average downtime"),
      },
      described("these figures leave out waits for an auditor"),
    ),
    hostCount: Count,
    hosts: Type.Array(HostSchema, { description: "the six with the most downtime, the worst first" }),
    unassigned: Type.Optional(
      Type.Object(
        { owedSec: U64, availableSec: U64, downSec: U64 },
        described("what the lot's meter shows for the unknown hours that were read; not in `total`"),
      ),
    ),
    unlisted: Type.Optional(
      Type.Array(
        Type.Object(
          { ...HOURS, identityRoot: Hash },
          described(
            "hours for which the server lacks a list; they count by the last one that it has, and name no wait",
          ),
        ),
      ),
    ),
    isFull: Type.Optional(
      Type.Boolean({ description: "the lot has listed too many GPUs, so further hours are only in `unassigned`" }),
    ),
    continuedFromEpoch: Type.Optional(
      Type.String({
        ...U64,
        description: "the hour from which a wait continues an outage; before it a wait ends one, as in 0.10.0",
      }),
    ),
    olderMonths: Type.Optional(
      Type.Array(Month, {
        description: "months that 0.9.0 added, without waits, former hosts and absences, until they are made again",
      }),
    ),
  },
  strict,
);

export type LotRecord = Static<typeof RecordSchema>;
export type RecordRow = Static<typeof RecordRowSchema>;
export type RecordRows = Static<typeof RecordRowsSchema>;
export type RecordQuery = Static<typeof RecordQuerySchema>;

/** The rows of a file by month. With the rows of each GPU's whole record, a column would add up to twice its total. */
export function keepMonths(rows: readonly RecordRow[]): RecordRow[] {
  return rows.filter(({ month }) => month !== null);
}
