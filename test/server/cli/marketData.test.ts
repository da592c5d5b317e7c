import { cpSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { encodeBytes32String, formatEther, id, type Wallet } from "ethers";

import type { Program } from "../../../server/local.ts";
import { dayText } from "../../../server/model/risk/figureWords.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import type { Model } from "../../../server/schemas/registry.ts";
import type { LotValue } from "../../../server/schemas/values.ts";
import { headAt } from "../../../world/blockTime.ts";
import { actAs, deploySafes } from "../../../world/safe.ts";
import { runHere, runShell } from "../../worlds/commands.ts";
import { FREE, hour, MODEL, startMarket, type MarketStage } from "../../worlds/market.ts";
import { getJson, startRunning, startWorld, type Page, type RunningWorld } from "../../worlds/withProgram.ts";

const GUIDE = readFileSync(join(import.meta.dirname, "../../../docs/guide/running/market-data.md"), "utf8");
const blockOf = (kind: string) => GUIDE.split(`\`\`\`${kind}\n`)[1]!.split("```")[0]!;

// Days count from 1 January 2026. Each test begins on day 3, with three publishers and no rate.

describe("market data by commands", () => {
  let s: MarketStage;
  let restore: () => Promise<void>;
  let folder: string;

  before(async () => {
    s = await startMarket();
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(s.deployment));
    await s.reach(hour(3 * 24 + 1));
    restore = await s.mark();
  });
  beforeEach(() => (folder = mkdtempSync(join(s.folder, "case-"))));
  afterEach(() => restore());
  after(() => s.stop());

  const place = () => ({ RACKBOND_DEPLOYMENT: "../deployment.json", RACKBOND_RPC_URL: s.rpcUrl });
  const keyOf = ({ privateKey }: Wallet) => ({ ...place(), RACKBOND_GAS_KEY: `plain:${privateKey}` });
  const run = async (wallet: Wallet, words: string, expectedCode = 0) => {
    const { code, out, said } = await runShell(folder, keyOf(wallet), words);
    expect(code, out + said).to.equal(expectedCode);
    return out + said;
  };
  const writePrice = (day: number, price: number) =>
    writeFileSync(join(folder, "prices.csv"), `date,model,price\n${dayText(hour(24 * day))},h100-sxm,${price}\n`);
  const quote = (publisher: Wallet, day: number, price: number, more = "", code = 0) => {
    writePrice(day, price);
    return run(publisher, `rackbond index quote --prices prices.csv --day ${dayText(hour(24 * day))} ${more}`, code);
  };
  const quoteAll = async (day: number, ...prices: number[]) => {
    for (const [at, price] of prices.entries()) await quote(s.cast.publishers[at]!, day, price);
  };
  const fix = (code = 0, more = "") => run(s.cast.keeper, `rackbond index fix ${more}`, code);
  const status = (code = 0) => run(s.cast.keeper, "rackbond index status", code);
  const rateOf = async (day: number) =>
    formatEther(await s.contracts.computeIndex.rateWad(id(MODEL.name), hour(24 * day)));

  it("follows the guide, and moves a lot's value until the publishers stop", async () => {
    writeFileSync(join(folder, "prices.csv"), blockOf("csv").replaceAll("2026-08-22", "2026-01-03"));
    for (const publisher of s.cast.publishers) await run(publisher, blockOf("sh follow publisher"));
    expect(await run(s.cast.keeper, blockOf("sh follow anyone")))
      .to.include("2.95 USD on 2026-01-03; live")
      .and.include("does not follow");
    await run(s.cast.admin, `rackbond staff curve --model "${MODEL.name}" --values "100 100"`);
    const bookAssets = await s.contracts.valuation.bookAssets(FREE);

    await quoteAll(3, 2.5, 2.3, 2.36);
    expect(await fix()).to.include("3 quotes must wait");
    await s.reach(hour(4 * 24));
    await fix();
    expect(await s.contracts.valuation.bookAssets(FREE)).to.equal((bookAssets * 236n) / 295n);
    expect(await fix())
      .to.include("nothing to fix")
      .and.not.include("sent in");

    expect(await status()).to.include("stale after 2026-01-10 00:00");
    await s.reach(hour(9 * 24));
    expect(await status(1)).to.include("not live");
  });

  it("fixes a day in spite of an outlier, a changed file, a copy and a broken file", async () => {
    await run(s.cast.admin, `rackbond govern list-publisher ${s.bob.address}`);
    await quoteAll(2, 3, 3.1, 3.3);
    await quote(s.bob, 2, 31);
    const first = join(folder, "quotes", readdirSync(join(folder, "quotes"))[0]!);
    const changed = { ...(JSON.parse(readFileSync(first, "utf8")) as object), usdPerGpuHour: "3.2" };
    cpSync(first, join(folder, "quotes/other/copy.json"));
    writeFileSync(join(folder, "quotes/changed.json"), JSON.stringify(changed));
    writeFileSync(join(folder, "quotes/broken.json"), JSON.stringify({ ...changed, day: "2026-13-45" }));
    expect(await fix(1))
      .to.include(`31.00 USD by ${s.bob.address} is left out`)
      .and.include("changed.json is not used: its signature is wrong")
      .and.include("broken.json is not used");
    expect(await rateOf(2)).to.equal("3.1");
  });

  it("counts one price of each listed publisher", async () => {
    expect(await quote(s.bob, 2, 3, "", 1)).to.include("not a listed publisher");
    await quoteAll(2, 3, 3, 3);
    const publisher = s.cast.publishers[0]!;
    expect(await quote(publisher, 2, 3.1, "", 1)).to.include("you have signed 3.00 USD already");
    await quote(publisher, 2, 3.1, "--out quotes/second");
    expect(await fix(1)).to.include(`2 of the 3 required quotes; ${publisher.address} signed two rates`);
    expect(await rateOf(2)).to.equal("0.0");
  });

  it("holds a jump back, also once a later day is fixed", async () => {
    await s.fix(0, 3_000_000n);
    expect(await quote(s.cast.publishers[0]!, 1, 24, "", 1)).to.include("add --accept-rate");
    for (const publisher of s.cast.publishers) await quote(publisher, 1, 24, "--accept-rate");
    expect(await fix(1, "--accept-rate")).to.include("refuses that for 30 days");
    await s.fix(2, 3_000_000n);
    expect(await fix()).to.include("add --accept-rate");
    expect(await rateOf(1)).to.equal("0.0");
    await fix(0, "--accept-rate");
    expect(await rateOf(1)).to.equal("24.0");
  });

  it("takes the quote of a Safe, and is not live with two publishers", async () => {
    const safe = await (await deploySafes(s.alice.connect(s.provider))).create();
    await s.fix(1, 3_000_000n);
    const removing = `rackbond govern list-publisher ${s.cast.publishers[2]!.address} --remove`;
    expect(await run(s.cast.admin, removing)).to.include("No day can be fixed then");
    expect(await status()).to.include("not live");
    await run(s.cast.admin, `rackbond govern list-publisher ${safe.address}`);
    await quoteAll(2, 3, 3.2);
    writePrice(2, 3.1);
    await actAs(safe, folder, (args) => runHere(folder, place(), args), ["index", "quote", "--prices", "prices.csv"]);
    await fix();
    expect(await rateOf(2)).to.equal("3.1");
  });

  it("points to --rate for another central bank's file", async () => {
    writeFileSync(join(folder, "tona.csv"), "STATUS,200\n2026/01/02,0.725,x\n");
    expect(await run(s.cast.admin, "rackbond govern publish-rate TONA --file tona.csv", 2)).to.match(
      /not the New York Fed's file.*--rate/,
    );
  });

  it("publishes SOFR from a file, but no jump unless it is accepted", async () => {
    const publish = async (percent: number, code: number, more = "") => {
      writeFileSync(join(folder, "sofr.csv"), `Effective Date,Rate Type,Rate (%)\n01/02/2026,SOFR,${percent}\n`);
      await run(s.cast.admin, `rackbond govern publish-rate SOFR --file sofr.csv ${more}`, code);
      return (await s.contracts.referenceRates!.rateBefore(encodeBytes32String("SOFR"), hour(999))).rateE7;
    };
    expect(await publish(3.75, 0)).to.equal(375_000n);
    expect(await publish(5.25, 1)).to.equal(375_000n);
    expect(await publish(5.25, 0, "--accept-rate")).to.equal(525_000n);
  });
});

