import { expect } from "chai";
import { MaxUint256, ZeroAddress } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import {
  A,
  AMORTISING,
  CASH_TRAP,
  ENFORCING,
  PERFORMING,
  RENT,
  enforcementWorld,
  openLease,
  settle,
} from "../enforcementWorld.ts";
import { COVERAGE, DAY, USD } from "../facilityWorld.ts";
import { ownedWorld, type OwnedWorld } from "../ownedWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

// The administrator acts for every office here, without a delay. agentRole.test.ts has the real roles.

describe("Facility: a workout", () => {
  let w: OwnedWorld;
  const renewed = setUpOnce(() => ownedWorld("loan"));
  beforeEach(async () => (w = await renewed()));

  const next = async (waitSec: number) => {
    const timeAt = (await w.time.latest()) + waitSec;
    await w.time.setNextBlockTimestamp(timeAt);
    return timeAt;
  };
  const fundAgent = async () => {
    await w.asset.mint(w.admin, 10_000_000n * USD);
    await w.asset.approve(w.facility, MaxUint256);
  };
  const enforce = () => w.miss().then(() => w.facility.declareInterestDefault(A));
  const expectAllBack = async () => {
    for (const lotId of [1, 2]) expect(await w.registry.lienHolder(lotId)).to.equal(ZeroAddress);
    expect([await w.facility.lotCount(), await w.leases.payeeOf(w.leaseId)]).to.deep.equal([0n, w.sponsor.address]);
  };

  describe("standstill", () => {
    it("is for the agent alone, once the facility performs", async () => {
      await expect(w.own.standstill(DAY)).to.be.revertedWithCustomError(w.facility, "AccessManagedUnauthorized");
      await w.refuses(w.unlisted.standstill(DAY), "WrongState");
    });

    it("lasts 180 days in all, and gives unused days back", async () => {
      const { facility } = w;
      await w.refuses(facility.standstill(MaxUint256), "StandstillSpent").withArgs(180 * DAY);
      const fromAt = await next(10);
      await expect(facility.standstill(100 * DAY))
        .to.emit(facility, "StandstillSet")
        .withArgs(fromAt + 100 * DAY, 80 * DAY);
      const endedAt = await next(30 * DAY);
      await facility.standstill(0);
      expect([await facility.standstillUntilAt(), await facility.standstillSec()]).to.deep.equal([endedAt, 30 * DAY]);
      await w.refuses(facility.standstill(150 * DAY + 1), "StandstillSpent").withArgs(150 * DAY);
      await facility.standstill(150 * DAY);
      await next(200 * DAY);
      await w.refuses(facility.standstill(1), "StandstillSpent").withArgs(0);
    });

    const HELD: Record<string, [prepare: () => Promise<unknown>, call: () => Promise<unknown>]> = {
      "the facility's default": [() => w.miss(), () => w.facility.declareInterestDefault(A)],
      "early amortisation": [() => w.darken(1), () => w.facility.declareAmortisation(COVERAGE, 1)],
      "an auction": [enforce, () => w.facility.startAuction(1)],
      "a lessee's default": [() => settle(w, w.leaseId, 0n), () => w.leases.declareDefault(w.leaseId, 0)],
    };
    for (const [what, [prepare, call]] of Object.entries(HELD))
      it(`holds ${what} back until its last second`, async () => {
        await prepare();
        await w.facility.standstill(60 * DAY);
        const untilAt = (await next(60 * DAY - 1)) + 1;
        if (what.includes("lessee"))
          await expect(call()).to.be.revertedWithCustomError(w.leases, "Lease_Standstill").withArgs(w.leaseId, untilAt);
        else await w.refuses(call(), "Standstill").withArgs(untilAt);
        await w.time.setNextBlockTimestamp(untilAt);
        await call();
      });

    it("stops an auction's price and duration, and refuses no bid", async () => {
      const { facility } = w;
      await facility.standstill(DAY);
      await enforce();
      await w.depreciate();
      await facility.startAuction(2);
      await next(15 * DAY);
      await facility.standstill(30 * DAY);
      await w.time.increase(29 * DAY);
      expect(await facility.connect(w.alice).buy.staticCall(2, MaxUint256)).to.equal(300_000n * USD);
      await w.time.increase(8.5 * DAY);
      expect(await facility.auctionPriceAssets(2)).to.equal(250_000n * USD);
      const untilAt = (await w.time.latest()) + 7.5 * DAY;
      await w.refuses(facility.startAuction(2), "AuctionRunning").withArgs(2, untilAt);
    });

    it("keeps a low DSCR in the cash trap, but not for ever by a minute on each date", async () => {
      // The cure period ends one day after the first date, and 180 days later is the seventh.
      const covenants = { trapDscrBps: 1, amortiseDscrBps: 1, dscrPeriodCount: 1, covenantCureSec: DAY };
      const { facility, networkHelpers, perform } = await enforcementWorld(covenants);
      await perform();
      for (let date = 0; date < 7; date++) {
        await networkHelpers.time.increaseTo(await facility.nextPaymentAt());
        await facility.standstill(60);
        await facility.distribute();
        expect(await facility.state(), `date ${date}`).to.equal(date < 6 ? CASH_TRAP : AMORTISING);
      }
    });
  });

  describe("payOff", () => {
    it("is for the sponsor, from the call date", async () => {
      await w.refuses(w.own.payOff(MaxUint256), "NotCallable");
      await w.miss();
      await w.refuses(w.facility.payOff(MaxUint256), "NotSponsor");
    });

    it("ends a loan's enforcement and its auctions at the usual price, also before the call date", async () => {
      await w.runDate(w.facility);
      await w.time.increase(6 * DAY);
      await w.refuses(w.own.payOff(MaxUint256), "NotCallable");
      await w.facility.declareInterestDefault(A);
      await w.facility.startAuction(2);
      const owed = (await w.facility.owedAssets(0)) + (await w.facility.owedAssets(1));
      // The call premiums are 6,000 and 5,000, and the residual class has 200,000.
      expect(await w.facility.redemptionAssets()).to.equal(owed + 211_000n * USD);
      await w.own.payOff(MaxUint256);
      await expectAllBack();
      await w.refuses(w.facility.auctionPriceAssets(2), "NoAuction");
      await w.facility.close();
      for (const i of [0, 1]) expect(await w.facility.claimAssets(i)).to.equal(0n);
    });

    it("is open in enforcement until the last lot is sold", async () => {
      await enforce();
      await w.depreciate();
      for (const lotId of [1, 2]) await w.facility.startAuction(lotId);
      await w.facility.connect(w.alice).buy(2, MaxUint256);
      await w.own.payOff.staticCall(MaxUint256);
      await w.facility.connect(w.alice).buy(1, MaxUint256);
      await w.refuses(w.own.payOff(MaxUint256), "WrongState").withArgs(ENFORCING);
    });

    it("takes the price of a redemption, also during a pause, and gives lots and leases back", async () => {
      const { facility, own } = w;
      await w.miss();
      await w.tokens[2]!.connect(w.sponsor).transfer(w.carol, 1);
      await w.value(1_200_000n);
      await w.facilities.pause();
      const price = 1_200_000n * USD;
      await w.refuses(own.payOff(price - 1n), "WrongPrice").withArgs(price - 1n, price);
      const paid = await own.payOff(price);
      await expect(paid)
        .to.emit(facility, "PaidOff")
        .withArgs(w.sponsor, price, await facility.principalAssets());
      await expect(paid).to.changeTokenBalance(w.ethers, w.asset, w.sponsor, -price);
      await expectAllBack();
      await facility.close();
      for (const i of [0, 1, 2]) expect(await facility.claimAssets(i)).to.equal(0n);
      expect(await facility.ledgerAssets()).to.equal(await w.asset.balanceOf(facility));
    });
  });

  describe("releaseLost", () => {
    it("is for a lot whose coverage is breached, outside enforcement", async () => {
      await w.darken(2);
      await w.refuses(w.facility.releaseLost(1, MaxUint256), "NoBreach").withArgs(COVERAGE, 1);
      await enforce();
      await w.refuses(w.facility.releaseLost(2, MaxUint256), "WrongState");
    });

    it("takes no purchase option from a lessee", async () => {
      const leaseId = await openLease(w, w.bob, { lotId: 2n, exit: { ...NO_CLAUSES.exit, purchaseAssets: 1n } });
      await w.darken(2);
      await w.refuses(w.facility.releaseLost(2, MaxUint256), "LotOptioned").withArgs(2, leaseId);
    });

    it("replaces the lot by its book value, which prepays nothing, and leaves the rent with the facility", async () => {
      const { facility } = w;
      await fundAgent();
      const price = 850_000n * USD;
      await w.setBook(1, 850_000n);
      await w.darken(1);
      await w.refuses(facility.releaseLost(1, price - 1n), "PriceAbove").withArgs(1, price, price - 1n);
      const released = await facility.releaseLost(1, price);
      await expect(released).to.emit(facility, "LossSettled").withArgs(1, price, price);
      await expect(released).to.emit(facility, "Released").withArgs(1);
      await expect(released).to.emit(facility, "PrincipalBooked").withArgs(0, price);
      await expect(released).to.changeTokenBalance(w.ethers, w.asset, facility, price);
      expect([await facility.state(), await w.registry.lienHolder(1)]).to.deep.equal([PERFORMING, ZeroAddress]);
      await settle(w, w.leaseId, 0n);
      expect(await facility.receivableAssets()).to.equal(RENT);
    });

    it("asks for the debt once if all lots are lost", async () => {
      await fundAgent();
      const debt = await w.facility.netDebtAssets();
      for (const lotId of [1, 2]) {
        await w.setBook(lotId, 1n);
        await w.darken(lotId);
        await w.facility.releaseLost(lotId, MaxUint256);
      }
      expect(await w.facility.principalAssets(), "the debt, and the second book value").to.equal(debt + USD);
      await w.runDate(w.facility);
      expect([await w.facility.owedAssets(0), await w.facility.owedAssets(1)]).to.deep.equal([0n, 0n]);
    });
  });

  describe("close after a casualty", () => {
    beforeEach(fundAgent);
    const lose = (lotId: number) => w.darken(lotId).then(() => w.facility.releaseLost(lotId, MaxUint256));

    for (const lotIds of [
      [1, 2],
      [2, 1],
    ])
      it(`waits for the lease of a lost lot that pays the facility, with lot ${lotIds[0]} lost first`, async () => {
        for (const lotId of lotIds) await lose(lotId);
        await openLease(w, w.bob, { lotId: 2n, payee: w.sponsor.address });
        await w.leases.connect(w.bob).prepay(w.leaseId, 2n * RENT);
        await w.runDate(w.facility);
        await w.refuses(w.facility.close(), "LotLeased").withArgs(1, w.leaseId);
        await w.endLease();
        await expect(w.facility.close()).to.emit(w.facility, "FacilityClosed");
      });
  });

  describe("unwind", () => {
    const tender = async () => {
      for (const i of [0, 1])
        await w.tokens[i]!.connect(w.holders[i]).transfer(w.sponsor, await w.tokens[i]!.totalSupply());
    };

    it("is for the administrator, once the sponsor holds the last unit of every class", async () => {
      await w.refuses(w.unlisted.unwind(), "WrongState");
      await tender();
      await expect(w.own.unwind()).to.be.revertedWithCustomError(w.facility, "AccessManagedUnauthorized");
      for (const i of [2, 1, 0]) {
        await w.tokens[i]!.connect(w.sponsor).transfer(w.carol, 1);
        await w.refuses(w.facility.unwind(), "OtherHolders").withArgs(i);
      }
    });

    it("takes lots and later rent out of a blocklisted, paused facility whose date is overdue", async () => {
      await w.asset.setBlacklisted(w.facility, true);
      await w.facilities.pause();
      await w.time.increase(45 * DAY);
      await tender();
      await expect(w.facility.unwind()).to.emit(w.facility, "Unwound").withArgs(w.sponsor);
      await expectAllBack();
    });

    it("returns the leases of lost lots too, and cannot be blocked by what became of such a lot", async () => {
      await fundAgent();
      for (const lotId of [2, 1]) await w.darken(lotId).then(() => w.facility.releaseLost(lotId, MaxUint256));
      await tender();
      await w.registry.connect(w.sponsor).offerLien(1, w.carol);
      await w.registry.connect(w.carol).takeLien(1);
      await w.facility.unwind();
      expect(await w.leases.payeeOf(w.leaseId)).to.equal(w.facility);
      await w.registry.connect(w.carol).releaseLien(1);
      await openLease(w, w.bob, { lotId: 2n, payee: w.sponsor.address });
      await w.facility.unwind();
      await expectAllBack();
    });

    it("waits while an operator has a recourse", async () => {
      await enforce();
      await w.facility.startAuction(2);
      await w.facility.connect(w.alice).buy(2, MaxUint256);
      await tender();
      await w.refuses(w.facility.unwind(), "RecourseOpen").withArgs(await w.facility.recourseAssets());
    });
  });
});
