import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { format } from "prettier";
import type { TSchema } from "typebox";
import { buildApp } from "../../server/api/app.ts";
import { columnsOf } from "../../server/api/csv.ts";
import * as kinds from "../../server/protocol/schemaTypes.ts";
import { sampleSources } from "../server/api/sample.ts";
import { matchSnapshot, sortedJson } from "./snapshot.ts";
import { testConfig } from "../server/testConfig.ts";

interface Answer {
  $ref?: string;
  description?: string;
}

/** Shortens an answer that is described elsewhere to its name, and keeps only what is specific to the others. */
function shortAnswers(key: string, value: unknown): unknown {
  if (key === "headers") return Object.keys(value as object).join(", ");
  if (key !== "responses") return value;
  const answers = Object.entries(value as Record<string, Answer>);
  const own = answers.filter(([, { $ref }]) => $ref === undefined);
  const problems = answers.flatMap(([, { $ref }]) => $ref?.split("/").at(-1) ?? []).join(" ");
  return { ...Object.fromEntries(own), ...(problems === "" ? {} : { problems }) };
}

const KINDS = new Map(
  Object.entries(kinds).flatMap(([name, kind]) =>
    typeof kind === "function" ? [] : [[sortedJson(JSON.parse(JSON.stringify(kind))), name] as const],
  ),
);

interface Parameter {
  readonly name: string;
  readonly in: string;
  readonly required: boolean;
  readonly description?: string;
  readonly schema: object;
}

/** A parameter in a line: where it stands, whether it may be missing, and of which kind it is. */
function shortParameter({ name, in: place, required, description, schema }: Parameter): string {
  const kind = shortSchema(description === undefined ? schema : { description, ...schema });
  return `${place} ${name}${required ? "" : "?"}: ${typeof kind === "string" ? kind : sortedJson(kind).replace(/\s+/g, " ")}`;
}

type Fields = Record<string, unknown>;

/**
 * Shortens a schema: a known type to its name, an object without optional fields to its fields, and a nullable value to
 * its type with a mark.
 */
function shortSchema(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(shortSchema);
  if (typeof value !== "object" || value === null) return value;
  const kind = KINDS.get(sortedJson(value));
  if (kind !== undefined) return kind;
  if ("in" in value && "name" in value) return shortParameter(value as Parameter);
  const { type, properties, required, additionalProperties, anyOf, ...rest } = value as Fields;
  const names = Object.keys((properties ?? {}));
  const isWhole = Array.isArray(required) && required.length === names.length && additionalProperties === false;
  if (type === "object" && isWhole) return short({ ...rest, fields: properties });
  const [some, nothing] = Array.isArray(anyOf) && anyOf.length === 2 ? (anyOf as Fields[]) : [];
  if (nothing !== undefined && sortedJson(nothing) === sortedJson({ type: "null" })) return short({ ...rest, orNull: some });
  return short(value as Fields);
}

function short(fields: Fields): Fields {
  return Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, shortSchema(field)]));
}

describe("snapshot of the OpenAPI description", () => {
  it("is the one committed", async () => {
    const app = await buildApp({ config: testConfig(), sources: sampleSources() });
    const { info, ...rest } = app.swagger() as unknown as { info: Record<string, unknown> };
    await app.close();
    const shown = shortSchema(JSON.parse(JSON.stringify(rest, shortAnswers)));
    const text = sortedJson({ info: { ...info, version: "the package's" }, ...(shown as object) });
    // Anything that fits on one line is written on one.
    const dense = JSON.stringify(JSON.parse(text));
    matchSnapshot("openapi.json", await format(dense, { parser: "json", printWidth: 120, useTabs: true }));
  });
});

type Contents = Record<string, { schema: { properties: { items: { items: TSchema } } } } | undefined>;
type Paths = Record<string, { get?: { responses: { 200?: { content?: Contents } } } }>;

describe("snapshot of the lists' CSV columns", () => {
  // The snapshot above sorts the fields, but their order decides a column's place in a CSV file and in a workbook.
  it("is the one committed, and gains columns only at the end", async () => {
    const app = await buildApp({ config: testConfig(), sources: sampleSources() });
    const { paths } = app.swagger() as unknown as { paths: Paths };
    await app.close();
    const lines = Object.entries(paths).flatMap(([path, { get }]) => {
      const content = get?.responses[200]?.content;
      if (content?.["text/csv"] === undefined || content["application/json"] === undefined) return [];
      const columns = columnsOf(content["application/json"].schema.properties.items.items);
      return `${path} ${columns.map((column) => column.join(".")).join()}`;
    });
    const committed = readFileSync(join(import.meta.dirname, "columns.txt"), "utf8").trim().split("\n");
    const moved = committed.filter((old) => !lines.some((line) => `${line},`.startsWith(`${old},`)));
    expect(moved, "these lists' columns have moved; put a new field at the end of its schema").to.deep.equal([]);
    matchSnapshot("columns.txt", `${lines.sort().join("\n")}\n`);
  });
});
