import { Agent } from "../agent/agent.ts";
import { Office } from "../agent/office.ts";
import type { Character } from "../agent/tally.ts";
import { appraise, pledgedLots } from "../appraising.ts";
import type { Game } from "../game.ts";
import { refused } from "../refusal.ts";
import { watchOffer } from "./bidder.ts";
import { fixIndex } from "./keeper.ts";

/** The agent of both facilities. Whatever its character, none of its calls may cost anybody anything by itself. */
export function appointAgents(game: Game, character: Character): Agent[] {
  const { stage, books } = game;
  const office = new Office(stage);
  return books.auctions.map(
    (auctions, deal) =>
      new Agent(stage, office, character, {
        auctions,
        listLots: async () => (await pledgedLots(stage, deal)).map(BigInt),
        wake: () => undefined,
        note: (feat) => game.note(feat),
        async watch(verb, lotId, send) {
          if (verb === "offerLot") return watchOffer(game, deal, Number(lotId), send);
          await fixIndex(game);
          await appraise(stage).catch(refused);
          return game.compare(send);
        },
      }),
  );
}
