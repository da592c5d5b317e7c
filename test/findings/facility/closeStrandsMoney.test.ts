import { expect } from "chai";
import { id, ZeroAddress } from "ethers";
import { Bonds__factory } from "../../../types/factories/bond/Bonds__factory.ts";
import {
  A,
  LOT_1,
  LOT_2,
  RENT,
  enforcementWorld,
  openLease,
  settle,
  type EnforcementWorld,
} from "../../contracts/enforcementWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

// Money that is the facility's reaches its classes, whoever closes it and whenever. Anyone can close it with a loss in
// the block in which the last lot is sold. A slashed bond that waited for it, and all later recoveries, then once
// belonged to nobody.

describe("Finding: a facility was closed with a loss over money that was its own", () => {
  /** Both lots go for 250,000 together, and the dates that have come are run. */
  const sell = async ({ facility, networkHelpers, alice, setBook }: EnforcementWorld) => {
    for (const lotId of [LOT_1, LOT_2]) await setBook(lotId, 125_000n).then(() => facility.startAuction(lotId));
    await networkHelpers.time.increase(30 * DAY);
    for (const lotId of [LOT_1, LOT_2]) await facility.connect(alice).buy(lotId, 2n ** 100n);
  };
  /** Runs the dates that have come, and closes the facility if it may be closed. */
  const close = async ({ facility, networkHelpers, mallory }: EnforcementWorld) => {
    while ((await facility.nextPaymentAt()) <= (await networkHelpers.time.latest())) await facility.distribute();
    await facility
      .connect(mallory)
      .close()
      .catch(() => undefined);
  };
  /** Everything that anyone can call to bring money to the classes. */
  const passOn = async (w: EnforcementWorld) => {
    for (const verb of ["collect", "sync"] as const) await w.facility[verb]().catch(() => undefined);
    await close(w);
  };

  it("pays the seniors a bond that was slashed for the facility before", async () => {
    const w = await enforcementWorld();
    const { facility, asset, registry, sponsor, unit } = w;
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
    const bondId = await bonds.lotBondId(LOT_1);
    await asset.connect(sponsor).approve(bonds, 300_000n * unit);
    await bonds.connect(sponsor).post(bondId, 300_000n * unit);
    await w.enforce();
    await bonds.slash(bondId, id("a fault"), 300_000n * unit, ZeroAddress, facility, 0, 0);
    await sell(w);
    await close(w);

    await bonds.claim(facility).catch(() => undefined);
    await passOn(w);
    const lostAssets = await w.tokens[A]!.writtenOffAssets(w.alice);
    const strandedAssets = (await asset.balanceOf(facility)) - (await facility.ledgerAssets());
    expect(strandedAssets, `in no book, while the most senior class lost ${lostAssets}`).to.equal(0n);
  });

  it("pays them rent that is recovered after a year", async () => {
    const w = await enforcementWorld();
    const { facility, leases, bob } = w;
    await w.perform();
    const leaseId = await openLease(w, bob, { periodCount: 1 });
    await settle(w, leaseId, 0n);
    await w.enforceNow();
    await sell(w);
    await w.networkHelpers.time.increase(366 * DAY);
    await close(w);

    await leases.connect(bob).pay(leaseId, 0n, RENT);
    await passOn(w);
    expect(await leases.collectableAssets(facility, w.asset), "that nobody can collect").to.equal(0n);
  });
});
