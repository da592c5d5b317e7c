/** The blocks of a search, each as a number in hexadecimal or as `latest`. */
interface Blocks {
  readonly fromBlock: string;
  readonly toBlock: string;
}

/** A portal answers with up to 10,000 events at a time. The limit keeps a false one from making the questions endless. */
const MAX_QUESTION_COUNT = 1_000;

/** A portal's answer to a search, oldest part first. If it refuses a search as too large, it names where a part may end. */
export async function* portalParts<Search extends Blocks>(
  ask: (search: Search) => Promise<readonly unknown[]>,
  search: Search,
): AsyncGenerator<Blocks & { readonly logs: readonly unknown[] }> {
  let { fromBlock, toBlock }: Blocks = search;
  for (let count = 0; count < MAX_QUESTION_COUNT; count++) {
    try {
      yield { fromBlock, toBlock, logs: await ask({ ...search, fromBlock, toBlock }) };
      if (toBlock === search.toBlock) return;
      [fromBlock, toBlock] = [`0x${(Number(toBlock) + 1).toString(16)}`, search.toBlock];
    } catch (error) {
      const { code, facts } = error as { code?: string; facts?: { toBlock?: string } };
      const last = Number(facts?.toBlock);
      const isOutside = !Number.isInteger(last) || last < Number(fromBlock) || last >= Number(toBlock);
      if (code !== "Chain_SearchTooLarge" || isOutside) throw error;
      toBlock = `0x${last.toString(16)}`;
    }
  }
  throw new Error("the portal's answer has too many parts; use your own node");
}
