import { id } from "ethers";
import { POINTS_BPS } from "../contracts/capitalValues.ts";
import { isDateDue, keepDay } from "./actors/keeper.ts";
import { collect, listLoans, sweep } from "./actors/loans.ts";
import { elapse } from "./actors/watching.ts";
import { appraise } from "./appraising.ts";
import { placeOf } from "./chain/contracts.ts";
import { endCompute } from "./compute/keeper.ts";
import { demand } from "./demand.ts";
import type { Game } from "./game.ts";
import { checkClosed } from "./promises.ts";
import { refused } from "./refusal.ts";
import { A, DAY, GROUP, HOLDINGS, PEOPLE } from "./stage.ts";
import { OTHER_MODEL } from "./system.ts";
import { darkTokens, endDoubt } from "./trusted.ts";
import { Violation } from "./violation.ts";

// Checks that no history blocks the system for good. After the group's last move it must still be possible to appraise,
// run the payment dates, claim, end loans and empty the compute market.

/** The longest acceptable wait: for a payment date's rent, or for a price. */
const PATIENCE_DAYS = 45;

export async function end(game: Game): Promise<void> {
  const { deals, tokens, clock, valuation } = game.stage;
  for (const who of GROUP) await game.stage.gate.freeze(game.person(who), false);
  // The risk officer is trusted to set a missing curve in the end.
  await valuation.setCurve(id(OTHER_MODEL), clock.now(), 400 * DAY, 0, POINTS_BPS);
  game.books.record.tenantPaysAt = 0;
  for (let day = 0; day < 2; ++day) await keepDay(game);
  await demand("appraise the facilities", () => appraise(game.stage));

  for (const { facility } of deals) await elapse(game, Number(await facility.nextPaymentAt()) - clock.now());
  const areDatesDue = async () => (await isDateDue(game, 0)) || isDateDue(game, 1);
  for (let day = 0; day < PATIENCE_DAYS && (await areDatesDue()); ++day) await keepDay(game);
  if (await areDatesDue()) throw new Violation(`no payment date was run in ${PATIENCE_DAYS} days`);
  for (let day = 0; day < 2; ++day) await keepDay(game);
  await endDoubt(game);
  await demand("appraise the facilities", () => appraise(game.stage));
  for (const deal of deals.keys()) await checkClosed(game, deal);

  for (let day = 0; day < PATIENCE_DAYS && (await findUnpriced(game)) !== undefined; ++day) {
    await keepDay(game);
    await endDoubt(game);
  }
  const unpriced = await findUnpriced(game);
  if (unpriced !== undefined) throw new Violation(`${unpriced} had no value for ${PATIENCE_DAYS} days`);
  for (const who of PEOPLE)
    for (const token of (HOLDINGS[who] ?? []).map((place) => tokens[place]!))
      if ((await token.claimableAssets(game.person(who))) > 0n)
        await demand(`claim for ${who}`, () => token.claimFor(game.person(who)));
  await demandLoans(game);
  await endCompute(game);
  await game.books.verify();
}

/** Names a most senior class that is still owed money and has no usable value, unless a dark lot is the cause. */
async function findUnpriced(game: Game): Promise<string | undefined> {
  const { deals, valuation, clock } = game.stage;
  await appraise(game.stage).catch(refused);
  const dark = await darkTokens(game);
  for (const [deal, { facility, tokens }] of deals.entries()) {
    if (dark.includes(placeOf(tokens[A]!)) || (await facility.claimAssets(A)) === 0n) continue;
    const { computedAt, maxAgeSec } = await valuation.classValue(facility, A);
    if (clock.now() > computedAt + maxAgeSec) return `F${deal + 1}A`;
  }
  return undefined;
}

/** Checks that each borrower can repay and take all its shares, and that depositors in a wind-up get equal parts. */
async function demandLoans(game: Game): Promise<void> {
  const { markets, places } = game.stage;
  for (const loan of await listLoans(game)) {
    const [{ id, params }, owner] = [places[loan.market]!, game.person(loan.borrower)];
    await demand("sweep income", () => sweep(game, loan));
    const { collateralShares } = await markets.position(id, owner);
    const { repayAndWithdraw } = markets.connect(owner);
    if (collateralShares > 0n)
      await demand(`return the shares of ${loan.borrower}`, () =>
        repayAndWithdraw.staticCall(params, collateralShares, owner, owner),
      );
  }
  for (const [market, { params }] of places.entries())
    if (await markets.isWindingUp(params))
      for (const who of [...GROUP, "lender"] as const)
        await demand(`collect for ${who}`, () => collect(game, market, who));
}
