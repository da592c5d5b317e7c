import { join } from "node:path";

import { expect } from "chai";
import { MaxUint256, toBeHex, type Wallet } from "ethers";

import type { Program } from "../../../server/local.ts";
import type { Notice, Subject } from "../../../server/notify/notice.ts";
import type { Watched } from "../../../server/notify/settings.ts";
import { startWatch } from "../../../server/notify/watch.ts";
import { answerOrRefusal, contractsAt, deployed, INTERFACES, send } from "../../../server/protocol/contracts.ts";
import { AGENT_ROLE_ID, ENFORCER_DELAY_SEC, ENFORCER_ROLE_ID } from "../../../server/protocol/roles.ts";
import { judgeScheduledCall } from "../../../server/protocol/scheduledCalls.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import type { LotAuction, ScheduledCall } from "../../../server/schemas/workout.ts";
import { MockAppraisal__factory } from "../../../types/factories/mocks/MockAppraisal.sol/MockAppraisal__factory.ts";
import { presentCredential } from "../../../world/seed.ts";
import { advanceTo, getJson, START_AT, startRunning, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

// Deals without a keeper, whose oracles never report and whose lessees never pay. The auditor's key is the agent's.

describe("notify: the security agent", () => {
  let world: RunningWorld;
  let program: Program;
  let address: string;
  let agent: Wallet;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const facility = (wallet = agent) => as(wallet).facility(address);
  const start = async (given: Parameters<typeof startWorld>[0]) => {
    world = await startWorld(given);
    [address, agent] = [world.deployment.facilities[0]!.address, world.cast.auditor];
    const { authority } = as(world.cast.admin);
    await send(authority.grantRole(AGENT_ROLE_ID, agent, 0));
    await send(authority.grantRole(ENFORCER_ROLE_ID, agent, ENFORCER_DELAY_SEC));
    program = await startRunning({ ...world, cast: { ...world.cast, oracles: [] } }, join(world.folder, "program"));
  };
  const stop = async () => {
    await program.stop();
    await world.stop();
  };
  const now = async () => (await world.provider.getBlock("latest"))!.timestamp;
  const pass = async (dayCount: number) => advanceTo(world.provider, (await now()) + dayCount * DAY_SEC);
  const told = async (wallet: Wallet, subjects: Subject[], more: Partial<Watched> = {}) => {
    await program.follow();
    const usual = { account: wallet.address, rpc: undefined, facilities: [], agents: [], marginBps: 0 };
    const { bySource } = await startWatch({ api: new URL(program.apiUrl), ...usual, ...more }, 1)();
    expect(bySource.get("failed/api")).to.equal(undefined);
    return bySource.get("api")!.filter(({ subject }) => subjects.includes(subject));
  };
  const outline = (notices: Notice[]) =>
    notices.map(({ severity, task }) => `${severity} ${task?.command?.join(" ") ?? "-"}`);
  const toAgent = async (subject: Subject) => outline(await told(agent, [subject]));
  const CALLS: Subject[] = ["CallScheduled", "CallToCancel"];
  const offer = (lotId: number, floorAssets: bigint) =>
    INTERFACES.facility.encodeFunctionData("offerLot", [lotId, floorAssets]);
  const schedule = async (data: string, readyAt = 0, by = agent) => {
    await send(as(by).authority.schedule(address, data, readyAt));
    return await as(by).authority.hashOperation(by, address, data);
  };
  const cancel = (data: string, by = agent) => send(as(world.cast.admin).authority.cancel(by, address, data));
  const listed = async <T>(list: string): Promise<T[]> => {
    await program.follow();
    return (await getJson<{ items: T[] }>(program, `/v1/facilities/${address}/${list}?limit=200`)).items;
  };
  const verdicts = async () =>
    (await listed<ScheduledCall>("scheduled-calls")).map((one) => one.refusalCode ?? one.verdict);

  describe("of a purchase", () => {
    const FLOOR = 50_000n * 10n ** 6n;
    let operationId: string;
    before(() => start({ isPurchase: true }));
    after(stop);

    it("is told when a listed lease ends, and gets the command once the lot can be offered", async () => {
      const { leases } = as(agent);
      expect(await toAgent("ListedLeaseEnd")).to.deep.equal([]);
      await advanceTo(world.provider, START_AT + 80 * DAY_SEC);
      for (const period of [0, 1]) await send(leases.settle(1, period));
      await pass(60);
      await send(leases.declareDefault(1, 1));
      expect(await toAgent("ListedLeaseEnd")).to.deep.equal(["notice -"]);
      await pass(16);
      const { settledCount, endCount } = (await leases.lease(1)).status;
      for (let period = settledCount; period < endCount; period++) await send(leases.settle(1, period));
      expect(await toAgent("ListedLeaseEnd")).to.deep.equal(["warning workout offer --lot 1 --floor FLOOR"]);
    });

    it("has its offer told at once to the administrator and to each holder, also of posted shares", async () => {
      const { admin, equity, lessees, investors } = world.cast;
      const [poster, stranger] = [world.cast.servicer, lessees[1]!];
      const { classTokens, markets } = world.deployment.facilities[0]!;
      await presentCredential(world, as(admin), poster.address, await now());
      await send(
        as(investors[0]!)
          .classToken(classTokens[0]!)
          .transfer(poster, 10n ** 6n),
      );
      await world.provider.send("anvil_setBalance", [poster.address, toBeHex(10n ** 18n)]);
      await send(as(poster).classToken(classTokens[0]!).approve(world.deployment.addresses.markets, MaxUint256));
      await send(as(poster).markets.supplyCollateral(markets[0]!, 10n ** 6n, poster, "0x"));
      operationId = await schedule(offer(1, FLOOR));

      expect(outline(await told(admin, CALLS))).to.deep.equal([`warning govern show ${operationId}`]);
      const rpc = world.rpcUrl;
      const ready = new Date(((await now()) + ENFORCER_DELAY_SEC) * 1000).toISOString().slice(0, 10);
      for (const holder of [investors[0]!, equity, poster])
        expect((await told(holder, CALLS, { rpc })).map(({ text }) => text).join()).to.match(
          new RegExp(`Offer lot 1 .* no lower than 50,?000.* from ${ready} .* would accept it today\\.$`),
        );
      expect(await told(stranger, CALLS, { rpc })).to.deep.equal([]);
      expect((await told(poster, CALLS))[0], "without a node").to.include({ isToldOnce: true });
      expect(await toAgent("ListedLeaseEnd")).to.deep.equal(["notice -"]);
    });

    it("is told when its call is ready, and when it is about to expire", async () => {
      expect(await toAgent("ProposalReady")).to.deep.equal([]);
      await pass(7);
      expect(await toAgent("ProposalReady")).to.deep.equal([`warning staff execute --proposal ${operationId}`]);
      await pass(5);
      expect(await toAgent("ProposalReady")).to.deep.equal([`critical staff execute --proposal ${operationId}`]);
      await send(facility().offerLot(1, FLOOR));
      expect(await told(agent, [...CALLS, "ProposalReady", "ListedLeaseEnd"])).to.deep.equal([]);
    });

    it("is told on the auction's day 20, and of the lot again when its offer has lapsed", async () => {
      await pass(19.9);
      expect(await toAgent("AuctionEnding")).to.deep.equal([]);
      await pass(0.1);
      expect(await toAgent("AuctionEnding")).to.deep.equal(["warning workout offer --lot 1"]);
      expect(await listed<LotAuction>("auctions")).to.have.length(1);
      await pass(10);
      expect(await listed<LotAuction>("auctions")).to.deep.equal([]);
      expect(await toAgent("AuctionEnding")).to.deep.equal([]);
      expect(await toAgent("ListedLeaseEnd")).to.have.length(1);
    });

    it("may keep a call that only a standstill stops, but none that hides behind it", async () => {
      await send(facility().standstill(DAY_SEC));
      const calls = [offer(1, FLOOR), offer(1, 1n)];
      for (const data of calls) await schedule(data);
      const shown = await listed<ScheduledCall>("scheduled-calls");
      expect(shown.map(({ refusalCode, mustCancel }) => [refusalCode, mustCancel])).to.deep.equal([
        ["Facility_Standstill", false],
        ["Facility_WrongPrice", true],
      ]);
      await send(facility().standstill(0));
      for (const data of calls) await cancel(data);
      expect(await verdicts()).to.deep.equal([]);
    });

    it("has each far, impossible or malformed call named for cancelling, as is a former holder's", async () => {
      const { admin } = world.cast;
      const ids = [
        await schedule(offer(2, FLOOR)),
        await schedule(INTERFACES.facility.encodeFunctionData("accelerate")),
        await schedule(offer(1, FLOOR), 0, admin),
        await schedule(offer(1, FLOOR), (await now()) + 8 * DAY_SEC + 3600),
        await schedule(`${offer(1, FLOOR)}ff`, 2 ** 48 - 1),
        await schedule(offer(1, FLOOR).slice(0, 100)),
        await schedule(offer(1, FLOOR).replace(/(?<=^.{10})0/, "f")),
      ];
      await send(as(admin).authority.revokeRole(ENFORCER_ROLE_ID, admin));
      expect((await verdicts()).join(" ")).to.equal(
        "Facility_LotLeased Facility_NotCovenanted NoRole TooFar Malformed TooFar Malformed",
      );
      expect(outline(await told(admin, CALLS))).to.have.members(ids.map((id) => `critical govern cancel ${id}`));
    });

    it("cannot bury a call in a stock of others, and floods nobody with it", async () => {
      const { admin } = world.cast;
      for (let count = 0; count < 15; count++) await schedule(offer(1, MaxUint256) + toBeHex(count, 2000).slice(2));
      for (let count = 0; count < 30; count++) await schedule(offer(1, BigInt(count)), 2 ** 40);
      const buriedId = await schedule(offer(1, FLOOR + 1n));
      expect(await verdicts()).to.have.length(7 + 15 + 30 + 1);
      const notices = await told(admin, CALLS);
      // Two lots and ten more make twelve.
      expect(notices).to.have.length(12 + 1);
      expect(outline(notices)).to.include(`warning govern show ${buriedId}`);
      const stock = notices.find(({ task }) => task?.target === null)!;
      expect(stock.text).to.contain("41 more, of which 27 should be cancelled");
      expect(stock.task!.command).to.have.length(2 + 20);
      const { items } = await getJson<{ items: object[] }>(program, "/v1/access/operations?isOfAgent=false");
      expect(items).to.deep.equal([]);
    });

    it("has calls beyond the usual number, and those that a node cannot try, taken for unknown", async () => {
      for (let count = 2n; count < 14n; count++) await schedule(offer(1, FLOOR + count));
      expect((await verdicts()).filter((one) => one === "Unknown")).to.have.length(4);
      const call = { proposer: agent.address, to: address, data: offer(1, FLOOR), readyAt: await now() };
      const ethCall = (params: unknown[]) => world.provider.send("eth_call", params.slice(0, 2));
      expect(await judgeScheduledCall({ contracts: as(agent), ethCall }, call, await now())).to.deep.equal({
        kind: "Unknown",
      });
    });

    it("has its calls dropped a week after their time", async () => {
      await pass(16);
      expect(new Set(await verdicts())).to.deep.equal(new Set(["TooFar"]));
    });
  });

  describe("of a loan", () => {
    before(() => start({}));
    after(stop);

    it("may schedule the release of a dark lot before it has the money", async () => {
      const { valuation } = world.deployment.addresses;
      const code = await world.provider.getCode(valuation);
      // This appraisal says that no GPU has reported.
      const mock = await deployed(new MockAppraisal__factory(agent.connect(world.provider)).deploy());
      await world.provider.send("anvil_setCode", [valuation, await mock.getDeployedCode()]);
      await send(facility().declareCoverage(1, await now()));
      await world.provider.send("anvil_setCode", [valuation, code]);
      const calls = [MaxUint256, 1n].map((most) => INTERFACES.facility.encodeFunctionData("releaseLost", [1, most]));
      for (const data of calls) await schedule(data);
      expect(await verdicts()).to.deep.equal(["Passes", "Facility_PriceAbove"]);
      for (const data of calls) await cancel(data);
    });

    it("is told when it could accelerate, and no longer once it has", async () => {
      const runDates = async () => {
        while (!((await answerOrRefusal(facility().distribute.staticCall())) instanceof Error))
          await send(facility().distribute());
      };
      expect(await toAgent("Acceleration")).to.deep.equal([]);
      await advanceTo(world.provider, START_AT + 330 * DAY_SEC);
      await runDates();
      expect(await toAgent("Acceleration")).to.deep.equal([`warning workout accelerate --facility ${address}`]);
      await schedule(INTERFACES.facility.encodeFunctionData("accelerate"));
      await pass(7);
      await send(facility().accelerate());
      expect(await toAgent("Acceleration")).to.deep.equal([]);
    });
  });
});
