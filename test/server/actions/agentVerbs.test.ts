import { expect } from "chai";
import { MaxUint256, ZeroAddress, type Wallet } from "ethers";

import { INTERFACES, send } from "../../../server/protocol/contracts.ts";
import { AGENT_ROLE_ID, ENFORCER_ROLE_ID } from "../../../server/protocol/roles.ts";
import { headAt } from "../../../world/blockTime.ts";
import { actAs, deploySafes } from "../../../world/safe.ts";
import { runHere } from "../../worlds/commands.ts";
import { FREE, hour, USD, type MarketStage } from "../../worlds/market.ts";
import { DAY, HOUR, startWorkout, type WorkoutStage } from "./workoutStage.ts";

const WEEK = 7 * DAY;

interface Preview {
  readonly stage: string;
  readonly proposalId: string;
  readonly priceAssets: string;
  readonly floorAssets: string;
  readonly maxAssets: string;
  readonly bookAssets: string;
  readonly listedRentAssets: string;
  readonly tranches: { assets: string; claimAssets: string }[];
}

describe("the security agent's verbs", () => {
  let w: WorkoutStage;
  let s: MarketStage;
  let agent: Wallet;
  let restore: () => Promise<void>;

  before(async () => {
    w = await startWorkout();
    ({ s } = w);
    agent = s.cast.offices.AGENT;
    await send(s.cast.admin.connect(s.provider).sendTransaction({ to: agent, value: 10n ** 18n }));
    const { authority } = s.as(s.cast.admin);
    await send(authority.grantRole(AGENT_ROLE_ID, agent, 0));
    await send(authority.grantRole(ENFORCER_ROLE_ID, agent, WEEK));
    restore = await s.mark();
  });
  afterEach(() => restore());
  after(() => s.stop());

  const pass = async (sec: number) => s.reach((await headAt(s.provider)) + sec);
  const refusal = (line: string, wallet = agent) => w.run(wallet, line, 1);
  const runKeyless = (args: string[]) =>
    runHere(s.folder, { RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: s.rpcUrl }, args);
  const readPrice = () => w.facility().auctionPriceAssets(FREE);
  const readAuctions = async () =>
    (await w.facility().queryFilter(w.facility().filters.AuctionStarted())).map(({ args }) => args);
  const countScheduled = async () =>
    (await s.contracts.authority.queryFilter(s.contracts.authority.filters.OperationScheduled())).length;
  async function preview(line: string): Promise<Preview> {
    const [json] = /^\{[^]*?^\}|^\{.*\}$/m.exec(await w.run(agent, `${line} --json`))!;
    return (JSON.parse(json) as { preview: Preview }).preview;
  }

  /** A loan misses its first interest, and a stranger starts the auction of its lot. */
  async function enforce() {
    await w.perform("loan", { interestCureSec: HOUR });
    await s.reach(hour(97));
    await send(w.facility().distribute());
    await s.reach(hour(99));
    await send(w.facility().declareInterestDefault(0));
    await send(w.facility().startAuction(FREE));
  }

  async function seatSafe() {
    const safe = await (await deploySafes(s.cast.admin.connect(s.provider))).create();
    await w.run(s.cast.admin, `govern grant AGENT ${safe.address}`);
    return { safe, act: (line: string) => actAs(safe, s.folder, runKeyless, line.split(" ")) };
  }

  describe("offer", () => {
    it("holds the price by default, schedules once, and executes a week later", async () => {
      await enforce();
      const { stage, bookAssets, listedRentAssets, floorAssets } = await preview("workout offer --lot 3");
      expect(stage).to.equal("schedule");
      const [first] = await readAuctions();
      expect(BigInt(bookAssets) + BigInt(listedRentAssets)).to.be.closeTo(first!.floorAssets, USD);
      expect(await refusal("workout offer --lot 3")).to.include("Workout_TooEarly");
      expect(await refusal("workout offer --lot 3 --floor 300000")).to.include("without --floor");
      expect(await countScheduled()).to.equal(1);
      await pass(WEEK);
      expect(await w.run(agent, "workout offer --lot 3")).to.include("neither raised nor withdrawn");
      const heldAssets = await readPrice();
      expect(heldAssets).to.be.below(first!.startAssets).and.closeTo(BigInt(floorAssets), USD);
      await pass(20 * DAY);
      expect(await readPrice()).to.equal(heldAssets);
    });

    it("executes a stated floor only for the same floor, and shows what it leaves each tranche", async () => {
      await enforce();
      expect(await refusal("workout offer --lot 3 --floor 1")).to.match(/must be at least [\d,.]+ \w+ today/);
      const floor = ((await readPrice()) * 51n) / 100n / USD;
      const line = `workout offer --lot 3 --floor ${floor}`;
      expect(await w.run(agent, line)).to.include("below the lot's book value");
      await pass(WEEK);
      expect(await refusal("workout offer --lot 3")).to.include(`with --floor ${floor},`);
      const { tranches } = await preview(line);
      expect((await readAuctions()).at(-1)!.floorAssets).to.equal(floor * USD);
      expect(tranches[0]!.assets).to.equal(tranches[0]!.claimAssets);
      expect(tranches.reduce((sum, { assets }) => sum + BigInt(assets), 0n)).to.be.closeTo(floor * USD, 1_000n * USD);
    });

    it("schedules nothing that the facility would refuse today, by this verb or by govern", async () => {
      await w.perform("purchase");
      expect(await refusal("workout offer --lot 3")).to.include("still under its listed lease");
      const line = `govern propose facility1.offerLot 3 ${MaxUint256} --no-rehearsal`;
      expect(await refusal(line))
        .to.include("Facility_LotLeased")
        .and.include("told to cancel");
      expect(await refusal("workout accelerate")).to.include("is a purchase");
      expect(await countScheduled()).to.equal(0);
    });

    it("lets govern propose no call for a far day", async () => {
      await enforce();
      const line = `govern propose facility1.offerLot 3 ${MaxUint256}`;
      expect(await refusal(`${line} --at 2026-03-01T00:00Z`)).to.include("more than eight days");
      expect(await w.run(agent, line)).to.include("Hold the price of lot 3");
    });

    it("waits behind a standstill, which a Safe ends in the batch that holds the price", async () => {
      await enforce();
      const { act } = await seatSafe();
      await act("workout standstill --days 10");
      const stoppedAssets = await readPrice();
      expect(await refusal("workout offer --lot 3 --floor 1")).to.include("must be at least");
      await act("workout offer --lot 3");
      await pass(WEEK);
      expect(await act("workout offer --lot 3").catch(String)).to.include("--end-standstill");
      expect((await act("workout offer --lot 3 --end-standstill")).receipts).to.have.length(1);
      await pass(10 * DAY);
      expect(await readPrice()).to.equal(stoppedAssets);
    });

    it("can be withdrawn by the agent, cancelled by the administrator, and scheduled again after it lapsed", async () => {
      await enforce();
      const { proposalId } = await preview("workout offer --lot 3");
      await w.run(agent, `staff cancel --proposal ${proposalId}`);
      await w.run(agent, "workout offer --lot 3");
      expect((await runKeyless(["govern", "list"])).out)
        .to.include("Hold the price")
        .and.include("would accept it");
      await w.run(s.cast.admin, `govern cancel ${proposalId}`);
      await w.run(agent, "workout offer --lot 3");
      await pass(2 * WEEK);
      expect((await preview("workout offer --lot 3")).stage).to.equal("schedule");
      expect(await readAuctions()).to.have.length(1);
    });

    it("refuses a stranger, and an agent whose delay is being lowered", async () => {
      await enforce();
      expect(await refusal("workout offer --lot 3", s.alice)).to.include("needs the role AGENT");
      await send(s.as(s.cast.admin).authority.grantRole(ENFORCER_ROLE_ID, agent, HOUR));
      expect(await refusal("workout offer --lot 3")).to.include("Agent_ShortDelay");
    });
  });

  describe("accelerate", () => {
    it("refuses a sound loan, and enforces one whose breach has lasted", async () => {
      await w.perform("loan", { maxLtvBps: 100, covenantCureSec: HOUR });
      expect(await refusal("workout accelerate")).to.include("Only a loan in early amortisation");
      const turn = w.keeper();
      for (const at of [52, 54, 56]) await turn(hour(at));
      const { proposalId, tranches } = await preview("workout accelerate");
      expect(tranches).to.have.length(2);
      await s.report(57 + 24 * 7);
      await turn();
      expect(await w.run(agent, `staff execute --proposal ${proposalId}`)).to.include("starts enforcement for good");
      expect(await w.facility().queryFilter(w.facility().filters.DefaultDeclared())).to.have.length(1);
    });
  });

  describe("release-lost", () => {
    async function burn() {
      await w.perform("loan", { minCoverageBps: 9_000 });
      await w.keeper()(hour(57));
    }

    it("schedules without the money, and a Safe pays the facility directly after a payment date", async () => {
      await burn();
      const { safe, act } = await seatSafe();
      await act("workout release-lost --lot 3");
      await w.keeper()(hour(58 + 24 * 7));
      expect(await w.facility().paymentCount()).to.equal(1n);
      await send(s.coinOf(agent).mint(safe.address, 1_000_000n * USD));
      await act("workout release-lost --lot 3");
      expect(await s.contracts.registry.lienHolder(FREE)).to.equal(ZeroAddress);
      const [settled] = await w.facility().queryFilter(w.facility().filters.LossSettled());
      expect(await s.coinOf(agent).balanceOf(safe.address)).to.equal(1_000_000n * USD - settled!.args[1]);
      expect(await countScheduled()).to.equal(1);
    });

    it("keeps the scheduled limit, and is not executed through the access manager", async () => {
      await burn();
      expect(await refusal("workout release-lost --lot 3 --max-price 1000")).to.include("above the limit");
      const { proposalId, maxAssets } = await preview("workout release-lost --lot 3");
      await pass(WEEK);
      await send(s.coinOf(agent).mint(agent, 1_000_000n * USD));
      expect(await refusal("workout release-lost --lot 3 --max-price 900000")).to.include("Workout_OtherScheduled");
      expect(await refusal(`govern execute ${proposalId}`)).to.include(`staff execute --proposal ${proposalId}`);
      expect((await preview(`staff execute --proposal ${proposalId}`)).maxAssets).to.equal(maxAssets);
      expect(await s.contracts.registry.lienHolder(FREE)).to.equal(ZeroAddress);
    });
  });

  describe("a subscription", () => {
    const SUBSCRIBE = "invest subscribe --class 0 --amount 100";
    const setRole = (name: "standstill" | "releaseLost", roleId: bigint) =>
      send(
        s
          .as(s.cast.admin)
          .authority.setTargetFunctionRole(w.made.address, [INTERFACES.facility.getFunction(name).selector], roleId),
      );

    it("waits until each of the agent's functions has its role", async () => {
      await w.create("loan");
      for (const [name, roleId] of [
        ["standstill", 0n],
        ["releaseLost", AGENT_ROLE_ID],
      ] as const) {
        await setRole(name, roleId);
        expect(await refusal(SUBSCRIBE, s.alice)).to.include(`staff give-roles --facility ${w.made.address}`);
        expect(await refusal("staff give-roles", agent)).to.include("needs the role ADMIN");
        await w.run(s.cast.admin, "staff give-roles");
        await w.run(s.alice, SUBSCRIBE);
      }
      expect(await refusal("staff give-roles", s.cast.admin)).to.include("Staff_HasRoles");
    });

    it("gets those roles in two steps from an administrator with a delay", async () => {
      await w.create("loan");
      await setRole("standstill", 0n);
      await send(s.as(s.cast.admin).authority.grantRole(0, agent, HOUR));
      await w.run(agent, "staff give-roles");
      expect(await refusal("staff give-roles")).to.include("Staff_TooEarly");
      expect(await refusal(SUBSCRIBE, s.alice)).to.include("Agent_NoRoles");
      await pass(HOUR);
      await w.run(agent, "staff give-roles");
      await w.run(s.alice, SUBSCRIBE);
    });

    it("needs one account with both roles, and none with a shorter delay", async () => {
      const { admin } = s.cast;
      const { authority } = s.as(admin);
      await w.create("loan");
      await w.run(admin, `govern revoke AGENT ${admin.address}`);
      await send(authority.revokeRole(AGENT_ROLE_ID, agent));
      await send(authority.grantRole(AGENT_ROLE_ID, s.bob, 0));
      expect(await refusal(SUBSCRIBE, s.alice)).to.include("Agent_Missing");
      await w.run(admin, `govern grant AGENT ${agent.address}`);
      await w.run(s.alice, SUBSCRIBE);
      const hasty = `govern call authority.grantRole ENFORCER ${s.bob.address} ${WEEK - 1}`;
      expect(await refusal(hasty, admin)).to.include("less than seven days");
      await send(authority.grantRole(ENFORCER_ROLE_ID, s.bob, WEEK - 1));
      expect(await refusal(SUBSCRIBE, s.alice)).to.include(`govern revoke AGENT ${s.bob.address}`);
    });
  });
});
