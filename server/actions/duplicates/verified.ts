import type { Hex } from "../../protocol/bytes.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { nodeKeyHash } from "../../protocol/telemetry/identity.ts";
import { identified, identityRootOf, type NamedDevice } from "../../protocol/telemetry/identityTree.ts";
import type { BoardsOf } from "../action.ts";
import type { Text } from "../figures.ts";
import { eachRegistryLog, type ListedChain } from "./lists.ts";
import { DUPLICATE_WORDS } from "./words.ts";

// A source could leave a GPU out of a list, so a list counts only if it gives its root.

export function givesRoot(boards: readonly NamedDevice[], root: string, keyHashes: ReadonlyMap<bigint, Hex>): boolean {
  const devices = identified(boards, keyHashes);
  return devices !== undefined && identityRootOf(devices) === root;
}

/**
 * Runs a check for which a wrong list is unknown. If the node does not give the hosts' keys, the lists can still show a
 * duplicate, but the check cannot end without a warning.
 */
export async function withVerifiedLists<Chain extends ListedChain>(
  chain: Chain,
  check: (verified: Chain) => Promise<Text[]>,
): Promise<Text[]> {
  let reading: Promise<Map<bigint, Hex> | null> | undefined;
  const boardsOf: BoardsOf = async (root) => {
    let accepted: readonly NamedDevice[] | undefined;
    const accepts = async (boards: readonly NamedDevice[]) => {
      const keyHashes = await (reading ??= readKeyHashes(chain).catch(() => null));
      if (keyHashes === null || givesRoot(boards, root, keyHashes)) accepted = boards;
      return accepted === boards;
    };
    const found = await chain.boardsOf?.(root, accepts);
    return found !== undefined && (found === accepted || (await accepts(found))) ? found : undefined;
  };
  const warnings = await check({ ...chain, boardsOf });
  return (await reading) === null ? [...new Set([...warnings, DUPLICATE_WORDS.noEvents])] : warnings;
}

/** The events are decoded by hand, because the library is too slow for a large fleet. */
async function readKeyHashes(chain: ListedChain): Promise<Map<bigint, Hex>> {
  const { registry } = chain.contracts;
  const nodeCount = await registry.nodeCount();
  const keyHashes = new Map<bigint, Hex>();
  await eachRegistryLog(
    chain,
    [registry.interface.getEvent("NodeRegistered").topicHash],
    nodeCount,
    ({ topics, data }) => {
      keyHashes.set(BigInt(topics[1]!), nodeKeyHash(data.slice(0, 66) as Hex, `0x${data.slice(66, 130)}`));
    },
  );
  if (keyHashes.size < nodeCount)
    throw new MissingHistory("it does not give the events that registered the hosts' keys");
  return keyHashes;
}
