import { expect } from "chai";
import fc from "fast-check";

import { match } from "../../../server/readmodel/compute/matching/match.ts";
import { assetsOf, meets, type Offer, type Request } from "../../../server/readmodel/compute/matching/offer.ts";
import { openSolver, type Solver } from "../../../server/readmodel/compute/matching/solver.ts";

/** More of them are tried by hand: MATCH_RUNS=5000. */
const RUNS = Number(process.env["MATCH_RUNS"] ?? 200);

interface OfferFacts {
  readonly freeCounts: number[];
  readonly posted: number;
  /** By hour: what a GPU-hour's power costs. */
  readonly power?: readonly number[];
  readonly sellable?: number | undefined;
  readonly site?: number;
  readonly host?: number;
}

/** An offer with the contract's price: the posted one, or the mean cost of power if that is more. */
function offerOf({ freeCounts, posted, power = [], sellable, site = 0, host = 1 }: OfferFacts, unit = 1n): Offer {
  const meanOf = (costs: number[]) => Math.ceil(costs.reduce((sum, cost) => sum + cost, 0) / Math.max(1, costs.length));
  return {
    siteId: String(site),
    freeCounts,
    hostGpuCount: host,
    capAssets: 9n * unit * BigInt(Math.ceil(posted / 5)),
    sellableAssets: sellable === undefined ? undefined : BigInt(sellable) * unit,
    priceOf: (from, until) => BigInt(Math.max(posted, meanOf(power.slice(from, until)))) * unit,
  };
}

/** The cost and the number of purchases of the best match, by trying every way to fill the GPUs one by one. */
function bruteForce(offers: readonly Offer[], request: Request): [bigint, number] | undefined {
  const { gpuCount, hourCount, maxPriceAssets, isOneSite, isUnbroken } = request;
  const free = offers.map(({ freeCounts }) => [...freeCounts]);
  const spent = offers.map(() => 0n);
  const taken: [offer: number, from: number, until: number][] = [];
  let best: [bigint, number] | undefined;
  const fill = (gpu: number, from: number): void => {
    if (from === hourCount) {
      fill(gpu + 1, 0);
      return;
    }
    const assets = spent.reduce((sum, one) => sum + one);
    if (best !== undefined && assets > best[0]) return;
    if (gpu === gpuCount) {
      const purchases = [...Map.groupBy(taken, String).values()];
      if (purchases.some((gpus) => gpus.length % offers[gpus[0]![0]]!.hostGpuCount! !== 0)) return;
      const count = purchases.length;
      if (best === undefined || assets < best[0] || count < best[1]) best = [assets, count];
      return;
    }
    for (const [place, offer] of offers.entries()) {
      if (isOneSite === true && taken.some(([other]) => offers[other]!.siteId !== offer.siteId)) continue;
      for (let until = isUnbroken === true ? hourCount : from + 1; until <= hourCount; until++) {
        const price = offer.priceOf(from, until);
        const cost = price * BigInt(until - from);
        if (price > offer.capAssets || price > (maxPriceAssets ?? price)) continue;
        if (offer.sellableAssets !== undefined && spent[place]! + cost > offer.sellableAssets) continue;
        if (free[place]!.slice(from, until).includes(0)) continue;
        const book = (sign: number) => {
          for (let hour = from; hour < until; hour++) free[place]![hour]! -= sign;
          spent[place]! += BigInt(sign) * cost;
        };
        book(1);
        taken.push([place, from, until]);
        fill(gpu, until);
        taken.pop();
        book(-1);
      }
    }
  };
  fill(0, 0);
  return best;
}

const between = (min: number, max: number) => fc.integer({ min, max });
const maybe = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined, freq: 2 });
const CASES = between(1, 4).chain((hourCount) => {
  const byHour = (value: fc.Arbitrary<number>) => fc.array(value, { minLength: hourCount, maxLength: hourCount });
  const said = fc.record({
    freeCounts: fc.oneof(byHour(between(0, 3)), byHour(fc.constant(2))),
    posted: between(1, 5),
    power: fc.oneof(fc.constant([]), byHour(between(0, 11))),
    sellable: maybe(between(0, 30)),
    site: between(0, 1),
    host: fc.constantFrom(1, 1, 1, 2),
  });
  return fc.record({
    offers: fc.array(said, { minLength: 2, maxLength: 3 }),
    hourCount: fc.constant(hourCount),
    gpuCount: between(1, hourCount === 4 ? 2 : 3),
    maxPrice: maybe(between(3, 9)),
    isOneSite: fc.constantFrom(false, false, true),
    isUnbroken: fc.constantFrom(false, false, false, true),
    // Tokens of 0, 6 and 18 decimals.
    unit: fc.constantFrom(1n, 1_000_003n, 10n ** 18n + 7n),
  });
});

