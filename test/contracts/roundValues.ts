import { id } from "ethers";
import { NO_CLAUSES } from "../../server/protocol/lease.ts";
import { addFacility, addLot, type Changes } from "./capitalMore.ts";
import { capitalStage, DAY, HOUR, UNIT, type CapitalStage } from "./capitalStage.ts";
import { EVIDENCE_BPS } from "./capitalValues.ts";
import { FEE, INTEREST, PRINCIPAL, RESIDUAL, trapping } from "./facilityWorld.ts";
import type { Terms } from "./leasesStage.ts";
import { MODEL } from "./reports.ts";

// Facilities on the real contracts whose values are round: nothing is discounted, and the hardware does not age. A lot
// cost 625,000, has a book value of 250,000 and counts 200,000 on exit. Its lease to Erin runs through 2027, at 25,000
// a month. The senior class is owed 400,000, and the payment dates are on the 28th.

export const usd = (whole: number): bigint => BigInt(whole) * UNIT;
export const RENT = usd(25_000);
/** The GPU time of 28 days that gives a working share of exactly 90 %. */
export const NINE_TENTHS_GPU_SEC = (8 * 28 * DAY * 95 * 90) / 10_000;

export async function roundStage() {
  const w = await capitalStage();
  await w.valuation.setDiscount(0, [0, 0, 0, 0, 0, 0, 0, 0]);
  await w.valuation.setHaircuts(EVIDENCE_BPS as never, [0, 0, 0, 0, 10_000]);
  await w.rate(w.erin.address);
  return w;
}

interface Deal extends Changes {
  /** The changes to the lease of each lot. */
  lettings?: Partial<Terms>[];
  lists?: "leases" | "lots" | "nothing";
}

export async function roundFacility(
  w: CapitalStage,
  { lettings = [{}], lists = "leases", fees = [], ...changes }: Deal = {},
) {
  const { valuation, leases, meters, erin } = w;
  const { time } = w.networkHelpers;
  const lets = [];
  for (const changed of lettings) {
    const lotId = await addLot(w);
    const exit = { ...NO_CLAUSES.exit, minPeriodCount: BigInt(changed.periodCount ?? 12) };
    lets.push({ lotId, leaseId: await w.openLease(lotId, erin, { baseRentAssets: RENT, exit, ...changed }) });
  }
  const lotIds = lets.map(({ lotId }) => lotId);
  const listings = { leases: lets, lots: lotIds.map((lotId) => ({ lotId, leaseId: 0n })), nothing: [] }[lists];
  const steps = [
    ...fees.map((_, subjectIndex) => ({ kind: FEE, subjectIndex })),
    { kind: INTEREST, subjectIndex: 0 },
    { kind: PRINCIPAL, subjectIndex: 0 },
    { kind: RESIDUAL, subjectIndex: 1 },
  ];
  const waterfall = { fees, performingSteps: trapping(steps), amortisationSteps: steps, enforcementSteps: steps };
  const facility = await addFacility(w, lotIds, listings, { ...waterfall, ...changes });
  await valuation.setCurve(id(MODEL), await time.latest(), 400 * DAY, 0, [4_000]);
  const lotValue = await w.ethers.getContractAt("LotValue", await valuation.lotValue());
  const { lotId, leaseId } = lets[0]!;
  return {
    ...w,
    time,
    facility,
    lotValue,
    lets,
    lotId,
    leaseId,
    worth: () => lotValue.appraise(facility, w.asset, lotIds),
    appraise: async () => {
      await w.report();
      await valuation.appraise(facility, lotIds);
    },
    /** Invoices a month of the first lease as soon as it is over, and returns the due time. */
    invoice: async (month: number) => {
      const { untilAt } = await leases.periodAt(leaseId, month);
      if ((await time.latest()) < untilAt) await time.increaseTo(untilAt);
      await leases.settle(leaseId, month);
      return (await leases.receivable(leaseId, month)).dueAt;
    },
    pay: (month: number, assets = RENT) => leases.connect(erin).pay(leaseId, month, assets),
    /** Observes the first lot at today's midnight. */
    observe: async (availableGpuSec: number) => {
      const dayAt = Math.floor((await time.latest()) / DAY) * DAY;
      await meters.setFirstEpoch(lotId, 1);
      await meters.setAvailable(lotId, dayAt / HOUR - 1, availableGpuSec);
      await valuation.observe(lotId, dayAt);
    },
  };
}

export type RoundFacility = Awaited<ReturnType<typeof roundFacility>>;
