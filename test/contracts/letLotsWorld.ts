import { ZeroAddress, id } from "ethers";
import type { Ownership } from "../../server/protocol/deal.ts";
import { NO_CLAUSES } from "../../server/protocol/lease.ts";
import type { DealTermsStruct, Facility } from "../../types/facility/Facility.ts";
import { deployValuation, POINTS_BPS } from "./capitalValues.ts";
import { enforcementWorld, openLease } from "./enforcementWorld.ts";
import { NO_DEBT_TERMS, NO_TERMS, at, DAY, US, USD, withCallPrices } from "./facilityWorld.ts";
import { MODEL } from "./reports.ts";

// Facilities with many leased lots, for tests of what fits into a transaction.

const SLA = [
  { availabilityBps: 9_900, creditBps: 100 },
  { availabilityBps: 9_500, creditBps: 1_000 },
];
const EARLY = { raiseUntilAt: at("2027-01-10") };

/** Lots that carry a million together, each let for twenty years, and the real valuation. */
export async function letLots(lotCount: bigint, sla = SLA) {
  const w = await enforcementWorld();
  const { ethers, registry, leases, sponsor, networkHelpers } = w;
  const index = await ethers.deployContract("MockIndex");
  const authority = await w.manager.getAddress();
  const valuation = await deployValuation(ethers, { authority, registry, telemetry: w.meters, leases, index });
  await valuation.setCurve(id(MODEL), await networkHelpers.time.latest(), 400 * DAY, 0, POINTS_BPS);
  const costAssets = (1_250_000n * USD) / lotCount;
  const listings = [];
  for (let lotId = 3n; lotId < 3n + lotCount; lotId++) {
    await registry.connect(sponsor).registerLot(1, id(MODEL), 8, costAssets, at("2026-12-01"), id(String(lotId)));
    await registry.attest(lotId, 3, 2n ** 40n, id("report"));
    const exit = { ...NO_CLAUSES.exit, purchaseAssets: costAssets };
    const terms = { lotId, payee: sponsor.address, periodCount: 240, countries: [US], sla, exit };
    listings.push({ lotId, leaseId: await openLease(w, w.bob, terms) });
  }
  const draws = listings.map(({ lotId }) => ({ lotId, assets: (costAssets * 8n) / 10n }));
  const rates = { unbondingSec: DAY, lotBondBps: 500, oracleBondAssets: 1, proverBountyBps: 1000 };
  const telemetry = await ethers.deployContract("MockWindows", [3600, 3600]);
  const bonds = await ethers.deployContract("Bonds", [
    authority,
    { asset: w.asset, registry, telemetry, treasury: w.admin, ...rates },
  ]);
  await w.asset.connect(w.bob).approve(bonds, ethers.MaxUint256);
  for (const { lotId } of listings)
    await bonds.connect(w.bob).post(await bonds.lotBondId(lotId), costAssets / 20n + 1n);
  /** Draws on every lot, and runs the first date without rent. */
  const perform = async (facility: Facility) => {
    await w.subscribed(facility);
    await facility.startFunding();
    for (const { lotId, assets } of draws) {
      await registry.connect(sponsor).offerLien(lotId, facility);
      await facility.connect(sponsor).draw(lotId, assets);
    }
    await facility.connect(sponsor).startPerforming();
    await w.runDate(facility);
    await networkHelpers.time.increaseTo(at("2027-02-15"));
  };
  return { ...w, valued: { appraisal: await valuation.getAddress() }, bonds, listings, draws, perform };
}

type LetLots = Awaited<ReturnType<typeof letLots>>;

/** Creates a facility that lists lots with their leases, and has bonds and sixty dates. */
export function createListed(w: LetLots, ownership: Ownership, listings = w.listings) {
  const datesAt = Array.from({ length: 60 }, (_, month) => Date.UTC(2027, month + 1, 0) / 1000);
  const terms = { ...NO_TERMS, listings, datesAt, bonds: w.bonds };
  const isPurchase = ownership === "purchase";
  const callPricesWad = isPurchase ? datesAt.map(() => 10n ** 18n) : [];
  const settings = { ...withCallPrices(w.dealSettings, callPricesWad), ...EARLY, ...w.valued };
  return w.facilities.createWithOwnership(
    settings,
    terms,
    NO_DEBT_TERMS,
    isPurchase,
    isPurchase ? ZeroAddress : w.sponsor,
  );
}

/** A performing loan that lists all lots. The sponsor has bought all its shares. */
export async function listedLoan(w: LetLots): Promise<Facility> {
  await createListed(w, "loan");
  const created = (await w.facilities.queryFilter(w.facilities.filters.OwnershipSet())).at(-1);
  const facility = await w.ethers.getContractAt("Facility", created!.args.facility);
  await w.perform(facility);

  for (const [i, holder] of [w.alice, w.bob, w.carol].entries()) {
    const token = await w.ethers.getContractAt("ClassToken", await facility.classToken(i));
    await token.connect(holder).transfer(w.sponsor, await token.totalSupply());
  }
  return facility;
}

/** A performing facility with all lots, and a funded one with rules for lettings that can refinance it. */
export async function withSuccessor(w: LetLots, terms: Partial<DealTermsStruct>) {
  const facility = await w.created(EARLY);
  await w.perform(facility);
  // The price also has the residual class's principal, unless the facility holds that much.
  await w.asset.mint(facility, 200_000n * USD);
  await facility.sync();
  const value = { valueAssets: 0n, hardwareAssets: 0n, computedAt: at("2027-02-15"), maxAgeSec: DAY };
  await w.appraisal.setValue(facility, value);
  const later = { raiseUntilAt: at("2027-02-20"), firstPaymentAt: at("2027-03-31"), ...w.valued };
  const letting = { ...NO_TERMS.letting, minRentBps: 1 };
  const next = await w.subscribed(await w.createdWith({ letting, ...terms }, later));
  await next.startFunding();
  return { facility, next };
}
