import { expect } from "chai";

import type { CalendarDate } from "../../server/schemas/facilities.ts";
import type { Portfolio, PortfolioTotal } from "../../server/schemas/money.ts";
import {
  earningsOf,
  equityPayments,
  isNothing,
  keepNextYear,
  knownSum,
  ownPayments,
  ownShares,
  scheduledPayments,
  selectToken,
  sumPayments,
  type Payment,
} from "../../web/pages/portfolio/figures.ts";
import { findMarket, listTranches, listVaults, type Books } from "../../web/pages/portfolio/holdings.ts";
import { listTasks } from "../../web/pages/portfolio/tasks.ts";
import { listDefaultedLots } from "../../web/parts/loans/trouble.ts";

describe("a portfolio's net value", () => {
  it("adds the cash, and is unknown without it or without a price", () => {
    expect(knownSum(["387782", 600_000n], 2)).to.equal(987_782n);
    expect([knownSum(["387782", undefined], 2), knownSum([null, 600_000n], 2)]).to.deep.equal([null, null]);
  });
});

describe("a portfolio's holdings", () => {
  const position = { facility: "f", token: "t", shares: "1", postedShares: "0", claimableAssets: "0" };
  const markets = ["u", "t", "t2"].map((name) => ({ id: `of ${name}`, params: { collateralToken: name[0] } }));
  /** The money that is ready in the listed tranches. Without changes, the tranche is repaid. */
  const listReady = (changed: object, loans: object[] = [], state = "Closed") => {
    const portfolio = { positions: [{ ...position, valueAssets: "0", lossAssets: "0", ...changed }], loans };
    const books = { portfolio, markets, facilities: [{ address: "f", state }] };
    return listTranches(books as unknown as Books).map(({ readyAssets }) => readyAssets);
  };
  const [own, other] = [
    { marketId: "of t", incomeAssets: "4", borrowAssets: "0" },
    { marketId: "of u", incomeAssets: "50", borrowAssets: "0" },
  ];

  it("leave out a tranche that is repaid or sold, unless its money waits", () => {
    expect([listReady({}), listReady({}, [other]), listReady({ shares: "0" }, [], "Performing")].flat()).to.deep.equal(
      [],
    );
    expect(listReady({ claimableAssets: "3" })).to.deep.equal([3n]);
  });

  it("keep one that runs, has a value, may get a recovery or is still pledged", () => {
    const kept = [
      listReady({}, [], "Performing"),
      listReady({ valueAssets: "1" }),
      listReady({ lossAssets: "1" }),
      listReady({}, [{ ...own, incomeAssets: "0" }]),
    ];
    expect(kept.flat()).to.deep.equal([0n, 0n, 0n, 0n]);
  });

  it("add the payments of a tranche's own pledged shares, and find a loan's own market", () => {
    expect(listReady({ claimableAssets: "3" }, [other, own])).to.deep.equal([7n]);
    expect(listReady({ claimableAssets: "3" }, [{ ...own, borrowAssets: "1" }]), "beside a debt").to.deep.equal([3n]);
    expect(findMarket({ markets } as unknown as Books, own as never)).to.equal(markets[1]);
  });

  it("have a vault with shares, a request or money to claim", () => {
    const none = { shares: "0", queuedShares: "0", claimableAssets: "0" };
    const otherVaults = Object.keys(none).map((name) => ({ ...none, [name]: "1" }));
    expect(listVaults({ portfolio: { vault: none, otherVaults } } as Books)).to.deep.equal(otherVaults);
  });

  it("take less than a cent for nothing, but not an unknown amount", () => {
    expect(["4", "10", null].map((assets) => isNothing(assets, 3))).to.deep.equal([true, false, false]);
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
      { dueAt: "9", assets: 4n, interestAssets: 0n, principalAssets: 0n },
      { dueAt: "10", assets: 120n, interestAssets: 10n, principalAssets: 90n },
    ]);
  });

  it("are twelve in twelve months, also across a leap day", () => {
    const at = (month: number, hour = 0) => BigInt(Date.UTC(2027, month, 3, hour) / 1000);
    const payments = Array.from({ length: 20 }, (_, month) => ({ dueAt: String(at(3 + month)) }) as Payment);
    expect(keepNextYear(payments, at(2, 1))).to.have.length(12);
    expect(keepNextYear(payments, at(2))).to.have.length(12);
  });

  it("have parts that add up to their total, and the equity's payments are no principal", () => {
    const payment = { dueAt: "1", assets: 3_018n, interestAssets: 1_009n, principalAssets: 1_006n };
    expect(sumPayments([payment], 3)).to.deep.equal({
      assets: 3_018n,
      interest: 1_010n,
      principal: 1_000n,
      equity: 1_000n,
    });
  });
});

describe("a portfolio's part in one token", () => {
  it("has nothing of another token", () => {
    const [dollar, yen] = [{ asset: "dollar" }, { asset: "yen" }];
    const lists = (parts: object[]) =>
      Object.fromEntries(["positions", "totals", "loans", "facilityLoans", "wealth"].map((name) => [name, parts]));
    const portfolio = { ...lists([dollar, yen]), vault: dollar, otherVaults: [yen] } as Portfolio;
    for (const one of [dollar, yen])
      expect(selectToken(portfolio, one.asset)).to.deep.equal({ ...lists([one]), vault: one, otherVaults: [] });
  });
});

