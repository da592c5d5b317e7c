import { expect } from "chai";
import { deviceLeavesOf, statementCall } from "../../../server/audit/faults.ts";
import { Stage, leafCall } from "../../contracts/faultsStage.ts";
import { hourOf, signed } from "../../contracts/faultsWorld.ts";

// Honest oracles must never be slashed. An oracle that is new or saw a rollback knows only 72 hours of readings, so if
// a counter fell over a longer silence, only the node is at fault.

describe("Finding: an operator framed honest oracles by a counter that fell over a silence they cannot know of", () => {
  const at = new Stage();

  it("is no proof where more than 72 epochs lie between the two readings", async () => {
    const first = await at.liars.file([at.reading()]);
    for (let epoch = 0; epoch < 73; epoch++) await at.liars.file([]);
    const { epoch } = at.liars.pen;
    const devices = [0, 3].map((index) => hourOf(index, { energyStartMJ: 0n, energyEndMJ: 1n }));
    const second = await at.liars.file([signed(at.world, epoch, devices, { sequenceIndex: 1n })]);
    const [before, after] = [first, second].map(({ report, readings }) => deviceLeavesOf(report.epoch, readings));
    const proof = [
      ...([at.config, statementCall(second), leafCall(after![1]!, after)] as const),
      ...([statementCall(first).report, first.submittedAt, leafCall(before![1]!, before)] as const),
      at.world.prover.address,
    ] as const;
    const bonds = await at.bonds();
    await at.world.faults.proveFallenCounter(...proof).catch(() => undefined);
    expect(await at.bonds()).to.deep.equal(bonds);
    expect(await at.world.telemetry.haltedFromEpoch()).to.equal(0n);
  }).timeout(120_000);
});
