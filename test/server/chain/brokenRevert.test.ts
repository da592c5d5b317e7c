import { expect } from "chai";
import { AbiCoder, concat, makeError } from "ethers";
import { trial } from "../../../server/protocol/contracts.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";

// A lot's lien holder can be anybody's contract, and its reverts come through the compute market's quotes.

describe("finding: a stranger's revert that cannot be read", () => {
  const ERROR = "0x08c379a0";
  for (const [what, data] of [
    ["a known selector alone", ERROR],
    ["a text that is not UTF-8", concat([ERROR, AbiCoder.defaultAbiCoder().encode(["bytes"], ["0xc328"])])],
    ["an unknown error", "0x12345678"],
  ] as const)
    it(`is a refusal of that one call, and ends no keeper's turn and no list: ${what}`, async () => {
      const call = { action: "call", reason: null, invocation: null, revert: null } as const;
      const error = makeError("reverted", "CALL_EXCEPTION", { ...call, data, transaction: { to: null, data: "0x" } });
      expect(await trial(Promise.reject(error))).to.be.instanceOf(Refusal);
    });
});
