import { expect } from "chai";
import fc from "fast-check";
import { SIGNING_DELAY_SEC, type ActionContext, type PortalApi } from "../../../server/actions/action.ts";
import { askingOnce } from "../../../server/actions/askingOnce.ts";
import { mostChargedAssets, shownFill, spendableAssets, tradePlan } from "../../../server/actions/trading/fills.ts";
import { tradedIn } from "../../../server/actions/trading/traded.ts";
import { bookFor, depthOf, isQuoted, purchaseOf } from "../../../server/model/spending.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import type { OrderRecord } from "../../../server/schemas/exchange.ts";

const address = (digit: number) => `0x${String(digit).repeat(40)}`;
const [ME, MAKER, TOKEN, ASSET, EXCHANGE] = [address(1), address(2), address(3), address(4), address(5)];
const PLACE = { facility: address(6), classIndex: 0n, token: TOKEN };
const [UNIT, CENT] = [1_000_000n, 10_000n];

function ask(shares: bigint, assets: bigint, parts: Partial<OrderRecord["order"]> = {}): OrderRecord {
  const parties = { maker: MAKER, taker: address(0), shareToken: TOKEN, asset: ASSET, isSell: true };
  const amounts = { shares: String(shares), assets: String(assets), maxAccruedAssets: String(assets) };
  const order = { ...parties, ...amounts, maxFeeBps: 100, expiresAt: "1", nonce: "0", salt: "0x", ...parts };
  return { order, fillableShares: String(shares) } as OrderRecord;
}

/** Each share has accrued 0.01. */
const asksOf = (...orders: OrderRecord[]) =>
  bookFor(ME, orders, ASSET, { token: TOKEN, accruedAssets: "1", totalShares: "100" }).asks;

describe("spending money on a tranche", () => {
  const levels = [ask(100n * UNIT, 124n * UNIT), ask(100n * UNIT, 99n * UNIT)];
  const asks = asksOf(...levels);

  it("takes the cheapest shares first, and pays accrued interest out of the amount", () => {
    const bought = purchaseOf(asks, 150n * UNIT, ME, CENT);
    // 100 shares at 1.00 with interest, and 40 at 1.25.
    expect(bought).to.include({ shares: 140n * UNIT, accruedAssets: 140n * CENT, totalAssets: 150n * UNIT });
    expect(purchaseOf(asks, 999n * UNIT, ME, CENT)).to.include({ shares: 200n * UNIT, totalAssets: 225n * UNIT });
  });

  it("counts no order that is its own, for somebody else, or in another token", () => {
    const others = [{ maker: ME }, { taker: MAKER }, { asset: TOKEN }].map((parts) => ask(UNIT, CENT, parts));
    expect(depthOf(asksOf(...levels, ...others))).to.deep.equal({ allAssets: 225n * UNIT, bestAssets: 100n * UNIT });
  });

  it("advertises the price of no order that is tiny, nearly unfunded or private", () => {
    const large = ask(1000n * UNIT, UNIT);
    const orders = [
      ask(30n * UNIT, UNIT),
      ask(30n * UNIT - 1n, UNIT),
      { ...large, fillableShares: "1" },
      ask(1000n * UNIT, UNIT, { taker: ME }),
    ];
    const tranche = { totalShares: String(3_000_000n * UNIT) };
    expect(orders.map((order) => isQuoted(order, tranche))).to.deep.equal([true, false, false, false]);
  });

  it("buys nothing without an amount, even if an order gives shares away", () => {
    expect(purchaseOf(asksOf(...levels, ask(1n, 0n)), 0n, ME, CENT).shares).to.equal(0n);
  });

  it("begins no further order for less than a cent", () => {
    expect([CENT - 1n, CENT].map((rest) => purchaseOf(asks, 100n * UNIT + rest, ME, CENT).fills.length)).to.deep.equal([
      1, 2,
    ]);
  });

  it("can never be charged more than the balance for its maximum, also with a Safe's delay", () => {
    expect(spendableAssets({}, 100n * UNIT, asks, 6)).to.equal(9_989n * CENT);
    const size = fc.bigInt(1n, 10n ** 10n);
    const orders = fc.array(fc.tuple(size, size, fc.constantFrom("0", "1", "999999999")), { maxLength: 5 });
    fc.assert(
      fc.property(orders, size, fc.constantFrom(0n, SIGNING_DELAY_SEC), (made, cashAssets, signingDelaySec) => {
        const book = asksOf(
          ...made.map(([shares, assets, maxAccruedAssets]) => ask(shares, assets, { maxAccruedAssets })),
        );
        const assets = spendableAssets({ signingDelaySec }, cashAssets, book, 0);
        const { fills, totalAssets } = purchaseOf(book, assets, ME, 1n);
        return totalAssets <= assets && mostChargedAssets({ signingDelaySec }, fills) <= cashAssets;
      }),
    );
  });

  it("shows accrued interest as the history does, in parts that add up", () => {
    // The buyer pays 990.25, and the seller gets 989.26.
    expect(shownFill({ priceAssets: 989_385_000n, accruedAssets: 868_000n, feeAssets: 989_385n }, 6)).to.deep.equal({
      priceAssets: 989_390_000n,
      accruedAssets: 860_000n,
      feeAssets: 990_000n,
    });
  });

  it("reads from receipts only the account's own trades on the exchange", () => {
    const log = (from: string, token: string, buyer: string) => ({
      address: from,
      ...INTERFACES.exchange.encodeEventLog("Traded", [token, MAKER, buyer, ASSET, 100, 98, 3, 1]),
    });
    const own = log(EXCHANGE, TOKEN, ME);
    const logs = [own, log(ASSET, TOKEN, ME), log(EXCHANGE, ASSET, ME), log(EXCHANGE, TOKEN, MAKER)];
    expect(tradedIn([{ logs }, { logs: [own] }], ME, EXCHANGE, PLACE)).to.deep.equal({
      shares: 200n,
      priceAssets: 196n,
      accruedAssets: 6n,
      feeAssets: 2n,
    });
  });

  it("is not planned again in full after a part was filled", async () => {
    const after = (label: string) =>
      tradePlan(
        {} as ActionContext,
        PLACE,
        { offers: [], choose: (left) => purchaseOf(left, 1n, "", 0n) },
        new Set([label]),
      ).catch((error: unknown) => error);
    expect(await after("Fill order 1 of 2")).to.have.property("code", "Invest_PartlyFilled");
    expect(await after("Allow the exchange to use your tUSD")).to.have.property("code", "Order_NoShares");
  });

  it("asks the portal about a facility once in each plan", async () => {
    let count = 0;
    const context = { api: { request: () => Promise.resolve(++count) } as unknown as PortalApi } as ActionContext;
    const [plan, next] = [askingOnce(context), askingOnce(context)];
    expect(
      await Promise.all([plan, plan, next].map(({ api }) => api!.request("GET", "v1/facilities/0x1"))),
    ).to.deep.equal([1, 1, 2]);
  });
});
