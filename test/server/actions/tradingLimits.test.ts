import { ZeroAddress, ZeroHash, id } from "ethers";

import { priceCheck } from "../../../server/actions/trading/farPrice.ts";
import { fillsPlan, tradePlan } from "../../../server/actions/trading/fills.ts";
import { demandOffered } from "../../../server/actions/trading/offered.ts";
import { exchangeApproval } from "../../../server/actions/trading/orderAllowance.ts";
import { amountsAt, cancel, cancelAllPlan, cancelPlan, orderPlan } from "../../../server/actions/trading/orders.ts";
import { chooseFills, type Wish } from "../../../server/actions/trading/skippedOrders.ts";
import { planOf } from "../../../server/model/book.ts";
import { RAY, WAD } from "../../../server/protocol/units.ts";
import { ORDER_STATUSES } from "../../../server/schemas/exchange.ts";
import {
  DAY,
  LACKING,
  NOW,
  OLDER_DEPLOYMENT,
  at,
  by,
  casesOf,
  outlineOf,
  stateOf,
  type Answers,
} from "../../worlds/scripted.ts";

const ASK = {
  maker: at("maker"),
  taker: ZeroAddress,
  shareToken: at("senior"),
  asset: at("asset"),
  isSell: true,
  shares: 10_000n,
  assets: 10_000n,
  maxAccruedAssets: 0n,
  maxFeeBps: 0n,
  expiresAt: NOW + DAY,
  nonce: 0n,
  salt: ZeroHash,
};
const BID = { ...ASK, isSell: false };
const statusOf = (name: (typeof ORDER_STATUSES)[number], shares = 10_000n) => {
  const status = BigInt(ORDER_STATUSES.indexOf(name));
  return { "exchange.statusOf": Object.assign([status, shares], { status }) };
};
/** A class of 10,000 shares on which 10,000 are outstanding has these values. */
const valued = (exitAssets: bigint, entryAssets: bigint, computedAt = NOW) => ({
  "valuation.classValue": { exitAssets, entryAssets, computedAt },
});
const tokenOf = (name: string) => ({
  [`${name}.symbol`]: name,
  [`${name}.decimals`]: 6n,
  [`${name}.facility`]: at("facility"),
  [`${name}.totalSupply`]: 10_000n,
  [`${name}.balanceOf`]: 10_000n,
  [`${name}.allowance`]: by({ me: 0n }, 10_000n),
  [`${name}.canReceive`]: true,
  [`${name}.canSend`]: true,
  [`${name}.canTransfer`]: true,
  [`${name}.principalPerShareRay`]: 2n,
  [`${name}.interestPerShareRay`]: 3n,
});
/** A dollar of 6 decimals is worth 150 yen of 18. */
const ratesUntil = (freshUntilAt: bigint) =>
  by({ yen: { rateRay: 150n * 10n ** 12n * RAY, freshUntilAt } }, { rateRay: RAY, freshUntilAt: 2n ** 63n });
const USUAL = {
  ...tokenOf("senior"),
  ...tokenOf("equity"),
  ...tokenOf("asset"),
  ...valued(10_000n, 10_000n),
  ...statusOf("Open"),
  "facilities.isFacility": by({ facility: true }, false),
  "currencies.currencyOf": by({ asset: { decimalCount: 6n }, yen: { decimalCount: 18n } }, { decimalCount: 0n }),
  "currencies.rateOf": ratesUntil(NOW),
  "facility.asset": at("asset"),
  "facility.state": stateOf("Performing"),
  "facility.classCount": 2n,
  "facility.lotCount": 1n,
  "facility.classToken": by({ 0: at("senior"), 1: at("equity") }),
  "facility.outstandingAssets": 10_000n,
  "valuation.appraisal": { entryAssets: 1n },
  "exchange.quote": (_: object, shares: bigint) => ({ priceAssets: shares, accruedAssets: 0n, feeAssets: 7n }),
  "gate.holderOf": { category: 1n },
  "gate.minCategory": 0n,
};
const apiOf = (records: object[]) => ({
  api: { list: () => Promise.resolve(records), request: () => Promise.resolve({}) },
});

