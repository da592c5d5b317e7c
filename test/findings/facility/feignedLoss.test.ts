import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { seatAgent } from "../../contracts/agentSeat.ts";
import { TEMPLATE, dealWorld } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

// The money for a lost lot pays instalments. Half of a pool bought its operator two years without rent or enforcement.

const lotOf = (percent: number) => ({ ...TEMPLATE.lots[0], gpus: 2 * percent, cost: String(percent * 100_000) });

async function poolOf(...percents: number[]) {
  const w = await dealWorld({ ...TEMPLATE, lots: percents.map(lotOf) });
  const seat = await seatAgent(w, w.facility, w.carol);
  await w.punctual(0, 3);
  /** Feigns the loss of a lot, which the agent settles, and says what it cost. */
  const lose = async (lotId: number) => {
    const dayAt = Math.floor((await w.time.latest()) / DAY) * DAY;
    const meter = emptyMeter((await w.registry.lot(lotId)).gpuCount);
    for (let day = 0; day < 7; day++) await w.meters.record(lotId, (dayAt - day * DAY) / 3600 - 1, meter);
    await w.facility.declareCoverage(lotId, dayAt);
    const { dueAt, send } = await seat.schedule("releaseLost", lotId, MaxUint256);
    await w.until(dueAt);
    const [before, debt] = [await w.facility.principalAssets(), await w.facility.netDebtAssets()];
    await send();
    const price = (await w.facility.principalAssets()) - before;
    return price === debt ? "net debt" : price === (await w.valuation.bookAssets(lotId)) ? "book value" : price;
  };
  return { ...w, lose };
}

describe("Finding: a feigned loss of some lots postponed enforcement of the others", () => {
  it("lets a tenth of the pool go at its book value, however it is split, and no more", async () => {
    const { lose } = await poolOf(5, 5, 1, 89);
    const prices = [await lose(1), await lose(2), await lose(3), await lose(4)];
    expect(prices).to.deep.equal(["book value", "book value", "net debt", "book value"]);
  });

  it("takes the whole net debt for half of the pool", async () => {
    const { lose } = await poolOf(50, 50);
    expect(await lose(1)).to.equal("net debt");
  });
});
