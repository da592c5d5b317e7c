import { expect } from "chai";
import { BrowserProvider } from "ethers";
import { purchaseLeasedLot } from "../../../server/actions/operator/sales.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { computeStage, floorOf, PRICING, SERVICE, type Stage } from "../../contracts/compute/stage.ts";
import { LOT_1, openLease } from "../../contracts/enforcementWorld.ts";
import { at, DAY, USD } from "../../contracts/facilityWorld.ts";

// Before a lessee uses its option, the operator sells the month after the lease to a friend for 0.006, with 30 days'
// notice. The lot's new owner is bound by that: a limit in docs/rules/compute.md. If it could void the month, an operator
// could end any sale without notice by giving a friend an option.

/** The last warning that Alice sees before she uses a lease's option. */
async function warningOf(s: Stage, lease: bigint) {
  const { asset, registry, leases, facilities, market: compute, index: computeIndex } = s;
  // This stage values nothing, so the book value is unknown.
  const named = Object.entries({ asset, registry, leases, facilities, compute, computeIndex, valuation: registry });
  const addresses = Object.fromEntries(named.map(([name, { target }]) => [name, target]));
  // Hardhat's own provider does not report a revert as ethers does.
  const provider = new BrowserProvider({
    request: ({ method, params }) => s.ethers.provider.send(method, params as unknown[]),
  });
  const context = {
    provider,
    deployment: { startBlock: 0, addresses },
    contracts: contractsAt(addresses as never, provider),
    account: s.alice.address,
    asset: { symbol: "USD", decimalCount: 6 },
  };
  return (await purchaseLeasedLot.plan(context as never, { lease })).warnings!.at(-1)!;
}

describe("Finding: a lot that its lessee buys at the end of the lease", () => {
  it("comes with its sold hours until a notice has run out, and the preview states the amount at risk", async () => {
    const s = await computeStage();
    const [startAt, endAt] = [at("2027-01-01"), at("2027-02-01")];
    const exit = { ...NO_CLAUSES.exit, purchaseAssets: 600_000n * USD };
    const leaseId = await openLease(s, s.alice, { payee: s.sponsor.address, startAt, periodCount: 1, exit });
    const pricing = { ...PRICING, startAssets: 1n, capAssets: 1n };
    const service = { ...SERVICE, noticeSec: 30 * DAY };
    const forward = { gpuCount: 8, closesAt: endAt - DAY };
    const seriesId = await s.issue(
      { fromAt: endAt, untilAt: endAt + 31 * DAY, pricing, service, forward },
      floorOf(1n),
    );
    expect((await warningOf(s, leaseId)).en, "nothing is sold").to.contain("has offered GPU-hours");
    await s.market.connect(s.mallory).bid(seriesId, 8, 1);
    await s.reach(forward.closesAt);
    // A notice given now ends the series after 29 days and one hour, on 8 GPUs.
    expect((await warningOf(s, leaseId)).en, "a bid binds too").to.match(/ 5,576, .* has no index/);
    await s.market.clear(seriesId);
    await s.index.setRate(s.terms.modelId, forward.closesAt, 2n * 10n ** 18n);
    const { en, ja } = await warningOf(s, leaseId);
    for (const text of [en, ja]) expect(text).to.contain("5,576").and.contain("11,151.99 USD");

    await s.leases.connect(s.alice).purchase(leaseId);
    await s.registry.connect(s.sponsor).passLot(LOT_1, s.alice);
    await s.leases.connect(s.sponsor).handOver(leaseId);
    const alice = s.market.connect(s.alice);
    await s.refuses(alice.declareVoid(seriesId), "NoDoubt");
    await expect(alice.reclaim(seriesId, endAt + 30 * DAY)).to.emit(s.market, "SeriesEnded");
  });
});
