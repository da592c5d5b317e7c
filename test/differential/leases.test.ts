import { LeaseHistory } from "./leaseHistory.ts";
import { createLeaseWorld } from "./leaseWorld.ts";
import { runHistories, type Lane } from "./running.ts";

/** What a run of all histories must have seen. */
const EVENTS = [
  "open TakeOrPay",
  "open Metered",
  "open IndexLinked",
  "settle",
  "settle refused",
  "cut period",
  "renewed period",
  "SLA credit",
  "efficiency bonus",
  "efficiency credit",
  "index never fixed",
  "late fee",
  "pay",
  "payFromEscrow",
  "prepay",
  "declareDefault",
  "damages with rent",
  "endSubordinate",
  "skipped hours",
  "meters missed",
  "terminate",
  "purchase",
  "renew",
  "refund",
  "assign",
  "markRelated",
];

async function createLane(hasSteps = false): Promise<Lane> {
  const world = await createLeaseWorld(6);
  return {
    // One to three years: there are several leases, one after the other.
    play: (random, monthCount) => new LeaseHistory(world, random, hasSteps).play(monthCount / 2),
    restart: () => world.stage.restart(),
  };
}

describe("Differential: leases", () => {
  it("show the balances of the model after every step of random histories", async function () {
    this.timeout(3_600_000);
    await runHistories(createLane, EVENTS);
  });

  it("do so with rents in steps", async function () {
    this.timeout(3_600_000);
    const events = ["settle", "cut period", "renewed period", "SLA credit", "damages with rent", "terminate"];
    // Seed 48 ends a purchase whose lot was passed before the last period was settled.
    await runHistories(() => createLane(true), events, [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 48]);
  });
});
