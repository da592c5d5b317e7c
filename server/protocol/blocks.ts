// Reads a block that must exist. A node can lack it for a moment, even its own newest one, and no time or number may
// stand in for it.

/** The node still lacks a block. This is no `Refusal`, because nobody's input has broken a rule. */
class MissingBlock extends Error {
  override readonly name = "MissingBlock";
  readonly code = "Chain_NodeLate";

  constructor(tag: Tag) {
    const block = tag === "latest" ? "its newest block" : `the block ${tag}`;
    super(`the chain node does not give ${block}; try again, and if this lasts, use another node`);
  }
}

type Tag = number | "latest";

const FIRST_PAUSE_MS = 50;
const PATIENCE_MS = 3_000;

/** A block, by default the newest. A node that lacks it is asked again for some seconds, and then this throws. */
export function readBlock<Block>(
  node: { getBlock(tag: Tag): Promise<Block | null> },
  tag: Tag = "latest",
): Promise<Block> {
  return untilGiven(() => node.getBlock(tag), tag);
}

/** The same for a caller that asks the node in its own way. */
export async function untilGiven<Block>(
  ask: () => Promise<Block | null | undefined>,
  tag: Tag = "latest",
): Promise<Block> {
  const untilMs = performance.now() + PATIENCE_MS;
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs *= 2) {
    const block = await ask();
    if (block !== null && block !== undefined) return block;
    if (performance.now() >= untilMs) throw new MissingBlock(tag);
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}
