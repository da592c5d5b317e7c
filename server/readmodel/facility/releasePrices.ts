import { MaxUint256 } from "ethers";

import type { BlockRow } from "../../chain/events.ts";
import type { ReleasePrices } from "../../schemas/facilities.ts";
import { answerOr, type Contracts } from "../../protocol/contracts.ts";
import type { InView } from "../views.ts";
import { booksOf } from "./books.ts";
import { createdAt } from "./deals.ts";

/**
 * The least that a lessee must pay for each pledged lot, as the facility computes it at the head (docs/rules/deal.md §6).
 * Undefined for an address that is no facility.
 */
export async function releasePricesAt(
  view: InView,
  contractsAfter: (block: Pick<BlockRow, "hash">) => Contracts,
  address: string,
): Promise<ReleasePrices | undefined> {
  const found = await view(async (now) => {
    const created = await createdAt(now, address);
    return created && { head: now.head, asset: created.settings.asset, lotIds: (await booksOf(now, address)).lotIds };
  });
  if (found === undefined) return undefined;
  const facility = contractsAfter(found.head).facility(address);
  const textOf = (answer: Promise<bigint>) =>
    answerOr(
      answer.then((assets) => (assets === MaxUint256 ? null : String(assets))),
      null,
    );
  const [netDebtAssets, lots] = await Promise.all([
    textOf(facility.netDebtAssets()),
    Promise.all(
      [...found.lotIds].map(async (lotId) => ({
        lotId,
        priceAssets: await textOf(facility.releaseAssets(lotId, found.asset)),
      })),
    ),
  ]);
  return { address, asOfAt: String(found.head.time), netDebtAssets, lots };
}
