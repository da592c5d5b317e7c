import { SimpleMerkleTree, StandardMerkleTree } from "@openzeppelin/merkle-tree";
import { expect } from "chai";
import { bytesOf, hexOf, type Hex } from "../../../server/protocol/bytes.ts";
import { keccak256, keccakText } from "../../../server/protocol/keccak.ts";
import { buildTree, proofOf, rootOf } from "../../../server/protocol/telemetry/tree.ts";

const sideBySide = (leaves: readonly Hex[]) => Buffer.concat(leaves.map((leaf) => bytesOf(leaf)));
const someLeaves = (count: number): Hex[] => Array.from({ length: count }, (_, i) => keccakText(`${count}/${i}`));

describe("protocol tree beside OpenZeppelin's library", () => {
  it("every size from 1 to 70 has the same root and proofs", () => {
    for (let count = 1; count <= 70; count++) {
      const leaves = someLeaves(count);
      const tree = buildTree(sideBySide(leaves));
      const oracle = SimpleMerkleTree.of(leaves, { sortLeaves: false });
      expect(rootOf(tree)).to.equal(oracle.root);
      for (let i = 0; i < count; i++) expect(proofOf(tree, i)).to.deep.equal(oracle.getProof(i));
    }
  });
  it("leaves of four words are those of its standard tree", () => {
    const values = someLeaves(12);
    const rows = [values.slice(0, 4), values.slice(4, 8), values.slice(8)];
    const leaves = rows.map((row) => hexOf(keccak256(keccak256(sideBySide(row)))));
    const types = ["bytes32", "bytes32", "bytes32", "bytes32"];
    expect(rootOf(buildTree(sideBySide(leaves)))).to.equal(
      StandardMerkleTree.of(rows, types, { sortLeaves: false }).root,
    );
  });
});
