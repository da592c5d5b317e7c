import { playHistory } from "./history.ts";
import { createWorld } from "../contracts/facility-world.ts";
import { ACTOR_COUNT, FacilityPlayer } from "./facilityPlayer.ts";
import { openRateSources } from "./rates.ts";
import { runHistories, type Lane } from "./running.ts";
import { Stage } from "./stage.ts";

/** What a run of all histories must have seen. */
const EVENTS = [
  "Performing to CashTrap by DSCR",
  "CashTrap to Performing by DSCR",
  "Performing to EarlyAmortisation by DSCR",
  "CashTrap to EarlyAmortisation by DSCR",
  "declareLtv",
  "cureLtv",
  "declareCoverage",
  "cureCoverage",
  "declareCountry",
  "cureCountry",
  "declareAmortisation",
  "declareInterestDefault",
  "declareMaturityDefault",
  "ratchet",
  "paid Fee",
  "paid Interest",
  "paid Reserve",
  "paid Principal",
  "paid Turbo",
  "paid Trap",
  "paid FeeExcess",
  "paid Residual",
  "interest missed",
  "missed dates",
  "surplus",
  "price of a lot",
  "prepayment",
  "principal account paid Fee",
  "principal account paid Interest",
  "principal account paid Principal",
  "principal account paid FeeExcess",
  "principal account paid Residual",
  "found money waits",
  "deficiency refilled",
  "sale beyond all claims",
  "listed lot missing",
  "date of a table",
  "date of an empty facility",
  "lot that cannot be drawn on",
  "draw limited by the book value",
  "default on instalments",
  "default on idle lots",
  "auctions void",
  "sale outside enforcement",
  "money after the close",
  "claim",
  "transfer",
  "startAuction",
  "buy",
  "buyLet",
  "purchase",
  "purchase of the last lot",
  "release",
  "refinance",
  "close",
  "senior loss",
  "residual loss",
];

/** Seeds that together show all of these. */
const SEEDS = [...Array.from({ length: 26 }, (_, place) => place + 1), 29, 37, 43, 64, 66];

const DEBT_EVENTS = [
  "Actual365",
  "BondBasis",
  "date with a cut-off",
  "date of a table",
  "index below its floor",
  "index within its limits",
  "index above its cap",
  "fixing missed",
  "fixing a second too late",
  "reserve shrunk",
  "reserve at its floor",
  "missed dates",
  "startAuction",
  "close",
];

async function createLane(hasDebtTerms = false): Promise<Lane> {
  const world = await createWorld();
  const { asset, rent, facility, senior } = world;
  const stage = await Stage.create(world, ACTOR_COUNT, [facility.interface, senior.interface]);
  const acts = [];
  for (const [actorIndex, actor] of stage.actors.entries()) {
    await world.admit(actor);
    await asset.mint(actor, 10n ** 40n);
    const data = asset.interface.encodeFunctionData("approve", [await rent.getAddress(), 2n ** 256n - 1n]);
    acts.push({ actorIndex, target: await asset.getAddress(), data, isRefused: false, text: "approve" });
  }
  await stage.play((await stage.latestAt()) + 1n, acts, true);
  const rateSources = hasDebtTerms ? await openRateSources(world, stage) : undefined;
  await stage.keep();
  return {
    play: (random, monthCount) => playHistory(new FacilityPlayer(stage, random, world, rateSources), monthCount),
    restart: () => stage.restart(),
  };
}

describe("Differential: facilities", () => {
  it("show the balances of the model after every step of random histories", async function () {
    this.timeout(3_600_000);
    await runHistories(createLane, EVENTS, SEEDS);
  });

  it("do so with debt terms, in a token whose exchange rate moves", async function () {
    this.timeout(3_600_000);
    await runHistories(() => createLane(true), DEBT_EVENTS, [1, 2, 3, 4, 5, 6, 7, 8]);
  });
});
