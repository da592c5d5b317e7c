import { id } from "ethers";

import type { Plan } from "../../../server/actions/action.ts";
import { claimIncome, repayFromIncome } from "../../../server/actions/lending/income.ts";
import { movesPlan, type Move } from "../../../server/actions/lending/loans.ts";
import { claimAllPlan } from "../../../server/actions/shares/claimAll.ts";
import { WAD, YEAR_SEC } from "../../../server/protocol/units.ts";
import {
  DAY,
  OLDER_DEPLOYMENT,
  HOUR,
  LACKING,
  MARKET,
  NOW,
  at,
  casesOf,
  outlineOf,
  previewOf,
  refused,
  stateOf,
} from "../../worlds/scripted.ts";
import { MARKET_ANSWERS, NOT_CREATED, UNIT_SHARES, USD, earning, holding, loanOf } from "../../worlds/scriptedLoan.ts";

const DEBT = 1_000n * USD;
const OLDER = { deployment: OLDER_DEPLOYMENT };

describe("the limits of a borrower's preview", () => {
  const moving = (...moves: [Move["verb"], Move["asked"]][]) => ({
    moves: moves.map(([verb, asked]) => ({ verb, asked })),
  });
  const checkOf = (show: (plan: Plan) => unknown) =>
    casesOf({ ...MARKET_ANSWERS, ...loanOf("me", DEBT), market: MARKET }, async ({ context, answers }) =>
      show(
        await movesPlan(
          context,
          answers["market"] as typeof MARKET,
          answers["moves"] as Move[],
          new Set(answers["mined"] as string[]),
        ),
      ),
    );
  const check = checkOf((plan) => outlineOf(plan, { anew: /restarts the wait/, older: /anybody can liquidate/ }));
  const checkPreview = (...names: string[]) =>
    checkOf(({ preview }) => names.map((name) => (preview as Record<string, unknown>)[name]));

  describe("for a pledge or a loan", () => {
    const closed = { "gate.holderOf": { listed: false } };
    const unknown = { market: { ...MARKET, id: id("other") } };
    const pledge = moving(["supplyCollateral", 5n]);
    check("refuses a pledge while lending is closed", { ...pledge, ...closed }, "Invest_LendingClosed");
    check("refuses a pledge of more than is held", moving(["supplyCollateral", 101n]), "Invest_NotEnough");
    for (const verb of ["supplyCollateral", "borrow"] as const) {
      const move = moving([verb, 5n]);
      check(`refuses ${verb} in an unknown market`, { ...move, ...unknown }, "Invest_UnknownMarket");
      check(`refuses ${verb} in a market that is not created`, { ...move, ...NOT_CREATED }, "Market_Unknown");
      check(
        `refuses ${verb} on an older deployment, for an account without a debt`,
        { ...move, ...loanOf("me", 0n), ...OLDER },
        "Deployment_NoNewBusiness",
      );
    }
    check(
      "always lets a borrower leave",
      { ...moving(["repay", 5n]), ...unknown, ...closed, "price.price": LACKING },
      "approve(markets 5), repay(5 0 me), stops: unbackedLoan",
    );
    check("asks for no consent at the limit", moving(["borrow", 9_000n * USD]), "borrow(9000000000 0 me me)");
    check("refuses a loan above it", moving(["borrow", 9_000n * USD + 1n]), "Market_Unhealthy");
    const loan = moving(["borrow", 5n]);
    check("says that a second loan restarts the wait", { ...loan, ...holding(1n) }, "borrow(5 0 me me), anew");
    check(
      "names the cause of a missing price",
      { ...loan, "price.price": refused("ClassPrice_NoLoans") },
      "ClassPrice_NoLoans",
    );
    check(
      "names a wind-up before the price that it lacks",
      { ...loan, "markets.isWindingUp": true, "price.price": refused("ClassPrice_NoLoans") },
      "Market_WindingUp",
    );
    check("refuses a loan that the token would not pay out", { ...loan, "asset.paused()": 1n }, "Token_Paused");
    const pledging = moving(["supplyCollateral", 100n], ["borrow", 5n]);
    check(
      "pledges for a loan that only lacks the pledge",
      { ...pledging, "markets.borrow": refused("Market_Unhealthy") },
      "approve(markets 100), supplyCollateral(100 me), borrow(5 0 me me)",
    );
    check(
      "does not pledge for one that is refused",
      { ...pledging, "markets.borrow": refused("Market_MayNotSend") },
      "Market_MayNotSend",
    );
    check("does not pledge again in a second attempt", { ...pledging, mined: ["Pledge 100"] }, "borrow(5 0 me me)");

    const checkUndo = checkOf(({ steps }) => steps.at(-1)!.undo !== undefined);
    checkUndo("offers to undo a pledge without debt", { ...pledge, ...loanOf("me", 0n) }, "true");
    checkUndo("does not beside debt, where that would cost money", pledge, "false");
    const checkEnding = checkOf(({ done, effects }) => [
      typeof done === "object" && done.en,
      effects.some(({ label }) => /wallet/.test(label.en)),
    ]);
    checkEnding("says that the money is held, and leaves the wallet out", loan, /is held until .*, false$/);
    checkEnding("says so after a pledge too", pledging, /is held until .*, false$/);
  });

  describe("for the wait of a loan", () => {
    const checkTime = checkPreview("payOutAt", "takeBackAt");
    const [large, small] = [moving(["borrow", 200n * USD]), moving(["borrow", 200n * USD - 1n])];
    const halfPast = { nowAt: NOW + HOUR / 2n };
    const takeBackAt = halfPast.nowAt + 7n * DAY;
    const [byHour, byDay] = [`${NOW + 2n * HOUR + DAY}, ${takeBackAt}`, `${NOW + 3n * DAY}, ${takeBackAt}`];
    checkTime("takes the next whole hour for 100 a lot", { ...large, ...halfPast }, byHour);
    checkTime("takes the next whole day for less", { ...small, ...halfPast }, byDay);
    checkTime("counts money that is held already", { ...small, ...halfPast, ...holding(1n) }, byHour);
    checkTime("does not count an hour that has begun", large, `${NOW + 2n * HOUR + DAY}, ${NOW + 7n * DAY}`);
    // 10 % a year on 3,650 is 1 a day, and the wait is 26 hours.
    checkPreview("waitInterestAssets")(
      "gives the interest of the wait",
      { ...moving(["borrow", 3_650n * USD]), "rateModel.borrowRate": WAD / 10n / YEAR_SEC },
      /^108[23]\d{3}$/,
    );

    // The posted shares are a fifth of the tranche, and so get 600 on each date.
    const dates = [30n, 60n, 90n].map((days) => ({ dueAt: String(NOW + days * DAY), assets: String(3_000n * USD) }));
    const forecast = { trancheShares: String(100_000n * USD), Base: dates, Default: [], Downturn: [] };
    const api = { request: () => Promise.resolve({ forecast, outlook: null }) };
    const checkMonth = checkOf(({ effects }) =>
      effects
        .filter(({ label }) => /repays it by/.test(label.en))
        .flatMap(({ after }) => Object.values(after as object) as string[]),
    );
    checkMonth("gives the month in which income repays all debt", { ...large, api }, "December 2024, 2024年12月");
    checkMonth("gives a later one for a unit more", { ...moving(["borrow", 200n * USD + 1n]), api }, /^January 2025/);
    checkMonth("says if it never does", { ...moving(["borrow", 801n * USD]), api }, /^never in full/);
    checkMonth("does not know it without a portal", large, /^not known/);
  });

  describe("for a repayment", () => {
    const all = moving(["repay", "all"]);
    const WHOLE = `repay(0 ${DEBT * UNIT_SHARES} me)`;
    const ALL = `approve(markets 1001000001), ${WHOLE}`;
    check("refuses more than the wallet has", { ...moving(["repay", 5n]), "asset.balanceOf": 4n }, "Invest_NotEnough");
    check(
      "does not repay again in a second attempt",
      { ...moving(["repay", 5n]), mined: ["Repay 5"] },
      "Market_ZeroAmount",
    );
    check("allows a thousandth more for a whole debt", all, ALL);
    check(
      "allows a thousandth a day more for signers",
      { ...all, signingDelaySec: 2n * DAY },
      /^approve\(markets 1003000001\)/,
    );
    for (const assets of [999_990_001n, 1_000_009_999n])
      check(`takes ${assets} for the whole debt`, moving(["repay", assets]), ALL);
    check("does not a cent below it", moving(["repay", 999_990_000n]), /repay\(999990000 0/);
    check("does not a cent above it", moving(["repay", 1_000_010_000n]), /^Market_/);
    check(
      "does not without money to spare",
      { ...moving(["repay", 999_999_999n]), "asset.balanceOf": DEBT },
      /repay\(999999999 0/,
    );

    const income = earning(400n * USD, DEBT);
    check(
      "uses income first for all",
      { ...all, ...income },
      `repayFromIncome(me), approve(markets 601000001), ${WHOLE}`,
    );
    check("does not for a named amount", { ...moving(["repay", 5n]), ...income }, "approve(markets 5), repay(5 0 me)");
    check("does not if the facility cannot pay", { ...all, ...income, "markets.repayFromIncome": refused("No") }, ALL);
    check(
      "needs no wallet if income covers the margin",
      { ...all, ...earning(1_001_000_001n, DEBT) },
      "repayFromIncome(me)",
    );
    check(
      "repays the interest that a unit less may leave",
      { ...all, ...earning(1_001_000_000n, DEBT) },
      `repayFromIncome(me), approve(markets 1000001), ${WHOLE}`,
    );

    const held = holding(999n * USD);
    check("pays held money out after the whole debt", { ...all, ...held }, `${ALL}, settleLoan(me)`);
    check("does not after a part", { ...moving(["repay", 5n]), ...held }, "approve(markets 5), repay(5 0 me)");
    check("does only that in a second attempt", { ...all, ...held, ...loanOf("me", 0n) }, "settleLoan(me)");
    check("leaves it to the keeper in a batch", { ...all, ...held, signingDelaySec: 0n }, ALL);
    for (const frozen of [{ "senior.canSend": false }, { "senior.getFrozenTokens": 1n }])
      check(
        `takes no money beside it with ${Object.keys(frozen)[0]}`,
        { ...all, ...held, ...frozen },
        "Invest_HeldForGood",
      );
    const unpriced = { ...all, ...OLDER, "price.price": LACKING, "price.classIndex": 0n };
    check("repays an older loan without a price", unpriced, ALL);
    check(
      "stops that in enforcement",
      { ...unpriced, "facility.state": stateOf("Enforcement") },
      `${ALL}, stops: unbackedLoan`,
    );
    check(
      "says that held money is not in the wallet",
      { ...all, ...held, "asset.balanceOf": DEBT - 1n },
      "Invest_MoneyHeld",
    );
  });

  describe("for shares that are taken back", () => {
    const quarter = moving(["withdrawCollateral", 5_000n * USD]);
    const WITH_DEBT = "repayAndWithdraw(5000000000 me me)";
    check(
      "approves their part of the debt and its margin, without a price",
      { ...quarter, "price.price": LACKING },
      `approve(markets 250250001), ${WITH_DEBT}, stops: unbackedLoan`,
    );
    checkPreview("movedAssets", "sweptAssets", "owedAfterAssets")(
      "pays their part of what the income leaves",
      { ...quarter, ...earning(400n * USD, DEBT) },
      "150000000, 400000000, 450000000",
    );
    check("refuses without that money", { ...quarter, "asset.balanceOf": 250n * USD - 1n }, "Invest_NotEnough");
    check("pays nothing without debt", { ...quarter, ...loanOf("me", 0n) }, "withdrawCollateral(5000000000 me me)");
    check(
      "pays nothing more after the whole debt",
      moving(["repay", "all"], ["withdrawCollateral", "all"]),
      /^approve\(markets 1001000001\), repay\(.*\), withdrawCollateral\(20000000000 me me\)$/,
    );
    check(
      "approves two payments together",
      { ...moving(["repay", 200n * USD], ["withdrawCollateral", 5_000n * USD]), "asset.allowance": 300n * USD },
      `approve(markets 400200001), repay(200000000 0 me), ${WITH_DEBT}`,
    );
    check(
      "takes none again in a second attempt",
      { ...quarter, mined: ["Take 5,000 shares back"] },
      "Market_ZeroAmount",
    );
    check(
      "pays nothing in an older market, where it asks for consent",
      { ...quarter, ...OLDER, ...earning(1n, DEBT) },
      "withdrawCollateral(5000000000 me me), older, asks",
    );
  });

  describe("for the income of collateral", () => {
    const usual = { ...MARKET_ANSWERS, ...loanOf("me", 10n), "markets.claimableIncome": 7n };
    const input = { market: MARKET };
    const checkSweep = casesOf(usual, async ({ context }) => previewOf(await repayFromIncome.plan(context, input)));
    checkSweep("repays with all of it", {}, "7, 3");
    checkSweep("repays no more than the debt", { "markets.claimableIncome": 11n }, "10, 0");
    checkSweep("refuses without a debt", loanOf("me", 0n), "Market_NotOneAmount");
    const checkClaim = casesOf(usual, async ({ context }) => outlineOf(await claimIncome.plan(context, input)));
    checkClaim("claims none that is not there", { "markets.claimableIncome": 0n }, "Invest_NoIncome");
    checkClaim("claims none beside debt", {}, "Market_InDebt");
    checkClaim("claims it without debt", loanOf("me", 0n), "claimIncome(me me)");
    checkClaim("claims it beside debt in an older market", OLDER, "claimIncome(me me)");

    const owned = { symbol: "A", asset: at("asset"), claimableAssets: "1", incomeAssets: "7", marketId: MARKET.id };
    const positions = [{ ...owned, facility: at("facility"), token: at("senior"), classIndex: 0 }];
    casesOf(
      {
        ...usual,
        "senior.claimableAssets": 1n,
        "facility.asset": at("asset"),
        "markets.idToMarketParams": MARKET.params,
      },
      async ({ context }) =>
        outlineOf(await claimAllPlan(context, { positions, loans: [owned] } as never), {
          refused: /cannot be claimed/,
        }),
    )("is left out of all claims together while it repays a debt", {}, "claim(me)");
  });
});
