import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { computeStage, floorOf, PRICING, SERVICE } from "../../contracts/compute/stage.ts";
import { LOT_1, openLease } from "../../contracts/enforcement-world.ts";
import { at, DAY, USD } from "../../contracts/facility-world.ts";

// Before a lessee uses its option, the operator sells the month after the lease to a friend for 0.006, with 30 days'
// notice. The lot's new owner is bound by that: a limit in docs/rules/compute.md. If it could void the month, an operator
// could end any sale without notice by giving a friend an option.

describe("Finding: a lot that its lessee buys at the end of the lease", () => {
  it("comes with its sold hours until a notice has run out", async () => {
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
    await s.market.connect(s.mallory).bid(seriesId, 8, 1);
    await s.reach(forward.closesAt);
    await s.market.clear(seriesId);

    await s.leases.connect(s.alice).purchase(leaseId);
    await s.registry.connect(s.sponsor).passLot(LOT_1, s.alice);
    await s.leases.connect(s.sponsor).handOver(leaseId);
    const alice = s.market.connect(s.alice);
    await s.refuses(alice.declareVoid(seriesId), "NoDoubt");
    await expect(alice.reclaim(seriesId, endAt + 30 * DAY)).to.emit(s.market, "SeriesEnded");
  });
});
