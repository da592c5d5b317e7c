import { expect } from "chai";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { seatAgent } from "../../contracts/agentSeat.ts";
import { COVERAGE, DAY } from "../../contracts/facilityWorld.ts";
import { TEMPLATE, accepted, dealWorld } from "../../contracts/dealFileWorld.ts";

// A lot that has burnt and was paid for must be able to leave. The money takes its place as collateral.

describe("Finding: a small lot that burnt, insured in full, put the whole deal into early amortisation", () => {
  it("lets the lot go for the insurer's money", async () => {
    const small = { ...TEMPLATE.lots[0], gpus: 8, cost: "312,500" };
    const w = await dealWorld({ ...TEMPLATE, lots: [TEMPLATE.lots[0], small] });
    const { facility } = w;
    /** Records two weeks in which no GPU of the small lot reported, and returns the last midnight. */
    const silence = async () => {
      const dayAt = Math.floor((await w.time.latest()) / DAY - 1) * DAY;
      for (let day = 0; day < 15; day++) await w.meters.record(2, (dayAt - day * DAY) / 3600 - 1, emptyMeter(8n));
      return dayAt;
    };
    await w.punctual(0, 6);
    await facility.declareCoverage(2, await silence());
    const seat = await seatAgent(w, facility, w.carol);
    await seat.call("releaseLost", 2, 312_500n * w.unit);
    const bookValue = w.whole(await w.valuation.bookAssets(2));
    await w.punctual(6, 11);
    await silence();
    await accepted(facility.declareAmortisation(COVERAGE, 2));
    expect({
      state: await w.state(),
      isPledged: await facility.isPledged(2),
      collateral: w.whole(await facility.principalAssets()),
    }).to.deep.equal({ state: "Performing", isPledged: false, collateral: bookValue });
  });
});
