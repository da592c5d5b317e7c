import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { Wallet } from "ethers";
import { freePort } from "../../../server/base/freePort.ts";
import { until } from "../../../world/until.ts";
import { FIRST_EPOCH, readingOf, startStage, wire, type Stage } from "../../worlds/withOracles.ts";
import { runHere, startProcess } from "../../worlds/commands.ts";

const LAST = FIRST_EPOCH + 743n;
const FEBRUARY_AT = Date.UTC(2026, 1, 1) / 1000;
const DAY_SEC = 86_400;

describe("rackbond keeper", function () {
  let stage: Stage;
  let facility: string;

  // January's last hour is reported and can still be challenged.
  before(async () => {
    stage = await startStage(LAST);
    const oracles = await stage.startOracles();
    const readings = [0, 1, 2].map((n) => wire(readingOf(stage, n, LAST)));
    await Promise.all(oracles.map((oracle) => oracle.ingest(readings, BigInt(FEBRUARY_AT))));
    await stage.close(oracles);
    facility = stage.world.deployment.facilities[0]!.address;
    writeFileSync(join(stage.folder, "deployment.json"), JSON.stringify(stage.world.deployment));
  });
  after(() => stage.stop());

  const variables = () => ({
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: stage.chain.url,
    RACKBOND_GAS_KEY: `plain:${stage.world.cast.keeper.privateKey}`,
  });
  const linesOf = async (...args: string[]) => {
    const { code, out, said } = await runHere(stage.folder, variables(), ["keeper", ...args]);
    expect(code, said).to.equal(0);
    return out.trim().split("\n");
  };
  const waitsFor = (leaseId: number) =>
    new RegExp(
      `^payment 0 of ${facility}: lease ${leaseId}, period 0: the report of hour ${LAST} can still be challenged; it is final at 2026-02-02 00:0\\d UTC$`,
    );

  for (const name of ["keeper", "api"])
    it(`waits at its start while the node is away: ${name}`, async () => {
      const away = { ...variables(), RACKBOND_RPC_URL: `http://127.0.0.1:${await freePort()}` };
      const { child, printed, ended } = startProcess(stage.folder, away, [name]);
      await until(() => printed.said.includes("no chain answers"), "the first failure").finally(() => child.kill());
      expect((await ended).said).to.include(`the ${name} waits: no chain answers`);
    });

  it("says after what would be done, and after what it did, what waits and why", async () => {
    const [action, ...waits] = await linesOf("--dry-run");
    expect(action).to.equal(`would appraise ${facility}`);
    expect(waits).to.have.length(2);
    for (const [index, line] of waits.entries()) {
      expect(line).to.match(/^waits: /);
      expect(line.slice("waits: ".length)).to.match(waitsFor(index + 1));
    }
    const lines = (await linesOf("--once", "--json")).map((line) => JSON.parse(line) as Record<string, unknown>);
    expect(lines[0]).to.include({ dryRun: false, verb: "appraise", subject: facility });
    const [wait] = lines.filter((line) => "waits" in line);
    expect(wait!["waits"]).to.match(waitsFor(1));
    expect(wait).to.deep.include({
      payment: { facility, paymentIndex: "0" },
      rent: { leaseId: "1", periodIndex: "0" },
    });
    expect(wait!["cause"]).to.include({ kind: "HourNotFinal", epoch: String(LAST) });
  });

  it("has a probe and metrics if a port is set, and is not ready without its node or without gas", async () => {
    const [port, { address, privateKey }] = [await freePort(), Wallet.createRandom()];
    const probed = { ...variables(), RACKBOND_KEEPER_PORT: String(port) };
    const get = (path: string) => fetch(`http://127.0.0.1:${port}/${path}`);
    const readyWith = async (changed: object, sign: RegExp) => {
      const { printed, ready, stop } = startProcess(stage.folder, { ...probed, ...changed }, ["keeper"]);
      try {
        await ready(sign);
        const answer = await get("ready");
        const { obstacle } = (await answer.json()) as { obstacle: string | null };
        const statuses = [(await get("health")).status, answer.status, obstacle];
        return { statuses, metrics: await (await get("metrics")).text(), said: printed.said };
      } finally {
        await stop();
      }
    };
    const away = await readyWith({ RACKBOND_RPC_URL: `http://127.0.0.1:${await freePort()}` }, /no chain answers/);
    expect(away.statuses).to.deep.equal([200, 503, "starting"]);
    expect(away.metrics).to.not.match(/^rackbond_gas_hours/m);
    const empty = await readyWith({ RACKBOND_GAS_KEY: `plain:${privateKey}` }, /warning: /);
    expect(empty.statuses).to.deep.equal([200, 503, "gas"]);
    expect(empty.said).to.include(`the gas key is empty. Send ETH to ${address}`);
    expect(empty.metrics.split("\n")).to.include.members([
      `rackbond_gas_hours{address="${address}"} 0`,
      "rackbond_keeper_ready 0",
    ]);
  });

  it("says it once while it goes on, and again when it changes", async () => {
    const { printed, ready, stop } = startProcess(stage.folder, variables(), ["keeper", "--every", "1"]);
    await ready(/lease 2, period 0/);
    await sleep(2_500); // two turns more
    await stage.advanceTo(FEBRUARY_AT + DAY_SEC + 60);
    await ready(/it is due at 2026-02-03 00:00 UTC/);
    expect((await stop()).code).to.equal(0);
    const waits = printed.out.split("\n").filter((line) => line.startsWith(`waits: payment 0 of ${facility}`));
    expect(waits).to.have.length(3);
  });
});
