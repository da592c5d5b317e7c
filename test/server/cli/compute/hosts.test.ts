import { spawnSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id, type Wallet } from "ethers";

import { RENT } from "../../../../server/actions/compute/renting.ts";
import { planFromTexts } from "../../../../server/actions/fields.ts";
import { unitOf } from "../../../../server/actions/stablecoin/wallet.ts";
import { followBook } from "../../../../server/chain/computeBook.ts";
import { audit } from "../../../../server/cli/audit/command.ts";
import { allocationIn } from "../../../../server/protocol/compute/allocations.ts";
import { rightName } from "../../../../server/protocol/compute/book.ts";
import { send } from "../../../../server/protocol/contracts.ts";
import { needs } from "../../../needs.ts";
import { runHere } from "../../../worlds/commands.ts";
import { FREE, USD, hour, outage, startMarket, type MarketStage } from "../../../worlds/market.ts";
import { SSH_KEY } from "./keys.ts";

// The verbs of hosted series, as far as they need no sshd.

describe("rackbond compute, with hosts", () => {
  let s: MarketStage;
  let restore: () => Promise<void>;
  let seriesId: bigint;
  const offer = "offer --lot 3 --from 2026-01-01 --days 2 --price 2 --step 0";
  const bastion = "--bastion bastion.example:2222 --host-key key.pub";

  /** What a command prints, or its error. */
  async function run(line: string, by: Wallet): Promise<string> {
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: s.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
    };
    const { code, out, said } = await runHere(s.folder, { ...variables, HOME: s.folder }, [
      "compute",
      ...line.split(" "),
    ]);
    return code === 0 ? out : `refused: ${said}`;
  }

  /** Gives Alice allocation 1: one host from the second hour on. */
  async function allocate(untilIndex: number): Promise<void> {
    await send(s.marketOf(s.alice).allocate(await s.buy(s.alice, seriesId, 1, untilIndex, 4), 4, SSH_KEY));
  }

  before(async () => {
    s = await startMarket();
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(s.deployment));
    writeFileSync(join(s.folder, "key.pub"), SSH_KEY);
    writeFileSync(join(s.folder, "key"), ["-----BEGIN OPENSSH", "PRIVATE KEY-----\n"].join(" "));
    const offered = await run(
      `${offer} ${bastion} --gpus-per-host 4 --buyers ${s.alice.address} --json`,
      s.cast.operator,
    );
    seriesId = BigInt((JSON.parse(offered) as { seriesId: string }).seriesId);
    await s.reach(hour(0));
    restore = await s.mark();
  });
  afterEach(() => restore());
  after(() => s.stop());

  it("offers nothing with half a bastion, a private key or a part of a host", async () => {
    const cases = {
      "--gpus-per-host 4": "needs both --bastion and --host-key",
      "--bastion a --host-key key": "not a public SSH host key",
      "--bastion a;b --host-key key.pub": "Write the bastion like",
      [`${bastion} --gpus 6`]: "Choose a multiple of 8 GPUs, not 6",
    };
    for (const [flags, words] of Object.entries(cases))
      expect(await run(`${offer.replace("01-01", "01-05")} ${flags}`, s.cast.operator)).to.contain(words);
  });

  it("tells the seller that a booking does not bind its buyer", async () => {
    expect(await run(`${offer.replace("01-01", "01-05")} --dry-run`, s.cast.operator)).to.match(
      /does not bind its buyer.*the hours begun and one more/s,
    );
  });

  it("audits the fee of a tenth in a deployment that has the mark of 0.4.0", async () => {
    const { provider, rpcUrl } = s;
    const deployment = { ...s.deployment, addresses: { ...s.deployment.addresses, vault: s.bob.address } };
    await allocate(31);
    await send(s.marketOf(s.alice).stop(1, true));
    const request = { deployment, rpcUrl, sources: [], isPrivateAllowed: false, maxDifferences: 9, onProgress() {} };
    expect((await audit(request)).differences).to.deep.equal([]);

    const { facilities } = deployment.addresses;
    const mark = id("Permit_Missing(address,uint64)").slice(2, 10);
    await provider.send("hardhat_setCode", [
      facilities,
      (await provider.getCode(facilities)).replaceAll(mark, "00000000"),
    ]);
    // The market itself is today's, so the audit expects three hours where it took one.
    expect((await audit(request)).differences.flatMap(Object.values).join()).to.contain(String(24n * USD));
  });

  it("says that sales stop after three days without a report", async () => {
    const laterId = await s.issue({ lotId: FREE, fromAt: hour(48), untilAt: hour(96) });
    await s.report(1);
    await s.reach(hour(74));
    expect(await run(`buy --series ${laterId} --hours 1 --price 2`, s.alice)).to.contain(
      "The oracles have reported no hour since 2026-01-01",
    );
  });

  it("shows what the seller states of its hosts, and quotes no term of an auction", async () => {
    const state = (flags: string) =>
      run(`bastion --series ${seriesId} ${bastion} --daemon ${s.bob.address} ${flags}`, s.cast.operator);
    expect(await state("--memory 512")).to.contain('like "2 TB"');
    await state("--memory 2TB --cuda 12.4");
    await state("--cuda 12.8");
    expect(await run("list", s.alice)).to.match(/as stated by its seller:\n.*CUDA\n.* 2TB +12\.8\n/);
    const quote = `quote --series ${seriesId} --hours 1 --gpus 4`;
    expect(await run(quote, s.alice))
      .to.contain("as stated by the seller: Memory 2TB · CUDA 12.8")
      .and.not.match(/penalty|refund cap/);
    expect(await run(`${quote} --json`, s.alice)).to.contain("penaltyBps");
  });

  it("rents the host of a demo without sshd, and says that it is simulated", async function () {
    needs(this, spawnSync("ssh", ["-V"]).error === undefined, "install Debian's openssh-client");
    await run(
      `bastion --series ${seriesId} --bastion bastion.invalid --host-key key.pub --daemon ${s.bob.address}`,
      s.cast.operator,
    );
    expect(await run(`rent --series ${seriesId} --hours 1 --price 2`, s.alice)).to.contain(
      "is paid, but the host is simulated",
    );
    expect(await run("ssh --allocation 1", s.alice)).to.contain("the host is simulated");
  });

  it("sells only to the list of buyers, which the operator changes", async () => {
    const simulated = `--bastion bastion.invalid --host-key key.pub --daemon ${s.bob.address}`;
    await run(`bastion --series ${seriesId} ${simulated}`, s.cast.operator);
    const buy = () => run(`buy --series ${seriesId} --hours 1 --gpus 4 --price 2`, s.bob);
    expect(await buy()).to.contain("is not on this series' list of buyers");
    await run(`buyers --series ${seriesId} --add ${s.bob.address}`, s.cast.operator);
    expect(await buy()).to.contain("sent in");
    await run(`buyers --series ${seriesId} --remove ${s.bob.address}`, s.cast.operator);
    expect(await buy()).to.contain("is not on this series' list of buyers");
  });

  it("rents host by host, and not from an hour that could begin before they are allocated", async () => {
    const { provider, deployment, contracts } = s;
    const context = {
      provider,
      deployment,
      contracts,
      account: s.alice.address,
      asset: await unitOf(s, deployment.addresses.asset),
    };
    const plan = (texts = {}) =>
      planFromTexts(RENT, context, {
        series: String(seriesId),
        hours: "1",
        gpus: "8",
        price: "2",
        key: SSH_KEY,
        ...texts,
      });
    const firstAt = async () => ((await plan()).preview as { purchases: { fromAt: bigint }[] }).purchases[0]!.fromAt;
    expect([(await plan()).steps.length, await firstAt()]).to.deep.equal([3, BigInt(hour(1))]);
    await s.reach(hour(1) - 70);
    expect(await firstAt()).to.equal(BigInt(hour(2)));
    expect(await plan({ from: "now" }).catch(String)).to.contain("Compute_HourTooNear");
  });

  it("extends with a right that is held, and buys nothing for another account or in the last minute", async () => {
    await allocate(2);
    const right = rightName(await s.buy(s.alice, seriesId, 2, 4, 4));
    expect(await run(`extend --allocation 1 --right ${right}`, s.alice)).to.contain("allocation: 2\n");
    const blockNumber = await s.provider.getBlockNumber();
    expect(await run("extend --allocation 1 --hours 1", s.bob)).to.contain(`Only ${s.alice.address} may do this`);
    expect(await s.provider.getBlockNumber()).to.equal(blockNumber);
    await s.reach(hour(4) - 30);
    expect(await run("extend --allocation 1 --hours 1", s.alice)).to.contain("Compute_TooLate");
  });

  it("buys no extension of a host while it is marked as out of service", async () => {
    await allocate(2);
    const mark = (verb: string, first = 0) =>
      run(`${verb} --series ${seriesId} --first-device ${first} --gpus 4`, s.cast.operator);
    expect(await mark("mark", 1)).to.contain("Name whole hosts");
    await mark("mark");
    const blockNumber = await s.provider.getBlockNumber();
    expect(await run("extend --allocation 1 --hours 1", s.alice)).to.contain("Compute_OutOfService");
    expect(await s.provider.getBlockNumber()).to.equal(blockNumber);
    await mark("unmark");
    expect(await run("extend --allocation 1 --hours 1", s.alice)).to.contain("allocation: 2\n");
  });

  it("shows a stopped allocation until its earlier hours are refunded", async () => {
    await allocate(12);
    await s.report(2, outage(FREE, { 1: 2n }));
    expect(await run("stop --allocation 1", s.alice)).to.match(/^refund: 64 \w+\nfee: 8 /m);
    const shown = async () =>
      JSON.parse(await run("positions --json", s.alice)) as { allocations: object[]; rights: object[] };
    expect((await shown()).allocations[0]).to.include({ untilAt: String(hour(3)), isStopped: true });
    await s.report(24, outage(FREE, { 2: 2n }));
    await s.reach(hour(24 * 5));
    const keyless = `--as ${s.alice.address} --safe-file settle.json`;
    expect(await run(`settle --series ${seriesId} ${keyless}`, s.alice), "another round").to.equal("refused: ");
    expect(existsSync(join(s.folder, "settle.json"))).to.equal(true);
    await run(`settle --series ${seriesId}`, s.alice);
    const before = await s.coinOf(s.alice).balanceOf(s.alice);
    expect(await run("refund --json", s.alice)).to.contain(`"totalAssets":"${8n * USD}"`);
    expect((await s.coinOf(s.alice).balanceOf(s.alice)) - before).to.equal(8n * USD);
    expect(await shown()).to.deep.include({ allocations: [], rights: [] });
  });

  it("follows only confirmed blocks, and forgets an allocation that a re-org has removed", async () => {
    const read = followBook(s.provider, s.deployment, 2);
    const isKnown = async () => {
      const market = await read();
      return market && allocationIn(market.book, 1n) !== undefined;
    };
    await allocate(2);
    expect(await isKnown()).to.equal(false);
    await s.provider.send("evm_mine", []);
    expect(await isKnown()).to.equal(true);
    await restore();
    expect(await isKnown(), "a node that is behind").to.equal(undefined);
    for (let count = 0; count < 4; count++) await s.provider.send("evm_mine", []);
    expect(await isKnown()).to.equal(false);
  });
});
