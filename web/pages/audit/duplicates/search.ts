import { ZeroAddress } from "ethers";
import { blockTimesOf, readListings } from "../../../../server/actions/duplicates/lists.ts";
import { isInUse, stillCounting } from "../../../../server/audit/listings.ts";
import { doubledBoards, formerDoubles, withBoards } from "../../../../server/audit/servedLots.ts";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import { deviceLists } from "../../../action/deviceLists.ts";
import { fetchAnswer } from "../../../api/api.tsx";
import type { Chain } from "../../../wallet/chain.ts";
import { openPortalChain } from "../../../wallet/portalChain.ts";
import { readPath } from "../evidence.ts";

/** Compares the present lists of the live lots, and the former lists that still count. */
export async function searchDuplicates(lots: readonly LotDetail[], ownChain: (() => Promise<Chain>) | undefined) {
  const served = await withBoards(readPath, lots);
  const present = doubledBoards(served);
  const counting = await countingListings(ownChain ?? visitorsChain).catch(() => undefined);
  const lotOf = (lotId: bigint) => fetchAnswer("/v1/lots/:lotId", { params: { lotId: String(lotId) } });
  const former = counting?.some((listing) => !isInUse(listing))
    ? await formerDoubles(counting, { served, present }, deviceLists(), lotOf)
    : { doubled: [], uncomparedIds: [] };
  const unknownIds = served.filter(({ boards }) => boards === undefined).map(({ lotId }) => lotId);
  return {
    doubled: [...present, ...former.doubled],
    boardCount: served.reduce((sum, { boards }) => sum + (boards?.length ?? 0), 0),
    lotCount: served.length - unknownIds.length,
    uncomparedIds: [...new Set([...unknownIds, ...former.uncomparedIds])],
    lacksFormer: counting === undefined,
  };
}

async function countingListings(open: () => Promise<Chain>) {
  const chain = await open();
  return await stillCounting(await readListings(chain), blockTimesOf(chain.provider));
}

async function visitorsChain(): Promise<Chain> {
  return openPortalChain(undefined, ZeroAddress, await fetchAnswer("/v1/deployment"));
}
