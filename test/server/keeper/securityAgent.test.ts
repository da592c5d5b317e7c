import { expect } from "chai";
import { MaxUint256, type Wallet } from "ethers";

import { startKeeper } from "../../../server/keeper/keeper.ts";
import { answerOrRefusal, contractsAt, INTERFACES, send } from "../../../server/protocol/contracts.ts";
import { ENFORCER_DELAY_SEC, ENFORCER_ROLE_ID } from "../../../server/protocol/roles.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { fund } from "../../../world/seed.ts";
import { advanceTo, START_AT, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

// A loan whose oracles never report. Lease 1 has a fixed rent, and lease 2 an hourly one. Neither is listed.

describe("the keeper and the end of a deal", () => {
  let world: RunningWorld;
  let snapshot: unknown;
  let address: string;
  let agent: Wallet;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const facility = () => as(world.cast.admin).facility(address);
  const now = async () => (await world.provider.getBlock("latest"))!.timestamp;
  const pass = async (dayCount: number) => advanceTo(world.provider, (await now()) + dayCount * DAY_SEC);
  /** What a new keeper does and reports. */
  const turn = async () => {
    const keeper = startKeeper(as(world.cast.keeper), world.deployment, { isWarden: true, onFailure: () => undefined });
    const { actions, waiting } = await keeper.run(BigInt(await now()));
    return [
      ...actions.map(({ verb, subject }) => `${verb} ${subject.replace(` of ${address}`, "")}`),
      ...waiting.map(({ subject = "", cause }) => `${cause.kind} ${subject.replace(` of ${address}`, "")}`),
    ];
  };
  const runDates = async () => {
    while (!((await answerOrRefusal(facility().distribute.staticCall())) instanceof Error))
      await send(facility().distribute());
  };
  const enforce = async () => {
    await advanceTo(world.provider, START_AT + 330 * DAY_SEC);
    await runDates();
    await send(facility().declareInterestDefault(0));
    for (const lotId of [1, 2]) await send(facility().startAuction(lotId));
  };
  const HOLD = INTERFACES.facility.encodeFunctionData("offerLot", [1, MaxUint256]);
  const schedule = (data: string, readyAt = 0) => send(as(agent).authority.schedule(address, data, readyAt));

  before(async () => {
    world = await startWorld();
    [address, agent] = [world.deployment.facilities[0]!.address, world.cast.auditor];
    await send(as(world.cast.admin).authority.grantRole(ENFORCER_ROLE_ID, agent, ENFORCER_DELAY_SEC));
  });
  beforeEach(async () => void (snapshot = await world.provider.send("evm_snapshot", [])));
  afterEach(() => world.provider.send("evm_revert", [snapshot]));
  after(() => world.stop());

  it("warns on an auction's day 20, and lets a late hold keep the price", async () => {
    await enforce();
    await pass(19.9);
    expect(await turn()).not.to.include("AuctionEnding auction of lot 1");
    await pass(0.1);
    expect(await turn()).to.include("AuctionEnding auction of lot 1");
    await pass(8);
    await schedule(HOLD);
    await pass(2);
    const floorAssets = await facility().auctionPriceAssets(1);
    expect(await turn())
      .to.include.members(["CallScheduled offerLot", "OfferScheduled auction of lot 1", "startAuction lot 2"])
      .and.not.include("startAuction lot 1");
    await pass(5);
    await send(as(agent).facility(address).offerLot(1, MaxUint256));
    await pass(30);
    expect(await facility().auctionPriceAssets(1)).to.equal(floorAssets);
    expect(await turn()).to.include("startAuction lot 1");
  });

  it("is held up by no far, impossible or former agent's offer, and reports each", async () => {
    await enforce();
    await pass(30);
    await schedule(HOLD, (await now()) + 9 * DAY_SEC);
    await schedule(INTERFACES.facility.encodeFunctionData("offerLot", [1, 0]));
    await send(as(world.cast.admin).authority.schedule(address, HOLD, 0));
    await send(as(world.cast.admin).authority.revokeRole(ENFORCER_ROLE_ID, world.cast.admin));
    expect(await turn()).to.include.members(["startAuction lot 1", "CallToCancel offerLot"]);
  });

  it("invoices a lease that stayed with the facility at a sale, and does not close before", async () => {
    await enforce();
    const [buyer, { leases }] = [world.cast.investors[0]!, as(world.cast.admin)];
    await fund({ provider: world.provider, addresses: world.deployment.addresses }, buyer, address, 10n ** 13n);
    for (const lotId of [1, 2]) await send(as(buyer).facility(address).buy(lotId, MaxUint256));
    expect(await leases.payeeOf(1)).to.equal(address);
    expect(await turn())
      .to.include("settle lease 1, period 0")
      .and.not.include(`close ${address}`);
    await pass(60);
    await turn();
    expect(await leases.unsettledUntilAt(1)).to.equal(0n);
  });

  it("runs a date without money that is frozen in the leases, once it is 15 days late", async () => {
    const { asset, leases } = world.deployment.addresses;
    await advanceTo(world.provider, START_AT + 60 * DAY_SEC);
    await runDates();
    await send(as(world.cast.admin).leases.settle(1, 0));
    expect(await as(agent).leases.collectableAssets(address, asset)).to.be.above(0n);
    // The token refuses the lease contract, and passes all other calls to a copy of its code.
    const copy = `0x${"c0".repeat(20)}`;
    await world.provider.send("anvil_setCode", [copy, await world.provider.getCode(asset)]);
    const code = `0x3373${leases.slice(2)}14604757363d3d373d3d3d363d73${copy.slice(2)}5af43d82803e903d91604557fd5bf35b600080fd`;
    await world.provider.send("anvil_setCode", [asset, code]);
    const dueAt = Number(await facility().nextPaymentAt());
    await advanceTo(world.provider, dueAt + 14.9 * DAY_SEC);
    expect(await turn()).not.to.include(`distribute ${address}`);
    await advanceTo(world.provider, dueAt + 15 * DAY_SEC);
    expect(await turn()).to.include(`distribute ${address}`);
    expect(await as(agent).leases.collectableAssets(address, asset)).to.be.above(0n);
  });
});
