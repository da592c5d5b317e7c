import type { Wallet } from "ethers";

import { send } from "../../../server/protocol/contracts.ts";
import { payHeldLoan } from "../../worlds/heldLoans.ts";
import { USD, type Cases, type Parties } from "./parties.ts";

const SENIOR = { class: "RB1A" };

const readShares = ({ contracts, place }: Parties, holder: Wallet) =>
  contracts.classToken(place.classTokens[0]!).balanceOf(holder);

/** An investor that has posted 2,000 shares. */
export async function postShares({ admit, act }: Parties): Promise<Wallet> {
  const by = await admit("investor");
  await act(by, "invest supply-collateral", { shares: "2000" });
  return by;
}

export const INVESTING = {
  "invest subscribe": async ({ admit }) => ({
    by: await admit(),
    texts: { class: "RB2A", amount: "500" },
    change: -500n * USD,
  }),
  async "invest refund"({ admit, act, as, cast, stage }) {
    const by = await admit();
    await act(by, "invest subscribe", { class: "RB2A", amount: "500" });
    await send(as(cast.sponsor).facility(stage.raising).cancel());
    return { by, texts: { class: "RB2A" }, change: 500n * USD };
  },
  async "invest claim"({ admit, contracts, place }) {
    const by = await admit("investor");
    return { by, texts: SENIOR, change: await contracts.classToken(place.classTokens[0]!).claimableAssets(by) };
  },
  async "invest transfer"(parties) {
    const [by, { saver }] = [await parties.admit("investor"), parties.cast];
    const texts = { ...SENIOR, shares: "100", to: saver.address };
    return { by, texts, change: 100n * USD, read: () => readShares(parties, saver) };
  },
  async "invest buy"(parties) {
    const by = await parties.admit();
    const texts = { ...SENIOR, shares: "100", limitPrice: "1.1" };
    return { by, texts, change: 100n * USD, read: () => readShares(parties, by) };
  },
  async "invest sell"(parties) {
    const by = await parties.admit("investor");
    const texts = { ...SENIOR, shares: "100", limitPrice: "0.9" };
    return { by, texts, change: -100n * USD, read: () => readShares(parties, by) };
  },
  "invest supply": async ({ admit }) => ({ by: await admit(), texts: { amount: "500" }, change: -500n * USD }),
  async "invest withdraw"({ admit, act }) {
    const by = await admit();
    await act(by, "invest supply", { amount: "500" });
    return { by, texts: { amount: "200" }, change: 200n * USD };
  },
  async "invest supply-collateral"(parties) {
    const by = await parties.admit("investor");
    return { by, texts: { shares: "300" }, change: -300n * USD, read: () => readShares(parties, by) };
  },
  async "invest withdraw-collateral"(parties) {
    const by = await postShares(parties);
    return { by, texts: { shares: "300" }, change: 300n * USD, read: () => readShares(parties, by) };
  },
  async "invest borrow"(parties) {
    const by = await postShares(parties);
    const read = async () => (await parties.contracts.markets.heldLoan(parties.place.markets[0]!.id, by)).assets;
    return { by, texts: { amount: "200" }, change: 200n * USD, read };
  },
  async "invest repay"(parties) {
    const by = await postShares(parties);
    await parties.act(by, "invest borrow", { amount: "500" });
    await payHeldLoan(parties.as(by), parties.place.markets[0]!, by.address);
    return { by, texts: { amount: "200" }, change: -200n * USD };
  },
  async "invest recover"(parties) {
    const [lost, by] = [await postShares(parties), await parties.admit()];
    await send(parties.as(parties.cast.usher).classToken(parties.place.classTokens[0]!).recover(lost, by));
    const read = async () =>
      (await parties.contracts.markets.position(parties.place.markets[0]!.id, by)).collateralShares;
    return { by, texts: { ...SENIOR, lost: lost.address }, change: 2_000n * USD, read };
  },
} satisfies Cases;
