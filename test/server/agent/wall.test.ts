import { globSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { checkWall } from "../../../server/agent/check.ts";
import { openSource } from "../../../server/agent/source.ts";
import { demandWallUnit, openWall, wallReader, type WallMeter } from "../../../server/agent/wall.ts";
import { codeOf, messageOf } from "../../../server/base/failure.ts";
import { devicesOf } from "../../../server/cli/agent/command.ts";
import { identityLines } from "../../../server/protocol/telemetry/identityTree.ts";
import { openFiles } from "../../../server/store/files.ts";
import { UUIDS, newFolder } from "./bench.ts";
import { serve, type Served } from "./places.ts";

const programOf = (name: string, script: string) => {
  const file = join(newFolder(), name);
  writeFileSync(file, `#!/bin/sh\n${script}\n`, { mode: 0o700 });
  return file;
};

describe("a wall meter", () => {
  let served: Served;
  let shown = "";
  before(async () => {
    served = await serve(({ headers }, response) =>
      response.writeHead(headers.authorization === "Bearer t" ? 200 : 401).end(shown),
    );
  });
  after(() => served.close());
  const readerOf = (metric: string, unit?: WallMeter["unit"]) =>
    wallReader({ url: served.url, metric, unit, access: { authorization: () => "Bearer t" } }, 5000);
  const said = (read: ReturnType<typeof wallReader>) =>
    read().then(({ isPower, millis }) => `${millis} ${isPower ? "mW" : "mJ"}`, messageOf);

  it("has the unit of its name, of its program's output, or of the setting", async () => {
    const units = {
      a_watt: "2000 mW",
      a_kilowatts: "2000000 mW",
      a_watt_hours_total: "7200000 mJ",
      a_kwh: "7200000000 mJ",
      a_joules_total: "2000 mJ",
    };
    shown = Object.keys(units)
      .map((name) => `${name} 2\n`)
      .join("");
    for (const [name, value] of Object.entries(units)) expect(await said(readerOf(name)), name).to.equal(value);
    shown = "a 2\n";
    expect(await said(readerOf("a", "W"))).to.equal("2000 mW");
    expect(await said(wallReader({ command: programOf("meter", "echo 1.5 kWh") }, 5000))).to.equal("5400000000 mJ");
  });

  it("is one series or their sum, and is not read while one of them is missing", async () => {
    shown = 'p_watts{psu="a"} 300\np_watts{psu="b"} 200\n';
    const sum = readerOf("sum(p_watts)");
    expect([await said(readerOf('p_watts{psu="b"}')), await said(sum)]).to.deep.equal(["200000 mW", "500000 mW"]);
    expect(await said(readerOf("p_watts"))).to.contain('p_watts{psu="a"}, or add them up with sum(p_watts)');
    shown = 'p_watts{psu="a"} 300\n';
    expect(await said(sum)).to.contain("only 1 of its 2 series");
    expect(() => readerOf("rate(p[5m])")).to.throw("must look like");
  });

  it("is tried by the check against the boards' power and their bound", async () => {
    const sources = [{ name: "gpus", read: () => Promise.resolve(`DCGM_FI_DEV_POWER_USAGE{UUID="${UUIDS[0]}"} 70\n`) }];
    const checked = (rows: string, metric: string) => {
      shown = rows;
      return checkWall(readerOf(metric), { sources, count: 1, tdpW: 72n }, 1).catch(messageOf);
    };
    expect(await checked("p_watts 300\n", "p_watts")).to.match(/^taken for power in W: 300 W; .* counts as 115 W/);
    expect(await checked("p_watts 0.3\n", "p_watts")).to.contain("the GPUs alone draw 70 W. Name its unit");
    expect(await checked("p_joules 7200\n", "p_joules")).to.contain("taken for a counter of J, at 2 Wh");
    expect(await checked("p 7200\n", "p")).to.match(/names no unit.*--wall-unit/);
  });

  it("must name a unit at a first start, which a meter that does not answer cannot stop", async () => {
    const judge = (meter: WallMeter) => demandWallUnit(meter, 5000).then(() => "starts", codeOf);
    const bare = [{ url: served.url, metric: 'sum(p{unit="_watts"})' }, { command: programOf("meter", "echo 850") }];
    for (const meter of bare)
      expect([await judge(meter), await judge({ ...meter, unit: "W" })]).to.deep.equal(["Config_WallUnit", "starts"]);
    expect(await judge({ url: served.url, metric: "sum(p_watts)" })).to.equal("starts");
    for (const script of ["echo 850 W", "exit 1"])
      expect(await judge({ command: programOf("meter", script) }), script).to.equal("starts");
  });

  it("still counts a bare number as joules for an agent that runs", async () => {
    const read = openWall(
      { command: programOf("meter", "echo 2") },
      { timeoutMs: 5000, maxGapSec: 150, nowMs: Date.now },
    );
    expect(await read()).to.equal(2000n);
  });
});

describe("nvidia-smi with a lost GPU", () => {
  const LOST = 'echo "Unable to determine the device handle for GPU1: Unknown Error"';
  const row = (index: number) => `echo "${UUIDS[index]}, 300.5, NVIDIA H100"`;
  const countOf = async (script: string) =>
    (await openSource(programOf("nvidia-smi", script), 20_000).read()).match(/ 300\.5\n/g)?.length;

  it("gives the rows of the others, whatever its exit status, and asks them one by one if need be", async () => {
    expect(await countOf(`${row(0)}; ${LOST}; ${row(1)}; exit 15`)).to.equal(2);
    expect(await countOf(`case "$4" in 0) ${row(0)};; 2) ${row(1)};; *) ${LOST}; exit 15;; esac`)).to.equal(2);
    expect(await countOf(`${LOST}; exit 15`).catch(messageOf)).to.contain("failed: Unable to determine");
  });
});

describe("the identities that an agent is given", () => {
  it("may be the file that a registration publishes, under any name", async () => {
    const folder = newFolder();
    const root = `0x${"ab".repeat(32)}` as const;
    await (await openFiles(folder)).put("identities", root, identityLines(UUIDS.map((name) => ({ name, nodeId: 3n }))));
    const [file] = globSync(join(folder, "identities", "*"));
    renameSync(file!, join(folder, "identities.ndjson"));
    expect((await devicesOf(join(folder, "identities.ndjson"), 3n)).deviceIndex.size).to.equal(UUIDS.length);
  });
});
