import { expect } from "chai";
import { MaxUint256, concat, toBeHex } from "ethers";
import { LOT_1, LOT_2, RENT, enforcementWorld, openLease, settle } from "../enforcementWorld.ts";
import { at, DAY } from "../facilityWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

/** The first date is 15 days late. */
const LATE_AT = at("2027-02-15");

/** A loan whose first rent is invoiced and not paid, and whose first date has come. */
async function invoicedWorld() {
  const w = await enforcementWorld();
  await w.perform();
  const leaseId = await openLease(w, w.bob, { periodCount: 1 });
  await settle(w, leaseId, 0n);
  return {
    ...w,
    time: w.networkHelpers.time,
    leaseId,
    payRent: (assets = RENT) => w.leases.connect(w.bob).pay(leaseId, 0, assets),
    freeze: (isOn = true) => w.asset.setBlacklisted(w.leases, isOn),
    readWaiting: () => w.leases.collectableAssets(w.facility, w.asset),
  };
}

describe("Facility: money that the token has frozen in the leases", () => {
  let w: Awaited<ReturnType<typeof invoicedWorld>>;
  const renewed = setUpOnce(invoicedWorld);
  beforeEach(async () => (w = await renewed()));

  const isFrozen = (call: Promise<unknown>) =>
    expect(call).to.be.revertedWithCustomError(w.asset, "Coin_Blacklisted").withArgs(w.leases);

  it("holds a date back until it is 15 days late, and then stays in the leases until the thaw", async () => {
    await w.payRent();
    await w.freeze();
    await w.time.setNextBlockTimestamp(LATE_AT - 1);
    await isFrozen(w.facility.distribute());
    await w.time.setNextBlockTimestamp(LATE_AT);
    const run = await w.facility.distribute();
    await expect(run).not.to.emit(w.facility, "Collected");
    await expect(run).to.emit(w.asset, "Transfer").withArgs(w.facility, w.facility, 0);
    expect([await w.facility.paymentCount(), await w.readWaiting()]).to.deep.equal([1n, RENT]);
    expect(await w.facility.ledgerAssets()).to.equal(await w.asset.balanceOf(w.facility));
    await isFrozen(w.facility.collect());
    await w.freeze(false);
    await expect(w.facility.collect()).to.changeTokenBalance(w.ethers, w.asset, w.facility, RENT);
  });

  it("holds the close back for a year after the last sale", async () => {
    await w.enforceNow();
    for (const lotId of [LOT_1, LOT_2]) {
      await w.facility.startAuction(lotId);
      await w.facility.connect(w.alice).buy(lotId, MaxUint256);
    }
    const waitedAt = (await w.time.latest()) + 365 * DAY;
    await w.time.increaseTo(waitedAt - 1_000);
    while ((await w.facility.nextPaymentAt()) < waitedAt) await w.facility.distribute();
    await w.payRent();
    await w.freeze();
    await w.time.setNextBlockTimestamp(waitedAt - 1);
    await isFrozen(w.facility.close());
    await w.time.setNextBlockTimestamp(waitedAt);
    await w.facility.close();
    await w.freeze(false);
    await expect(w.facility.collect()).to.changeTokenBalance(w.ethers, w.asset, w.facility, RENT);
  });

  describe("a date that is 15 days late", () => {
    beforeEach(() => w.time.increaseTo(LATE_AT));

    it("collects money that is not frozen", async () => {
      await w.payRent();
      await expect(w.facility.distribute()).to.emit(w.facility, "Collected");
    });

    it("waits while the token refuses a transfer of zero, is paused or refuses the facility", async () => {
      await w.payRent();
      await w.freeze();
      await w.asset.setRefusesZero(true);
      await expect(w.facility.distribute()).to.be.revertedWithCustomError(w.asset, "Coin_Zero");
      await w.asset.setRefusesZero(false);
      await w.asset.setPaused(true);
      await expect(w.facility.distribute()).to.be.revertedWithCustomError(w.asset, "Coin_Paused");
      await w.asset.setPaused(false);
      await w.asset.setBlacklisted(w.facility, true);
      await expect(w.facility.distribute())
        .to.be.revertedWithCustomError(w.asset, "Coin_Blacklisted")
        .withArgs(w.facility);
    });

    it("asks the token nothing if no money waits", async () => {
      await w.asset.setPaused(true);
      await expect(w.facility.distribute()).not.to.emit(w.facility, "Collected");
    });

    it("is not run from within a transfer of the leases, whose lock is no freeze", async () => {
      await w.payRent(1n);
      await w.asset.setHook(w.facility, w.facility.interface.encodeFunctionData("distribute"));
      await w.payRent(1n);
      expect(w.leases.interface.parseError(await w.asset.hookResult())?.name).to.equal("ReentrancyGuardReentrantCall");
      expect(await w.facility.paymentCount()).to.equal(0n);
    });

    it("is not run if the transfer fails for lack of gas", async () => {
      await w.payRent();
      const coin = await w.ethers.deployContract("MockCoin", [6]);
      const burner = toBeHex(0xdead, 20);
      const code = concat([
        ...["0x3373", await w.leases.getAddress(), "0x14604757"], // unless the leases call,
        ...["0x363d3d373d3d3d363d73", await coin.getAddress(), "0x5af43d82803e903d91604557fd5bf3"], // delegate (ERC-1167);
        ...["0x5b5f5f5f5f73", burner, "0x5afa5f5ffd"], // else call the burner with all gas, and revert
      ]);
      await w.networkHelpers.setCode(await w.asset.getAddress(), code);
      await w.networkHelpers.setCode(burner, "0xfe");
      await expect(w.facility.distribute()).to.revert(w.ethers);
      await w.networkHelpers.setCode(burner, "0x00");
      const run = await w.facility.distribute();
      // Each of the three calls keeps a 64th of the gas, which would have been enough for the date.
      expect((await run.wait())!.gasUsed).to.be.below(run.gasLimit / 25n);
    });
  });
});
