import type { History, Verb } from "./capitalHistory.ts";
import type { CapitalExchange } from "./capitalExchange.ts";

// The random verbs of the exchange.

/** Picks a class and one of its holders, and returns them with the class's value and supply. */
async function listing(h: History) {
  const { deals, valuation } = h.stage;
  const deal = h.deal();
  const { facility, tokens } = deals[deal]!;
  const classIndex = h.random.whole(0, tokens.length - 1);
  const token = tokens[classIndex]!;
  const value = await valuation.classValue(facility, classIndex);
  return { token, holder: await h.holderOf(token), value, supply: await token.totalSupply() };
}

export const tradeVerbs = ({ exchange, order }: CapitalExchange): readonly Verb[] => [
  {
    name: "fill a sale",
    weight: 3,
    run: async (h) => {
      const { token, holder, value, supply } = await listing(h);
      const shares = h.random.part(await token.balanceOf(holder)) + 1n;
      const assets = (shares * value.exitAssets * h.random.big(80, 120)) / supply / 100n;
      const maxAccruedAssets = h.random.chance(0.5) ? shares : 0n;
      const signed = await order(holder, token, { shares, assets, maxAccruedAssets });
      const taker = h.someone();
      const fill = h.random.part(shares) + 1n;
      return exchange.connect(taker).fill(signed.order, signed.signature, fill, 2n ** 100n, taker);
    },
  },
  {
    name: "fill a purchase",
    weight: 3,
    run: async (h) => {
      const { token, holder, value, supply } = await listing(h);
      const shares = h.random.part(await token.balanceOf(holder)) + 1n;
      const assets = (shares * value.exitAssets * h.random.big(80, 120)) / supply / 100n;
      const signed = await order(h.someone(), token, { shares, assets, isSell: false, maxAccruedAssets: shares });
      return exchange.connect(holder).fill(signed.order, signed.signature, h.random.part(shares) + 1n, 0, holder);
    },
  },
  {
    name: "settle",
    weight: 2,
    run: async (h) => {
      const { token, holder } = await listing(h);
      const shares = h.random.part(await token.balanceOf(holder)) + 1n;
      const assets = (shares * h.random.big(50, 110)) / 100n;
      const sell = await order(holder, token, { shares, assets });
      const buy = await order(h.someone(), token, {
        shares: shares * 2n,
        assets: ((assets * h.random.big(98, 120)) / 50n) | 1n,
        isSell: false,
      });
      const by = exchange.connect(h.someone());
      return by.settle(sell.order, sell.signature, buy.order, buy.signature, h.random.part(shares) + 1n);
    },
  },
  {
    name: "set the fee",
    weight: 0.3,
    run: (h) => exchange.setFee(h.random.whole(0, 100)),
  },
];
