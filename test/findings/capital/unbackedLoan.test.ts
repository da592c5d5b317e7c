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
  const addresses = Object.fromEntries(names.map((name) => [name, w[name].target])) as Addresses;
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
        async (verb) => verdictOf(await movesPlan(exit, place, [{ verb, asked: w.one }])).stop?.en,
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
    expect(notes.join()).to.contain("--accept-price");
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
