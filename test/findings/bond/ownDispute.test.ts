import { expect } from "chai";
import { meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { Disputes__factory } from "../../../types/factories/bond/Disputes__factory.ts";
import { deployFaults, networkHelpers } from "../../contracts/faultsWorld.ts";
import { HOUR_SEC, Pen, hashOf, idle, later } from "../../contracts/reports.ts";

// The sum that a lien holds cannot be taken out of the bond (docs/rules/telemetry.md §9). An operator could once have a
// friend dispute its lot, stay silent, and get half of each loss, until the bond was empty.

const SLASHING_ROLE = 12n;

describe("Finding: an operator took a held bond out by losing disputes to a friend", () => {
  it("leaves the creditor the whole required sum, in the bond or as its claim", async () => {
    const w = await networkHelpers.loadFixture(deployFaults);
    const { admin: creditor, registry, telemetry, bonds, coin, manager, oracles, operator, stranger: friend } = w;
    const requiredAssets = await bonds.requiredLotAssets(1);
    const stakeAssets = requiredAssets / 4n;
    const disputes = await new Disputes__factory(creditor).deploy(manager, {
      asset: coin,
      registry,
      telemetry,
      bonds,
      bondAssets: stakeAssets,
      burnBps: 2_000n,
      answerSec: HOUR_SEC,
      rulingSec: HOUR_SEC,
    });
    await manager.grantRole(SLASHING_ROLE, disputes, 0);
    const bondId = await bonds.lotBondId(1);
    await bonds.post(bondId, requiredAssets);
    await registry.connect(operator).offerLien(1, creditor);
    await registry.connect(creditor).takeLien(1);
    await coin.mint(friend, requiredAssets);
    await coin.connect(friend).approve(disputes, requiredAssets);

    const pen = new Pen(telemetry, oracles, networkHelpers.time);
    for (let round = 1n; round <= 3n; round++) {
      const { epoch, filing } = await pen.file([later(idle(1n), round)]);
      await disputes
        .connect(friend)
        .dispute(1, epoch, filing.reportHash, meterWordsOf(filing.meters), 0, filing.submittedAt, hashOf("nothing"));
      await networkHelpers.time.increase(HOUR_SEC);
      await disputes.close(round);
    }
    expect(await bonds.claimableAssets(friend)).to.equal(0n);
    expect(await bonds.claimableAssets(creditor)).to.equal(3n * stakeAssets);
    expect(await bonds.slashableAssets(bondId)).to.equal(stakeAssets);
  });
});