describe("a portfolio's tasks", () => {
  const tasks = (changed: {
    position?: object;
    facility?: object;
    loan?: object;
    wealth?: object;
    lotIds?: string[] | null;
  }) => {
    const held = { shares: "1", postedShares: "0", frozenShares: "0", claimableAssets: "0", valueState: "Usable" };
    const loan = { marketId: "m", borrowAssets: "1", supplyAssets: "0", incomeAssets: "0", heldAssets: "0" };
    const books = {
      portfolio: {
        positions: [{ ...held, facility: "f", ...changed.position }],
        loans: [{ ...loan, ...changed.loan }],
        vault: null,
        wealth: [{ claimableAssets: "0" }, { claimableAssets: "0", ...changed.wealth }],
      },
      facilities: [
        { address: "f", state: "Performing", arrears: null, breaches: [], unwoundAt: null, ...changed.facility },
      ],
      markets: [{ id: "m", facility: "f", params: { collateralToken: "t" } }],
    };
    const defaults = new Map(changed.lotIds === undefined ? [] : [["f", changed.lotIds]]);
    return listTasks(books as unknown as Books, defaults).map((task) =>
      task.kind === "alarm" ? task.alarm : task.kind,
    );
  };

  it("have a loan only while its money is held, or payments wait to repay it", () => {
    const loans = [{}, { heldAssets: "1" }, { incomeAssets: "1" }];
    expect(loans.map((loan) => tasks({ loan }).join())).to.deep.equal(["", "held", "sweep"]);
  });

  it("tell a depositor of a lessee's default or a breach at once, and say if that is not known", () => {
    const loan = { supplyAssets: "1" };
    const signs = [{ lotIds: [] }, { lotIds: ["1"] }, { facility: { breaches: [{}] } }, { lotIds: null }];
    expect(signs.map((sign) => tasks({ ...sign, loan }).join())).to.deep.equal([
      "",
      "defaulted",
      "breach",
      "unchecked",
    ]);
    expect(signs.flatMap(tasks), "without a deposit").to.deep.equal([]);
    expect(tasks({ loan: { ...loan, marketId: "unread" } })).to.deep.equal(["unchecked"]);
  });

  it("have a wind-up until nothing more can come, also if the deposit's value is not known", () => {
    const find = (supplyAssets: string | null) => tasks({ loan: { supplyAssets, isWindingUp: true } }).join();
    expect(["1", null, "0"].map(find)).to.deep.equal(["windUp", "windUp", ""]);
  });

  it("count a default only in the newest lease of a lot that is still pledged", () => {
    const lease = (lotId: string, state: "Running" | "Defaulted", isInDefault = false) => ({
      lotId,
      state,
      isInDefault,
    });
    const leases = [
      lease("1", "Defaulted"),
      lease("2", "Running", true),
      lease("3", "Defaulted"),
      lease("4", "Defaulted"),
    ];
    const lotIds = ["1", "2", "3", "5"];
    expect(listDefaultedLots({ lotIds }, [...leases, lease("1", "Running")])).to.deep.equal(["2", "3"]);
  });

  it("have no trouble and no old price of a closed facility, or of shares that were sold", () => {
    const [position, arrears] = [{ valueState: "Stale" }, {}];
    expect(tasks({ position, facility: { arrears, state: "Closed" } })).to.deep.equal([]);
    expect(
      tasks({ position: { ...position, shares: "0", claimableAssets: "1" }, facility: { arrears } }),
    ).to.deep.equal([]);
  });

  it("have a facility in trouble for its holders and its lenders, and for nobody else", () => {
    for (const facility of [
      { arrears: {} },
      { state: "Enforcement" },
      { state: "EarlyAmortisation" },
      { unwoundAt: "1" },
    ]) {
      const position = { shares: "0" };
      expect(tasks({ facility })).to.deep.equal(["trouble"]);
      expect(tasks({ facility, position, loan: { supplyAssets: "1" } })).to.deep.equal(["trouble"]);
      expect(tasks({ facility, position })).to.deep.equal([]);
    }
  });

  it("have a refund, and say so if a facility could not be read", () => {
    expect(tasks({ facility: { state: "Refunding" }, position: { valueState: "Escrow" } })).to.deep.equal(["refund"]);
    expect(tasks({ facility: { address: "other" } })).to.deep.equal(["unchecked"]);
  });

  it("come worst first", () => {
    const all = {
      wealth: { claimableAssets: "1" },
      position: { frozenShares: "1", valueState: "Stale" },
      facility: { arrears: {} },
      loan: { heldAssets: "1", supplyAssets: "1" },
      lotIds: ["1"],
    };
    expect(tasks(all)).to.deep.equal(["defaulted", "trouble", "frozen", "price", "held", "claim"]);
  });
});
