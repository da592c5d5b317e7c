import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { AbiCoder, encodeBytes32String, id, keccak256, type Wallet } from "ethers";

import { reviewOf } from "../../../server/actions/operator/drafts.ts";
import { readDeployment } from "../../../server/cli/commandContext.ts";
import { OFFICES } from "../../../server/deploy/governance.ts";
import { handOver, type Seats } from "../../../server/deploy/handover.ts";
import { LLTV_WAD } from "../../../server/deploy/parameters.ts";
import type { Program } from "../../../server/local.ts";
import type { Reserve } from "../../../server/schemas/history.ts";
import type { Currency, Portfolio } from "../../../server/schemas/money.ts";
import type { LotValue } from "../../../server/schemas/values.ts";
import { contractsAt, send, deployed } from "../../../server/protocol/contracts.ts";
import type { LeaseDraft, LeaseTermsJson } from "../../../server/protocol/leasing/drafts.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { MockCoin__factory } from "../../../types/factories/mocks/MockCoin__factory.ts";
import { MockFeed__factory } from "../../../types/factories/mocks/MockFeed__factory.ts";
import { facilitySettings } from "../../../world/facility.ts";
import { openPrice } from "../../../world/feeds.ts";
import { fixDay } from "../../../world/quotes.ts";
import { runShell } from "../../worlds/commands.ts";
import { createLoan } from "../../worlds/loans.ts";
import {
  HOUR_SEC,
  START_AT,
  advanceTo,
  getJson,
  runHour,
  startRunning,
  startWorld,
  type Page,
  type RunningWorld,
} from "../../worlds/withProgram.ts";

// One story: a facility and a market in yen with 18 decimals, beside the world's own in dollars. The yen token
// has the symbol MOCK. A dollar is 160 yen, so the lot of 100,000 dollars costs 16,000,000 yen.

const YEN = 10n ** 18n;
const PAYMENT_AT = START_AT + DAY_SEC;
const LOT_ID = 3n;
const GUIDE = readFileSync(join(import.meta.dirname, "../../../docs/guide/running/govern.md"), "utf8");

