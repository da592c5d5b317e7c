import { expect } from "chai";
import { id } from "ethers";
import { USD } from "../facilityWorld.ts";
import { MODEL } from "../reports.ts";
import { hour, LOT_ID, reportedStage, type Conduct, type ReportedStage } from "./reportedStage.ts";
import { PRICE } from "./stage.ts";

describe("ComputeMarket: proofs", () => {
  let s: ReportedStage;
  let alice: ReportedStage["market"];
  const HOST_SEC = 8 * 3600;
  /** Bob's allocation 1 has the devices 8 to 15. Alice's allocation 2 has the devices 16 to 23, for ten hours. */
  beforeEach(async () => {
    s = await reportedStage();
    alice = s.market.connect(s.alice);
    await s.market.connect(s.bob).allocate(s.seriesId, 8, "");
    await alice.allocate(await s.buy(s.alice, 0, 10, 8), 8, "");
    await s.report();
  });
  const isHers = (deviceIndex: number, lotId: bigint) => lotId === LOT_ID && deviceIndex >= 16 && deviceIndex < 24;
  const hersAbsent: Conduct = (...device) => (isHers(...device) ? undefined : 3600);
  const only =
    (...deviceIndexes: number[]) =>
    (deviceIndex: number, lotId: bigint) =>
      lotId === LOT_ID && deviceIndexes.includes(deviceIndex);
  const shown = (...args: Parameters<ReportedStage["proof"]>) => alice.prove.staticCall(2, ...s.proof(...args));
  const refuses = (sent: Promise<unknown>, reason: string) =>
    expect(sent).to.be.revertedWithCustomError(s.market, `Compute_${reason}`);

  it("refund a host that the lot's meter cannot tell from the unsold ones, at its price", async () => {
    await s.report(hersAbsent);
    await expect(alice.prove(2, ...s.proof(0, only(15, 24))))
      .to.emit(s.market, "HourProven")
      .withArgs(2, s.seriesId, hour(0), HOST_SEC);
    expect((await s.market.allocationRefundOf(2)).paidAssets, "its day is not settled").to.equal(0);
    await expect(s.settle(1))
      .to.emit(s.market, "DaySettled")
      .withArgs(s.seriesId, hour(0), [272, 72n * PRICE, 192n * (PRICE + 1n), 8n * PRICE], 0);
    await expect(s.market.refundAllocation(2)).to.changeTokenBalance(s.ethers, s.asset, s.alice, 8n * PRICE);
    expect([...(await s.market.allocationRefundOf(1))]).to.deep.equal([0n, 0n, 0n]);
  });

  it("take the missing seconds of each leaf once, in any number of calls", async () => {
    await s.report((deviceIndex) => 3600 - deviceIndex);
    await alice.prove(2, ...s.proof(0, only(15, 16)));
    await refuses(alice.prove(2, ...s.proof(0, only(16))), "NothingProven").withArgs(2, hour(0));
    await alice.prove(2, ...s.proof(0, only(16, 23, 24)));
    const provenAt = (index: number) => s.market.provenGpuSec(2, hour(index));
    expect(await Promise.all([-1, 0, 1, 48].map(provenAt))).to.deep.equal([0n, 16n + 23n, 0n, 0n]);
    expect(await provenAt(0.5), "any time of the hour").to.equal(16n + 23n);
  });

  it("take no device as absent between leaves that are no neighbours, or beyond one that is not the end", async () => {
    await s.report();
    for (const isPicked of [only(15, 24), only(15), only(24), only(), () => true])
      await refuses(shown(0, isPicked), "NothingProven");
    const [header, leaves] = s.proof(0);
    await refuses(alice.prove(2, header, leaves.toReversed()), "NothingProven");
  });

  it("take those as absent that lie between two lots, beyond the first or the last leaf, or in an empty report", async () => {
    for (const [index, isReporting] of [
      (lotId: bigint) => lotId !== LOT_ID,
      (lotId: bigint) => lotId < LOT_ID,
      (lotId: bigint) => lotId > LOT_ID,
      () => false,
    ].entries()) {
      await s.report((_, lotId) => (isReporting(lotId) ? 3600 : undefined));
      expect(await shown(index)).to.equal(HOST_SEC);
    }
  });

  it("need the filed header, and leaves of its report", async () => {
    await s.report(hersAbsent);
    await s.report();
    await s.skip();
    const [header, leaves] = s.proof(0, only(15, 24));
    for (const changed of [
      { devicesReportingCount: 0 },
      { readingsRoot: id("other") },
      { metersHash: id("other") },
      { submittedAt: 1 },
      ...[1n, 2n, 3n].map((count) => ({ epoch: header.epoch + count })),
    ])
      await refuses(alice.prove(2, { ...header, ...changed }, []), "ReportNotFiled");
    await refuses(alice.prove(2, s.proof(1)[0], leaves), "LeafNotIncluded").withArgs(16);
  });

  it("are the buyer's, for the hours in which it had the devices, until their day is settled", async () => {
    await alice.allocate(await s.buy(s.alice, 5, 6, 8), 8, "");
    await s.report(() => undefined);
    await alice.stop(2, false);
    for (let index = 1; index <= 2; index++) await s.report(() => undefined);
    await refuses(s.market.connect(s.bob).prove(2, ...s.proof(0)), "NotAllowed");
    await refuses(alice.prove(3, ...s.proof(0)), "NotAssigned");
    for (const index of [-1, 2]) await refuses(shown(index), "BadHour").withArgs(hour(index), hour(0), hour(1));
    expect(await shown(1)).to.equal(HOST_SEC);
    await s.settle(1);
    await refuses(shown(1), "BadHour");
  });

  it("take their time out of the meter's refund, and keep the damages that the meter shows", async () => {
    await s.index.setRate(id(MODEL), hour(0), 3n * 10n ** 18n);
    // In the first hour the lot has four GPUs left, all Alice's. In the second it has none.
    await s.report((...device) => (only(16, 17, 18, 19)(...device) ? 3600 : undefined));
    await s.report(() => undefined);
    const bob = s.market.connect(s.bob);
    await bob.prove(1, ...s.proof(0));
    await alice.prove(2, ...s.proof(1));
    await s.settle(1);
    const refundOf = async (allocationId: number) => [...(await s.market.allocationRefundOf(allocationId))];
    expect(await refundOf(1)).to.deep.equal([16n * (PRICE + 1n), 12n * (USD - 1n), (12n * (PRICE + 1n)) / 10n]);
    expect(await refundOf(2)).to.deep.equal([12n * PRICE, 0n, 0n]);
  });
});
