import { spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

import { expect } from "chai";
import { Wallet, id } from "ethers";

import { checkOracle, checkRegistry, checkSources, outdatedWarning, runChecks } from "../../../server/agent/check.ts";
import { pointOf } from "../../../server/attestation/nodekey.ts";
import { scaledMs } from "../../../server/base/timeLimit.ts";
import type { LotDetail } from "../../../server/schemas/api.ts";
import type { IdentitySearch, NodeRecord } from "../../../server/schemas/registry.ts";
import { canonicalDeviceName, identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import type { NodePoint } from "../../../server/protocol/telemetry/nodePoint.ts";
import { cardOf } from "../cli/cards/signed.ts";
import { NODE, POINT, UUIDS, newFolder, scrapeOf } from "./bench.ts";
import { end, exporterText, serve } from "./places.ts";

const TELEMETRY = `0x${"11".repeat(20)}`;
const closing: (() => Promise<unknown>)[] = [];

interface Registry {
  chainId: number;
  node: Partial<NodeRecord>;
  lot: Partial<LotDetail>;
  indexes: number[];
  skewMs: number;
  /** Further answers, by their paths. */
  others?: Record<string, unknown>;
}

/** An oracle that answers as the API does, about one node with two boards in lot 7. */
async function oracleWith(point: NodePoint, changed: Partial<Registry> = {}) {
  const registry: Registry = { chainId: 31_337, node: {}, lot: {}, indexes: [0, 1], skewMs: 0, ...changed };
  const node = { nodeId: "3", publicX: point.x, publicY: point.y, isRevoked: false, ...registry.node };
  const answers: Record<string, unknown> = {
    ...registry.others,
    "/v1/deployment": { chainId: registry.chainId, addresses: { telemetry: TELEMETRY } },
    "/v1/nodes?limit=1&after=2": { items: [node], next: null },
    "/v1/lots/7": {
      lotId: "7",
      isFrozen: false,
      isRetired: false,
      identityRoot: `0x${"22".repeat(32)}`,
      ...registry.lot,
    },
  };
  for (const [place, uuid] of UUIDS.entries()) {
    const found = { lotId: "7", deviceIndex: registry.indexes[place]!, untilAt: null };
    answers[`/v1/search/identity/${identityAnchor(uuid)}`] = {
      places: [found] as Partial<IdentitySearch["places"][number]>[],
    };
  }
  const { url, close } = await serve((request, response) => {
    const answer = answers[request.url ?? ""];
    response.setHeader("date", new Date(Date.now() + registry.skewMs).toUTCString());
    response.writeHead(answer === undefined ? 404 : 200).end(JSON.stringify(answer ?? {}));
  });
  closing.push(close);
  return { oracle: url, isPrivateAllowed: true, timeoutMs: scaledMs(20_000) };
}

const faultOf = (work: Promise<unknown>) =>
  work.then(
    (found) => `none: ${String(found)}`,
    (error: unknown) => (error as Error).message,
  );

describe("rackbond agent check", () => {
  afterEach(async () => {
    for (const close of closing.splice(0)) await close();
  });

  it("finds what is wrong with a registry entry, and says what to do", async () => {
    const other = pointOf(generateKeyPairSync("ec", { namedCurve: "prime256v1" }).privateKey);
    const faults: [Partial<Registry>, string][] = [
      [{}, "none: node 3 has this key, and lot 7 has its 2 boards"],
      [{ node: { nodeId: "4" } }, "node 3 is not registered. Register it"],
      [{ node: { publicX: other.x } }, "another key for node 3. Use the key that was registered"],
      [{ node: { isRevoked: true } }, "node 3 was revoked. Register the host again"],
      [{ lot: { isFrozen: true } }, "lot 7 is frozen"],
      [{ indexes: [0, 2] }, `does not have ${UUIDS[1]} at index 1 of lot 7. Download the lot's newest identities`],
    ];
    for (const [changed, expected] of faults)
      expect(await faultOf(checkRegistry(await oracleWith(POINT, changed), NODE, POINT))).to.contain(expected);
  });

  it("finds an oracle of another chain, one with another time, and none", async () => {
    const contracts = { chainId: 31_337, telemetry: TELEMETRY };
    const check = async (changed: Partial<Registry>) =>
      await faultOf(checkOracle(await oracleWith(POINT, changed), contracts, Date.now));
    expect(await check({})).to.contain("none: answers");
    expect(await check({ chainId: 1 })).to.contain("oracle of chain 1");
    expect(await check({ skewMs: -3_600_000 })).to.match(
      /clock is 3[56]\d\d s ahead of the oracle's. Run an NTP client/,
    );
    const gone = await oracleWith(POINT);
    for (const close of closing.splice(0)) await close();
    expect(await faultOf(checkOracle(gone, contracts, Date.now))).to.contain("Check the oracle's address");
  });

  it("finds a portal without an oracle", async () => {
    const check = async (sealing: object) => {
      const access = await oracleWith(POINT, { others: { "/v1/sealing": { isAccepted: false, ...sealing } } });
      return await faultOf(checkOracle(access, { chainId: 31_337, telemetry: TELEMETRY }, Date.now));
    };
    expect(await check({ reason: "the contracts are too old" })).to.contain("none: answers");
    expect(await check({ hasOracle: false })).to.contain("a portal without an oracle");
  });

  it("warns if an oracle's signed cards have other addresses than the agent", async () => {
    const card = await cardOf(new Wallet(id("a")), "a");
    const warningOf = async (cards: object[] | null, ...others: string[]) => {
      const access = await oracleWith(POINT, { others: { "/v1/oracles": { cards } } });
      return await outdatedWarning(access, [access.oracle, ...others], 31_337);
    };
    expect(await warningOf(null)).to.equal("");
    expect(await warningOf([{ ...card, url: "https://thief.example" }])).to.equal("");
    expect(await warningOf([card])).to.contain("does not have this address, and has https://a.example, to which");
    expect(await warningOf([card], "https://a.example/")).to.not.contain("a.example");
  });

  describe("after a firm was replaced, and the list still has its card", () => {
    const [staying, left, joined] = [new Wallet(id("a")), new Wallet(id("d")), new Wallet(id("e"))];
    const warningOf = async (status: object, ...others: string[]) => {
      const list = { cards: [await cardOf(left, "d"), await cardOf(joined, "e")] };
      const access = await oracleWith(POINT, { others: { "/v1/oracles": list, "/v1/status/oracle": status } });
      list.cards.push(await cardOf(staying, "a", { url: access.oracle }));
      return await outdatedWarning(access, [access.oracle, ...others], 31_337);
    };
    const [D, E] = ["https://d.example", "https://e.example"];

    it("asks only for the oracles that are signers", async () => {
      const status = { isSigner: true, reportAddress: staying.address, peers: [{ signer: joined.address }] };
      expect(await warningOf(status, E)).to.equal("");
      expect(await warningOf(status, D)).to.contain(`has ${E}, to which`);
    });

    it("warns of an oracle that is no signer, unless it may not have read the signers yet", async () => {
      expect(await warningOf({ isSigner: false, blockCount: "1", peers: [] }, D, E)).to.contain("it is no signer");
      expect(await warningOf({ isSigner: false, blockCount: null, peers: [] }, D, E)).to.equal("");
    });

    it("counts every card if the status has another form", async () => {
      expect(await warningOf({ peers: 1 }, E)).to.contain(`has ${D}, to which`);
    });
  });

  it("finds boards that the exporter does not show, or without values", async () => {
    const check = async (text: string) =>
      await faultOf(checkSources([{ name: "a", read: () => Promise.resolve(text) }], NODE));
    const blank = "9223372036854775794";
    expect(await check(exporterText(Date.now()))).to.equal(
      "none: 2 boards; energy counter; SM activity; 2 with a workload",
    );
    expect(await check(scrapeOf({ gpu: 0, energyMJ: 1n }))).to.contain(
      `1 of the node's 2 boards are missing: ${canonicalDeviceName(UUIDS[1])}`,
    );
    expect(await check(scrapeOf({ gpu: 0, energyMJ: 1n }, { gpu: 1, energyMJ: blank }))).to.contain(
      "1 boards have neither energy nor power. Note that a virtual GPU shows neither",
    );
  });

  it("says if only an ignored exporter names a board's workload", async () => {
    const rowsOf = (labels: string, energyMJ: number) =>
      UUIDS.map((uuid) => `DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION{UUID="${uuid}"${labels}} ${energyMJ}\n`).join("");
    const check = (pod: string, energyMJ: number) =>
      checkSources(
        [{ name: "a", read: () => Promise.resolve(rowsOf(`,pod="${pod}"`, energyMJ) + rowsOf("", 5)) }],
        NODE,
      );
    expect(await check("train", 4)).to.contain("0 with a workload, and 2 with one only in series that are ignored");
    expect(await check("train", 6)).to.match(/2 with a workload$/);
  });

  it("fails for a collector that names pods without `up`", async () => {
    const target = 'job="gpus",instance="a:9400",pod="dcgm-exporter-x"';
    const rows = UUIDS.map((uuid) => `DCGM_FI_DEV_POWER_USAGE{UUID="${uuid}",${target}} 90\n`).join("");
    const check = (text: string, node = NODE) =>
      faultOf(checkSources([{ name: "a", read: () => Promise.resolve(text) }], node));
    expect(await check(rows)).to.contain("Let the collector pass on `up`");
    expect(await check(`${rows}up{${target}} 1`)).to.match(/^none.*0 with a workload$/);
    expect(await check(rows, { ...NODE, allocation: "dedicated" })).to.match(/^none/);
  });

  it("runs all checks even if one fails", async () => {
    const lines: string[] = [];
    const checks = [
      { what: "a", run: () => Promise.reject(new Error("no. Do this")) },
      { what: "b", run: () => Promise.resolve("fine") },
    ];
    expect(await runChecks(checks, (line) => lines.push(line))).to.equal(false);
    expect(lines).to.deep.equal(["FAILED  a: no. Do this", "ok      b: fine"]);
    expect(await runChecks(checks.slice(1), () => undefined)).to.equal(true);
  });

  it("warns a sealed host while few hosts of its lot seal", async () => {
    const check = async (sealedHostCount: number) =>
      await checkRegistry(
        await oracleWith(POINT, { lot: { sealedHostCount } }),
        { ...NODE, sealKeys: new Map() },
        POINT,
      );
    expect(await check(7)).to.contain("has 7 sealed hosts");
    expect(await check(8)).to.not.contain("warning");
  });

  it("runs by the agent's own settings, and ends with 1 if something fails", async function () {
    const folder = newFolder();
    const { privateKey } = generateKeyPairSync("ec", { namedCurve: "prime256v1" });
    const pem = privateKey.export({ type: "pkcs8", format: "pem" }) as string;
    writeFileSync(join(folder, "node.pem"), pem, { mode: 0o600 });
    writeFileSync(join(folder, "password"), "secret\n", { mode: 0o600 });
    const lines = UUIDS.map((uuid) => JSON.stringify({ name: canonicalDeviceName(uuid), nodeId: "3" }));
    writeFileSync(join(folder, "identities.ndjson"), `${lines.join("\n")}\n`);
    const exporter = await serve(({ headers }, response) => {
      const isAllowed = headers.authorization === `Basic ${Buffer.from("agent:secret").toString("base64")}`;
      response.writeHead(isAllowed ? 200 : 401).end(exporterText(Date.now()));
    });
    closing.push(exporter.close);
    const { oracle } = await oracleWith(pointOf(privateKey));
    const env = {
      PATH: process.env["PATH"] ?? "",
      RACKBOND_AGENT_EXPORTER: exporter.url,
      RACKBOND_AGENT_EXPORTER_USER: "agent",
      RACKBOND_AGENT_EXPORTER_PASSWORD_FILE: join(folder, "password"),
      RACKBOND_AGENT_ORACLE: oracle,
      RACKBOND_AGENT_ALLOW_PRIVATE: "yes",
      RACKBOND_AGENT_TIMEOUT_MS: "20000",
      RACKBOND_AGENT_NODE_ID: "3",
      RACKBOND_AGENT_LOT_ID: "7",
      RACKBOND_AGENT_CHAIN_ID: "31337",
      RACKBOND_AGENT_TELEMETRY: TELEMETRY,
      RACKBOND_AGENT_DEVICES: join(folder, "identities.ndjson"),
    };
    const run = async (...args: string[]) => {
      const command = fileURLToPath(new URL("../../../server/cli/rackbond.ts", import.meta.url));
      const child = spawn(process.execPath, [command, "agent", "check", ...args], {
        env,
        stdio: ["ignore", "pipe", "pipe"],
      });
      closing.push(() => end(child, "SIGKILL"));
      let output = "";
      for (const stream of [child.stdout, child.stderr])
        stream.on("data", (chunk: Buffer) => (output += String(chunk)));
      await once(child, "close");
      return { exitCode: child.exitCode, output };
    };
    const [well, unset] = await Promise.all([run("--key", `pem:${join(folder, "node.pem")}`), run()]);
    expect(
      well.output
        .replaceAll(/0x[0-9a-f]{64}/g, "0x…")
        .trimEnd()
        .split("\n"),
    ).to.deep.equal([
      "ok      configuration: 2 boards of node 3 in lot 7",
      "ok      exporter: 2 boards; energy counter; SM activity; 2 with a workload",
      "ok      key: the key with the hash 0x… signs",
      "ok      registry entry: node 3 has this key, and lot 7 has its 2 boards",
      "ok      sealing: off; this host's load and energy are public",
      `ok      oracle ${oracle}: answers, serves the same contracts, and has the same time`,
    ]);
    expect(well.exitCode).to.equal(0);
    expect(unset.output).to.contain("ok      exporter");
    expect(unset.output).to.contain("FAILED  key: set --key (RACKBOND_AGENT_KEY)");
    expect(unset.output).to.contain("FAILED  registry entry: not tried; mend the key first");
    expect(unset.exitCode).to.equal(1);
  });
});
