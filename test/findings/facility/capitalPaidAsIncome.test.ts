import { expect } from "chai";
import { id } from "ethers";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { Bonds__factory } from "../../../types/factories/bond/Bonds__factory.ts";
import {
  A,
  B,
  LOT_1,
  LOT_2,
  R,
  enforcementWorld,
  openLease,
  settle,
  type EnforcementWorld,
} from "../../contracts/enforcementWorld.ts";
import { at, DAY } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";

// Money that takes the place of collateral is the seniors' before it is the residual class's. The fee that replaces all
// future rent of a lease, and the bond that replaces a frozen lot, once went to the residual class as one
// month's excess, and the seniors kept their whole claim without what had secured it.

describe("Finding: what replaced the collateral went to the residual class as income", () => {
  /** While the facility's cash does not cover the seniors, the residual class has got no more than this. */
  const expectSeniorsFirst = async ({ facility, tokens }: EnforcementWorld, mostAssets: bigint) => {
    const owedAssets = (await facility.owedAssets(A)) + (await facility.owedAssets(B));
    if (owedAssets <= (await facility.cashAssets())) return;
    const message = `paid to the residual class while the seniors are owed ${owedAssets}`;
    expect(await facility.unclaimedAssets(tokens[R]!), message).to.be.at.most(mostAssets);
  };

  it("a termination fee", async () => {
    const w = await enforcementWorld({
      trapDscrBps: 11_000,
      amortiseDscrBps: 10_000,
      dscrPeriodCount: 1,
      covenantCureSec: 0,
    });
    const { leases, unit, bob } = w;
    await w.perform();
    for (const [lotId, rent] of [
      [LOT_1, 50_000n],
      [LOT_2, 35_000n],
    ] as const) {
      const exit = { ...NO_CLAUSES.exit, terminationFeeAssets: rent * unit };
      await openLease(w, bob, { lotId, baseRentAssets: rent * unit, exit });
    }
    await w.networkHelpers.time.increaseTo(at("2027-01-20"));
    for (const leaseId of [1n, 2n]) await leases.connect(bob).terminate(leaseId);
    for (const leaseId of [1n, 2n]) {
      await settle(w, leaseId, 0n);
      for (const period of [0n, 1n])
        await leases.connect(bob).pay(leaseId, period, (await leases.receivable(leaseId, period)).assets);
    }
    await w.distributeAt(0);
    await expectSeniorsFirst(w, 85_000n * unit); // a whole month's rent
  });

  it("the operator's bond, for a board that the operator doubled on purpose", async () => {
    const w = await enforcementWorld();
    const { facility, registry, asset, sponsor, unit, bob, networkHelpers } = w;
    const bonds = await new Bonds__factory(w.admin).deploy(w.registryAdmin, {
      asset,
      registry,
      telemetry: await w.ethers.deployContract("MockWindows", [100, 100]),
      treasury: w.admin,
      unbondingSec: 14 * DAY,
      lotBondBps: 500,
      oracleBondAssets: 1,
      proverBountyBps: 1_000,
    });
    const boardsOf = (...names: string[]) =>
      names.map((name) => ({ anchor: identityAnchor(name), nodeKeyHash: id("a node's key") as Hex }));
    const [other, bonded, doubled] = [
      boardsOf("S-000001", "S-000002"),
      boardsOf("S-000003", "S-000004"),
      boardsOf("S-000003", "S-000002"),
    ];
    const own = registry.connect(sponsor);
    for (const boards of [other, bonded])
      await own.registerLot(1, id(MODEL), 2, 1_250_000n * unit, 1, identityRootOf(boards));
    for (const lotId of [3, 4]) await registry.attest(lotId, 3, 2n ** 40n, id("inventory"));
    await own.offerLien(4, facility);
    await facility.connect(sponsor).draw(4, 1_000_000n * unit);
    await facility.startPerforming();
    await asset.connect(bob).approve(bonds, 800_000n * unit);
    await bonds.connect(bob).post(await bonds.lotBondId(4), 800_000n * unit);

    await networkHelpers.time.increaseTo(await facility.paymentAt(0));
    await own.swapDevices(4, identityRootOf(doubled));
    await bonds.connect(sponsor).proveDuplicate(identifiedLeaf(3n, other, 1), identifiedLeaf(4n, doubled, 1));
    await bonds.claim(facility);
    await facility.sync().catch(() => undefined);
    await facility.distribute();
    expect(await registry.isFrozen(4)).to.equal(true);
    await expectSeniorsFirst(w, 0n);
  });
});
