import { expect } from "chai";
import { id } from "ethers";
import { DAY } from "../../contracts/capitalStage.ts";
import { performing, shipped } from "../../contracts/deployedCapital.ts";

// A new curve is public for two days before it counts, and a new rating for one, while the vault pays after an hour.

type World = Awaited<ReturnType<typeof performing>>;

/** The guardian suspends fills, and an office with a delay schedules a call. Carol reads it and leaves. */
async function leaveBefore(w: World, data: string, delaySec: number) {
  const office = w.signers[19]!;
  await w.deposit(1_000_000n * w.one);
  await w.buy(0, 950_000n * w.one);
  await w.manager.getFunction("grantRole")(0, office, delaySec);
  await w.vault.suspend();
  await w.manager.connect(office).getFunction("schedule")(w.valuation, data, 0);
  await w.leave();
  await w.time.increase(delaySec);
  await office.sendTransaction({ to: w.valuation, data });
  await w.wait(3 * DAY - delaySec);
  await w.vault.fulfil();
  expect(await w.worthOf(w.bob))
    .to.be.closeTo(await w.worthOf(w.carol), 1n)
    .and.below(950_000n);
}

describe("Findings: a fall of a value that its office must announce", () => {
  it("pays no redeemer par while a curve that is 40 % lower waits", async () => {
    const w = await performing(shipped("crusoe-2023"), 0);
    const { model, residualBps } = w.deal.lots[0]!;
    const lower = residualBps.map((bps) => Math.floor(bps * 0.6));
    const data = w.valuation.interface.encodeFunctionData("setCurve", [
      id(model),
      await w.time.latest(),
      400 * DAY,
      0,
      lower,
    ]);
    await leaveBefore(w, data, 2 * DAY);
  });

  it("pays no redeemer par while the end of a rating waits", async () => {
    const w = await performing(shipped("xai-2026-balloon"), 30);
    const none = { asOfAt: await w.time.latest(), maxAgeSec: 0, lesseeBucket: 7 };
    await leaveBefore(w, w.valuation.interface.encodeFunctionData("rate", [w.lessees[0]!.address, none]), DAY);
  });
});
