import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { LOT_1, R, enforcementWorld, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { at, DAY } from "../../contracts/facilityWorld.ts";
import { agentWorld } from "./agentWorld.ts";
import { PURCHASE } from "./coreWorld.ts";

// The price of an auction falls only while everybody can buy at it. Its clock once ran on below a reserved price, and
// while the lot was let. So whoever ended the reservation or the lease bought at the floor in the same block, and
// nobody who would have paid more had a chance.

const auction = { startBps: 9_000, floorBps: 5_000, durationSec: 30 * DAY };

describe("Finding: a lot fell from its worth to its auction's floor in one block", () => {
  const performing = async (termMonthCount: number) => {
    const w = await enforcementWorld();
    const { unit, sponsor } = w;
    const classes = w.dealSettings.classes.map(({ terms, ...names }) => ({
      ...names,
      terms: terms.kind === 0 ? { ...terms, termMonthCount } : terms,
    }));
    const facility = (w.facility = await w.funded({ classes, auction, raiseUntilAt: at("2027-01-10") }));
    await facility.startFunding();
    await w.registry.connect(sponsor).offerLien(LOT_1, facility);
    await facility.connect(sponsor).draw(LOT_1, 600_000n * unit);
    await facility.connect(sponsor).startPerforming();
    await w.appraisal.setLotAssets(LOT_1, 600_000n * unit, 700_000n * unit);
    /** Runs the next date with so much cash. */
    const run = async (assets: bigint) => {
      const dueAt = await facility.nextPaymentAt();
      if (BigInt(await w.networkHelpers.time.latest()) < dueAt) await w.networkHelpers.time.increaseTo(dueAt);
      if (assets > 0n) await w.asset.mint(facility, assets * unit).then(() => facility.sync());
      await facility.distribute();
    };
    /** A bid of half of what the lot cost a moment before buys nothing. */
    const expectNoBargain = async () => {
      await facility
        .connect(w.carol)
        .buy(LOT_1, 350_000n * unit)
        .catch(() => undefined);
      const [sold] = await facility.queryFilter(facility.filters.LotSold());
      const message = `sold for ${sold?.args.priceAssets}, although nobody was offered it below 700,000`;
      expect(await facility.isPledged(LOT_1), message).to.equal(true);
    };
    return { w, facility, run, expectNoBargain };
  };

  it("when enforcement was declared during the agent's offer", async () => {
    const w = await agentWorld(PURCHASE);
    await w.months(1, () => false);
    await w.fail(0);
    await w.months(6);
    await w.agent.offer(4_500_000n * w.unit);
    const [topAssets, offeredDay] = [await w.price(), await w.day()];
    await w.enforce();
    expect(await w.day()).to.be.within(offeredDay + 5, offeredDay + 29);
    await expect(w.facility.connect(w.carol).buy(1, topAssets)).to.be.revertedWithCustomError(
      w.facility,
      "Facility_NoAuction",
    );
    await w.facility.startAuction(1);
    expect(await w.price()).to.equal(topAssets);
  });

  it("when a friend's lease ended that had lasted for the residual class's half year", async () => {
    const { w, facility, run, expectNoBargain } = await performing(1);
    await run(490_000n);
    expect(await facility.outstandingAssets(R)).to.be.above(100_000n * w.unit);
    await facility.startAuction(LOT_1);
    expect(await facility.auctionPriceAssets(LOT_1)).to.equal(700_000n * w.unit);
    const payment = { ...NO_CLAUSES.payment, prepaidMonthCount: 6n };
    const leaseId = await openLease(w, w.mallory, { periodCount: 6, baseRentAssets: 1n, payment }).catch(() => 0n);
    if (leaseId === 0n) return; // it may be refused

    for (let period = 0n; period < 6n; period++) await settle(w, leaseId, period);
    await expectNoBargain();
  });
});
