import { expect } from "chai";
import { MaxUint256, ZeroAddress } from "ethers";
import type { Ownership } from "../../server/protocol/deal.ts";
import { enforcementWorld, openLease, settle } from "./enforcementWorld.ts";
import { NO_TERMS, at, DAY, NO_DEBT_TERMS, USD, withCallPrices } from "./facilityWorld.ts";
import type { Terms } from "./leasesStage.ts";

// The deal of enforcementWorld.ts as a loan or a purchase. The sponsor operates both lots. Lot 1 is listed with a lease
// of two months to Bob, and lot 2 without one. A purchase must list one, so there it has a lease of one month.

export const CALL_AT = at("2027-02-10");

export async function ownedWorld(ownership: Ownership, lease: Partial<Terms> = {}) {
  const base = await enforcementWorld({ minCoverageBps: 9_000 });
  const { ethers, facilities, registry, appraisal, asset, sponsor, alice, bob, carol } = base;
  const { time } = base.networkHelpers;
  await base.admit(sponsor.address);
  const leaseId = await openLease(base, bob, { payee: sponsor.address, periodCount: 2, ...lease });
  const second = { lotId: 2n, payee: sponsor.address, periodCount: 1 };
  const secondId = ownership === "purchase" ? await openLease(base, bob, second) : 0n;
  const listings = [
    { lotId: 1n, leaseId },
    { lotId: 2n, leaseId: secondId },
  ];
  const settings = { ...base.dealSettings, raiseUntilAt: at("2027-01-10") };
  const holderOf = (kind: Ownership) => [alice, bob, kind === "loan" ? sponsor : carol];

  /** Creates a facility that is open for subscription. */
  const raising = async (kind: Ownership, changed: Partial<typeof settings> = {}, listed = listings) => {
    const terms = { ...NO_TERMS, listings: listed };
    const tabled = withCallPrices(settings, kind === "purchase" ? [1n] : []);
    const borrower = kind === "loan" ? sponsor.address : ZeroAddress;
    const args = [{ ...tabled, ...changed }, terms, NO_DEBT_TERMS, kind === "purchase", borrower] as const;
    const made = await ethers.getContractAt("Facility", await facilities.createWithOwnership.staticCall(...args));
    await facilities.createWithOwnership(...args);
    for (const account of [sponsor, alice, bob, carol]) await asset.connect(account).approve(made, MaxUint256);
    return made;
  };
  const funding = async (kind: Ownership, changed: Partial<typeof settings> = {}, listed = listings) => {
    const made = await raising(kind, changed, listed);
    for (const [i, holder] of holderOf(kind).entries())
      await made.connect(holder).subscribe(i, settings.classes[i]!.terms.targetAssets);
    await made.startFunding();
    return made;
  };
  const facility = await funding(ownership);
  const own = facility.connect(sponsor);
  const draws = [
    { lotId: 1n, assets: 600_000n * USD },
    { lotId: 2n, assets: 400_000n * USD },
  ];
  for (const { lotId, assets } of draws) {
    await registry.connect(sponsor).offerLien(lotId, facility);
    await own.draw(lotId, assets);
  }
  await own.startPerforming();
  const tokens = await Promise.all(
    [0, 1, 2].map(async (i) => ethers.getContractAt("ClassToken", await facility.classToken(i))),
  );

  return {
    ...base,
    unlisted: base.facility,
    facility,
    own,
    tokens,
    holders: holderOf(ownership),
    time,
    leaseId,
    listings,
    draws,
    raising,
    funding,
    refuses: (call: Promise<unknown>, name: string) =>
      expect(call).to.be.revertedWithCustomError(facility, `Facility_${name}`),
    gift: async (whole: bigint) => {
      await asset.mint(facility, whole * USD);
      await facility.sync();
    },
    /** Invoices both months of the listed lease, which ends it. */
    endLease: async () => {
      for (const month of [0n, 1n]) await settle(base, leaseId, month);
    },
    /** Invoices the only month of the lease that a purchase lists for lot 2, which ends it. */
    endSecondLease: () => settle(base, secondId, 0n),
    /** Runs the first date without rent, and waits until its missed interest is a default. */
    miss: async () => {
      await base.runDate(facility);
      await time.increaseTo(CALL_AT);
    },
    /** Opens a breach of a lot's coverage. */
    darken: async (lotId: number, of = facility) => {
      const dayAt = Math.floor((await time.latest()) / DAY) * DAY;
      await appraisal.setCoverage(lotId, dayAt, 0);
      await of.declareCoverage(lotId, dayAt);
    },
    value: async (whole: bigint) => {
      const computedAt = await time.latest();
      await appraisal.setValue(facility, { valueAssets: 0, hardwareAssets: whole * USD, computedAt, maxAgeSec: DAY });
    },
  };
}

export type OwnedWorld = Awaited<ReturnType<typeof ownedWorld>>;
