import { buildApp } from "../../server/api/app.ts";
import { loadConfig } from "../../server/base/config.ts";
import { bundleModule } from "./bundle.ts";
import { ROOT, fileText } from "./files.ts";
import type { Library } from "./library.ts";
import { licencesOf } from "./make.ts";
import { jsonSchemaOf, operationsOf, type Description, type Operation, type Schema } from "./operations.ts";

/** The query parameters that take a page's `next`. The first that a route has counts. */
const CURSORS = ["after", "before", "from"];

/** The package rackbond-client: its calls, with the routes and types of the API as it describes itself. */
export async function clientLibrary(): Promise<Library> {
  const description = await apiDescription();
  const operations = operationsOf(description);
  const routes = Object.fromEntries(operations.map((operation) => [operation.operationId, routeOf(operation)]));
  const entry = `import { callsOf, type Calls } from "./calls.js";
export { ApiProblem } from "./calls.js";

/** What each operation takes, and what it returns. */
export interface Operations {
${operations.map(operationType).join("\n")}
}
export type Client = Calls<Operations>;

const ROUTES = ${JSON.stringify(routes)};

/** A client of the API at this address. Give it a fetch of your own to add headers, time limits or repeats. */
export function createClient(url: string, options: { fetch?: typeof fetch } = {}): Client {
  return callsOf<Operations>(ROUTES, url, options.fetch ?? fetch);
}
`;
  const verify = await bundleModule(ROOT, "server/audit/forClient.ts", "browser");
  const files = {
    "client.ts": entry,
    "calls.ts": fileText("packages/client/calls.ts"),
    "verify.ts": fileText("server/audit/forClient.ts"), // gives the declarations; the next file replaces its code
    "verify.js": verify.code,
    // That code awaits while it loads, which CommonJS does not allow.
    "cjs/verify.js": `exports.verifyLotHour = async (question) => (await import("../verify.js")).verifyLotHour(question);\n`,
    "THIRD-PARTY-LICENSES.txt": licencesOf(verify.packages),
    "openapi.json": JSON.stringify(description),
  };
  return { name: "client", files, dependencies: [] };
}

/** The description of all routes. No request is made, so their sources need no chain and no database. */
async function apiDescription(): Promise<Description> {
  // With a `then`, it would pass for a promise that never settles, and closing the app would wait for ever.
  const unasked: unknown = new Proxy(() => unasked, { get: (_, name) => (name === "then" ? undefined : unasked) });
  const app = await buildApp({ config: loadConfig({}, { logLevel: "silent" }), sources: unasked as never });
  try {
    return app.swagger() as unknown as Description;
  } finally {
    await app.close();
  }
}

function routeOf({ method, path, parameters, responses }: Operation) {
  const answer = jsonSchemaOf(responses["200"]);
  const cursor = CURSORS.find((one) => parameters.some(({ name }) => name === one));
  return { method, path, isJson: answer !== undefined, cursor: answer?.properties?.["next"] && cursor };
}

function operationType({ operationId, summary, parameters, requestBody, responses }: Operation): string {
  const asked = Object.entries({ params: "path", query: "query" }).flatMap(([key, place]) => {
    // With `format` the answer is no JSON: only the client's `response` takes it.
    const own = parameters.filter((one) => one.in === place && one.name !== "format");
    const fields = own.map((one) => field(one.name, typeOf(one.schema), one.required, one.description));
    const isRequired = own.some(({ required }) => required);
    return own.length === 0 ? [] : [field(key, objectOf(fields), isRequired)];
  });
  const bodies = Object.entries(requestBody?.content ?? {}).map(([media, { schema }]) =>
    media === "application/json" ? typeOf(schema) : "string",
  );
  if (bodies.length > 0) asked.push(field("body", unionOf(bodies), true));
  const answers = Object.entries(responses)
    .filter(([status]) => status.startsWith("2"))
    .map(([, answer]) => jsonSchemaOf(answer))
    .map((schema) => (schema === undefined ? "Response" : typeOf(schema)));
  const parts = [field("asked", objectOf(asked), true), field("answer", unionOf(answers), true)];
  return field(operationId, objectOf(parts), true, summary);
}

/** The TypeScript type of a schema's values. */
function typeOf(schema: Schema): string {
  const { type, anyOf, items = {}, properties = {}, required = [], additionalProperties: rest } = schema;
  if (anyOf !== undefined) return unionOf(anyOf.map(typeOf));
  if (schema.enum !== undefined) return unionOf(schema.enum.map((value) => JSON.stringify(value)));
  if ("const" in schema) return JSON.stringify(schema.const);
  if (type === "array") return Array.isArray(items) ? `[${items.map(typeOf).join(", ")}]` : `Array<${typeOf(items)}>`;
  if (type !== "object") return type === "integer" ? "number" : (type ?? "unknown");
  const fields = Object.entries(properties).map(([name, inner]) =>
    field(name, typeOf(inner), required.includes(name), inner.description),
  );
  return fields.length > 0 ? objectOf(fields) : `Record<string, ${typeOf(typeof rest === "object" ? rest : {})}>`;
}

function field(name: string, type: string, isRequired: boolean, description?: string): string {
  const comment = description === undefined ? "" : `/** ${description.replaceAll("*/", "* /")} */\n`;
  return `${comment}${JSON.stringify(name)}${isRequired ? "" : "?"}: ${type};`;
}

const objectOf = (fields: readonly string[]) => `{\n${fields.join("\n")}\n}`;
const unionOf = (types: readonly string[]) => [...new Set(types)].join(" | ");
