import { expect } from "chai";
import { send } from "../../../server/protocol/contracts.ts";
import { capitalFixture, type CapitalFixture } from "../../contracts/capitalFixture.ts";
import { DAY, UNIT } from "../../contracts/capitalStage.ts";

// A facility with the most lots (100) and the longest leases (240 months) must be appraisable in one transaction.
// Ethereum allows 2^24 gas (EIP-7825); 100 lots once needed more than that with leases of five years or longer.

const MOST_GAS = 2n ** 24n;

/** Extrapolates the gas for 100 lots from what a second lot adds to the first. */
async function gasOfHundred({ valuation, deal1, deal2 }: CapitalFixture): Promise<bigint> {
  const gasOf = async (facility: typeof deal1.facility, lotIds: bigint[]) =>
    (await send(valuation.appraise(facility, lotIds))).gasUsed;
  const [two, one] = [await gasOf(deal1.facility, [1n, 2n]), await gasOf(deal2.facility, [3n])];
  return one + 99n * (two - one);
}

describe("Findings: the gas of an appraisal", () => {
  for (const periodCount of [60, 240])
    it(`of 100 lots that are let for ${periodCount} months fits into a transaction`, async () => {
      const w = await capitalFixture();
      await w.rate(w.mallory.address);
      const exit = { minPeriodCount: BigInt(periodCount), noticeSec: 0n, renewalPeriodCount: 0n, renewalRentBps: 0n };
      for (const lotId of [1n, 2n, 3n])
        await w.openLease(lotId, w.mallory, {
          periodCount,
          baseRentAssets: 10_000n * UNIT,
          exit: { ...exit, terminationFeeAssets: 0n, purchaseAssets: 0n },
        });
      await w.appraise();
      expect(await gasOfHundred(w)).to.be.at.most(MOST_GAS);
    });

  it("of 100 lots whose lessees may buy, leave and prolong, and owe three months, fits into one too", async () => {
    const w = await capitalFixture();
    const { leases, mallory, networkHelpers } = w;
    await w.rate(mallory.address);
    const now = await networkHelpers.time.latest();
    const leaseIds: bigint[] = [];
    for (const lotId of [1n, 2n, 3n])
      leaseIds.push(
        await w.openLease(lotId, mallory, {
          startAt: now - (now % DAY),
          periodCount: 127,
          baseRentAssets: 10_000n * UNIT,
          sla: [{ availabilityBps: 9_900, creditBps: 100 }],
          exit: {
            minPeriodCount: 63n,
            noticeSec: 0n,
            renewalPeriodCount: 113n,
            renewalRentBps: 9_999n,
            terminationFeeAssets: UNIT,
            purchaseAssets: 900_000n * UNIT,
          },
        }),
      );
    for (const month of [0, 1, 2]) {
      await networkHelpers.time.increase(31 * DAY);
      for (const leaseId of leaseIds) await leases.settle(leaseId, month);
    }
    await w.fixYesterday(200);
    await w.appraise();
    expect(await gasOfHundred(w)).to.be.at.most(MOST_GAS);
  });
});
