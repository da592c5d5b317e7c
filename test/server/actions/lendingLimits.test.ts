import { ZeroAddress, id } from "ethers";

import type { Plan } from "../../../server/actions/action.ts";
import { lendingWarnings } from "../../../server/actions/lending/lendingRisks.ts";
import { bidForCollateral, flagLoan, unflagLoan } from "../../../server/actions/lending/liquidation.ts";
import { claimIncome, movesPlan, repayFromIncome, toneOf, type Move } from "../../../server/actions/lending/markets.ts";
import { safeCoverBps } from "../../../server/model/lendingStress.ts";
import { PRICE_SCALE } from "../../../server/model/market.ts";
import { RAY, WAD } from "../../../server/protocol/units.ts";
import {
  DAY,
  OLDER_DEPLOYMENT,
  HOUR,
  LACKING,
  MARKET,
  NOW,
  at,
  by,
  casesOf,
  outlineOf,
  previewOf,
  refused,
  stateOf,
} from "../../worlds/scripted.ts";
import { MARKET_ANSWERS, UNIT_SHARES, USD, appraisalOf, loanOf, pricesOf } from "../../worlds/scriptedLoan.ts";

const SHARES = { "senior.symbol": "A", "senior.decimals": 6n, "senior.balanceOf": 100n, "senior.allowance": 0n };
const USUAL = { ...MARKET_ANSWERS, ...SHARES, "gate.holderOf": { listed: true, category: 1n }, "gate.minCategory": 0n };

