import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { proposeCallPrices } from "../../../server/model/call/callPrices.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { olderBuilder } from "../../worlds/older.ts";
import { PURCHASE } from "./coreWorld.ts";
import { keeperWorld, type KeeperWorld } from "./keeperWorld.ts";

const CALLABLE = { callableMonth: 1 };
const TABLED = { ...CALLABLE, callPricesBps: proposeCallPrices(parseDeal("deal", PURCHASE).content) };

/** The telemetry keeps the end of its newest report in the top 64 bits of this slot. */
const REPORTED_SLOT = 260;

/** No oracle runs, and an appraisal is only as new as the newest report. */
async function markReported({ ethers, connection, addresses, time }: KeeperWorld): Promise<void> {
  const word = BigInt.asUintN(192, BigInt(await ethers.provider.getStorage(addresses.telemetry, REPORTED_SLOT)));
  const nowAt = BigInt(await time.latest());
  await connection.networkHelpers.setStorageAt(addresses.telemetry, REPORTED_SLOT, word | (nowAt << 192n));
}

/** What the template's equity gains, in thousands, if its sponsor calls after one punctual rent. */
async function profitOfAnEarlyCall(w: KeeperWorld): Promise<number> {
  const { leases } = w;
  await w.perform();
  const { facility } = w;
  await w.reach(33);
  await leases.settle(1, 0);
  await leases.connect(w.lessee).pay(1, 0, (await leases.receivable(1, 0)).assets);
  await w.reach(40);
  await facility.distribute();
  await markReported(w);
  await (await w.ethers.getContractAt("Valuation", w.addresses.valuation)).appraise(facility, [1]);
  await facility.connect(w.operator).payOff(MaxUint256);
  await facility.close();
  const paidAssets = await facility.unclaimedAssets(await facility.classToken(1));
  return Math.round(Number((paidAssets - (await facility.classAt(1)).raisedAssets) / w.unit) / 1_000);
}

describe("Finding: up to 0.9.0, no deal could keep a call from taking the equity's profit", function () {
  this.timeout(600_000);

  it("refuses a table of call prices", async () => {
    const w = await keeperWorld(undefined, TABLED, undefined, olderBuilder);
    const factory = await w.ethers.getContractAt("Facilities", w.addresses.facilities);
    await expect(w.create()).to.be.revertedWithCustomError(factory, "Facilities_BadClass");
  });

  it("leaves the equity a tenth of what the proposed table gives it", async () => {
    const older = await profitOfAnEarlyCall(await keeperWorld(undefined, CALLABLE, undefined, olderBuilder));
    const tabled = await profitOfAnEarlyCall(await keeperWorld(undefined, TABLED));
    expect({ older, tabled }).to.deep.equal({ older: 280, tabled: 2_865 });
  });
});
