import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { id } from "ethers";
import { readDeployment } from "../../../server/cli/commandContext.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { referenceDayOf } from "../../../server/protocol/financing/referenceDay.ts";
import { DAY_SEC, YEAR_SEC } from "../../../server/protocol/seconds.ts";
import { gpuModel } from "../../../world/catalogue.ts";
import { signQuotes } from "../../../world/quotes.ts";
import { runHere } from "../../worlds/commands.ts";
import { startDeployed } from "../../worlds/deployed.ts";

// The contracts take any market and curve. These tests hold what `rackbond facility` chooses by default.

const TODAY_AT = Date.UTC(2026, 0, 1) / 1000;
const MODEL = gpuModel("H200");

describe("Findings: what a new facility exposes lenders to", function () {
  this.timeout(300_000);
  let world: Awaited<ReturnType<typeof startDeployed>>;
  let snapshot: unknown;
  const file = (name: string) => join(world.folder, name);
  const contracts = () => contractsAt(world.deployment.addresses, world.cast.admin.connect(world.provider));

  /** Creates a loan with a class A of 36 months, and a thin class B. */
  function attempt(...flags: string[]) {
    const template = dealTemplate("2026-03-01");
    const senior = template.classes[0]!;
    const classes = [
      { ...senior, principal: "5,600,000" },
      { ...senior, name: "B", principal: "400,000" },
    ];
    // A lease by the hour need not be open yet.
    const lots = [{ ...template.lots[0], lease: { gpuHourRate: "2.40" } }];
    writeFileSync(file("deal.json"), JSON.stringify({ ...template, ownership: "loan", lots, classes, fees: [] }));
    const { admin, sponsor } = world.cast;
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.chain.url,
      RACKBOND_GAS_KEY: `plain:${admin.privateKey}`,
    };
    const line = `facility --deal deal.json --sponsor ${sponsor.address} --state state.json --json`;
    return runHere(world.folder, variables, [...line.split(" "), ...flags]);
  }
  async function create(...flags: string[]) {
    const outcome = await attempt(...flags);
    expect(outcome.code, outcome.said).to.equal(0);
    return outcome;
  }
  /** Registers a lot, and returns the flag that lists it. */
  async function listedLot() {
    const { registry } = contracts();
    await send(registry.addModel(MODEL.name, 700));
    await send(registry.registerSite("0x5553", id("grid")));
    await send(registry.registerLot(1, id(MODEL.name), 256, 10n ** 13n, TODAY_AT, id("boards")));
    return ["--lots", "1"];
  }
  async function fix(day: number, rateCents: number) {
    const { computeIndex } = contracts();
    for (const { address } of world.cast.publishers) await send(computeIndex.listPublisher(address, true));
    const quoted = {
      modelId: id(MODEL.name),
      dayAt: TODAY_AT + day * DAY_SEC,
      rateWad: BigInt(rateCents) * 10n ** 16n,
    };
    await send(computeIndex.fix(...(await signQuotes(computeIndex, world.cast.publishers, quoted))));
  }

  before(async () => {
    world = await startDeployed();
  });
  beforeEach(async () => {
    snapshot = await world.provider.send("evm_snapshot", []);
  });
  afterEach(async () => {
    rmSync(file("state.json"), { force: true });
    writeFileSync(file("deployment.json"), JSON.stringify(world.deployment));
    await world.provider.send("evm_revert", [snapshot]);
  });
  after(() => world.stop());

  it("is only the most senior class, and nothing before the risk manager creates its market", async () => {
    await create(...(await listedLot()));
    const { classTokens, markets } = readDeployment(file("deployment.json")).facilities[0]!;
    expect(markets.map(({ collateralToken }) => classTokens.indexOf(collateralToken))).to.deep.equal([0]);
    expect(await contracts().markets.queryFilter(contracts().markets.filters.CreateMarket())).to.deep.equal([]);
  });

  it("is no facility without listed lots, where a sham lease would raise the price", async () => {
    expect((await attempt()).said).to.contain("would list no lots");
  });

  it("has a book value that follows a live index down", async () => {
    const { valuation } = contracts();
    await fix(-3, 200);
    expect((await create(...(await listedLot()))).said).to.not.contain("follows no rent index");
    await fix(-2, 140);
    await fix(-1, 100);
    expect(Number(await valuation.bookAssets(1))).to.be.within(4.9e12, 5.1e12);
    // A proposed curve must stay the same call while further days are fixed, but not once the publishers have stopped.
    expect(await referenceDayOf(contracts(), MODEL.name, TODAY_AT)).to.equal(TODAY_AT - 3 * DAY_SEC);
    expect(await referenceDayOf(contracts(), MODEL.name, TODAY_AT, TODAY_AT + 5 * DAY_SEC)).to.equal(0);
  });

  it("follows no index whose publishers have stopped, and says so", async () => {
    await fix(-1, 200);
    await world.provider.send("evm_mine", [TODAY_AT + 5 * DAY_SEC]);
    expect((await create(...(await listedLot()))).said).to.contain(`${MODEL.name} follows no rent index`);
    const { referenceWad, residualBps } = await contracts().valuation.curve(id(MODEL.name));
    expect([referenceWad, residualBps.length > 0]).to.deep.equal([0n, true]);
  });

  it("has the lending rates that the rules state", async () => {
    await create(...(await listedLot()));
    const market = readDeployment(file("deployment.json")).facilities[0]!.markets[0]!;
    const model = contracts().rateModel(market.irm);
    const page = readFileSync(join(import.meta.dirname, "../../../docs/rules/capital.md"), "utf8").replace(/ +/g, " ");
    const totals = { totalSupplyAssets: 100, totalSupplyShares: 0, totalBorrowShares: 0, lastUpdateAt: 0, feeWad: 0 };
    for (const lent of [50, 80, 90, 100]) {
      const rateWad = await model.borrowRate.staticCall(market, { ...totals, totalBorrowAssets: lent });
      const paid = (Number(rateWad) * YEAR_SEC) / 1e16;
      expect(page).to.contain(`| ${lent} % | ${paid.toFixed(2)} % | ${((paid * lent) / 100).toFixed(2)} % |`);
    }
  });
});
