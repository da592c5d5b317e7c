import { expect } from "chai";
import { drawLimit, leastPurchase, netDebt, releasePrice } from "../../../server/model/collateral.ts";
import { dateAt } from "../../../server/model/dates.ts";
import {
  auctionPrice,
  buyLot,
  close,
  leave,
  redeem,
  redemptionPrice,
  startAuction,
} from "../../../server/model/enforcement.ts";
import {
  bookProceeds,
  bookSale,
  cloneFacility,
  collect,
  draw,
  openFacility,
  principalAssets,
  subscribe,
  type Facility,
} from "../../../server/model/facility.ts";
import { distribute } from "../../../server/model/payment.ts";
import { leftAfter } from "../../../server/model/schedule.ts";
import { standstill } from "../../../server/model/standstill.ts";
import * as triggers from "../../../server/model/triggers.ts";
import { at, dealTerms, DRAWN_AT, performing, SENIOR } from "./stage.ts";

const NO_CURE = { covenants: { ...dealTerms().covenants, covenantCureSec: 0n } };

const paidBy = (facility: Facility, rent: bigint) => {
  collect(facility, rent);
  const { steps, paidAssets } = distribute(facility);
  return Object.fromEntries(
    steps.map(({ kind, subjectIndex }, index) => [`${kind}${subjectIndex}`, paidAssets[index]]),
  );
};

