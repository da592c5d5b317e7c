import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { AbstractProvider, Transaction, getCreateAddress, parseEther } from "ethers";

import { askChain } from "../../scripts/chaos/pace.ts";
import { startGeth, type GethOptions } from "../../scripts/rehearse/geth.ts";
import { startProvider } from "../../scripts/rehearse/provider.ts";
import { openClosing } from "../../server/base/closing.ts";
import { connectChain } from "../../server/chain/provider.ts";
import { openRecord, readState } from "../../server/cli/deploy/state.ts";
import { until } from "../../world/until.ts";
import { runHere } from "../worlds/commands.ts";
import { DEPLOYER, deployArgs, facilityArgs, openDealLot } from "../worlds/deploying.ts";
import { writeKeystore } from "../worlds/keystores.ts";

const DEPLOY = deployArgs("--min-category", "Professional").map((word) => (word === "31337" ? "11155111" : word));

describe("deploying to Geth under Amsterdam", () => {
  const closing = openClosing();
  afterEach(() => closing.close());

  async function start(options: Partial<GethOptions> = {}, ether = "10") {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-geth-"));
    closing.add(() => rmSync(folder, { recursive: true, force: true }));
    const geth = await startGeth({ fork: "amsterdam", folder, ...options }, closing);
    await geth.fund([DEPLOYER.address], parseEther(ether));
    const front = await startProvider(geth);
    closing.add(() => front.close());
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: front.url,
      RACKBOND_GAS_KEY: writeKeystore(folder, DEPLOYER),
    };
    const run = (args: readonly string[], more = {}) => runHere(folder, { ...variables, ...more }, args);
    const gasOf = async (args: readonly string[]) => {
      const { code, out, said } = await run(args);
      expect(code, said).to.equal(0);
      return Number((JSON.parse(out) as { gasUnits: string }).gasUnits);
    };
    return { folder, geth, front, run, gasOf };
  }

  const refusals: [string, RegExp, Partial<GethOptions>, string, object][] = [
    ["a later step fits no block", /step facilities .* chain holds 60000000/, { blockGas: 60_000_000 }, "10", {}],
    ["a later call is above the gas cap", /step roles .* 5000000 gas/, { flags: ["--rpc.gascap=5000000"] }, "10", {}],
    [
      "a later step is above the fee cap",
      /step valuation .* fee cap/,
      {},
      "10",
      { RACKBOND_MAX_TX_FEE_GWEI: "50000000" },
    ],
    ["the balance pays only for the earlier prices", /has 0\.5 .* needs 1\./, {}, "0.5", {}],
  ];
  for (const [what, words, options, ether, variables] of refusals)
    it(`spends nothing if ${what}`, async () => {
      const { geth, run } = await start(options, ether);
      expect((await run(DEPLOY, variables)).said).to.match(words);
      expect(await askChain(geth.url, "eth_getTransactionCount", [DEPLOYER.address, "pending"])).to.equal("0x0");
    });

  it("finishes a system and a facility, for about the gas of their dry runs", async () => {
    const { folder, geth, front, gasOf } = await start();
    const plannedGas = await gasOf([...DEPLOY, "--dry-run"]);
    expect((await gasOf(DEPLOY)) / plannedGas).to.be.within(0.95, 1);
    const startOn = new Date(Date.now() + 60 * 86_400_000).toISOString().slice(0, 8) + "01";
    const provider = await connectChain(front.url, geth.chainId);
    closing.add(() => provider.destroy());
    await openDealLot(folder, provider, startOn);
    const facility = [...facilityArgs(folder, startOn), "--json", "--state", "own.json"];
    const facilityGas = await gasOf([...facility, "--dry-run"]);
    await gasOf(facility);
    const usedGas = readState(join(folder, "own.json"))!.steps.reduce((sum, step) => sum + Number(step.gasUnits), 0);
    expect(usedGas / facilityGas).to.be.within(0.8, 1);
  });

  for (const isReplaced of [false, true])
    it(`${isReplaced ? "repeats a replaced" : "keeps a mined"} step after the node has forgotten its hash`, async () => {
      const { folder, geth, run } = await start({ flags: ["--history.transactions=4"] });
      const { prototype } = AbstractProvider;
      const broadcast = Reflect.get(prototype, "broadcastTransaction");
      closing.add(() => void (prototype.broadcastTransaction = broadcast));
      const runUntil = async (nonce: number) => {
        prototype.broadcastTransaction = function (raw) {
          return Transaction.from(raw).nonce === nonce
            ? Promise.reject(new Error("killed"))
            : broadcast.call(this, raw);
        };
        expect((await run(DEPLOY)).said).to.contain("killed");
        return readState(join(folder, "rackbond-deployment.json"))!;
      };
      const { signed, openStep } = await runUntil(1);
      const { chainId, nonce, maxFeePerGas } = Transaction.from(signed[0]);
      const other = { type: 2, chainId, nonce, maxFeePerGas, to: DEPLOYER.address, gasLimit: 100_000 };
      const raw = isReplaced ? await DEPLOYER.signTransaction(other) : signed[0]!;
      await geth.mine(undefined, [raw]);
      await until(async () => {
        for (let count = 0; count < 10; count++) await geth.mine();
        // Geth keeps a hash that it was asked for until it restarts.
        await geth.stop();
        await geth.start();
        await geth.mine();
        return (await askChain(geth.url, "eth_getTransactionReceipt", [Transaction.from(raw).hash])) === null;
      }, "the hash is forgotten");
      const address = getCreateAddress({ from: DEPLOYER.address, nonce: isReplaced ? 2 : 1 });
      expect((await runUntil(3)).steps[1]).to.include({ name: openStep, address });
    });

  it("goes on from a rejected step, through a node that cannot estimate most contracts", async () => {
    // Geth rounds this fee cap to nothing in its message, so the first run cannot adapt to it.
    const { folder, geth, run, gasOf } = await start({ flags: ["--rpc.gascap=20000000", "--rpc.txfeecap=0.001"] });
    expect((await run(DEPLOY)).said).to.contain("exceeds the configured cap");
    expect((await run(DEPLOY)).said).to.contain("is cancelled, and had no effect");
    const file = join(folder, "rackbond-deployment.json");
    const state = readState(file)!;
    expect(state.steps).to.deep.equal([]);
    // Version 0.5.0 could store an offer of more than one ether.
    const { chainId, nonce, data, gasLimit } = Transaction.from(state.signed[0]);
    const dear = { chainId, nonce, data, gasLimit, maxFeePerGas: 10n ** 11n, maxPriorityFeePerGas: 10n ** 9n };
    openRecord(file, state).keep([await DEPLOYER.signTransaction(dear)]);
    await geth.stop();
    await geth.start(["--rpc.txfeecap=1"]);
    expect(await gasOf([...DEPLOY, "--dry-run"])).to.be.above(1_100_000_000);
    await gasOf(DEPLOY);
  });
});
