import { expect } from "chai";
import { FeeData, parseEther, toBeHex } from "ethers";

import { gasFinding, payableHourCount, readGasCosts } from "../../../server/chain/gasRunway.ts";
import { watchGas } from "../../../server/chain/gasWatch.ts";

const GWEI = 10n ** 9n;
const MINUTE_MS = 60_000;
import { FEES_ABI } from "../../../server/protocol/dataFee.ts";

describe("a gas key", () => {
  const costs = { priceWei: GWEI, offerWei: 2n * GWEI, byteWei: 0n, lotCount: 1n };

  it("lasts no longer than by the manual's monthly gas, and not much shorter", () => {
    // "A month's cost" in docs/guide/running/networks.md, under Amsterdam: lots, and million gas in 730 hours.
    for (const [lotCount, oracle, keeper] of [
      [1n, 139n, 62n],
      [10n, 182n, 260n],
      [100n, 1_248n, 2_163n],
    ] as const)
      for (const [duty, millions] of [["oracle", oracle] as const, ["keeper", keeper] as const])
        expect(payableHourCount(millions * 10n ** 6n * GWEI, duty, { ...costs, lotCount })).to.be.within(500, 730);
  });

  it("pays for no hour if it cannot offer a transaction's limit, and for a year at most", () => {
    expect(payableHourCount(800_000n * GWEI, "oracle", costs)).to.equal(0);
    expect(payableHourCount(0n, "keeper", { ...costs, priceWei: 0n, offerWei: 0n })).to.equal(8_760);
  });

  it("also pays the fee for its data, on a chain that asks one", async () => {
    const getFeeData = () => Promise.resolve(new FeeData(GWEI / 200n, GWEI / 100n, 0n));
    const hoursWith = async (answer: string) => {
      const { selector } = FEES_ABI.getFunction("getL1Fee")!;
      const call = ({ data }: { data?: string | null }) => Promise.resolve(data!.startsWith(selector) ? answer : "0x");
      const priced = await readGasCosts({ getFeeData, call });
      return payableHourCount(parseEther("0.005"), "oracle", priced);
    };
    expect([await hoursWith("0x"), await hoursWith(toBeHex(10_240n * GWEI, 32))]).to.deep.equal([5_230, 369]);
  });

  it("is low below three days, and critical below one", () => {
    const stateAt = (hourCount: number) => gasFinding("it", { address: "0x1", balanceWei: 1n, hourCount }).state;
    expect([72, 71, 24, 23].map(stateAt)).to.deep.equal(["ok", "warn", "warn", "fail"]);
  });

  describe("that is watched", () => {
    const watching = (balanceWei: bigint | undefined) => {
      const node = { balanceWei, readCount: 0, pricedCount: 0, nowMs: 0, lines: [] as string[] };
      const gas = watchGas({
        provider: {
          getFeeData: () => Promise.resolve(new FeeData(GWEI, 2n * GWEI, 0n)).finally(() => node.pricedCount++),
          call: () => Promise.resolve("0x"),
          getBalance() {
            node.readCount++;
            return node.balanceWei === undefined ? Promise.reject(new Error("away")) : Promise.resolve(node.balanceWei);
          },
        },
        registry: { lotCount: () => Promise.resolve(0n) },
        address: "0x1",
        duty: "oracle",
        log: (line) => node.lines.push(line),
        nowMs: () => node.nowMs,
      });
      const pass = async (minuteCount: number) => {
        for (const endMs = node.nowMs + minuteCount * MINUTE_MS; node.nowMs < endMs; node.nowMs += 30_000)
          await gas.look();
      };
      return { node, gas, pass };
    };

    it("is read once an hour, and soon after it has sent", async () => {
      const { node, gas, pass } = watching(parseEther("1"));
      await pass(121);
      expect([node.readCount, node.pricedCount, node.lines]).to.deep.equal([3, 3, []]);
      node.balanceWei = parseEther("0.01");
      await gas.look(true);
      await pass(10);
      expect([node.readCount, node.lines]).to.deep.equal([
        4,
        ["the gas key can pay for about 47 more hours. Send ETH to 0x1"],
      ]);
    });

    it("is logged once an hour while it is empty, and is seen to be funded within a minute", async () => {
      const { node, gas, pass } = watching(0n);
      await pass(90);
      expect([node.pricedCount, node.lines.length]).to.deep.equal([2, 2]);
      node.balanceWei = parseEther("1");
      await pass(1);
      expect(gas.runway()?.hourCount).to.be.above(72);
    });

    it("is unknown while the node does not answer", async () => {
      const { node, gas, pass } = watching(parseEther("1"));
      await pass(60);
      node.balanceWei = undefined;
      await pass(10);
      expect([gas.runway(), node.lines]).to.deep.equal([
        undefined,
        ["the balance of the gas key cannot be read: away"],
      ]);
    });
  });
});
