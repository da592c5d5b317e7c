import type { HardhatEthers } from "@nomicfoundation/hardhat-ethers/types";
import { expect } from "chai";
import { HDNodeWallet, WeiPerEther, toQuantity } from "ethers";

import type { Fork } from "../../scripts/rehearse/geth.ts";
import { openClosing } from "../../server/base/closing.ts";
import { INTERFACES } from "../../server/protocol/contracts.ts";
import { EPOCH_SEC } from "../../server/protocol/units.ts";
import { dearestWorld } from "../contracts/dearestWorld.ts";
import { NO_TERMS, USD } from "../contracts/facilityWorld.ts";
import { letLots, listedLoan, withSuccessor } from "../contracts/letLotsWorld.ts";
import { FORKS, expectStated, startMeasuring } from "./measuring.ts";

// The worlds of the contracts' tests are built on Hardhat's chain, and Geth then gets the same transactions. The keys,
// nonces and chain id are the same, so addresses and signed terms are too.

const HARDHAT = HDNodeWallet.fromPhrase(`${"test ".repeat(11)}junk`, "", "m/44'/60'/0'/0");
const WALLETS = Array.from({ length: 20 }, (_, index) => HARDHAT.deriveChild(index));

interface Block {
  readonly timestamp: string;
  readonly transactions: { from: string; to: string | null; input: string; nonce: string }[];
}

describe("The gas of a large deal on Geth", () => {
  const closing = openClosing();
  afterEach(() => closing.close());

  /** Repeats a world, an hour to a block. `lastGas` has the gas of each function's last call, by its selector. */
  async function replay({ provider }: HardhatEthers, fork: Fork) {
    const node = await startMeasuring({ fork, chainId: 31_337, genesisAt: 1, blockGas: 4e9 }, closing);
    const addresses = WALLETS.map(({ address }) => address.toLowerCase());
    await node.geth.fund(addresses, 100n * WeiPerEther);
    const lastGas = new Map<string, number | undefined>();
    const numbers = Array.from({ length: await provider.getBlockNumber() }, (_, index) => toQuantity(index + 1));
    const blocks = (await Promise.all(
      numbers.map((one) => provider.send("eth_getBlockByNumber", [one, true])),
    )) as Block[];
    for (const hour of Map.groupBy(blocks, ({ timestamp }) => BigInt(timestamp) / EPOCH_SEC).values()) {
      const sent = hour.flatMap(({ transactions }) => transactions);
      const raws = sent.map(({ from, to, input, nonce }) =>
        node.signed(WALLETS[addresses.indexOf(from)]!, { to, data: input }, Number(nonce)),
      );
      const gas = await node.blockOf(raws, Number(hour.at(-1)!.timestamp));
      for (const [index, { input }] of sent.entries()) lastGas.set(input.slice(0, 10), gas[index]);
    }
    const expectLast = (row: string, { selector }: { selector: string }) =>
      expectStated(fork, row, lastGas.get(selector));
    return { ...node, expectLast };
  }

  /** Runs both forks side by side, and lets both end before their nodes are stopped. */
  async function underBoth(work: (fork: Fork) => Promise<void>) {
    const runs = FORKS.map(work);
    await Promise.allSettled(runs);
    await Promise.all(runs);
  }

  for (const lotCount of [1, 10, 50, 100])
    it(`is as stated for an appraisal and a payment date, with a lot count of ${lotCount}`, async () => {
      const { ethers, appraise } = await dearestWorld(lotCount);
      expect((await appraise()).isCounted).to.equal(true);
      await underBoth(async (fork) => {
        const { expectLast } = await replay(ethers, fork);
        expectLast(`appraisal | ${lotCount}`, INTERFACES.valuation.getFunction("appraise"));
        expectLast(`payment date | ${lotCount}`, INTERFACES.facility.getFunction("distribute"));
        if (lotCount === 1) expectLast("invoice | 1", INTERFACES.leases.getFunction("settle"));
      });
    });

  for (const lotCount of [50n, 100n])
    it(`is as stated for the creation and the payoff of ${lotCount} listed lots`, async () => {
      const w = await letLots(lotCount);
      await (await listedLoan(w)).connect(w.sponsor).payOff(5_000_000n * USD);
      await underBoth(async (fork) => {
        const { expectLast } = await replay(w.ethers, fork);
        expectLast(`creation | ${lotCount}`, INTERFACES.facilities.getFunction("createWithOwnership"));
        expectLast(`payoff | ${lotCount}`, INTERFACES.facility.getFunction("payOff"));
      });
    });

  for (const [kind, lotCount] of [
    ["rules and bonds", 40n],
    ["rules and bonds", 45n],
    ["rules and bonds", 50n],
    ["neither", 57n],
    ["neither", 58n],
    ["neither", 61n],
    ["neither", 62n],
  ] as const)
    it(`is as stated for refinancing ${lotCount} listed lots with ${kind}`, async () => {
      const w = await letLots(lotCount);
      const { facility, next } = await withSuccessor(w, {
        listings: w.listings,
        ...(kind === "neither" && { letting: NO_TERMS.letting }),
        ...(kind.endsWith("bonds") && { bonds: w.bonds }),
      });
      const call = await next.refinance.populateTransaction(facility, w.draws);
      const sponsor = WALLETS.find(({ address }) => address === w.sponsor.address)!;
      await underBoth(async (fork) => {
        const { gasOf } = await replay(w.ethers, fork);
        expectStated(fork, `refinancing with ${kind} | ${lotCount}`, await gasOf(sponsor, call));
      });
    });
});
