import { id } from "ethers";

import type { SeriesName } from "../../schemas/compute/series.ts";
import { countryText, type Hex } from "../../protocol/bytes.ts";
import { rightOf } from "../../protocol/compute/rights.ts";
import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { EVENT_ID } from "../eventIds.ts";
import type { PageBefore } from "../pages.ts";

// Series as they were issued, with the terms that never change.

export interface Issued {
  readonly seriesId: string;
  readonly eventId: bigint;
  readonly issuedAt: bigint;
  readonly terms: EventArgs<"compute", "SeriesIssued">["terms"];
  readonly issuedUnits: number;
  readonly modelName: string;
  /** The newest one. */
  readonly floor: EventArgs<"compute", "FloorSet">["floor"];
}

/** The event that `ISSUED` reads, for the conditions that a caller appends. */
export const issued = eventSql("compute", "SeriesIssued", "e");
export const UNTIL_AT = `${issued.text("terms.untilAt")}::int8`;

const floorSet = eventSql("compute", "FloorSet", "f");
const ended = eventSql("compute", "SeriesEnded", "x");
const modelAdded = eventSql("registry", "ModelAdded", "m");

/** The query for all series. A caller may append conditions that begin with "and". */
export const ISSUED = `select ${issued.text("seriesId")} "seriesId", ${EVENT_ID} "eventId", b.time "issuedAt",
    ${issued.json("terms")} terms, ${issued.text("issuedUnits")}::int4 "issuedUnits",
    (select ${modelAdded.text("name")} from events m where ${modelAdded.is}
      and ${modelAdded.text("modelId")} = ${issued.text("terms.modelId")}) "modelName",
    (select ${floorSet.json("floor")} from events f where ${floorSet.is}
      and ${floorSet.text("seriesId")} = ${issued.text("seriesId")} order by f.block desc, f.log_index desc limit 1) floor
  from events e join blocks b on b.number = e.block where ${issued.is}`;

/** The condition that the series `e` has hours after a time, and that they were not taken back. */
export function lastsBeyond(timeAt: string): string {
  return `(${UNTIL_AT} > ${timeAt} and not exists (select from events x where ${ended.is}
    and ${ended.text("seriesId")} = ${issued.text("seriesId")}
    and ${ended.text("endAt")}::int8 <= greatest(${timeAt}, ${issued.text("terms.fromAt")}::int8)))`;
}

/** Which series to return. A field that is not given does not restrict them. */
export interface SeriesFilter {
  readonly model?: string | undefined;
  readonly lotId?: bigint | undefined;
  readonly seller?: string | undefined;
  /** Whether its last hour is not over. */
  readonly isOpen?: boolean | undefined;
}

/** Series by eventId, the newest first. */
export async function issuedBefore({ db, head }: View, page: PageBefore<bigint>, filter: SeriesFilter) {
  const { model, lotId, seller, isOpen } = filter;
  const { rows } = await db.query<Issued>(
    `${ISSUED} and ($1::int8 is null or ${EVENT_ID} < $1) and ($2::text is null or ${issued.text("terms.modelId")} = $2)
       and ($3::text is null or ${issued.text("lotId")} = $3)
       and ($4::text is null or ${issued.text("terms.seller")} = $4)
       and ($5::bool is null or ${lastsBeyond("$6::int8")} = $5)
     order by e.block desc, e.log_index desc limit $7`,
    [
      page.before ?? null,
      model === undefined ? null : modelIdOf(model),
      lotId?.toString() ?? null,
      seller ?? null,
      isOpen ?? null,
      head.time,
      page.limit,
    ],
  );
  return rows;
}

/** The series with these ids, by id. */
export async function issuedWith({ db }: View, seriesIds: readonly string[]): Promise<Map<string, Issued>> {
  const { rows } = await db.query<Issued>(`${ISSUED} and ${issued.text("seriesId")} = any($1)`, [seriesIds]);
  return new Map(rows.map((row) => [row.seriesId, row]));
}

/** The series of these rights, by the id of the right. */
export async function issuedOfRights(view: View, rightIds: readonly string[]): Promise<Map<string, Issued>> {
  // A right has the key of its series, but not the length of its window, which is one of 31.
  const keyOf = (rightId: string) => rightOf(BigInt(rightId)).seriesKey;
  const idsOf = (key: bigint) => Array.from({ length: 31 }, (_, day) => (key << 96n) | (BigInt(24 * day + 24) << 72n));
  const found = await issuedWith(view, [...new Set(rightIds.map(keyOf))].flatMap(idsOf).map(String));
  const byKey = new Map([...found.values()].map((one) => [keyOf(one.seriesId), one]));
  return new Map(rightIds.map((rightId) => [rightId, byKey.get(keyOf(rightId))!]));
}

export function nameOf({ seriesId, terms, modelName }: Issued): SeriesName {
  return { seriesId, lotId: terms.lotId, modelName, country: countryText(terms.country) };
}

/** The id of a GPU model that is given by its name or by its id. */
export function modelIdOf(model: string): Hex {
  return (/^0x[0-9a-f]{64}$/.test(model) ? model : id(model)) as Hex;
}

/** Whether the registry has a GPU model. */
export async function isModel({ db }: View, model: string): Promise<boolean> {
  const { rowCount } = await db.query(
    `select from events m where ${modelAdded.is} and ${modelAdded.text("modelId")} = $1`,
    [modelIdOf(model)],
  );
  return rowCount !== 0;
}
