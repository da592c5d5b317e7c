import { once } from "node:events";
import {
  appendFileSync,
  chmodSync,
  existsSync,
  globSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";
import { ZeroHash, type Wallet } from "ethers";

import { freshIdentity, kept } from "../../../server/cli/compute/identities.ts";
import { SIGNALS } from "../../../server/protocol/compute/signals.ts";
import { GREETING, startDemoBastion, type DemoBastion } from "../../../server/provider/demo.ts";
import { unfinishedIn } from "../../../server/protocol/compute/allocations.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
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
    const ready = SIGNALS.ready(BigInt(seriesId));
    await until(
      "the series is ready",
      () => readFileSync(s.ground.at("data/authorized_keys"), "utf8").includes(ready),
      told,
    );
    const { hosts, identityFile } = await s.json<Rented>(by, `rent --series ${seriesId} --price 3 --wait 0 ${flags}`);
    return { id: hosts[0]!.allocationId, waits: hosts[0]!.waits, identityFile };
  }

  /** Pays whatever the bastion says. Returns the allocation. */
  async function payUnchecked(by: Wallet, hourCount: number) {
    const folder = `${s.variablesOf(by).HOME}/.rackbond/ssh`;
    const { file } = kept({ folder }, await freshIdentity(mkdtempSync(s.ground.at("key-"))));
    const { rightIds } = await s.json<{ rightIds: string[] }>(
      by,
      `buy --series ${seriesId} --hours ${hourCount} --gpus 8 --price 3 --accept-provider-down`,
    );
    return (await s.json<{ allocationId: string }>(by, `use --right ${rightIds[0]!} --key ${file}.pub`)).allocationId;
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

  function startWatch(by: Wallet, id: string, flags = "") {
    const line = `compute watch --api ${s.apiUrl} --every 1 --json --allocation ${id} ${flags}`;
    const watch = s.start(by, line.trim().split(" "));
    const said = (text: string) =>
      until(
        text,
        () => watch.printed.said.includes(text),
        () => watch.printed.said,
      );
    /** Waits until a check begins, which shows in that it mends its ssh configuration. */
    const checked = async () => {
      const files = () => globSync(`${s.variablesOf(by).HOME}/.rackbond/ssh/*/*-bastion.conf`);
      for (const file of files()) appendFileSync(file, "#");
      const isMended = (file: string) => !readFileSync(file, "utf8").endsWith("#");
      await until("a check", () => files().some(isMended) || watch.printed.said.includes("complaint"));
    };
    /** Lets time pass in steps of 200 s, each of which the watch sees. */
    const sees = async (sec: number) => {
      for (let passedSec = 0; passedSec < sec; passedSec += 200) {
        await s.wait(200);
        await checked(); // this one may have read the chain before
        await checked();
      }
    };
    return { ...watch, said, sees };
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
    expect(await shell(`${next.ssh} 'ls; ls ..'`)).to.deep.equal({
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
    await until("the devices are named", () => told().includes(`name the GPUs of allocation ${next.id}`), told);
    expect((await shell(`${await lineOf(s.alice, String(Number(id) + 1))} ls`)).out).to.equal("kept\n");
    expect(child.exitCode).to.equal(null);
    expect((await s.compute(s.bob, `ssh --allocation ${next.id}`)).said).to.contain("the host is not open yet");
    expect((await s.compute(s.alice, `extend --allocation ${id} --hours 1`)).said).to.contain("Compute_DevicesTaken");
    await s.nextHour();
    expect(await ended).to.equal(255);
    expect(await shell(`${await lineOf(s.bob, next.id)} ls`)).to.deep.equal({ out: "", fault: undefined });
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
    const lines = () =>
      readFileSync(s.ground.at("data/authorized_keys"), "utf8").replace(/^.*command="false".*\n/gm, "");
    const before = lines();
    for (const at of [2, 1, 0]) await send(s.marketOf(s.bob).allocate(rights[at]!, 8, keys[at]!));
    await until("the copy is read", () => lines() !== before, told);
    expect(lines().replace(/expiry-time="\d+Z?"/g, "")).to.equal(before.replace(/expiry-time="\d+Z?"/g, ""));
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

  it("a provider that starts while its node is silent renews the lease, and leaves the bastion open", async () => {
    const { ssh } = await rent(s.alice);
    await provider.stop();
    const node = createServer((socket) => socket.on("error", () => undefined).resume()).listen(0, "127.0.0.1");
    await once(node, "listening");
    const lease = s.ground.at("state/lock");
    utimesSync(lease, 0, 0);
    const url = `http://127.0.0.1:${(node.address() as AddressInfo).port}`;
    provider = s.start(s.daemon, ["provider", "--config", "provider.json"], { RACKBOND_RPC_URL: url });
    try {
      await until("a new lease", () => statSync(lease).mtimeMs > 0, told);
      expect((await shell(`${ssh} true`)).fault).to.equal(undefined);
    } finally {
      provider.child.kill("SIGKILL");
      await provider.stop();
      node.close();
      startProvider();
    }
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
    const id = await payUnchecked(s.bob, 3);
    const watch = startWatch(s.bob, id);
    await until("the provider knows the key", () => globSync(s.ground.at("data/tickets/*")).length === 1, told);
    await s.nextHour();
    await watch.said("the host is not open yet");
    await watch.sees(400);
    await until("the fee is waived", () => alerts().includes(`sent: waive the fee of allocation ${id}`), told);
    expect((await s.marketOf(s.bob).saleOf(seriesId)).isPaused).to.equal(false);
    await watch.sees(200);
    await watch.said("stopped with a complaint");
    await watch.stop();
    // Only the hour that had begun is paid.
    expect(before - (await s.coin.balanceOf(s.bob))).to.equal(16n * USD);
    expect(s.ground.accounts()).to.deep.equal([]);
    rmSync(s.ground.at("broken"));
    await provider.stop(); // it would wait half a minute before the next wipe
    startProvider();
  });

  it("a buyer's own slow wipe waives no fee, and watch burns none; an open that fails waives it and pauses sales", async () => {
    const first = await rent(s.alice, "--hours 1");
    writeFileSync(s.ground.at("broken"), "");
    await s.json(s.alice, `stop --allocation ${first.id}`);
    await reached("wiping");
    const id = await payUnchecked(s.alice, 2);
    const watch = startWatch(s.alice, id, "--state slow.json");
    await until("the provider knows the key", () => globSync(s.ground.at("data/tickets/*")).length === 1, told);
    await s.nextHour();
    await watch.said("the host is not open yet");
    await watch.sees(600);
    expect((await watch.stop()).said).to.contain("a stop refunds nothing, so that is left to you");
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
        return alerts().includes(`sent: waive the fee of allocation ${id}`);
      },
      told,
    );
    expect((await s.marketOf(s.bob).saleOf(seriesId)).isPaused).to.equal(true);
    writeFileSync(s.ground.at("host.conf"), settings);
    await s.json(s.operator, `resume --series ${seriesId}`);
  });

  it("watch proves an outage and alerts; it stops a host that has worked only if asked, also across an extension", async () => {
    const { id, identityFile } = await rent(s.alice, "--hours 2");
    await s.json(s.alice, `extend --allocation ${id} --hours 4`);
    await s.nextHour();
    writeFileSync(s.ground.at("tell"), `#!/bin/sh\ncat >>${s.ground.at("alerts")}\n`, { mode: 0o755 });
    await setBastion(`${s.ground.key("stranger").file}.pub`);
    const usual = startWatch(s.alice, id, `--state usual.json --alert ${s.ground.at("tell")}`);
    await until("the buyer's alert", () => alerts().includes(`allocation ${id}: ALERT: no login`));
    await usual.sees(600);
    await s.nextHour({ isDown: true });
    await usual.said(`proved ${8 * 3600} missing GPU-seconds`);
    await until("the seller's alert", () => alerts().includes(`GPUs of allocation ${id} were missing`), told);
    expect((await usual.stop()).said).not.to.contain("complaint");

    // ssh refuses a key that has the usual mode of a copied file. That time does not count.
    chmodSync(identityFile, 0o644);
    const watch = startWatch(s.alice, id, "--state own.json --stop-and-delete-after 10");
    await watch.said("cannot be used");
    await s.wait(3_300 - ((await s.nowAt()) % 3_600));
    await sleep(1_500);
    expect(watch.printed.said).not.to.contain("no login");
    chmodSync(identityFile, 0o600);
    await watch.said("its host key is not the pinned one");
    await watch.sees(600);
    await watch.said("stopped with a complaint: no login for 10 minutes");
    await s.nextHour();
    const { code, out } = await watch.ended;
    expect([code, (JSON.parse(out) as { complaints: string[] }).complaints]).to.deep.equal([
      1,
      [String(Number(id) + 1)],
    ]);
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
      await until(
        "the demo's check",
        async () => (await s.compute(s.alice, `rent --series ${seriesId} --hours 1 --price 3 --dry-run`)).code === 0,
      );
      const { hosts } = await s.json<Rented>(s.alice, `rent --series ${seriesId} --hours 1 --price 3`);
      expect((await shell(`${hosts[0]!.ssh!} id`)).out).to.equal(`${GREETING}\n`);
    } finally {
      await demo.stop();
      await setBastion();
    }
  });

  // Mocha runs a nested suite after the tests beside it, which need the series.
  describe("at the early end of the series", () => {
    it("after a void the buyer fetches its files, also through a restart; the end of the grace wipes them", async () => {
      const { registry } = contractsAt(s.deployment.addresses, s.operator.connect(s.provider));
      const { id, ssh } = await rent(s.alice, "--hours 2");
      await shell(`${ssh} touch kept`);
      await s.nextHour();
      const siteId = await registry.registerSite.staticCall("0x4e5a", ZeroHash);
      await send(registry.registerSite("0x4e5a", ZeroHash));
      await send(registry.moveLot(1, siteId));
      await send(s.marketOf(s.bob).declareVoid(seriesId));
      await provider.stop();
      rmSync(s.ground.at("data"), { recursive: true });
      await s.nextHour();
      startProvider();
      expect((await shell(`${await lineOf(s.alice, id)} ls`)).out).to.equal("kept\n");
      await s.nextHour();
      await reached("wiped");
    });
  });
});
