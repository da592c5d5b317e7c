import type { History, Verb } from "./capitalHistory.ts";
import { UNIT } from "./capitalStage.ts";

// The random verbs of the lending markets.

type Kind = "supplyShares" | "borrowShares" | "collateralShares";

/** Picks a position that has shares of this kind, or any account if there is none. */
async function having(h: History, kind: Kind) {
  const found = [];
  for (const place of h.credit.places) {
    for (const who of [...h.stage.holders, h.stage.mallory]) {
      const position = await h.credit.markets.position(place.id, who);
      if (position[kind] > 0n) found.push({ who, place, shares: position[kind] });
    }
  }
  return found.length > 0 ? h.random.pick(found) : { who: h.someone(), place: h.market(), shares: 0n };
}

const amount = (h: History) => h.random.amount(1, 12);

/** How much more a position may borrow at today's price; 0 if there is no usable price. */
async function roomOf(h: History, who: string, place: History["credit"]["places"][0]): Promise<bigint> {
  const { markets } = h.credit;
  const oracle = await h.stage.ethers.getContractAt("ClassPrice", place.params.oracle);
  const price = await oracle.price().catch(() => 0n);
  const { borrowShares, collateralShares } = await markets.position(place.id, who);
  const { totalBorrowAssets, totalBorrowShares } = await markets.market(place.id);
  const most = (((collateralShares * price) / 10n ** 36n) * place.params.lltv) / 10n ** 18n;
  const owed = (borrowShares * (totalBorrowAssets + 1n)) / (totalBorrowShares + 10n ** 6n);
  return most > owed ? most - owed : 0n;
}

export const CREDIT_VERBS: readonly Verb[] = [
  {
    name: "supply",
    weight: 2,
    run: (h) => {
      const who = h.someone();
      return h.credit.markets.connect(who).supply(h.market().params, amount(h), 0, who, "0x");
    },
  },
  {
    name: "withdraw",
    weight: 2,
    run: async (h) => {
      const { who, place, shares } = await having(h, "supplyShares");
      return h.credit.markets.connect(who).withdraw(place.params, 0, h.random.part(shares) / 3n + 1n, who, who);
    },
  },
  {
    name: "supplyCollateral",
    weight: 5,
    run: async (h) => {
      const place = h.market();
      const token = h.stage.deals[place.deal]!.tokens[place.classIndex]!;
      const who = await h.holderOf(token);
      const shares = h.random.part(await token.balanceOf(who)) + 1n;
      return h.credit.markets.connect(who).supplyCollateral(place.params, shares, who, "0x");
    },
  },
  {
    name: "withdrawCollateral",
    weight: 3,
    run: async (h) => {
      const { who, place, shares } = await having(h, "collateralShares");
      const part = h.random.part(shares) / h.random.big(1, 20) + 1n;
      return h.credit.markets
        .connect(who)
        .withdrawCollateral(place.params, part, who, h.random.pick([who, h.someone()]));
    },
  },
  {
    name: "borrow",
    weight: 6,
    run: async (h) => {
      if (h.random.chance(0.7)) await h.stage.appraise();
      const { who, place } = await having(h, "collateralShares");
      const room = await roomOf(h, who.address, place);
      const assets = h.random.chance(0.5) ? room : h.random.part(room + UNIT) + 1n;
      return h.credit.markets.connect(who).borrow(place.params, assets, 0, who, who);
    },
  },
  {
    name: "repay",
    weight: 2,
    run: async (h) => {
      const { who, place, shares } = await having(h, "borrowShares");
      return h.credit.markets.connect(who).repay(place.params, 0, h.random.part(shares) / 2n + 1n, who, "0x");
    },
  },
  {
    name: "claimIncome",
    weight: 2,
    run: (h) => {
      const who = h.someone();
      return h.credit.markets.connect(who).claimIncome(h.market().params, who, h.someone());
    },
  },
  {
    name: "repayFromIncome",
    weight: 2,
    run: async (h) => {
      const { who, place } = await having(h, "borrowShares");
      return h.credit.markets.connect(h.someone()).repayFromIncome(place.params, who);
    },
  },
  { name: "showAlive", weight: 3, run: (h) => h.credit.showAlive(h.market()) },
  {
    name: "settleLoan",
    weight: 6,
    run: async (h) => {
      const { who, place } = await having(h, "borrowShares");
      if (h.random.chance(0.5)) await h.credit.showAlive(place);
      return h.credit.markets.connect(h.someone()).settleLoan(place.params, who);
    },
  },
  {
    name: "repayAndWithdraw",
    weight: 2,
    run: async (h) => {
      const { who, place } = await having(h, "borrowShares");
      const { collateralShares } = await h.credit.markets.position(place.id, who);
      return h.credit.markets.connect(who).repayAndWithdraw(place.params, h.random.part(collateralShares), who, who);
    },
  },
  {
    name: "collect a deposit",
    weight: 1,
    run: async (h) => {
      const { who, place } = await having(h, "supplyShares");
      return h.credit.markets.connect(who).collect(place.params, who, who);
    },
  },
  {
    name: "accrueInterest",
    weight: 1,
    run: (h) => h.credit.markets.accrueInterest(h.market().params),
  },
];