describe("the matching", function () {
  this.timeout(600_000);
  const failures: unknown[] = [];
  const solver = openSolver({ limitMs: 60_000, onError: (error) => failures.push(error) });
  const busy: Solver = () => Promise.resolve();
  afterEach(() => expect(failures.splice(0)).to.deep.equal([]));

  it("finds the cost and the number of purchases that brute force finds", async () => {
    const seen = { matched: 0, unmatched: 0, betterThanGreedy: 0 };
    for (const { offers: said, unit, maxPrice, ...wanted } of fc.sample(CASES, { numRuns: RUNS, seed: 15 })) {
      const offers = said.map((one) => offerOf(one, unit));
      const request = { ...wanted, maxPriceAssets: maxPrice === undefined ? undefined : BigInt(maxPrice) * unit };
      const about = JSON.stringify({ said, wanted, maxPrice });
      const { pieces, isOptimal } = await match(offers, request, solver);
      expect(pieces && [assetsOf(pieces), pieces.length], about).to.deep.equal(bruteForce(offers, request));
      expect(isOptimal, about).to.equal(true);
      const { pieces: simple } = await match(offers, request, busy);
      if (simple !== undefined) expect(meets(simple, request), about).to.equal(true);
      seen[pieces === undefined ? "unmatched" : "matched"] += 1;
      if (pieces !== undefined && (simple === undefined || assetsOf(simple) > assetsOf(pieces)))
        seen.betterThanGreedy += 1;
    }
    for (const [name, count] of Object.entries(seen)) expect(count, name).to.be.above(RUNS / 40);
  });

  it("leaves the cheapest GPU out if the rest would be a part of a host", async () => {
    const offers = [
      offerOf({ freeCounts: [1], posted: 1 }),
      offerOf({ freeCounts: [16], posted: 2, host: 8 }),
      offerOf({ freeCounts: [8], posted: 5 }),
    ];
    const counts = async (gpuCount: number) =>
      (await match(offers, { gpuCount, hourCount: 1 }, solver)).pieces?.map((piece) => piece.gpuCount);
    expect([await counts(8), await counts(9), await counts(4)]).to.deep.equal([[8], [1, 8], [1, 3]]);
  });

  // The dear offer is the only one in the first hour, and the greedy match stays with it.
  const late = [offerOf({ freeCounts: [1, 1, 1], posted: 5 }), offerOf({ freeCounts: [0, 1, 1], posted: 1 })];
  const three = { gpuCount: 1, hourCount: 3 };

  it("is the greedy one, and says so, if the solver is busy, has no answer or a wrong one", async () => {
    const answering =
      (status: string, values = {}): Solver =>
      (work) =>
        work(() => Promise.resolve({ status, values }));
    for (const failing of [
      busy,
      answering("Time limit reached"),
      answering("Infeasible"),
      answering("Optimal", { x0: 1 }),
    ]) {
      const { pieces, method, isOptimal } = await match(late, three, failing);
      expect([assetsOf(pieces!), method, isOptimal]).to.deep.equal([15n, "greedy", false]);
    }
  });

  it("lets four requests wait for the solver, and answers the others at once", async () => {
    const all = await Promise.all(Array.from({ length: 6 }, () => match(late, three, solver)));
    expect(all.map(({ pieces }) => assetsOf(pieces!))).to.deep.equal([7n, 7n, 7n, 7n, 15n, 15n]);
  });

  it("has no more purchases than one transaction takes", async () => {
    const small = Array.from({ length: 40 }, () => offerOf({ freeCounts: [1], posted: 1 }));
    const { pieces } = await match(
      [...small, offerOf({ freeCounts: [40], posted: 2 })],
      { gpuCount: 40, hourCount: 1 },
      solver,
    );
    expect([assetsOf(pieces!), pieces!.length]).to.deep.equal([31n + 18n, 32]);
  });

  it("answers for a week of 60 series within its time, while timers go on", async () => {
    const week = (valueOf: (hour: number) => number) => Array.from({ length: 168 }, (_, hour) => valueOf(hour));
    const offers = Array.from({ length: 60 }, (_, place) =>
      offerOf({
        freeCounts: week((hour) => 16 + (((place + 3) * Math.floor(hour / 7) ** 2) % 48)),
        posted: 2_000_000 + ((place * 7_919) % 50_021),
        power: week((hour) => ((hour + place) % 24 < 6 ? 2_400_000 : 100_000)),
        sellable: place % 3 === 0 ? 3_000_000_000 : undefined,
      }),
    );
    const request = { gpuCount: 128, hourCount: 168 };
    let tickCount = 0;
    const timer = setInterval(() => (tickCount += 1), 5);
    const { pieces, isOptimal } = await match(
      offers,
      request,
      openSolver({ onError: (error) => failures.push(error) }),
    );
    clearInterval(timer);
    expect([meets(pieces!, request), isOptimal]).to.deep.equal([true, false]);
    expect(tickCount).to.be.above(5);
  });
});
