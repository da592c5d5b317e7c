import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { freePort } from "../../../server/base/freePort.ts";
import { acceptedBy } from "../../../server/cli/compute/seller.ts";
import { SIGNALS } from "../../../server/protocol/compute/signals.ts";
import { addressOf } from "../../../server/protocol/compute/ssh.ts";
import { openBastion } from "../../../server/provider/bastion.ts";
import { hookOf } from "../../../server/provider/hook.ts";
import { readHostStates } from "../../../server/provider/hosts.ts";
import { startProvider, type HostProvider } from "../../../server/provider/provider.ts";
import { SSHD } from "../../../server/provider/sshd.ts";
import { needs } from "../../needs.ts";
import { runHere } from "../../worlds/commands.ts";
import { hour, startMarket, type MarketStage } from "../../worlds/market.ts";
import { needsSshd, shell, startGround, type Ground } from "./ground.ts";
import { until } from "./stage.ts";

// A buyer pays only for a host on which a login works. Alice buys, and Bob's account is the provider's.

const OLD_SSHD = process.env["SUITE_OLD_SSHD"] ?? "";

describe("renting from a provider that tests its logins", function () {
  this.timeout(240_000);
  let s: MarketStage;
  let g: Ground;
  let provider: HostProvider | undefined;
  let seriesId: string;
  let alerts: string[];
  let cleanUps: (() => Promise<unknown>)[] = [];

  function run(line: string, by = s.alice) {
    const place = { HOME: s.folder, RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: s.rpcUrl };
    return runHere(s.folder, { ...place, RACKBOND_GAS_KEY: `plain:${by.privateKey}` }, ["compute", ...line.split(" ")]);
  }
  const rent = (flags = "") => run(`rent --series ${seriesId} --hours 20 --price 2 ${flags}`.trim());
  const balance = () => s.coinOf(s.alice).balanceOf(s.alice);
  const state = () => readHostStates(g.at("data")).get("gpu-1");
  const isPaused = async () => (await s.marketOf(s.alice).saleOf(seriesId)).isPaused;
  const setPort = (port: number) => writeFileSync(g.at("host.conf"), `ADDRESS=127.0.0.1:${port}\n`, { flag: "a" });
  const turnUntil = (what: string, isSo: () => boolean | Promise<boolean>) =>
    until(
      what,
      () => provider!.turn().then(isSo),
      () => alerts.join("\n"),
    );
  const checked = () => turnUntil("the check", () => state()?.phase === "wiped");

  /** Rents while the provider takes its turns. */
  async function rentServed(eachTurn = () => Promise.resolve()) {
    let isOver = false;
    const rented = rent().finally(() => (isOver = true));
    await turnUntil("the end of rent", () => eachTurn().then(() => isOver));
    return await rented;
  }

  async function offer(sshd = SSHD, stated = " --cuda 12.8") {
    cleanUps.push(await s.mark());
    g = await startGround(sshd);
    cleanUps.push(() => g.stop());
    const hosting = `--bastion ${g.bastion.user}@${addressOf(g.bastion)} --host-key ${g.at("bastion-key.pub")}`;
    const terms = `--lot 3 --from 2026-01-01 --days 2 --price 2 --step 0 --daemon ${s.bob.address}${stated}`;
    ({ seriesId } = JSON.parse((await run(`offer ${terms} ${hosting} --json`, s.cast.operator)).out) as {
      seriesId: string;
    });
    await s.reach(hour(0));
  }

  function start() {
    alerts = [];
    const daemon = { address: s.bob.address, market: s.marketOf(s.bob) };
    provider = startProvider({
      data: g.at("data"),
      hosts: [{ name: "gpu-1", lot: 3, firstDevice: 0, gpus: 8 }],
      connect: () => Promise.resolve({ chain: s.provider, daemon }),
      deployment: s.deployment,
      confirmationCount: 1,
      hook: hookOf(g.hook, new AbortController().signal),
      telling: { note: () => undefined, alert: (text) => void alerts.push(text) },
    });
  }

  async function stop() {
    await provider?.stop();
    provider = undefined;
  }

  before(async function () {
    needsSshd(this);
    s = await startMarket();
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(s.deployment));
  });
  afterEach(async () => {
    await stop();
    for (const cleanUp of cleanUps.reverse()) await cleanUp();
    cleanUps = [];
  });
  after(() => (s as MarketStage | undefined)?.stop());

  for (const [name, sshd] of Object.entries({ "the system's OpenSSH": SSHD, "OpenSSH 8.7": OLD_SSHD }))
    it(`ends in a working login with ${name} on bastion and host, east of UTC`, async function () {
      needs(this, existsSync(sshd), "install conda-forge's openssh=8.7, and name its sshd in SUITE_OLD_SSHD");
      // conda-forge's sshd confines its unprivileged process to this folder.
      if (sshd === OLD_SSHD) mkdirSync("/var/empty", { recursive: true, mode: 0o755 });
      const zone = process.env["TZ"];
      cleanUps.push(() => Promise.resolve(zone === undefined ? delete process.env["TZ"] : (process.env["TZ"] = zone)));
      process.env["TZ"] = "Asia/Tokyo";
      await offer(sshd);
      start();
      await checked();
      const { code, out, said } = await rentServed();
      expect(code, said).to.equal(0);
      expect(out)
        .to.contain("as stated by the seller: CUDA 12.8")
        .and.match(/Your files are deleted .*21:00/);
      expect(await shell(`${out.trim().split("\n").at(-1)!} 'echo $LANG'`)).to.deep.equal({
        out: "C.UTF-8\n",
        fault: undefined,
      });
      const ownKey = readFileSync(g.at("data/test-key.pub"), "utf8").split(" ")[1]!;
      expect(readFileSync(g.at("state/keys", state()!.ticket!.user), "utf8")).not.to.contain(ownKey);
    });

  it("sells no hour of a host whose address leads to another sshd, until it is repaired", async () => {
    await offer();
    setPort(g.bastion.port);
    start();
    await turnUntil("the pause", isPaused);
    expect(state()?.phase).to.equal("checking");
    expect(state()?.fault).to.contain("its host key is not the pinned one");
    expect((await rentServed()).said).to.contain("has not passed its seller's check. Nothing was paid");
    setPort(g.host.port);
    await checked();
    await run(`resume --series ${seriesId}`, s.cast.operator);
    expect((await rent("--dry-run")).code).to.equal(0);
  });

  it("gives all money back if the host's port is closed after its check", async () => {
    await offer();
    start();
    await checked();
    setPort(await freePort());
    const before = await balance();
    let failedTurnCount = 0;
    const { code, out } = await rentServed(async () => {
      expect(state()?.ticket).to.equal(undefined);
      // The second turn has certainly seen the failure.
      if (state()?.fault !== undefined && ++failedTurnCount === 2) await s.reach(hour(0) + 900);
    });
    expect(out).to.contain("stopped and refunded in full");
    expect([code, await balance(), await isPaused()]).to.deep.equal([1, before, true]);
  });

  it("pays nothing for described hosts whose provider was never started", async () => {
    await offer();
    const before = await balance();
    expect((await rent()).said).to.contain("is not running");
    expect(await balance()).to.equal(before);
  });

  it("takes no plain offer while its provider is not running", async () => {
    await offer(SSHD, "");
    const before = await balance();
    expect((await rent("--dry-run")).said, "never started").to.contain("is not running");
    start();
    await checked();
    // After a crash the file stays as it is, and its signals run out.
    const running = [0, 180].map((sec) => SIGNALS.running(Date.now() / 1000 + sec));
    expect(await acceptedBy(g.bastion, g.at("scratch"), running)).to.deep.equal([true, false]);
    await stop();
    expect((await rent()).said, "stopped").to.contain("is not running");
    expect(await balance()).to.equal(before);

    openBastion(g.at("data"))([{ accessKey: running[0]!, untilAt: 2 ** 32, tickets: [] }]);
    expect(await acceptedBy(g.bastion, g.at("scratch"), running), "a buyer's copy").to.deep.equal([false, false]);
  });
});
