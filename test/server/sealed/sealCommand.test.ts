import { chmodSync, existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { readViewingKeys } from "../../../server/keys/viewingKeys.ts";
import { keyOf, scopeOf, scopeText } from "../../../server/protocol/sealed/keys.ts";
import { withKey } from "../../../server/protocol/sealed/seal.ts";
import { identityAnchor, nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import { readingJson, type Reading } from "../../../server/protocol/telemetry/reading.ts";
import { runHere } from "../../worlds/commands.ts";
import { AT, EPOCH, POINT, UUIDS, bench, newFolder, scrapeOf } from "../agent/bench.ts";
import { serve, type Served } from "../agent/places.ts";

const OPERATOR = `0x${"22".repeat(20)}`;
const leaseOf = (lessee: string, from: string, periodCount: number, more = {}) => ({
  lessee,
  startAt: String(Date.parse(from) / 1000),
  endAt: null,
  periodCount,
  isInDefault: false,
  ...more,
});

describe("rackbond seal", () => {
  let folder: string;
  let api: Served;
  let reading: Reading;
  let asked: string[];
  let leases: object[];
  const keysIn = (file: string) => readViewingKeys(join(folder, file));
  const seal = (line: string) => runHere(folder, {}, ["seal", ...line.replace("--api", `--api ${api.url}`).split(" ")]);

  /** The scopes of the keys that a command writes. They must open the reading, and be neither printed nor sent. */
  async function shared(line: string): Promise<string[]> {
    const { code, out, said } = await seal(`${line} --keys secret --out shared`);
    expect(code, said).to.equal(0);
    const keys = keysIn("shared");
    withKey(reading, keyOf(keys, scopeOf(reading))!);
    for (const key of [...keys.values(), ...keysIn("secret").values()])
      expect([out, said, ...asked].join()).to.not.contain(key.slice(2));
    for (const request of asked) expect(request).to.match(/^GET /);
    return [...keys.keys()];
  }

  beforeEach(async () => {
    [folder, asked, leases] = [newFolder(), [], [leaseOf("A", "2025-09-15", 36)]];
    api = await serve(({ method, url = "", rawHeaders }, response) => {
      asked.push(`${method} ${url} ${rawHeaders.join()}`);
      const items = [
        { nodeId: "2", nodeKeyHash: "0x", lotId: null, isRevoked: true },
        { nodeId: "3", nodeKeyHash: nodeKeyHash(POINT.x, POINT.y), lotId: "7" },
      ];
      const proof = { signed: { reading: readingJson(reading) } };
      const answers: Record<string, object> = {
        "/v1/summary": { lastEpoch: String(EPOCH) },
        "/v1/leases?lot=7&limit=200": { items: leases, next: null },
        "/v1/lots/7": { operator: OPERATOR },
        [`/v1/nodes?operator=${OPERATOR}&limit=200`]: { items, next: null },
        [`/v1/epochs/${EPOCH}/devices/${identityAnchor(UUIDS[0])}/proof`]: proof,
        [`/v1/epochs/${EPOCH + 1n}/devices/${identityAnchor(UUIDS[0])}/proof`]: proof,
      };
      response.writeHead(url in answers ? 200 : 404).end(JSON.stringify(answers[url] ?? {}));
    });
    await seal("secret --lot 7 --out secret");
    const { agent, read } = bench({ sealKeys: keysIn("secret") });
    agent.observe(scrapeOf({ energyMJ: 5n }), AT + 1);
    reading = read(EPOCH).reading;
    const point = `0x04${POINT.x.slice(2)}${POINT.y.slice(2)}`;
    writeFileSync(join(folder, "fleet.csv"), `uuid,hostname,node_point\n${UUIDS[0]},gpu-a,${point}\n`);
  });
  afterEach(() => api.close());

  it("makes a private secret, never overwrites it, and refuses one that others can read", async () => {
    const file = join(folder, "secret");
    const before = readFileSync(file, "utf8");
    expect(statSync(file).mode & 0o777).to.equal(0o600);
    for (const line of ["secret --lot 7", "share --keys secret --hosts 3 --months all"])
      expect((await seal(`${line} --out secret`)).said).to.contain("never overwritten");
    expect(readFileSync(file, "utf8")).to.equal(before);
    await shared("share --hosts 3 --months all");
    for (const name of ["secret", "shared"]) chmodSync(join(folder, name), 0o644);
    expect(() => keysIn("secret")).to.throw("chmod 600");
    expect([...keysIn("shared").keys()]).to.deep.equal(["lot 7 node 3"]);
  });

  it("gives an auditor one month, also of a node that left the lot, and no other month", async () => {
    const scopes = await shared("share --months 2025-11 --api");
    expect(scopes).to.deep.equal(["lot 7 node 2 month 2025-11", "lot 7 node 3 month 2025-11"]);
    const { said } = await seal("share --keys shared --hosts 3 --months 2025-12 --out more");
    expect(said).to.contain("does not cover lot 7 node 3 month 2025-12");
  });

  it("gives a tenant its hosts by name", async () => {
    const scopes = await shared("share --hosts GPU-a --months 2025-10,2025-11 --devices fleet.csv --api");
    expect(scopes).to.deep.equal(["lot 7 node 3 month 2025-10", "lot 7 node 3 month 2025-11"]);
  });

  it("refuses months that may have another tenant", async () => {
    const early = { endAt: String(Date.parse("2025-11-10") / 1000) };
    const cases: [string, string, object[]][] = [
      ["a change", "2025-11", [leaseOf("A", "2025-09-15", 2), leaseOf("B", "2025-11-15", 12)]],
      ["two lessees", "2025-10,2025-11", [leaseOf("A", "2025-10-01", 1), leaseOf("B", "2025-11-01", 12)]],
      ["a gap", "2025-11", [leaseOf("A", "2025-09-15", 2), leaseOf("A", "2025-11-20", 12)]],
      ["an early end", "2025-11", [leaseOf("A", "2025-09-15", 36, early)]],
      ["a default", "2025-11", [leaseOf("A", "2025-09-15", 36, { isInDefault: true })]],
      ["the first month", "2025-09", leases],
      ["a coming month", "2025-12", leases],
      ["no lease", "2025-11", []],
    ];
    for (const [what, months, given] of cases) {
      leases = given;
      const { code, said } = await seal(`share --keys secret --hosts 3 --months ${months} --api --out none`);
      expect(said, what)
        .to.contain(`throughout ${months.slice(0, 7)}`)
        .and.contain("add --accept-other-tenants");
      expect([code, existsSync(join(folder, "none"))], what).to.deep.equal([1, false]);
    }
  });

  it("names the lessee whose month the keys open, who need not be the present one", async () => {
    leases = [leaseOf("A", "2025-10-01", 1), leaseOf("B", "2025-11-01", 12)];
    const { out } = await seal("share --keys secret --hosts 3 --months 2025-10 --api --out shared");
    expect(out).to.equal("shared: opens lot 7; nodes: 3; 2025-10; the hours of the lessee A\n");
  });

  it("gives a month in which one lessee went on with a new lease", async () => {
    leases = [leaseOf("A", "2025-11-15", 12), leaseOf("A", "2025-09-15", 2), leaseOf("B", "2025-01-01", 6)];
    await shared("share --hosts 3 --months 2025-11 --api");
  });

  it("gives any month without a portal to one who accepts other tenants", async () => {
    await shared("share --hosts 3 --months 2025-11 --accept-other-tenants");
    expect(asked).to.deep.equal([]);
  });

  it("gives all months of several hosts only to one who accepts other tenants", async () => {
    for (const hosts of ["2,3", "all --api"])
      expect((await seal(`share --keys secret --months all --out none --hosts ${hosts}`)).said).to.contain(
        "add --accept-other-tenants",
      );
    expect(await shared("share --hosts 2,3 --months all --accept-other-tenants")).to.have.length(2);
  });

  it("gives an arbiter one reading", async () => {
    const scopes = await shared(`reading --gpu ${UUIDS[0]} --hour 2025-11-24T16:00 --api`);
    expect(scopes).to.deep.equal([scopeText(scopeOf(reading))]);
  });

  it("says what is wrong, and writes nothing", async () => {
    await seal("secret --lot 7 --out other");
    for (const [line, why] of [
      ["share --keys secret --hosts 3", "--months"],
      ["share --keys secret --months all --api", "name the host with --hosts"],
      ["share --keys secret --hosts 3 --months all,2025-11", "or only all"],
      ["share --keys secret --hosts 3 --months 2025-11", "Give --api"],
      ["share --keys secret --months 2025-13", "YYYY-MM"],
      ["share --keys secret --months 2025-11", "set --api"],
      ["share --keys secret --months all --hosts 9 --api", "9 is no node"],
      ["share --keys secret --months all --hosts gpu-a --api", "set --devices"],
      ["share --keys secret --months all --hosts gpu-b --devices fleet.csv --api", "gpu-b is not in fleet.csv"],
      ["share --keys secret --hosts 3 --months all --lot 8", "does not cover lot 8"],
      ["share --keys fleet.csv --hosts 3 --months all", "fleet.csv:1: the line is no key"],
      [`share --keys 0x${"ab".repeat(32)} --hosts 3 --months all`, "rackbond: a key was given in place of a file"],
      [`reading --keys other --gpu ${UUIDS[0]} --hour ${EPOCH} --api`, "does not open"],
      [`reading --keys secret --gpu ${UUIDS[0]} --hour ${EPOCH + 1n} --api`, "another GPU or hour"],
    ])
      expect((await seal(`${line} --out none`)).said, line).to.contain(why);
    expect(existsSync(join(folder, "none"))).to.equal(false);
  });
});
