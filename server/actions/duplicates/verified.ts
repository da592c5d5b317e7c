import type { Hex } from "../../protocol/bytes.ts";
import { identified, identityRootOf, type NamedDevice } from "../../protocol/telemetry/identityTree.ts";
import type { BoardsOf } from "../action.ts";
import type { Text } from "../figures.ts";
import { openHostKeys, type HostKeys } from "../operator/hostKeys.ts";
import type { ListedChain } from "./lists.ts";
import { DUPLICATE_WORDS } from "./words.ts";

// A source could leave a GPU out of a list, so a list counts only if it gives its root.

export async function givesRoot(boards: readonly NamedDevice[], root: string, hostKeys: HostKeys): Promise<boolean> {
  return hasRoot(boards, root, await hostKeys.hashesOf(boards));
}

function hasRoot(boards: readonly NamedDevice[], root: string, keyHashes: ReadonlyMap<bigint, Hex>): boolean {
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
  const hostKeys = chain.hostKeys ?? openHostKeys(chain);
  let lacksKeys = false as boolean;
  const boardsOf: BoardsOf = async (root) => {
    let accepted: readonly NamedDevice[] | undefined;
    const accepts = async (boards: readonly NamedDevice[]) => {
      const keyHashes = await hostKeys.hashesOf(boards).catch(() => undefined);
      lacksKeys ||= keyHashes === undefined;
      if (keyHashes === undefined || hasRoot(boards, root, keyHashes)) accepted = boards;
      return accepted === boards;
    };
    const found = await chain.boardsOf?.(root, accepts);
    return found !== undefined && (found === accepted || (await accepts(found))) ? found : undefined;
  };
  const warnings = await check({ ...chain, boardsOf, hostKeys });
  return lacksKeys ? [...new Set([...warnings, DUPLICATE_WORDS.noEvents])] : warnings;
}
