import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { id, Wallet } from "ethers";

import { connectChain } from "../../server/local.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { advanceTo } from "../../world/blockTime.ts";
import { startChain } from "../../world/chain.ts";
import { fleetOf } from "../../world/fleet.ts";
import { startJob, type Job } from "../../world/job.ts";
import type { RunOptions } from "../../world/options.ts";
import { fund } from "../../world/seed.ts";
import { takeTimeline } from "../../world/timeline.ts";
import { optionsIn } from "../worlds/month.ts";
import { buildOlderWorld } from "../worlds/older.ts";

/** Leaves a demo on the contracts of 0.10.0 in a folder, before its first hour. */
async function seedOlderDemo(folder: string, options: RunOptions): Promise<void> {
  mkdirSync(folder);
  const timeline = takeTimeline(folder, undefined);
  const chain = await startChain({ genesisAt: timeline.genesisAt, port: 0, folder, isKept: true });
  const provider = await connectChain(chain.directUrl, chain.chainId);
  try {
    await advanceTo(provider, timeline.genesisAt);
    const fleet = fleetOf({ ...options, startAt: timeline.startAt });
    const deal = { isReserveFunded: true, isPurchase: true, operatingCosts: "added", hasDemo: true } as const;
    const plan = { ...timeline, ...deal, seed: options.seed, provider, fleet, folder, isHandedOver: true };
    await buildOlderWorld("0.10.0", plan);
  } finally {
    provider.destroy();
    await chain.stop();
  }
}

describe("a kept demo on older contracts", function () {
  this.timeout(600_000);
  const root = mkdtempSync(join(tmpdir(), "rackbond-older-"));
  const said: string[] = [];
  let job: Job;

  const countBusiness = async () => {
    const { registry, leases, facilities, compute, power, markets, facility } = job.program.contracts;
    const [performing, , funding] = job.world.deployment.facilities;
    return {
      lots: await registry.lotCount(),
      leases: await leases.leaseCount(),
      facilityEvents: (await job.provider.getLogs({ address: await facilities.getAddress(), fromBlock: 0 })).length,
      fundingState: await facility(funding!.address).state(),
      series: (await compute!.queryFilter(compute!.filters.SeriesIssued())).length,
      programmes: (await power!.queryFilter(power!.filters.ProgrammeOpened())).length,
      supplyShares: (await markets.market(performing!.markets[0]!.id)).totalSupplyShares,
      loans: (await markets.queryFilter(markets.filters.Borrow())).length,
    };
  };

  before(async () => {
    const folder = join(root, "data");
    await seedOlderDemo(folder, optionsIn(folder));
    job = await startJob(optionsIn(folder), (text) => said.push(text));
  });
  afterEach(() => expect(said.filter((text) => text.includes("left out"))).to.deep.equal([]));
  after(async () => {
    await job.stop();
    rmSync(root, { recursive: true, force: true });
  });

  it("says once that it takes no new business", () =>
    expect(said.filter((text) => /no new business.*new folder after --data/.test(text))).to.have.length(1));

  it("pays its first date and lets shares be traded, while no party and no visitor's role opens anything", async () => {
    const before = await countBusiness();
    expect(before).to.include({ lots: BigInt(job.fleet.length + 1), series: 0, programmes: 0, loans: 0 });
    while (job.paymentCount() < 1) await job.passInBulk(Infinity);
    for (const role of ["investor", "operator", "lessee", "auditor", "staff"] as const)
      await job.demo!.admit(new Wallet(id(role)).address, role);
    await job.demo!.answer();
    expect(said.join("\n")).to.contain("investor sells senior shares").and.not.contain("IN ARREARS");
    const orders = await fetch(`${job.program.apiUrl}/v1/orders?maker=${job.world.cast.dealer.address}`);
    expect(((await orders.json()) as { items: unknown[] }).items).to.have.length(4);
    expect(await countBusiness()).to.deep.equal(before);
  });

  it("has a borrower repay a loan that is too large", async () => {
    const { cast, deployment } = job.world;
    const { provider } = job;
    const { addresses } = deployment;
    const [market, borrower] = [deployment.facilities[0]!.markets[0]!, cast.borrowers[0]!];
    const { markets, classToken } = contractsAt(addresses, borrower.connect(provider));
    const shares = 10_000_000_000n;
    await job.demo!.admit(borrower.address, "investor");
    await send(classToken(market.collateralToken).approve(addresses.markets, shares));
    await send(markets.supplyCollateral(market, shares, borrower.address, "0x"));
    await send(markets.borrow(market, (shares * 6n) / 10n, 0n, borrower.address, borrower.address));
    await fund({ provider, addresses }, borrower, addresses.markets, shares);
    const { borrowShares } = await markets.position(market.id, borrower.address);
    await job.demo!.answer();
    expect((await markets.position(market.id, borrower.address)).borrowShares).to.be.below(borrowShares);
  });
});
