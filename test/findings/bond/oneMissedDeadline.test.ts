import { expect } from "chai";
import { meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { Disputes__factory } from "../../../types/factories/bond/Disputes__factory.ts";
import { deployFaults, networkHelpers } from "../../contracts/faultsWorld.ts";
import { HOUR_SEC, Pen, hashOf, idle, later } from "../../contracts/reports.ts";

// What must hold (Disputes.sol): an operator that does not answer cannot lose its whole bond, and the sum that a lien
// holds cannot be taken out (docs/rules/telemetry.md §9). Each hour of the challenge window was once a fault of its
// own. So one missed deadline emptied the bond, half of it to whoever disputed: a stranger, or the operator itself.

const [STAKE, LOT_BOND, ANSWER_SEC, SLASHING_ROLE] = [5_000n, 50_000n, 10n * HOUR_SEC, 12n];

describe("Finding: one missed deadline cost an operator its whole bond", () => {
  it("leaves most of the bond after disputes that were open together and that nobody ruled on", async () => {
    const w = await networkHelpers.loadFixture(deployFaults);
    const { admin, registry, telemetry, bonds, coin, manager, oracles, operator, stranger } = w;
    const disputes = await new Disputes__factory(admin).deploy(manager, {
      asset: coin,
      registry,
      telemetry,
      bonds,
      bondAssets: STAKE,
      burnBps: 2_000n,
      answerSec: ANSWER_SEC,
      rulingSec: 20n * HOUR_SEC,
    });
    await manager.grantRole(SLASHING_ROLE, disputes, 0);
    const bondId = await bonds.lotBondId(1);
    await bonds.post(bondId, LOT_BOND);
    await registry.connect(operator).offerLien(1, admin);
    await registry.connect(admin).takeLien(1);
    await coin.mint(stranger, LOT_BOND);
    await coin.connect(stranger).approve(disputes, LOT_BOND);
    const pen = new Pen(telemetry, oracles, networkHelpers.time);
    const filed = [];
    for (let hour = 1n; hour <= 10n; hour++) filed.push(await pen.file([later(idle(1n), hour)]));

    for (const { epoch, filing } of filed) {
      await disputes
        .connect(stranger)
        .dispute(1, epoch, filing.reportHash, meterWordsOf(filing.meters), 0, filing.submittedAt, hashOf("nothing"))
        .catch(() => undefined); // further ones may be refused
    }
    await networkHelpers.time.increase(ANSWER_SEC);
    for (let disputeId = await disputes.disputeCount(); disputeId > 0n; disputeId--) await disputes.close(disputeId);
    const message = `left of the bond; the disputer gained ${await bonds.claimableAssets(stranger)}`;
    expect(await bonds.slashableAssets(bondId), message).to.be.at.least(LOT_BOND / 2n);
  });
});
