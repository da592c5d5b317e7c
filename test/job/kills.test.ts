import { execFileSync } from "node:child_process";
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, watch, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";

import { replaceFileSync } from "../../server/base/disk.ts";
import { freePort } from "../../server/base/freePort.ts";
import { processMark } from "../../server/base/lock.ts";
import { scaledMs } from "../../server/base/timeLimit.ts";
import { INTERFACES } from "../../server/protocol/contracts.ts";
import { launch, type Running, type Variables } from "../../world/launch.ts";
import { blockAt, resultOf, type Block } from "../../server/localChain/rpc.ts";
import { isRunning, pidOf } from "../../server/localChain/orphans.ts";
import { openOrMakeTrial, urlOf } from "../../world/trial/folder.ts";
import { until } from "../../world/until.ts";

// Twenty kills with SIGKILL: sixteen of `start --data`, and four of a trial. After each, the folder must open with the
// newest block that anybody saw, report a further hour, and pass `rackbond audit`.

type Kill = "of everything" | "of the parent only" | "of everything during a save";

const KILLS: readonly Kill[] = ["of everything", "of the parent only", "of everything during a save"];
const HOUR_MS = 3_600_000;
const PATIENCE = { limitMs: 300_000, everyMs: 100 };

describe("a folder whose processes are killed", function () {
  this.timeout(900_000);
  let root: string;
  let folder: string;
  let url: string;
  let running: Running;
  /** The marks of all processes of the killed runs. */
  const killed: string[] = [];

  before(() => (root = mkdtempSync(join(tmpdir(), "rackbond-kills-"))));
  after(() => {
    killAll(killed);
    rmSync(root, { recursive: true, force: true });
  });

  const rackbond = (args: readonly string[], variables: Variables = {}) =>
    launch([process.execPath, resolve("packages/rackbond/program.ts"), ...args], { folder: root, variables });
  const reach = (check: () => Promise<boolean>) => running.ready(check, PATIENCE.limitMs);
  const reachBlock = (number: number) => reach(async () => Number(await resultOf(url, "eth_blockNumber")) >= number);
  const reportCount = async () => {
    const topics = [INTERFACES.telemetry.getEvent("Submitted").topicHash];
    return ((await resultOf(url, "eth_getLogs", { fromBlock: "0x0", topics })) as unknown[]).length;
  };

  /** Waits until an oracle signs a report, which puts its mark ahead of the chain. */
  async function nextSignature(): Promise<void> {
    const files = globSync(["*.mark", "oracle-*/*.mark"], { cwd: folder });
    const marks = () => files.map((file) => readFileSync(join(folder, file), "utf8")).join();
    const before = marks();
    await until(() => marks() !== before, "a signature", { ...PATIENCE, everyMs: 10 });
  }

  /** Freezes the program while its new state file is half written. Returns false if the save was quicker. */
  async function freezeInSave(fresh: string): Promise<boolean> {
    await new Promise<void>((frozen) => {
      const watcher = watch(folder, (event, name) => {
        if (event !== "change" || join(folder, name ?? "") !== fresh) return;
        running.child.kill("SIGSTOP");
        watcher.close();
        frozen();
      });
      // The journal has no entry for this call, so the whole state is saved.
      resultOf(url, "anvil_setLoggingEnabled", false).catch(() => undefined);
    });
    await sleep(scaledMs(100)); // for a rename that has begun
    if (existsSync(fresh)) return true;
    running.child.kill("SIGCONT");
    return false;
  }

  /** Returns the newest block before the kill. */
  async function kill(kind: Kill): Promise<Block> {
    const fresh = join(folder, "chain.state.json.fresh");
    const isInSave = kind === "of everything during a save";
    const head = await blockAt(url, "latest");
    if (isInSave) await until(() => freezeInSave(fresh), "a save that is under way", PATIENCE);
    running.child.kill("SIGSTOP");
    const family = familyOf(running.child.pid!);
    killed.push(...family);
    killAll(kind === "of the parent only" ? family.slice(0, 1) : family);
    await running.ended;
    if (isInSave) expect(existsSync(fresh), "the unfinished state file").to.equal(true);
    return head;
  }

  async function check(head: Block | undefined, files: readonly string[], passHour?: () => void): Promise<void> {
    if (head !== undefined) expect(await blockAt(url, Number(head.number))).to.include({ hash: head.hash });
    const count = await reportCount();
    passHour?.();
    await reach(async () => (await reportCount()) > count);
    const place = ["--deployment", join(folder, "deployment.json"), "--rpc", url];
    const audit = rackbond(["audit", ...place, "--json", "--files", ...files.map((name) => join(folder, name))]);
    const result = JSON.parse(await audit.output()) as { differences: unknown[]; reportCount: number };
    expect(result.differences).to.deep.equal([]);
    expect(result.reportCount).to.be.above(count);
    await until(() => !killed.some(isRunning), "the end of all orphans");
  }

  async function expectOrderlyEnd(): Promise<void> {
    const head = await blockAt(url, "latest");
    const times: number[] = [];
    for (let at = 0; at <= Number(head.number); at++) times.push(Number((await blockAt(url, at)).timestamp));
    expect(times).to.deep.equal(times.toSorted((a, b) => a - b));
    const family = familyOf(running.child.pid!);
    expect((await running.stop()).code, running.transcript()).to.equal(0);
    expect(family.filter(isRunning)).to.deep.equal([]);
    const saved = JSON.parse(readFileSync(join(folder, "chain.state.json"), "utf8")) as { best_block_number: number };
    expect(saved.best_block_number).to.be.at.least(Number(head.number));
  }

  describe("start --data", () => {
    /** With a factor the oracles vote on each hour. Without one, this world's past is written in bulk. */
    const start = (isBulk = false) => {
      const pace = isBulk ? [] : ["--factor", "1200"];
      return (running = rackbond(["start", "--data", folder, "--port", "0", "--rpc-port", new URL(url).port, ...pace]));
    };
    before(async () => {
      [folder, url] = [join(root, "data"), urlOf(await freePort())];
      mkdirSync(folder);
      writeFileSync(join(folder, "timeline.json"), JSON.stringify({ startAt: Date.UTC(2026, 0, 1) / 1000 }));
    });
    after(() => running.stop());

    it("opens after a kill of everything in its deployment", async () => {
      start();
      await reachBlock(100);
      await kill("of everything");
      expect(existsSync(join(folder, "world.json"))).to.equal(false);
      await start().ready(/portal http/);
      await check(undefined, ["files"]);
    });

    for (let round = 1; round <= 5; round++)
      for (const [place, kind] of KILLS.entries())
        it(`opens after a kill ${kind}, round ${round}`, async () => {
          if (round < 5) await nextSignature();
          const head = await kill(kind);
          await start(round === 5 && place === 1).ready(/portal http/);
          await check(head, ["files"]);
        });

    it("has its blocks in the order of time, and saves them at SIGTERM", expectOrderlyEnd);
  });

  describe("trial", () => {
    const files = [0, 1, 2, 3].map((n) => `oracle-${n}/files`);
    let hourMs = (Math.floor(Date.now() / HOUR_MS) - 24) * HOUR_MS;
    /** Sets the clock of the trial's programs to ten minutes after the next full hour. */
    const passHour = () => replaceFileSync(join(root, "clock"), String((hourMs += HOUR_MS) + 600_000 - Date.now()));
    const trial = (verb: string) =>
      (running = rackbond(["trial", verb, folder], {
        CLOCK_FILE: join(root, "clock"),
        NODE_OPTIONS: `--import ${import.meta.resolve("../worlds/shiftedClock.ts")}`,
        RACKBOND_AGENT_EXPORTER: join(root, "nvidia-smi"),
      }));
    before(async () => {
      folder = join(root, "trial");
      // The usual ports, which a new trial takes, are not reserved while it is down.
      const made = await openOrMakeTrial(folder);
      const oracles = await Promise.all(made.oracles.map(async (one) => ({ ...one, port: await freePort() })));
      const [chainPort, apiPort] = [await freePort(), await freePort()];
      writeFileSync(made.at("trial.json"), JSON.stringify({ ...made, oracles, chainPort, apiPort }));
      url = urlOf(chainPort);
      passHour();
    });
    after(() => running.stop());

    it("opens after a kill of the parent only in its deployment", async () => {
      trial("prepare");
      await reachBlock(10);
      const head = await kill("of the parent only");
      expect(existsSync(join(folder, "deployment.json"))).to.equal(false);
      await trial("prepare").output();
      expect(running.transcript()).to.match(/no exporter shows a GPU, so \S+deal\.json has 8/);
      await trial("start").ready(/the trial runs/);
      await check(head, files, passHour);
    });

    for (const kind of KILLS)
      it(`opens after a kill ${kind}, when an oracle has just signed`, async () => {
        passHour();
        await nextSignature();
        const head = await kill(kind);
        await trial("start").ready(/the trial runs/);
        await check(head, files, passHour);
      });

    it("has its blocks in the order of time, and saves them at SIGTERM", expectOrderlyEnd);
  });
});

/** The marks of a process and of all its descendants. */
function familyOf(pid: number): string[] {
  const lines = execFileSync("ps", ["-A", "-o", "pid=", "-o", "ppid="], { encoding: "utf8" }).trim().split("\n");
  const pairs = lines.map((line) => line.trim().split(/\s+/).map(Number));
  const family = [pid];
  for (const member of family) for (const [child, parent] of pairs) if (parent === member) family.push(child!);
  return family.flatMap((member) => processMark(member) ?? []);
}

function killAll(marks: readonly string[]): void {
  for (const mark of marks.filter(isRunning))
    try {
      process.kill(pidOf(mark), "SIGKILL");
    } catch {
      // It has ended with its parent.
    }
}
