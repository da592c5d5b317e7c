import type { FileMetaData } from "hyparquet";
import type { SchemaElement } from "hyparquet-writer";

import { Failure } from "../../base/failure.ts";
import { unzipped, zipped, type ColumnType, type Table, type TableFile } from "./layout.ts";
import { damaged, type ObjectSource } from "./objects.ts";

// Tables as Parquet files. The libraries are loaded at their first use, because most commands never need them.

type ValuesOf<Type> = Type extends "u64"
  ? BigUint64Array
  : Type extends number | "bytes"
    ? Uint8Array[]
    : Uint32Array | Int32Array;
export type Columns<Of extends Table> = { readonly [Name in keyof Of["columns"]]: ValuesOf<Of["columns"][Name]> };

const ARRAYS = { u32: Uint32Array, u64: BigUint64Array, rising: Int32Array };
const ELEMENTS = {
  u32: { type: "INT32", converted_type: "UINT_32" },
  u64: { type: "INT64", converted_type: "UINT_64" },
  rising: { type: "INT32" },
  bytes: { type: "BYTE_ARRAY" },
} as const;
/** Queries pass over row groups by the least and greatest value of these columns. */
const SOUGHT = ["epoch", "lotId", "deviceIndex", "nodeId"];

const isBytes = (type: ColumnType) => typeof type === "number" || type === "bytes";

export function emptyColumns<Of extends Table>({ columns }: Of, rowCount: number): Columns<Of> {
  const valuesOf = (type: ColumnType) => (isBytes(type) ? [] : new ARRAYS[type](rowCount));
  return Object.fromEntries(Object.entries(columns).map(([name, type]) => [name, valuesOf(type)])) as Columns<Of>;
}

/** The file with these rows of the columns, in this order. */
export async function parquetOf<Of extends Table>(table: Of, values: Columns<Of>, rows: Uint32Array): Promise<Buffer> {
  const { ByteWriter, ParquetWriter } = await import("hyparquet-writer");
  const columns = Object.entries(table.columns);
  const elements = columns.map(([name, type]): SchemaElement => ({
    name,
    repetition_type: "REQUIRED",
    ...(typeof type === "number" ? { type: "FIXED_LEN_BYTE_ARRAY", type_length: type } : ELEMENTS[type]),
  }));
  const writer = new ByteWriter();
  const schema = [{ name: "root", num_children: columns.length }, ...elements];
  const file = new ParquetWriter({ writer, schema, codec: "ZSTD", compressors: { ZSTD: zipped } });
  for (let start = 0; start < rows.length; start += table.groupCount) {
    const group = [...rows.subarray(start, start + table.groupCount)];
    const columnData = columns.map(([name, type]) => {
      const all: ArrayLike<unknown> = values[name]!;
      return {
        name,
        data: group.map((row) => all[row]),
        encoding: encodingOf(type),
        statistics: SOUGHT.includes(name),
      };
    });
    await file.write({ columnData, rowGroupSize: table.groupCount, pageSize: 0 });
  }
  await file.finish();
  return Buffer.from(writer.getBuffer());
}

/** `BYTE_STREAM_SPLIT`, which older archives have, is smaller. But DuckDB 1.x and Spark refuse it for integers. */
function encodingOf(type: ColumnType): "PLAIN" | "DELTA_BINARY_PACKED" {
  return isBytes(type) || type === "u32" ? "PLAIN" : "DELTA_BINARY_PACKED";
}

/** Returns a function that reads one row group of a file. */
export function groupsOf<Of extends Table>(table: Of, objects: ObjectSource, key: string, facts: TableFile) {
  let metadata: FileMetaData | undefined;
  const file = {
    byteLength: facts.byteCount,
    async slice(start: number, end = facts.byteCount) {
      const bytes = await objects.get(key, [start, end]);
      if (bytes?.length !== end - start) throw damaged(objects, key);
      return new Uint8Array(bytes).buffer;
    },
  };

  return async (groupIndex: number): Promise<Columns<Of>> => {
    const { parquetMetadataAsync, parquetRead } = await import("hyparquet");
    const rowStart = groupIndex * table.groupCount;
    const rowEnd = Math.min(rowStart + table.groupCount, facts.rowCount);
    const group: Record<string, ArrayLike<unknown>> = {};
    try {
      metadata ??= await parquetMetadataAsync(file, { initialFetchSize: 1 << 14 });
      await parquetRead({
        file,
        metadata,
        rowStart,
        rowEnd,
        utf8: false,
        compressors: { ZSTD: (bytes) => new Uint8Array(unzipped(bytes)) },
        onChunk: ({ columnName, columnData }) => (group[columnName] = columnData),
      });
    } catch (error) {
      throw error instanceof Failure ? error : damaged(objects, key, error);
    }
    if (Object.keys(table.columns).some((name) => group[name]?.length !== rowEnd - rowStart))
      throw damaged(objects, key);
    return group as Columns<Of>;
  };
}
