import { HOUR } from "../../contracts/capitalStage.ts";
import type { Game } from "../game.ts";
import { DAY } from "../stage.ts";
import { bidForLots } from "./bidder.ts";
import { liquidate, type Loan } from "./liquidator.ts";

/** A flag is void after a day without a step. */
const FLAG_SEC = DAY + HOUR;

/**
 * Lets time pass. The rules trust that one bidder exists, so the honest buyer looks at collateral on offer every hour,
 * and at lots on offer every day. An agent that waits for its calls also looks every day.
 * @param isKept whether the keeper is there to take the steps of loans
 */
export async function elapse(game: Game, seconds: number, isKept = false): Promise<void> {
  const { clock } = game.stage;
  const untilAt = clock.now() + seconds;
  let offered: readonly Loan[] | undefined;
  while (clock.now() < untilAt) {
    const isFlagged = clock.now() < game.books.record.steppedAt + FLAG_SEC;
    offered = isFlagged ? (await liquidate(game, isKept, offered)).offered : [];
    const isLoanOffered = offered.length > 0;
    for (const agent of game.agents) await agent.keep();
    const isDaily = (await bidForLots(game)) || game.agents.some(({ isWaiting }) => isWaiting);
    await clock.pass(Math.min(untilAt - clock.now(), isLoanOffered ? HOUR : Infinity, isDaily ? DAY : Infinity));
  }
}
