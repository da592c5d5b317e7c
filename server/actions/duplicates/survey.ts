import type { Log } from "ethers";

import { FORMER_ROOT_SEC, listingsIn, type Listing } from "../../audit/listings.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { answerOr } from "../../protocol/contracts.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { idsUpTo, readInPages } from "../../protocol/pages.ts";
import { hintedLogs } from "../../protocol/searches.ts";
import { chainTimeAt } from "../action.ts";
import { topicOfIds } from "../ids.ts";
import { DEVICE_LEVELS, financedAmong, lotIdIn, readHistories } from "./histories.ts";
import { decodeListingEvents, registryFilter, type ListedChain } from "./lists.ts";

// Finds the lots with which an operator's GPUs must be compared. A live lot that was never swapped has one list, which
// the views name. Its history is read only if that list shares a GPU, so its renewals and pledges cost no request.

/** A live lot that has had only one list. */
export interface PlainLot {
  readonly lotId: bigint;
  readonly root: Hex;
}

export interface Survey {
  readonly plainLots: readonly PlainLot[];
  /** The listings of the other lots that may count, and of these plain ones, the oldest first. */
  listingsWith(plainLots: readonly PlainLot[]): Promise<Listing[]>;
}

/** A lot counts if it ever had evidence, if a facility has lent on it, or if one of these says so. */
interface Scope {
  /** The lot that is compared. The listings then have its history, and those of the lots retired within 30 days. */
  readonly lotId?: bigint;
  /** The account whose own lots count without evidence. */
  readonly registrant?: string;
}

export async function surveyLots(chain: ListedChain, { lotId: ownId, registrant }: Scope): Promise<Survey> {
  const { registry } = chain.contracts;
  const swaps = await readSwaps(chain);
  const historyIds = new Set([...swaps.map(lotIdIn), ...(ownId === undefined ? [] : [ownId])]);
  const lotIds = idsUpTo(await registry.lotCount());
  const haveEvidence = await readInPages(lotIds, async (lotId) =>
    (await Promise.all(DEVICE_LEVELS.map((level) => registry.levelExpiresAt(lotId, level)))).some(Boolean),
  );
  const bareIds = new Set(lotIds.filter((lotId, place) => !haveEvidence[place] && !historyIds.has(lotId)));
  for (const lotId of await financedAmong(chain, [...bareIds])) bareIds.delete(lotId);
  const revocations = await readRevocations(chain, bareIds);
  for (const log of revocations) bareIds.delete(lotIdIn(log));

  const sinceAt = ownId === undefined ? undefined : (await chainTimeAt(chain)) - BigInt(FORMER_ROOT_SEC);
  const readLot = async (lotId: bigint) => {
    const { operator, siteId, identityRoot } = await registry.lot(lotId);
    return { lotId, siteId, root: identityRoot as Hex, isOwn: operator.toLowerCase() === registrant?.toLowerCase() };
  };
  const possibleIds = lotIds.filter((lotId) => registrant !== undefined || !bareIds.has(lotId));
  const possible = (await readInPages(possibleIds, readLot)).filter(({ lotId, isOwn }) => isOwn || !bareIds.has(lotId));
  // The oldest registries lack `tenureOf` and `retiredAt`.
  const kinds = await readInPages(possible, async ({ lotId }) => {
    if (lotId === ownId) return "history";
    if (bareIds.has(lotId) && (await answerOr(registry.tenureOf(lotId), 0n)) !== 0n) return "none";
    if (!(await registry.isRetired(lotId))) return historyIds.has(lotId) ? "history" : "plain";
    if (sinceAt === undefined) return "none";
    return (await answerOr(registry.retiredAt(lotId), Infinity)) > sinceAt ? "history" : "none";
  });
  const lotsOf = (kind: (typeof kinds)[number]) => possible.filter((_, place) => kinds[place] === kind);
  chain.hostKeys?.expect([...lotsOf("plain"), ...lotsOf("history")].map(({ siteId }) => siteId));

  const historiesOf = (lots: readonly PlainLot[]) =>
    readHistories(chain, new Set(lots.map(({ lotId }) => lotId)), [...swaps, ...revocations]);
  const logs = await historiesOf(lotsOf("history"));
  return {
    plainLots: lotsOf("plain"),
    async listingsWith(plainLots) {
      const all = [...logs, ...(await historiesOf(plainLots))];
      all.sort((a, b) => a.blockNumber - b.blockNumber || a.index - b.index);
      return listingsIn(decodeListingEvents(chain, all));
    },
  };
}

/** The swaps of all lots. The registry counts a root for each registration and each swap. */
async function readSwaps(chain: ListedChain): Promise<Log[]> {
  const { registry } = chain.contracts;
  // The roots are counted first, so a lot that is registered meanwhile does not pass for a swap.
  const countSwaps = async (at = {}) => (await registry.rootCount(at)) - (await registry.lotCount(at));
  const swapCount = await countSwaps();
  if (swapCount === 0n) return [];
  const isAll = async (logs: readonly Log[], at: { blockTag: number }) => logs.length >= (await countSwaps(at));
  const swaps = await hintedLogs(chain, registryFilter(chain, ["DevicesSwapped"]), isAll);
  if (swaps.length < swapCount) throw new MissingHistory("it does not give the events of the lots' swaps");
  return swaps;
}

/** The revoked evidence of lots that were never swapped and show none. No view counts it. */
async function readRevocations(chain: ListedChain, lotIds: ReadonlySet<bigint>): Promise<Log[]> {
  if (lotIds.size === 0) return [];
  const logs = await hintedLogs(chain, registryFilter(chain, ["AttestationVoided"], topicOfIds(lotIds)));
  const events = decodeListingEvents(chain, logs);
  return logs.filter(
    (log, place) => lotIds.has(lotIdIn(log)) && DEVICE_LEVELS.includes(Number(events[place]!.args["level"])),
  );
}
