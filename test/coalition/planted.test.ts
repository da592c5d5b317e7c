import { join } from "node:path";
import { expect } from "chai";
import { ROLES } from "../../server/deploy/governance.ts";
import { calendarOf } from "../../server/model/dealTerms.ts";
import { PUBLIC_ROLE_ID } from "../../server/protocol/restricted.ts";
import { FAULTS, PAYMENTS, plant } from "../../scripts/mutate/planted.ts";
import { libraryCode } from "../../scripts/mutate/syntax.ts";
import { NOTICE_SEC } from "./agent/office.ts";
import { Game } from "./game.ts";
import { play } from "./history.ts";
import { KNOWN } from "./known.ts";
import { playStory } from "./lives/history.ts";
import { KNOWN_LIVES } from "./lives/known.ts";
import { guardedStage, lifeStage, type LifeStage, type Tools } from "./lives/stage.ts";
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

  async function playWith(faultId: number, name: string) {
    const story = KNOWN_LIVES[name];
    if (story !== undefined) return playStory(story.isGuarded ? await guarded() : stage, story, { faultId });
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

// These faults need no build. test/coalition/histories.test.ts shows that their lives break nothing without them.
describe("Planted fault in the tools of a guarded deal", () => {
  const withTools = (stage: LifeStage, tools: Partial<Tools>): LifeStage => ({
    ...stage,
    guarded: { ...stage.guarded!, tools: { ...stage.guarded!.tools, ...tools } },
  });
  const withCall = (stage: LifeStage, call: () => Promise<unknown>): LifeStage => ({
    ...stage,
    async restore() {
      await stage.restore();
      await call();
    },
  });
  const unguard = (stage: LifeStage) => {
    const { manager, markets } = stage.guarded!;
    return withCall(stage, () =>
      manager.setTargetFunctionRole(markets, [markets.interface.getFunction("createMarket").selector], PUBLIC_ROLE_ID),
    );
  };
  const shortenNotice = (delaySec: number) => (stage: LifeStage) =>
    withCall(stage, async () => {
      await stage.guarded!.manager.revokeRole(ROLES.ENFORCER.roleId, stage.agent);
      await stage.guarded!.manager.grantRole(ROLES.ENFORCER.roleId, stage.agent, delaySec);
    });
  const faults: [name: string, plant: (stage: LifeStage) => LifeStage, moves: string, message: RegExp][] = [
    [
      "anyone may create a market, and a deposit is taken",
      unguard,
      "a holder's own market takes a deposit",
      /lent it 1,000,000 against one share/,
    ],
    [
      "the keeper does not start the funding",
      (stage) => withTools(stage, { omittedVerb: "startFunding" }),
      "a sponsor draws after two rents, or after February's",
      /day 71, and kept 816,000 of listed rent/,
    ],
    [
      "the raise ends on the first day of the leases",
      (stage) => withTools(stage, { raiseUntilAt: (deal) => calendarOf(deal).fundedAt }),
      "a sponsor draws after two rents, or after February's",
      /day 29, and kept 408,000 of listed rent/,
    ],
    [
      "the agent's role has no delay",
      shortenNotice(0),
      "an idle lot is offered, dishonest agent",
      /without seven days/,
    ],
    [
      "the agent's delay is a second short",
      shortenNotice(NOTICE_SEC - 1),
      "an idle lot is offered, dishonest agent",
      /less than seven days/,
    ],
  ];

  for (const [name, plantIn, moves, message] of faults)
    it(`is found by its moves: ${name}`, async () => {
      const found = await playStory(plantIn(await guarded()), KNOWN_LIVES[moves]!);
      expect(found?.message).to.match(message);
      if (areBuilt) process.stdout.write(`      ${found!.message}\n`);
    });
});

let deployed: Promise<LifeStage> | undefined;
const guarded = () => (deployed ??= guardedStage());

let code: string | undefined;

/** Replaces the deployed Payments library with a build that contains its planted faults. */
async function replacePayments({ clock, libraries }: Core): Promise<void> {
  code ??= libraryCode(ROOT, plant(ROOT, PLANTED), PAYMENTS, "Payments");
  await clock.request("hardhat_setCode", [libraries["Payments"], code]);
}
