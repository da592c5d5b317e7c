import { expect } from "chai";
import { findLossOn } from "../../../server/model/buying.ts";
import { blended, debtsIn, netInvestedOf, netValueOf, ownProspectOf } from "../../../server/model/netValue.ts";
import type { Portfolio } from "../../../server/schemas/money.ts";

const hold = (assets: bigint, yieldBps: number, lossBps: number) => ({
  assets,
  yieldBps,
  loss: findLossOn(assets, lossBps),
});

describe("the yield and the loss of several holdings", () => {
  const senior = hold(1000n, 1000, 3000);
  const UNKNOWN = { yieldBps: null, lossBps: null };

  it("weigh each by its value, and count cash as neither earning nor losing", () => {
    // 30% of 1,000 and 10% of 600 are 360, which is 18% of 2,000.
    expect(blended([senior, hold(600n, 500, 1000)], 2000n)).to.include({ yieldBps: 650, lossBps: 1800 });
  });

  it("keep a senior tranche's whole loss below par, as a part of its debt and the cash", () => {
    for (const assets of [600n, 0n])
      expect(blended([{ ...senior, assets }], assets + 200n)).to.deep.include({
        lossBps: 2500,
        loss: { stakeAssets: 1200n, lostAssets: 300n },
      });
  });

  it("are not known if a holding of any value lacks them or its value, or if there is nothing", () => {
    expect(blended([senior, { ...senior, loss: null }], 2000n)).to.include({ yieldBps: 1000, lossBps: null });
    expect(blended([senior, { assets: 0n, yieldBps: null, loss: null }], 1000n).lossBps).to.equal(3000);
    expect(blended([senior, { ...senior, assets: null }], 2000n)).to.include(UNKNOWN);
    expect(blended([], 0n)).to.include(UNKNOWN);
  });
});

describe("the net value", () => {
  const parts = {
    classAssets: "1009",
    vaultAssets: "209",
    lentAssets: "400",
    heldAssets: "100",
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
    expect(netValueOf({ ...parts, lentAssets: null })).to.equal(null);
    expect(netValueOf({ ...parts, cashAssets: null })).to.equal(null);
  });
});

describe("the yield and the loss on a holder's own money", () => {
  const shares = hold(10_000n, 1000, 3000);
  const deposit = (assets: bigint) => hold(assets, 600, 0);
  const debt = (owedAssets: string) => [{ owedAssets, rateBps: 700 }];

  it("do not improve when borrowed money is lent again, and cost the difference of the rates", () => {
    const own = ownProspectOf([shares, deposit(5000n)], debt("5000"));
    expect(own).to.deep.equal({ yieldBps: 950, lossBps: 3000, ownAssets: 10_000n, loss: shares.loss });
  });

  it("grow when borrowed money is taken away, also beyond the whole", () => {
    expect(ownProspectOf([shares], debt("5000"))).to.include({ yieldBps: 1300, lossBps: 6000 });
    expect(ownProspectOf([shares], debt("7500")).lossBps).to.equal(12_000);
  });

  it("are no percentages without own money, where only the lost amount is given", () => {
    for (const owedAssets of ["10000", "10001"])
      expect(ownProspectOf([shares], debt(owedAssets))).to.nested.include({
        yieldBps: null,
        lossBps: null,
        "loss.lostAssets": 3000n,
      });
  });

  it("count only the debts in the holdings' token", () => {
    const loans = ["dollar", "yen"].map((asset, place) => ({
      asset,
      countedDebtAssets: `10${place}`,
      borrowRateBps: 700,
    }));
    const facilityLoans = ["dollar", "yen"].map((asset, place) => ({ asset, owedAssets: `20${place}`, rateBps: 900 }));
    const debts = debtsIn({ loans, facilityLoans } as Portfolio, "dollar");
    expect(debts.map(({ owedAssets }) => owedAssets)).to.deep.equal(["100", "200"]);
  });

  it("are not known if a holding's loss or value is not", () => {
    expect(ownProspectOf([{ ...shares, loss: null }], debt("1"))).to.include({ lossBps: null, loss: null });
    expect(ownProspectOf([{ ...shares, assets: null }], debt("1"))).to.include({ lossBps: null, ownAssets: null });
  });
});
