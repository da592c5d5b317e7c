import { expect } from "chai";

import { fromOneServer } from "../../../server/agent/oneServer.ts";
import { UUIDS, scrapeOf } from "./bench.ts";
import { parseScrape } from "../protocol/parseScrape.ts";

const START_MS = 490_000 * 3_600_000;
const END_MS = START_MS + 3_600_000;

/** What a server sends of a board: it reads the counter at a time, and writes the time of its own clock. */
interface Server {
  readonly offsetMs: number;
  readonly intervalMs?: number;
  readonly aheadMs?: number;
  readonly isUp?: (atMs: number) => boolean;
  readonly figures?: "energy" | "activity" | "all";
}

const energyAt = (trueMs: number) => BigInt(5_000_000_000 + Math.round((trueMs - START_MS) * 0.7));

function scrapesOf(server: Server, counter = energyAt) {
  const { offsetMs, intervalMs = 15_000, aheadMs = 0, isUp = () => true, figures = "all" } = server;
  const times = Array.from(
    { length: Math.ceil(3_660_000 / intervalMs) },
    (_, n) => START_MS + offsetMs + n * intervalMs,
  );
  return times.filter(isUp).map((trueMs) => ({
    atMilliSec: BigInt(trueMs + aheadMs),
    wallEnergyMJ: undefined,
    scrape: parseScrape(
      scrapeOf({
        ...(figures === "activity" ? {} : { energyMJ: counter(trueMs) }),
        ...(figures === "energy" ? {} : { smActive: ((trueMs / 1000) % 100) / 100 }),
      }),
    ),
  }));
}

const choose = (...servers: ReturnType<typeof scrapesOf>[]) =>
  fromOneServer(
    servers.flat().sort((a, b) => Number(a.atMilliSec - b.atMilliSec)),
    { endMilliSec: BigInt(END_MS), lastCounterMJ: () => null },
  );

describe("scrapes of two Prometheus servers", () => {
  for (const [name, a, b] of [
    ["clocks some seconds apart", { offsetMs: 1000 }, { offsetMs: 4000, aheadMs: -5000 }],
    ["the other one ahead", { offsetMs: 3000 }, { offsetMs: 9000, aheadMs: 4000 }],
    ["almost the same moments", { offsetMs: 3000 }, { offsetMs: 3000, aheadMs: 300 }],
    [
      "scrapes every second minute",
      { offsetMs: 3000, intervalMs: 60_000 },
      { offsetMs: 3000, intervalMs: 60_000, aheadMs: 2000 },
    ],
  ] as [string, Server, Server][]) {
    it(`are reduced to those of one server: ${name}`, () => {
      const [one, other] = [scrapesOf(a), scrapesOf(b)];
      const chosen = choose(one, other);
      expect(
        [one, other].some((own) => own.length === chosen.length && own.every((scrape, i) => scrape === chosen[i])),
      ).to.equal(true);
    });
  }

  it("switch to the other server while one is away, and lose no energy", () => {
    const isAway = (atMs: number) => atMs > START_MS + 600_000 && atMs < START_MS + 1_800_000;
    const one = scrapesOf({ offsetMs: 1000, isUp: (atMs) => !isAway(atMs) });
    const other = scrapesOf({ offsetMs: 6000, aheadMs: -3000, isUp: (atMs) => atMs < START_MS + 2_400_000 });
    const chosen = choose(one, other);
    const times = chosen.map(({ atMilliSec }) => Number(atMilliSec));
    expect(Math.max(...times.slice(1).map((atMs, i) => atMs - times[i]!))).to.be.at.most(30_000);
    const counters = chosen.map(({ scrape }) => scrape.samples[0]!.energyMJ!);
    expect(counters.every((value, i) => i === 0 || value >= counters[i - 1]!)).to.equal(true);
  });

  it("show a counter that restarted once", () => {
    const restartMs = START_MS + 1_000_500;
    const counter = (atMs: number) =>
      atMs < restartMs ? energyAt(atMs) : BigInt(Math.round((atMs - restartMs) * 0.7));
    // Half an interval apart, the two cannot be told from one that scrapes twice as often.
    for (const offsetMs of [4000, 7500 + 9000]) {
      const chosen = choose(scrapesOf({ offsetMs: 0 }, counter), scrapesOf({ offsetMs, aheadMs: -9000 }, counter));
      const counters = chosen.map(({ scrape }) => scrape.samples[0]!.energyMJ!);
      expect(counters.filter((value, i) => i > 0 && value < counters[i - 1]!)).to.have.length(1);
    }
  });

  it("are all kept where there is one server: with gaps, at odd times, or with two jobs", () => {
    const one = scrapesOf({ offsetMs: 1000, isUp: (atMs) => (atMs / 1000) % 7 > 2 });
    expect(choose(one)).to.deep.equal(one);
    const odd = scrapesOf({ offsetMs: 1000 }).filter((_, i) => [1, 2, 4, 7, 12, 20, 33, 54].includes(i));
    expect(choose(odd)).to.deep.equal(odd);
    const jobs = [scrapesOf({ offsetMs: 1000, figures: "energy" }), scrapesOf({ offsetMs: 6000, figures: "activity" })];
    expect(choose(...jobs)).to.have.length(jobs.flat().length);
    expect(UUIDS).to.include(one[0]!.scrape.samples[0]!.uuid);
  });
});
