import { expect } from "chai";

import { NO_POSITION, PRICE_SCALE } from "../../server/model/market.ts";
import { buildPortal, readText, type Drawing, type KeptAnswers } from "./rendering.ts";

// An older deployment takes no new business. Each part is drawn for both kinds of deployment.

const PARTS = `
import { IfOpen } from "/web/components/IfOpen.tsx";
import { OlderSystemNotice } from "/web/components/OlderSystemNotice.tsx";
import { MenuLinks, useMenu } from "/web/menu/links.tsx";
import { LoanPart } from "/web/pages/markets/LoanPart.tsx";
import { useMarketFormatter } from "/web/pages/markets/marketFormatter.tsx";
import { MarketView } from "/web/pages/markets/MarketView.tsx";
import RegisterPage from "/web/pages/operator/RegisterPage.tsx";
import SponsorPage from "/web/pages/sponsor/SponsorPage.tsx";
const parts = {
  notice: OlderSystemNotice,
  closed: () => h(IfOpen, { module: "spot" }, "Buy"),
  menu: ({ group }) => h(MenuLinks, { links: useMenu().linksOf(group) }),
  market: MarketView,
  pledge: (props) => h(LoanPart, { ...props, side: "borrow", formatter: useMarketFormatter("usd", "A") }),
  register: RegisterPage,
  sponsor: SponsorPage,
};
export const make = (name, props) => h(parts[name], props);`;

const ADDRESS = `0x${"1".repeat(40)}`;
const MARKET = {
  id: "m",
  symbol: "A",
  facility: null,
  isInDeployment: true,
  params: {
    loanToken: ADDRESS,
    collateralToken: ADDRESS,
    oracle: ADDRESS,
    irm: ADDRESS,
    lltv: String(5n * 10n ** 17n),
  },
  priceScaled: String(PRICE_SCALE),
  sharePriceScaled: String(PRICE_SCALE),
  cashAssets: "900000000",
  worthAssets: "1000000000",
  backedAssets: "100000000",
  totalSupplyAssets: "1000000000",
  totalSupplyShares: "1000000000000000",
  totalBorrowAssets: "100000000",
  totalBorrowShares: "100000000000000",
  totalCollateralShares: "400000000",
  supplyRateBps: 400,
  borrowRateBps: 700,
  utilizationBps: 1_000,
};

function listAnswers(isOlder: boolean): KeptAnswers {
  const state = isOlder ? "closed" : "open";
  const summary = { modules: { lending: state, spot: state }, usedModules: ["lending"], chainTimeAt: "1800000000" };
  return [
    [["api", "/v1/deployment"], { data: { addresses: isOlder ? { vault: ADDRESS } : {} } }],
    [["api", "/v1/summary"], { data: summary }],
  ];
}

describe("the portal of an older deployment", function () {
  this.timeout(120_000);
  let portal: Drawing & { make(name: string, props: object): unknown };
  before(async () => (portal = await buildPortal(PARTS)));

  const draw = (name: string, props: object, isOlder: boolean, language = "en") =>
    portal.html(portal.make(name, props), language, listAnswers(isOlder));
  const readBoth = (name: string, props: object = {}) => ({
    older: readText(draw(name, props, true)),
    newer: readText(draw(name, props, false)),
  });

  it("says that it takes no new business, why, and what still works, in both languages", () => {
    const { older, newer } = readBoth("notice");
    expect(older).to.match(/takes no new business.+0\.10\.0 or earlier.+known errors.+still claim, sell shares, repay/);
    expect(newer).to.equal("");
    expect(draw("notice", {}, true, "ja")).to.contain("新規の取引を受け付けていません");
  });

  it("does not say it again in place of a form", () => {
    expect(readBoth("closed")).to.deep.equal({ older: "", newer: "Buy" });
  });

  it("keeps the pages of running deals in the menu, under names that invite nothing", () => {
    expect(readBoth("menu", { group: "investor" }).older).to.contain("Lending");
    expect(readBoth("menu", { group: "sponsor" })).to.deep.equal({
      older: "Your facilities",
      newer: "Raise a facility",
    });
  });

  it("opens a market at the repayment, and offers neither a loan nor a deposit", () => {
    const [older, newer] = [true, false].map((isOlder) =>
      readText(draw("market", { market: { ...MARKET, isOlder } }, isOlder)),
    );
    expect(newer).to.contain("Borrow against your shares").and.contain("You borrow");
    expect(older)
      .to.contain("You repay")
      .and.contain("Withdraw")
      .and.not.match(/Borrow against|You borrow|\| Lend \|/);
    expect(older)
      .to.contain("strangers can still liquidate")
      .and.not.match(/never sold|held|same part/);
    expect(newer).to.contain("never sold").and.not.contain("liquidat");
  });

  it("takes more shares only for a debt", () => {
    const findField = (borrowShares: bigint) => {
      const position = { ...NO_POSITION, borrowShares, collateralShares: 400_000_000n };
      const own = { position, incomeAssets: 0n, cashAssets: 0n, walletShares: 1_000_000n };
      const fields = draw("pledge", { market: { ...MARKET, isOlder: true }, own }, true).match(
        /<input[^>]*inputMode="decimal"[^>]*>/g,
      );
      expect(fields).to.have.length(1);
      return fields![0];
    };
    expect(findField(10n ** 14n)).not.to.contain("disabled");
    expect(findField(0n)).to.contain("disabled");
  });

  it("leads to the agents of a lot, and registers none", () => {
    const { older, newer } = readBoth("register");
    expect(newer).to.contain("Register");
    expect(older).to.contain("Agent set-up").and.not.contain("Register");
  });

  it("takes no application", () => {
    expect(readText(draw("sponsor", {}, true)))
      .to.contain("Your facilities")
      .and.not.match(/Raise|Submit/);
  });
});
