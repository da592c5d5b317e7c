import { id } from "ethers";

import { planDeposit, planWithdrawal } from "../../../server/actions/lending/deposits.ts";
import { PRICE_SCALE } from "../../../server/model/market.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { OLDER_DEPLOYMENT, MARKET, at, by, casesOf, outlineOf, refused, stateOf } from "../../worlds/scripted.ts";
import { MARKET_ANSWERS, NOT_CREATED, UNIT_SHARES, USD, earning, holding, loanOf } from "../../worlds/scriptedLoan.ts";

const DEBT = 10_000n * USD;

describe("the limits of a depositor's preview", () => {
  describe("for a deposit", () => {
    const KNOWN = { term: /term investment/, insiders: /of this tranche\. They can borrow/ };
    const usual = { ...MARKET_ANSWERS, ...loanOf("borrower", DEBT), market: MARKET };
    const check = casesOf(usual, ({ context, answers }) =>
      planDeposit(context, answers["market"] as typeof MARKET, 5n).then(
        (plan) => outlineOf(plan, KNOWN),
        (error: unknown) => {
          if (!(error instanceof Refusal) || error.code !== "Invest_MarketInTrouble") throw error;
          return /because (.*?)\. A deposit/.exec(String(error.facts["en"]))![1];
        },
      ),
    );
    const LENT = "approve(markets 5), supply(5 0 me), term";
    check("approves exactly what is lent", {}, LENT);
    check("refuses while lending is closed", { "gate.holderOf": { listed: false } }, "Invest_LendingClosed");
    check("refuses more than the wallet has", { "asset.balanceOf": 4n }, "Invest_NotEnough");
    check("refuses an unknown market", { market: { ...MARKET, id: id("other") } }, "Invest_UnknownMarket");
    check("refuses one that is not created", NOT_CREATED, "Market_Unknown");
    check("refuses an older deployment", { deployment: OLDER_DEPLOYMENT }, "Deployment_NoNewBusiness");
    check("refuses a wind-up", { "markets.isWindingUp": true, "price.isEnding": true }, "Market_WindingUp");

    check("refuses during a pause", { "markets.isBorrowingPaused": true }, /paused its loans/);
    check("refuses during a breach", { "facility.state": stateOf("CashTrap") }, /breaches a covenant/);
    check("refuses an ending facility without loans", { ...loanOf("me", 0n), "price.isEnding": true }, /is ending/);
    check("refuses after a lessee's default", { "leases.standing": { isInDefault: true } }, /lessee of lot 2/);
    check(
      "refuses once the lot has forgotten that lease",
      { "leases.owedAssets": by({ 1: 1n }, 0n) },
      /lessee of lot 1/,
    );
    check("does not for the open invoice of a live lease", { "leases.owedAssets": by({ 2: 1n }, 0n) }, LENT);

    const doubt = { "price.price": refused("Valuation_RentInDoubt") };
    check("names the cause of a missing price", doubt, "Valuation_RentInDoubt");
    check("needs none without loans", { ...doubt, ...loanOf("me", 0n) }, LENT);
    // The shares are worth 8,000, and a basis point of the deposits is 10.
    const fallen = (debtAssets: bigint) => ({
      ...loanOf("borrower", debtAssets),
      "price.price": (PRICE_SCALE * 2n) / 5n,
    });
    const SHORT = 8_010n * USD + 1n;
    check("refuses beside a loan above its shares' price", fallen(SHORT), /owes more than/);
    check("ignores a shortfall of dust", fallen(SHORT - 1n), LENT);
    check("counts the loan's waiting income", { ...fallen(SHORT), ...earning(1n, SHORT) }, LENT);
    check("counts its held money", { ...fallen(SHORT), ...holding(1n) }, LENT);
    check("refuses if the node leaves a loan out", { events: [] }, "Chain_NoHistory");

    const HALF = 50_000n * USD;
    check("says nothing of insiders who hold half", { "senior.balanceOf": by({ sponsor: HALF }, 0n) }, LENT);
    for (const party of ["sponsor", "owner", "operator", "lessee"])
      check(
        `names more in the hands of the ${party}`,
        { "senior.balanceOf": by({ [party]: HALF + 10n * USD }, 0n) },
        `${LENT}, insiders`,
      );
    check("counts what they have posted", loanOf("operator", 0n, HALF + 10n * USD), `${LENT}, insiders`);
  });

  describe("for a withdrawal", () => {
    // The account has a tenth of the deposits, and so 9,000 of the cash.
    const usual = { ...MARKET_ANSWERS, ...loanOf("borrower", DEBT, DEBT * 2n, DEBT), asked: "all" };
    const check = casesOf(usual, async ({ context, answers }) => {
      const plan = await planWithdrawal(context, MARKET, answers["asked"] as bigint | "all");
      return [...outlineOf(plan), (plan.preview as { movedAssets: bigint }).movedAssets];
    });
    const WITHDRAWN = `withdraw(0 ${DEBT * UNIT_SHARES} me me), 10000000000`;
    check("takes all by shares", {}, WITHDRAWN);
    check(
      "refuses more than the idle cash",
      loanOf("borrower", 90_000n * USD + 1n, 0n, DEBT),
      "Market_NotEnoughLiquidity",
    );

    const windUp = { "markets.isWindingUp": true };
    const COLLECTED = "collect(me me), 9000000000";
    check("collects in a wind-up", windUp, COLLECTED);
    check("collects all for a named amount", { ...windUp, asked: 9_000n * USD }, COLLECTED);
    check("refuses a higher one", { ...windUp, asked: 9_000n * USD + 1n }, "Invest_NotCollectable");
    check("collects nothing twice", { ...windUp, "markets.collectedAssets": 9_000n * USD }, "Invest_NotCollectable");
    check("starts no wind-up without a deposit", { ...windUp, ...loanOf("borrower", DEBT) }, "Market_NotOneAmount");
    check("searches no events while income is far too low", { ...windUp, events: [] }, COLLECTED);

    const repaying = { ...windUp, ...earning(10_010n * USD + 1n, DEBT) };
    check("sweeps and withdraws if that ends the debt", repaying, `repayFromIncome(borrower), ${WITHDRAWN}`);
    check("collects if interest could outgrow the income", { ...windUp, ...earning(10_010n * USD, DEBT) }, COLLECTED);
    check("collects if the facility cannot pay", { ...repaying, "markets.repayFromIncome": refused("No") }, COLLECTED);
    const collection = ["markets", "Collect", [MARKET.id, at("other"), at("other"), at("other"), 1n]];
    check("collects once another has", { ...repaying, events: [...usual.events, collection] }, COLLECTED);
  });
});
