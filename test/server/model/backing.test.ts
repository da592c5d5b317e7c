import { expect } from "chai";

import {
  backingOf,
  findCommittedTerm,
  compareDebtWithSale,
  knownSum,
  leasesAhead,
  stakeOf,
} from "../../../server/model/backing.ts";
import { DAY_SEC, WAD } from "../../../server/protocol/units.ts";

describe("the limits of what stands behind a facility's shares", () => {
  const UNTIL_AT = 1_000n * DAY_SEC;
  const leaseOf = (monthlyAssets: bigint | null, committedUntilAt: bigint | null = UNTIL_AT, kind = "free") =>
    ({ monthlyAssets, committedUntilAt, way: { kind } }) as never;

  it("calls the commitment short if debt outlasts its last payout, unless a purchase repays that debt", () => {
    const isShort = (sec: bigint, debtAssets = 1n, kind?: string) =>
      findCommittedTerm([leaseOf(1n, UNTIL_AT, kind)], [
        { debtAssets },
        { at: UNTIL_AT + 62n * DAY_SEC + sec },
      ] as never).isShort;
    expect([isShort(0n), isShort(1n), isShort(1n, 0n), isShort(1n, 1n, "purchase")]).to.deep.equal([
      false,
      true,
      false,
      false,
    ]);
  });

  it("counts only rent that is committed to within a month of the largest lease", () => {
    const partBps = (untilAt: bigint | null) => findCommittedTerm([leaseOf(3n), leaseOf(1n, untilAt)], []).partBps;
    const monthAt = UNTIL_AT - 31n * DAY_SEC;
    expect([monthAt + 1n, monthAt, null].map(partBps)).to.deep.equal([10_000, 7_500, 7_500]);
  });

  it("names a lessee's cheap way out before a dear one, and leaves out a lease that pays the facility nothing", () => {
    const aheadOf = (terminationFeeAssets: string, purchaseAssets: string, changes: object = {}) => {
      const exit = { minPeriodCount: 1, noticeSec: 0, renewalPeriodCount: 0, renewalRentBps: 0 };
      const lease = {
        state: "Running",
        asset: "usd",
        pricing: "TakeOrPay",
        startAt: "0",
        baseRentAssets: "100",
        periodCount: 3,
        endCount: 3,
        settledCount: 0,
        endAt: null,
        purchaser: null,
        ...changes,
        exit: { ...exit, terminationFeeAssets, purchaseAssets },
      };
      const pledges = { facility: { asset: "usd" }, value: { asOfAt: "0" } };
      return leasesAhead(pledges as never, [{ lease }] as never, () => null)[0];
    };
    const wayOf = (...given: Parameters<typeof aheadOf>) => aheadOf(...given)?.way.kind;
    expect(aheadOf("100", "0")!.hopedAssets, "a begun month costs no fee").to.equal(100n);
    expect([wayOf("0", "0"), wayOf("99", "0"), wayOf("100", "0")]).to.deep.equal(["free", "fee", "whole"]);
    expect([wayOf("100", "199"), wayOf("100", "200")]).to.deep.equal(["purchase", "whole"]);
    const invoiced = { boundCount: 0, laterCount: 2, boundAssets: 0n };
    expect(aheadOf("0", "0")).to.include({ ...invoiced, boundCount: 1, boundAssets: 100n });
    expect(aheadOf("0", "0", { settledCount: 1 })).to.include(invoiced);
    for (const changes of [{ state: "Defaulted" }, { asset: "yen" }, { endAt: "0" }])
      expect(wayOf("0", "0", changes)).to.equal(undefined);
  });

  it("keeps rent by use apart from fixed rent, and does not call it committed", () => {
    const [fixed, used] = [leaseOf(3n), leaseOf(5n, null)];
    expect(findCommittedTerm([used, fixed], [])).to.include({ fixedAssets: 3n, usedAssets: 5n, isShort: true });
    expect(findCommittedTerm([fixed], [])).to.include({ usedAssets: undefined, isShort: false });
  });

  it("knows no sum of which one part is unknown", () => {
    expect([knownSum([1n, 2n]), knownSum([1n, null])]).to.deep.equal([3n, null]);
  });

  it("sets a tranche and those before it against the sale and the reserve, until they are repaid", () => {
    const pointOf = (...classOwedAssets: string[]) => {
      return { at: "0", classOwedAssets, bookAssets: "99", saleAssets: "40", reserveAssets: "5" };
    };
    const course = [pointOf("30", "20", "9"), pointOf("10", "20", "9"), pointOf("0", "0", "9"), pointOf("0", "0", "0")];
    const gaps = compareDebtWithSale({ course } as never, { classIndex: 1 } as never).map(({ gapAssets }) => gapAssets);
    expect(gaps).to.deep.equal([5n, 0n, 0n]);
  });

  it("puts a senior's debt or the equity's price at stake, and loses no more than that", () => {
    const stake = (kind: string, dirtyWad?: bigint, state = "Performing") => {
      const of = { kind, totalShares: "100", owedAssets: "60", targetAssets: "200" };
      const found = stakeOf({ state, assetDecimalCount: 0 } as never, of as never, 10n, dirtyWad);
      return found && [found.assets, found.lostIn({ unpaidAssets: 80n, lossBps: 2_500 } as never)];
    };
    expect([stake("Senior"), stake("Senior", 0n, "Raising")]).to.deep.equal([
      [6n, 6n],
      [10n, 4n],
    ]);
    expect([stake("Residual", 2n * WAD), stake("Residual")]).to.deep.equal([[20n, 5n], undefined]);
  });

  it("takes 1,000 tokens without a holding, and rounds a loss to the nearest shown digit", () => {
    // Each share is owed half a token, and loses 0.1234 of one.
    const of = { kind: "Senior", totalShares: "1000000", owedAssets: "500000" };
    const showStake = (heldShares: bigint) => {
      const stake = stakeOf({ state: "Performing", assetDecimalCount: 2 } as never, of as never, heldShares)!;
      return [stake.assets, stake.shownLossIn({ unpaidAssets: 123_400n } as never), stake.partOf(500n)];
    };
    expect([0n, 20_000n, 19_998n].map(showStake)).to.deep.equal([
      [100_000n, 24_700n, 100n],
      [10_000n, 2_500n, 10n],
      [9_999n, 2_467n, 9n],
    ]);
  });
});

