import { expect } from "chai";
import solidityHooks from "../../scripts/compiler/hooks.ts";

// After a change, Hardhat may compile a file of free functions by itself. The compiler then leaves `contracts` out, and
// no simulated chain started until the artifacts were deleted.

describe("finding: a build of free functions alone", () => {
  it("has a list of contracts, which is empty", async () => {
    const hooks = await solidityHooks();
    const compiler = await hooks.getCompiler!({} as never, {} as never, () => Promise.resolve({} as never));
    const content = "// SPDX-License-Identifier: MIT\npragma solidity 0.8.37;\nfunction nothing() pure {}\n";
    const settings = { optimizer: {}, outputSelection: { "*": { "*": ["abi"], "": ["ast"] } } };
    const output = await compiler.compile({ language: "Solidity", sources: { "free.sol": { content } }, settings });
    expect([output.errors, Object.keys(output.sources), output.contracts]).to.deep.equal([undefined, ["free.sol"], {}]);
  });
});
