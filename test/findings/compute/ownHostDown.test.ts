import { expect } from "chai";
import { id } from "ethers";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { computeStage, hour } from "../../contracts/compute/stage.ts";
import { MODEL } from "../../contracts/reports.ts";

// A buyer whose own host is down can leave, although the lot's meter cannot tell its GPUs from the others. Once the buyer
// of one host in a lot of 1,000 GPUs got 0.8 % back. test/contracts/compute/proofs.test.ts has the hours that have begun.

describe("Finding: a buyer whose own host is down", () => {
  it("does not pay the seller for it", async () => {
    const s = await computeStage();
    const [lotId, gpuCount] = [3n, 1_000];
    await s.registry.connect(s.sponsor).registerLot(1, id(MODEL), gpuCount, 1, 1, id("a large lot"));
    await s.registry.attest(lotId, 3, 2n ** 40n, id("report"));
    const seriesId = await s.issue({ lotId, gpuCount });
    const rightId = await s.buy(s.alice, seriesId, 0, 48, 8);
    const paidAssets = (await s.market.statusOf(seriesId)).funds.escrowAssets;
    await s.reach(hour(-1));
    await s.market.connect(s.alice).allocate(rightId, 8, "ssh-ed25519 AAAA");

    // Her eight devices are down from the first second to the last. She complains after ten minutes.
    await s.reach(hour(0) + 600);
    await s.market.connect(s.alice).stop(1, true);
    for (const until of [0, 1, 24, 48])
      await s.meters.record(lotId, hour(until) / 3600 - 1, {
        ...emptyMeter(BigInt(gpuCount)),
        availableGpuSec: until * 3600 * (gpuCount - 8),
      });
    await s.reach(hour(48));
    await s.market.settle(seriesId, 2);

    expect(await s.income(), `the seller's income, of ${paidAssets} paid`).to.be.below(paidAssets / 10n);
  });
});
