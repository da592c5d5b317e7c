import { existsSync, globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";
import type { Wallet } from "ethers";

import { readLogins } from "../../../server/cli/compute/logins.ts";
import { GREETING, startDemoBastion, type DemoBastion } from "../../../server/provider/demo.ts";
import { unfinishedIn } from "../../../server/protocol/compute/allocations.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { readBook } from "../../../server/protocol/systemEvents.ts";
import { runHere, type Running } from "../../worlds/commands.ts";
import { needsSshd, openSession, shell } from "./ground.ts";
import { startSeller, until, USD, type Seller } from "./stage.ts";

interface Rented {
  readonly identityFile: string;
  readonly hosts: { allocationId: string; ssh: string | null; waits: string | null }[];
}

describe("the hand-over, with a chain, oracles, an agent and two real sshd", function () {
  this.timeout(240_000);
  let s: Seller;
  let seriesId: string;
  let provider: Running;
  const told = () => provider.printed.out + provider.printed.said;
  const startProvider = () => (provider = s.start(s.daemon, ["provider", "--config", "provider.json", "--every", "1"]));
  const reached = (phase: string) => until(`the host is ${phase}`, () => s.phase() === phase, told);
  const alerts = () => (existsSync(s.ground.at("alerts")) ? readFileSync(s.ground.at("alerts"), "utf8") : "");
  const setBastion = (keyFile = s.bastion.keyFile, address = s.bastion.address) =>
    s.json(
      s.operator,
      `bastion --series ${seriesId} --bastion ${address} --host-key ${keyFile} --daemon ${s.daemon.address}`,
    );

  /** Pays for the host, without waiting for it. */
  async function pay(by: Wallet, flags: string) {
    const { hosts, identityFile } = await s.json<Rented>(by, `rent --series ${seriesId} --price 3 --wait 0 ${flags}`);
    return { id: hosts[0]!.allocationId, waits: hosts[0]!.waits, identityFile };
  }

  async function lineOf(by: Wallet, id: string) {
    const isOpen = () =>
      globSync(s.ground.at("data/tickets/*")).some((file) => readFileSync(file, "utf8").includes(`"${id}"`));
    await until(`a ticket for allocation ${id}`, isOpen, told);
    return (await s.json<{ ssh: string }>(by, `ssh --allocation ${id}`)).ssh;
  }

  async function rent(by: Wallet, flags = "--hours 2") {
    const paid = await pay(by, flags);
    return { ...paid, ssh: await lineOf(by, paid.id) };
  }

  before(async function () {
    needsSshd(this);
    s = await startSeller();
    const hosting = `--bastion ${s.bastion.address} --host-key ${s.bastion.keyFile} --daemon ${s.daemon.address}`;
    ({ seriesId } = await s.json<{ seriesId: string }>(
      s.operator,
      `offer --lot 1 --from today --days 1 --price 2 --floor 2 --step 0 ${hosting}`,
    ));
    startProvider();
    await reached("wiped");
  });
  afterEach(async () => {
    rmSync(s.ground.at("broken"), { force: true });
    const { series } = await readBook(s.provider, s.deployment);
    for (const { allocation } of unfinishedIn(series.values(), BigInt(await s.nowAt())))
      if (allocation.previousId === undefined)
        await send(
          s.marketOf(allocation.user === s.bob.address ? s.bob : s.alice).stop(allocation.allocationId, false),
        );
    await reached("wiped");
  });
  after(() => (s as Seller | undefined)?.stop());

  it("a stop ends an open session and refunds the hours; the next buyer finds an empty home", async () => {
    const before = await s.coin.balanceOf(s.alice);
    const first = await rent(s.alice, "--hours 10");
    const { ended } = await openSession(first.ssh, "touch secret; sleep 600");
    await s.json(s.alice, `stop --allocation ${first.id}`);
    expect(await ended).to.equal(255);
    expect(before - (await s.coin.balanceOf(s.alice))).to.equal(16n * USD);
    const next = await rent(s.bob);
    expect(await shell(`${next.ssh} 'ls -A; ls ..'`)).to.deep.equal({
      out: `${s.ground.accounts().join()}\n`,
      fault: undefined,
    });
    expect((await shell(`${first.ssh} true`)).fault).to.contain("Permission denied");
  });

  it("an extension keeps the session; the end of its hours closes it, and the next buyer gets the host", async () => {
    const { id, ssh } = await rent(s.alice, "--hours 1");
    const { child, ended } = await openSession(ssh, "touch kept; sleep 600");
    await s.json(s.alice, `extend --allocation ${id} --hours 1`);
    const next = await pay(s.bob, "--from +2h --hours 1");
    expect(next.waits).to.contain("its host opens at");
    for (let count = 0; count < 2; count++) await s.nextHour();
    // No keeper runs, so the provider names the next buyer's devices.
    await until("the devices are named", () => told().includes(`name the devices of allocation ${next.id}`), told);
    expect((await shell(`${await lineOf(s.alice, String(Number(id) + 1))} ls`)).out).to.equal("kept\n");
    expect(child.exitCode).to.equal(null);
    expect((await s.compute(s.bob, `ssh --allocation ${next.id}`)).said).to.contain("the host is not open yet");
    expect((await s.compute(s.alice, `extend --allocation ${id} --hours 1`)).said).to.contain("Compute_DevicesTaken");
    await s.nextHour();
    expect(await ended).to.equal(255);
    expect(await shell(`${await lineOf(s.bob, next.id)} ls -A`)).to.deep.equal({ out: "", fault: undefined });
  });

  it("a copy of a buyer's key, and a key that is an attack, change nothing for that buyer", async () => {
    const { id, ssh, identityFile } = await rent(s.alice, "--hours 1");
    const key = readFileSync(`${identityFile}.pub`, "utf8").trim();
    const stranger = s.ground.key("stranger").accessKey;
    const keys = [key, `${key}\n${stranger}`, `command="id" ${stranger}`];
    const bought = await s.json<{ rightIds: string[] }>(
      s.bob,
      `buy --series ${seriesId} --from +1h --hours 1 --gpus 8 --price 3`,
    );
    const rights = [bought.rightIds[0]!];
    for (const ahead of [2, 3])
      rights.push(
        (await s.json<typeof bought>(s.bob, `buy --series ${seriesId} --from +${ahead}h --hours 1 --gpus 8 --price 3`))
          .rightIds[0]!,
      );
    const lines = () => readFileSync(s.ground.at("data/authorized_keys"), "utf8");
    const before = lines();
    for (const at of [2, 1, 0]) await send(s.marketOf(s.bob).allocate(rights[at]!, 8, keys[at]!));
    await until("the copy is read", () => lines() !== before, told);
    expect(lines().replace(/expiry-time="\d+Z"/, "")).to.equal(before.replace(/expiry-time="\d+Z"/, ""));
    expect(await lineOf(s.alice, id)).to.equal(ssh);
  });

  it("a restart of the provider disturbs no buyer, even without its data; a stop in between is carried out", async () => {
    const { id, ssh } = await rent(s.alice);
    const { child, ended } = await openSession(ssh, "touch kept; sleep 600");
    provider.child.kill("SIGKILL");
    await provider.stop();
    rmSync(s.ground.at("data"), { recursive: true });
    startProvider();
    expect((await shell(`${await lineOf(s.alice, id)} ls`)).out).to.equal("kept\n");
    expect(child.exitCode).to.equal(null);
    expect((await provider.stop()).code).to.equal(0);
    writeFileSync(s.ground.at("data/market"), "0xother on chain 1");
    expect((await startProvider().ended).said).to.contain("belongs to the market 0xother");
    rmSync(s.ground.at("data/market"));
    await s.json(s.alice, `stop --allocation ${id}`);
    startProvider();
    expect(await ended).to.equal(255);
  });

  it("after a failed wipe nobody gets in; the provider waives the fee but sells on, and watch complains", async () => {
    const first = await rent(s.alice);
    writeFileSync(s.ground.at("broken"), "");
    await s.json(s.alice, `stop --allocation ${first.id}`);
    await until(
      "the alert",
      () => alerts().includes("gpu-1: wipe failed: rackbond-hook: the GPUs were not reset"),
      told,
    );
    const status = await runHere(s.folder, {}, ["provider", "status", "--config", "provider.json"]);
    expect([status.code, /^gpu-1 +wiping +wipe failed/m.test(status.out)]).to.deep.equal([1, true]);

    const before = await s.coin.balanceOf(s.bob);
    const { id, waits } = await pay(s.bob, "--hours 3");
    expect(waits).to.contain("no login works yet");
    const watch = s.start(s.bob, ["compute", "watch", "--api", s.apiUrl, "--allocation", id, "--every", "1"]);
    await until("the provider knows the key", () => globSync(s.ground.at("data/tickets/*")).length === 1, told);
    await s.nextHour();
    await s.wait(310);
    await until("the fee is waived", () => alerts().includes(`sent: waive the fee, because allocation ${id}`), told);
    expect((await s.marketOf(s.bob).saleOf(seriesId)).isPaused).to.equal(false);
    await until(
      "a failed login",
      () => watch.printed.said.includes("the host is not open yet"),
      () => watch.printed.said,
    );
    await s.wait(610);
    await until(
      "the complaint",
      () => watch.printed.said.includes("stopped with a complaint"),
      () => watch.printed.said,
    );
    await watch.stop();
    // Only the hour that had begun is paid.
    expect(before - (await s.coin.balanceOf(s.bob))).to.equal(16n * USD);
    expect(s.ground.accounts()).to.deep.equal([]);
    rmSync(s.ground.at("broken"));
    await provider.stop(); // it would wait half a minute before the next wipe
    startProvider();
  });

  it("a buyer's own slow wipe waives no fee; an open that fails waives it and pauses sales", async () => {
    const first = await rent(s.alice, "--hours 1");
    writeFileSync(s.ground.at("broken"), "");
    await s.json(s.alice, `stop --allocation ${first.id}`);
    await reached("wiping");
    const { id } = await pay(s.alice, "--hours 2");
    await until("the provider knows the key", () => globSync(s.ground.at("data/tickets/*")).length === 1, told);
    await s.nextHour();
    await s.wait(310);
    await sleep(2_000);
    expect(alerts()).not.to.contain(`allocation ${id} was not let in`);

    const settings = readFileSync(s.ground.at("host.conf"), "utf8");
    writeFileSync(s.ground.at("host.conf"), `${settings}ADDRESS=\n`);
    rmSync(s.ground.at("broken"));
    await until("the failed open", () => alerts().includes("open failed"), told);
    await until(
      "the waiver",
      async () => {
        await s.wait(310);
        await sleep(1_200);
        return alerts().includes(`sent: waive the fee, because allocation ${id}`);
      },
      told,
    );
    expect((await s.marketOf(s.bob).saleOf(seriesId)).isPaused).to.equal(true);
    writeFileSync(s.ground.at("host.conf"), settings);
    await s.json(s.operator, `resume --series ${seriesId}`);
  });

  it("watch proves an outage and stays, and complains after two hours of a lockout", async () => {
    const { id } = await rent(s.alice, "--hours 6");
    await s.nextHour();
    const watch = s.start(s.alice, [
      "compute",
      "watch",
      "--api",
      s.apiUrl,
      "--every",
      "1",
      "--json",
      "--state",
      "own.json",
      "--allocation",
      id,
    ]);
    const said = (text: string) =>
      until(
        text,
        () => watch.printed.said.includes(text),
        () => watch.printed.said,
      );
    await said("logged in");
    // The connection that watch holds outlasts a bastion that takes no more logins.
    await setBastion(`${s.ground.key("stranger").file}.pub`);
    const ssh = await lineOf(s.alice, id);
    await until("the lockout", async () => {
      await shell(ssh.replace(/^ssh/, "ssh -O exit"));
      return watch.printed.said.includes("its host key is not the pinned one");
    });

    const stem = globSync(join(s.variablesOf(s.alice).HOME, `.rackbond/ssh/*/${id}.conf`))[0]!.replace(/\.conf$/, "");
    const failed = (hourCount: number) =>
      until(
        "failed hours",
        () => Object.keys(readLogins(stem).failedGpuSec).length >= hourCount,
        () => watch.printed.said,
      );
    await s.nextHour({ isDown: true });
    await said(`proved ${8 * 3600} missing GPU-seconds`);
    await until("the seller's alert", () => alerts().includes(`devices of allocation ${id} were missing`), told);
    await s.nextHour();
    await s.wait(1_800);
    await failed(3);
    expect(watch.printed.said).not.to.contain("complaint");
    await s.nextHour();
    await s.wait(1_800);
    await said("stopped with a complaint: two hours");
    await s.nextHour();
    const { code, out } = await watch.ended;
    expect([code, (JSON.parse(out) as { complaints: string[] }).complaints]).to.deep.equal([1, [id]]);
    expect(await s.marketOf(s.alice).burnedAssets(1)).to.equal(16n * USD);
    await setBastion();
  });

  it("rent pays nothing to a seller whose bastion has another host key, or is an attack", async () => {
    const before = await s.coin.balanceOf(s.alice);
    const refusal = async () => (await s.compute(s.alice, `rent --series ${seriesId} --hours 1 --price 3`)).said;
    await setBastion(`${s.ground.key("stranger").file}.pub`);
    expect(await refusal()).to.contain("its host key is not the pinned one. Nothing was paid");
    const endpoint = `-oProxyCommand=touch ${s.ground.at("attacked")}\x1b[2J`;
    await send(
      s.marketOf(s.operator).setBastion(seriesId, { endpoint, hostKey: s.ground.bastion.hostKey, daemon: s.daemon }),
    );
    expect(await refusal()).to.match(/^rackbond: the bastion of series \w+ is malformed; its seller must mend it\n$/);
    expect(await s.coin.balanceOf(s.alice)).to.equal(before);
    await setBastion();
  });

  it("the demo's bastion greets a buyer and gives no shell; it does not start for root", async () => {
    expect(await startDemoBastion()).to.deep.equal({ why: "The demo lets nobody log in as root." });
    const demo = (await startDemoBastion(s.ground.bastion.user)) as DemoBastion;
    try {
      demo.serve(s, [{ name: "demo", lot: 1, firstDevice: 0, gpus: 8 }]);
      writeFileSync(s.ground.at("demo.pub"), demo.hostKey);
      await setBastion(s.ground.at("demo.pub"), demo.address);
      const { hosts } = await s.json<Rented>(s.alice, `rent --series ${seriesId} --hours 1 --price 3`);
      expect((await shell(`${hosts[0]!.ssh!} id`)).out).to.equal(`${GREETING}\n`);
    } finally {
      await demo.stop();
      await setBastion();
    }
  });
});