describe("an index that is not followed or not published", () => {
  let world: RunningWorld;
  let program: Program;

  before(async () => {
    world = await startWorld();
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    program = await startRunning(world, join(world.folder, "data"));
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  const shown = async () => {
    const { operator, lessees } = world.cast;
    await program.follow();
    const [model] = (await getJson<Page<Model>>(program, "/v1/models")).items;
    const path = `/v1/facilities/${world.deployment.facilities[0]!.address}/lot-values`;
    const [lot] = (await getJson<Page<LotValue>>(program, path)).items;
    const { code, said } = await runShell(
      world.folder,
      {
        RACKBOND_DEPLOYMENT: "deployment.json",
        RACKBOND_RPC_URL: world.rpcUrl,
        RACKBOND_GAS_KEY: `plain:${operator.privateKey}`,
      },
      `rackbond operator lease draft --lot 1 --lessee ${lessees[0]!.address} --api ${program.apiUrl} --pricing IndexLinked --index-floor 1 --index-cap 9 --deposit 5000 --dry-run`,
    );
    expect(code, said).to.equal(0);
    return {
      isLive: model!.isIndexLive,
      follows: [model!.followsIndex, lot!.followsIndex],
      warns: said.includes("is not being published"),
    };
  };

  it("shows in the API, and warns whoever drafts an index-linked lease", async () => {
    const { computeIndex, valuation } = contractsAt(
      world.deployment.addresses,
      world.cast.admin.connect(world.provider),
    );
    expect(await shown()).to.deep.equal({ isLive: true, follows: [true, true], warns: false });
    await send(computeIndex.listPublisher(world.cast.publishers[0]!, false));
    await send(valuation.setCurve(id(MODEL.name), await headAt(world.provider), 400 * 86_400, 0, [10_000]));
    expect(await shown()).to.deep.equal({ isLive: false, follows: [false, false], warns: true });
  });
});