describe("the limits of a lending preview", () => {
  describe("for a move in a market", () => {
    const KNOWN = {
      paused: /has paused borrowing/,
      unpriced: /no usable price/,
      near: /price falls by/,
      line: /liquidation line/,
    };
    const moving = (...moves: [Move["verb"], Move["asked"]][]) => ({
      moves: moves.map(([verb, asked]) => ({ verb, asked })),
    });
    const check = casesOf({ ...USUAL, ...loanOf("me", 1_000n * USD), market: MARKET }, async ({ context, answers }) =>
      outlineOf(
        await movesPlan(
          context,
          answers["market"] as typeof MARKET,
          answers["moves"] as Move[],
          new Set(answers["mined"] as string[]),
        ),
        KNOWN,
      ),
    );
    const [lending, LENT] = [moving(["supply", 5n]), "approve(markets 5), supply(5 0 me)"];
    const closed = { "gate.holderOf": { listed: false } };
    const unknown = { market: { ...MARKET, id: id("other") } };
    check("approves exactly what is lent", lending, LENT);
    for (const verb of ["supply", "supplyCollateral"] as const) {
      check(`refuses ${verb} while lending is closed`, { ...moving([verb, 5n]), ...closed }, "Invest_LendingClosed");
      check(
        `refuses ${verb} of more than is held`,
        { ...moving([verb, 101n]), "asset.balanceOf": 100n },
        "Invest_NotEnough",
      );
    }
    for (const verb of ["supply", "supplyCollateral", "borrow"] as const)
      check(`refuses ${verb} in an unknown market`, { ...moving([verb, 5n]), ...unknown }, "Invest_UnknownMarket");
    check(
      "always lets a borrower leave",
      { ...moving(["repay", 5n], ["withdrawCollateral", 5n]), ...unknown, ...closed },
      "approve(markets 5), repay(5 0 me), withdrawCollateral(5 me me)",
    );
    check(
      "refuses a repayment of more than is held",
      { ...moving(["repay", 5n]), "asset.balanceOf": 4n },
      "Invest_NotEnough",
    );
    check(
      "refuses to lend against a price in another currency",
      { ...lending, "senior.facility": at("facility"), "facility.asset": at("yen") },
      "Invest_OtherCurrency",
    );
    for (const verb of ["supply", "supplyCollateral", "borrow"] as const)
      check(
        `refuses ${verb} on an older deployment, for an account without a debt`,
        { ...moving([verb, 5n]), ...loanOf("me", 0n), deployment: OLDER_DEPLOYMENT },
        "Deployment_NoNewBusiness",
      );
    check(
      "asks a lender for consent during a pause",
      { ...lending, "markets.isBorrowingPaused": true },
      `${LENT}, paused, asks, ticks`,
    );
    check("warns a lender of loans without a price", { ...lending, "price.price": LACKING }, `${LENT}, unpriced`);
    check("does not if nothing is borrowed", { ...lending, "price.price": LACKING, ...loanOf("me", 0n) }, LENT);

    check(
      "says nothing of a loan at a health of 1.3",
      moving(["borrow", 6_692_307_692n]),
      "borrow(6692307692 0 me me)",
    );
    check(
      "asks for consent to one unit more",
      moving(["borrow", 6_692_307_693n]),
      "borrow(6692307693 0 me me), near, ticks",
    );
    check(
      "says so of a loan at its limit",
      moving(["borrow", 9_000n * USD]),
      "borrow(9000000000 0 me me), line, ticks",
    );
    check("refuses one above it", moving(["borrow", 9_000n * USD + 1n]), "Market_Unhealthy");
    check(
      "asks for consent to a withdrawal that comes near",
      moving(["withdrawCollateral", 17_500n * USD]),
      /near, ticks$/,
    );
    check(
      "asks for none to a repayment",
      { ...loanOf("me", 9_000n * USD), ...moving(["repay", 5n]) },
      "approve(markets 5), repay(5 0 me)",
    );
    const pledging = moving(["supplyCollateral", 100n], ["borrow", 5n]);
    check(
      "pledges for a loan that only lacks the pledge",
      { ...pledging, "markets.borrow": refused("Market_Unhealthy") },
      /^approve\(markets 100\), supplyCollateral\(100 me\), borrow/,
    );
    check(
      "does not pledge for one that is refused",
      { ...pledging, "markets.borrow": refused("Market_Paused") },
      "Market_Paused",
    );
    check("does not pledge again in a second attempt", { ...pledging, mined: ["Pledge 100"] }, "borrow(5 0 me me)");
    check("does not repay again in one", { ...moving(["repay", 5n]), mined: ["Repay 5"] }, "Market_ZeroAmount");

    const ALL = `approve(markets 1001000001), repay(0 ${1_000n * USD * UNIT_SHARES} me)`;
    check("allows a thousandth more for a whole debt", moving(["repay", "all"]), ALL);
    check(
      "allows a thousandth a day more for signers",
      { ...moving(["repay", "all"]), signingDelaySec: 2n * DAY },
      /^approve\(markets 1003000001\)/,
    );
    for (const assets of [999_990_001n, 1_000_009_999n])
      check(`takes ${assets} for the whole debt`, moving(["repay", assets]), ALL);
    check("does not a cent below it", moving(["repay", 999_990_000n]), /repay\(999990000 0/);
    check("does not a cent above it", moving(["repay", 1_000_010_000n]), /^Market_/);
    check(
      "does not without money to spare",
      { ...moving(["repay", 999_999_999n]), "asset.balanceOf": 1_000n * USD },
      /repay\(999999999 0/,
    );

    casesOf({}, () =>
      [1_300n, 1_299n, 1_100n, 1_099n].map((health) => toneOf({ healthWad: (WAD * health) / 1_000n }) ?? "calm"),
    )("marks a health below 1.3 and below 1.1", {}, "calm, warn, warn, bad");
  });

  describe("for the income of collateral", () => {
    const usual = { ...USUAL, ...loanOf("me", 10n), "markets.claimableIncome": 7n };
    const input = { market: MARKET };
    const check = casesOf(usual, async ({ context }) => previewOf(await repayFromIncome.plan(context, input)));
    check("repays with all of it", {}, "7, 3");
    check("repays no more than the debt", { "markets.claimableIncome": 11n }, "10, 0");
    check("refuses without a debt", loanOf("me", 0n), "Market_NotOneAmount");
    casesOf(usual, ({ context }) => claimIncome.plan(context, input))(
      "claims none that is not there",
      { "markets.claimableIncome": 0n },
      "Invest_NoIncome",
    );
  });

  describe("for a loan that owes too much", () => {
    const loan = { market: MARKET, borrower: at("borrower") };
    const usual = { ...USUAL, ...loanOf("borrower", 10_000n * USD + 1n) };
    const checkFlag = casesOf(usual, async ({ context }) => outlineOf(await flagLoan.plan(context, loan)));
    checkFlag("flags it one unit above its limit", {}, "flag(borrower)");
    checkFlag("does not at its limit", loanOf("borrower", 10_000n * USD), "Market_Healthy");
    checkFlag("does not without a price", { "price.price": LACKING }, "Market_NoPrice");
    checkFlag("does not in an older market", { "markets.lastStep": LACKING }, "Market_TakesNoBids");
    const flagged = { ...pricesOf(100n, 110n), "markets.flaggedAt": NOW };
    checkFlag("takes a step after an hour", { ...flagged, nowAt: NOW + HOUR }, "flag(borrower)");
    checkFlag("takes none before", { ...flagged, nowAt: NOW + HOUR - 1n }, "Market_AlreadyFlagged");
    checkFlag("takes none at the exit price", { "markets.flaggedAt": NOW, nowAt: NOW + HOUR }, "Market_AlreadyFlagged");
    casesOf(usual, ({ context }) => unflagLoan.plan(context, loan))(
      "removes no flag that is not there",
      {},
      "Market_NotFlagged",
    );

    const KNOWN = {
      above: /more than the value after haircuts/,
      income: /repays the debt first/,
      seat: /no room for another holder/,
    };
    // After the first bonus of 3 %, a share costs one token.
    const bidding = { ...usual, ...pricesOf(100n, 103n), bid: {} };
    const planned = (show: (plan: Plan) => unknown) =>
      casesOf(bidding, async ({ context, answers }) =>
        show(
          await bidForCollateral.plan(context, {
            ...loan,
            shares: 100n,
            limitPrice: USD,
            ...(answers["bid"] as object),
          }),
        ),
      );
    const check = planned((plan) => outlineOf(plan, KNOWN));
    const BID = `approve(markets 101), bid(borrower 100 0 ${PRICE_SCALE} ${RAY / 1_000n + 5n})`;
    check("bids at its limit, for the payments so far", {}, BID);
    check("refuses a price above the limit", { bid: { limitPrice: USD - 1n } }, "Market_PriceAbove");
    check("refuses no shares", { bid: { shares: 0n } }, "Market_ZeroAmount");
    check("refuses a bid without the money", { "asset.balanceOf": 99n }, "Invest_NotEnough");
    check(
      "approves no more than the debt and its margin",
      { bid: { shares: "all" } },
      /^approve\(markets 10010000002\), bid\(borrower 20000000000 /,
    );
    check("warns of a price above the exit price", pricesOf(99n, 103n), `${BID}, above`);
    check("warns that income repays first", { "markets.claimableIncome": 1n }, `${BID}, income`);
    check("warns that the shares stay in the market", { "senior.canTransfer": false }, `${BID}, seat`);
    check(
      "refuses a buyer who may not hold them",
      { "senior.canTransfer": false, "senior.canReceive": false },
      "ERC7943CannotReceive",
    );
    check(
      "names a buyer's category that is too low",
      { "senior.canTransfer": false, "senior.canReceive": false, "gate.minCategory": 2n },
      "Credential_CategoryTooLow",
    );
    check("asks again at a price far above the value", appraisalOf(90n), `${BID}, far price`);
    check("does not near it", appraisalOf(91n), BID);
    check("names one share to write off a loan without any", loanOf("borrower", 1n, 0n), /bid\(borrower 1 0 /);
    const checkCost = planned(({ preview }) =>
      Object.entries(preview!).flatMap(([name, value]) => (/Assets|Shares/.test(name) ? [value as bigint] : [])),
    );
    const all = { bid: { shares: "all" }, "markets.claimableIncome": 1n };
    checkCost("shows a cost of the debt less the income", all, "10000000000, 10000000000");
    checkCost(
      "counts no income in another token",
      { ...all, "markets.incomeBook": { asset: at("yen") } },
      "10000000001, 10000000001",
    );
  });

  describe("for the deal behind the collateral", () => {
    const SAFE = BigInt(safeCoverBps(MARKET.params.lltv));
    const cover = (bps: bigint) => ({ "facility.enforcementAssets": [bps * 2n + 1n, 0n] });
    const standing = (isRelated: boolean) => ({ "leases.standing": { lessee: at("lessee"), isRelated } });
    const usual = {
      ...loanOf("nobody", 0n),
      ...cover(SAFE),
      ...standing(false),
      "facility.state": stateOf("Performing"),
      "facility.lotCount": 2n,
      "facility.isPledged": true,
      "facility.sponsor": at("sponsor"),
      "facility.borrower": at("borrower"),
      "facility.asset": at("asset"),
      "facility.claimAssets": 20_000n,
      "facility.couponE7": 0n,
      "facility.capitalAssets": 0n,
      "facility.fees": [],
      "facility.paymentCount": 0n,
      "facility.paymentAt": NOW,
      "currencies.rateOf": { rateRay: RAY },
      "registry.lotCount": 2n,
      "registry.lot": { operator: at("operator"), modelId: ZeroAddress, commissionedAt: NOW },
      "leases.leaseOf": by({ 2: 4n }, 0n),
      "valuation.ratingOf": { asOfAt: NOW - 5n, maxAgeSec: 5n },
      "valuation.lotAssets": { exitAssets: 1n, entryAssets: 1n },
      "valuation.curve": { residualBps: [10_000n, 10_000n] },
      "senior.totalSupply": 10_000n,
      "senior.balanceOf": 0n,
    };
    const KNOWN = {
      unrated: /no rated, independent lessee: 4\./,
      weak: /could lose all posted shares/,
      liquidated: /Your loan could then be liquidated/,
      insiders: /of this tranche\. They can borrow/,
      unknown: /It is not known what/,
      unchecked: /could not be checked/,
    };
    const check = casesOf(usual, async ({ context, answers }) => {
      const market = { ...MARKET, params: { ...MARKET.params, ...(answers["params"] as object) } };
      return outlineOf({ warnings: await lendingWarnings(context, market, answers["loanBps"] as number) }, KNOWN);
    });
    check("says nothing at each limit", {}, "");
    check("names a rating a second after its end", { nowAt: NOW + 1n }, "unrated");
    check("names a related lessee", standing(true), "unrated");
    check("names a cover one point too low", cover(SAFE - 1n), "weak");
    check("says nothing to a borrower whose loan would stand the stress", { ...cover(4_000n), loanBps: 2_000 }, "");
    check("warns one whose loan would not", { ...cover(4_000n), loanBps: 2_001 }, "liquidated");
    check("says nothing of insiders who hold half", { "senior.balanceOf": by({ sponsor: 5_000n }, 0n) }, "");
    for (const party of ["sponsor", "borrower", "operator", "lessee"])
      check(`names more in the hands of the ${party}`, { "senior.balanceOf": by({ [party]: 5_001n }, 0n) }, "insiders");
    check("counts what they have posted", loanOf("operator", 0n, 5_001n), "insiders");
    check(
      "knows no cover if one lot has no value",
      { "valuation.lotAssets": by({ 2: { entryAssets: 0n } }, usual["valuation.lotAssets"]) },
      "unknown",
    );
    for (const state of ["Raising", "Funding"] as const)
      check(`knows none in ${state}`, { "facility.state": stateOf(state), "facility.listedCount": 0n }, "unknown");
    check("says so if the deal cannot be read", { "facility.fees": LACKING }, "unchecked");
    check("says so of an unknown collateral", { params: { collateralToken: at("stranger") } }, "unchecked");
  });
});
