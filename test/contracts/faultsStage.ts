// The stage for the tests of Faults: a fresh world for each test, and the checks that every proven fault must pass.
import { expect } from "chai";
import { dataTreeOf, stateLine } from "../../server/protocol/telemetry/aggregate.ts";
import { hexOf, type Hex } from "../../server/protocol/bytes.ts";
import { findFaults, type ConfigCall, type FaultProof, type FiledStatement } from "../../server/audit/faults.ts";
import {
  deviceLeafBytes,
  deviceLeafHash,
  leafHashes,
  readingLeafBytes,
  readingLeafHash,
  type DeviceLeaf,
  type ReadingLeaf,
} from "../../server/protocol/telemetry/leaf.ts";
import { buildTree, proofOf } from "../../server/protocol/telemetry/tree.ts";
import {
  BOUNTY_BPS,
  Liars,
  ORACLE_BOND,
  configOf,
  deployFaults,
  hourOf,
  networkHelpers,
  nodesOf,
  signed,
  type World,
} from "./faultsWorld.ts";

function wordsOf(bytes: Uint8Array): [Hex, Hex, Hex, Hex] {
  const word = (index: number) => hexOf(bytes.subarray(32 * index, 32 * index + 32));
  return [word(0), word(1), word(2), word(3)];
}

/** A device-hour leaf with its proof, in a tree of `leaves`. */
export function leafCall(leaf: DeviceLeaf, leaves: readonly DeviceLeaf[] = [leaf]) {
  const tree = buildTree(leafHashes(leaves, deviceLeafHash));
  return { words: wordsOf(deviceLeafBytes(leaf)), proof: proofOf(tree, leaves.indexOf(leaf)) };
}

/** The proof of a reading that is the only one in its set. */
export function readingProof(leaf: ReadingLeaf, { report, state }: FiledStatement) {
  const tree = dataTreeOf(report.epoch, leafHashes([leaf], readingLeafHash), stateLine(state));
  return { words: wordsOf(readingLeafBytes(leaf)), proof: proofOf(tree, 0) };
}

/** Holds the test's world, which is reset before each test. */
export class Stage {
  world!: World;
  liars!: Liars;
  config!: ConfigCall;

  constructor() {
    beforeEach(() => this.again());
  }

  async again(): Promise<void> {
    this.world = await networkHelpers.loadFixture(deployFaults);
    this.liars = new Liars(this.world);
    this.config = await configOf(this.world);
  }

  /** Sends a proof from the stranger's account, and names the prover for the bounty. */
  prove({ verb, args }: FaultProof): ReturnType<World["faults"]["proveDoubled"]> {
    const { faults, stranger, prover } = this.world;
    const send = faults.connect(stranger).getFunction(verb) as unknown as (
      ...args: unknown[]
    ) => ReturnType<World["faults"]["proveDoubled"]>;
    return send(...args, prover.address);
  }

  /** What is left of each oracle's bond. */
  async bonds(): Promise<bigint[]> {
    const { oracles, bonds } = this.world;
    return await Promise.all(
      oracles.map(async ({ address }) => (await bonds.bonds(await bonds.oracleBondId(address))).assets),
    );
  }

  /** A reading of node 1 with two devices. `change` applies to the second device. */
  reading(change: Parameters<typeof hourOf>[1] = {}, more: Parameters<typeof signed>[3] = {}) {
    return signed(this.world, this.liars.pen.epoch, [hourOf(0), hourOf(3, change)], more);
  }

  found(filed: FiledStatement): FaultProof[] {
    return findFaults(this.config, filed, nodesOf(this.world));
  }

  /**
   * Checks that a proof is accepted, slashes the three signers and halts the telemetry, and is refused a second time.
   */
  async costs(proof: FaultProof | undefined): Promise<void> {
    const { telemetry, bonds, faults, prover, treasury } = this.world;
    const before = await this.bonds();
    await expect(this.prove(proof!)).to.emit(telemetry, "Halted").withArgs(proof!.epoch);
    expect(await this.bonds()).to.deep.equal(before.map((assets, i) => (i < 3 ? assets - ORACLE_BOND : assets)));
    const bounty = (3n * ORACLE_BOND * BOUNTY_BPS) / 10_000n;
    expect(await bonds.claimableAssets(prover)).to.equal(bounty);
    expect(await bonds.claimableAssets(treasury)).to.equal(3n * ORACLE_BOND - bounty);
    await expect(this.prove(proof!)).to.be.revertedWithCustomError(faults, "Faults_AlreadyProven");
    expect(await telemetry.haltedFromEpoch()).to.equal(proof!.epoch);
  }
}
