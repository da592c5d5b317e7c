import { expect } from "chai";

import { NO_POSITION, PRICE_SCALE } from "../../server/model/market.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { buildPortal, readText, type Drawing } from "./rendering.ts";

// A market has deposits of 1,000, and a loan of 400 against 1,000 shares, which pay 100 every 30 days.

const PARTS = `
import { LendPart } from "/web/pages/markets/LendPart.tsx";
import { LoanPart } from "/web/pages/markets/LoanPart.tsx";
import { useMarketFormatter } from "/web/pages/markets/marketFormatter.tsx";
const Part = (props) => h(props.side ? LoanPart : LendPart, { ...props, formatter: useMarketFormatter("usd", "A") });
export const make = (props) => h(Part, props);`;

const NOW = Date.UTC(2027, 0, 1, 12) / 1000;
const COIN = 1_000_000n;
const usd = (dollars: number) => String(dollars * 1e6);
const listPayments = (count: number) =>
  Array.from({ length: count }, (_, place) => ({ dueAt: String(NOW + 30 * DAY_SEC * (place + 1)), assets: usd(100) }));

const MARKET = {
  id: "m",
  facility: null,
  isInDeployment: true,
  params: { collateralToken: "t", lltv: String(5n * 10n ** 17n) },
  priceScaled: String(PRICE_SCALE),
  sharePriceScaled: String(PRICE_SCALE),
  totalSupplyAssets: usd(1_000),
  totalSupplyShares: usd(1_000e6),
  totalBorrowAssets: usd(400),
  totalBorrowShares: usd(400e6),
  cashAssets: usd(600),
  backedAssets: usd(400),
  borrowRateBps: 0,
  supplyRateBps: 400,
  lastUpdateAt: String(NOW),
};
const OUTLOOK = {
  forecast: { trancheShares: usd(1_000), Base: listPayments(10), Default: [], Downturn: [] },
  outlook: {
    dates: listPayments(4),
    expectedAssets: usd(400),
    repaidAt: String(NOW + 120 * DAY_SEC),
    losses: {
      Default: { lostAssets: "0", lostBps: 0, atLimitBps: 0 },
      Downturn: { lostAssets: usd(50), lostBps: 500, atLimitBps: 3_000 },
    },
  },
};
const UNKNOWN = { forecast: null, outlook: null };

describe("a lending market's page", function () {
  this.timeout(120_000);
  let portal: Drawing & { make(props: object): unknown };
  before(async () => (portal = await buildPortal(PARTS)));

  const draw = (props: object, position: object, market: object, data: object) => {
    const own = { position: { ...NO_POSITION, ...position }, incomeAssets: 0n, cashAssets: 0n, walletShares: 0n };
    return portal.html(portal.make({ ...props, own, market: { ...MARKET, ...market } }), "en", [
      [["api", "/v1/markets/m/outlook"], { data }],
    ]);
  };

  describe("for a borrower", () => {
    const LOAN = { borrowShares: 400n * COIN * COIN, collateralShares: 1_000n * COIN };
    const HELD = { heldAssets: 400n * COIN, borrowedAt: BigInt(NOW - DAY_SEC) };
    const read = (position = {}, market = {}, data: object = OUTLOOK) =>
      readText(draw({ side: "repay" }, { ...LOAN, ...position }, market, data));

    it("has the month in which the payments have repaid the loan, and the debt's course", () => {
      expect(read())
        .to.contain("| Expected to be repaid in | May 2027 |")
        .and.contain("| Jan 31, 2027 | 100.00 | 0.00 | 300.00 |")
        .and.not.contain("Held money");
    });

    it("promises no month without a forecast, or if the shares are worth less than the debt", () => {
      expect(read({}, {}, UNKNOWN)).to.contain("| Expected to be repaid in | not known |");
      expect(read({}, { sharePriceScaled: String(PRICE_SCALE / 4n) }))
        .to.contain("| Expected to be repaid in | Not in full |")
        .and.match(/150\.00\s*would be left/);
    });

    it("says what held money waits for, and until when", () => {
      const alive = { aliveAt: String(NOW) };
      expect(read(HELD)).to.match(/Held money \| 400\.00.*not in your wallet yet.+final meters.+by Jan 7, 2027/);
      expect(read(HELD, alive)).to.contain("It is due").and.not.contain("by Jan 7");
      expect(read(HELD, { ...alive, isBorrowingPaused: true })).to.contain("the guardian has paused");
      expect(read(HELD, { ...alive, priceScaled: String(PRICE_SCALE / 2n) })).to.contain("has fallen too far");
    });
  });

  describe("for a depositor", () => {
    const drawLent = (supplyCount: bigint, market = {}, data: object = OUTLOOK, other = {}) =>
      draw(other, { supplyShares: supplyCount * COIN * COIN, ...other }, market, data);
    const read = (...asked: Parameters<typeof drawLent>) => readText(drawLent(...asked));

    it("has the cash that it can take now, the month of the rest, and both losses", () => {
      expect(read(800n))
        .to.match(/Value \| 800\.00.+You can take now \| 600\.00.+The rest is expected by \| May 2027/)
        .and.match(/4\.00%.+defaults today \| 0\.0%.+prices halve \| −5\.0% \| with today's loans; −30\.0%/)
        .and.contain("term investment");
    });

    it("has a loss in red, also an unknown one, but not a loss of zero", () => {
      const listRed = (data: object) =>
        [...drawLent(0n, {}, data).matchAll(/class="figure loss">(.*?)</g)].map(([, text]) => text);
      expect([listRed(OUTLOOK), listRed(UNKNOWN)]).to.deep.equal([["−5.0%"], ["not known", "not known"]]);
    });

    it("counts no debt that nothing backs, and then has no rate and takes no deposit", () => {
      expect(read(500n, { backedAssets: usd(100), supplyRateBps: null }))
        .to.match(/Value \| 350\.00.+variable rate \| not known/)
        .and.not.contain("You lend");
      expect(read(500n, { backedAssets: null, supplyRateBps: null })).to.contain("| Value | not known |");
    });

    it("takes no deposit after a sign of a loss, or while loans are paused", () => {
      const pages = [read(0n), read(0n, {}, OUTLOOK, { isAlarmed: true }), read(0n, { isBorrowingPaused: true })];
      expect(pages.map((page) => page.includes("You lend"))).to.deep.equal([true, false, false]);
    });

    it("has in a wind-up what was collected, can be collected and is still expected, and no rate", () => {
      const readEnding = (data: object) => read(500n, { isWindingUp: true }, data, { collectedAssets: 250n * COIN });
      expect(readEnding(OUTLOOK))
        .to.match(/Collected so far \| 250\.00.+collect now \| 50\.00.+Still expected \| 200\.00/)
        .and.not.match(/You earn|You lend|You withdraw/);
      expect(readEnding(UNKNOWN)).to.contain("| Still expected | not known |");
    });
  });
});
