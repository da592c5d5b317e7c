import { expect } from "chai";
import type { Wallet } from "ethers";

import { leaveMarket } from "../../server/exit/hours.ts";
import type { Choice } from "../../server/exit/places.ts";
import { openHolder, type Exit } from "../../server/exit/steps.ts";
import { catchUp } from "../../server/exit/upkeep.ts";
import { send } from "../../server/protocol/contracts.ts";
import { FREE, USD, hour, outage, startMarket, type MarketStage } from "../worlds/market.ts";

describe("leaving the compute market without a keeper", function () {
  let s: MarketStage;
  let restore: () => Promise<void>;
  let start: bigint[];
  const people = () => [s.alice, s.bob, s.cast.operator];
  const money = () => Promise.all(people().map((wallet) => s.coinOf(wallet).balanceOf(wallet)));

  // The oracles report the first day, with half an hour lost, and then never again.
  before(async () => {
    s = await startMarket();
    start = await money();
    const seriesId = await s.issue({ lotId: FREE });
    await s.buy(s.alice, seriesId, 4, 6, 8);
    await send(s.marketOf(s.bob).allocate(await s.buy(s.bob, seriesId, 20, 30, 1), 1, ""));
    const order = { seriesId, gpuCount: 1, hourCount: 2, maxPriceAssets: USD, expiresAt: hour(5), isAllOrNone: false };
    await send(s.marketOf(s.bob).placeOrder(order, ""));
    const pledgedId = await s.issue({ forward: { gpuCount: 2, closesAt: hour(-24) } });
    await send(s.marketOf(s.bob).bid(pledgedId, 1, 3n * USD));
    await send(s.as(s.cast.lessees[0]!).maintenance!.agree(1, 1));
    await send(s.as(s.cast.operator).maintenance!.announce(1, 0, hour(10), hour(11), 0));
    await s.report(24, outage(FREE, { 4: 4n }));
    restore = await s.mark();
  });
  afterEach(() => restore());
  after(() => s.stop());

  /** Runs a verb that sends every step, and returns its notes. */
  async function leave(wallet: Wallet, choice: Choice = {}, verb = (exit: Exit) => leaveMarket(exit, choice)) {
    const notes: string[] = [];
    await verb({
      ...(await openHolder(s.deployment, s.provider, wallet.address)),
      offer: async ({ to, data }) => Boolean(await send(wallet.connect(s.provider).sendTransaction({ to, data }))),
      note: (text) => void notes.push(text),
    });
    return notes;
  }

  it("gives everybody all their money once the oracles are silent, and leaves none in the market", async () => {
    await s.reach(hour(24 * 40));
    for (const wallet of [s.bob, s.cast.operator]) expect(await leave(wallet)).to.deep.equal([]);
    // Alice gets a quarter of 32.00 back. Bob pays for four hours; the six without a report are refunded.
    expect((await money()).map((now, at) => now - start[at]!)).to.deep.equal([-24n * USD, -8n * USD, 32n * USD]);
    expect(await s.coinOf(s.bob).balanceOf(s.contracts.compute!)).to.equal(0n);
  });

  it("says what has to wait while the oracles may still report", async () => {
    await s.reach(hour(50));
    const notes = (await leave(s.bob)).join("\n");
    expect(notes).to.match(/no report for the hour before 2026-01-03.*\n.*allocation 1 are not all settled/);
    expect((await money())[1]! - start[1]!, "its bid and its order are back").to.equal(-20n * USD);
  });

  it("settles only the series of a facility's lots for its holder, and invoices a lease with maintenance", async () => {
    await s.reach(hour(24 * 40));
    await leave(s.alice, { facility: s.facility });
    const settled = await s.contracts.compute!.queryFilter(s.contracts.compute!.filters.DaySettled());
    expect(
      settled.map(({ args }) => args.result.soldUnits),
      "the auction failed",
    ).to.deep.equal([0n, 0n]);
    await leave(s.alice, {}, (exit) => catchUp(exit, s.facility));
    expect((await s.contracts.leases.lease(1)).status.settledCount).to.equal(1n);
  });
});
