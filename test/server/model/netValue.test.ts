import { expect } from "chai";
import { blended, debtsIn, netInvestedOf, netValueOf, ownProspectOf } from "../../../server/model/netValue.ts";
import type { Portfolio } from "../../../server/schemas/money.ts";

describe("the yield and the loss of several holdings", () => {
  const senior = { assets: 1000n, yieldBps: 1000, lossBps: 3000 };

  it("weigh each by its value, and count cash as neither earning nor losing", () => {
    // 30% of 1,000 and 10% of 600 are 360, which is 18% of 2,000.
    const parts = [senior, { assets: 600n, yieldBps: 500, lossBps: 1000 }];
    expect(blended(parts, 2000n)).to.deep.equal({ yieldBps: 650, lossBps: 1800 });
  });

  it("are not known if a holding of any value lacks them or its value, or if there is nothing", () => {
    expect(blended([senior, { ...senior, lossBps: null }], 2000n)).to.deep.equal({ yieldBps: 1000, lossBps: null });
    expect(blended([senior, { assets: 0n, yieldBps: null, lossBps: null }], 1000n).lossBps).to.equal(3000);
    expect(blended([senior, { ...senior, assets: null }], 2000n)).to.deep.equal({ yieldBps: null, lossBps: null });
    expect(blended([], 0n)).to.deep.equal({ yieldBps: null, lossBps: null });
  });
});

describe("the net value", () => {
  const parts = {
    classAssets: "1009",
    vaultAssets: "209",
    lentAssets: "500",
    claimableAssets: "30",
    cashAssets: "4000",
    debtAssets: "600",
    facilityDebtAssets: "7000",
  };

  it("counts every holding and every debt, and can be negative", () => {
    expect([netValueOf(parts), netValueOf(parts, 3), netInvestedOf(parts)]).to.deep.equal([-1852n, -1870n, 1148n]);
  });

  it("is not known without a price or without the cash", () => {
    expect(netValueOf({ ...parts, classAssets: null })).to.equal(null);
    expect(netValueOf({ ...parts, cashAssets: null })).to.equal(null);
  });
});

describe("the yield and the loss on a holder's own money", () => {
  const shares = { assets: 10_000n, yieldBps: 1000, lossBps: 3000 };
  const deposit = (assets: bigint) => ({ assets, yieldBps: 600, lossBps: 0 });
  const debt = (owedAssets: string) => [{ owedAssets, rateBps: 700 }];

  it("do not improve when borrowed money is lent again, and cost the difference of the rates", () => {
    const own = ownProspectOf([shares, deposit(5000n)], debt("5000"));
    expect(own).to.deep.equal({ yieldBps: 950, lossBps: 3000, ownAssets: 10_000n, lostAssets: 3000n });
  });

  it("grow when borrowed money is taken away, also beyond the whole", () => {
    expect(ownProspectOf([shares], debt("5000"))).to.include({ yieldBps: 1300, lossBps: 6000 });
    expect(ownProspectOf([shares], debt("7500")).lossBps).to.equal(12_000);
  });

  it("are no percentages without own money, where only the lost amount is given", () => {
    for (const owedAssets of ["10000", "10001"])
      expect(ownProspectOf([shares], debt(owedAssets))).to.include({
        yieldBps: null,
        lossBps: null,
        lostAssets: 3000n,
      });
  });

  it("count only the debts in the holdings' token", () => {
    const loans = ["dollar", "yen"].map((asset, place) => ({ asset, borrowAssets: `10${place}`, borrowRateBps: 700 }));
    const facilityLoans = ["dollar", "yen"].map((asset, place) => ({ asset, owedAssets: `20${place}`, rateBps: 900 }));
    const debts = debtsIn({ loans, facilityLoans } as Portfolio, "dollar");
    expect(debts.map(({ owedAssets }) => owedAssets)).to.deep.equal(["100", "200"]);
  });

  it("are not known if a holding's loss or value is not", () => {
    expect(ownProspectOf([{ ...shares, lossBps: null }], debt("1"))).to.include({ lossBps: null, lostAssets: null });
    expect(ownProspectOf([{ ...shares, assets: null }], debt("1"))).to.include({ lossBps: null, ownAssets: null });
  });
});
