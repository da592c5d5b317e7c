import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import type { Wallet } from "ethers";

import type { QueueItem } from "../../server/actions/staff/queueItem.ts";
import { messageOf } from "../../server/base/failure.ts";
import { governanceOf } from "../../server/cli/govern/authority.ts";
import { reviewLending } from "../../server/cli/govern/lending.ts";
import { ROLES } from "../../server/deploy/governance.ts";
import { deployed, INTERFACES, send } from "../../server/protocol/contracts.ts";
import type { Deployment } from "../../server/protocol/deployment.ts";
import { PUBLIC_ROLE_ID } from "../../server/protocol/restricted.ts";
import type { Summary } from "../../server/schemas/api.ts";
import { Authority__factory } from "../../types/factories/governance/Authority__factory.ts";
import { presentCredential } from "../../world/seed.ts";
import { until } from "../../world/until.ts";
import { blocks } from "../docs/markdown.ts";
import { runShell, startService, untilReady } from "../worlds/commands.ts";
import { databaseOf } from "../worlds/database.ts";
import { DEPLOYER, GENESIS_AT } from "../worlds/deploying.ts";
import { CAST, FILE, startGuardedStage, type GuardedStage } from "./guardedStage.ts";

describe("lending on a guarded deployment", function () {
  this.timeout(900_000);
  const { admin: staff, lender, operator } = CAST;
  const CREATION = INTERFACES.markets.getFunction("createMarket").selector;
  const CREATING = "govern call markets.createMarket facility1.market0";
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
    send(g.as(DEPLOYER).authority.setTargetFunctionRole(g.as(DEPLOYER).markets, [CREATION], roleId));

  before(async () => {
    g = await startGuardedStage();
    await g.run(DEPLOYER, g.creation(FILE, "1"));
  });
  after(() => g.stage.stop());
  beforeEach(async () => {
    back = await g.mark();
  });
  afterEach(() => back());

  const admit = ({ address }: Wallet) => presentCredential({ cast: CAST }, g.as(DEPLOYER), address, GENESIS_AT);

  it("is asked for in the staff's queue after the raise, and opened by the guide's commands", async () => {
    await g.handOver();
    const store = { RACKBOND_DATA: "api", DATABASE_URL: await databaseOf(join(g.stage.folder, "api")) };
    const { RACKBOND_GAS_KEY: _, ...chain } = g.variablesOf(staff);
    const { url, stop } = await startService(g.stage.folder, { ...chain, ...store }, "api");
    const queued = async () => {
      const head = await g.stage.provider.getBlockNumber();
      const blockCount = async () => ((await (await fetch(`${url}/v1/summary`)).json()) as Summary).blockCount;
      await until(async () => Number(await blockCount()) > head, "the newest block", { everyMs: 500 });
      const { items } = JSON.parse(await g.run(staff, `staff queue --api ${url} --json`)) as { items: QueueItem[] };
      return items.filter(({ itemId }) => itemId.startsWith("market/")).map(({ commands }) => commands[0]!.join(" "));
    };
    try {
      await untilReady(url);
      expect(await queued()).to.deep.equal([]);
      await g.perform();
      expect(await queued()).to.deep.equal([`govern propose markets.createMarket ${place().markets[0]!.id}`]);

      const guide = blocks(readFileSync("docs/guide/first-deal.md", "utf8"));
      const [propose, execute] = guide
        .find(({ info }) => info === "sh lending")!
        .code.trim()
        .split("\n");
      const first = await runShell(g.stage.folder, g.variablesOf(staff), propose!);
      expect(first.code, first.said).to.equal(0);
      expect(await queued()).to.deep.equal([]);
      await g.give(lender, g.deployment().addresses.markets);
      await g.refusal(lender, "invest supply --amount 1");

      await g.wait(ROLES.RISK.delaySec);
      const variables = { ...g.variablesOf(staff), PROPOSAL: /\bid: (0x\w{64})/.exec(first.out)![1]! };
      const second = await runShell(g.stage.folder, variables, execute!);
      expect(second.code, second.said).to.equal(0);
      expect(await queued()).to.deep.equal([]);
    } finally {
      await stop();
    }
    await g.run(lender, "invest supply --amount 1");
    expect(await verified()).to.deep.include({ marketCreation: "restricted", unknownMarkets: [] });
    await g.run(staff, "govern call markets.pauseBorrowing facility1.market0");
    expect(await g.as(staff).markets.isBorrowingPaused(place().markets[0]!.id)).to.equal(true);
  });

  it("gets no market during the raise", async () => {
    expect(await g.refusal(DEPLOYER, CREATING)).to.contain("is not performing");
  });

  for (const [name, insider] of Object.entries({ "sponsor and operator": operator, lessee: CAST.lessees[0]! }))
    it(`gets no market while the ${name} holds most of tranche A`, async () => {
      await admit(insider);
      await g.perform(insider, 5_100n);
      expect(await g.refusal(DEPLOYER, CREATING)).to.match(/hold 51\D[^]* of this tranche/);
    });

  it("gets one while they hold half, but not by a proposal after which they bought more", async () => {
    await admit(operator);
    await g.perform(operator, 5_000n);
    await g.handOver();
    const proposed = await g.run(staff, "govern propose markets.createMarket facility1.market0 --json");
    const token = g.as(lender).classToken(place().classTokens[0]!);
    await send(token.transfer(operator, await token.balanceOf(lender)));
    expect(await g.run(staff, "govern list")).to.contain("Do not sign this");
    await g.wait(ROLES.RISK.delaySec);
    const execution = `govern execute ${/"id": ?"(0x\w+)"/.exec(proposed)![1]!}`;
    expect(await g.refusal(staff, execution)).to.match(/hold 100\D[^]* of this tranche/);
  });

  for (const [name, roleId] of [
    ["the administrator's role", ROLES.ADMIN.roleId],
    ["the public role", PUBLIC_ROLE_ID],
    ["a role without a delay", ROLES.AUDITOR.roleId],
  ] as const)
    it(`does not give createMarket ${name}, and deploy verify names that`, async () => {
      const giving = (role: bigint | string) => `authority.setTargetFunctionRole markets ${CREATION} ${role}`;
      expect(await g.refusal(DEPLOYER, `govern call ${giving(roleId)}`)).to.contain("could create a market");
      await giveRole(roleId);
      const { marketCreation, said } = await verified();
      expect([marketCreation, said.includes(giving("RISK"))]).to.deep.equal(["open", true]);
      await g.run(DEPLOYER, `govern call ${giving("RISK")}`);
    });

  it("is not left to an access manager that gives createMarket no role", async () => {
    const { authority, markets } = g.as(DEPLOYER);
    const other = await deployed(new Authority__factory(authority.runner as Wallet).deploy(DEPLOYER));
    const moving = `govern call authority.updateAuthority markets ${await other.getAddress()}`;
    expect(await g.refusal(DEPLOYER, moving)).to.contain("could create a market");
    await send(authority.updateAuthority(markets, other));
    expect(await verified()).to.include({ marketCreation: "open" });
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

  it("has a market with a false price named by deploy verify, whatever the file says", async () => {
    const params = marketWith({ oracle: place().prices[1] });
    await send(g.as(DEPLOYER).markets.createMarket(params));
    const [falseId] = (await verified()).unknownMarkets;
    const markets = [...place().markets, { id: falseId!, ...params }];
    write("deployment.json", { ...g.deployment(), facilities: [{ ...place(), markets }] } satisfies Deployment);
    expect((await verified()).said).to.match(
      new RegExp(`${falseId} is not the platform's.*not its tranche's ClassPrice`),
    );
  });

  it("refuses the risk manager's proposal of any other market than a tranche A's own", async () => {
    await g.perform();
    await g.handOver();
    const { gate } = g.deployment().addresses;
    const cases = {
      "not its tranche's ClassPrice": { oracle: place().prices[1] },
      "not the most senior tranche": { collateralToken: place().classTokens[1], oracle: place().prices[1] },
      "no tranche of the deployment file": { collateralToken: gate },
      "lends another token": { loanToken: gate },
      "rate model is not": { irm: gate },
      "the deployment file lacks it": { lltv: "1" },
    };
    for (const [reason, changes] of Object.entries(cases)) {
      write("market.json", marketWith(changes));
      for (const flags of ["", " --no-rehearsal", ` --as ${staff.address}`])
        expect(await g.refusal(staff, `govern propose markets.createMarket @market.json${flags}`)).to.contain(reason);
    }
  });

  it("is not called safe without the markets' first events", async () => {
    const late = { ...g.deployment(), startBlock: await g.stage.provider.getBlockNumber() };
    const review = await reviewLending(await governanceOf(late, g.stage.provider)).catch(messageOf);
    expect(review).to.be.a("string").and.contain("events of the lending markets");
  });
});
