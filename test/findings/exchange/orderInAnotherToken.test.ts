import { expect } from "chai";
import { MaxUint256, ZeroAddress, id } from "ethers";

import { termsOf } from "../../../server/model/offers.ts";
import { signOrder, type Order } from "../../../server/protocol/order.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { TEMPLATE, withWorld, type CommandWorld } from "../facility/commandWorld.ts";

// An order's maker names both of its tokens, so `invest fill` stops at a price that it cannot compare with a value.
// Alice holds tranche A, and Bob, who holds the equity, hands her the file.

describe("Findings: invest fill, of an order in another token", function () {
  this.timeout(900_000);
  let w: CommandWorld;
  let deal: Awaited<ReturnType<CommandWorld["raise"]>>;
  let [dollar, senior, equity] = ["", "", ""];
  withWorld(async (world) => {
    w = world;
    deal = await w.raise(TEMPLATE, [1n]);
    await deal.perform();
    await w.months([1n], 0, 1);
    [dollar, senior, equity] = [w.addresses.asset, deal.classTokens[0]!, deal.classTokens[1]!];
    await deal.tokens[1]!.connect(w.bob).approve(w.addresses.exchange, MaxUint256);
  });

  async function fill(terms: Pick<Order, "isSell" | "shareToken" | "shares" | "asset" | "assets">, more = "") {
    const rest = { maxAccruedAssets: 0n, maxFeeBps: 100n, expiresAt: 2n ** 40n, nonce: 0n, salt: id("salt") };
    const order = { maker: w.bob.address, taker: ZeroAddress, ...terms, ...rest };
    const exchange = await w.ethers.getContractAt("ShareExchange", w.addresses.exchange);
    const signature = await signOrder(w.bob, domainOf(await exchange.eip712Domain()), order);
    w.write("order.json", JSON.stringify({ order: termsOf(order), signature }));
    // She names whatever the file says, so only the check of the price is left.
    const side = terms.isSell ? "--side buy --limit-price 10000000" : "--side sell --limit-price 0";
    const named = `--facility ${deal.address} --class ${terms.shareToken === senior ? 0 : 1} --asset ${terms.asset}`;
    return await w.run(w.alice, `invest fill --order order.json ${side} ${named} --shares 10${more}`);
  }

  it("holds: refuses ten shares for 6,500,000 dollars", async () => {
    const terms = { shareToken: equity, shares: 10n * w.unit, asset: dollar, assets: 6_500_000n * w.unit };
    expect((await fill({ ...terms, isSell: true })).text).to.contain("Invest_FarPrice");
  });

  it("refuses ten shares for all of the taker's tranche A", async () => {
    const terms = { shareToken: equity, shares: 10n * w.unit, asset: senior, assets: 6_500_000n * w.unit };
    await fill({ ...terms, isSell: true });
    expect(deal.whole(await deal.tokens[0]!.balanceOf(w.alice))).to.equal(6_500_000);
  });

  it("refuses a bid that names the dollar as its share, and pays one share for 5,000,000 of them", async () => {
    const had = await deal.cashOf(w.alice);
    await fill({ isSell: false, shareToken: dollar, shares: 5_000_000n * w.unit, asset: equity, assets: w.unit });
    expect(had - (await deal.cashOf(w.alice))).to.equal(0);
  });

  it("approves no token that the deployment does not know", async () => {
    const other = await w.ethers.deployContract("MockCoin", [8]);
    await other.mint(w.alice, 10n ** 10n);
    const terms = { shareToken: equity, shares: 10n * w.unit, asset: other.target as string, assets: 10n ** 10n };
    await fill({ ...terms, isSell: true });
    expect(await other.balanceOf(w.alice)).to.equal(10n ** 10n);
  });

  it("says which token it cannot value, and goes on with --accept-price", async () => {
    const swap = { isSell: true, shareToken: equity, shares: 10n * w.unit, asset: senior, assets: 20n * w.unit };
    const { text } = await fill(swap);
    for (const part of ["would pay 2.0000", `(${senior}) has no listed`, "--accept-price", "Invest_FarPrice"])
      expect(text).to.contain(part);
    expect((await fill(swap, " --accept-price")).code).to.equal(0);
  });

  it("refuses an ask that offers a dollar as its share, for the taker's tranche A", async () => {
    await w.asset.connect(w.bob).approve(w.addresses.exchange, MaxUint256);
    const { text } = await fill({
      isSell: true,
      shareToken: dollar,
      shares: w.unit,
      asset: senior,
      assets: 10n ** 12n,
    });
    expect(text).to.contain("is not the tranche that you have named");
  });

  it("refuses a bid that pays for tranche A in other shares", async () => {
    const { text } = await fill({
      isSell: false,
      shareToken: senior,
      shares: 10n ** 12n,
      asset: equity,
      assets: w.unit,
    });
    expect(text).to.contain("Invest_FarPrice");
  });

  describe("in an order file for tranche A", () => {
    let symbol: string;
    before(async () => (symbol = await deal.tokens[0]!.symbol()));
    const order = (side: string, price: string, more = "") =>
      `invest order --class ${symbol} --side ${side} --shares 100 --price-per-share ${price}${more}`;

    for (const side of ["sell", "buy"])
      it(`makes, fills and cancels an order to ${side}`, async () => {
        const [maker, taker] = side === "sell" ? [w.alice, w.bob] : [w.bob, w.alice];
        await w.done(maker, order(side, "1.00"));
        const take = `invest fill --order order.json --side ${side === "sell" ? "buy" : "sell"} --class ${symbol} --limit-price 1`;
        expect((await w.done(taker, `${take} --shares 20`)).text).to.contain("1.0000");
        expect(await deal.tokens[0]!.balanceOf(w.bob)).to.equal(20n * w.unit);
        expect((await w.run(taker, `${take} --shares 81`)).text).to.contain("up to 80");
        await w.done(maker, "invest cancel --order order.json");
        expect((await w.run(taker, `${take} --shares 1`)).text).to.contain("Invest_NotFillable");
      });

    it("takes a fee limit up to the exchange's", async () => {
      expect((await w.done(w.alice, order("sell", "1", " --max-fee 0.75"))).text).to.contain("0.75%");
      expect((await w.run(w.alice, order("sell", "1", " --max-fee 1.01"))).text).to.contain("the present fee");
    });
  });
});
