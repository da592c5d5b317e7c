import { expect } from "chai";
import { BrowserProvider } from "ethers";

import { movesPlan } from "../../../server/actions/lending/loans.ts";
import { readMarketPrices } from "../../../server/actions/lending/marketPrices.ts";
import { verdictOf } from "../../../server/actions/risks.ts";
import { close } from "../../../server/exit/loans.ts";
import type { Exit, Step } from "../../../server/exit/steps.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { FACILITY_STATES } from "../../../server/protocol/deal.ts";
import type { Addresses } from "../../../server/protocol/deployment.ts";
import type { Refusal } from "../../../server/protocol/refusal.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { template } from "./capitalWorld.ts";
import { lending } from "./lendingWorld.ts";
import { marketOf } from "./marketWorld.ts";

// What the tools do with the largest loan once its shares no longer back it.

async function openLoan() {
  const w = await lending(template(), 10);
  const m = await marketOf(w);
  const lent = await m.lend();
  const request = ({ method, params }: { method: string; params?: unknown }) =>
    w.ethers.provider.send(method, params as unknown[]);
  const provider = new BrowserProvider({ request }, undefined, { cacheTimeout: -1 });
  const names = ["asset", "markets", "valuation", "gate", "leases", "registry"] as const;
  const named = Object.fromEntries(names.map((name) => [name, w[name].target]));
  const addresses = { ...named, telemetry: await w.valuation.telemetry() } as Addresses;
  const markets = [{ id: m.marketId, ...m.params }];
  const facilities = [{ address: w.facility.target, classTokens: [w.token.target], markets }];
  const notes: string[] = [];
  const exit = {
    deployment: { chainId: 31_337, addresses, startBlock: 0, facilities },
    provider,
    contracts: contractsAt(addresses, provider),
    account: w.alice.address,
    asset: { symbol: "USD", decimalCount: 6 },
    assets: [addresses.asset],
    amount: String,
    note: (text: string) => notes.push(text),
    offer: async ({ to, data }: Step) => Boolean(await w.alice.sendTransaction({ to, data })),
  } as unknown as Exit;
  const place = { id: m.marketId, params: m.params } as Parameters<typeof movesPlan>[1];
  const listStops = () =>
    Promise.all(
      (["supplyCollateral", "repay", "withdrawCollateral"] as const).map(
        async (verb) => verdictOf(await movesPlan(exit, place, [{ verb, asked: w.one }])).stops[0]?.en,
      ),
    );
  return { w, m, lent, exit, place, notes, listStops };
}

describe("a loan that its shares do not back", function () {
  this.timeout(400_000);

  it("gets no money or shares from its borrower after a fire", async () => {
    const { w, m, lent, exit, notes, listStops } = await openLoan();
    expect(await listStops()).to.deep.equal([undefined, undefined, undefined]);
    Object.assign(w.facts, { offAt: await w.time.latest(), isPaying: false });
    await w.passDark(9);
    for (const stop of await listStops()) expect(stop).to.contain("it is not known");
    await m.sweep();
    await w.sell(1n);
    for (const stop of await listStops()) expect(stop).to.contain("more than its shares and their income are worth");
    await m.close(lent);
    const hadAssets = await w.asset.balanceOf(w.alice);
    await close(exit, {});
    expect(await w.asset.balanceOf(w.alice)).to.equal(hadAssets);
    expect(notes.join()).to.contain("--accept-unbacked-loan");
  });

  it("gets nothing while its appraisal is only old, which can hide a fire", async () => {
    const { w, listStops } = await openLoan();
    await w.time.increase(3 * DAY);
    for (const stop of await listStops()) expect(stop).to.contain("it is not known");
  });

  it("is repaid with its expired held money by a borrower that adds nothing", async () => {
    const { w, m, lent, exit } = await openLoan();
    await m.own.repay(m.params, m.part(400_000n), 0, w.alice, "0x");
    expect(await m.ask(390_000)).to.equal("ok");
    await w.time.increase(8 * DAY);
    const hadAssets = await w.asset.balanceOf(w.alice);
    await close(exit, {});
    expect(await w.asset.balanceOf(w.alice)).to.equal(hadAssets);
    expect(await m.debt()).to.be.below(lent - 390_000);
  });

  it("lets a blocklisted borrower without debt take its shares, and leaves its money held", async () => {
    const { w, m, exit, place } = await openLoan();
    await m.own.repay(m.params, m.part(10_000n), 0, w.alice, "0x");
    expect(await m.ask(1_000)).to.equal("ok");
    await m.own.repay(m.params, 0, 2n ** 200n, w.alice, "0x");
    const countSteps = async () =>
      (await movesPlan(exit, place, [{ verb: "withdrawCollateral", asked: "all" }])).steps.length;
    expect(await countSteps()).to.equal(2);
    await w.asset.setBlacklisted(w.alice, true);
    expect(await countSteps()).to.equal(1);
  });

  it("takes no payment for held money or shares that cannot come", async () => {
    const { w, m, exit, place } = await openLoan();
    const tell = (...verbs: ("repay" | "withdrawCollateral")[]) =>
      movesPlan(
        exit,
        place,
        verbs.map((verb) => ({ verb, asked: "all" })),
      ).then(
        () => "passes",
        (error: unknown) => (error as Refusal).code,
      );
    await m.own.repay(m.params, m.part(10_000n), 0, w.alice, "0x");
    expect([await m.ask(1_000), await tell("repay", "withdrawCollateral")]).to.deep.equal(["ok", "passes"]);
    await w.gate.freeze(w.alice, true);
    expect([await tell("repay"), await tell("repay", "withdrawCollateral")]).to.deep.equal([
      "Invest_HeldForGood",
      "ERC7943CannotReceive",
    ]);
  });

  it("lets a depositor collect although every search for events fails", async () => {
    const { w, m, exit } = await openLoan();
    Object.assign(w.facts, { offAt: await w.time.latest(), isPaying: false });
    await w.sell(1n);
    exit.provider.getLogs = () => Promise.reject(new Error("the range is too wide"));
    const offer = async ({ to, data }: Step) => Boolean(await w.erin.sendTransaction({ to, data }));
    await close({ ...exit, account: w.erin.address, offer }, {});
    expect(await w.markets.collectedAssets(m.marketId, w.erin)).to.be.above(0n);
  });

  it("has shares of unknown value while the facility is blocklisted, also after it has stopped performing", async () => {
    const { w, exit, place } = await openLoan();
    const read = () => readMarketPrices(exit.contracts, place.params);
    await w.fail();
    while (FACILITY_STATES[Number(await w.facility.state())] === "Performing") await w.wait(5 * DAY);
    await w.appraise();
    expect((await read()).sharePrice).to.be.above(0n);
    await w.asset.setBlacklisted(w.facility, true);
    expect(await read()).to.deep.include({ sharePrice: null, blocklistedAccount: w.facility.target });
  });
});
