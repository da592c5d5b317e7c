import { expect } from "chai";
import { BrowserProvider, ZeroAddress } from "ethers";
import { hashesOf } from "../../../server/actions/disputes.ts";
import { hashFiling, meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { Disputes__factory } from "../../../types/factories/bond/Disputes__factory.ts";
import { giveFalsePortal, LIES, YOUNG_COUNT } from "../../server/falsePortal.ts";
import { deployFaults, ethers, networkHelpers } from "../faultsWorld.ts";
import { CHALLENGE_SEC, HOUR_SEC, Pen, hashOf, idle, later } from "../reports.ts";

const STAKE = 10_000n;
const BURN_BPS = 2_000n;
const ANSWER_SEC = 10n * HOUR_SEC;
const RULING_SEC = 20n * HOUR_SEC;
/** What the lien holds of the lot's bond. */
const HELD = 5n * 10n ** 10n;
const LOT_BOND = HELD + 50_000n;
const SLASHING_ROLE = 12n;
const ARBITER_ROLE = 13n;
const [OPEN, ANSWERED, DISPUTER_WON, OPERATOR_WON, UNDECIDED] = [1n, 2n, 3n, 4n, 5n];

async function deployed() {
  // Load this as a fixture: the tests of faults share its snapshot, whatever the time is by then.
  const world = await networkHelpers.loadFixture(deployFaults);
  const { admin, registry, telemetry, bonds, coin, manager, oracles, operator, stranger } = world;
  const [arbiter, injured] = (await ethers.getSigners()).slice(6);
  const settings = {
    asset: coin,
    registry,
    telemetry,
    bonds,
    bondAssets: STAKE,
    burnBps: BURN_BPS,
    answerSec: ANSWER_SEC,
    rulingSec: RULING_SEC,
  };
  const disputes = await new Disputes__factory(admin).deploy(manager, settings);
  await manager.grantRole(SLASHING_ROLE, disputes, 0);
  await manager.setTargetFunctionRole(disputes, [disputes.interface.getFunction("rule").selector], ARBITER_ROLE);
  await manager.grantRole(ARBITER_ROLE, arbiter!, 0);
  const lotBond = await bonds.lotBondId(1);
  await bonds.post(lotBond, LOT_BOND);
  for (const account of [stranger, operator]) {
    await coin.mint(account, 100_000n);
    await coin.connect(account).approve(disputes, 100_000n);
  }
  await registry.connect(operator).offerLien(1, injured!);
  await registry.connect(injured).takeLien(1);
  const pen = new Pen(telemetry, oracles, networkHelpers.time);
  const { epoch, filing } = await pen.file([later(idle(1n))]);
  const next = await pen.file([later(idle(1n), 2n)]);
  return { ...world, disputes, settings, arbiter: arbiter!, injured: injured!, lotBond, epoch, filing, next };
}

describe("Disputes", () => {
  let world: Awaited<ReturnType<typeof deployed>>;

  beforeEach(async () => {
    world = await networkHelpers.loadFixture(deployed);
  });

  type Change = Partial<{ epoch: bigint; submittedAt: bigint; lotId: bigint; meterIndex: bigint }>;
  const dispute = (by = world.stranger, change: Change = {}) => {
    const { reportHash, meters, submittedAt } = world.filing;
    const told = { epoch: world.epoch, submittedAt, lotId: 1n, meterIndex: 0n, ...change };
    const words = meterWordsOf(meters);
    return world.disputes
      .connect(by)
      .dispute(told.lotId, told.epoch, reportHash, words, told.meterIndex, told.submittedAt, hashOf("evidence"));
  };
  const disputeNext = () => {
    const { reportHash, meters, submittedAt } = world.next.filing;
    return world.disputes
      .connect(world.stranger)
      .dispute(1, world.next.epoch, reportHash, meterWordsOf(meters), 0, submittedAt, hashOf("evidence"));
  };
  const answer = (by = world.operator) => world.disputes.connect(by).answer(1, hashOf("answer"));
  const rule = (disputerWins: boolean) => world.disputes.connect(world.arbiter).rule(1, disputerWins);

  it("have the same hashes whatever a portal hides or invents, also after a ruling", async () => {
    const request = ({ method, params }: { method: string; params?: unknown[] }) =>
      ethers.provider.send(method, params);
    const provider = new BrowserProvider({ request }, undefined, { cacheTimeout: -1 });
    const chain = { provider, deployment: { startBlock: 0 }, contracts: { disputes: world.disputes } } as never;
    for (const step of [dispute, answer, () => rule(true)]) {
      await step();
      await networkHelpers.mine(YOUNG_COUNT);
      const hashes = { evidenceHash: hashOf("evidence"), answerHash: step === dispute ? null : hashOf("answer") };
      const honest = giveFalsePortal(provider, (logs) => logs);
      expect(await hashesOf(chain, 1n)).to.deep.equal(hashes);
      expect(honest).to.deep.equal({ askedCount: 1, unusedCount: 0 });
      for (const [name, lie] of Object.entries(LIES)) {
        giveFalsePortal(provider, lie);
        expect(await hashesOf(chain, 1n), name).to.deep.equal(hashes);
      }
    }
  });
  const loseByRuling = async (disputeId: number) => {
    await world.disputes.connect(world.operator).answer(disputeId, hashOf("answer"));
    await world.disputes.connect(world.arbiter).rule(disputeId, true);
  };
  const stateOf = async () => (await world.disputes.disputes(1)).state;
  const bondLeft = async () => (await world.bonds.bonds(world.lotBond)).assets;
  const slashOutside = async (assets: bigint) => {
    const { manager, admin, bonds, lotBond } = world;
    await manager.grantRole(SLASHING_ROLE, admin, 0);
    await bonds.slash(lotBond, hashOf("another fault"), assets, admin, admin, 0, 0);
  };
  /** What each side can claim from Disputes and from Bonds. Every unit that Disputes holds must belong to somebody. */
  const claims = async () => {
    const { disputes, bonds, coin, stranger, operator, injured, treasury } = world;
    const people = [stranger, operator, injured, treasury];
    const of = async (contract: { claimableAssets(who: typeof stranger): Promise<bigint> }) =>
      await Promise.all(people.map((who) => contract.claimableAssets(who)));
    const [here, there] = [await of(disputes), await of(bonds)];
    const held = here.reduce((sum, assets) => sum + assets, 0n) + (await disputes.burnedAssets());
    const isOver = (await stateOf()) > ANSWERED;
    expect(await coin.balanceOf(disputes)).to.equal(await disputes.ledgerAssets());
    expect(await disputes.ledgerAssets()).to.equal(held + (isOver ? 0n : STAKE));
    return { here, there };
  };

  it("takes the disputer's bond, and emits the opponent, the subject and the deadline", async () => {
    const at = BigInt(await networkHelpers.time.latest()) + 1n;
    await networkHelpers.time.setNextBlockTimestamp(at);
    await expect(dispute())
      .to.emit(world.disputes, "Disputed")
      .withArgs(1, 1, world.epoch, world.stranger, world.operator, hashOf("evidence"), at + ANSWER_SEC);
    expect(await world.coin.balanceOf(world.stranger)).to.equal(90_000n);
    expect(await stateOf()).to.equal(OPEN);
    expect(await claims()).to.deep.equal({ here: [0n, 0n, 0n, 0n], there: [0n, 0n, 0n, 0n] });
  });

  it("refuses a filing that is not on the chain, and an epoch from the second in which it is Final", async () => {
    for (const change of [{ epoch: world.epoch + 1n }, { submittedAt: world.filing.submittedAt - 1n }]) {
      await expect(dispute(world.stranger, change)).to.be.revertedWithCustomError(world.disputes, "Disputes_NotFiled");
    }
    expect(await world.telemetry.commitments(world.epoch)).to.equal(hashFiling(world.filing));
    const finalAt = world.filing.submittedAt + CHALLENGE_SEC;
    await networkHelpers.time.setNextBlockTimestamp(finalAt - 1n);
    await dispute();
    await networkHelpers.time.setNextBlockTimestamp(finalAt);
    await expect(dispute())
      .to.be.revertedWithCustomError(world.disputes, "Disputes_Final")
      .withArgs(world.epoch, finalAt, finalAt);
  });

  it("no answer: the operator has lost at the deadline, not a second before", async () => {
    await dispute();
    const { deadlineAt } = await world.disputes.disputes(1);
    await networkHelpers.time.setNextBlockTimestamp(deadlineAt - 1n);
    await expect(world.disputes.close(1))
      .to.be.revertedWithCustomError(world.disputes, "Disputes_NotDue")
      .withArgs(1, deadlineAt, deadlineAt - 1n);
    await networkHelpers.time.setNextBlockTimestamp(deadlineAt);
    await expect(world.disputes.close(1))
      .to.emit(world.disputes, "Credited")
      .withArgs(world.stranger, STAKE)
      .to.emit(world.disputes, "Decided")
      .withArgs(1, DISPUTER_WON, STAKE, world.stranger, world.injured, 2_000n);
    expect(await stateOf()).to.equal(DISPUTER_WON);
    expect(await bondLeft()).to.equal(LOT_BOND - STAKE);
    expect(await claims()).to.deep.equal({ here: [STAKE, 0n, 0n, 0n], there: [5_000n, 0n, 3_000n, 0n] });
    expect(await world.bonds.burnedAssets()).to.equal(2_000n);
  });

  it("is against the lot's operator of that hour and its bond: a later buyer neither answers nor loses", async () => {
    const { registry, bonds, disputes, operator, injured, stranger, admin, epoch } = world;
    await registry.connect(injured).passLot(1, stranger);
    const buyersBond = await bonds.lotBondId(1);
    await bonds.connect(admin).post(buyersBond, LOT_BOND);
    const at = BigInt(await networkHelpers.time.latest()) + 1n;
    await networkHelpers.time.setNextBlockTimestamp(at);
    await expect(dispute())
      .to.emit(disputes, "Disputed")
      .withArgs(1, 1, epoch, stranger, operator, hashOf("evidence"), at + ANSWER_SEC);
    await expect(answer(stranger)).to.be.revertedWithCustomError(disputes, "Disputes_NotOperator");
    await networkHelpers.time.increase(ANSWER_SEC);
    await disputes.close(1);
    expect([await bondLeft(), await bonds.slashableAssets(buyersBond)]).to.deep.equal([LOT_BOND - STAKE, LOT_BOND]);
  });

  it("refuses a late answer, and one from another account", async () => {
    await dispute();
    await expect(answer(world.stranger)).to.be.revertedWithCustomError(world.disputes, "Disputes_NotOperator");
    const { deadlineAt } = await world.disputes.disputes(1);
    await networkHelpers.time.setNextBlockTimestamp(deadlineAt);
    await expect(answer())
      .to.be.revertedWithCustomError(world.disputes, "Disputes_Late")
      .withArgs(1, deadlineAt, deadlineAt);
  });

  it("a ruling for the operator takes the disputer's bond and leaves the lot's bond whole", async () => {
    await dispute();
    await expect(rule(false)).to.be.revertedWithCustomError(world.disputes, "Disputes_WrongState");
    const at = BigInt(await networkHelpers.time.latest()) + 10n;
    await networkHelpers.time.setNextBlockTimestamp(at);
    await expect(answer())
      .to.emit(world.disputes, "Answered")
      .withArgs(1, hashOf("answer"), at + RULING_SEC);
    await expect(answer()).to.be.revertedWithCustomError(world.disputes, "Disputes_WrongState");
    await rule(false);
    expect(await stateOf()).to.equal(OPERATOR_WON);
    expect(await bondLeft()).to.equal(LOT_BOND);
    expect(await claims()).to.deep.equal({ here: [0n, 5_000n, 3_000n, 0n], there: [0n, 0n, 0n, 0n] });
    expect(await world.disputes.burnedAssets()).to.equal(2_000n);
    await expect(world.disputes.connect(world.operator).claimTo(world.operator))
      .to.emit(world.disputes, "Claimed")
      .withArgs(world.operator, world.operator, 5_000n);
    expect(await world.coin.balanceOf(world.operator)).to.equal(105_000n);
    await expect(world.disputes.connect(world.operator).claimTo(world.operator)).to.be.revertedWithCustomError(
      world.disputes,
      "Disputes_NothingToClaim",
    );
    await claims();
  });

  it("a ruling against the operator takes its bond, once", async () => {
    await dispute();
    await answer();
    await rule(true);
    expect(await bondLeft()).to.equal(LOT_BOND - STAKE);
    for (const again of [rule(true), rule(false), world.disputes.close(1), answer()]) {
      await expect(again).to.be.revertedWithCustomError(world.disputes, "Disputes_WrongState");
    }
    expect(await bondLeft()).to.equal(LOT_BOND - STAKE);
  });

  it("without a ruling in time nobody has lost, and the arbiter comes too late", async () => {
    await dispute();
    await answer();
    const { deadlineAt } = await world.disputes.disputes(1);
    await networkHelpers.time.setNextBlockTimestamp(deadlineAt);
    await expect(rule(true)).to.be.revertedWithCustomError(world.disputes, "Disputes_Late");
    await expect(world.disputes.close(1))
      .to.emit(world.disputes, "Decided")
      .withArgs(1, UNDECIDED, 0, ZeroAddress, ZeroAddress, 500n);
    expect(await stateOf()).to.equal(UNDECIDED);
    expect(await bondLeft()).to.equal(LOT_BOND);
    expect(await claims()).to.deep.equal({ here: [9_500n, 0n, 0n, 0n], there: [0n, 0n, 0n, 0n] });
    expect(await world.disputes.burnedAssets()).to.equal(500n);
  });

  it("an operator loses only once for a lot and epoch, however many dispute it and even if it never answers", async () => {
    for (let disputeId = 1; disputeId <= 6; disputeId++) await dispute();
    await networkHelpers.time.increase(ANSWER_SEC);
    for (let disputeId = 1; disputeId <= 5; disputeId++) await world.disputes.close(disputeId);
    await expect(world.disputes.close(6))
      .to.emit(world.disputes, "Decided")
      .withArgs(6, DISPUTER_WON, 0, world.stranger, world.injured, 0);
    expect(await stateOf()).to.equal(DISPUTER_WON);
    expect(await bondLeft()).to.equal(LOT_BOND - STAKE);
    expect(await world.disputes.claimableAssets(world.stranger)).to.equal(6n * STAKE);
    expect(await world.bonds.claimableAssets(world.stranger)).to.equal(STAKE / 2n);
  });

  it("disputes of two epochs that were open together are one fault, and neither can be brought again", async () => {
    await dispute();
    await disputeNext();
    await loseByRuling(1);
    await loseByRuling(2);
    await dispute();
    await disputeNext();
    await loseByRuling(3);
    await loseByRuling(4);
    expect(await bondLeft()).to.equal(LOT_BOND - STAKE);
    expect(await world.disputes.claimableAssets(world.stranger)).to.equal(4n * STAKE);
  });

  it("a dispute that begins after the last loss is another fault", async () => {
    await dispute();
    await loseByRuling(1);
    await disputeNext();
    await loseByRuling(2);
    expect(await bondLeft()).to.equal(LOT_BOND - 2n * STAKE);
  });

  it("a dispute that the operator won does not shield it from one that was open beside it", async () => {
    await dispute();
    await disputeNext();
    await answer();
    await rule(false);
    await loseByRuling(2);
    expect(await bondLeft()).to.equal(LOT_BOND - STAKE);
  });

  for (const [freeAssets, winnerAssets, burnedAssets] of [
    [0n, 0n, 0n],
    [4_000n, 2_000n, 800n],
    [3_333n, 1_666n, 666n], // both shares round down
    [STAKE, 5_000n, 2_000n],
  ] as const) {
    it(`shares only what no lien holds: the winner gets ${winnerAssets} of ${freeAssets} above the required sum`, async () => {
      await slashOutside(LOT_BOND - HELD - freeAssets);
      await dispute();
      await networkHelpers.time.increase(ANSWER_SEC);
      await expect(world.disputes.close(1))
        .to.emit(world.disputes, "Decided")
        .withArgs(1, DISPUTER_WON, STAKE, world.stranger, world.injured, burnedAssets);
      expect((await claims()).there).to.deep.equal([winnerAssets, 0n, STAKE - winnerAssets - burnedAssets, 0n]);
      expect(await world.bonds.burnedAssets()).to.equal(burnedAssets);
    });
  }

  it("refuses a lot that is not in the filing, and a position that is another lot's or does not exist", async () => {
    for (const change of [{ lotId: 2n }, { meterIndex: 1n }, { meterIndex: 2n ** 256n - 1n }]) {
      const { lotId, meterIndex } = { lotId: 1n, meterIndex: 0n, ...change };
      await expect(dispute(world.stranger, change))
        .to.be.revertedWithCustomError(world.disputes, "Disputes_NoLine")
        .withArgs(lotId, meterIndex);
    }
  });

  it("anyone can have the injured party paid, because a facility cannot claim by itself", async () => {
    const { disputes, coin, injured, admin } = world;
    await dispute();
    await answer();
    await rule(false);
    await expect(disputes.connect(admin).claim(injured)).to.changeTokenBalance(ethers, coin, injured, 3_000n);
    await expect(disputes.connect(admin).claim(injured))
      .to.be.revertedWithCustomError(disputes, "Disputes_NothingToClaim")
      .withArgs(injured.address);
  });

  for (const [how, won] of [
    ["silent", true],
    ["ruled for", false],
  ] as const) {
    it(`an operator that disputes itself ends with less (${how})`, async () => {
      const wealth = async () => {
        const { coin, operator, bonds, disputes } = world;
        const claimable = (await bonds.claimableAssets(operator)) + (await disputes.claimableAssets(operator));
        return (await coin.balanceOf(operator)) + claimable + (await bondLeft());
      };
      const before = await wealth();
      await dispute(world.operator);
      if (won) {
        await networkHelpers.time.increase(ANSWER_SEC);
        await world.disputes.close(1);
      } else {
        await answer();
        await rule(false);
      }
      expect(await wealth()).to.equal(before - STAKE / 2n);
    });
  }

  it("spam costs: each of twenty lost disputes costs its bond, and the operator none of its own", async () => {
    await world.coin.mint(world.stranger, 200_000n);
    await world.coin.connect(world.stranger).approve(world.disputes, 300_000n);
    for (let disputeId = 1; disputeId <= 20; disputeId++) {
      await dispute();
      await world.disputes.connect(world.operator).answer(disputeId, hashOf("answer"));
      await world.disputes.connect(world.arbiter).rule(disputeId, false);
    }
    expect(await world.coin.balanceOf(world.stranger)).to.equal(100_000n);
    expect(await bondLeft()).to.equal(LOT_BOND);
  });

  it("only an arbiter rules", async () => {
    await dispute();
    await answer();
    for (const by of [world.stranger, world.operator, world.admin]) {
      await expect(world.disputes.connect(by).rule(1, true)).to.be.revertedWithCustomError(
        world.disputes,
        "AccessManagedUnauthorized",
      );
    }
  });

  it("a bond that holds less than is at stake pays only what it has", async () => {
    await slashOutside(LOT_BOND - 4_000n);
    await world.registry.connect(world.injured).releaseLien(1);
    await dispute();
    await networkHelpers.time.increase(ANSWER_SEC);
    await world.disputes.close(1);
    expect(await bondLeft()).to.equal(0n);
    expect(await world.bonds.claimableAssets(world.stranger)).to.equal(2_000n);
  });

  it("refuses windows that a withdrawal asked for in time would outlast", async () => {
    const { admin, manager, settings, bonds, telemetry, disputes } = world;
    const unbondingSec = await bonds.unbondingSec();
    const windowsSec = (await telemetry.maxDelaySec()) + CHALLENGE_SEC + ANSWER_SEC;
    const deploy = (rulingSec: bigint) => new Disputes__factory(admin).deploy(manager, { ...settings, rulingSec });
    await expect(deploy(unbondingSec - windowsSec))
      .to.be.revertedWithCustomError(disputes, "Disputes_UnbondingTooShort")
      .withArgs(unbondingSec, unbondingSec);
    await deploy(unbondingSec - windowsSec - 1n);
  });

  it("may burn all that the winner does not get, and returns its settings", async () => {
    const { admin, manager, settings, coin, registry, telemetry, bonds } = world;
    const disputes = await new Disputes__factory(admin).deploy(manager, { ...settings, burnBps: 5000 });
    const addresses = await Promise.all([coin, registry, telemetry, bonds].map((one) => one.getAddress()));
    await expect(disputes.deploymentTransaction())
      .to.emit(disputes, "Opened")
      .withArgs([...addresses, STAKE, 5000n, ANSWER_SEC, RULING_SEC]);
  });

  it("refuses settings that would make losing free, or leave no time", async () => {
    for (const change of [{ bondAssets: 0 }, { burnBps: 0 }, { burnBps: 5001 }, { answerSec: 0 }, { rulingSec: 0 }]) {
      const settings = { ...world.settings, ...change };
      await expect(new Disputes__factory(world.admin).deploy(world.manager, settings)).to.be.revertedWithCustomError(
        world.disputes,
        "Disputes_BadSettings",
      );
    }
  });
});
