import { expect } from "chai";
import { id } from "ethers";

import { batchText, carriesCalls, checksumOf, hasInnerFailure, isContractCode } from "../../../server/protocol/safe.ts";

const [SAFE, OTHER] = [`0x${"aB".repeat(20)}`, `0x${"cd".repeat(20)}`];
const CALLS = [
  { to: SAFE, data: "0x11111111" },
  { to: OTHER, data: "0x22222222" },
];

describe("the formats of a Safe", () => {
  it("gives a batch the checksum of the file as it is read back", () => {
    const text = batchText({ chainId: 1, from: SAFE, calls: CALLS, description: 'Pay "rent"' });
    const batch = JSON.parse(text) as { meta: { checksum: string } };
    const { checksum, ...meta } = batch.meta;
    expect(checksumOf({ ...batch, meta })).to.equal(checksum);
  });

  it("counts only the account's own failure, also that of a module", () => {
    for (const event of ["ExecutionFailure(bytes32,uint256)", "ExecutionFromModuleFailure(address)"]) {
      const receipt = { logs: [{ address: SAFE.toLowerCase(), topics: [id(event)] }] };
      expect([hasInnerFailure(receipt, SAFE), hasInnerFailure(receipt, OTHER)]).to.deep.equal([true, false]);
    }
  });

  it("finds calls only in their order", () => {
    const data = `0x${CALLS.map((call) => `00${call.to.slice(2)}00${call.data.slice(2)}`).join("")}`;
    expect([carriesCalls(data, CALLS), carriesCalls(data, CALLS.toReversed())]).to.deep.equal([true, false]);
  });

  it("takes an account that delegates to a contract for a key", () => {
    expect(["0x", `0xef0100${OTHER.slice(2)}`, "0x6080"].map(isContractCode)).to.deep.equal([false, false, true]);
  });
});
