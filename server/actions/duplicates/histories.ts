import { ZeroAddress, type Log } from "ethers";

import {
  LISTING_EVENTS,
  isInUse,
  isUnderLien,
  listingsIn,
  type Listing,
  type ListingEvent,
} from "../../audit/listings.ts";
import { answerOr } from "../../protocol/contracts.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { readInPages } from "../../protocol/pages.ts";
import { hintedLogs, searchedLogs } from "../../protocol/searches.ts";
import { topicOfIds } from "../ids.ts";
import { decodeListingEvents, registryFilter, type ListedChain } from "./lists.ts";

// Reads the histories of some lots by a portal's hints, and compares each with the registry's views.

/** The levels of evidence that are about a lot's devices. */
export const DEVICE_LEVELS = [1, 2];

export const lotIdIn = ({ topics }: Log) => BigInt(topics[1]!);
const placeOf = ({ blockNumber, index }: Log) => `${blockNumber} ${index}`;

/** The events of some lots, the oldest first. `known` has events that an earlier search has found, of any lots. */
export async function readHistories(
  chain: ListedChain,
  lotIds: ReadonlySet<bigint>,
  known: readonly Log[],
): Promise<Log[]> {
  if (lotIds.size === 0) return [];
  const isWanted = (log: Log) => lotIds.has(lotIdIn(log));
  const filter = registryFilter(chain, LISTING_EVENTS, topicOfIds(lotIds));
  const isAll = async (logs: readonly Log[], at: { blockTag: number }) => {
    const places = new Set(logs.map(placeOf));
    if (known.some((log) => isWanted(log) && log.blockNumber <= at.blockTag && !places.has(placeOf(log)))) return false;
    const eventsByLot = Map.groupBy(decodeListingEvents(chain, logs.filter(isWanted)), ({ args }) => args["lotId"]);
    const lotCount = await chain.contracts.registry.lotCount(at);
    const existingIds = [...lotIds].filter((lotId) => lotId <= lotCount);
    return (await readInPages(existingIds, (lotId) => isWhole(chain, eventsByLot.get(lotId) ?? [], at))).every(Boolean);
  };
  let logs = (await hintedLogs(chain, filter, isAll)).filter(isWanted);
  // A lien binds a list even after its evidence was revoked, and no view shows that.
  const attested = listingsIn(decodeListingEvents(chain, logs)).filter(({ mayHaveEvidence }) => mayHaveEvidence);
  const attestedIds = new Set(attested.map(({ lotId }) => lotId));
  const bareIds = [...lotIds].filter((lotId) => !attestedIds.has(lotId));
  if ((await financedAmong(chain, bareIds)).length > 0) logs = (await searchedLogs(chain, filter)).filter(isWanted);
  if (decodeListingEvents(chain, logs).filter(({ name }) => name === "LotRegistered").length < lotIds.size)
    throw new MissingHistory("it does not give the events that registered the lots");
  return logs;
}

/** The lots on which a facility has its lien. Other liens do not count, because a stranger can give itself one. */
export async function financedAmong({ contracts }: ListedChain, lotIds: readonly bigint[]): Promise<bigint[]> {
  const areFinanced = await readInPages(lotIds, async (lotId) => {
    const holder = await contracts.registry.lienHolder(lotId);
    return holder !== ZeroAddress && (await contracts.facilities.isFacility(holder));
  });
  return lotIds.filter((_, place) => areFinanced[place]);
}

/** Whether the registry knows no list, evidence, lien or operator of a lot that its events lack. */
async function isWhole(
  { contracts: { registry } }: ListedChain,
  events: readonly ListingEvent[],
  at: { blockTag: number },
): Promise<boolean> {
  const listings = listingsIn(events);
  const [last, levels] = [listings.at(-1), attestedLevelsAfter(events)];
  if (last === undefined || levels === undefined) return false;
  const { lotId } = last;
  const lacksBinding = async ({ root }: Listing) =>
    !listings.some((one) => one.root === root && isUnderLien(one)) &&
    (await answerOr(registry.isBound(lotId, root, at), false));
  const lacksLevel = async (level: number) =>
    !levels.has(level) && (await registry.levelExpiresAt(lotId, level, at)) !== 0n;
  const [lot, isRetired, holder, ...lacks] = await Promise.all([
    registry.lot(lotId, at),
    registry.isRetired(lotId, at),
    registry.lienHolder(lotId, at),
    ...DEVICE_LEVELS.map(lacksLevel),
  ]);
  if (holder !== ZeroAddress) lacks.push((await readInPages(listings.slice(0, -1), lacksBinding)).includes(true));
  const isPledged = events.findLast(({ name }) => name.startsWith("Lien"))?.name === "LienTaken";
  return (
    lot.identityRoot === last.root &&
    lot.operator === (last.registrant ?? lot.operator) &&
    isRetired !== isInUse(last) &&
    isPledged === (holder !== ZeroAddress) &&
    !lacks.includes(true)
  );
}

/**
 * The levels that a lot's events leave attested; undefined if they void a level that they never attest. A swap voids
 * the levels in its own transaction, so this notices the missing evidence of a former list, for which there is no view.
 */
function attestedLevelsAfter(events: readonly ListingEvent[]): Set<number> | undefined {
  const levels = new Set<number>();
  for (const { name, args } of events) {
    const level = Number(args["level"]);
    if (!DEVICE_LEVELS.includes(level)) continue;
    if (name === "Attested") levels.add(level);
    else if (!levels.delete(level)) return undefined;
  }
  return levels;
}
