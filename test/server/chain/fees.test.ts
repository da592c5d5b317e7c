import { expect } from "chai";
import { FeeData, dataLength, makeError, toBeHex, type CallExceptionError } from "ethers";

import { codeOf } from "../../../server/base/failure.ts";
import { suggestFeeData } from "../../../server/chain/feeData.ts";
import { payableHourCount, readGasCosts } from "../../../server/chain/gasRunway.ts";
import { FEES_ABI, L1_FEES, NODE_INTERFACE } from "../../../server/protocol/dataFee.ts";
import { emptyMeter, packMeter } from "../../../server/protocol/telemetry/meter.ts";
import { hashFiling, meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { NOW, casesOf } from "../../worlds/scripted.ts";

describe("the price, the highest offer and the tip that a node suggests", () => {
  const answer = (wei: number | null) =>
    wei === null ? Promise.reject(new Error("no such method")) : Promise.resolve(toBeHex(wei));
  for (const [title, price, tip, baseFeePerGas, expected] of [
    ["leave room for twice the base fee", 107, 5, 100n, "107 205 5"],
    ["keep a tip of zero", 107, 0, 100n, "107 200 0"],
    ["take a missing tip from the price", 107, null, 100n, "107 207 7"],
    ["have no negative tip", 99, null, 100n, "99 200 0"],
    ["need no price beside a tip", null, 5, 100n, "null 205 5"],
    ["are refused without both", null, null, 100n, "Chain_Unreachable"],
    ["are only a price without a base fee", 107, 5, null, "107 null null"],
    ["are only a price if the base fee is zero", 107, 5, 0n, "107 null null"],
  ] as const)
    it(title, async () => {
      const suggested = suggestFeeData({
        price: answer(price),
        tip: answer(tip),
        block: Promise.resolve({ baseFeePerGas }),
      });
      const show = (fees: FeeData) => `${fees.gasPrice} ${fees.maxFeePerGas} ${fees.maxPriorityFeePerGas}`;
      expect(await suggested.then(show, codeOf)).to.equal(expected);
    });
});

describe("the costs of a gas key", () => {
  const getFeeData = () => Promise.resolve(new FeeData(1n));

  it("have the data fee of one byte, as the chain's contract names it", async () => {
    // The call has a selector and two words before the bytes.
    const call = ({ to, data }: { to?: unknown; data?: string | null }) =>
      Promise.resolve(to === L1_FEES ? toBeHex(3 * Math.max(0, dataLength(data!) - 68), 32) : "0x");
    expect((await readGasCosts({ getFeeData, call })).byteWei).to.equal(3n);
  });

  const reverted = makeError("execution reverted", "CALL_EXCEPTION", { data: "0x" } as CallExceptionError);
  const costsAt = async (address: string, answers: Record<string, number[]>, otherwise: Error = reverted) => {
    const call = ({ to, data }: { to?: unknown; data?: string | null }) => {
      if (to !== address) return Promise.resolve("0x");
      const { name } = FEES_ABI.parseTransaction({ data: data! })!;
      const answer = answers[name];
      return answer ? Promise.resolve(FEES_ABI.encodeFunctionResult(name, answer)) : Promise.reject(otherwise);
    };
    const { priceWei, byteWei } = await readGasCosts({ getFeeData, call });
    return [priceWei, byteWei];
  };

  it("have the operator's fee of an OP Stack chain that knows one", async () => {
    expect(await costsAt(L1_FEES, { getL1Fee: [2_048], getOperatorFee: [700_000] })).to.deep.equal([8n, 2n]);
    expect(await costsAt(L1_FEES, { getL1Fee: [2_048] })).to.deep.equal([1n, 2n]);
  });

  it("are not known while the node fails to give the operator's fee", async () => {
    const costs = costsAt(L1_FEES, { getL1Fee: [2_048] }, new Error("too many requests"));
    expect(await costs.catch((error: unknown) => (error as Error).message)).to.equal("too many requests");
  });

  it("have the gas that Arbitrum asks for data", async () => {
    expect(await costsAt(NODE_INTERFACE, { gasEstimateL1Component: [3_072, 5, 999] })).to.deep.equal([1n, 15n]);
  });

  it("count the bytes of an hour and of each lot", () => {
    const costs = { priceWei: 0n, offerWei: 0n, byteWei: 1n, lotCount: 10n };
    expect([35_600n, 35_599n].map((wei) => payableHourCount(wei, "oracle", costs))).to.deep.equal([10, 9]);
    expect([3_000n, 2_999n].map((wei) => payableHourCount(wei, "keeper", costs))).to.deep.equal([10, 9]);
  });

  const reporting = (...lotIds: bigint[]) => {
    const meters = lotIds.map((lotId) => packMeter(lotId, 700n, emptyMeter(1n)));
    const filing = { reportHash: toBeHex(1, 32) as `0x${string}`, submittedAt: NOW, meters };
    return {
      "telemetry.commitments": hashFiling(filing),
      "telemetry.Submitted": [{ args: { ...filing, report: { meterWords: meterWordsOf(meters) } } }],
    };
  };
  const check = casesOf({ "registry.lotCount": 900n, "telemetry.lastEpoch": 5n }, async ({ contracts }) => {
    const provider = { getFeeData, call: () => Promise.resolve("0x") };
    return (await readGasCosts(provider, contracts.registry, contracts.telemetry)).lotCount;
  });
  check("count the reported lots, and not those of strangers", reporting(1n, 2n), "2");
  check("count one lot before any is reported", reporting(), "1");
  check("count all lots if the node lacks the report", { ...reporting(1n), "telemetry.Submitted": [] }, "900");
});
