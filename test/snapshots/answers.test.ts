import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { join } from "node:path";
import type { FastifyInstance } from "fastify";
import { format, resolveConfig } from "prettier";
import { ROOT, fileText, pathsOf } from "../../scripts/packages/files.ts";
import { buildApp } from "../../server/api/app.ts";
import { sampleSources } from "../server/api/sample.ts";
import { testConfig } from "../server/testConfig.ts";
import { matchSnapshot } from "./snapshot.ts";

// Makes web/api/answers.ts from the routes themselves. The file names their schemas instead of spelling out the fields,
// so it changes only when a route does, and the portal has the same types as the server.

const FILE = "web/api/answers.ts";

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly content?: unknown;
}

/** The schemas that the pure core exports, with their names and files. */
async function namedSchemas(): Promise<Map<unknown, { name: string; path: string }>> {
  const named = new Map<unknown, { name: string; path: string }>();
  for (const path of pathsOf("server/{audit,protocol,schemas,wording}/**/*.ts").filter((one) => /export const \w+Schema\b/.test(fileText(one))))
    for (const [name, value] of Object.entries((await import(`../../${path}`)) as object)) named.set(value, { name, path });
  return named;
}

/** Calls back with each route that answers a GET with JSON, those of the demo and the monitor included. */
async function forEachAnswer(take: (url: string, schema: Schema) => void): Promise<void> {
  const watch = (message: unknown) =>
    (message as { fastify: FastifyInstance }).fastify.addHook("onRoute", ({ method, url, schema }) => {
      const answer = (schema?.response as Record<number, Schema | undefined> | undefined)?.[200];
      if (method === "GET" && answer !== undefined && answer.content === undefined) take(url, answer);
    });
  subscribe("fastify.initialization", watch);
  const app = await buildApp({ config: testConfig(), sources: sampleSources(), demo: {} as never, loans: {} as never });
  unsubscribe("fastify.initialization", watch);
  await app.close();
}

describe("the portal's types of the API's answers", () => {
  it("are those of the routes", async () => {
    const named = await namedSchemas();
    const imports = new Map<string, Set<string>>();
    const typeOf = (schema: Schema): string => {
      const { properties = {}, items } = schema;
      const known = named.get(schema);
      if (known !== undefined) {
        imports.set(known.path, (imports.get(known.path) ?? new Set<string>()).add(known.name));
        return `Static<typeof ${known.name}>`;
      }
      if (items !== undefined) return `${typeOf(items)}[]`;
      const names = Object.keys(properties);
      if (names.join() === "items,next") return `Page<${typeOf(properties["items"]!.items!)}>`;
      return names.length === 0 ? "unknown" : `{ ${names.map((name) => `${name}: ${typeOf(properties[name]!)}`).join("; ")} }`;
    };
    const lines: string[] = [];
    await forEachAnswer((url, schema) => lines.push(`"${url}": ${typeOf(schema)};`));
    const importLines = [...imports.keys()]
      .sort()
      .map((path) => `import type { ${[...imports.get(path)!].sort().join(", ")} } from "../../${path}";`);
    const text = `// Made from the API's routes by \`npm run snapshots:update\`. Do not edit.
import type { Static } from "typebox";
${importLines.join("\n")}

/** A page of a list. \`next\` is the \`after\` or \`before\` of the request for the next page. */
export interface Page<T> { items: T[]; next: string | null }

/** The type of each route's answer, by its path. What has no schema that the pure core exports is \`unknown\`. */
export interface Answers {
${lines.sort().join("\n")}
}`;
    const filepath = join(ROOT, FILE);
    matchSnapshot(`../../${FILE}`, await format(text, { ...(await resolveConfig(filepath)), filepath }));
  });
});
