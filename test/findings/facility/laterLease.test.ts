import { expect } from "chai";
import { MaxUint256, id } from "ethers";
import { later } from "../../../server/model/dealTerms.ts";
import { countryBytes } from "../../../server/protocol/leaseTerms.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { COUNTRY, DAY } from "../../contracts/facilityWorld.ts";
import { show } from "../capital/lendingWorld.ts";
import { letAgainWorld } from "./agentWorld.ts";

// The factory checks only the leases that a purchase lists. A later lease can have credits, and keeps no lot from its
// sale. Amounts are thousands. SHOW=1 prints them.

describe("Stated risks of a purchase whose lot was let again", function () {
  this.timeout(900_000);

  it("lets the operator buy the lot and end the lease after a breach on paper, unless the agent holds the price", async () => {
    const w = await letAgainWorld();
    const honest = await w.trying(() => w.pass(900, 30).then(w.end));
    await w.own.registerSite(countryBytes("CA"), id("abroad"));
    await w.own.moveLot(1, 3);
    await w.facility.declareCountry(1);
    while ((await w.facility.claimAssets(0)) > 0n) {
      await w.pass(30);
      await accepted(w.facility.declareAmortisation(COUNTRY, 1));
    }
    await accepted(w.facility.startAuction(1));
    const heldPrice = await w.trying(async () => {
      await w.agent.offer(MaxUint256);
      await w.time.increase(30 * DAY);
      return w.thousands(await w.price());
    });
    await w.time.increase(30 * DAY);
    const sold = { day: await w.day(), price: w.thousands(await w.price()) };
    await w.facility.connect(w.operator).buy(1, MaxUint256);
    const staged = await w.pass(60, 30).then(w.end);
    show("a staged breach", { honest, sold, staged, heldPrice });
    expect(staged.lacks).to.equal(0);
    expect(honest.profit - staged.profit).to.be.within(500, heldPrice - sold.price);
  });

  it("costs the equity the later lease's credits if the GPUs are 94.9 % available, without any default", async () => {
    const w = await letAgainWorld({ sla: [{ availabilityBps: 9_500, creditBps: 2_500 }] });
    const lifeAt = (availableBps: bigint) =>
      w.trying(async () => {
        for (let month = 8; month <= 36; month++) {
          const endAt = later(w.startAt, month);
          const availableGpuSec = (256n * BigInt(endAt - w.startAt) * availableBps) / 10_000n;
          await w.meters.record(1, endAt / 3600 - 1, { ...emptyMeter(256n), availableGpuSec });
          await w.until(endAt + 5 * DAY);
          if (month > 8) await w.leases.settle(2, month - 9);
          await w.keep();
        }
        expect(await w.state()).not.to.equal("Enforcement");
        return await w.end();
      });
    const [sound, staged] = [await lifeAt(10_000n), await lifeAt(9_490n)];
    show("credits", { sound, staged });
    expect(staged.lacks).to.equal(0);
    // The operator's fee is a part of the rent, so it bears some of the credits.
    const credits = (28 * 448.512) / 4;
    expect(sound.profit - staged.profit).to.be.within(0.75 * credits, credits);
  });
});
