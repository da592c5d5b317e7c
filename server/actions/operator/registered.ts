import type { Log } from "ethers";

import type { Hex } from "../../protocol/bytes.ts";
import { answerOr } from "../../protocol/contracts.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { readInPages } from "../../protocol/pages.ts";
import { hintedEvents, hintedLogs } from "../../protocol/searches.ts";
import type { KnownNode } from "../../protocol/telemetry/enrolment.ts";
import { pagesDownFrom, topicOfIds } from "../ids.ts";
import type { EventSource } from "./events.ts";

// Finds the sites, hosts and lots that an operator has registered.

const isSameAccount = (a: string, b: string) => a.toLowerCase() === b.toLowerCase();

/** The operator's newest site in a country and zone. */
export async function siteAt(
  { contracts: { registry } }: Pick<EventSource, "contracts">,
  operator: string,
  [country, gridZone]: readonly [string, string],
): Promise<bigint | undefined> {
  for (const siteIds of pagesDownFrom(await registry.siteCount())) {
    const sites = await Promise.all(siteIds.map((siteId) => registry.sites(siteId)));
    const place = sites.findIndex(
      (site) => isSameAccount(site.operator, operator) && site.country === country && site.gridZone === gridZone,
    );
    if (place >= 0) return siteIds[place];
  }
  return undefined;
}

/** Those of some hosts that the operator has registered at any of its sites, by the hash of their key. */
export async function readNodes(
  { contracts: { registry } }: Pick<EventSource, "contracts">,
  operator: string,
  hosts: readonly { readonly keyHash: Hex }[],
): Promise<Map<Hex, KnownNode>> {
  const nodes = new Map<Hex, KnownNode>();
  await readInPages(hosts, async ({ keyHash }) => {
    const { nodeId, revoked } = await registry.nodes(operator, keyHash);
    if (nodeId !== 0n) nodes.set(keyHash, { nodeId, isRevoked: revoked });
  });
  return nodes;
}

/**
 * The operator's newest live lot that was registered at a site with an identity root. The views show a lot as it was
 * registered unless it has changed, so only the registrations of changed lots are searched for.
 */
export async function liveLotWith(
  chain: EventSource,
  operator: string,
  siteId: bigint,
  identityRoot: string,
): Promise<bigint | undefined> {
  const { registry } = chain.contracts;
  if (!isSameAccount((await registry.sites(siteId)).operator, operator)) return undefined;
  const lotCount = await registry.lotCount();
  const isAnySwapped = (await registry.rootCount()) > lotCount;
  const changedIds = new Set<bigint>();
  let foundId: bigint | undefined;
  for (const lotIds of pagesDownFrom(lotCount)) {
    const lots = await Promise.all(lotIds.map(async (lotId) => ({ lotId, lot: await registry.lot(lotId) })));
    const possible = lots.filter(
      ({ lot }) =>
        (lot.siteId === siteId || isSameAccount(lot.operator, operator)) &&
        (lot.identityRoot === identityRoot || isAnySwapped),
    );
    // The oldest registries do not count a lot's changes.
    const states = await readInPages(possible, ({ lotId }) =>
      Promise.all([registry.isRetired(lotId), answerOr(registry.changeCount(lotId), undefined)]),
    );
    for (const [place, { lotId, lot }] of possible.entries()) {
      const [isRetired, changeCount] = states[place]!;
      if (isRetired || foundId !== undefined) continue;
      if (changeCount !== 0n) changedIds.add(lotId);
      else if (lot.siteId === siteId && lot.identityRoot === identityRoot) foundId = lotId;
    }
    if (foundId !== undefined) break;
  }
  const registered = await readRegistrations(chain, changedIds);
  return registered.findLast((lot) => lot.siteId === siteId && lot.identityRoot === identityRoot)?.lotId ?? foundId;
}

/** The root that a lot had before its latest swap; undefined if it had no swap. */
export async function readFormerRoot(chain: EventSource, lotId: bigint): Promise<string | undefined> {
  const { registry } = chain.contracts;
  if ((await answerOr(registry.changeCount(lotId), undefined)) === 0n) return undefined;
  const swaps = await hintedEvents(chain, registry, registry.filters.DevicesSwapped(lotId));
  if (swaps.length !== 1) return swaps.at(-2)?.args.identityRoot;
  return (await readRegistrations(chain, new Set([lotId])))[0]!.identityRoot;
}

/** The sites and roots with which some lots were registered, the oldest first. */
async function readRegistrations(chain: EventSource, lotIds: ReadonlySet<bigint>) {
  if (lotIds.size === 0) return [];
  const { registry } = chain.contracts;
  const event = registry.interface.getEvent("LotRegistered");
  const filter = { address: registry.target as string, topics: [[event.topicHash], topicOfIds(lotIds)] };
  const wantedIn = (logs: readonly Log[]) => logs.filter(({ topics }) => lotIds.has(BigInt(topics[1]!)));
  const logs = await hintedLogs(chain, filter, async (found, at) => {
    const lotCount = await registry.lotCount(at);
    return wantedIn(found).length >= [...lotIds].filter((lotId) => lotId <= lotCount).length;
  });
  if (wantedIn(logs).length < lotIds.size)
    throw new MissingHistory("it does not give the events that registered the lots");
  return wantedIn(logs).map(({ data, topics }) => {
    const args = registry.interface.decodeEventLog(event, data, topics);
    const { siteId, identityRoot } = args["lot"] as { siteId: bigint; identityRoot: string };
    return { lotId: args["lotId"] as bigint, siteId, identityRoot };
  });
}
