import { expect } from "chai";
import { MaxUint256, id } from "ethers";
import { later } from "../../../server/model/dealTerms.ts";
import { countryBytes } from "../../../server/protocol/leaseTerms.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { seatAgent } from "../../contracts/agentSeat.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { COUNTRY, DAY } from "../../contracts/facilityWorld.ts";
import { PURCHASE, keptWorld } from "./coreWorld.ts";

// `deal --check` calls a deal not exposed to a high known issue only where the move fails. These are those moves.

const LOAN = { ...PURCHASE, ownership: "loan" };
const HOURLY = { lessee: "My lessee", pricing: "metered", rentPerGpuHour: "2.40" };
const hourly = (file: object) => ({ ...file, lots: [{ ...PURCHASE.lots[0]!, lease: HOURLY }] });
const withClass = (terms: object) => ({ ...PURCHASE, classes: [{ ...PURCHASE.classes[0], ...terms }] });

type World = Awaited<ReturnType<typeof keptWorld>>;

/** Records the meter at the start of a month, with all GPUs at work or none. */
function recordMonth(w: World, month: number, isUp = true) {
  const gpuSec = isUp ? 256n * BigInt(later(w.startAt, month) - w.startAt) : 0n;
  const meter = { ...emptyMeter(256n), availableGpuSec: gpuSec, allocatedGpuSec: gpuSec };
  return w.meters.record(1, later(w.startAt, month) / 3600 - 1, meter);
}

/** A move abroad on paper starts early amortisation, in which punctual rent repays the senior tranche. */
async function repayEarly(w: World): Promise<void> {
  await w.own.registerSite(countryBytes("CA"), id("abroad"));
  await w.own.moveLot(1, 3);
  await w.facility.declareCountry(1);
  await recordMonth(w, 0);
  for (let month = 0; (await w.facility.claimAssets(0)) > 0n; month++) {
    await w.until(later(w.startAt, month + 1) + 5 * DAY);
    await recordMonth(w, month + 1);
    await w.leases.settle(1, month);
    await w.pay(month);
    await w.facility.distribute();
    await accepted(w.facility.declareAmortisation(COUNTRY, 1));
  }
}

describe("Set-ups on which the move of a known issue fails", function () {
  this.timeout(900_000);

  for (const [rent, file] of Object.entries({ fixed: LOAN, hourly: hourly(LOAN) }))
    it(`repays a loan on one lot in full after a feigned casualty that the agent settles, with ${rent} rent`, async () => {
      const w = await keptWorld(file);
      await w.until(w.startAt + 20 * DAY);
      await w.goDark();
      await (await seatAgent(w, w.facility, w.operator)).call("releaseLost", 1, MaxUint256);
      await w.until(later(w.startAt, 1) + 16 * DAY);
      await w.facility.distribute();
      expect(await w.facility.claimAssets(0)).to.equal(0n);
      expect(await w.paidTo(0)).to.be.above(6_500_000);
    });

  for (const [name, file] of [
    ["a purchase with a listed lease", PURCHASE],
    ["a loan with hourly rent", hourly(LOAN)],
  ] as const)
    it(`sells no leased lot after a breach on paper: ${name}`, async () => {
      const w = await keptWorld(file);
      await repayEarly(w);
      expect(await w.leases.leaseOf(1)).to.equal(1n);
      await expect(w.facility.startAuction(1)).to.be.revertedWithCustomError(w.facility, "Facility_LotLeased");
    });

  for (const amortisation of ["level", "sequential", "balloon"])
    it(`offers the only lot of a deal once its rent has stopped, with ${amortisation} principal`, async () => {
      const w = await keptWorld(withClass({ amortisation }));
      await w.untilEnforced(10);
      await accepted(w.facility.startAuction(1));
      expect(await w.facility.auctionPriceAssets(1)).to.be.above(0n);
      expect(await w.time.latest()).to.be.below(w.startAt + 270 * DAY);
    });

  it("invoices a listed lease without credits in full, although its lot was down all month", async () => {
    const w = await keptWorld(PURCHASE);
    await w.until(later(w.startAt, 1) + DAY);
    for (const month of [0, 1]) await recordMonth(w, month, false);
    await w.leases.settle(1, 0);
    expect(w.whole((await w.leases.receivable(1, 0)).assets)).to.equal(448_512);
  });

  it("pays a prepaid listed rent to the facility through seven months without meters", async () => {
    const w = await keptWorld(PURCHASE);
    await w.leases.connect(w.lessee).prepay(1, 8_000_000n * w.unit);
    await recordMonth(w, 0);
    await w.meters.setFiledUntil(w.startAt);
    for (let month = 0; month < 7; month++) {
      await w.until(later(w.startAt, month + 1) + 5 * DAY);
      await w.leases.settle(1, month);
      await w.keep();
    }
    const [paidAssets] = await w.leases.revenueAssets(w.facility, w.asset);
    expect([await w.state(), w.whole(paidAssets)]).to.deep.equal(["Performing", 7 * 448_512]);
  });

  it("refuses the payoff of a purchase that has no call date", async () => {
    const w = await keptWorld(PURCHASE);
    await w.punctual(0, 12);
    await w.appraise();
    await expect(w.facility.connect(w.operator).payOff(MaxUint256)).to.be.revertedWithCustomError(
      w.facility,
      "Facility_NotCallable",
    );
  });

  it("pays a called loan's lenders in full, and leaves its equity with the borrower", async () => {
    const w = await keptWorld({ ...LOAN, callableMonth: 1 });
    await w.punctual(0, 2);
    await w.facility.connect(w.operator).payOff(MaxUint256);
    const equity = await w.ethers.getContractAt("ClassToken", await w.facility.classToken(1));
    expect(await equity.balanceOf(w.operator)).to.equal(await equity.totalSupply());
    expect(await w.facility.claimAssets(0)).to.equal(0n);
    expect(await w.paidTo(0)).to.be.above(6_500_000);
  });
});
