import { nodeKeyHashes, type RegistryChain } from "../../audit/lotRecord.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { hintedLogs } from "../../protocol/searches.ts";
import { nodeKeyHash } from "../../protocol/telemetry/identity.ts";
import { topicOfIds } from "../ids.ts";

// Finds the keys of the hosts in many device lists with few searches, and without reading the hosts of strangers.

export interface HostKeys {
  /** Names sites whose hosts will be asked for. One search then finds them all. */
  expect(siteIds: Iterable<bigint>): void;
  /** The hashes of the keys by node id. The map has at least those of these hosts that exist. */
  hashesOf(hosts: readonly { readonly nodeId: bigint }[]): Promise<ReadonlyMap<bigint, Hex>>;
}

/** After this many searches for single hosts, one reads all hosts. */
const MOST_SEARCH_COUNT = 3;

/** Reads keys when they are asked for, and remembers them and a failure. It serves one command or one preview. */
export function openHostKeys(chain: RegistryChain): HostKeys {
  const hashes = new Map<bigint, Hex>();
  const expectedSiteIds = new Set<bigint>();
  let searchCount = 0;
  let turn = Promise.resolve(hashes);

  const readSites = async () => {
    const { target, interface: abi } = chain.contracts.registry;
    const topics = [abi.getEvent("NodeRegistered").topicHash, null, topicOfIds(expectedSiteIds)];
    expectedSiteIds.clear();
    // Nothing counts the hosts of a site. A host that is missing here is then searched for by its id.
    const logs = await hintedLogs(chain, { address: target as string, topics }, () => Promise.resolve(true));
    for (const { topics: subjects, data } of logs)
      hashes.set(BigInt(subjects[1]!), nodeKeyHash(data.slice(0, 66) as Hex, `0x${data.slice(66, 130)}`));
  };

  const read = async (nodeIds: readonly bigint[]) => {
    const missingIds = () => nodeIds.filter((nodeId) => !hashes.has(nodeId));
    if (missingIds().length > 0 && expectedSiteIds.size > 0) await readSites();
    if (missingIds().length === 0 || searchCount > MOST_SEARCH_COUNT) return hashes;
    const wantedIds = ++searchCount > MOST_SEARCH_COUNT ? undefined : missingIds();
    for (const [nodeId, hash] of await nodeKeyHashes(chain, wantedIds)) hashes.set(nodeId, hash);
    return hashes;
  };

  return {
    expect(siteIds) {
      for (const siteId of siteIds) expectedSiteIds.add(siteId);
    },
    hashesOf(hosts) {
      const nodeIds = [...new Set(hosts.map(({ nodeId }) => nodeId))];
      // Each question waits for those before it, whose searches may answer it too.
      return (turn = turn.then(() => read(nodeIds)));
    },
  };
}
