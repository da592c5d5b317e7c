import { expect } from "chai";
import { meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { Disputes__factory } from "../../../types/factories/bond/Disputes__factory.ts";
import { deployFaults, networkHelpers } from "../faultsWorld.ts";
import { HOUR_SEC, Pen, hashOf, idle, later } from "../reports.ts";

const STAKE = 10_013n;
const SLASHING_ROLE = 12n;
const [DISPUTER_WON, OPERATOR_WON] = [3n, 4n];

/** A filing of lot 1, whose bond holds more than a disputer has to stake. Nobody has a lien on the lot. */
async function deployed() {
  const world = await networkHelpers.loadFixture(deployFaults);
  const { admin, registry, telemetry, bonds, coin, manager, oracles, stranger } = world;
  const disputes = await new Disputes__factory(admin).deploy(manager, {
    asset: coin,
    registry,
    telemetry,
    bonds,
    bondAssets: STAKE,
    burnBps: 2000n,
    answerSec: HOUR_SEC,
    rulingSec: HOUR_SEC,
  });
  await manager.grantRole(SLASHING_ROLE, disputes, 0);
  await bonds.post(await bonds.lotBondId(1), 50_000n);
  await coin.mint(stranger, 100_000n);
  await coin.connect(stranger).approve(disputes, 100_000n);
  const { epoch, filing } = await new Pen(telemetry, oracles, networkHelpers.time).file([later(idle(1n))]);
  const dispute = (meterWords = meterWordsOf(filing.meters), meterIndex = 0n) =>
    disputes
      .connect(stranger)
      .dispute(1n, epoch, filing.reportHash, meterWords, meterIndex, filing.submittedAt, hashOf("evidence"));
  return { ...world, disputes, dispute, filing };
}

describe("Disputes: rounding", () => {
  let world: Awaited<ReturnType<typeof deployed>>;

  beforeEach(async () => {
    world = await networkHelpers.loadFixture(deployed);
  });

  it("the winner's half and the burned part of an odd bond round down; the injured gets the rest", async () => {
    const { disputes, dispute, operator, stranger, treasury } = world;
    await dispute();
    await disputes.connect(operator).answer(1, hashOf("answer"));
    // Half is 5,006.5, a fifth 2,002.6.
    await expect(disputes.rule(1, false))
      .to.emit(disputes, "Decided")
      .withArgs(1, OPERATOR_WON, STAKE, operator.address, treasury.address, 2002n);
    const claims = [operator, treasury, stranger].map((who) => disputes.claimableAssets(who));
    expect(await Promise.all(claims)).to.deep.equal([5006n, 3005n, 0n]);
    expect(await disputes.burnedAssets()).to.equal(2002n);
  });

  it("without a ruling, the burned part of the disputer's bond is rounded down", async () => {
    const { disputes, dispute, operator, stranger } = world;
    await dispute();
    await disputes.connect(operator).answer(1, hashOf("answer"));
    await networkHelpers.time.increase(HOUR_SEC);
    await disputes.close(1); // a twentieth is 500.65
    expect(await disputes.burnedAssets()).to.equal(500n);
    expect(await disputes.claimableAssets(stranger)).to.equal(9513n);
  });

  it("reports as burned exactly what Bonds burns of an operator's odd bond", async () => {
    const { disputes, dispute, bonds, stranger, treasury } = world;
    await dispute();
    await networkHelpers.time.increase(HOUR_SEC);
    await expect(disputes.close(1))
      .to.emit(disputes, "Decided")
      .withArgs(1, DISPUTER_WON, STAKE, stranger.address, treasury.address, 2002n);
    expect(await bonds.burnedAssets()).to.equal(2002n);
  });

  it("a filing's last line counts only if it is whole", async () => {
    const { disputes, dispute, filing } = world;
    const words = meterWordsOf(filing.meters);
    await expect(dispute([...words, words[0]!], 1n))
      .to.be.revertedWithCustomError(disputes, "Disputes_NoLine")
      .withArgs(1, 1);
  });
});
