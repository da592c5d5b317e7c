import { expect } from "chai";
import { Contract, JsonRpcProvider, ZeroAddress, ZeroHash, type JsonRpcPayload, type JsonRpcResult } from "ethers";

import * as marks from "../../../server/older/marks.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { DEPLOYMENT } from "../../worlds/scripted.ts";

/** Asks about a facility on a node that gives this answer to every request. ethers makes its own errors of it. */
async function askedOn(answer: object): Promise<boolean | "thrown"> {
  const provider = new JsonRpcProvider(undefined, 1, { staticNetwork: true, batchMaxCount: 1, batchStallTime: 0 });
  provider._send = (payload) => Promise.resolve([{ id: (payload as JsonRpcPayload).id, ...answer } as JsonRpcResult]);
  try {
    return await marks.isOlder("facility", new Contract(ZeroAddress, [], provider));
  } catch {
    return "thrown";
  } finally {
    provider.destroy();
  }
}

describe("isOlder", () => {
  it("is false for a contract that has the function", async () => {
    expect(await askedOn({ result: ZeroHash })).to.equal(false);
  });

  it("is true for a revert without a reason, however the node words it", async () => {
    for (const error of [
      { code: 3, message: "execution reverted", data: "0x" },
      { code: -32_000, message: "execution reverted" },
      { code: -32_015, message: "VM execution error.", data: "revert" },
    ])
      expect(await askedOn({ error }), error.message).to.equal(true);
  });

  it("takes no failure of a node for an older contract", async () => {
    for (const message of ["rate limit exceeded", "header not found", "missing trie node", "out of gas"])
      expect(await askedOn({ error: { code: -32_000, message } }), message).to.equal("thrown");
  });

  it("gives no answer on a node that does not have the contract yet", async () => {
    expect(await askedOn({ result: "0x" })).to.equal("thrown");
  });
});

describe("the marks of a new deployment's contracts", () => {
  it("are all false, and ask the node nothing", async () => {
    const ask = () => Promise.reject(new Error("asked"));
    const contracts = contractsAt(DEPLOYMENT.addresses, { call: ask, provider: { getCode: ask } as never });
    const answers = await Promise.all([
      marks.isOlder("facility", contracts.facility(ZeroAddress)),
      marks.lacksWorkout("facility", contracts.facility(ZeroAddress)),
      marks.lacksPremiums(contracts.compute!),
      marks.lacksPermits(contracts.bonds),
      marks.isBeforeRevision(contracts),
    ]);
    expect(answers).not.to.include(true);
  });
});
