import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import type { Wallet } from "ethers";

import { messageOf } from "../../server/base/failure.ts";
import { governanceOf } from "../../server/cli/govern/authority.ts";
import { reviewLending } from "../../server/cli/govern/lending.ts";
import { MARKET_CREATION, ROLES } from "../../server/deploy/governance.ts";
import { LLTV_WAD } from "../../server/deploy/parameters.ts";
import { deployed, INTERFACES, send } from "../../server/protocol/contracts.ts";
import type { Deployment } from "../../server/protocol/deployment.ts";
import { PERMITS, selectorOf } from "../../server/protocol/permits.ts";
import { PUBLIC_ROLE_ID } from "../../server/protocol/restricted.ts";
import { Authority__factory } from "../../types/factories/governance/Authority__factory.ts";
import { blocks } from "../docs/markdown.ts";
import { runShell } from "../worlds/commands.ts";
import { DEPLOYER } from "../worlds/deploying.ts";
import { CAST, FILE, startGuardedStage, type GuardedStage } from "./guardedStage.ts";

describe("lending on a guarded deployment", function () {
  this.timeout(900_000);
  const { admin: staff, lender } = CAST;
  const OPENING = "govern call gate.listHolder markets true";
  let g: GuardedStage;
  let back: () => Promise<void>;

  const write = (name: string, json: unknown) => writeFileSync(join(g.stage.folder, name), JSON.stringify(json));
  const place = () => g.deployment().facilities[0]!;
  const marketWith = (changes: object) => {
    const { id: _, ...params } = place().markets[0]!;
    return { ...params, ...changes };
  };
  const verified = async () => {
    const { out, said } = await g.outcome(staff, "deploy verify --json");
    return { ...(JSON.parse(out) as { marketCreation: string; unknownMarkets: string[] }), said };
  };
  const giveRole = (roleId: bigint) =>
    send(g.as(DEPLOYER).authority.setTargetFunctionRole(g.as(DEPLOYER).markets, [MARKET_CREATION.selector], roleId));

  before(async () => {
    g = await startGuardedStage();
  });
  after(() => g.stage.stop());
  beforeEach(async () => {
    back = await g.mark();
  });
  afterEach(() => back());

  describe("rackbond facility", () => {
    const senior = FILE.classes[0]!;
    const create = async (file: object, flags = "") => {
      const { code, said } = await g.outcome(DEPLOYER, `${g.creation(file, "1")} --state once.json${flags}`);
      expect(code, said).to.equal(0);
      rmSync(join(g.stage.folder, "once.json"));
      return { said, marketCount: g.deployment().facilities.at(-1)!.markets.length };
    };
    const weak = { ...FILE, minDscr: "1.05x", classes: [{ ...senior, principal: "8,000,000" }] };

    it("gives the template's tranche A a market, and names its weakest month's cover", async () => {
      const { said, marketCount } = await create(FILE);
      expect(said).to.match(/tranche A would keep about 57\.\d % of its claim/);
      expect([marketCount, /bids alone|too weak/.test(said)]).to.deep.equal([1, false]);
    });

    it("says nothing of a strong deal's cover", async () => {
      const { said, marketCount } = await create({ ...FILE, classes: [{ ...senior, principal: "6,000,000" }] });
      expect(said).not.to.contain("would keep about");
      expect(marketCount).to.equal(1);
    });

    it("gives none to a tranche that would keep less than half", async () => {
      const { said, marketCount } = await create(weak);
      expect(said).to.match(/get no market[^]*would keep about 4\d\.?\d? % of its claim/);
      expect(marketCount).to.equal(0);
    });

    it("gives that tranche one if it is asked for, with the same note", async () => {
      const { said, marketCount } = await create(weak, " --add-classes A");
      expect([said.includes("would keep about 4"), marketCount]).to.deep.equal([true, 1]);
    });

    it("gives none to a tranche that falls below par while paid rent waits for its date", async () => {
      const [lot] = FILE.lots;
      const lots = [{ ...lot, lease: { ...lot!.lease, purchase: "1" } }];
      const line = g.creation({ ...FILE, paymentFrequency: "half-yearly", lots }, "2");
      const { said } = await g.outcome(DEPLOYER, `${line} --dry-run`);
      expect(said).to.match(/get no market[^]*can fall to about 5\d\.?\d? % of par although all rent is paid/);
    });

    it("refuses a market for a junior tranche", async () => {
      const classes = [senior, { ...senior, name: "B", principal: "400,000" }];
      const line = g.creation({ ...FILE, minDscr: "1.1x", classes }, "1");
      for (const names of ["B", "all"])
        expect(await g.refusal(DEPLOYER, `${line} --add-classes ${names}`)).to.contain("only against the most senior");
    });
  });

  describe("with the template's facility", () => {
    before(() => g.run(DEPLOYER, g.creation(FILE, "1")));

    it("is opened by the guide's commands after the hand-over", async () => {
      await g.handOver();
      const guide = blocks(readFileSync("docs/guide/first-deal.md", "utf8"));
      const [verify, propose, execute] = guide
        .find(({ info }) => info === "sh lending")!
        .code.trim()
        .split("\n");
      const first = await runShell(g.stage.folder, g.variablesOf(staff), `${verify}\n${propose}`);
      expect(first.out, first.said).to.contain("marketCreation: restricted").and.contain("unknownMarkets: none");
      expect(first.said).to.contain("independent bidder").and.not.contain("lending is unsafe");
      await g.give(lender, g.deployment().addresses.markets);
      expect(await g.refusal(lender, "invest supply --amount 1")).to.contain("Lending is closed");

      await g.wait(ROLES.LISTER.delaySec);
      const variables = { ...g.variablesOf(staff), PROPOSAL: /\bid: (0x\w{64})/.exec(first.out)![1]! };
      const second = await runShell(g.stage.folder, variables, execute!);
      expect(second.code, second.said).to.equal(0);
      const { code, out, said } = await g.outcome(lender, "invest supply --amount 1");
      expect(code, said).to.equal(0);
      expect(out + said)
        .to.contain("no rated, independent lessee: 1")
        .and.contain("not funded yet");
      const warnsOfPause = async () =>
        /has paused borrowing here/.test(JSON.stringify(await g.outcome(lender, "invest supply --amount 1 --dry-run")));
      expect(await warnsOfPause()).to.equal(false);
      await g.run(staff, "govern call markets.pauseBorrowing facility1.market0");
      expect(await warnsOfPause()).to.equal(true);
    });

    for (const [name, roleId] of [
      ["the administrator's role", ROLES.ADMIN.roleId],
      ["the public role", PUBLIC_ROLE_ID],
      ["a role without a delay", ROLES.AUDITOR.roleId],
    ] as const)
      it(`is not opened while createMarket has ${name}, which govern does not give it`, async () => {
        const giving = (role: bigint | string) =>
          `govern call authority.setTargetFunctionRole markets ${MARKET_CREATION.selector} ${role}`;
        expect(await g.refusal(DEPLOYER, giving(roleId))).to.contain("could create a market");
        await giveRole(roleId);
        expect(await g.refusal(DEPLOYER, OPENING)).to.contain(giving("RISK").replace("call", "propose"));
        const { marketCreation, said } = await verified();
        expect([marketCreation, said.includes("can create a market")]).to.deep.equal(["open", true]);
        await g.run(DEPLOYER, giving("RISK"));
        await g.run(DEPLOYER, OPENING);
      });

    it("is not left to an access manager that gives createMarket no role", async () => {
      const { authority, markets } = g.as(DEPLOYER);
      const other = await deployed(new Authority__factory(authority.runner as Wallet).deploy(DEPLOYER));
      const moving = `govern call authority.updateAuthority markets ${await other.getAddress()}`;
      expect(await g.refusal(DEPLOYER, moving)).to.contain("could create a market");
      await send(authority.updateAuthority(markets, other));
      expect(await verified()).to.include({ marketCreation: "open" });
    });

    it("is not opened while the deployment file lacks a market, until its entry is added", async () => {
      const whole = g.deployment();
      const [market] = place().markets;
      write("deployment.json", { ...whole, facilities: [{ ...place(), markets: [] }] });
      expect((await verified()).unknownMarkets).to.deep.equal([market!.id]);
      const entry = JSON.parse(/add (\{.*\})/.exec(await g.refusal(DEPLOYER, OPENING))![1]!) as unknown;
      expect(entry).to.deep.equal(market);
      write("deployment.json", whole);
      await g.run(DEPLOYER, OPENING);
    });

    it("has its token's changed access rule named by deploy verify, although the deployment file lacks it", async () => {
      const [whole, { authority, classToken }] = [g.deployment(), g.as(DEPLOYER)];
      const token = place().classTokens[0]!;
      const { selector } = classToken(token).forcedTransfer.fragment;
      await send(authority.setTargetFunctionRole(token, [selector], PUBLIC_ROLE_ID));
      write("deployment.json", { ...whole, facilities: [] });
      const { said } = await verified();
      write("deployment.json", whole);
      expect(said).to.contain(`classToken.forcedTransfer at ${token} is for EVERYBODY`);
    });

    it("is not opened beside a market with a false price, whatever the file says", async () => {
      const params = marketWith({ oracle: place().prices[1] });
      await send(g.as(DEPLOYER).markets.createMarket(params));
      const [falseId] = (await verified()).unknownMarkets;
      expect(await g.refusal(DEPLOYER, OPENING)).to.contain(`${falseId} is unsafe`);
      const markets = [...place().markets, { id: falseId!, ...params }];
      write("deployment.json", { ...g.deployment(), facilities: [{ ...place(), markets }] } satisfies Deployment);
      expect(await g.refusal(DEPLOYER, OPENING)).to.contain("not its tranche's ClassPrice");
    });

    it("is not opened by a proposal that was sound when it was made", async () => {
      await g.handOver();
      const proposed = await g.run(staff, "govern propose gate.listHolder markets true --json");
      const [{ authority, markets }, params] = [g.as(staff), marketWith({ oracle: place().prices[1] })];
      await send(authority.schedule(markets, INTERFACES.markets.encodeFunctionData("createMarket", [params]), 0));
      expect(await g.run(staff, "govern list")).to.contain("Do not sign this");
      await g.wait(ROLES.RISK.delaySec);
      await send(markets.createMarket(params));
      const execution = `govern execute ${/"id": ?"(0x\w+)"/.exec(proposed)![1]!}`;
      expect(await g.refusal(staff, execution)).to.contain("is unsafe");
    });

    it("refuses the risk manager's proposal of any other market than a tranche A's own", async () => {
      await send(g.as(DEPLOYER).markets.enableLltv(LLTV_WAD));
      await g.handOver();
      const { gate } = g.deployment().addresses;
      const cases = {
        "not its tranche's ClassPrice": { oracle: place().prices[1] },
        "a junior tranche": { collateralToken: place().classTokens[1], oracle: place().prices[1] },
        "no tranche of the deployment file": { collateralToken: gate },
        "lends another token": { loanToken: gate },
        "rate model is not": { irm: gate },
        "above 50 %": { lltv: String(LLTV_WAD) },
      };
      for (const [reason, changes] of Object.entries(cases)) {
        write("market.json", marketWith(changes));
        for (const flags of ["", " --no-rehearsal", ` --as ${staff.address}`])
          expect(await g.refusal(staff, `govern propose markets.createMarket @market.json${flags}`)).to.contain(reason);
      }
    });

    const toEverybody = (selectors: string) =>
      `govern call authority.setTargetFunctionRole markets ${selectors} ${PUBLIC_ROLE_ID}`;

    it("keeps createMarket's role if it is the second selector of a call", async () => {
      const selectors = `${INTERFACES.markets.getFunction("enableLltv").selector},${MARKET_CREATION.selector}`;
      expect(await g.refusal(DEPLOYER, toEverybody(selectors))).to.contain("could create a market");
    });

    it("keeps createMarket's role after the factory was opened", async () => {
      const { authority, facilities } = g.as(DEPLOYER);
      await send(authority.setTargetFunctionRole(facilities, [selectorOf(PERMITS.CLOSED)], ROLES.ADMIN.roleId));
      expect(await g.refusal(DEPLOYER, toEverybody(MARKET_CREATION.selector))).to.contain("could create a market");
    });

    it("is not called safe without the markets' first events", async () => {
      const late = { ...g.deployment(), startBlock: await g.stage.provider.getBlockNumber() };
      const review = await reviewLending(await governanceOf(late, g.stage.provider)).catch(messageOf);
      expect(review).to.be.a("string").and.contain("events of the lending markets");
    });

    it("warns of listing Leverage, and of a delisting", async () => {
      const saidOf = async (call: string) => (await g.outcome(DEPLOYER, `govern call gate.listHolder ${call}`)).said;
      expect(await saidOf("leverage true")).to.contain("outside the scope for an audit");
      await g.run(DEPLOYER, OPENING);
      expect(await saidOf("markets false")).to.contain("no emergency stop");
    });
  });
});