describe("the limits of a trade's preview", () => {
  describe("for its price", () => {
    const KNOWN = {
      favour: /more than 10 %/,
      short: /not covered in full/,
      unappraised: /compared only with/,
      outdated: /have no price now/,
      closed: /has closed/,
      unchecked: /was not checked/,
      stale: /rate is outdated/,
      older: /of an older deployment/,
    };
    const trading =
      (isBuying: boolean) =>
      (...pricesBps: bigint[]) => ({ isBuying, pricesWad: pricesBps.map((bps) => (WAD * bps) / 10_000n) });
    const [buying, selling] = [trading(true), trading(false)];
    const check = casesOf(USUAL, async ({ context, answers }) =>
      outlineOf(await priceCheck(context, { ...ASK, ...(answers as object) } as never), KNOWN),
    );
    const spread = valued(10_000n, 20_000n);
    check("lets a buyer pay 10 % above the entry value", { ...spread, ...buying(22_000n) }, "");
    check("asks again above that, by the worst part", { ...spread, ...buying(10_000n, 22_001n, 10_000n) }, "far price");
    check("lets a seller take 10 % below the exit value", { ...spread, ...selling(9_000n) }, "");
    check("asks again below that, by the worst part", { ...spread, ...selling(10_000n, 8_999n, 10_000n) }, "far price");
    check("only tells a buyer of a price in its favour", buying(8_999n), "favour");
    check("only tells a seller of one", selling(11_001n), "favour");
    check("says nothing of a tranche that lacks 1 %", { ...valued(9_900n, 10_000n), ...buying(10_000n) }, "");
    check("tells a buyer of one that lacks more", { ...valued(9_899n, 10_000n), ...buying(10_000n) }, "short");
    check("counts the interest owed as lacking too", { "facility.claimAssets": 10_200n, ...buying(10_001n) }, "short");
    const short = valued(5_000n, 10_000n);
    check("says nothing to a buyer who pays what is covered", { ...short, ...buying(5_000n) }, "");
    check("asks again 10 % above what is covered", { ...short, ...buying(5_501n) }, "far price");
    check("does not tell a seller of it", { ...short, ...selling(10_000n) }, "");
    check(
      "takes no haircut of the equity for a loss",
      { ...valued(1_000n, 9_000n), ...buying(9_500n), shareToken: at("equity") },
      "",
    );
    const outdated = { ...valued(5_000n, 10_000n, 0n), ...buying(10_000n) };
    check("judges by an outdated appraisal that shows a loss", outdated, "outdated, far price");
    const never = { ...outdated, "valuation.appraisal": { entryAssets: 0n } };
    check("does not by one from before the draws", never, "unappraised");
    check("does if no lot is left", { ...never, "facility.lotCount": 0n }, "outdated, far price");
    check(
      "takes par during a raise",
      { ...outdated, "facility.state": stateOf("Raising"), "facility.outstandingAssets": 0n },
      "unappraised",
    );
    const closed = { "facility.state": stateOf("Closed") };
    check("tells a buyer of a close", { ...closed, ...buying(10_000n) }, "unappraised, closed");
    check("does not tell a seller", { ...closed, ...selling(10_000n) }, "unappraised");
    for (const [what, changes] of Object.entries<Answers>({
      "money without a rate": { asset: at("coin") },
      "a payment in other shares": { asset: at("equity") },
      "money that is named as the shares": { shareToken: at("asset"), "asset.facility": LACKING },
      "a class of a facility that the factory does not know": { "facilities.isFacility": false },
      "a token that names itself as its facility": { "senior.facility": at("senior") },
      "a token that only names the facility": { "facility.classToken": at("equity") },
    }))
      check(`stops, because it cannot check ${what}`, { ...changes, ...buying(10_000n) }, "far price");
    check(
      "does not take a node's failure for an answer",
      { "senior.facility": new Error("away"), ...buying(1n) },
      /^Error: away/,
    );
    check(
      "stops shares whose own money has no rate",
      { "facility.asset": at("coin"), ...buying(10_000n), "coin.symbol": "C", "coin.decimals": 6n },
      "far price",
    );
    const repaid = {
      ...valued(0n, 0n, 0n),
      "valuation.appraisal": { entryAssets: 0n },
      "facility.outstandingAssets": 5_000n,
    };
    check(
      "judges a class without an appraisal by what is left of it",
      { ...repaid, ...buying(5_501n) },
      "unappraised, far price",
    );
    check("only says so to a bidder with a limit", { asset: at("coin"), ...buying(1n), isStated: true }, "unchecked");
    const yen = { asset: at("yen") };
    check("converts the value into a listed currency", { ...yen, ...buying(1_650_000n) }, "");
    check("stops a far purchase in it", { ...yen, ...buying(1_650_001n) }, "far price");
    check("stops a far sale in it", { ...yen, ...selling(1_349_999n) }, "far price");
    check("converts what covers a short tranche", { ...yen, ...short, ...buying(825_001n) }, "far price");
    const stale = { ...yen, "currencies.rateOf": ratesUntil(NOW - 1n) };
    check("compares at an outdated rate, and says so", { ...stale, ...buying(1_500_000n) }, "stale");
    check("stops a far price at that rate", { ...stale, ...buying(1_650_001n) }, "stale, far price");
    const inYen = { ...stale, "facility.asset": at("yen"), asset: at("asset") };
    check("converts the value of shares in yen into dollars", { ...inYen, ...buying(73n) }, "stale");
    check(
      "takes their rate in its last second",
      { ...inYen, "currencies.rateOf": ratesUntil(NOW), ...buying(73n) },
      "",
    );
    check("stops a far purchase of those", { ...inYen, ...buying(74n) }, "stale, far price");
    casesOf(USUAL, async ({ context }) => {
      const older = { ...context, contracts: { ...context.contracts, currencies: undefined } };
      const judge = (asset: string) => priceCheck(older, { ...ASK, ...buying(10_000n), asset: at(asset) });
      return [outlineOf(await judge("asset")), outlineOf(await judge("yen"))];
    })("compares only the tranche's own money on a deployment without currencies", {}, "[], [far price]");
    const older = { deployment: OLDER_DEPLOYMENT };
    check("warns a buyer on an older deployment", { ...older, ...buying(10_000n) }, "older");
    check("does not warn a seller there", { ...older, ...selling(10_000n) }, "");
    check("takes par for a class without shares", { "senior.totalSupply": 0n, ...buying(10_000n) }, "unappraised");
  });

  describe("for the class", () => {
    const check = casesOf({ ...USUAL, token: "senior" }, ({ context, answers }) =>
      demandOffered(context, at(answers["token"] as string)),
    );
    const loan = { "facility.borrower": at("borrower") };
    check("refuses a loan's equity", { ...loan, token: "equity" }, "Order_LoanEquity");
    check("takes its senior tranche", loan, "");
    check("takes a purchase's equity", { "facility.isPurchase": true, token: "equity" }, "");
    const empty = (unwoundAt: string | null) => ({
      "facility.lotCount": 0n,
      "valuation.facilityValue": { computedAt: NOW },
      api: { request: () => Promise.resolve({ unwoundAt }) },
    });
    check("refuses a facility that was unwound", empty("1"), "Order_Unwound");
    check("takes one that only has no lots", empty(null), "");
    const hidden = { ...empty(null), events: [["facility", "Unwound", [at("sponsor")]]] };
    const outdated = { "valuation.facilityValue": { computedAt: 0n } };
    check("asks the node while the appraisal still counts the lots", { ...hidden, ...outdated }, "Order_Unwound");
    check("takes one of which the node knows no unwinding", { ...empty(null), ...outdated }, "");
    check("spares that search once the price shows the loss", hidden, "");
    check("spares it after a close", { ...hidden, ...outdated, "facility.state": stateOf("Closed") }, "");
    check("asks the node if there is no portal", { ...hidden, api: undefined }, "Order_Unwound");
  });

  describe("for a fill", () => {
    const check = casesOf({ ...USUAL, order: ASK, shares: [10_000n] }, async ({ context, answers }) => {
      const offer = { order: answers["order"] as typeof ASK, signature: "0x" };
      return outlineOf(
        await fillsPlan(
          context,
          (answers["shares"] as bigint[]).map((fillShares) => ({ offer, fillShares })),
        ),
      );
    });
    check(
      "buys for exactly the price, and for the payments so far",
      {},
      "approve(exchange 10000), fillBound(10000 10000 me 5)",
    );
    check(
      "buys without that bound on an older exchange",
      { "exchange.PAID_MARK": LACKING },
      "approve(exchange 10000), fill(10000 10000 me)",
    );
    const accruing = { order: { ...ASK, maxAccruedAssets: 200n } };
    check(
      "allows a thousandth for accruing interest",
      accruing,
      "approve(exchange 10011), fillBound(10000 10011 me 5)",
    );
    check("allows more for signers", { ...accruing, signingDelaySec: DAY / 2n }, /^approve\(exchange 10013\)/);
    check(
      "approves all parts at once",
      { shares: [1n, 2n] },
      "approve(exchange 3), fillBound(1 1 me 5), fillBound(2 2 me 5)",
    );
    check("sells for at least the price less the fee", { order: BID }, "approve(exchange 10000), fill(10000 9993 me)");
    check("refuses a buyer without the money", { "asset.balanceOf": 9_999n }, "Invest_NotEnough");
    check("refuses a seller without the shares", { order: BID, "senior.balanceOf": 9_999n }, "Invest_NotEnough");
    check("refuses a buyer without a credential", { "senior.canReceive": false }, "Invest_NoCredential");
    check("asks again at a far price", valued(9_000n, 9_000n), /far price$/);
    check(
      "refuses a class that is not offered",
      { order: { ...ASK, shareToken: at("equity") }, "facility.borrower": at("borrower") },
      "Order_LoanEquity",
    );
    for (const [what, changes] of Object.entries<Answers>({
      "no shares": { shares: [0n] },
      "more than is open": statusOf("Open", 9_999n),
      "an order for another taker": { order: { ...ASK, taker: at("other") } },
      "a transfer that the gate refuses": { "senior.canTransfer": false },
      "a seller who may not send": { "senior.canSend": false },
      "a bidder who may not receive": { order: BID, "senior.canReceive": false },
      "a seller's frozen share": { "senior.getFrozenTokens": 1n },
    }))
      check(`refuses ${what}`, changes, "Invest_NotFillable");
    check("fills an order for this taker", { order: { ...ASK, taker: at("me") } }, /fillBound/);
  });

  describe("for several orders of a book", () => {
    const wishOf = (answers: Answers): Wish => ({
      offers: (answers["makers"] as string[]).map((name, place) => {
        const order = { ...(answers["order"] as typeof ASK), maker: at(name), ...(answers[name] as object) };
        return { order, orderHash: id(String(place)), signature: "0x", fillableShares: 10_000n, accruedAssets: 0n };
      }),
      choose: (offers) => planOf(offers, (answers["wanted"] ?? 20_000n) as bigint, null, 0n, at("me")),
    });
    const usual = { ...USUAL, order: ASK, makers: ["first", "second"], "gate.passage": { maxHolderCount: 0n } };
    const check = casesOf(usual, async ({ context, answers }) => {
      const { fills, skipped } = await chooseFills(context, wishOf(answers), () => 0n);
      return [
        ...fills.map(({ fillShares }) => fillShares),
        ...skipped.map(({ cause, shares }) => `${cause} ${shares}`),
      ];
    });
    check("takes all that can be filled", {}, "10000, 10000");
    check("counts one maker's balance once", { makers: ["first", "first"] }, "10000, MakerShort 10000");
    check(
      "keeps to a maker's allowance",
      { "senior.allowance": by({ second: 9_999n }, 10_000n) },
      "10000, 9999, MakerShort 1",
    );
    check("keeps to what is still open", statusOf("Open", 9_999n), "9999, 9999, Ended 1, Ended 1");
    check(
      "skips a blocklisted maker",
      { "asset.isBlackListed(address)": by({ second: 1n }, 0n) },
      "10000, MakerBlocklisted 10000",
    );
    check(
      "skips a maker who may not send",
      { "senior.canSend": by({ first: false }, true) },
      "10000, MakerNotAllowed 10000",
    );
    check(
      "skips a transfer that the gate refuses",
      { "senior.canTransfer": by({ first: false }, true) },
      "10000, HolderLimit 10000",
    );
    const seats = (maxHolderCount: bigint) => ({
      order: BID,
      "senior.balanceOf": 0n,
      "senior.holderCount": 3n,
      "gate.passage": { maxHolderCount },
    });
    check("sells to new holders up to the limit", seats(5n), "10000, 10000");
    check("sells to none beyond it", seats(4n), "10000, HolderLimit 10000");
    check(
      "does not count one whose seat is kept",
      { ...seats(4n), "senior.isSeatKept": by({ second: true }, false) },
      "10000, 10000",
    );

    const place = { facility: at("facility"), classIndex: 0n, token: at("senior") };
    const checkTrade = casesOf({ ...usual, order: BID, wanted: 10_000n, mined: [] }, async ({ context, answers }) =>
      outlineOf(await tradePlan(context, place, wishOf(answers), new Set(answers["mined"] as string[])), {
        skipped: /^Skipped 1 order/,
      }),
    );
    const SOLD = "approve(exchange 10000), fill(10000 9993 me)";
    const skipping = { "senior.canReceive": by({ first: false }, true) };
    checkTrade("asks for no consent if nothing is skipped", {}, SOLD);
    checkTrade("only tells of a skipped order", skipping, `${SOLD}, skipped`);
    checkTrade("trades nothing if the rest is too little", { ...skipping, wanted: 10_001n }, "Invest_NotFillable");
    const withSecond = (changes: object) => ({ wanted: 20_000n, "senior.balanceOf": 20_000n, second: changes });
    checkTrade("fills two orders", withSecond({}), /fill.*fill/);
    for (const [what, changes] of Object.entries({
      tranche: { shareToken: at("equity") },
      token: { asset: at("equity") },
      side: { isSell: true },
    }))
      checkTrade(`refuses a book with an order of another ${what}`, withSecond(changes), "Invest_NotFillable");
    checkTrade("does not plan again after a fill", { mined: ["Fill order 1 of 2"] }, "Invest_PartlyFilled");
    checkTrade(
      "refuses a seller who may not send",
      { "senior.canSend": by({ me: false }, true) },
      "Invest_NotFillable",
    );
    const frozen = (heldShares: bigint) => ({ "senior.getFrozenTokens": 1n, "senior.balanceOf": heldShares });
    checkTrade("sells all shares that are not frozen", frozen(10_001n), SOLD);
    checkTrade("sells no frozen share", frozen(10_000n), "Invest_NotFillable");
  });

  describe("for an own order", () => {
    const usual = {
      ...USUAL,
      ...apiOf([]),
      "exchange.minNonce": 4n,
      "exchange.feeBps": 0n,
      "exchange.eip712Domain": { fields: 1, name: "Exchange", extensions: [] },
    };
    const check = casesOf(usual, async ({ context, answers }) => {
      const { shareToken, asset } = ASK;
      const placement = {
        shareToken,
        asset,
        ...amountsAt(10_000n, WAD, true, false),
        dayCount: 90n,
        ...(answers["order"] as object),
      };
      return outlineOf(await orderPlan(context, placement));
    });
    const bid = { order: amountsAt(5_000n, WAD, false, true) };
    check("approves what it offers, for up to 90 days", {}, "approve(exchange 10000), sign");
    check("approves a bid with 2 % for accrued interest", bid, "approve(exchange 5100), sign");
    check("refuses a bid without that money", { ...bid, "asset.balanceOf": 5_099n }, "Invest_NotEnough");
    check("refuses an offer without the shares", { "senior.balanceOf": 9_999n }, "Invest_NotEnough");
    check("refuses no shares", { order: { shares: 0n } }, "Order_NoShares");
    check("refuses no days", { order: { dayCount: 0n } }, "Order_TooShort");
    check("refuses 91 days", { order: { dayCount: 91n } }, "Order_TooLong");
    check("refuses a seller who may not send", { "senior.canSend": false }, "ERC7943CannotSend");
    check("refuses one whose shares are all frozen", { "senior.getFrozenTokens": 10_000n }, "ERC7943CannotSend");
    check("refuses a bidder who may not receive", { ...bid, "senior.canReceive": false }, "ERC7943CannotReceive");
    check("refuses a blocklisted maker", { "asset.isBlackListed(address)": 1n }, "Order_MakerBlocklisted");
    check(
      "refuses a class that is not offered",
      { order: { shareToken: at("equity") }, "facility.borrower": at("borrower") },
      "Order_LoanEquity",
    );
    check("asks again at a far price", { order: { assets: 8_999n } }, /far price$/);
    check(
      "judges a bid with its accrued interest",
      { ...bid, "exchange.quote": { accruedAssets: 501n } },
      /far price$/,
    );
    casesOf({}, () => amountsAt(1n, 0n, true, false))("refuses no price", {}, "Order_NoPrice");
    casesOf(usual, ({ context }) => cancelPlan(context, ASK))("cancels no order of another", {}, "Invest_NotMaker");
    const served = { api: { request: () => Promise.resolve({ order: { ...ASK, maker: at("me") } }) } };
    const unfilled = { ...usual, "exchange.hashOf": id("order"), "exchange.filledShares": 0n };
    const checkHash = casesOf({ ...unfilled, ...served }, async ({ context }) =>
      outlineOf(await cancel.plan(context, { hash: id("order") })),
    );
    checkHash("cancels the order of a hash", { "exchange.hashOf": id("order") }, "cancel()");
    checkHash("cancels no other that the server gives for it", { "exchange.hashOf": id("other") }, "Seen_Changed");
    const checkListed = casesOf(unfilled, async ({ context }) =>
      outlineOf(await cancelPlan(context, { ...ASK, maker: at("me") }, "0x"), { unsigned: /no valid signature/ }),
    );
    checkListed("cancels a listed order", {}, "cancel()");
    checkListed("warns if the server's order is not the signed one", statusOf("BadSignature"), "cancel(), unsigned");
    casesOf(usual, async ({ context }) => outlineOf(await cancelAllPlan(context)))(
      "cancels all by the next nonce",
      {},
      "cancelBelow(5)",
    );
  });

  describe("for the allowance that orders share", () => {
    const open = (changes: object = {}, status = "Open") =>
      apiOf([{ status, signature: "0x", order: { ...ASK, maker: at("me"), shares: 60n, ...changes } }]);
    const usual = {
      ...USUAL,
      ...open(),
      "senior.allowance": 55n,
      "exchange.hashOf": ZeroHash,
      "exchange.filledShares": 10n,
      trade: "order",
    };
    const KNOWN = { unread: /No order book was read/ };
    const check = casesOf(usual, async ({ context, answers }) => {
      const held = { token: at("senior"), symbol: "A", decimalCount: 0, units: (answers["held"] ?? 1_000n) as bigint };
      const approval = await exchangeApproval(context, held, 100n, answers["trade"] as "order");
      return outlineOf(approval, KNOWN);
    });
    const ALONE = "approve(exchange 100)";
    check("adds a new order to what is open", {}, "approve(exchange 150)");
    check("says nothing of an order that is just covered", { "senior.allowance": 50n }, "approve(exchange 150)");
    check(
      "stops before it revives one, and counts only its allowance",
      { "senior.allowance": 49n },
      "approve(exchange 149), stops: oldOrders",
    );
    for (const status of ["MakerShort", "MayNotTransfer"] as const)
      check(`counts an order in ${status}`, { ...open({}, status), ...statusOf(status) }, "approve(exchange 150)");
    check("counts none that the chain has ended", statusOf("Cancelled"), ALONE);
    check("counts none that the account has not signed", statusOf("BadSignature"), ALONE);
    check("counts none of another maker", open({ maker: at("other") }), ALONE);
    check("counts none that gives another token", open({ isSell: false }), ALONE);
    const bid = (maxAccruedAssets: bigint) =>
      open({ isSell: false, asset: at("senior"), assets: 24n, maxAccruedAssets });
    check("counts the open part of a bid with its accrued interest", bid(6n), "approve(exchange 125)");
    check("counts no more interest than the bid's price", bid(2n ** 128n - 1n), "approve(exchange 140)");
    check("keeps the allowance without a book", { api: undefined }, "approve(exchange 155), unread");
    check("keeps it for a fill", { trade: "fill" }, "approve(exchange 155)");
    check("keeps no more than the wallet will hold", { trade: "fill", held: 120n }, "approve(exchange 120)");
    const enough = { ...open({ shares: 999n }), trade: "fill", held: 100n, "senior.allowance": 100n };
    check("asks nothing if no approval is needed", enough, "");
    check("leaves an unlimited one", { trade: "fill", held: 2n ** 256n, "senior.allowance": 2n ** 255n }, "");
  });
});
