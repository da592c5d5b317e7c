import { id, Wallet } from "ethers";
import { NO_CLAUSES } from "../../server/protocol/lease.ts";
import { addFacility, addLot } from "./capitalMore.ts";
import { A, capitalStage, DAY, UNIT } from "./capitalStage.ts";
import type { RentStep } from "./leasesStage.ts";

const MODEL_COUNT = 10;

/** A facility in enforcement whose appraisal costs the most: each lot has its own rated lessee, debts and auction. */
export async function dearestWorld(lotCount: number, steps?: RentStep[]) {
  const w = await capitalStage();
  const { registry, valuation, leases } = w;
  const { time } = w.networkHelpers;
  const now = await time.latest();
  const todayAt = now - (now % DAY);
  const points = Array.from({ length: 32 }, (_, year) => 10_000 - 301 * year);
  const lotIds: bigint[] = [];
  for (let i = 0; i < lotCount; ++i) {
    const model = `model ${i % MODEL_COUNT}`;
    if (i < MODEL_COUNT) {
      await registry.addModel(model, 700);
      await w.fix(todayAt - DAY, [200, 200, 200], model);
      await valuation.setCurve(id(model), now, 400 * DAY, todayAt - DAY, points);
    }
    lotIds.push(await addLot(w, model));
  }
  // A lease with steps is opened first, and then listed.
  const early = steps === undefined ? await addFacility(w, lotIds) : undefined;
  const leaseIds: bigint[] = [];
  for (const lotId of lotIds) {
    const lessee = new Wallet(id(`lessee ${lotId}`));
    await w.rate(lessee.address);
    // Twenty years, in which the lessee may leave, buy and prolong. The counts have many binary digits.
    const exit = { minPeriodCount: 6n, noticeSec: 0n, renewalPeriodCount: 113n, renewalRentBps: 9_999n };
    leaseIds.push(
      await w.openLease(
        lotId,
        lessee,
        {
          payee: (await early?.getAddress()) ?? w.sponsor.address,
          startAt: todayAt,
          periodCount: 127,
          baseRentAssets: 10_000n * UNIT,
          payment: { ...NO_CLAUSES.payment, dueSec: BigInt(30 * DAY) },
          sla: [{ availabilityBps: 9_900, creditBps: 100 }],
          exit: { ...exit, terminationFeeAssets: UNIT, purchaseAssets: 900_000n * UNIT },
        },
        steps,
      ),
    );
  }
  const listings = lotIds.map((lotId, i) => ({ lotId, leaseId: leaseIds[i]! }));
  const facility = early ?? (await addFacility(w, lotIds, listings));
  await time.increase(92 * DAY);
  for (const leaseId of leaseIds) for (const month of [0, 1, 2]) await leases.settle(leaseId, month);
  await facility.distribute();
  await time.increase(25 * DAY);
  await facility.declareInterestDefault(A);

  const appraise = async () => {
    for (const lotId of lotIds) await facility.startAuction(lotId);
    const { gasUsed } = (await (await valuation.appraise(facility, lotIds, { gasLimit: 2 ** 24 })).wait())!;
    const { owedAssets, contractedAssets } = await valuation.appraisal(facility);
    return { gasUsed, isCounted: owedAssets > 0n && contractedAssets > 0n };
  };
  return { ...w, appraise };
}
