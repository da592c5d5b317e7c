import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";

import { expect } from "chai";

import { ORACLE_HOST, sendAsAgents } from "../../scripts/bench/agents.ts";
import { readBenchOptions } from "../../scripts/bench/command.ts";
import { snapshotRows } from "../../scripts/bench/gas.ts";
import { rowOf, tableOf } from "../../scripts/bench/rows.ts";
import { cpuSecOf, peakMiBOf } from "../../scripts/bench/usage.ts";
import { launch } from "../../world/launch.ts";

const gas = { name: "supply", unit: "gas" };

describe("npm run bench", () => {
  describe("a row", () => {
    it("shows its peer's value, which is the target unless another is given", () => {
      const peer = { name: "OpenZeppelin", value: 80_000 };
      const beside = { ...gas, peer: "OpenZeppelin", peerValue: 80_000 };
      expect(rowOf({ ...gas, value: 60_000, peer })).to.deep.equal({
        ...beside,
        value: 60_000,
        ratio: 0.75,
        target: 80_000,
        met: true,
      });
      expect(rowOf({ ...gas, value: 60_000, peer, target: 50_000 })).to.deep.equal({
        ...beside,
        value: 60_000,
        ratio: 0.75,
        target: 50_000,
        met: false,
      });
    });

    it("is met exactly at its target, and missed one unit beyond it", () => {
      const met = (value: number, isLeast: boolean) => rowOf({ ...gas, value, target: 70, isLeast }).met;
      expect([69, 70, 71].map((value) => met(value, false))).to.deep.equal([true, true, false]);
      expect([69, 70, 71].map((value) => met(value, true))).to.deep.equal([false, true, true]);
    });

    it("has a null peer if there is none, and then needs a target", () => {
      const row = rowOf({ ...gas, value: 1, target: 2 });
      expect(row).to.deep.equal({ ...gas, value: 1, peer: null, peerValue: null, ratio: null, target: 2, met: true });
      expect(JSON.parse(JSON.stringify(row))).to.deep.equal(row);
      expect(() => rowOf({ ...gas, value: 1 })).to.throw("supply has neither a target nor a peer");
    });
  });

  it("the table lines the columns up and says what was missed", () => {
    const rows = [
      rowOf({ ...gas, value: 1000, peer: { name: "P", value: 999 } }),
      rowOf({ ...gas, value: 1, target: 2 }),
    ];
    expect(tableOf(rows).split("\n")).to.deep.equal([
      "measure  unit  value  peer  peer's  ratio  target",
      "supply   gas   1,000  P        999  1.001     999  MISSED",
      "supply   gas       1                            2",
    ]);
  });

  it("takes the figures of the gas snapshot by name, and refuses a snapshot without one", () => {
    const year = "Telemetry.submit after a year";
    const snapshot = {
      "ClassToken.transfer, both hold and accrue": 56_000,
      "ClassToken.claim": 70_001,
      [`${year}, 5 signatures, roots only`]: 110_000,
      [`${year}, 3 signatures, lots: 1`]: 100_000,
      [`${year}, 3 signatures, lots: 10`]: 163_001,
      [`${year}, 5 signatures, lots: 100`]: 800_000,
      "ClassPrice.showAlive, 100 lots": 4_400_000,
      "ComputeMarket.buy, an hour": 250_000,
      "ComputeMarket.stop, a host": 150_000,
      "ComputeMarket.prove, 8 leaves of a host": 250_001,
      "ComputeMarket.safeTransferFrom, to a new holder": 60_001,
      "ComputeMarket.settle, 30 days": 4_000_000,
    };
    const rows = snapshotRows(snapshot, 28_000);
    expect(rows.map(({ value, target, met }) => [value, target, met])).to.deep.equal([
      [56_000, 60_000, true],
      [70_001, 70_000, false],
      [110_000, 110_000, true],
      [7_001, 7_000, false], // a ninth of 63,001, rounded up
      [800_000, 800_000, true],
      [4_400_000, 2 ** 24, true],
      [250_000, 250_000, true],
      [150_000, 250_000, true],
      [250_001, 250_000, false],
      [60_001, 60_000, false],
      [4_000_000, 4_500_000, true],
    ]);
    expect(rows.map(({ ratio }) => ratio)).to.deep.equal([2, 2.5, ...Array<null>(9).fill(null)]);
    expect(() => snapshotRows({}, 1)).to.throw("gas.json has no row Telemetry.submit after a year");
  });

  it("sends no hour without knowing the spread (on Linux)", async function () {
    if (process.platform !== "linux") this.skip();
    const server = createServer((request) => request.socket.destroy()).listen(0, ORACLE_HOST);
    await once(server, "listening");
    const sending = sendAsAgents([(server.address() as AddressInfo).port], ["{}"], Date.now() + 1000);
    expect(await sending.catch(String).finally(() => server.close())).to.contain("named no spread");
  });

  it("takes a list of groups, all of them by default", () => {
    expect(readBenchOptions([])).to.deep.equal({
      only: ["gas", "ingest", "epoch", "api", "history", "tabs"],
      json: false,
    });
    expect(readBenchOptions(["--only", "gas", "epoch", "--json"])).to.deep.equal({
      only: ["gas", "epoch"],
      json: true,
    });
  });

  for (const [args, said] of [
    [
      ["--only", "gas", "speed", "--json"],
      "'speed' is invalid. Allowed choices are gas, ingest, epoch, api, history, tabs, scale, strangers, age, record, month, years, search.",
    ],
    [["--only"], "argument missing"],
    [["--only", "age", "--lots", "351"], "'351' is invalid"],
    [["--fast"], "unknown option '--fast'"],
  ] as const) {
    it(`refuses ${args.join(" ")}: ends with 1 and prints nothing on standard output`, () => {
      const program = join(import.meta.dirname, "../../scripts/bench.ts");
      const { status, stdout, stderr } = spawnSync(process.execPath, [program, ...args], { encoding: "utf8" });
      expect([status, stdout]).to.deep.equal([1, ""]);
      expect(stderr.split("\n")[0])
        .to.match(/^error: /)
        .and.contain(said);
    });
  }
});

describe("what a benchmarked program uses", () => {
  it("includes its children", async function () {
    if (process.platform !== "linux") this.skip();
    const work = `Buffer.alloc(2 ** 28, 1); while (process.cpuUsage().user < 4e5); console.log("done"); process.stdin.resume()`;
    const start = `child_process.spawn(process.execPath, ["-e", '${work}'], { stdio: ["pipe", 1, 2] })`;
    const parent = launch([process.execPath, "-e", start]);
    try {
      await parent.ready(/done/);
      expect(cpuSecOf(parent.child.pid!)).to.be.above(0.38);
      expect(peakMiBOf(parent.child.pid!)).to.be.above(256);
    } finally {
      await parent.stop();
    }
  });
});
