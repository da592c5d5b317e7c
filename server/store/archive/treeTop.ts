import { hexOf, type Hex } from "../../protocol/bytes.ts";
import { buildTree, rangeNodesOf, rootOf, type Tree } from "../../protocol/telemetry/tree.ts";

// The top of a tree is one full level of it. The nodes above follow from that level. A node below is hashed from its
// leaves when a proof needs it.

/** The lowest level with at least `leastCount` leaves for each node, in the order in which `buildTree` takes leaves. */
export function levelOf({ count, nodes }: Tree, leastCount: number): string {
  let width = 1;
  while (2 * width * leastCount <= count) width *= 2;
  const level = Array.from({ length: width }, (_, place) => 32 * (2 * width - 2 - place));
  return Buffer.concat(level.map((at) => nodes.subarray(at, at + 32))).toString("base64");
}

export interface TreeTop {
  readonly count: number;
  readonly root: Hex;
  /** The siblings that prove the leaves `firstIndex` to `lastIndex`. For one leaf, that is its path. */
  proofOf(firstIndex: number, lastIndex: number): Promise<Hex[]>;
}

export function treeTopOf(level: string, count: number, leafHashAt: (index: number) => Promise<Uint8Array>): TreeTop {
  const top = buildTree(Buffer.from(level, "base64"));

  const hashOf = async (node: number): Promise<Uint8Array> => {
    if (32 * node < top.nodes.length) return top.nodes.subarray(32 * node, 32 * node + 32);
    if (node >= count - 1) return await leafHashAt(2 * count - 2 - node);
    return buildTree(Buffer.concat([await hashOf(2 * node + 1), await hashOf(2 * node + 2)])).nodes.subarray(0, 32);
  };

  return {
    count,
    root: rootOf(top),
    async proofOf(firstIndex, lastIndex) {
      const proof: Hex[] = [];
      for (const node of rangeNodesOf(count, firstIndex, lastIndex)) proof.push(hexOf(await hashOf(node)));
      return proof;
    },
  };
}
