import { expect } from "chai";
import { ZeroAddress, getCreateAddress } from "ethers";
import { Facilities__factory } from "../../../types/factories/facility/Facilities__factory.ts";
import { LOT_1, LOT_2, R, enforcementWorld, openLease, type EnforcementWorld } from "../enforcementWorld.ts";
import { at, DAY, NO_DEBT_TERMS, NO_TERMS, USD, withCallPrices } from "../facilityWorld.ts";
import type { Terms } from "../leasesStage.ts";
import { setUpOnce } from "../setUpOnce.ts";

const LATER = { raiseUntilAt: at("2027-01-10") };

describe("Facilities: the creation of a loan or a purchase", () => {
  let w: EnforcementWorld;
  const renewed = setUpOnce(enforcementWorld);
  beforeEach(async () => (w = await renewed()));

  const list = async (lotId: bigint, changed: Partial<Terms> = {}) => ({
    lotId,
    leaseId: await openLease(w, w.bob, { lotId, payee: w.sponsor.address, ...changed }),
  });

  it("has one function, which refuses a stranger", async () => {
    const names = Facilities__factory.abi.flatMap((one) => (one.type === "function" ? [one.name] : []));
    expect(names.filter((name) => name.startsWith("create"))).to.deep.equal(["createWithOwnership"]);
    const settings = { ...w.dealSettings, ...LATER };
    await expect(w.facilities.connect(w.mallory).createWithOwnership(settings, NO_TERMS, NO_DEBT_TERMS, false, w.carol))
      .to.be.revertedWithCustomError(w.facilities, "AccessManagedUnauthorized")
      .withArgs(w.mallory);
  });

  it("gives the facility all its terms, and publishes them", async () => {
    const { facilities } = w;
    const letting = { minRentBps: 1, minPurchaseBps: 2, maxMonthCount: 36, maxUnpaidSec: 4 };
    const listing = await list(LOT_2);
    const datesAt = [at("2027-01-31"), at("2027-03-01")];
    const terms = { letting, listings: [listing], datesAt, bonds: w.mallory.address };
    const debtTerms = { floating: [], reserveBps: 5, reserveFloorAssets: 6, cutOffDayCount: 7 };
    const settings = { ...w.settings, ...LATER, leases: w.leases, registry: w.registry };
    const args = [settings, terms, debtTerms, false, w.sponsor] as const;
    const facility = await w.ethers.getContractAt("Facility", await facilities.createWithOwnership.staticCall(...args));
    const created = await facilities.createWithOwnership(...args);

    await expect(created).to.emit(facilities, "LettingRuled").withArgs(facility, Object.values(letting));
    await expect(created).to.emit(facilities, "BondsRequired").withArgs(facility, w.mallory);
    await expect(created).to.emit(facilities, "DatesSet").withArgs(facility, datesAt);
    await expect(created).to.emit(facilities, "DebtTermsSet").withArgs(facility, Object.values(debtTerms));
    await expect(created).to.emit(facilities, "OwnershipSet").withArgs(facility, false, w.sponsor);
    const links = ["authority", "asset", "sponsor", "borrower", "leases", "registry", "bonds"] as const;
    const linked = [w.manager, w.asset, w.sponsor, w.sponsor, w.leases, w.registry, w.mallory];
    for (const [i, name] of links.entries()) expect(await facility[name](), name).to.equal(linked[i]);
    expect(await facility.isPurchase()).to.equal(false);
    expect([...(await facility.lettingRules())]).to.deep.equal(Object.values(letting));
    expect([...(await facility.debtTerms())].slice(1)).to.deep.equal([5, 6, 7]);
    expect([await facility.listedCount(), await facility.missingLotCount()]).to.deep.equal([1n, 1n]);
    expect(await facility.listedLeaseOf(LOT_2)).to.equal(listing.leaseId);
    expect([await facility.paymentAt(0), await facility.paymentAt(1)]).to.deep.equal(datesAt);
    expect(await facility.reserveTargetAssets()).to.equal(10_000n * USD);
    expect((await facility.covenants()).covenantCureSec).to.equal(30 * DAY);
  });

  it("lets nobody initialise the facility again, or its implementation at all", async () => {
    const implementation = await w.ethers.getContractAt("Facility", await w.facilities.facilityImplementation());
    const factory = await w.ethers.getImpersonatedSigner(await w.facilities.getAddress());
    await w.networkHelpers.setBalance(factory.address, 10n ** 18n);
    const links = {
      authority: w.mallory,
      borrower: w.mallory,
      currencies: ZeroAddress,
      referenceRates: ZeroAddress,
      classTokens: [],
    };
    for (const target of [w.facility, implementation])
      for (const caller of [w.mallory, factory])
        await expect(
          target.connect(caller).initialize(w.settings, NO_TERMS, NO_DEBT_TERMS, links),
        ).to.be.revertedWithCustomError(w.facility, "InvalidInitialization");
  });

  it("avoids an address to which a lease was assigned", async () => {
    const from = await w.facilities.getAddress();
    const planned = getCreateAddress({ from, nonce: await w.ethers.provider.getTransactionCount(from) });
    const start = await w.networkHelpers.takeSnapshot();
    expect(await w.created(LATER)).to.equal(planned);
    await start.restore();
    const { leaseId } = await list(LOT_1);
    await w.registry.connect(w.sponsor).passLot(LOT_1, planned);
    await w.leases.connect(w.sponsor).assign(leaseId, planned);
    await w.facilities.createWithOwnership({ ...w.dealSettings, ...LATER }, NO_TERMS, NO_DEBT_TERMS, false, w.carol);
    const [created] = await w.facilities.queryFilter(w.facilities.filters.FacilityCreated(), "latest");
    expect(await w.facilities.isFacility(created!.args.facility)).to.equal(true);
    expect(await w.ethers.provider.getCode(planned)).to.equal("0x");
  });

  describe("a purchase", () => {
    type Listings = { lotId: bigint; leaseId: bigint }[];
    const purchase = (listings: Listings, callableAt = 0, pricesWad: bigint[] = []) =>
      w.facilities.createWithOwnership(
        { ...withCallPrices(w.dealSettings, pricesWad), ...LATER, callableAt },
        { ...NO_TERMS, listings },
        NO_DEBT_TERMS,
        true,
        ZeroAddress,
      );

    const UNFIT: Record<string, Partial<Terms> | undefined> = {
      "no lease": undefined,
      "credits for a service level": { sla: [{ availabilityBps: 9_900, creditBps: 1 }] },
      "credits by an efficiency clause": {
        efficiency: { metric: 1n, targetUnits: 1n, sharedBps: 1n, maxBps: 1n, kWhRateAssets: 1n },
      },
    };
    for (const [what, changed] of Object.entries(UNFIT))
      for (const unfitId of [LOT_1, LOT_2])
        it(`is refused if lot ${unfitId} has ${what}, unlike a loan`, async () => {
          const listings: Listings = [];
          for (const lotId of [LOT_1, LOT_2]) {
            if (lotId !== unfitId) listings.push(await list(lotId));
            else listings.push(changed === undefined ? { lotId, leaseId: 0n } : await list(lotId, changed));
          }
          const index = Number(unfitId) - 1;
          await expect(purchase(listings))
            .to.be.revertedWithCustomError(w.facilities, "Facilities_BadListing")
            .withArgs(index, unfitId, listings[index]!.leaseId);
          await w.createdWith({ listings }, LATER);
        });

    it("needs a table of call prices if it can be called, unlike a loan", async () => {
      const listings = [await list(LOT_1), await list(LOT_2)];
      await expect(purchase(listings)).to.emit(w.facilities, "OwnershipSet").withArgs(Boolean, true, ZeroAddress);
      await expect(purchase(listings, 1))
        .to.be.revertedWithCustomError(w.facilities, "Facilities_BadClass")
        .withArgs(R);
      await purchase(listings, 1, [1n]);
      await w.createdWith({ listings }, { ...LATER, callableAt: 1 });
    });
  });
});
