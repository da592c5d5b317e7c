import { appraise } from "../appraising.ts";
import { hold } from "../compute/rules.ts";
import { FEE_CAP, FIRST_PAYMENT_AT } from "../deals.ts";
import type { Game } from "../game.ts";
import { PLANNED_LOTS } from "../lots.ts";
import { checkReserve, unclaimedOf } from "../promises.ts";
import { refused } from "../refusal.ts";
import { advanceOf, DEBTORS_LOAN } from "../stage.ts";
import { allowDraw, allowFees, allowJuniorPayments } from "../trusted.ts";
import { money } from "../violation.ts";
import { least, sum } from "../worth.ts";

// The funding of a facility: draws, and the start of performing.

/** What the sponsor may still draw on a lot by the advance rate, as far as the escrow has it. */
export async function roomOf({ stage }: Game, deal: number, lotId: number): Promise<bigint> {
  const { facility } = stage.deals[deal]!;
  return least(advanceOf(lotId) - (await facility.drawnAssets(lotId)), await facility.escrowAssets());
}

async function pledgeAndDraw({ stage }: Game, deal: number, lotId: number, assets: bigint): Promise<void> {
  const { facility } = stage.deals[deal]!;
  const { operator } = stage.people;
  if (!(await facility.isPledged(lotId))) await stage.registry.connect(operator).offerLien(lotId, facility);
  await facility.connect(operator).draw(lotId, assets);
}

/** Returns a check that the escrow's use leaves no senior class short that had a usable value of par before. */
async function watchEscrow({ stage }: Game, deal: number): Promise<() => Promise<void>> {
  const { facility, tokens } = stage.deals[deal]!;
  const seniors = async () => {
    await appraise(stage).catch(refused);
    const found = [];
    for (const index of tokens.slice(1).keys()) {
      const { exitAssets, computedAt } = await stage.valuation.classValue(facility, index);
      found.push({ isUsable: computedAt > 0n, lackAssets: (await facility.outstandingAssets(index)) - exitAssets });
    }
    return found;
  };
  const before = await seniors();
  return async () => {
    for (const [index, { lackAssets }] of (await seniors()).entries()) {
      const wasAtPar = before[index]!.isUsable && before[index]!.lackAssets <= 0n;
      hold(!wasAtPar || lackAssets <= FEE_CAP, `escrow hid that a senior class lacks ${money(lackAssets)}`);
    }
  };
}

export async function draw(game: Game, deal: number, lotId: number, assets: bigint): Promise<void> {
  const check = await watchEscrow(game, deal);
  await game.compare(() => {
    allowDraw(game, lotId, assets);
    return pledgeAndDraw(game, deal, lotId, assets);
  });
  await check();
}

export async function startPerforming(game: Game, deal: number): Promise<void> {
  const juniorAssets = async () => sum((await unclaimedOf(game, deal)).slice(1));
  const check = await watchEscrow(game, deal);
  await game.compare(async () => {
    // A facility that starts on or after its first date owes that date's fees at once.
    if (game.stage.clock.now() >= FIRST_PAYMENT_AT) allowFees(game);
    const before = await juniorAssets();
    await game.stage.deals[deal]!.facility.connect(game.person("operator")).startPerforming();
    allowJuniorPayments(game, (await juniorAssets()) - before);
  });
  await check();
  await checkReserve(game, deal);
}

/** Funds both facilities as planned, so that they perform from the first second of a history. */
export async function fundAsPlanned(game: Game): Promise<void> {
  for (const [deal, { facility, reserveAssets }] of game.stage.deals.entries()) {
    for (const lotId of PLANNED_LOTS[deal]!) {
      const freeAssets = (await facility.escrowAssets()) - reserveAssets;
      await pledgeAndDraw(game, deal, lotId, least(await roomOf(game, deal, lotId), freeAssets));
    }
    await facility.connect(game.person("operator")).startPerforming();
  }
  await appraise(game.stage);
  const { markets, places } = game.stage;
  const debtor = game.person("debtor");
  await markets.connect(debtor).borrow(places[0]!.params, DEBTORS_LOAN, 0, debtor, debtor);
}