describe("yen beside dollars", () => {
  let world: RunningWorld;
  let program: Program;
  let alice: Wallet;
  let bob: Wallet;
  let yen: string;
  let feed: string;
  let facility: string;

  const file = () => join(world.folder, "deployment.json");
  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const pass = async (sec: number) =>
    advanceTo(world.provider, (await world.provider.getBlock("latest"))!.timestamp + sec);
  const start = () => startRunning({ ...world, deployment: readDeployment(file()) }, join(world.folder, "data"));
  const listed = async <T>(path: string) => {
    await program.follow();
    return (await getJson<Page<T>>(program, path)).items;
  };
  const shell = async (by: Wallet, script: string) => {
    if (script.includes("$API")) await program.follow();
    const place = { RACKBOND_DEPLOYMENT: file(), RACKBOND_RPC_URL: world.rpcUrl, API: program.apiUrl };
    return await runShell(
      world.folder,
      { ...place, RACKBOND_GAS_KEY: `plain:${by.privateKey}`, TOKEN: yen, FEED: feed },
      script,
    );
  };
  const done = async (by: Wallet, command: string) => {
    const { code, out, said } = await shell(by, `rackbond ${command}`);
    expect(code, `${command}\n${said}`).to.equal(0);
    return out;
  };
  const json = async <T>(by: Wallet, command: string) => JSON.parse(await done(by, `${command} --json`)) as T;
  const refused = async (by: Wallet, command: string) => {
    const { code, said } = await shell(by, `rackbond ${command}`);
    expect(code, command).not.to.equal(0);
    return said;
  };
  const keep = () => done(world.cast.keeper, "keeper --once");

  before(async () => {
    world = await startWorld();
    const { cast, provider } = world;
    [alice, bob] = cast.investors as [Wallet, Wallet];
    const coin = await deployed(new MockCoin__factory(cast.admin.connect(provider)).deploy(18));
    yen = await coin.getAddress();
    const made = await deployed(new MockFeed__factory(cast.admin.connect(provider)).deploy(8, 625_000));
    feed = await made.getAddress();
    for (const wallet of [alice, bob, cast.lessees[0]!]) await send(coin.mint(wallet, 50_000_000n * YEN));
    writeFileSync(file(), JSON.stringify(world.deployment));
    program = await start();
    await runHour(world, program);
    await fixDay(as(cast.admin).computeIndex, cast.publishers, world.fleet, START_AT - DAY_SEC);
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  /** Creates the facility with its market, and registers the lot that it will draw on. */
  async function addFacility(): Promise<void> {
    const { cast, provider, fleet } = world;
    const deployment = readDeployment(file());
    const { addresses } = deployment;
    await send(
      as(cast.operator).registry.registerLot(
        1,
        id(fleet[0]!.model.name),
        2,
        10n ** 11n,
        START_AT - 3 * DAY_SEC,
        id("yen"),
      ),
    );
    await send(as(cast.auditor).registry.attest(LOT_ID, 3, START_AT + 400 * DAY_SEC, id("inventory")));
    const settings = facilitySettings({ ...addresses, asset: yen }, cast, {
      name: "Tokyo",
      symbol: "TK",
      seniorAssets: 10_000_000n * YEN,
      costAssets: 15_000_000n * YEN,
      raiseUntilAt: START_AT + 12 * HOUR_SEC,
      firstPaymentAt: PAYMENT_AT,
    });
    const { facility: address, classTokens } = await createLoan(as(cast.admin), settings, bob);
    const oracle = await openPrice(cast.admin.connect(provider), addresses, address, 0);
    const params = {
      loanToken: yen,
      collateralToken: classTokens[0]!,
      oracle,
      irm: addresses.rateModel,
      lltv: String(LLTV_WAD),
    };
    await send(as(cast.admin).markets.createMarket(params));
    const types = ["address", "address", "address", "address", "uint256"];
    const markets = [{ id: keccak256(AbiCoder.defaultAbiCoder().encode(types, Object.values(params))), ...params }];
    deployment.facilities.push({ address, classTokens, prices: [oracle], markets });
    writeFileSync(file(), JSON.stringify(deployment));
    facility = address;
  }

  it("the guide lists the yen and publishes a rate", async () => {
    const { admin } = world.cast;
    expect(await refused(admin, "govern list-currency JPY $TOKEN")).to.include("needs each of --feed");
    expect(await refused(admin, "govern publish-rate SOFR --rate 0.04")).to.include("such as 4.25%");
    const { code, said } = await shell(admin, /## Currencies.*?```sh\n(.*?)```/s.exec(GUIDE)![1]!);
    expect(code, said).to.equal(0);
    expect(said).to.include("1 JPY is 0.00625 USD");
    expect((await as(admin).referenceRates!.rateBefore(encodeBytes32String("SOFR"), PAYMENT_AT)).rateE7).to.equal(
      431_234n,
    );
    expect(await done(admin, "govern publish-rate TONA --rate '-0,05 %'"))
      .to.include("(-0.05 %)")
      .and.include("(TONA)");
    const [dollar, other] = await listed<Currency>("/v1/currencies");
    expect(dollar).to.include({ code: "USD", assetSymbol: "tUSD", freshUntilAt: null });
    expect(other).to.include({
      asset: yen,
      code: "JPY",
      assetDecimalCount: 18,
      rateRay: String(160n * 10n ** 39n),
      baseRateBps: 125,
    });
  });

  it("subscriptions and their refusals are in yen", async () => {
    await addFacility();
    await done(alice, "invest subscribe --class TKA --amount 9000000");
    expect(await refused(bob, "invest subscribe --class TKA --amount 2000000")).to.include("Only 1,000,000 MOCK");
    const { operator, sponsor } = world.cast;
    await done(bob, "invest subscribe --class TKA --amount 1000000");
    await done(bob, "invest subscribe --class TKR --amount 5000000");
    await send(as(sponsor).facility(facility).startFunding());
    await send(as(operator).registry.offerLien(LOT_ID, facility));
    await send(
      as(sponsor)
        .facility(facility)
        .draw(LOT_ID, 15_000_000n * YEN),
    );
    await send(as(sponsor).facility(facility).startPerforming());
  });

  it("a server that learns of the facility late reads its events, and keeps the currencies apart", async () => {
    await program.follow();
    await program.stop();
    program = await start();
    const { wealth } = await json<Portfolio>(alice, "invest portfolio --api $API");
    expect(wealth.map(({ assetSymbol }) => assetSymbol)).to.deep.equal(["tUSD", "MOCK"]);
  });

  it("a lease on the pledged lot is in yen, and follows the index that the keeper converts", async () => {
    const { operator, lessees } = world.cast;
    const drafting = `operator lease draft --lot 3 --lessee ${lessees[0]!.address} --api $API --deposit 70000 --pricing IndexLinked --index-floor 100 --index-cap 900`;
    expect(await refused(operator, drafting)).to.include("there is no index in JPY yet");
    expect(await keep()).to.include("compute index into JPY");
    const { draftId, terms } = await json<{ draftId: string; terms: LeaseTermsJson }>(operator, drafting);
    const source = await as(operator).currencies!.convertedIndexOf(world.deployment.addresses.computeIndex, yen);
    expect(terms.index).to.include({ source, floorAssets: String(100n * YEN) });
    const { deployment, provider } = world;
    const context = { deployment, provider, contracts: as(operator), account: terms.lessee };
    for (const named of [source, deployment.addresses.computeIndex, operator.address]) {
      const draft = { terms: { ...terms, index: { ...terms.index, source: named } } } as LeaseDraft;
      const { warnings } = await reviewOf({ ...context, asset: { symbol: "USD", decimalCount: 6 } }, draft);
      expect(warnings[0]!.loss, named).to.equal(named === source ? undefined : "otherIndex");
    }
    await done(lessees[0]!, `operator lease sign --draft ${draftId} --api $API`);
    expect(await done(operator, `operator lease open --draft ${draftId} --api $API`)).to.include("70,000.00 MOCK");
  });

  it("shares trade and secure a loan in yen", async () => {
    await keep();
    await done(alice, "invest order --class TKA --side sell --shares 1000 --total-price 990 --api $API");
    expect(await done(bob, "invest buy --class TKA --shares 1000 --limit-price 1 --api $API")).to.include(
      "990.00 MOCK",
    );
    await done(bob, "invest lend --class TKA --amount 500000");
    await done(alice, "invest post-collateral --class TKA --shares 100000");
    expect(await refused(alice, "invest borrow --class TKA --amount 400000")).to.include("owe 400,000 MOCK");
    expect(await done(bob, "invest positions"))
      .to.include("500,000.00 MOCK")
      .and.include("tUSD");
  });

  it("the reserves of every contract in yen are listed, across pages, and add up", async () => {
    await program.follow();
    const reserves: Reserve[] = [];
    for (let query: string | null = ""; query !== null;) {
      const page: Page<Reserve> = await getJson(program, `/v1/reserves?limit=1${query}`);
      reserves.push(...page.items);
      query = page.next && `&after=${page.next}`;
    }
    const inYen = reserves.filter(({ asset }) => asset === yen);
    expect(Object.fromEntries(inYen.map((one) => [one.kind, BigInt(one.bookedAssets) / YEN]))).to.deep.equal({
      facility: 15_000_000n,
      leases: 70_000n,
      markets: 500_000n,
    });
    for (const one of reserves) expect(one.balanceAssets, one.kind).to.equal(one.bookedAssets);
  });

  it("a deposit beside a loan is refused while its collateral has no price", async () => {
    const lend = "invest lend --class TKA --amount 1 --dry-run";
    const snapshot: unknown = await world.provider.send("evm_snapshot", []);
    expect(await done(alice, "invest borrow --class TKA --amount 100")).to.include("100.00 MOCK");
    await done(bob, lend);
    await pass(3 * DAY_SEC);
    const later = await refused(bob, lend);
    await world.provider.send("evm_revert", [snapshot]);
    expect(later).to.include("Valuation_Stale");
  });

  it("the exit finds all that is in yen", async () => {
    const holdings = await done(alice, `exit show --account ${alice.address}`);
    expect(holdings).to.include("shares of Tokyo Senior A: 8,899,000.00").and.include("shares of Rackbond One");
  });

  it("the keeper fixes a new rate once a day, and a lot's book value follows it", async () => {
    await advanceTo(world.provider, PAYMENT_AT);
    await send(MockFeed__factory.connect(feed, world.cast.admin.connect(world.provider)).set(500_000));
    expect(await keep()).to.include("rate of JPY");
    expect(await keep()).not.to.include("rate of JPY");
    expect(await as(alice).facility(facility).paymentCount()).to.equal(1n);
    const [lot] = await listed<LotValue>(`/v1/facilities/${facility}/lot-values`);
    expect(BigInt(lot!.bookAssets)).to.equal((await as(alice).valuation.bookAssets(LOT_ID)) * 200n * 10n ** 12n);
  });

  it("after the hand-over, a currency waits for the risk manager's delay", async () => {
    const { admin, auditor: holder } = world.cast;
    const signer = admin.connect(world.provider);
    const euro = await (await deployed(new MockCoin__factory(signer).deploy(6))).getAddress();
    await handOver(
      readDeployment(file()),
      signer,
      Object.fromEntries(OFFICES.map((one) => [one, holder.address])) as Seats,
    );
    const { calls } = await json<{ calls: { id: string }[] }>(
      holder,
      `govern list-currency EUR ${euro} --feed $FEED --max-age-hours 72 --base-rate 2%`,
    );
    expect(calls[0]).to.include({ action: "propose", role: "RISK", delay: "2 days" });
    await pass(2 * DAY_SEC);
    await done(holder, `govern execute ${calls[0]!.id}`);
    const { addresses, ...rest } = readDeployment(file());
    writeFileSync(file(), JSON.stringify({ ...rest, addresses: { ...addresses, currencies: feed } }));
    const { out } = await shell(holder, "rackbond deploy verify --json");
    expect((JSON.parse(out) as { differing: string[] }).differing).to.have.members(["currencies"]);
  });
});
