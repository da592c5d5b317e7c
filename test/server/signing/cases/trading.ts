import { expect } from "chai";
import { MaxUint256, type Wallet } from "ethers";

import { orderOfTerms } from "../../../../server/model/offers.ts";
import { send } from "../../../../server/protocol/contracts.ts";
import { signOrder } from "../../../../server/protocol/order.ts";
import { domainOf } from "../../../../server/protocol/typed.ts";
import { USD } from "../../../worlds/market.ts";
import type { Use } from "../changing.ts";
import { createFacility, runForJson, watchOutflow, type Market, type MarketCase } from "./market.ts";

// The cases of the exchange and of a raise. This file has no test. Alice holds the senior tranche.

const ordering = (s: Market, side: string) =>
  `--side ${side} --shares 1000 --price-per-share 1 --accept-price --api ${s.url}`;

async function placeOrder(s: Market, by: Wallet, side: string): Promise<string> {
  return (await runForJson(s, by, `invest order ${ordering(s, side)}`))["orderHash"]!;
}

/** Alice fills ten shares of an order, whose maker signs whatever it likes. */
async function fillChanged(s: Market, side: string): Promise<Use> {
  const { asset, exchange } = s.deployment.addresses;
  const [senior, equity] = s.deployment.facilities[0]!.classTokens as [string, string];
  await send(
    s
      .as(s.alice)
      .classToken(senior)
      .transfer(s.bob, 50_000n * USD),
  );
  await placeOrder(s, s.bob, side);
  for (const token of [asset, senior]) await send(s.as(s.bob).classToken(token).approve(exchange, MaxUint256));
  const domain = domainOf(await s.contracts.exchange.eip712Domain());
  const outflows = await Promise.all([asset, senior].map((token) => watchOutflow(s, s.alice, token)));
  return {
    by: s.alice,
    flags: `--order order.json --side ${side === "sell" ? "buy" : "sell"} --class 0 --shares 10 --limit-price 1 --api ${s.url}`,
    files: ["order.json"],
    others(value, field) {
      if (/asset$|Token$/.test(field)) return [asset, senior, equity].filter((token) => token !== value);
      return /ssets$|shares$/.test(field) ? [String(BigInt(value as string) * 1000n + 500n * USD), "1000"] : [];
    },
    async signAgain(text) {
      const file = JSON.parse(text) as { order: Parameters<typeof orderOfTerms>[0] };
      return JSON.stringify({ ...file, signature: await signOrder(s.bob, domain, orderOfTerms(file.order)) });
    },
    async checkBound() {
      const [paidAssets, givenShares] = (await Promise.all(outflows.map((read) => read()))) as [bigint, bigint];
      expect(paidAssets <= (102n * USD) / 10n, `it paid ${paidAssets}`).to.equal(true);
      expect(givenShares <= 10n * USD, `it gave ${givenShares} shares`).to.equal(true);
      expect(givenShares <= 0n || -paidAssets >= (98n * USD) / 10n, `it got ${-paidAssets}`).to.equal(true);
    },
  };
}

const ORDER_FILE = [/^order\.json/, "The order is signed as it is, but the flags fix what is traded."] as const;

export const TRADING_CASES: readonly MarketCase[] = [
  {
    verbs: ["invest portfolio", "invest book", "invest orders"],
    only: "reads",
    prepare: (s) => ({ by: s.alice }),
  },
  { verbs: ["invest tax"], only: "reads", prepare: (s) => ({ by: s.alice, flags: "--year 2025" }) },
  {
    verbs: ["invest order"],
    mayDecide: [[/^GET \/v1\/orders\.items/, "An earlier order that the portal hides is not counted in the approval."]],
    async prepare(s) {
      await placeOrder(s, s.alice, "sell");
      const token = s.contracts.classToken(s.deployment.facilities[0]!.classTokens[0]!);
      let order: string | undefined;
      return {
        by: s.alice,
        flags: ordering(s, "sell"),
        async checkBound(signed) {
          expect(Number(await token.allowance(s.alice, s.deployment.addresses.exchange))).to.be.at.most(2000e6);
          // The order's expiry counts from the block of the approval.
          const terms = signed.find((one) => one.includes("primaryType"))?.replace(/"expiresAt":"\d+"/, "");
          expect(terms).to.be.oneOf([undefined, (order ??= terms)]);
        },
      };
    },
  },
  {
    verbs: ["invest cancel"],
    when: "by hash",
    always: /\.order\.(salt|shareToken)$/,
    prepare: async (s) => ({ by: s.alice, flags: `--hash ${await placeOrder(s, s.alice, "sell")}` }),
  },
  {
    verbs: ["invest cancel"],
    when: "by file",
    inputs: ["--order"],
    mayDecide: [[/^order\.json\.order/, "The file names the order to cancel, and a cancellation moves nothing."]],
    async prepare(s) {
      await placeOrder(s, s.alice, "sell");
      return {
        by: s.alice,
        flags: "--order order.json",
        files: ["order.json"],
        checkBound(signed) {
          const { selector } = s.contracts.exchange.interface.getFunction("cancel");
          for (const one of signed) expect(one).to.contain(`"data":"${selector}`);
        },
      };
    },
  },
  {
    verbs: ["invest buy"],
    async prepare(s) {
      await placeOrder(s, s.alice, "sell");
      return { by: s.bob, flags: "--shares 10 --limit-price 1 --accept-price" };
    },
  },
  {
    verbs: ["invest sell"],
    async prepare(s) {
      await placeOrder(s, s.bob, "buy");
      return { by: s.alice, flags: "--shares 10 --limit-price 1 --accept-price" };
    },
  },
  {
    verbs: ["invest fill"],
    when: "as a buyer",
    inputs: ["--order", "--api"],
    always: /^order\.json\.order\.asset$/,
    mayDecide: [ORDER_FILE],
    prepare: (s) => fillChanged(s, "sell"),
  },
  {
    verbs: ["invest fill"],
    when: "as a seller",
    inputs: ["--order", "--api"],
    mayDecide: [ORDER_FILE],
    prepare: (s) => fillChanged(s, "buy"),
  },
  {
    verbs: ["invest subscribe"],
    async prepare(s) {
      const facility = await createFacility(s);
      return { by: s.bob, flags: `--facility ${facility} --class 0 --amount 1000` };
    },
  },
  {
    verbs: ["invest transfer"],
    when: "with the deployment that a portal gave before",
    inputs: [],
    always: /\.addresses\.asset$/,
    async prepare(s) {
      const variables = { RACKBOND_DEPLOYMENT: undefined };
      await s.done(s.alice, "invest positions", variables);
      return { by: s.alice, flags: `--class 0 --shares 10 --to ${s.bob.address}`, variables };
    },
  },
];
