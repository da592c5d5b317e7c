import { expect } from "chai";
import { capitalFixture, expectClosed, type CapitalFixture } from "../capitalFixture.ts";
import { A, DAY, HOUR, R, UNIT } from "../capitalStage.ts";
import { MAX_AGE_SEC } from "../capitalValues.ts";

// How valuations react to events, and how the markets then behave.

describe("Capital, when values move or fail", () => {
  let w: CapitalFixture;
  let snapshot: Awaited<ReturnType<CapitalFixture["networkHelpers"]["takeSnapshot"]>>;

  before(async () => {
    w = await capitalFixture();
    await w.refresh(2);
    snapshot = await w.networkHelpers.takeSnapshot();
  });
  afterEach(() => snapshot.restore());

  it("a falling price is followed; it limits new loans, and takes no share from a running one", async () => {
    const { markets, senior, alice } = w;
    const [had, most] = [await markets.position(senior.id, alice), await w.mostOf(senior, alice.address)];
    for (let cents = 180; cents > 55; cents = Math.round(cents * 0.88)) await w.reprice(cents);
    expect(await w.mostOf(senior, alice.address)).to.be.below((most * 8n) / 10n);
    await expect(markets.connect(alice).borrow(senior.params, 1, 0, alice, alice)).to.be.revertedWithCustomError(
      markets,
      "Market_Unhealthy",
    );
    expect(await markets.position(senior.id, alice)).to.deep.equal(had);
  });

  it("a value that falls by an eighth at once is usable at once", async () => {
    const { valuation, deal1 } = w;
    const before = await valuation.facilityValue(deal1.facility);
    await w.reprice(175);
    const after = await valuation.facilityValue(deal1.facility);
    expect(after.exitAssets).to.be.below((before.exitAssets * 88n) / 100n);
    expect(await valuation.classPriceWad(deal1.facility, A)).to.be.above(0n);
  });

  const stale: Record<string, (world: CapitalFixture) => Promise<unknown>> = {
    "the telemetry stops": ({ networkHelpers }) => networkHelpers.time.increase(MAX_AGE_SEC + HOUR),
    "the curve expires": async (world) => {
      await world.networkHelpers.time.increase(400 * DAY);
      await world.fixYesterday(200);
      await world.appraise();
    },
    "the index is not fixed for five days": async (world) => {
      await world.networkHelpers.time.increase(7 * DAY);
      await world.appraise();
    },
    "an input is set": ({ valuation }) => valuation.setDiscount(500, [100, 200, 300, 500, 800, 1_200, 2_000, 4_000]),
    "publishers are further apart than the spread limit": async (world) => {
      for (let day = 0; day < 7; ++day) {
        await world.networkHelpers.time.increase(DAY);
        await expect(world.fixYesterday(150, 200, 250)).to.be.revertedWithCustomError(
          world.index,
          "ComputeIndex_Spread",
        );
        await world.appraise();
      }
    },
    "the rate is further from the last one than the deviation limit": async (world) => {
      for (let day = 0; day < 7; ++day) {
        await world.networkHelpers.time.increase(DAY);
        await expect(world.fixYesterday(160)).to.be.revertedWithCustomError(world.index, "ComputeIndex_Deviation");
        await world.appraise();
      }
    },
  };
  for (const [what, make] of Object.entries(stale)) {
    it(`${what}: no loan and no deposit; all exits are open`, async () => {
      await make(w);
      await expectClosed(w, "Valuation_Stale");
    });
  }

  it("a rating that expires takes the value with it; the next appraisal counts the lessee as unrated", async () => {
    const { valuation, networkHelpers, mallory, deal1 } = w;
    await w.rate(mallory.address, 1, 3 * DAY);
    await w.openLease(1n, mallory);
    await w.appraise();
    const { computedAt } = await valuation.facilityValue(deal1.facility);
    await networkHelpers.time.increase(2 * DAY + 20 * HOUR);
    await w.fixYesterday(200);
    await w.appraise();
    const last = await valuation.facilityValue(deal1.facility);
    expect(last.computedAt).to.be.above(computedAt);
    const rating = await valuation.ratingOf(mallory);
    expect(last.computedAt + BigInt(MAX_AGE_SEC)).to.equal(rating.asOfAt + rating.maxAgeSec);
    await networkHelpers.time.increaseTo(rating.asOfAt + rating.maxAgeSec + 1n);
    await expectClosed(w, "Valuation_Stale");
    await w.appraise();
    expect((await valuation.facilityValue(deal1.facility)).computedAt).to.be.above(last.computedAt);
  });

  it("money and shares sent to any contract change no value, price or claim", async () => {
    const { asset, mallory, alice, deal1, valuation, exchange, markets, leases, residual, senior } = w;
    const token = deal1.tokens[A]!;
    const figures = async () => ({
      classes: await Promise.all([A, R].map((i) => valuation.classValue(deal1.facility, i))),
      market: await markets.market(senior.id),
      income: await markets.claimableIncome(residual.params, w.dave),
      claim: await token.claimableAssets(alice),
    });
    await w.networkHelpers.time.increase(30 * DAY);
    const { time } = w.networkHelpers;
    const before = await figures();
    for (const place of [deal1.facility, exchange, markets, leases, valuation, token]) {
      await asset.connect(mallory).transfer(place, 1_000n * UNIT);
    }
    await token.connect(alice).transfer(markets, 1_000n * UNIT);
    const passed = BigInt(await time.latest());
    const after = await figures();
    expect(after.market).to.deep.equal(before.market);
    expect([after.income, after.claim]).to.deep.equal([before.income, before.claim]);
    // A few seconds of interest of the seniors, at most 12 % a year on all that they have.
    const drift = (1_200_000n * UNIT * 12n * 30n) / (100n * 365n * 86_400n);
    for (const i of [0, 1]) {
      expect(after.classes[i]!.exitAssets - before.classes[i]!.exitAssets).to.be.within(-drift, drift);
    }
    expect(passed).to.be.above(0n);
  });
});
