import { expect } from "chai";
import { id, toBeHex } from "ethers";
import fc from "fast-check";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { capitalStage, DAY, HOUR, UNIT, type CapitalStage } from "../capitalStage.ts";
import { MODEL } from "../reports.ts";
import { fixedFeesOf } from "../valuationModel.ts";

// Random histories on the real contracts. The sponsor, who is also the operator, and an unrated friend do what they
// like with the second facility and its only lot. The value is appraised after every move.

const LOT = 3n;
const SEED = 20_261_226;
const HISTORY_COUNT = 4;
const MOVE_COUNT = 90;

type Move = (w: CapitalStage, n: number) => Promise<unknown>;

const liveOf = (w: CapitalStage) => w.leases.leaseOf(LOT);
const todayOf = async (w: CapitalStage) => Math.floor((await w.networkHelpers.time.latest()) / DAY) * DAY;

const MOVES: Record<string, Move> = {
  async let(w, n) {
    const isHourly = n % 5 === 0;
    const amount = (digit: number) => [0n, 1n, 9_000n * UNIT, 2_000_000n * UNIT][Math.floor(n / 4 ** digit) % 4]!;
    return w.openLease(LOT, w.mallory, {
      startAt: await todayOf(w),
      periodCount: 1 + (n % 240),
      pricing: isHourly ? 1 : 0,
      baseRentAssets: isHourly ? 0n : 1n + amount(0),
      gpuHourRateAssets: isHourly ? 1n : 0n,
      payment: NO_CLAUSES.payment,
      exit: { ...NO_CLAUSES.exit, terminationFeeAssets: amount(1) / 100n, purchaseAssets: amount(2) / 1000n },
      salt: toBeHex(n, 32),
    });
  },
  terminate: async (w) => w.leases.connect(w.mallory).terminate(await liveOf(w)),
  settle: async (w) => w.leases.settle(await liveOf(w), 0),
  pay: async (w, n) => w.leases.connect(w.mallory).pay(await w.leases.leaseCount(), n % 2, BigInt(n) * UNIT),
  collect: (w) => w.deal2.facility.collect(),
  async give(w, n) {
    await w.asset.connect(w.sponsor).transfer(w.deal2.facility, BigInt(n) * UNIT);
    return w.deal2.facility.sync();
  },
  swap: (w, n) => w.registry.connect(w.sponsor).swapDevices(LOT, id(`boards ${n}`)),
  move: (w) => w.registry.connect(w.sponsor).moveLot(LOT, 1),
  /** The operator decides how long its GPUs ran, and which day is observed. */
  async observe(w, n) {
    const dayAt = (await todayOf(w)) - (n % 3) * DAY;
    await w.meters.setAvailable(LOT, dayAt / HOUR - 1, (8 * 28 * DAY * (50 + (n % 50))) / 100);
    return w.valuation.observe(LOT, dayAt);
  },
  wait: (w, n) => w.networkHelpers.time.increase((1 + (n % 16)) * HOUR),
};

describe("Valuation: an operator and its friend, without a rated lessee", () => {
  const names = [...Object.keys(MOVES), "observe", "wait"];
  const move = fc.tuple(fc.constantFrom(...names), fc.noBias(fc.integer({ min: 1, max: 100_000 })));
  const histories = fc.sample(fc.array(move, { minLength: MOVE_COUNT, maxLength: MOVE_COUNT }), {
    seed: SEED,
    numRuns: HISTORY_COUNT,
  });
  const done = new Set<string>();

  it("cannot move an exit value and move it back within a day, nor change it or the book value by a lease", async () => {
    const w = await capitalStage();
    const { valuation, networkHelpers } = w;
    const { facility } = w.deal2;
    // The curve is flat, so that time alone changes nothing but the fixed fees, which are added back.
    await valuation.setCurve(id(MODEL), await networkHelpers.time.latest(), 400 * DAY, 0, [9_000]);
    await w.meters.setFirstEpoch(LOT, 1);
    await valuation.appraise(facility, [LOT]);
    const bookAssets = await valuation.bookAssets(LOT);
    const fees = {
      shareBps: 100n,
      fixedAssets: 500n * UNIT,
      firstPaymentAt: await facility.paymentAt(0),
      paymentCount: 0,
    };
    const startAt = await networkHelpers.time.latest();
    const snapshot = await networkHelpers.takeSnapshot();
    for (const history of histories) {
      await snapshot.restore();
      let last = { nowAt: startAt, capitalAssets: 0n, lotAssets: (await valuation.lotAssets(LOT)).exitAssets };
      const movedAt = { up: -Infinity, down: -Infinity };
      for (const [name, n] of history) {
        await MOVES[name]!(w, n).then(
          () => done.add(name),
          () => undefined,
        );
        // The move changes the value without an appraisal only by the capital that it brings.
        const capitalAssets = await facility.capitalAssets();
        const lotOf = async (appraisedAt: number) =>
          (await valuation.facilityValue(facility)).exitAssets - capitalAssets + fixedFeesOf(fees, BigInt(appraisedAt));
        expect(await lotOf(last.nowAt), `unappraised after ${name}`).to.equal(last.lotAssets);
        await valuation.appraise(facility, [LOT]);
        const nowAt = await networkHelpers.time.latest();
        const lotAssets = await lotOf(nowAt);
        expect(capitalAssets, `capital after ${name}`).to.be.at.least(last.capitalAssets);
        expect(lotAssets, `after ${name}`).to.equal((await valuation.lotAssets(LOT)).exitAssets);
        expect(await valuation.bookAssets(LOT), `book value after ${name}`).to.equal(bookAssets);
        if (lotAssets !== last.lotAssets) {
          const [way, other] = lotAssets > last.lotAssets ? (["up", "down"] as const) : (["down", "up"] as const);
          expect(nowAt - movedAt[other], `${way} by ${name}`).to.be.at.least(DAY);
          movedAt[way] = nowAt;
          done.add(way);
        }
        last = { nowAt, capitalAssets, lotAssets };
      }
    }
    expect([...done]).to.have.members([...Object.keys(MOVES), "up", "down"]);
  });
});
