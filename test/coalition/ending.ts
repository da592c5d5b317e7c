import type { Game } from "./game.ts";
import { appraise } from "./appraising.ts";
import { endCompute } from "./compute/keeper.ts";
import { demand } from "./demand.ts";
import { keepDay } from "./keeper.ts";
import { reasonOf, refused } from "./refusal.ts";
import { CLIENTS, GROUP, PEOPLE } from "./stage.ts";
import { Violation } from "./violation.ts";

// Checks that no history blocks the system for good. After the group's last move it must still be possible to appraise,
// run the payment dates, claim, liquidate, redeem and empty the compute market.

/** The longest acceptable wait: for a held valuation, for a payment date's rent, or for a redemption batch's price. */
const PATIENCE_DAYS = 45;

export async function end(game: Game): Promise<void> {
  const { deals, vault, tokens } = game.stage;
  const depositor = game.person("depositor");
  for (const who of GROUP) await game.stage.gate.freeze(game.person(who), false);
  for (let day = 0; day < 2; ++day) await keepDay(game);
  await demand("appraise the facilities", () => appraise(game.stage));
  await vault
    .connect(depositor)
    .requestRedeem(await vault.balanceOf(depositor), depositor, depositor)
    .catch(refused);

  const { clock } = game.stage;
  for (const { facility } of deals) {
    const dueAt = Number(await facility.nextPaymentAt());
    if (dueAt > clock.now()) await game.pass(dueAt - clock.now());
  }
  for (let day = 0; day < PATIENCE_DAYS && (await areDatesDue(game)); ++day) await keepDay(game);
  if (await areDatesDue(game)) throw new Violation(`no payment date was run in ${PATIENCE_DAYS} days`);
  await keepDay(game);
  await keepDay(game);
  await demand("appraise the facilities", () => appraise(game.stage));

  // A valuation that jumped is held back for a while, so wait until it can be used.
  const fulfil = () => vault.fulfil();
  for (let day = 0; day < PATIENCE_DAYS && (await isStale(fulfil)); ++day) await keepDay(game);
  await demand("redeem shares of the vault", fulfil, ["Vault_NothingRequested", "Vault_NotEnoughCash"]);
  for (const who of PEOPLE.filter((one) => !CLIENTS.includes(one)))
    for (const token of tokens)
      await demand(`claim for ${who}`, () => token.claimFor(game.person(who)), ["ClassToken_NothingToClaim"]);
  await demandLoans(game);
  await endCompute(game);
}

/** Tries `act`, and returns whether the vault refused it because its valuation is stale. */
async function isStale(act: () => Promise<unknown>): Promise<boolean> {
  return act().then(
    () => false,
    (error: unknown) => reasonOf(error) === "Vault_StaleValue",
  );
}

async function areDatesDue({ stage }: Game): Promise<boolean> {
  for (const { facility } of stage.deals) {
    const state = Number(await facility.state());
    if (state >= 2 && state <= 5 && (await facility.nextPaymentAt()) <= stage.clock.now()) return true;
  }
  return false;
}

/** Checks that each loan is healthy or can be liquidated. */
async function demandLoans(game: Game): Promise<void> {
  const { markets, places } = game.stage;
  for (const { id, params } of places) {
    for (const who of GROUP) {
      const borrower = game.person(who);
      const { borrowShares } = await markets.position(id, borrower);
      if (borrowShares === 0n) continue;
      const by = markets.connect(game.person("buyer"));
      const liquidate = () => by.liquidate.staticCall(params, borrower, 0, borrowShares, "0x");
      await demand(`liquidate ${who}`, liquidate, ["Market_Healthy"]);
    }
  }
}
