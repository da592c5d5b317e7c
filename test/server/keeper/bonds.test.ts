import { expect } from "chai";
import { BrowserProvider, id, JsonRpcSigner } from "ethers";

import type { KeeperAction, Turn } from "../../../server/keeper/action.ts";
import { bondsKeeper } from "../../../server/keeper/bonds.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { hashFiling, meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { Disputes__factory } from "../../../types/factories/bond/Disputes__factory.ts";
import { COST, deployBonds, ethers, LOT_BOND, networkHelpers } from "../../contracts/bondsWorld.ts";
import { MODEL, hashOf, idle, pack } from "../../contracts/reports.ts";

const BOARDS = [{ anchor: identityAnchor("S-000001"), nodeKeyHash: id("a node's key") as Hex }];
const [FAR_AT, STAKE, ANSWER_SEC, COURT_ROLE] = [2n ** 40n, 5_000n, 100, 7n];
const HALF_HOUR_SEC = 1_800;

/** Lot 4 is a copy of lot 3, and has a bond. The account `injured` stands for a facility of the deployment. */
async function deployed() {
  const w = await deployBonds();
  for (const lotId of [3, 4]) {
    await w.registry.connect(w.operator).registerLot(1, id(MODEL), 1, COST, 1, identityRootOf(BOARDS));
    await w.registry.attest(lotId, 2, FAR_AT, id("seen"));
  }
  await w.bonds.connect(w.operator).post(await w.bonds.lotBondId(4), LOT_BOND);
  const disputes = await new Disputes__factory(w.admin).deploy(w.manager, {
    asset: w.coin,
    registry: w.registry,
    telemetry: w.windows,
    bonds: w.bonds,
    bondAssets: STAKE,
    burnBps: 2_000n,
    answerSec: ANSWER_SEC,
    rulingSec: 100,
  });
  await (await ethers.getContractAt("Authority", w.manager)).grantRole(COURT_ROLE, disputes, 0);
  await w.coin.connect(w.stranger).approve(disputes, 10n * STAKE);
  return { ...w, disputes };
}

describe("the keeper and bonds", () => {
  let w: Awaited<ReturnType<typeof deployed>>;
  let facilities: { address: string }[];
  let keep: (turn: Turn) => Promise<void>;

  beforeEach(async () => {
    w = await networkHelpers.loadFixture(deployed);
    facilities = [{ address: w.injured.address }];
    const deployment = {
      chainId: 31337,
      startBlock: 0,
      addresses: { registry: w.registry.target, bonds: w.bonds.target, disputes: w.disputes.target },
      facilities,
    } as unknown as Deployment;
    // The keeper reads refusals as ethers reports them, which Hardhat's own provider does not.
    const request = (call: { method: string; params?: unknown }) =>
      ethers.provider.send(call.method, call.params as unknown[]);
    const signer = new JsonRpcSigner(
      new BrowserProvider({ request }, undefined, { cacheTimeout: -1 }),
      w.admin.address,
    );
    keep = bondsKeeper(contractsAt(deployment.addresses, signer), deployment, () => Promise.resolve(1n));
  });

  /** Runs turns until one does nothing, and returns the verbs. */
  const verbs = async (): Promise<string[]> => {
    const actions: KeeperAction[] = [];
    await keep({
      nowAt: BigInt(await networkHelpers.time.latest()),
      isDryRun: false,
      actions,
      async act(action, sending) {
        await sending();
        actions.push(action);
      },
      isolate: (_, work) => work(),
      defer: () => undefined,
    });
    return actions.length === 0 ? [] : [...actions.map(({ verb }) => verb), ...(await verbs())];
  };
  const freeze = () =>
    w.registry.proveDuplicate(identifiedLeaf(3n, BOARDS, 0), identifiedLeaf(4n, BOARDS, 0), w.prover);
  const dispute = async () => {
    const submittedAt = BigInt(await networkHelpers.time.latest());
    const filing = { reportHash: hashOf("report"), meters: [pack(idle(4n))], submittedAt };
    const epoch = submittedAt / 3600n;
    await w.windows.file(epoch, hashFiling(filing));
    await w.disputes
      .connect(w.stranger)
      .dispute(4, epoch, filing.reportHash, meterWordsOf(filing.meters), 0, submittedAt, id("evidence"));
  };

  it("brings a facility the bond of a doubled lot, within half an hour, and then rests", async () => {
    await w.pledge(4);
    expect(await verbs()).to.deep.equal([]);
    await freeze();
    expect(await verbs()).to.deep.equal([]);
    await networkHelpers.time.increase(HALF_HOUR_SEC);
    expect(await verbs()).to.deep.equal(["slash", "claim"]);
    expect(await w.coin.balanceOf(w.injured)).to.equal((LOT_BOND * 9n) / 10n);
  });

  it("pays no gas for a creditor that is no facility of the deployment", async () => {
    await w.pledge(4, w.stranger);
    await freeze();
    expect(await verbs()).to.deep.equal([]);
    await w.bonds.slashDuplicate(4);
    await networkHelpers.time.increase(HALF_HOUR_SEC);
    expect(await verbs()).to.deep.equal([]);
  });

  it("closes a dispute after its deadline and not before, and claims the facility's part", async () => {
    await w.pledge(4);
    await dispute();
    expect(await verbs()).to.deep.equal([]);
    await networkHelpers.time.increase(HALF_HOUR_SEC);
    expect(await verbs()).to.deep.equal(["close", "claim"]);
    expect(await w.coin.balanceOf(w.injured)).to.equal(STAKE);
  });

  it("claims the facility's part of a dispute that the operator won", async () => {
    await w.pledge(4);
    await dispute();
    await w.disputes.connect(w.operator).answer(1, id("answer"));
    await w.disputes.rule(1, false);
    expect(await verbs()).to.deep.equal(["claim"]);
    expect(await w.coin.balanceOf(w.injured)).to.equal((STAKE * 3n) / 10n);
  });
});
