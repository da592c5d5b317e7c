import { expect } from "chai";
import { id } from "ethers";
import { LOT_1 } from "../enforcementWorld.ts";
import { DAY, USD } from "../facilityWorld.ts";
import { ALL, BOND, computeStage, hour, partOf, PRICE, type Stage } from "./stage.ts";

describe("ComputeMarket: stops", () => {
  let s: Stage;
  let alice: Stage["market"];
  beforeEach(async () => {
    s = await computeStage();
    alice = s.market.connect(s.alice);
  });
  /** Alice's allocation 1 has all eight GPUs from the window's start. Its devices are named. */
  const rented = async (until = 24) => {
    const seriesId = await s.issue();
    await s.reach(hour(-1));
    const rightId = await s.buy(s.alice, seriesId, 0, until, 8);
    await alice.allocate(rightId, 8, "key");
    return { seriesId, rightId };
  };
  const HOUR_ASSETS = 8n * PRICE;
  const costOf = async (allocationId: number) =>
    [...(await s.market.stopOf(allocationId))].map((one) => one / HOUR_ASSETS);
  /** Stops an allocation, and returns its fee and those of its extensions, in hours. */
  const feesOf = async (allocationId: number) =>
    (await s.eventsOf(alice.stop(allocationId, false), "Stopped")).map(
      (event) => (event["feeAssets"] as bigint) / HOUR_ASSETS,
    );
  const devicesOf = async (...sent: Parameters<Stage["eventsOf"]>) =>
    (await s.eventsOf(...sent)).flatMap((event) => Array.from(event["deviceIndexes"] as bigint[], Number));

  describe("stop", () => {
    it("refunds the hours that have not begun less one, and sells them again", async () => {
      const { seriesId, rightId } = await rented();
      await s.reach(hour(2));
      expect(await costOf(1)).to.deep.equal([20n, 1n]);
      await s.reach(hour(3));
      await s.refuses(s.seller.stop(1, false), "NotAllowed");
      const stopped = alice.stop(1, false);
      await expect(stopped).to.changeTokenBalance(s.ethers, s.asset, s.alice, 19n * HOUR_ASSETS);
      await expect(stopped)
        .to.emit(s.market, "Stopped")
        .withArgs(1, seriesId, hour(4), hour(24), 19n * HOUR_ASSETS, HOUR_ASSETS, false);
      await expect(stopped)
        .to.emit(s.market, "RightRefunded")
        .withArgs(seriesId, s.alice, rightId, 1, 8, [19n * HOUR_ASSETS, 0, 0]);
      await s.refuses(alice.stop(1, false), "AllocationNotOpen");
      expect(await s.supplyOf(seriesId)).to.deep.equal([384, 352, 0, 32, 0, 0]);

      const nextId = await s.buy(s.bob, seriesId, 4, 5, 8);
      expect(await devicesOf(s.market.connect(s.bob).allocate(nextId, 8, ""), "DevicesAssigned")).to.have.length(8);
      await s.record([0, 24]);
      await s.market.settle(seriesId, 1);
      expect(await s.income()).to.equal((4n + 1n + 1n) * HOUR_ASSETS);
      expect(await s.asset.balanceOf(s.market)).to.equal(BOND);
    });

    it("pays the buyer the same for a complaint, and burns the fee", async () => {
      const { seriesId } = await rented();
      await s.reach(hour(3));
      expect(await s.gainOf(s.alice, () => alice.stop(1, true))).to.equal(19n * HOUR_ASSETS);
      await s.record([0, 24]);
      await s.market.settle(seriesId, 1);
      expect(await s.income()).to.equal(4n * HOUR_ASSETS);
      expect(await s.market.burnedAssets(LOT_1)).to.equal(HOUR_ASSETS);
      expect([...(await s.market.statusOf(seriesId)).funds]).to.deep.equal([0n, BOND, 0n]);
    });

    it("keeps half of an auction's hours, frees their bond, and sells them on the spot", async () => {
      const seriesId = await s.auction(s.alice, 8);
      await alice.allocate(seriesId, 8, "key");
      await s.reach(hour(0));
      expect(await s.gainOf(s.alice, () => alice.stop(1, false))).to.equal(23n * HOUR_ASSETS);
      await s.refuses(s.market.assign(1), "AllocationNotOpen");
      expect((await s.market.statusOf(seriesId)).lockedAssets).to.equal((HOUR_ASSETS * 6n) / 10n);
      expect(await s.market.mostSoldGpuCount(LOT_1, hour(1), hour(9), false)).to.equal(0);
      await s.buy(s.bob, seriesId, 1, 48, 8);
      expect(await s.market.soldGpuCount(LOT_1, hour(1))).to.equal(8);
    });

    it("leaves the earlier hours their refund, which names no allocation, and none for the returned ones", async () => {
      const { seriesId, rightId } = await rented(48);
      await s.reach(hour(3));
      await alice.stop(1, false);
      await s.buy(s.bob, seriesId, 4, 6, 8);
      await s.refuses(s.market.refundAllocation(1), "NotSettled");
      await s.record([0, 4, 6, 24], { 1: { down: ALL }, 5: { down: ALL } });
      await s.market.settle(seriesId, 1);
      expect([...(await s.market.allocationRefundOf(1))]).to.deep.equal([HOUR_ASSETS, 0n, 0n]);
      const refunded = s.market.refundAllocation(1);
      await expect(refunded).to.emit(s.market, "RestRefunded").withArgs(1);
      await expect(refunded)
        .to.emit(s.market, "RightRefunded")
        .withArgs(seriesId, s.alice, rightId, 0, 8, [HOUR_ASSETS, 0, 0]);
      await s.refuses(s.market.refundAllocation(1), "AllocationNotOpen");
      await s.refuses(s.market.allocationRefundOf(1), "AllocationNotOpen");
    });

    it("closes an allocation that has not begun, and passes its fee on at once", async () => {
      await rented();
      await alice.stop(1, false);
      await s.refuses(s.market.refundAllocation(1), "AllocationNotOpen");
      expect(await s.income()).to.equal(HOUR_ASSETS);
      expect(await s.asset.balanceOf(s.market)).to.equal(BOND);
    });

    it("lets a payment date stop waiting when nothing is left in escrow", async () => {
      await s.perform();
      await rented();
      await alice.stop(1, true);
      await s.reach(hour(24 * 9));
      expect(await s.market.awaitedUntilAt(LOT_1, hour(24 * 9))).to.equal(0);
    });

    it("takes no fee for hours that the seller has taken back, and leaves them their refund", async () => {
      const { seriesId } = await rented(48);
      await s.seller.reclaim(seriesId, hour(30));
      expect(await s.gainOf(s.alice, () => alice.stop(1, false))).to.equal(29n * HOUR_ASSETS);
      expect(await s.gainOf(s.alice, () => s.market.refundAllocation(1))).to.equal(18n * HOUR_ASSETS);
    });

    it("is refused if all hours were taken back", async () => {
      const seriesId = await s.issue();
      await alice.allocate(await s.buy(s.alice, seriesId, 5, 9, 1), 1, "");
      await s.seller.reclaim(seriesId, hour(5));
      await s.refuses(alice.stop(1, false), "HoursEnded");
    });

    it("ends access in the last hour for nothing, and leaves the devices to the next buyer", async () => {
      const { seriesId } = await rented(2);
      await s.reach(hour(1));
      const bob = s.market.connect(s.bob);
      await bob.allocate(await s.buy(s.bob, seriesId, 2, 9, 4), 4, "");
      const before = await s.networkHelpers.takeSnapshot();
      await s.time.setNextBlockTimestamp(hour(2));
      await s.refuses(alice.stop(1, true), "TooLate").withArgs(hour(2));
      await before.restore();
      await expect(alice.stop(1, true))
        .to.emit(s.market, "Stopped")
        .withArgs(1, seriesId, hour(2), hour(2), 0, 0, true);
      const laterId = await s.buy(s.bob, seriesId, 2, 9, 4);
      expect(await devicesOf(bob.allocate(laterId, 4, ""), "DevicesAssigned")).to.deep.equal([4, 5, 6, 7]);
    });
  });

  describe("the fee", () => {
    it("is one hour, whether 48 are left or one", async () => {
      await rented(48);
      expect(await costOf(1)).to.deep.equal([47n, 1n]);
      await s.reach(hour(47) - 1);
      expect(await costOf(1)).to.deep.equal([0n, 1n]);
      await s.reach(hour(47));
      expect(await costOf(1)).to.deep.equal([0n, 0n]);
    });

    it("is waived by the lot's operator alone, for one allocation", async () => {
      const { seriesId } = await rented();
      await alice.extend(1, await s.buy(s.alice, seriesId, 24, 34, 8), "key");
      await s.refuses(alice.waive(1), "NotAllowed");
      await expect(s.seller.waive(1)).to.emit(s.market, "FeeWaived").withArgs(1, seriesId, s.sponsor);
      await expect(s.seller.waive(1)).not.to.emit(s.market, "FeeWaived");
      expect(await costOf(1)).to.deep.equal([24n + 9n, 1n]);
      await s.registry.connect(s.sponsor).passLot(LOT_1, s.bob);
      await s.refuses(s.seller.waive(2), "NotAllowed");
    });

    it("ends with the lot's evidence, which a swap keeps for 14 days", async () => {
      const seriesId = await s.auction(s.alice, 8, { untilAt: hour(24 * 20) });
      await alice.allocate(seriesId, 8, "key");
      const before = await s.networkHelpers.takeSnapshot();
      await s.registry.revokeAttestation(LOT_1, 2);
      expect(await costOf(1)).to.deep.equal([480n, 0n]);
      await before.restore();
      await s.registry.connect(s.sponsor).swapDevices(LOT_1, id("one new board"));
      expect(await costOf(1)).to.deep.equal([240n, 240n]);
      await s.time.increase(14 * DAY);
      expect((await costOf(1))[1]).to.equal(0);
    });
  });

  describe("extend", () => {
    /** Bob has the first four devices for two hours, and Alice's allocation 2 the others for five. */
    const beside = async () => {
      const seriesId = await s.issue();
      await s.reach(hour(-1));
      await s.market.connect(s.bob).allocate(await s.buy(s.bob, seriesId, 0, 2, 4), 4, "");
      await alice.allocate(await s.buy(s.alice, seriesId, 0, 5, 4), 4, "key");
      return { seriesId, nextId: await s.buy(s.alice, seriesId, 5, 15, 4) };
    };

    it("gives a following right the same devices at once, and nobody else", async () => {
      const { seriesId, nextId } = await beside();
      const extended = alice.extend(2, nextId, "key");
      await expect(extended).to.emit(s.market, "Extended").withArgs(2, 3);
      await expect(extended).to.emit(s.market, "DevicesAssigned").withArgs(3, hour(5), hour(15), [4, 5, 6, 7]);
      expect(await s.market.balanceOf(s.alice, nextId)).to.equal(0);
      await s.refuses(alice.extend(2, await s.buy(s.alice, seriesId, 5, 6, 4), ""), "DevicesTaken");
      await s.reach(hour(4));
      const allocated = alice.allocate(partOf(seriesId, 5, 6, PRICE), 4, "");
      expect(await devicesOf(allocated, "DevicesAssigned")).to.deep.equal([0, 1, 2, 3]);
    });

    it("is for the user of a running allocation with devices, and its own right that follows without a gap", async () => {
      const { seriesId, nextId } = await beside();
      await s.refuses(s.market.connect(s.bob).extend(2, nextId, ""), "NotAllowed");
      await s.refuses(alice.extend(2, nextId, "k".repeat(1025)), "KeyTooLong");
      const otherId = await s.issue({ fromAt: hour(48), untilAt: hour(72) });
      for (const wrongId of [await s.buy(s.alice, seriesId, 6, 7, 4), await s.buy(s.alice, otherId, 53, 54, 4)])
        await s.refuses(alice.extend(2, wrongId, ""), "NotFollowing").withArgs(wrongId, hour(5));
      await expect(alice.extend(2, await s.buy(s.bob, seriesId, 5, 6, 4), "")).to.be.revertedWithCustomError(
        s.market,
        "ERC1155InsufficientBalance",
      );
      await alice.allocate(await s.buy(s.alice, seriesId, 3, 5, 4), 4, "");
      await s.refuses(alice.extend(3, nextId, ""), "NotAssigned");
      await s.reach(hour(5));
      await s.refuses(alice.extend(2, nextId, ""), "TooLate");
    });

    it("is stopped with its allocation, so that no gap hides the devices", async () => {
      const { seriesId, nextId } = await beside();
      await alice.extend(2, nextId, "key");
      await s.reach(hour(0));
      expect(await s.gainOf(s.alice, () => alice.stop(2, false))).to.equal((3n + 10n) * 4n * PRICE);
      await s.refuses(alice.stop(3, false), "AllocationNotOpen");
      const allocated = s.market.connect(s.bob).allocate(await s.buy(s.bob, seriesId, 1, 48, 4), 4, "");
      expect(await devicesOf(allocated, "DevicesAssigned")).to.deep.equal([4, 5, 6, 7]);
    });

    it("costs no second fee", async () => {
      const { seriesId } = await rented(1);
      await alice.extend(1, await s.buy(s.alice, seriesId, 1, 10, 8), "key");
      expect(await costOf(1)).to.deep.equal([9n, 1n]);
    });

    it("has the fee, once, when its allocation is in the last hour", async () => {
      const { seriesId } = await rented(1);
      await alice.extend(1, await s.buy(s.alice, seriesId, 1, 2, 8), "key");
      await alice.extend(2, await s.buy(s.alice, seriesId, 2, 30, 8), "key");
      await s.reach(hour(0));
      expect(await feesOf(1)).to.deep.equal([0n, 1n, 0n]);
    });

    for (const [title, waivedIds, fees] of [
      ["has the fee if that of its allocation is waived", [1], [0n, 1n, 0n]],
      ["has no second fee after an extension that is waived", [2], [1n, 0n, 0n]],
      ["has no fee if all are waived", [1, 2, 3], [0n, 0n, 0n]],
    ] as const)
      it(title, async () => {
        const { seriesId } = await rented(12);
        for (const at of [1, 2]) await alice.extend(at, await s.buy(s.alice, seriesId, 12 * at, 12 * at + 12, 8), "");
        for (const allocationId of waivedIds) await s.seller.waive(allocationId);
        expect(await feesOf(1)).to.deep.equal(fees);
      });

    it("can be stopped alone, and made again", async () => {
      const { seriesId, nextId } = await beside();
      await alice.extend(2, nextId, "key");
      await alice.stop(3, false);
      expect([...(await s.market.stopOf(2))]).to.deep.equal([32n * USD, 8n * USD]);
      await expect(alice.extend(2, await s.buy(s.alice, seriesId, 5, 6, 4), "key")).to.emit(s.market, "Extended");
    });
  });
});
