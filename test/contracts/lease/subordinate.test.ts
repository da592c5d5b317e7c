import { expect } from "chai";
import {
  at,
  BASE,
  ENDS,
  ethers,
  FULL_CLAUSES,
  leasedStage,
  ledger,
  LOT_ID,
  networkHelpers,
  stage,
  whole,
  withFactory,
} from "../leasesStage.ts";

const { time } = networkHelpers;
const { exit, payment } = FULL_CLAUSES;
const CLAUSES = {
  periodCount: 6,
  exit: { ...exit, minPeriodCount: 0n },
  payment: { ...payment, prepaidMonthCount: 6n },
};

const leased = async (changed = {}) => withFactory(await leasedStage({ ...CLAUSES, ...changed }));

describe("Leases: a sale in enforcement", () => {
  describe("setFactory", () => {
    it("takes a contract, once, from the deployer, also after the links", async () => {
      const { leases, lots, operator, stranger } = await stage();
      const refused = (sent: Promise<unknown>, reason: string) =>
        expect(sent).to.be.revertedWithCustomError(leases, reason);
      await refused(leases.connect(stranger).setFactory(lots), "Lease_NotLinker").withArgs(stranger);
      await refused(leases.setFactory(stranger), "Lease_NoFactory").withArgs(stranger);
      await leases.link(ethers.ZeroAddress, ethers.ZeroAddress, ethers.ZeroAddress);
      await expect(leases.setFactory(lots)).to.emit(leases, "FactorySet").withArgs(lots);
      expect(await leases.factory()).to.equal(lots);
      await refused(leases.setFactory(lots), "Lease_NotLinker").withArgs(operator);
    });
  });

  describe("endSubordinate and foreclose", () => {
    it("are only for a facility of the factory that holds the lien", async () => {
      const world = await leasedStage();
      const { leases, lots, payee, stranger } = world;
      const refusesBoth = async (caller: typeof payee) => {
        const own = leases.connect(caller);
        for (const send of [() => own.endSubordinate(1), () => own.foreclose(LOT_ID)])
          await expect(send()).to.be.revertedWithCustomError(leases, "Lease_NotCreditor").withArgs(LOT_ID, caller);
      };
      await refusesBoth(payee);
      await withFactory(world);
      await expect(leases.connect(payee).foreclose(LOT_ID)).to.emit(leases, "Foreclosed").withArgs(LOT_ID, payee);
      expect(await leases.foreclosureCount(LOT_ID)).to.equal(1);
      await lots.connect(stranger).takeLien(LOT_ID);
      for (const caller of [payee, stranger]) await refusesBoth(caller);
    });
  });

  describe("endSubordinate", () => {
    it("ends the lease within 30 days without a fee, and the deposit and unused rent return", async () => {
      const world = await leased();
      const { leases, payee, record } = world;
      const endAt = at("2030-03-16");
      await time.setNextBlockTimestamp(at("2030-02-14") + 3_599);
      await expect(leases.connect(payee).endSubordinate(1)).to.emit(leases, "SubordinateEnded").withArgs(1, endAt, 2);
      await record(endAt, whole(endAt));
      await time.increaseTo(endAt);
      for (const periodIndex of [0, 1]) await leases.settle(1, periodIndex);
      await leases.refund(1);
      const rentAssets = BASE + (BASE * 16n) / 31n;
      expect(await ledger(world)).to.include({ owed: 0n, collectable: rentAssets, refundable: 7n * BASE - rentAssets });
      expect(await leases.leaseOf(LOT_ID)).to.equal(0);
    });

    it("frees the lot at once if the lease would begin later", async () => {
      const { leases, payee } = await leased({ startAt: at("2030-06-01") });
      await leases.connect(payee).endSubordinate(1);
      expect(await leases.leaseOf(LOT_ID)).to.equal(0);
      await expect(leases.refund(1)).to.emit(leases, "Refunded");
    });

    it("prolongs no lease that ends sooner, and takes its options", async () => {
      const { leases, payee, lessee } = await leased({ periodCount: 1, payment });
      await time.increaseTo(ENDS[0]);
      await expect(leases.connect(payee).endSubordinate(1)).to.emit(leases, "SubordinateEnded").withArgs(1, 0, 1);
      const own = leases.connect(lessee);
      for (const send of [() => own.renew(1), () => own.purchase(1)])
        await expect(send()).to.be.revertedWithCustomError(leases, "Lease_NoOption");
    });

    it("refuses a lease whose lessee has bought the lot", async () => {
      const { leases, payee, lessee } = await leased();
      await time.increaseTo(ENDS[0]);
      await leases.connect(lessee).purchase(1);
      await expect(leases.connect(payee).endSubordinate(1)).to.be.revertedWithCustomError(leases, "Lease_Bought");
    });
  });

  describe("assign", () => {
    it("asks the operator of a lot only if it is a facility", async () => {
      const { leases, lots, payee, factory, addLot } = await leased();
      const refuser = "0x00000000000000000000000000000000000a11ce";
      await networkHelpers.setCode(refuser, "0x60045ffd"); // reverts with four bytes
      await addLot(LOT_ID, await ethers.getContractAt([], refuser));
      await lots.releaseLien(LOT_ID);
      await leases.connect(payee).assign.staticCall(1, refuser);
      await factory.add(refuser);
      await expect(leases.connect(payee).assign(1, refuser)).to.revert(ethers);
    });

    /** Gives the lien to a contract with this code. */
    async function heldBy(code: string) {
      const world = await withFactory(await leasedStage({ periodCount: 1 }));
      const holder = await ethers.getImpersonatedSigner("0x00000000000000000000000000000000000a11ce");
      await networkHelpers.setBalance(holder.address, 10n ** 18n);
      await world.lots.connect(world.payee).releaseLien(LOT_ID);
      await world.lots.connect(holder).takeLien(LOT_ID);
      await networkHelpers.setCode(holder.address, code);
      return { ...world, holder, assign: () => world.leases.connect(world.payee).assign.staticCall(1, holder) };
    }

    it("asks a lien holder about the lease's terms, and not only about its lot and token", async () => {
      // Accepts the short question, and reverts with four bytes at the long one.
      const { assign } = await heldBy("0x36604410600857005b60045ffd");
      await expect(assign()).to.revert(ethers);
    });

    it("gives a lease that has ended to any lien holder but a facility", async () => {
      const { leases, factory, holder, assign } = await heldBy("0x00");
      await time.increaseTo(ENDS[1]);
      await leases.settle(1, 0);
      expect(await leases.leaseOf(LOT_ID)).to.equal(0n);
      await assign();
      await factory.add(holder);
      await expect(assign()).to.be.revertedWithCustomError(leases, "Lease_Ended").withArgs(1);
    });
  });
});
