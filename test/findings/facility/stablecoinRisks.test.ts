import { expect } from "chai";

import { later } from "../../../server/model/dealTerms.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { ISSUERS, issuedBy, type Issuer } from "../../worlds/issuers.ts";
import { keeperWorld, type KeeperWorld } from "./keeperWorld.ts";

// What a stablecoin's issuer can do to the guarded template with the real keeper. All of it is stated in limits.md.

const HOUR = 3600;
/** The month of the lease in which the issuer acts. */
const MONTH = 2;

describe("Stated risk: the issuer of the settlement token", function () {
  let w: KeeperWorld;
  let turn: Awaited<ReturnType<KeeperWorld["keeper"]>>;
  let start: Awaited<ReturnType<KeeperWorld["mark"]>>;
  const whole = (assets: bigint) => Number(assets / w.unit);
  const classAt = async (index: number) =>
    await w.ethers.getContractAt("ClassToken", await w.facility.classToken(index));
  const tokenOf = (issuer: Issuer) => issuedBy(issuer, w.addresses.asset, w.admin);
  const keepAt = async (at: number) => {
    const day = Math.floor((at - w.startAt) / DAY);
    if (w.startAt + day * DAY + HOUR > (await w.time.latest())) await w.reach(day);
    return await turn();
  };
  /** Four days after a month, its payment date has come on any calendar, and waits for the rent. */
  const invoice = (month: number) => keepAt(later(w.startAt, month + 1) + 4 * DAY);
  const pay = async (month: number) => {
    const { assets, lateFeeAssets } = await w.leases.receivable(1, month);
    if (assets > 0n) await w.leases.connect(w.lessee).pay(1, month, assets + (lateFeeAssets * 10_001n) / 10_000n);
    return lateFeeAssets;
  };
  const playMonth = async (month: number) => {
    await invoice(month);
    await pay(month);
    await turn();
  };
  /** What the seniors and the equity have been allotted so far. */
  const allotted = async () =>
    await Promise.all([0, 1].map(async (index) => whole(await w.facility.unclaimedAssets(await classAt(index)))));

  before(async () => {
    w = await keeperWorld();
    await w.perform();
    turn = await w.keeper();
    for (let month = 0; month < MONTH; month++) await playMonth(month);
    start = await w.mark();
  });
  afterEach(async () => {
    await start.restore();
    turn = await w.keeper();
  });

  for (const issuer of ISSUERS) {
    describe(`like ${issuer}`, function () {
      it("delays a date whose rent waits in the leases by a week's pause, and the date then pays in full", async () => {
        await playMonth(MONTH);
        const usual = await allotted();
        await start.restore();
        turn = await w.keeper();
        const token = await tokenOf(issuer);
        await invoice(MONTH);
        await pay(MONTH);
        await token.setPaused(true);
        const pausedAt = await w.time.latest();
        expect((await keepAt(pausedAt)).did).not.to.include("distribute");
        await keepAt(pausedAt + 6 * DAY);
        await token.setPaused(false);
        expect((await keepAt(pausedAt + 7 * DAY)).did).to.include("distribute");
        expect(await allotted()).to.deep.equal(usual);
        expect(await w.facility.breachCount()).to.equal(0n);
      });

      it("makes a date run without unpaid rent in a week's pause; the next date catches up, and the lessee pays a late fee", async () => {
        const before = await allotted();
        const since = async () => (await allotted()).map((assets, index) => assets - before[index]!);
        await playMonth(MONTH);
        const usualFirst = await since();
        await playMonth(MONTH + 1);
        const usualBoth = await since();
        await start.restore();
        turn = await w.keeper();
        const token = await tokenOf(issuer);
        await invoice(MONTH);
        const pausedAt = Number((await w.leases.receivable(1, MONTH)).dueAt) - HOUR;
        await w.time.increaseTo(pausedAt);
        await token.setPaused(true);
        expect(await accepted(pay(MONTH))).to.equal(false);
        await keepAt(pausedAt + 7 * DAY);
        const first = await since();
        await token.setPaused(false);
        const lateFee = whole(await pay(MONTH));
        await playMonth(MONTH + 1);
        const both = await since();
        expect([usualFirst, first]).to.deep.equal([
          [208_214, 142_387],
          [48_966, 0],
        ]);
        expect([lateFee, both[0]! - usualBoth[0]!, both[1]! - usualBoth[1]!]).to.deep.equal([1_046, 1_261, -443]);
        expect((await w.leases.lease(1)).status.isInDefault).to.equal(false);
      });

      it("does not stop a blocklisted holder from claiming to another address or moving shares; only a freeze does", async () => {
        const [token, senior] = [await tokenOf(issuer), await classAt(0)];
        await token.setBlocklisted(w.alice, true);
        await playMonth(MONTH);
        await expect((await classAt(1)).connect(w.bob).claim(w.bob), "others are paid").to.emit(token, "Transfer");
        await w.gate.freeze(w.alice, true);
        expect(await accepted(senior.connect(w.alice).claim(w.stranger))).to.equal(false);
        await w.gate.freeze(w.alice, false);
        const [heldAssets, claimableAssets] = [
          await token.balanceOf(w.stranger),
          await senior.claimableAssets(w.alice),
        ];
        await senior.connect(w.alice).claim(w.stranger);
        expect(await token.balanceOf(w.stranger)).to.equal(heldAssets + claimableAssets);
        expect(await accepted(senior.connect(w.alice).transfer(w.bob, await senior.balanceOf(w.alice)))).to.equal(true);
      });
    });
  }

  it("lets a stranger's claimFor pay into a wallet that Tether blocklists and can empty, where Circle keeps the claim", async () => {
    const senior = (await classAt(0)).connect(w.stranger);
    const claimableAssets = await senior.claimableAssets(w.alice);
    await (await tokenOf("Circle")).setBlocklisted(w.alice, true);
    expect(await accepted(senior.claimFor(w.alice))).to.equal(false);
    const tether = await tokenOf("Tether");
    await playMonth(MONTH);
    expect(await senior.claimableAssets(w.alice), "the keeper claims for nobody").to.be.above(claimableAssets);
    await senior.claimFor(w.alice);
    await tether.destroyBalance(w.alice);
    expect([await senior.claimableAssets(w.alice), await tether.balanceOf(w.alice)]).to.deep.equal([0n, 0n]);
  });

  it("lets the keeper collect rent into a facility that Tether blocklists, whose dates run while no claim is paid", async () => {
    const [tether, senior] = [await tokenOf("Tether"), await classAt(0)];
    await tether.setBlocklisted(w.facility, true);
    const heldAssets = await tether.balanceOf(w.facility);
    await invoice(MONTH);
    await pay(MONTH);
    expect((await turn()).did).to.include.members(["collect", "distribute"]);
    expect(await tether.balanceOf(w.facility)).to.be.above(heldAssets);
    expect(await accepted(senior.connect(w.alice).claim(w.alice))).to.equal(false);
  });

  it("blocks rent with Tether's fee, so that the keeper declares the lessee's default, and claims arrive short", async () => {
    const [tether, senior] = [await tokenOf("Tether"), await classAt(0)];
    await invoice(MONTH);
    await tether.setFee(10, 20n * w.unit);
    await expect(pay(MONTH)).to.be.revertedWithCustomError(w.leases, "Settlement_WrongAmount");
    const [heldAssets, claimableAssets] = [await tether.balanceOf(w.alice), await senior.claimableAssets(w.alice)];
    await senior.connect(w.alice).claim(w.alice);
    expect(heldAssets + claimableAssets - (await tether.balanceOf(w.alice))).to.equal(20n * w.unit);
    const dueAt = Number((await w.leases.receivable(1, MONTH)).dueAt);
    const isInDefaultOn = async (day: number) => {
      await keepAt(dueAt + day * DAY);
      return (await w.leases.lease(1)).status.isInDefault;
    };
    expect([await isInDefaultOn(19), await isInDefaultOn(21)]).to.deep.equal([false, true]);
  });
});
