import { expect } from "chai";
import { id } from "ethers";
import { shippedArtifacts } from "../../../scripts/packages/artifacts.ts";
import { fileText } from "../../../scripts/packages/files.ts";
import { readOlderCode } from "../../../server/deploy/olderCode.ts";
import stored from "../../../server/older/code.json" with { type: "json" };

describe("the stored code of 0.9.0", () => {
  const artifacts = shippedArtifacts();

  it("has the hashes that were frozen in that version", () => {
    const lines = artifacts.flatMap((one) => {
      const code = readOlderCode(one);
      return code === undefined ? [] : `${one.sourceName}:${one.contractName} ${id(code)}`;
    });
    expect(lines).to.have.length(Object.keys(stored).length);
    expect(fileText("test/vectors/olderBytecode.txt").split("\n")).to.include.members(lines);
  });

  it("cannot be read with a build that differs by one byte", () => {
    const gate = artifacts.find(({ contractName }) => contractName === "Gate")!;
    const changed = { ...gate, bytecode: `0x00${gate.bytecode.slice(4)}` };
    expect(() => readOlderCode(changed)).to.throw("Gate is not the frozen code");
  });
});
