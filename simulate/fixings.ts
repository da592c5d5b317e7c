import { encodeBytes32String, toUtf8Bytes, ZeroAddress } from "ethers";

import { E7_A_BPS } from "../server/model/dates.ts";
import type { Deal } from "../server/model/dealFile.ts";
import { calendarOf, later, paymentAtOf } from "../server/model/dealTerms.ts";
import { DAY_SEC, HOUR_SEC } from "../server/protocol/seconds.ts";
import { BPS, parseAssets, WAD } from "../server/protocol/units.ts";
import { MockCoin__factory } from "../types/factories/mocks/MockCoin__factory.ts";
import { MockFeed__factory } from "../types/factories/mocks/MockFeed__factory.ts";
import { exchangeBps, indexShiftBps, isFixingMissed, type Scenario } from "./scenario.ts";
import type { System } from "./parties.ts";

// Plays the feed of a deal's currency and the publisher of the rates that its coupons follow.

/** The feed answers as rarely as a listing allows. */
const [FEED_SEC, FEED_AGE_SEC] = [6 * DAY_SEC, 7 * DAY_SEC];

/** Dollars for one whole token. It is rounded down, so a lot's cost is no less in the token than the deal says. */
export function tokenPriceWad({ currency }: Deal, dollarBps = 10_000): bigint {
  return (WAD * WAD * BPS) / (parseAssets(currency?.perDollar ?? "1", 18) * BigInt(dollarBps));
}

/** Deploys and lists the token of a deal that has its own, and returns the deal's token. */
export async function openCurrency(
  { chain, addresses, parties, as, story }: System,
  deal: Deal,
  scenario: Scenario,
): Promise<string> {
  if (deal.currency === undefined) return addresses.asset;
  const { code, decimals, baseRateBps } = deal.currency;
  const currencies = as(parties.admin).currencies!;
  const token = await chain.place(() => new MockCoin__factory(parties.admin).deploy(decimals));
  if (code === "USD") {
    await chain.send(() => currencies.list(token, toUtf8Bytes(code), ZeroAddress, 0, 0));
    return await token.getAddress();
  }
  const feed = await chain.place(() => new MockFeed__factory(parties.admin).deploy(18, tokenPriceWad(deal)));
  await chain.send(() => currencies.list(token, toUtf8Bytes(code), feed, FEED_AGE_SEC, baseRateBps));
  // The first answer of a month comes after noon, so the lots are drawn on at the deal's own rate.
  const firstAt = calendarOf(deal).fundedAt + HOUR_SEC;
  const answer = (month: number, lastBps: number) => {
    const [fromAt, bps] = [later(firstAt, month), exchangeBps(deal, scenario, month)];
    for (let at = fromAt; at < later(firstAt, month + 1); at += FEED_SEC)
      chain.at(at, () => chain.send(() => feed.set(tokenPriceWad(deal, bps))));
    chain.at(fromAt, async () => {
      await chain.send(() => currencies.fix(token));
      if (bps !== lastBps) story.push(`a dollar costs ${bps / 100} % of its first price in ${code}`);
      answer(month + 1, bps);
    });
  };
  answer(0, 10_000);
  return await token.getAddress();
}

/** Publishes the index of each floating class now, and an hour before each later interest period starts. */
export async function publishIndices(
  { chain, parties, as, story }: System,
  deal: Deal,
  scenario: Scenario,
): Promise<void> {
  const { startAt } = calendarOf(deal);
  const rates = as(parties.admin).referenceRates!;
  const assumed = new Map(
    deal.classes.flatMap(({ floating }) => (floating ? [[floating.index, floating.assumedBps]] : [])),
  );
  for (const [index, assumedBps] of assumed) {
    let [month, lastBps] = [0, assumedBps];
    const publish = async () => {
      const bps = assumedBps + indexShiftBps(deal, scenario, month);
      await chain.send(() => rates.publish(encodeBytes32String(index), BigInt(bps) * E7_A_BPS));
      if (bps !== lastBps) story.push(`${index} is ${bps / 100} % for the next period`);
      lastBps = bps;
    };
    const fixBefore = (dateIndex: number) => {
      const fixingAt = paymentAtOf(deal, dateIndex) - HOUR_SEC;
      chain.at(fixingAt, async () => {
        while (later(startAt, month + 1) <= fixingAt) month++;
        if (isFixingMissed(deal, scenario, month))
          story.push(`${index} is not published, and stays at ${lastBps / 100} %`);
        else await publish();
        fixBefore(dateIndex + 1);
      });
    };
    await publish();
    fixBefore(0);
  }
}
