import { expect } from "chai";
import { TypedDataEncoder } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { LOT_1, enforcementWorld, openLease, settle, signTerms, type EnforcementWorld } from "../enforcementWorld.ts";
import { at } from "../facilityWorld.ts";
import { TERMS_TYPES } from "../leasesStage.ts";
import { setUpOnce } from "../setUpOnce.ts";

// A lessee buys a lot from an operator or a wallet. The money and the lot must change hands together or not at all.

const DAY = 86_400;

describe("Leases: the price of a lot that waits for its hand-over", () => {
  let w: EnforcementWorld;
  let price: bigint;

  const renewed = setUpOnce(enforcementWorld);
  beforeEach(async () => {
    w = await renewed();
    price = 600_000n * w.unit;
  });

  const letTo = async (payee: string) =>
    openLease(w, w.alice, { payee, exit: { ...NO_CLAUSES.exit, purchaseAssets: price } });
  const buy = async (leaseId: bigint) => {
    await w.networkHelpers.time.increase(DAY);
    return w.leases.connect(w.alice).purchase(leaseId);
  };
  const collectable = (who: string) => w.leases.collectableAssets(who, w.asset);
  /** A signer for a contract that holds the lien on the first lot. */
  const lienOf = async (address: string) => {
    await w.networkHelpers.impersonateAccount(address);
    await w.networkHelpers.setBalance(address, 10n ** 18n);
    const signer = await w.ethers.getSigner(address);
    await w.registry.connect(w.sponsor).offerLien(LOT_1, address);
    await w.registry.connect(signer).takeLien(LOT_1);
    return signer;
  };

  it("goes back 30 days later where the operator kept the lot, and the lot can be let again", async () => {
    const leaseId = await letTo(w.sponsor.address);
    const bought = await buy(leaseId);
    const untilAt = (await w.networkHelpers.time.latest()) + 30 * DAY;
    await expect(bought).to.emit(w.leases, "PriceHeld").withArgs(leaseId, w.sponsor, price, untilAt);
    expect(await w.leases.soldAssets(w.sponsor, w.asset)).to.equal(price);
    expect(await w.leases.heldAssets(w.sponsor, w.asset)).to.equal(price);
    await settle(w, leaseId, 0n);
    await w.networkHelpers.time.setNextBlockTimestamp(untilAt - 1);
    await expect(w.leases.endPurchase(leaseId))
      .to.be.revertedWithCustomError(w.leases, "Lease_HandOverOpen")
      .withArgs(leaseId, untilAt);
    await w.networkHelpers.time.setNextBlockTimestamp(untilAt);
    await expect(w.leases.connect(w.mallory).endPurchase(leaseId))
      .to.emit(w.leases, "PurchaseUndone")
      .withArgs(leaseId, w.alice.address)
      .and.to.emit(w.leases, "PriceFreed")
      .withArgs(leaseId, w.alice, price);
    expect(await w.leases.soldAssets(w.sponsor, w.asset)).to.equal(0n);
    expect([await collectable(w.alice.address), await collectable(w.sponsor.address)]).to.deep.equal([price, 0n]);
    await expect(w.leases.connect(w.alice).collect(w.asset)).to.changeTokenBalance(w.ethers, w.asset, w.alice, price);
    expect(await w.leases.heldAssets(w.sponsor, w.asset)).to.equal(0n);
    await expect(w.leases.endPurchase(leaseId)).to.be.revertedWithCustomError(w.leases, "Lease_NotBought");
    await openLease(w, w.bob, { payee: w.sponsor.address });
  });

  it("goes back where the operator passed the lot to somebody else", async () => {
    const leaseId = await letTo(w.sponsor.address);
    await buy(leaseId);
    await w.registry.connect(w.sponsor).passLot(LOT_1, w.mallory);
    await expect(w.leases.connect(w.sponsor).handOver(leaseId)).to.be.revertedWithCustomError(
      w.leases,
      "Lease_NotHandedOver",
    );
    await w.networkHelpers.time.increase(30 * DAY);
    await w.leases.endPurchase(leaseId);
    expect(await collectable(w.alice.address)).to.equal(price);
  });

  it("goes to the payee after 30 days if the lessee has the lot, even without a confirmation", async () => {
    const leaseId = await letTo(w.sponsor.address);
    await buy(leaseId);
    await w.registry.connect(w.sponsor).passLot(LOT_1, w.alice);
    await w.networkHelpers.time.increase(30 * DAY);
    await w.leases.connect(w.mallory).endPurchase(leaseId);
    expect([await collectable(w.alice.address), await collectable(w.sponsor.address)]).to.deep.equal([0n, price]);
  });

  it("goes to the payee together with the lot if that passes through the leases; the lessee cannot pass it on before", async () => {
    const leaseId = await letTo(w.sponsor.address);
    await buy(leaseId);
    await w.registry.connect(w.sponsor).passLot(LOT_1, w.leases);
    await expect(w.leases.connect(w.sponsor).handOver(leaseId))
      .to.emit(w.leases, "PriceFreed")
      .withArgs(leaseId, w.sponsor, price)
      .and.to.emit(w.leases, "HandedOver")
      .withArgs(leaseId, w.alice);
    expect((await w.registry.lot(LOT_1)).operator).to.equal(w.alice.address);
    expect(await collectable(w.sponsor.address)).to.equal(price);
  });

  it("waits for a wallet that holds the lien too, which need not know what a least price is", async () => {
    const wallet = await w.ethers.deployContract("MockWallet");
    const address = await wallet.getAddress();
    const signer = await lienOf(address);
    const leaseId = await letTo(address);
    await buy(leaseId);
    expect(await collectable(address)).to.equal(0n);
    await w.registry.connect(signer).passLot(LOT_1, w.alice);
    await w.leases.connect(signer).handOver(leaseId);
    expect(await collectable(address)).to.equal(price);
  });

  it("waits if, after the lessee signed, the operator gave the lien to a contract that only claims to have a least price", async () => {
    const leaseId = await letTo(w.sponsor.address);
    const accomplice = await (await w.ethers.deployContract("MockActor")).getAddress();
    const signer = await lienOf(accomplice);
    await w.leases.connect(signer).takeRent(leaseId);
    await buy(leaseId);
    expect([await w.leases.payeeOf(leaseId), await collectable(accomplice)]).to.deep.equal([accomplice, 0n]);
    await settle(w, leaseId, 0n);
    await w.networkHelpers.time.increase(30 * DAY);
    await w.leases.endPurchase(leaseId);
    expect(await collectable(w.alice.address)).to.equal(price);
  });

  it("goes back from a contract with the lien a year after an unsettled lease's end, and only if it could be asked", async () => {
    const leaseId = await letTo(w.sponsor.address);
    const holder = await (await w.ethers.deployContract("MockActor")).getAddress();
    await w.leases.connect(await lienOf(holder)).takeRent(leaseId);
    await buy(leaseId);
    const yearAt = Number((await w.leases.lease(leaseId)).status.endAt) + 365 * DAY;
    await w.networkHelpers.time.setNextBlockTimestamp(yearAt - 1);
    await expect(w.leases.endPurchase(leaseId)).to.be.revertedWithCustomError(w.leases, "Lease_NotEnded");
    await w.networkHelpers.time.setNextBlockTimestamp(yearAt);
    // The caller must leave twice the 2,000,000 gas that the holder gets for the hand-over.
    await expect(w.leases.endPurchase.staticCall(leaseId, { gasLimit: 4_000_000, blockTag: "pending" }))
      .to.be.revertedWithCustomError(w.leases, "Lease_NoAnswer")
      .withArgs(holder);
    await w.leases.endPurchase(leaseId);
    expect(await collectable(w.alice.address)).to.equal(price);
  });

  it("cannot be paid once a facility that did not list the lease has taken it over", async () => {
    const leaseId = await letTo(w.sponsor.address);
    await w.perform();
    await expect(buy(leaseId)).to.be.revertedWithCustomError(w.leases, "Lease_PriceTooLow");
  });

  it("is paid at once to a facility that listed the lease", async () => {
    const leaseId = await letTo(w.sponsor.address);
    const listings = [{ lotId: LOT_1, leaseId }];
    const facility = await w.subscribed(await w.createdWith({ listings }, { raiseUntilAt: at("2027-01-10") }));
    await facility.startFunding();
    await w.registry.connect(w.sponsor).offerLien(LOT_1, facility);
    await facility.connect(w.sponsor).draw(LOT_1, price);
    await expect(await buy(leaseId)).not.to.emit(w.leases, "PriceHeld");
    expect(await w.leases.collectableOf(facility, w.asset)).to.deep.equal([0n, price]);
  });
});

