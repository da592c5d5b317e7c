import { join } from "node:path";
import { expect } from "chai";
import { FAULTS, PAYMENTS, plant } from "../../scripts/mutate/planted.ts";
import { libraryCode } from "../../scripts/mutate/syntax.ts";
import { Game } from "./game.ts";
import { play } from "./history.ts";
import { KNOWN } from "./known.ts";
import { playStory } from "./lives/history.ts";
import { KNOWN_LIVES } from "./lives/known.ts";
import { lifeStage, type LifeStage } from "./lives/stage.ts";
import type { Core } from "./system.ts";

// Checks that the coalition's tests detect faults that are planted in the contracts. `npm run invariants -- --faults`
// builds all of them in (scripts/invariants.ts); an ordinary run plants only those of the Payments library.

const ROOT = join(import.meta.dirname, "../..");
const areBuilt = process.env["MUTATED"] === "true";
/** A part of a fault's name, to check only that one. */
const ONLY = process.env["COALITION_FAULT"] ?? "";
const PLANTED = FAULTS.filter(({ name, file }) => (areBuilt || file === PAYMENTS) && name.includes(ONLY));
if (PLANTED.length === 0) throw new Error(`No fault of this build has "${ONLY}" in its name. Correct COALITION_FAULT.`);

describe("Planted fault", () => {
  let game: Game;
  let stage: LifeStage;

  before(async function () {
    game = await Game.create(areBuilt ? undefined : replacePayments);
    stage = await lifeStage(areBuilt ? undefined : replacePayments);
  });

  function playWith(faultId: number, name: string) {
    if (name in KNOWN_LIVES) return playStory(stage, KNOWN_LIVES[name]!, { faultId });
    game.faultId = faultId;
    return play(game, KNOWN[name]!);
  }

  if (!areBuilt) it("has one place in the contracts", () => void plant(ROOT));

  for (const fault of PLANTED) {
    it(`is found by its moves, which break nothing without it: ${fault.name}`, async () => {
      expect((await playWith(0, fault.moves))?.message).to.equal(undefined);
      const found = await playWith(FAULTS.indexOf(fault) + 1, fault.moves);
      if (found === undefined) throw new Error("Its moves break nothing with it either.");
      if (areBuilt) process.stdout.write(`      after ${found.moves.length} moves: ${found.message}\n`);
    });
  }
});

let code: string | undefined;

/** Replaces the deployed Payments library with a build that contains its planted faults. */
async function replacePayments({ clock, libraries }: Core): Promise<void> {
  code ??= libraryCode(ROOT, plant(ROOT, PLANTED), PAYMENTS, "Payments");
  await clock.request("hardhat_setCode", [libraries["Payments"], code]);
}
