import { id } from "ethers";
import { HOUR } from "../contracts/capitalStage.ts";
import { POINTS_BPS } from "../contracts/capitalValues.ts";
import { isDateDue, keepDay } from "./actors/keeper.ts";
import { liquidation, loansOf } from "./actors/liquidator.ts";
import { askBack, fulfil } from "./actors/redeemer.ts";
import { elapse } from "./actors/watching.ts";
import { appraise } from "./appraising.ts";
import { endCompute } from "./compute/keeper.ts";
import { demand } from "./demand.ts";
import type { Game } from "./game.ts";
import { checkClosed } from "./promises.ts";
import { reasonOf, refused } from "./refusal.ts";
import { DAY, GROUP, HOLDINGS, PEOPLE } from "./stage.ts";
import { OTHER_MODEL } from "./system.ts";
import { darkTokens, endDoubt } from "./trusted.ts";
import { Violation } from "./violation.ts";

// Checks that no history blocks the system for good. After the group's last move it must still be possible to appraise,
// run the payment dates, claim, liquidate, redeem and empty the compute market.

/** The longest acceptable wait: for a payment date's rent, or for a value that the vault can use. */
const PATIENCE_DAYS = 45;
/** A batch waits for cash, or for the next day's step. */
const WAITS = ["Vault_NothingRequested", "Vault_NotEnoughCash", "Vault_ExitTooLow"];

export async function end(game: Game): Promise<void> {
  const { deals, vault, tokens, clock, valuation } = game.stage;
  const depositor = game.person("depositor");
  for (const who of GROUP) await game.stage.gate.freeze(game.person(who), false);
  // One class without a value stops the vault, so the risk officer is trusted to set a missing curve in the end.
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

  await askBack(game, "depositor", await vault.balanceOf(depositor)).catch(refused);
  await elapse(game, HOUR);
  const fill = () => fulfil(game).catch((error: unknown) => excuseDarkClass(game, error));
  for (let day = 0; day < PATIENCE_DAYS && (await isStale(fill)); ++day) {
    await keepDay(game);
    await endDoubt(game);
  }
  await demand("redeem shares of the vault", fill, WAITS);
  for (const who of PEOPLE)
    for (const token of (HOLDINGS[who] ?? []).map((place) => tokens[place]!))
      if ((await token.claimableAssets(game.person(who))) > 0n)
        await demand(`claim for ${who}`, () => token.claimFor(game.person(who)));
  await demandLoans(game);
  await endCompute(game);
  await game.books.verify();
}

/** Rethrows the vault's refusal, unless it names a class that has no price because of a dark lot. */
async function excuseDarkClass(game: Game, error: unknown): Promise<void> {
  const isNamed = (token: string) => String(error).includes(token.slice(2).toLowerCase());
  if (reasonOf(error) !== "Vault_StaleValue" || !(await darkTokens(game)).some(isNamed)) throw error;
}

/** Tries `act`, and returns whether the vault refused it because its valuation is stale. */
async function isStale(act: () => Promise<unknown>): Promise<boolean> {
  return act().then(
    () => false,
    (error: unknown) => reasonOf(error) === "Vault_StaleValue",
  );
}

/** Checks that each loan is healthy or can be liquidated. */
async function demandLoans(game: Game): Promise<void> {
  const { markets, places } = game.stage;
  for (const loan of await loansOf(game)) {
    const { borrowShares } = await markets.position(places[loan.market]!.id, game.person(loan.borrower));
    const { ask } = liquidation(game, loan, "buyer", 0n, borrowShares);
    const isDark = (await darkTokens(game)).includes(places[loan.market]!.params.collateralToken);
    const allowed = ["Market_Healthy", ...(isDark ? ["Valuation_RentInDoubt"] : [])];
    await demand(`liquidate ${loan.borrower}`, () => game.withValue(ask), allowed);
  }
}
