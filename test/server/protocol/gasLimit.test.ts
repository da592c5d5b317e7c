import { expect } from "chai";

import { sendAppraisal } from "../../../server/protocol/contracts.ts";
import { gasLimitOf } from "../../../server/protocol/gasLimit.ts";

describe("the gas limit of a transaction", () => {
  it("is the estimate and a margin", () => {
    expect([gasLimitOf(10_000_000n), gasLimitOf(10_000_000n, 5n)]).to.deep.equal([12_000_000n, 10_500_000n]);
  });

  it("has a margin of at least 250,000", () => {
    expect([gasLimitOf(100_000n), gasLimitOf(100_000n, 5n)]).to.deep.equal([350_000n, 350_000n]);
  });

  it("has its margin above the cap too where that is allowed, up to the block's limit", () => {
    const limitOf = (gas: bigint, isCapLifted: boolean) => gasLimitOf(gas, 20n, { blockGas: 30_000_000n, isCapLifted });
    expect([limitOf(16_000_000n, false), limitOf(16_000_000n, true)]).to.deep.equal([16_777_216n, 19_200_000n]);
    expect([limitOf(20_000_000n, false), limitOf(29_000_000n, true)]).to.deep.equal([24_000_000n, 30_000_000n]);
    expect(() => limitOf(30_000_001n, true)).to.throw("Transaction_TooMuchGas");
  });

  it("never passes 16,777,216 if the estimate fits", () => {
    for (const estimate of [13_981_014n, 16_433_866n, 16_777_216n]) expect(gasLimitOf(estimate)).to.equal(16_777_216n);
  });

  it("is the estimate itself on a chain that allows more, if its blocks are not known", () => {
    expect(gasLimitOf(20_000_000n)).to.equal(20_000_000n);
  });

  it("stays below the cap for an appraisal of many lots", async () => {
    let asked;
    const valuation = {
      getFunction: () => ({ estimateGas: () => Promise.resolve(16_433_866n) }),
      appraise(_facility: string, _lotIds: bigint[], { gasLimit }: { gasLimit: bigint }) {
        asked = gasLimit;
        const provider = {
          getTransactionReceipt: () => Promise.resolve({ status: 1, blockNumber: 1, blockHash: "0x01" }),
          getBlock: () => Promise.resolve({ number: 1, hash: "0x01" }),
        };
        return Promise.resolve({ hash: "0x", provider });
      },
    };
    await sendAppraisal(valuation as never, "0x", []);
    expect(asked).to.equal(16_777_216n);
  });
});