describe("Leases: terms that a lessee withdraws", () => {
  it("can no longer open a lease; only the lessee can withdraw them, and not once a lease is open", async () => {
    const w = await enforcementWorld();
    const { leases, alice, sponsor, mallory } = w;
    const payee = sponsor.address;
    const { terms, signature } = await signTerms(w, alice, { payee });
    await expect(leases.connect(mallory).withdrawTerms(terms)).to.be.revertedWithCustomError(leases, "Lease_NotLessee");
    const withdrawn = leases.connect(alice).withdrawTerms(terms);
    await expect(withdrawn)
      .to.emit(leases, "TermsWithdrawn")
      .withArgs(TypedDataEncoder.hashStruct("Terms", TERMS_TYPES, terms), alice);
    for (const call of [
      () => leases.connect(sponsor).open(terms, signature),
      () => leases.connect(alice).withdrawTerms(terms),
    ])
      await expect(call()).to.be.revertedWithCustomError(leases, "Lease_TermsWithdrawn");
    const other = await signTerms(w, alice, { payee, periodCount: 3 });
    await leases.connect(sponsor).open(other.terms, other.signature);
    await expect(leases.connect(alice).withdrawTerms(other.terms))
      .to.be.revertedWithCustomError(leases, "Lease_TermsUsed")
      .withArgs(1);
  });
});
