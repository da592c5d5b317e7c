import type { Game } from "../game.ts";
import { DAY } from "../stage.ts";
import { bidForLots } from "./bidder.ts";

/**
 * Lets time pass. The rules trust that one bidder exists, so the honest buyer looks at lots on offer every day. An agent
 * that waits for its calls does so too.
 */
export async function elapse(game: Game, seconds: number): Promise<void> {
  const { clock } = game.stage;
  const untilAt = clock.now() + seconds;
  while (clock.now() < untilAt) {
    for (const agent of game.agents) await agent.keep();
    const isDaily = (await bidForLots(game)) || game.agents.some(({ isWaiting }) => isWaiting);
    await clock.pass(Math.min(untilAt - clock.now(), isDaily ? DAY : Infinity));
  }
}
