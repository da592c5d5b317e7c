import { expect } from "chai";
import { Disputes__factory } from "../../../types/factories/bond/Disputes__factory.ts";
import { LOT_1, enforcementWorld } from "../../contracts/enforcementWorld.ts";
import { DAY, USD } from "../../contracts/facilityWorld.ts";
import { HOUR_SEC, hashOf } from "../../contracts/reports.ts";

describe("Finding: a dispute paid a facility in a token that it cannot move", () => {
  it("pays the treasury instead", async () => {
    const w = await enforcementWorld();
    const { ethers, registry, facility, mallory, admin } = w;
    await w.perform();
    const authority = await w.manager.getAddress();
    const asset = await ethers.deployContract("MockCoin", [6]);
    const now = await w.networkHelpers.time.latest();
    const epoch = Math.floor(now / 3600);
    const telemetry = await ethers.deployContract("Telemetry", [authority, registry, epoch, 3600, 3600]);
    const oracles = [1, 2, 3, 4]
      .map((i) => new ethers.Wallet(hashOf(`o${i}`)))
      .sort((a, b) => (BigInt(a.address) < BigInt(b.address) ? -1 : 1));
    await telemetry.setConfig(
      oracles.map((o) => o.address),
      1,
      now + 9 * DAY,
    );
    const rates = { unbondingSec: DAY, lotBondBps: 500, oracleBondAssets: 1, proverBountyBps: 1000 };
    const bonds = await ethers.deployContract("Bonds", [
      authority,
      { asset, registry, telemetry, treasury: admin, ...rates },
    ]);
    const disputes = await new Disputes__factory(admin).deploy(authority, {
      asset,
      registry,
      telemetry,
      bonds,
      bondAssets: 5_000n * USD,
      burnBps: 2_000n,
      answerSec: HOUR_SEC,
      rulingSec: HOUR_SEC,
    });
    await w.networkHelpers.time.increaseTo((epoch + 1) * 3600);
    const zero = ethers.ZeroHash;
    const words = [(LOT_1 << 32n) + (await registry.lot(LOT_1)).tdpW, 8n << 224n, 0n, 0n];
    const meterWords = words.map((word) => ethers.toBeHex(word, 32));
    const report = {
      configDigest: await telemetry.configDigest(),
      epoch,
      periodStartAt: epoch * 3600,
      periodEndAt: (epoch + 1) * 3600,
      readingsRoot: zero,
      prevReportHash: zero,
      dataHash: zero,
      methodologyHash: zero,
      devicesRegisteredCount: 8,
      devicesReportingCount: 0,
      meterWords,
    };
    const digest = await telemetry.reportDigest(report);
    const signatures = ethers.concat(oracles.slice(0, 3).map((o) => o.signingKey.sign(digest).compactSerialized));
    await telemetry.submit(report, { reportHash: zero, submittedAt: 0, meterWords: [] }, 7, signatures);
    const { args } = (await telemetry.queryFilter(telemetry.filters.Submitted()))[0]!;
    await asset.mint(mallory, 5_000n * USD);
    await asset.connect(mallory).approve(disputes, 5_000n * USD);
    await disputes.connect(mallory).dispute(LOT_1, epoch, args.reportHash, meterWords, 0, args.submittedAt, zero);
    await disputes.connect(w.sponsor).answer(1, zero);
    await disputes.rule(1, false);
    await disputes.claim(facility);
    expect([await asset.balanceOf(facility), await asset.balanceOf(admin)]).to.deep.equal([0n, 1_500n * USD]);
  });
});
