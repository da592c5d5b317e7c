import { hold } from "../compute/rules.ts";
import type { Game } from "../game.ts";
import { bring, watchSale } from "../promises.ts";
import { refused } from "../refusal.ts";
import type { Person } from "../stage.ts";
import { holdersMayLose, leastLotPrice, LOT_BID_PERCENT } from "../trusted.ts";
import { money } from "../violation.ts";
import { most } from "../worth.ts";

// The sale of pledged lots. The honest buyer inspects the hardware, and buys a lot as soon as its price is fair.

/** Starts a lot's auction, or starts it again. */
export async function putUp(game: Game, deal: number, lotId: number): Promise<void> {
  const auctions = game.books.auctions[deal]!;
  await watchOffer(game, deal, lotId, () =>
    auctions.watchStart(BigInt(lotId), false, () => auctions.facility.startAuction(lotId)),
  );
}

/** Runs `start`, which returns whether it has put a lot up. The honest buyer then inspects the lot. */
export function watchOffer(game: Game, deal: number, lotId: number, start: () => Promise<boolean>): Promise<boolean> {
  return game.compare(async () => {
    if (!(await start())) return false;
    game.books.record.offered.set(lotId, deal);
    game.books.record.inspected.set(lotId, game.books.hardware.presentAssets(lotId));
    return true;
  });
}

/**
 * Buys a lot at its auction's price.
 * @param isKept whether the buyer keeps the lot's lease
 */
export async function buyLot(game: Game, deal: number, lotId: number, who: Person, isKept = false): Promise<void> {
  const facility = game.stage.deals[deal]!.facility.connect(game.person(who));
  const { hardware, ledger, record } = game.books;
  const priceAssets = await facility.auctionPriceAssets(lotId);
  await game.read();
  const isForced = game.books.isForced(deal);
  const rentAssets = game.books.listedRentAssets(lotId);
  const check = await watchSale(game, deal, lotId, isKept);
  await game.compare(async () => {
    // The price is checked below. The income of unsettled days goes to the lot's buyer.
    holdersMayLose(game, hardware.presentAssets(lotId) - priceAssets);
    holdersMayLose(game, ledger.earnedAssets(lotId));
    const seen = await facility.offerHash(lotId);
    await bring(game, "capitalAssets", () => facility.buySeen(lotId, priceAssets, isKept, seen));
    record.offered.delete(lotId);
    if (!game.stage.deals[deal]!.isPurchase) record.facilities[deal]!.soldAssets += most(priceAssets - rentAssets, 0n);
    record.sold.add(game.books.lettingOf(lotId)?.leaseId ?? 0n);
  });
  const worth = money(hardware.presentAssets(lotId));
  hold(
    priceAssets >= leastLotPrice(game, deal, lotId, isForced),
    `a lot that is worth ${worth} went for ${money(priceAssets)}, and nobody could have bid more`,
  );
  await check();
}

/** The honest buyer looks at every lot that was put up. Returns whether any is left that it may want later. */
export async function bidForLots(game: Game): Promise<boolean> {
  const { hardware, record } = game.books;
  for (const [lotId, deal] of record.offered) {
    const { facility } = game.stage.deals[deal]!;
    if (!(await facility.isPledged(lotId))) record.offered.delete(lotId);
    const priceAssets = await facility.auctionPriceAssets(lotId).catch(refused);
    if (priceAssets === undefined) {
      record.offered.delete(lotId);
      continue;
    }
    const worthAssets = hardware.presentAssets(lotId);
    if (priceAssets * 100n > worthAssets * LOT_BID_PERCENT) record.inspected.set(lotId, worthAssets);
    else await buyLot(game, deal, lotId, "buyer").catch(refused);
  }
  return record.offered.size > 0;
}
