import { expect } from "chai";

import { drawLimit, type Surroundings } from "../../../server/model/collateral.ts";
import { auctionPrice, buyLot, mayClose, offerLot, startAuction } from "../../../server/model/enforcement.ts";
import { collect, paymentAt, type Facility } from "../../../server/model/facility.ts";
import { distribute, waitsForFrozen } from "../../../server/model/payment.ts";
import { standstill } from "../../../server/model/standstill.ts";
import { accelerate, cureLtv, declareLtv, findGroundToAccelerate } from "../../../server/model/triggers.ts";
import { mayRedeem } from "../../../server/model/workout.ts";
import { DAY_SEC, YEAR_SEC } from "../../../server/protocol/units.ts";
import { dealTerms, DRAWN_AT, performing } from "./stage.ts";

// The lot cost 2,000,000, so an auction starts at 1,800,000 and its listed rent. It lasts 1,000 seconds.

const worth = (bookAssets: bigint, rentAssets = 0n): Surroundings => ({
  bookValues: new Map([["7", bookAssets]]),
  listedRents: new Map([["7", rentAssets]]),
});
const leased = (lease: "listed" | "unlisted" | "behind"): Surroundings => ({ leases: new Map([["7", lease]]) });
const inState = (state: Facility["state"], ownership: "loan" | "purchase" = "loan") => ({
  ...performing({ ownership }),
  state,
});

