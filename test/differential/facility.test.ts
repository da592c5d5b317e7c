import { playHistory } from "./history.ts";
import { FacilityPlayer, openStage, openWorld } from "./facilityPlayer.ts";
import { FEAT_EVENTS } from "./feats.ts";
import { openRateSources } from "./rates.ts";
import { runHistories, type Lane } from "./running.ts";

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
  "buySeen",
  "purchase",
  "purchase of the last lot",
  "release",
  "refinance",
  "close",
  "close waits for a lost lot",
  "senior loss",
  "residual loss",
  "low DSCR in its cure period",
  "low DSCR cured",
  "low DSCR held by a standstill",
  "standstill",
  "standstill refused",
  "standstill cut short",
  "default held by a standstill",
  "auction stopped",
  "loan: sale",
  "loan: release",
  "purchase: forced sale",
  "purchase: further auction",
  "purchase: sale beyond all claims",
  "payOff",
  "payOff refused",
  "payOff at the claims",
  "releaseLost refused",
  "offerLot refused",
  "accelerate refused",
  "lot of another operator refused",
  "unwind",
  "unwind refused",
  "call above its table",
  "table binds",
  "table binds past its end",
  "table binds after a lot has left",
  "table binds after a partial raise",
  "payOff at the table's price",
  "refinance at the table's price",
  "evidence lapses",
  "payOff with lapsed evidence",
  "refinance refused",
  "facility blocklisted",
  "leases blocklisted",
  "sponsor blocklisted",
  "claim held by a blocklisting",
  ...FEAT_EVENTS,
];

/** Seeds that together show all of these. */
const SEEDS = [14, 25, 26, 34, 43, 57, 60, 84, 92, 96, 105, 110, 160, 180, 195, 200, 243, 249, 270, 328, 1047, 1109];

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
  const world = await openWorld();
  const stage = await openStage(world);
  const rateSources = hasDebtTerms ? await openRateSources(world) : undefined;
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
    await runHistories(() => createLane(true), DEBT_EVENTS, [1, 2, 3, 4, 5, 6, 7, 12]);
  });
});
