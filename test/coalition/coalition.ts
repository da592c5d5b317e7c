import { Game } from "./game.ts";
import { play, type Break } from "./history.ts";
import type { Move } from "./move.ts";

/** Plays a list of moves on a new stage. Returns the violation, if there was one. */
export async function playOnce(moves: readonly Move[]): Promise<Break | undefined> {
  return play(await Game.create(), moves);
}