describe("model of a deal: facility", () => {
  it("gives back what was not drawn, with interest to seniors, and schedules the rest", () => {
    const facility = performing({}, 230_000n);
    // 190,000 beyond the reserve: 100,000, 40,000 and 50,000; interest of ten of 31 days at 12 % and 24 %.
    expect(facility.reserveAssets).to.equal(40_000n);
    expect(facility.classes.map((book) => book.outstandingAssets)).to.deep.equal([900_000n, 360_000n, 450_000n]);
    expect(facility.classes.map((book) => book.interestDueAssets)).to.deep.equal([322n, 258n, 0n]);
    expect(facility.classes[0]!.schedule.leftAssets).to.deep.equal([675_000n, 450_000n, 225_000n, 0n]);
  });

  describe("payment date", () => {
    it("pays every step in order", () => {
      const facility = performing();
      expect(paidBy(facility, 500_000n)).to.deep.equal({
        Fee0: 2_000n,
        Interest0: 10_000n,
        Interest1: 8_000n,
        Reserve0: 50_000n,
        Principal0: 250_000n,
        Principal1: 0n,
        Trap0: 0n,
        Turbo0: 0n,
        FeeExcess0: 4_000n,
        Residual2: 216_000n,
      });
      expect(facility.classes[0]!.outstandingAssets).to.equal(750_000n);
      expect(facility.reserveAssets).to.equal(50_000n);
      expect(facility.collectionsAssets).to.equal(0n);
    });

    // Service of the first date: 10,000 + 8,000 + 250,000, and a quarter of the balloon class; fees take 2,000 of what counts.
    for (const [rent, state] of [
      [498_800n, "Performing"],
      [498_799n, "CashTrap"],
      [462_000n, "CashTrap"],
      [461_999n, "EarlyAmortisation"],
    ] as const) {
      it(`of ${rent} rent ends in ${state} without a cure period`, () => {
        const facility = performing(NO_CURE);
        collect(facility, rent);
        distribute(facility);
        expect(facility.state).to.equal(state);
      });
    }

    it("traps all excess cash, and releases it after the cure", () => {
      const facility = performing();
      expect(paidBy(facility, 498_799n)).to.include({ Trap0: 218_799n, FeeExcess0: 0n, Residual2: 0n });
      expect(facility.trappedAssets).to.equal(218_799n);
      expect(paidBy(facility, 500_000n)).to.include({ Trap0: 0n, FeeExcess0: 7_987n, Residual2: 443_312n });
      expect(facility.state).to.equal("Performing");
    });

    it("pays all principal in early amortisation, and keeps the reserve for interest", () => {
      const facility = performing(NO_CURE);
      expect(paidBy(facility, 300_000n)).to.include({ Principal0: 280_000n, Principal1: 0n, Residual2: 0n });
      expect(facility.state).to.equal("EarlyAmortisation");
      expect(facility.reserveAssets).to.equal(40_000n);
    });

    it("marks the first date that interest was missed at, until it is made up", () => {
      const facility = performing({ initialReserveAssets: 0n }, 0n);
      paidBy(facility, 12_000n);
      const [a, b] = facility.classes as [Facility["classes"][0], Facility["classes"][0]];
      expect([a.missedAt, b.missedAt, b.interestDueAssets]).to.deep.equal([0n, at("2027-01-31"), 7_120n]);
      paidBy(facility, 0n);
      expect([a.missedAt, b.missedAt]).to.deep.equal([at("2027-02-28"), at("2027-01-31")]);
      paidBy(facility, 100_000n);
      expect([a.missedAt, b.missedAt]).to.deep.equal([0n, 0n]);
    });

    it("sweeps to the turbo from the anticipated repayment date on", () => {
      const facility = performing({ anticipatedRepaymentAt: at("2027-01-31") });
      expect(paidBy(facility, 500_000n)).to.include({ Principal0: 250_000n, Turbo0: 220_000n, Residual2: 0n });
    });

    it("charges the declared margin, or else the table's last", () => {
      const ratchet = [
        { maxPueE4: 12_000n, marginBps: 0n },
        { maxPueE4: 15_000n, marginBps: 120n },
      ];
      const facility = performing({ ratchet });
      expect(triggers.showPue(facility, DRAWN_AT, 12_000n)).to.equal(false);
      paidBy(facility, 500_000n);
      const shown = cloneFacility(facility);
      expect(triggers.showPue(shown, at("2027-02-28"), 12_000n)).to.equal(false);
      expect(triggers.showPue(shown, at("2027-02-27"), 12_000n)).to.equal(true);
      expect(triggers.showPue(shown, at("2027-02-27"), 12_000n)).to.equal(false);
      expect(paidBy(shown, 400_000n)).to.include({ Interest0: 7_500n });
      expect(paidBy(facility, 400_000n)).to.include({ Interest0: 8_250n });
    });
  });

  describe("principal account", () => {
    it("prepays the most senior class with a price, and scales its schedule", () => {
      const facility = performing();
      bookSale(facility, 150_000n);
      expect(paidBy(facility, 500_000n)).to.include({ Principal0: 400_000n, Principal1: 0n, Residual2: 216_000n });
      // 600,000 are left of 750,000.
      const { schedule } = facility.classes[0]!;
      expect([0, 1, 2].map((index) => leftAfter(schedule, index))).to.deep.equal([600_000n, 400_000n, 200_000n]);
    });

    it("keeps found money until something is due, and uses it before prices", () => {
      const facility = performing({ covenants: { ...dealTerms().covenants, dscrPeriodCount: 0 } });
      bookProceeds(facility, 100_000n);
      expect(paidBy(facility, 500_000n)).to.include({ Principal0: 250_000n, Residual2: 216_000n });
      expect(principalAssets(facility)).to.equal(100_000n);
      // The list pays 2,000 + 7,500 + 8,000 + the reserve, and 182,500 of the instalment of 250,000.
      bookSale(facility, 10_000n);
      expect(paidBy(facility, 200_000n)).to.include({ Principal0: 260_000n, Residual2: 0n });
      expect(principalAssets(facility)).to.equal(32_500n);
    });

    it("pays nothing from the money of a later day, even if the date falls short", () => {
      const facility = performing({ initialReserveAssets: 0n }, 0n);
      collect(facility, 500_000n, at("2027-02-01"));
      bookSale(facility, 500_000n, at("2027-02-01"));
      expect(distribute(facility, at("2027-02-02")).paidAssets.every((assets) => assets === 0n)).to.equal(true);
    });
  });

  describe("lots", () => {
    it("are drawn on up to their book value once that is below 90 % of their cost, or of what it was at the listing", () => {
      const limit = (bookAssets: bigint, listedLotIds: string[] = [], isLeaseBroken = false) => {
        const facility = openFacility(dealTerms({ listedLotIds }));
        subscribe(facility, 0, "holder", 1_000_000n);
        const listedBookBps = listedLotIds.length > 0 ? 5_000n : undefined;
        return drawLimit(facility, { lotId: "7", costAssets: 1_000_000n, bookAssets, listedBookBps, isLeaseBroken });
      };
      // 40,000 stay for the reserve.
      expect([limit(900_000n), limit(899_999n)]).to.deep.equal([960_000n, 899_999n]);
      expect([limit(450_000n, ["7"]), limit(449_999n, ["7"])]).to.deep.equal([960_000n, 449_999n]);
      expect([limit(900_000n, ["8"]), limit(900_000n, ["7"], true)]).to.deep.equal([0n, 0n]);
    });

    it("leave for their part of the net debt or their book value, or by a listed option", () => {
      const facility = performing();
      draw(facility, "8", 100_000n, 0n);
      // 1,400,000 + 18,000 of interest + the fixed fee - the reserve.
      expect(netDebt(facility, DRAWN_AT)).to.equal(1_379_000n);
      const bookValues = new Map([["7", 1n]]);
      expect(["7", "8"].map((lotId) => releasePrice(facility, DRAWN_AT, lotId, { bookValues }))).to.deep.equal([
        1_379_000n,
        100_000n,
      ]);
      expect(releasePrice(facility, DRAWN_AT, "7")).to.equal(1_879_000n);
      expect(leastPurchase(facility, "7", { listedOptions: new Map([["7", 5n]]) })).to.equal(5n);
      expect(leastPurchase(facility, "7")).to.equal(2n ** 256n - 1n);
    });
  });

  it("takes its dates from a table, and monthly ones after its last", () => {
    const datesAt = [at("2027-01-29"), at("2027-03-31")];
    expect([0, 1, 2, 3].map((index) => dateAt({ firstPaymentAt: datesAt[0]!, datesAt }, index))).to.deep.equal([
      ...datesAt,
      at("2027-04-30"),
      at("2027-05-31"),
    ]);
  });

  describe("triggers", () => {
    it("a covenant's breach traps, cures, and amortises when it stays open", () => {
      const facility = performing();
      // 1,400,000 and ten days' interest of 3,225 and 2,580 against 80 %.
      expect(triggers.declareLtv(facility, DRAWN_AT, 1_757_257n)).to.equal(false);
      expect(triggers.declareLtv(facility, DRAWN_AT, 1_757_256n)).to.equal(true);
      expect(facility.state).to.equal("CashTrap");
      expect(triggers.cureLtv(facility, DRAWN_AT, 1_757_256n)).to.equal(false);
      expect(triggers.declareCoverage(facility, DRAWN_AT, "7", DRAWN_AT - 15n * 86_400n, 8_999n)).to.equal(false);
      expect(triggers.declareCoverage(facility, DRAWN_AT, "7", DRAWN_AT - 14n * 86_400n, 8_999n)).to.equal(true);
      expect(triggers.cureCoverage(facility, DRAWN_AT, "7", DRAWN_AT - 14n * 86_400n, 9_000n)).to.equal(false);
      expect(triggers.cureLtv(facility, DRAWN_AT, 1_757_257n)).to.equal(true);
      expect(facility.state).to.equal("CashTrap");
      expect(triggers.declareAmortisation(facility, DRAWN_AT + 99n, "Coverage", "7")).to.equal(false);
      expect(triggers.declareAmortisation(facility, DRAWN_AT + 100n, "Coverage", "7")).to.equal(true);
      expect(facility.state).to.equal("EarlyAmortisation");
    });

    it("is a default if the most senior class misses its interest for too long", () => {
      const facility = performing({ initialReserveAssets: 0n }, 0n);
      paidBy(facility, 0n);
      const lateAt = at("2027-01-31") + 101n;
      expect(triggers.declareInterestDefault(facility, lateAt, 1)).to.equal(false);
      expect(triggers.declareInterestDefault(facility, lateAt - 1n, 0)).to.equal(false);
      expect(triggers.declareInterestDefault(facility, lateAt, 0)).to.equal(true);
      expect(facility.state).to.equal("Enforcement");
    });

    it("is a default if principal is outstanding too long after the term", () => {
      const classes = dealTerms().classes.map((terms) => ({ ...terms, termMonthCount: 1, scheduledWad: [0n] }));
      const facility = performing({ classes });
      paidBy(facility, 400_000n);
      expect(triggers.declareMaturityDefault(facility, at("2027-01-31") + 100n, 0)).to.equal(false);
      expect(triggers.declareMaturityDefault(facility, at("2027-01-31") + 101n, 0)).to.equal(true);
    });
  });

  describe("end", () => {
    it("a lot's price falls to its book value, and starts there again", () => {
      const facility = performing();
      facility.state = "Enforcement";
      const worth = (assets: bigint) => ({ bookValues: new Map([["7", assets]]) });
      expect(startAuction(facility, DRAWN_AT, "7", worth(900_000n))).to.equal(true);
      const prices = [0n, 1n, 500n, 1_000n, 2_000n].map((sec) => auctionPrice(facility, DRAWN_AT + sec, "7"));
      expect(prices).to.deep.equal([1_800_000n, 1_799_100n, 1_350_000n, 900_000n, 900_000n]);
      expect(startAuction(facility, DRAWN_AT + 999n, "7")).to.equal(false);
      // The book value has fallen by more than the fifth that a further auction takes.
      expect(startAuction(facility, DRAWN_AT + 1_000n, "7", worth(450_000n))).to.equal(true);
      expect(buyLot(facility, DRAWN_AT + 1_500n, "7")).to.equal(675_000n);
      expect(facility.collectionsAssets).to.equal(675_000n);
      // A is paid 715,000, of which 9,677 are interest to the day; the rest, and all of B, is lost.
      expect(close(facility, at("2027-01-30"), 0n, 1n)).to.equal(false);
      expect(close(facility, at("2027-01-30"), 0n, 0n)).to.equal(true);
      expect(facility.classes.map((book) => book.lossAssets)).to.deep.equal([294_677n, 400_000n, 500_000n]);
      // Later money makes good the loss of A, then the loss of B and its 7,741 of interest.
      const before = facility.classes.map((book) => book.interestPaidAssets);
      collect(facility, 800_000n);
      expect(facility.classes.map((book, index) => book.interestPaidAssets - before[index]!)).to.deep.equal([
        294_677n,
        407_741n,
        97_582n,
      ]);
    });

    it("a redemption pays the premium, interest due and accrued, and leaves the rest", () => {
      const facility = performing();
      paidBy(facility, 500_000n);
      const nowAt = at("2027-02-15");
      // A 750,000 + 1 % + 4,017; B 400,000 + 1 % + 4,285: 15 of 28 days.
      expect(redemptionPrice(facility, nowAt, 0n, 0n, 500_000n)).to.equal(1_169_802n);
      expect(redemptionPrice(facility, nowAt, 1_200_000n, 0n, 500_000n)).to.equal(1_200_000n);
      // The residual class's principal comes on top, as far as the reserve does not cover it.
      expect(redemptionPrice(facility, nowAt, 0n)).to.equal(1_169_802n + 500_000n - 50_000n);
      redeem(facility, nowAt, 1_200_000n);
      expect(facility.classes.map((book) => book.outstandingAssets)).to.deep.equal([0n, 0n, 500_000n]);
      expect(facility.collectionsAssets).to.equal(30_198n);
      expect(paidBy(facility, 0n)).to.include({ Reserve0: 0n, Residual2: 30_198n + 50_000n - 1_000n });
      expect(facility.classes[2]!.outstandingAssets).to.equal(420_802n);
    });

    it("a table of call prices raises a redemption's price, on the pledged lots and by the dates that were run", () => {
      const scheduledWad = [1_500_000_000_000_000_001n, 900_000_000_000_000_000n];
      const classes = dealTerms().classes.map((one) => (one.kind === "Residual" ? { ...one, scheduledWad } : one));
      const facility = performing({ classes });
      const nowAt = at("2027-02-15");
      expect(redemptionPrice(facility, nowAt, 0n)).to.equal(2_790_001n);
      paidBy(facility, 500_000n);
      expect(redemptionPrice(facility, nowAt, 0n)).to.equal(1_674_000n);
      expect(redemptionPrice(facility, nowAt, 1_700_000n)).to.equal(1_700_000n);
      paidBy(facility, 500_000n);
      expect(redemptionPrice(facility, at("2027-03-15"), 0n)).to.equal(1_674_000n);

      const loan = performing({ classes, ownership: "loan" });
      // The claims are 1,900,000 of principal, 5,805 of interest and 14,000 of premium.
      expect(redemptionPrice(loan, DRAWN_AT, 0n, 0n, 0n, true)).to.equal(1_919_805n);
      leave(loan, DRAWN_AT, "7");
      expect(redemptionPrice(loan, DRAWN_AT, 0n, 0n, 0n)).to.equal(1_919_805n);
    });
  });

  it("lets a standstill prolong the cure period of a low DSCR by at most 180 days", () => {
    const facility = performing(NO_CURE);
    // All dates are run late, after a standstill of one second.
    standstill(facility, at("2028-01-01"), 1n);
    while (facility.state !== "EarlyAmortisation") distribute(facility, at("2028-01-02"));
    expect(dateAt(facility.terms, facility.nextIndex - 1)).to.equal(at("2027-07-31"));
  });

  it("counts a class's arrears against its own schedule and those above it", () => {
    const level = { ...SENIOR, principalKind: "LevelPay" as const, couponBps: 0n, termMonthCount: 10 };
    const facility = performing({ classes: [level, level, dealTerms().classes[2]!] });
    while (facility.nextIndex < 9) paidBy(facility, 0n);
    facility.classes[0]!.outstandingAssets = 0n;
    // B is owed 400,000. Both schedules leave 420,000 after 31 July, and 280,000 after 31 August.
    const answers = ["2028-02-26", "2028-02-27"].map((day) => triggers.declareMaturityDefault(facility, at(day), 1));
    expect(answers).to.deep.equal([false, true]);
  });

  it("counts in service what a schedule asks, without its balloon, and a balloon class in equal parts", () => {
    const level = { ...SENIOR, principalKind: "LevelPay" as const, balloonAssets: 400_000n, termMonthCount: 2 };
    const facility = performing({ classes: [level, ...dealTerms().classes.slice(1)] });
    // Two level payments of 308,509… take 1,000,000 to 400,000: 298,508 first.
    const [first, second] = [0, 1].map(() => {
      collect(facility, 900_000n);
      return distribute(facility);
    });
    expect(first!.serviceAssets).to.equal(10_000n + 8_000n + 298_508n + 100_000n);
    expect(second!.serviceAssets).to.equal(7_014n + 8_000n + 301_492n + 100_000n);
    expect(facility.classes[0]!.outstandingAssets).to.equal(0n);
  });
});