describe("model of a deal: auctions and the security agent", () => {
  const listFloors = (around: Surroundings) => {
    const facility = inState("Enforcement");
    return [0n, 1_000n, 2_000n].map((sec) => {
      startAuction(facility, DRAWN_AT + sec, "7", around);
      return facility.lots.get("7")!.floorAssets;
    });
  };

  it("stops at book value and listed rent, and without that rent falls on by a fifth", () => {
    expect(listFloors(worth(1_000_000n, 300_000n))).to.deep.equal([1_300_000n, 1_300_000n, 1_300_000n]);
    expect(listFloors(worth(1_000_000n))).to.deep.equal([1_000_000n, 800_000n, 640_000n]);
  });

  it("lets the agent hold the present price or halve it, but not go below both that and the lot's worth", () => {
    const [facility, nowAt] = [inState("Enforcement"), DRAWN_AT + 500n];
    startAuction(facility, DRAWN_AT, "7", worth(1_000_000n));
    expect(offerLot(facility, nowAt, "7", 699_999n, worth(1_000_000n))).to.equal(false);
    expect(offerLot(facility, nowAt, "7", 700_000n, worth(1_000_000n))).to.equal(true);
    expect(offerLot(facility, nowAt, "7", 100n, worth(100n))).to.equal(true);
    expect(offerLot(facility, nowAt, "7", 2n ** 200n, worth(1_000_000n))).to.equal(true);
    expect(auctionPrice(facility, nowAt + 5_000n, "7")).to.equal(1_400_000n);
  });

  it("lets only the agent offer a purchase's lot while debt is owed, after its listed lease and for one auction", () => {
    const facility = inState("Performing", "purchase");
    expect(startAuction(facility, DRAWN_AT, "7")).to.equal(false);
    expect(offerLot(inState("Performing"), DRAWN_AT, "7", 2_000_000n)).to.equal(false);
    expect(offerLot(facility, DRAWN_AT, "7", 1_000_000n, leased("listed"))).to.equal(false);
    expect(offerLot(facility, DRAWN_AT, "7", 1_000_000n, leased("unlisted"))).to.equal(true);
    const prices = [999n, 1_000n].map((sec) => auctionPrice(facility, DRAWN_AT + sec, "7"));
    expect(prices).to.deep.equal([1_001_000n, undefined]);
    expect(buyLot(facility, DRAWN_AT, "7", leased("unlisted"), "operator", true)).to.equal(undefined);
    expect(buyLot(facility, DRAWN_AT, "7", leased("unlisted"))).to.equal(2_000_000n);
  });

  describe("accelerates", () => {
    it("a loan whose cover has stayed low for a cure period, even if amortisation had another cause", () => {
      const [facility, purchase] = [inState("EarlyAmortisation"), inState("EarlyAmortisation", "purchase")];
      const groundAfter = (rentAssets: bigint) => {
        for (const one of [facility, purchase]) collect(one, rentAssets);
        const [{ dueAt }] = [distribute(facility), distribute(purchase)];
        expect(findGroundToAccelerate(purchase, dueAt, 1n)).to.equal(undefined);
        return findGroundToAccelerate(facility, dueAt, undefined);
      };
      expect([0n, 600_000n, 0n, 0n].map(groundAfter)).to.deep.equal([undefined, undefined, undefined, "Dscr"]);
      const nowAt = paymentAt(facility, 3);
      expect(accelerate(facility, nowAt, undefined, { heldAssets: 1_400_000n })).to.equal(false);
      standstill(facility, nowAt, 1n);
      expect([nowAt, nowAt + 1n].map((at) => accelerate(facility, at, undefined))).to.deep.equal([false, true]);
      expect(facility.state).to.equal("Enforcement");
    });

    it("a loan whose breach of the LTV has outlasted its cure period, and still shows", () => {
      const facility = inState("EarlyAmortisation");
      expect(declareLtv(facility, DRAWN_AT, 1n)).to.equal(true);
      const find = (sec: bigint, value: bigint | undefined) => findGroundToAccelerate(facility, DRAWN_AT + sec, value);
      expect([find(99n, 1n), find(100n, undefined), find(100n, 2_000_000n)]).to.deep.equal(Array(3).fill(undefined));
      expect(find(100n, 1n)).to.equal("Ltv");
      cureLtv(facility, DRAWN_AT, 2_000_000n);
      expect(find(100n, 1n)).to.equal(undefined);
    });
  });

  it("lets an enforced loan be redeemed until its last lot is sold, although it is not callable", () => {
    const facility = inState("Enforcement");
    const others = [inState("Performing"), inState("Enforcement", "purchase")];
    expect([facility, ...others].map((one) => mayRedeem(one, DRAWN_AT))).to.deep.equal([true, false, false]);
    facility.lots.clear();
    expect(mayRedeem(facility, DRAWN_AT)).to.equal(false);
  });

  it("closes a year late while a kept lease has no last invoice, or money is frozen", () => {
    const facility = inState("Enforcement");
    startAuction(facility, DRAWN_AT, "7");
    buyLot(facility, DRAWN_AT, "7", leased("behind"));
    const waiting = [{ kind: "rent", dayIndex: 0n, assets: 1n }] as const;
    const cases: Surroundings[] = [
      { uninvoicedLotIds: new Set(["8"]) },
      { uninvoicedLotIds: new Set(["7"]) },
      { waiting, frozen: "leases" },
      { waiting, frozen: "facility" },
    ];
    const judge = (nowAt: bigint) => cases.map((around) => mayClose(facility, nowAt, 0n, false, around));
    expect(judge(DRAWN_AT)).to.deep.equal([true, false, false, false]);
    while (facility.nextIndex < 12) distribute(facility);
    expect(judge(DRAWN_AT + YEAR_SEC - 1n)).to.deep.equal([true, false, false, false]);
    expect(judge(DRAWN_AT + YEAR_SEC)).to.deep.equal([true, true, true, false]);
  });

  it("runs a date without frozen money after 15 days, and holds back as much as later dates have frozen", () => {
    const [facility, dueAt] = [performing(), dealTerms().firstPaymentAt];
    const waiting = [{ kind: "rent", dayIndex: dueAt / DAY_SEC + 1n, assets: 30n }] as const;
    const waits = (sec: bigint, frozen: Surroundings["frozen"]) =>
      waitsForFrozen(dueAt, dueAt + 15n * DAY_SEC + sec, { waiting, frozen });
    expect([waits(-1n, "leases"), waits(0n, "leases"), waits(0n, "facility")]).to.deep.equal([true, false, true]);
    collect(facility, 100n);
    expect(distribute(facility, dueAt, undefined, { waiting }).rentAssets).to.equal(70n);
    expect(distribute(facility).rentAssets).to.equal(30n);
  });

  it("lets a loan draw on no listed lot of another operator", () => {
    const lot = { lotId: "8", costAssets: 5n, bookAssets: 5n, hasOtherOperator: true };
    const limits = (["loan", "purchase"] as const).map((ownership) =>
      drawLimit({ ...performing({ ownership, listedLotIds: ["8"] }), escrowAssets: 100_000n }, lot),
    );
    expect(limits).to.deep.equal([0n, 5n]);
  });
});