describe("the collateral of a facility", () => {
  const makeLot = (lotId: string) => ({ lotId, leaseId: `${lotId}a` });
  const makeLease = (leaseId: string) => ({ leaseId, lotId: leaseId[0] });
  const WORTH = { lotId: "1", isKnown: true, bookAssets: "900", exitAssets: "600", contractedAssets: "250" };
  const PARTS = { reserveAssets: "50", escrowAssets: "20", lotExitAssets: "640", contractedAssets: "700" };
  /** Lot 1 is pledged, lot 2 is only listed, and lot 3 has left. */
  const describeBacking = (changes: Record<string, object | undefined> = {}) =>
    backingOf({
      lots: ["3", "1"].map(makeLot),
      lotValues: [{ ...WORTH, lotId: "3", exitAssets: "1" }, WORTH],
      leases: ["1a", "1b", "3a"].map(makeLease),
      listing: {
        lots: [{ lot: makeLot("1") }, { lot: makeLot("2"), lease: makeLease("2b") }],
        subordinateLeases: [makeLease("2c")],
      },
      outcomes: {
        forcedSale: {
          lots: [
            { lotId: "2", bookAssets: "10", saleAssets: "5" },
            { lotId: "1", bookAssets: "800", saleAssets: "400" },
          ],
        },
      },
      ...changes,
      facility: { state: "Performing", lotIds: ["1"], ...changes["facility"] },
      value: { computedAt: "1", exitAssets: "675", parts: PARTS, ...changes["value"] },
    } as never);

  it("has parts that add up to its value", () => {
    const parts = { rentAssets: 250n, hardwareAssets: 350n, reserveAssets: 50n, escrowAssets: 20n, otherAssets: 5n };
    expect(describeBacking()).to.include({
      ...parts,
      totalAssets: 675n,
      bookAssets: 800n,
      saleAssets: 450n,
      isPlanned: false,
    });
    const rentOnly = { lotValues: [{ ...WORTH, contractedAssets: "601" }] };
    expect(describeBacking(rentOnly)).to.include({ rentAssets: 600n, hardwareAssets: 0n });
  });

  it("shows a listed lot until the draws end, and gives it no value", () => {
    for (const state of ["Raising", "Funding"]) {
      const { lots, ...sums } = describeBacking({ facility: { state } });
      expect(sums).to.include({ isPlanned: true, hardwareAssets: 350n, bookAssets: 810n, saleAssets: 455n });
      expect(
        lots.map(({ lease, isPledged, isSubordinate }) => [lease!.leaseId, isPledged, isSubordinate]),
      ).to.deep.equal([
        ["1a", true, false],
        ["2c", false, true],
      ]);
      expect(sums.formerLeases).to.deep.equal([makeLease("3a")]);
    }
  });

  it("takes no unknown figure for zero", () => {
    expect(describeBacking({ value: { computedAt: null } })).to.include({ totalAssets: null, otherAssets: null });
    expect(describeBacking({ value: { computedAt: null }, facility: { lotIds: [] } }), "only cash").to.include({
      totalAssets: 675n,
    });
    expect(describeBacking({ outcomes: undefined })).to.include({ bookAssets: 900n, saleAssets: null });
    const findBook = (isKnown: boolean) =>
      describeBacking({ outcomes: undefined, lotValues: [{ ...WORTH, bookAssets: "0", isKnown }] }).bookAssets;
    expect([findBook(true), findBook(false)]).to.deep.equal([0n, null]);
  });

  it("takes an older valuation's figures for all lots together", () => {
    expect(describeBacking({ facility: { isOlder: true }, lotValues: [] })).to.include({
      rentAssets: 640n,
      hardwareAssets: 0n,
    });
  });
});
