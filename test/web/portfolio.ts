import { expect } from "chai";

import type { CalendarDate } from "../../server/schemas/facilities.ts";
import type { Portfolio, PortfolioTotal } from "../../server/schemas/money.ts";
import {
  earningsOf,
  equityPayments,
  knownSum,
  ownPayments,
  ownShares,
  scheduledPayments,
} from "../../web/pages/portfolio/figures.ts";

describe("a portfolio's net value", () => {
  it("adds the cash, and is unknown without it or without a price", () => {
    expect(knownSum(["387782", 600_000n], 2)).to.equal(987_782n);
    expect([knownSum(["387782", undefined], 2), knownSum([null, 600_000n], 2)]).to.deep.equal([null, null]);
  });
});

describe("a portfolio's earnings", () => {
  const asset = "coin";
  const earnings = (changed: Partial<PortfolioTotal>) => {
    const total = {
      asset,
      interestAssets: "50",
      realisedAssets: "-5",
      costAssets: "900",
      valueAssets: "910",
      ...changed,
    };
    const vault = { asset, realisedAssets: "1", costAssets: "200", valueAssets: "101", claimableAssets: "101" };
    return earningsOf({ totals: [total], vault } as Portfolio, {
      asset,
      assetDecimalCount: 2,
      marketInterestAssets: "-3",
    });
  };

  it("add up interest, gains and loans, with a redemption that waits to be claimed", () => {
    const parts = { interest: 50n, realised: -4n, unrealised: 12n, lending: -3n };
    expect(earnings({})).to.deep.include({ parts, earnedAssets: 55n, isCostUnknown: false });
  });

  it("are unknown as far as a cost or a value is", () => {
    expect(earnings({ unknownCostShares: "1" }).parts).to.include({ realised: -4n, unrealised: null });
    expect(earnings({ uncertainGainAssets: "0" }).parts).to.include({ realised: null, unrealised: 12n });
    expect(earnings({ valueAssets: null })).to.include({ earnedAssets: null, isCostUnknown: false });
  });
});

describe("a portfolio's coming payments", () => {
  it("are its parts of the unpaid dates and of the equity's base case, also on posted shares", () => {
    const date = (dueAt: string, state: string, interestDueAssets: string | null, principalDueAssets: string | null) =>
      ({ dueAt, state, classes: [{ interestDueAssets, principalDueAssets }] }) as CalendarDate;
    const calendar = [
      date("1", "Paid", "200", "900"),
      date("10", "Due", "100", "900"),
      date("20", "Scheduled", null, null),
    ];
    const equity = equityPayments([
      { scenario: "Strong", payments: [{ dueAt: "10", assets: "999" }] },
      {
        scenario: "Base",
        payments: [
          { dueAt: "9", assets: "8" },
          { dueAt: "10", assets: "40" },
        ],
      },
    ]);
    expect(
      ownPayments([
        {
          payments: scheduledPayments(calendar, 0),
          shares: ownShares({ shares: "6", postedShares: "4" }),
          totalShares: 100n,
        },
        { payments: equity, shares: 1n, totalShares: 2n },
      ]),
    ).to.deep.equal([
      { dueAt: "9", assets: 4n, interestAssets: 0n },
      { dueAt: "10", assets: 120n, interestAssets: 10n },
    ]);
  });
});
