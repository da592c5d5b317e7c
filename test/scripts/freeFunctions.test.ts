import { expect } from "chai";
import { compile } from "../../scripts/compiler/hooks.ts";

// After a change, Hardhat may compile a file of free functions by itself. The compiler then leaves `contracts` out, and
// no simulated chain started until the artifacts were deleted.

describe("finding: a build of free functions alone", () => {
  it("has a list of contracts, which is empty", async () => {
    const content = "// SPDX-License-Identifier: MIT\npragma solidity 0.8.37;\nfunction nothing() pure {}\n";
    const settings = { optimizer: {}, outputSelection: { "*": { "*": ["abi"], "": ["ast"] } } };
    const output = await compile({ language: "Solidity", sources: { "free.sol": { content } }, settings });
    expect([output.errors, Object.keys(output.sources), output.contracts]).to.deep.equal([undefined, ["free.sol"], {}]);
  });
});
