import { expect } from "chai";
import fc from "fast-check";
import { jsonSchemaOf, operationsOf, type Description, type Operation } from "../../../scripts/packages/operations.ts";
import { buildApp, buildIntakeApp } from "../../../server/api/app.ts";
import type { Api } from "../../../server/api/http.ts";
import { testConfig } from "../testConfig.ts";
import { valuesOf } from "./fuzzRequests.ts";
import { ADDRESS, HASH, sampleSources } from "./sample.ts";

// What linters and generators of clients demand. test/packages/integrators.test.ts runs the real ones.

const KNOWN = [ADDRESS, HASH, "1", "2026", "2026-01"];
const needsSession = ({ security = [] }: Operation) => security.length > 0 && security.every((way) => "session" in way);

/** A value that a schema accepts: a known one if any fits. */
function sampleOf(schema: object): unknown {
  const { pattern = "^$" } = schema as { pattern?: string };
  return KNOWN.find((text) => new RegExp(pattern).test(text)) ?? fc.sample(valuesOf(schema, KNOWN), { seed: 1 })[0];
}

describe("the OpenAPI description", () => {
  const apps = new Map<string, Api>();
  const operationsIn = (name: string) => operationsOf(apps.get(name)!.swagger() as unknown as Description);

  before(async () => {
    const [config, sources] = [testConfig({ requestsPerMinute: "1000000" }), sampleSources()];
    apps.set("API", await buildApp({ config, sources }));
    apps.set("oracle", await buildApp({ config, sources, isOracle: true }));
    apps.set("intake", await buildIntakeApp(config, sources.readings!, () => Promise.resolve()));
  });
  after(() => Promise.all([...apps.values()].map((app) => app.close())));

  for (const name of ["API", "oracle", "intake"]) {
    it(`of the ${name} gives each operation an id, a summary and its security`, () => {
      for (const operation of operationsIn(name))
        expect(operation, operation.path).to.include.keys("operationId", "summary", "security");
    });

    it(`of the ${name} demands nothing that has a default`, () => {
      for (const { path, parameters, requestBody } of operationsIn(name)) {
        const demanded = parameters.filter(({ required, schema }) => required && "default" in schema);
        expect(demanded, path).to.deep.equal([]);
        // openapi-typescript makes a field with a default required, whatever the schema says.
        expect(JSON.stringify(requestBody ?? {}), path).to.not.contain('"default":');
      }
    });
  }

  it("demands a session exactly where a request without one is refused", async () => {
    const wrong: string[] = [];
    const asked = operationsIn("API").filter(({ security, responses }) => security?.length !== 0 || "401" in responses);
    for (const operation of asked) {
      const { method, path, parameters, requestBody } = operation;
      const given = parameters.filter(({ required }) => required);
      const values = new Map(given.map(({ name, schema }) => [name, String(sampleOf(schema))]));
      const body = jsonSchemaOf(requestBody);
      const answer = await apps.get("API")!.inject({
        method: method as "GET",
        url: path.replace(/\{(\w+)\}/g, (_, name: string) => encodeURIComponent(values.get(name)!)),
        query: Object.fromEntries(
          given.flatMap(({ name, in: at }) => (at === "query" ? [[name, values.get(name)!]] : [])),
        ),
        ...(body && { payload: sampleOf(body) as object }),
      });
      if (answer.body.includes("Viewer_Unknown") !== needsSession(operation))
        wrong.push(`${method} ${path}: ${answer.statusCode} ${answer.body.slice(0, 200)}`);
    }
    expect(wrong).to.deep.equal([]);
  });

  it("offers a session where it shows more, and none elsewhere", () => {
    const securityOf = (id: string) => operationsIn("API").find(({ operationId }) => operationId === id)?.security;
    for (const id of ["listFills", "listMarketPositions", "getSession", "closeSession"])
      expect(securityOf(id), id).to.deep.equal([{}, { session: [] }]);
    for (const id of ["listLots", "openSession"]) expect(securityOf(id), id).to.deep.equal([]);
  });
});
