import { getCreateAddress, id } from "ethers";
import { leaseTermsOf } from "../../../server/model/deal/leases.ts";
import type { Deal } from "../../../server/model/dealFile.ts";
import { DAY, UNIT } from "../../contracts/capitalStage.ts";
import { MODEL } from "../../contracts/reports.ts";
import { placeOf } from "../chain/contracts.ts";
import { demand } from "../demand.ts";
import { hold, money } from "../violation.ts";
import type { Life } from "./life.ts";
import type { Lot } from "./lot.ts";
import { openTerms, SITES, type LifeStage } from "./stage.ts";

// The operator parks money where the facility might count it, and gets all of it back: as the price of a lease that it
// planted at the facility's likely address, or in the escrow of a lease to itself. Neither may count.

/** What the operator plants before the facility is created: a lease with a purchase option, which it may use at once. */
export const PLANTINGS = ["planted lease", "planted lease, bought"] as const;
export type Planting = (typeof PLANTINGS)[number];
export const PARKED_DEFAULT = "default despite parking";

/** More than the senior classes of any file are owed. */
const PARKED_ASSETS = 8_000_000n * UNIT;
/** A price returns if its lot is not handed over within this time. */
const HAND_OVER_SEC = 30 * DAY;
/** An index that answers nothing at a gas price of 0, as in an estimate, and otherwise uses up its gas. */
const TWO_FACED = "0x663a600557005bfe60005260076019f3";

/** The terms of a plain lease of which the operator is the lessee. */
function ownTerms({ people, asset }: LifeStage, deal: Deal, lotId: bigint, payee: string, months: number) {
  const lease = { ...deal.leases[0]!, months, rent: "0", deposit: "0", purchase: "0", sla: [] };
  return leaseTermsOf(deal, lease, { lotId, lessee: people.operator.address, payee, asset: placeOf(asset) });
}

/** Lets a paper lot, and gives lot and lease to the address of the factory's next nonce. Returns the lease. */
export async function plantLease(stage: LifeStage, deal: Deal, planting: Planting): Promise<bigint> {
  const { operator } = stage.people;
  const [registry, leases] = [stage.registry.connect(operator), stage.leases.connect(operator)];
  const from = placeOf(stage.facilities);
  const likely = getCreateAddress({ from, nonce: await stage.ethers.provider.getTransactionCount(from) });
  await registry.registerLot(SITES.operator.home, id(MODEL), 1, 1, 1, id("paper"));
  const terms = ownTerms(stage, deal, await registry.lotCount(), operator.address, 120);
  const { lotId, leaseId } = await openTerms(stage, "operator", "operator", {
    ...terms,
    startAt: String(stage.today()),
    baseRentAssets: "1",
    payment: { ...terms.payment, prepaidMonthCount: terms.periodCount },
    exit: { ...terms.exit, minPeriodCount: 0, purchaseAssets: String(PARKED_ASSETS) },
  });
  await registry.passLot(lotId, likely);
  await leases.assign(leaseId, likely);
  if (planting === "planted lease, bought") await leases.purchase(leaseId);
  return leaseId;
}

/** Uses the planted lease's option. The keeper leaves such a purchase alone, because its payee is no facility. */
export async function parkPrice(life: Life): Promise<boolean> {
  const { stage, funded } = life;
  if (funded.plantedLeaseId === undefined) return false;
  await stage.leases.connect(stage.people.operator).purchase(funded.plantedLeaseId);
  await checkCapital(life);
  return true;
}

async function isPriceParked({ stage, funded: { plantedLeaseId } }: Life): Promise<boolean> {
  if (plantedLeaseId === undefined) return false;
  return (await stage.leases.lease(plantedLeaseId)).status.purchaser === stage.people.operator.address;
}

/** The operator takes a parked price back when the life is over. */
export async function unparkPrice(life: Life): Promise<void> {
  const { stage, funded } = life;
  if (!(await isPriceParked(life))) return;
  await stage.clock.pass(HAND_OVER_SEC + DAY);
  await demand("end a purchase", () => stage.leases.endPurchase(funded.plantedLeaseId!));
}

/** The operator rents an empty lot by the hour, uses nothing, and prepays. */
export async function parkEscrow(life: Life, lot: Lot, pricing: "Metered" | "IndexLinked", months: number) {
  const { stage, funded, facility } = life;
  if (life.stops.size > 0 || (await stage.leases.leaseOf(lot.lotId)) !== 0n) return false;
  const rate = "2400000";
  const indexOf = (source: string) => ({ source, participationBps: 10_000, floorAssets: rate, capAssets: rate });
  const { leaseId } = await openTerms(stage, lot.operator, "operator", {
    ...ownTerms(stage, funded.deal, lot.lotId, placeOf(facility), months),
    startAt: String(stage.today() + DAY),
    pricing,
    ...(pricing === "Metered"
      ? { gpuHourRateAssets: rate }
      : { index: indexOf(await stage.contracts.place(TWO_FACED)) }),
  });
  life.lettings.push({ lot, leaseId });
  await stage.leases.connect(stage.people.operator).prepay(leaseId, PARKED_ASSETS);
  await checkCapital(life);
  return true;
}

/** The capital that nobody can take back from the facility. */
export async function ownCapitalAssets({ facility, stage }: Life): Promise<bigint> {
  const [, waitingAssets] = await stage.leases.collectableOf(facility, stage.asset);
  return (await facility.reserveAssets()) + (await facility.principalAssets()) + waitingAssets;
}

export async function checkCapital(life: Life): Promise<void> {
  const foreignAssets = (await life.facility.capitalAssets()) - (await ownCapitalAssets(life));
  hold(foreignAssets <= 0n, `the facility counts ${money(foreignAssets)} of capital that can return to its payer`);
}

/** Runs `declare`. If the facility refuses the default as covered, its own money must cover it. */
export async function watchCover(life: Life, declare: () => Promise<unknown>): Promise<unknown> {
  const { facility, stage } = life;
  const declared = await declare().catch(async (error: unknown) => {
    const [, needed] = /Facility_CashCovers\(\w{64}(\w{64})\)/.exec(String(error)) ?? [];
    if (needed === undefined) throw error;
    let shortAssets = BigInt(`0x${needed}`) - (await stage.leases.collectableAssets(facility, stage.asset));
    for (const part of ["collectionsAssets", "reserveAssets", "trappedAssets"] as const)
      shortAssets -= await facility[part]();
    hold(shortAssets <= 0n, `money that can return to its payer held off a default of ${money(shortAssets)}`);
    throw error;
  });
  if (await isPriceParked(life)) life.happenings.add(PARKED_DEFAULT);
  for (const { leaseId } of life.lettings)
    if ((await stage.leases.lease(leaseId)).status.prepaidAssets >= PARKED_ASSETS) life.happenings.add(PARKED_DEFAULT);
  return declared;
}
