import { expect } from "chai";

import type { AllocationDetail, AllocationHour, HourProof } from "../../../server/schemas/compute/allocation.ts";
import type { PaidRefund } from "../../../server/schemas/compute/holdings.ts";
import type { Match } from "../../../server/schemas/compute/match.ts";
import type { Series, SeriesHour } from "../../../server/schemas/compute/series.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { marketFundsOf } from "../../../server/readmodel/compute/funds.ts";
import { viewsOf } from "../../../server/readmodel/views.ts";
import { FREE, MODEL, PLEDGED, USD, hour } from "../../worlds/market.ts";
import { SSH_KEY } from "../cli/compute/keys.ts";
import { startMetered, type Availability, type Metered } from "./metered.ts";

const usd = (amount: number) => String(amount * 1e6);

describe("an allocation in the API", function () {
  this.timeout(300_000);
  let s: Metered;
  before(async () => (s = await startMetered()));
  afterEach(() => s.reset());
  after(() => s.stop());

  const detail = (id: number) => s.api.get<AllocationDetail>(`/v1/compute/allocations/${id}`);
  const hoursOf = (id: number, query = "") => s.api.list<AllocationHour>(`/v1/compute/allocations/${id}/hours${query}`);
  /** Alice rents a host of four GPUs. */
  const rent = async (seriesId: bigint, from: number, until: number) =>
    await send(s.marketOf(s.alice).allocate(await s.buy(s.alice, seriesId, from, until, 4), 4, SSH_KEY));
  const prove = async (id: number, index: number) => {
    const proof = await s.api.get<HourProof>(`/v1/compute/allocations/${id}/hours/${hour(index)}/proof`);
    const leaves = proof.leaves.map((leaf) => ({ ...leaf, words: leaf.words as [string, string, string, string] }));
    await send(s.marketOf(s.alice).prove(id, proof.header, leaves));
    expect(await s.contracts.compute!.provenGpuSec(id, hour(index))).to.equal(BigInt(proof.missingGpuSec));
    return leaves.length;
  };
  /** What the events say that the market holds is what it has. */
  const expectFunded = async () => {
    await s.api.ask("/v1/compute/series");
    const { hours, sellerBonds, bids, kept, burned } = await viewsOf(s.api.store)(marketFundsOf);
    const market = s.contracts.compute!;
    expect(hours + sellerBonds + bids + kept + burned).to.equal(await s.coinOf(s.alice).balanceOf(market));
    return { hours, burned };
  };

  it("says what a stop costs, with its extension; a complaint is then in the lot's record, and the hours are free", async () => {
    const seriesId = await s.issueHosted({ lotId: FREE });
    await s.reach(hour(-1));
    await rent(seriesId, 0, 12);
    await send(s.marketOf(s.alice).extend(1, await s.buy(s.alice, seriesId, 12, 14, 4), SSH_KEY));
    await s.reach(hour(0) + 60);
    // An hour costs 8. Of 11 hours and the extension's two, the fee is one.
    const stopNow = { refundAssets: usd(96), feeAssets: usd(8) };
    expect(await detail(1)).to.deep.include({ stopNow, stop: null, user: null, nextAllocationId: "2" });
    expect((await s.api.get<AllocationDetail>("/v1/compute/allocations/2", s.alice)).accessKey).to.equal(SSH_KEY);
    await send(s.marketOf(s.cast.operator).waive(2));
    const waived = { refundAssets: usd(16), feeAssets: "0" };
    expect(await detail(2)).to.deep.include({ isWaived: true, stopNow: waived, previousAllocationId: "1" });

    await send(s.marketOf(s.alice).stop(1, true));
    const [first, second] = [await detail(1), await detail(2)];
    expect(first).to.include({ state: "Over", endAt: String(hour(1)), stopNow: null, isRefunded: false });
    expect(first.stop).to.include({ isComplaint: true, refundAssets: usd(80), feeAssets: usd(8) });
    expect(second).to.include({ state: "Settled", isRefunded: true });
    expect([(await hoursOf(1)).length, (await hoursOf(2)).length]).to.deep.equal([1, 0]);
    const { lotRecord } = await s.api.get<Series>(`/v1/compute/series/${seriesId}`);
    expect(lotRecord).to.include({ complaintCount: 1, burnedAssets: usd(8) });
    const hours = await s.api.list<SeriesHour>(`/v1/compute/series/${seriesId}/hours?limit=2`);
    expect(hours.map((one) => [one.soldGpuCount, one.usedGpuCount])).to.deep.equal([
      [4, 4],
      [0, 0],
    ]);
    const url = `/v1/compute/match?model=${encodeURIComponent(MODEL.name)}&gpuCount=8&hourCount=20`;
    await send(s.marketOf(s.bob).buy((await s.api.get<Match>(url)).purchases));
    expect(await expectFunded()).to.deep.equal({ hours: 328n * USD, burned: 8n * USD });
    expect(await s.api.problem("/v1/compute/allocations/3")).to.deep.equal([404, "Allocation_Unknown"]);
  });

  it("counts a premium while the market holds it, and no fee that it has remitted", async () => {
    const seriesId = await s.issue({ lotId: FREE, forward: { gpuCount: 1, closesAt: hour(-48) } });
    const [alice, bob] = [s.marketOf(s.alice), s.marketOf(s.bob)];
    await send(alice.bid(seriesId, 1, usd(2)));
    await s.reach(hour(-48));
    await send(alice.clear(seriesId));
    await send(alice.list(seriesId, 1, usd(3)));
    await send(bob.buyListed(1, 1, usd(3)));
    await send(bob.allocate(seriesId, 1, SSH_KEY));
    await send(bob.stop(1, false));
    expect((await expectFunded()).hours).to.be.above(0);
    await send(s.marketOf(s.cast.operator).reclaim(seriesId, hour(0)));
    await send(bob.settlePremium(1));
    expect((await expectFunded()).hours).to.equal(0);
  });

  it("measures its own devices, and gives the leaves with which the market refunds their missing time", async () => {
    const seriesId = await s.issueHosted({ lotId: PLEDGED, firstDeviceIndex: 4, gpuCount: 4 });
    await s.reach(hour(-1));
    await rent(seriesId, 0, 20);
    const byHour: Partial<Record<number, (deviceIndex: number, lotId: bigint) => number | undefined>> = {
      1: (deviceIndex) => (deviceIndex < 4 ? 0 : 3600), // GPUs that are not hers
      2: (deviceIndex) => (deviceIndex === 5 ? 1800 : deviceIndex === 7 ? undefined : 3600),
      3: (_, lotId) => (lotId < PLEDGED ? 3600 : undefined), // her devices come after the last leaf
      4: () => undefined,
    };
    const availability: Availability = (lotId, deviceIndex, index) =>
      index in byHour ? byHour[index]!(deviceIndex, lotId) : 3600;
    await s.report(5, availability);
    await s.report(6, (_, deviceIndex) => (deviceIndex === 0 ? 0 : 3600), false);
    const seen = async (query = "") =>
      (await hoursOf(1, query)).map((one) => [one.state, one.missingGpuSec, one.canProve]).toReversed();
    expect(await seen()).to.deep.equal([
      ["Measured", "0", false],
      ["Measured", "0", false],
      ["Measured", "5400", true],
      ["Measured", "14400", true],
      ["Measured", "14400", true],
      ["Unpublished", null, false],
      ["Waiting", null, false],
    ]);
    expect(await seen(`?limit=1&before=${hour(3)}`)).to.deep.equal([["Measured", "5400", true]]);
    for (const at of [hour(5), hour(6), hour(2) + 1, hour(-1)])
      expect(await s.api.problem(`/v1/compute/allocations/1/hours/${at}/proof`)).to.deep.equal([404, "Epoch_Unknown"]);

    expect([await prove(1, 2), await prove(1, 3), await prove(1, 4)]).to.deep.equal([3, 1, 0]);
    expect((await hoursOf(1)).some(({ canProve }) => canProve)).to.equal(false);
    await send(s.marketOf(s.alice).stop(1, false));
    expect(await detail(1)).to.include({ provenGpuSec: "34200", missedGpuSec: "0" });
    await s.report(24);
    await s.keeper()(hour(24 * 5));
    const refund = { paidAssets: usd(19), indexAssets: "0", penaltyAssets: "0" };
    expect(await detail(1)).to.deep.include({ state: "Settled", missedGpuSec: "34200", refund, isRefunded: true });
    const refunds = await s.api.list<PaidRefund>(`/v1/compute/accounts/${s.alice.address}/refunds`, s.alice);
    expect(refunds.map((one) => [one.allocationId, one.isStop, one.refund.paidAssets])).to.deep.equal([
      ["1", false, usd(19)],
      ["1", true, usd(96)],
    ]);
    expect(await expectFunded()).to.deep.equal({ hours: 0n, burned: 0n });
  });

  it("names an hour that the oracles skipped", async () => {
    await s.reach(hour(-1));
    await rent(await s.issueHosted({ lotId: FREE }), 0, 2);
    await s.skip();
    await s.report(2);
    expect((await hoursOf(1)).map(({ state, availableGpuSec }) => [state, availableGpuSec])).to.deep.equal([
      ["Measured", "14400"],
      ["Skipped", null],
    ]);
  });
});
