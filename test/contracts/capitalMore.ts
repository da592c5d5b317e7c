import { id } from "ethers";
import { A, COMMISSIONED_AT, DAY, UNIT, type CapitalStage } from "./capitalStage.ts";
import { subscribeFor, type Settings } from "./facilityWorld.ts";
import { MODEL } from "./reports.ts";

// Further lots and facilities on the capital stage.

/** Registers and attests a lot like the second facility's. */
export async function addLot({ registry, sponsor }: CapitalStage, model = MODEL): Promise<bigint> {
  const lotId = (await registry.lotCount()) + 1n;
  await registry.connect(sponsor).registerLot(1, id(model), 8, 625_000n * UNIT, COMMISSIONED_AT, id(`lot ${lotId}`));
  await registry.attest(lotId, 3, 2n ** 40n, id("report"));
  return lotId;
}

/** The settings of the second facility, with a raise from now on and a first date in 28 days. */
export async function settingsOf({ facilities, networkHelpers }: CapitalStage, changed: Partial<Settings> = {}) {
  const { settings } = (await facilities.queryFilter(facilities.filters.FacilityCreated()))[1]!.args;
  const types = facilities.interface.getFunction("createWithOwnership").inputs[0]!;
  const plain = types.walk([...(settings as never as unknown[])], (_, value: unknown) => value) as unknown[];
  const now = await networkHelpers.time.latest();
  const own: Record<string, unknown> = {
    raiseUntilAt: now + DAY,
    firstPaymentAt: now - (now % DAY) + 28 * DAY,
    ...changed,
  };
  return plain.map((value, i) => own[types.components![i]!.name] ?? value) as never;
}

export type Changes = Partial<Settings> & { isPurchase?: boolean; datesAt?: number[] };

/** A facility like the second one, which performs with these lots. Dave holds all its shares. */
export async function addFacility(
  w: CapitalStage,
  lotIds: readonly bigint[],
  listings: { lotId: bigint; leaseId: bigint }[] = [],
  { isPurchase = false, datesAt = [], ...changed }: Changes = {},
) {
  const { ethers, facilities, registry, sponsor, dave } = w;
  const own = await settingsOf(w, changed);
  const letting = { minRentBps: 0, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 };
  const terms = { letting, listings, datesAt, bonds: ethers.ZeroAddress };
  const debtTerms = { floating: [], reserveBps: 0, reserveFloorAssets: 0, cutOffDayCount: 0 };
  const borrower = isPurchase ? ethers.ZeroAddress : listings.length === 0 ? dave : sponsor;
  await facilities.createWithOwnership(own, terms, debtTerms, isPurchase, borrower);
  const [created] = await facilities.queryFilter(facilities.filters.FacilityCreated(), "latest");
  const facility = await ethers.getContractAt("Facility", created!.args.facility);
  await w.asset.connect(dave).approve(facility, ethers.MaxUint256);
  await facility.connect(dave).subscribe(A, 400_000n * UNIT);
  await subscribeFor(w, facility, dave, 1, 100_000n * UNIT);
  await facility.startFunding();
  for (const lotId of lotIds) {
    await registry.connect(sponsor).offerLien(lotId, facility);
    await facility.connect(sponsor).draw(lotId, (500_000n * UNIT) / BigInt(lotIds.length));
  }
  await facility.connect(sponsor).startPerforming();
  return facility;
}
