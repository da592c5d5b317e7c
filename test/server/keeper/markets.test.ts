import { expect } from "chai";
import { MaxUint256, ZeroHash, type Wallet } from "ethers";

import { startKeeper, type Keeper, type KeeperOptions } from "../../../server/keeper/keeper.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { DAY_SEC, HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { MockToken__factory } from "../../../types/factories/mocks/MockToken__factory.ts";
import { actorsOf } from "../../../world/actors.ts";
import { advanceTo, headAt } from "../../../world/blockTime.ts";
import { gpuModel } from "../../../world/catalogue.ts";
import { generateHost } from "../../../world/exporter.ts";
import { fixDay } from "../../../world/quotes.ts";
import { fund } from "../../../world/seed.ts";
import { idle, later, pack, Pen, type Reading } from "../../contracts/reports.ts";
import { payHeldLoan } from "../../worlds/heldLoans.ts";
import { startLeased } from "../../worlds/leased.ts";
import type { Release } from "../../worlds/older.ts";

// Three lots of 8, 3 and 1 GPUs, so only the last is less than a tenth of the cost. The tests sign the reports. Hours
// count from the midnight that begins 29 January, and every loan is made in hour 1.

const USD = 10n ** 6n;
const GPU_COUNTS = [8, 3, 1];
const LEASE_AT = Date.UTC(2026, 0, 1) / 1000;
const hour = (index: number) => LEASE_AT + 28 * DAY_SEC + index * HOUR_SEC;
const PAYMENT_AT = hour(5 * 24);
/** The meters of an hour are recorded for $100 a lot. */
const HOURLY_ASSETS = 300n * USD;
const LENDING_VERBS = ["showAlive", "payOut", "takeBack", "sweep", "windUp"];

const model = gpuModel("H100");
const fleet = GPU_COUNTS.map((gpuCount, hostIndex) => {
  const host = { seed: "loans", hostIndex, gpuCount, modelName: model.name, tdpW: model.tdpW, startAt: LEASE_AT };
  return { model, gpuCount, hosts: [generateHost(host)] };
});

function startWorld(release?: Release) {
  const dates = { genesisAt: LEASE_AT - 2 * DAY_SEC, startAt: LEASE_AT, firstPaymentAt: PAYMENT_AT };
  const startEpoch = BigInt(hour(0) / HOUR_SEC);
  return startLeased({ seed: "loans", fleet, ...dates, callableAt: hour(0), startEpoch, release });
}

async function openStage(release?: Release) {
  const { world, provider, stop } = await startWorld(release);
  const { cast, deployment } = world;
  const { addresses } = deployment;
  const as = (wallet: Wallet) => contractsAt(addresses, wallet.connect(provider));
  const contracts = as(cast.keeper);
  const { address: facility, markets } = deployment.facilities[0]!;
  const market = { ...markets[0]!, lltv: BigInt(markets[0]!.lltv) };
  const oracles = cast.oracles.toSorted((a, b) => (BigInt(a.address) < BigInt(b.address) ? -1 : 1));
  const pen = new Pen(contracts.telemetry, oracles, undefined as never);
  const domain = await pen.domain();
  Object.assign(pen, { epoch: BigInt(hour(0) / HOUR_SEC), domain: () => Promise.resolve(domain) });
  let readings: Reading[] = GPU_COUNTS.map((count, index) => idle(BigInt(index + 1), BigInt(count)));
  const start = (options?: KeeperOptions, served = deployment) => startKeeper(contracts, served, options);

  /** Files the reports of all hours before this one, each at its end. An hour for which `isDown` gives null is skipped. */
  const report = async (until: number, isDown: (index: number, lotId: bigint) => boolean | null = () => false) => {
    for (let index = Number(pen.epoch) - hour(0) / HOUR_SEC; index < until; index++) {
      const isSkipped = isDown(index, 1n) === null;
      if (!isSkipped) readings = readings.map((one) => (isDown(index, one.lotId) === true ? one : later(one)));
      await advanceTo(provider, hour(index + 1));
      const statement = isSkipped ? await pen.notice() : await pen.report(readings);
      const { timestamp } = await (await send(pen.send(statement))).getBlock();
      pen.prior = { reportHash: Pen.hash(statement), submittedAt: BigInt(timestamp), meters: readings.map(pack) };
      pen.epoch++;
    }
  };
  /** Runs a turn. It gives what concerns loans: records are named by their hour, and those that no loan causes left out. */
  const turn = async (keeper: Keeper = start(), at = 0) => {
    await advanceTo(provider, at);
    const todayAt = Math.floor((await headAt(provider)) / DAY_SEC) * DAY_SEC;
    await fixDay(contracts.computeIndex, cast.publishers, fleet, todayAt - DAY_SEC);
    const { actions, waiting } = await keeper.run(BigInt(await headAt(provider)));
    const did = actions.flatMap(({ verb, subject }) => {
      const index = verb === "record" ? Number(/epoch (\d+)$/.exec(subject)![1]) + 1 - hour(0) / HOUR_SEC : 0;
      return index > 1 && index % 24 !== 0 ? [`record ${index}`] : LENDING_VERBS.filter((one) => one === verb);
    });
    const causes = waiting.filter(({ subject }) => subject?.includes(market.id)).map(({ cause }) => cause);
    return { did, causes, waits: causes.map((cause) => ("code" in cause ? cause.code : cause.kind)) };
  };
  /** Posts a tenth of a wallet's shares, and borrows; by default 45 % of their price. */
  const borrow = async (wallet: Wallet, assets?: bigint) => {
    const own = as(wallet);
    const shares = (await own.classToken(market.collateralToken).balanceOf(wallet)) / 10n;
    await send(own.classToken(market.collateralToken).approve(addresses.markets, shares));
    await send(own.markets.supplyCollateral(market, shares, wallet, "0x"));
    assets ??= (shares * (await own.classPrice(market.oracle).price()) * 45n) / 10n ** 38n;
    await send(own.markets.borrow(market, assets, 0n, wallet, wallet));
    return assets;
  };
  await report(1);
  await turn();
  const kept = { readings, prior: pen.prior, epoch: pen.epoch };
  let snapshot: unknown = await provider.send("evm_snapshot", []);
  const reset = async () => {
    await provider.send("evm_revert", [snapshot]);
    snapshot = await provider.send("evm_snapshot", []);
    ({ readings, prior: pen.prior, epoch: pen.epoch } = kept);
  };
  const [alice, bob] = cast.investors as [Wallet, Wallet];
  const verbs = { as, start, report, turn, borrow, reset, stop };
  return { ...verbs, world, provider, cast, deployment, addresses, contracts, facility, market, alice, bob };
}

describe("the keeper of the lending markets", function () {
  let s: Awaited<ReturnType<typeof openStage>>;
  before(async () => (s = await openStage()));
  after(() => s.stop());
  afterEach(() => s.reset());

  const cashOf = (wallet: Wallet) => s.contracts.classToken(s.addresses.asset).balanceOf(wallet);
  const owesShares = async (wallet: Wallet) => (await s.contracts.markets.position(s.market.id, wallet)).borrowShares;
  const repay = async (assets: bigint, shares = 0n) => {
    await fund(s, s.bob, s.addresses.markets, 10n ** 6n * USD);
    await send(s.as(s.bob).markets.repay(s.market, assets, shares, s.alice, "0x"));
  };
  /** Gives the settlement token a pause and a blocklist. */
  const upgradeToken = async () => {
    const { data } = await new MockToken__factory().getDeployTransaction(6);
    await s.provider.send("anvil_setCode", [s.addresses.asset, await s.provider.call({ data })]);
    return MockToken__factory.connect(s.addresses.asset, s.cast.admin.connect(s.provider));
  };
  /** Shortly after the report that ends at this hour has become Final. */
  const finalAt = (index: number) => hour(index + 24) + 60;

  describe("pays a held loan", () => {
    it("as soon as the first whole hour after it is Final, with no money and no credential", async () => {
      const keeper = s.start();
      const assets = await s.borrow(s.alice, HOURLY_ASSETS);
      await s.report(3);
      const early = await s.turn(keeper, finalAt(3) - 120);
      expect(early.did).to.deep.equal([]);
      expect(early.causes).to.deep.equal([{ kind: "LoanHeld", untilAt: BigInt(hour(27)) }]);
      const due = ["record 2", "record 3", "showAlive"];
      expect((await s.turn(s.start({ isDryRun: true }), finalAt(3))).did).to.deep.equal(due);
      expect(await s.turn(keeper)).to.deep.include({ did: [...due, "payOut"], waits: [] });
      expect([await cashOf(s.alice), await cashOf(s.cast.keeper)]).to.deep.equal([assets, 0n]);
      expect(await s.contracts.gate.isVerified(s.cast.keeper)).to.equal(false);
      expect((await s.turn(keeper)).did, "a second turn").to.deep.equal([]);
    });

    it("only when a report that came late is Final", async () => {
      await s.borrow(s.alice);
      await s.report(2);
      await advanceTo(s.provider, hour(5));
      await s.report(3);
      expect(await s.turn(undefined, finalAt(4))).to.deep.include({ did: [], waits: ["LoanHeld"] });
      expect((await s.turn(undefined, finalAt(5))).did).to.include("payOut");
    });

    it("with the newest hour, so that one proof serves later loans too", async () => {
      await s.borrow(s.alice);
      await s.report(3);
      await s.borrow(s.bob, USD);
      await s.report(6);
      const { did } = await s.turn(undefined, finalAt(6));
      expect(did).to.deep.equal(["record 5", "record 6", "showAlive", "payOut", "payOut"]);
    });

    it("with the meters of two midnights if it is small, or mostly repaid", async () => {
      await s.borrow(s.alice);
      await repay(0n, (await owesShares(s.alice)) - 10n ** 6n * USD);
      await s.borrow(s.bob, HOURLY_ASSETS - 2n * USD);
      await s.report(48);
      const early = await s.turn(undefined, finalAt(47));
      expect(early.did).to.deep.equal([]);
      expect(early.causes[0]).to.deep.equal({ kind: "LoanHeld", untilAt: BigInt(hour(72)) });
      expect((await s.turn(undefined, finalAt(48))).did).to.deep.equal(["showAlive", "payOut", "payOut"]);
    });

    it("with a single hour if its day fails, and records no hour that fails", async () => {
      await s.borrow(s.alice, USD);
      await s.report(48, (index, lotId) => lotId === 1n && index >= 40);
      const { did } = await s.turn(undefined, finalAt(48));
      expect(did).to.deep.equal(["record 39", "record 40", "showAlive", "payOut"]);
    });

    it("while a lot of less than a tenth of the cost is down, but not for an hour that was skipped", async () => {
      await s.borrow(s.alice);
      await s.report(4, (index, lotId) => (index === 3 ? null : lotId === 3n));
      const { did } = await s.turn(undefined, finalAt(4));
      expect(did).to.deep.equal(["record 2", "record 3", "showAlive", "payOut"]);
    });

    it("with an hour before a halt, and says when there is none", async () => {
      await s.borrow(s.alice);
      await s.report(3);
      await s.borrow(s.bob);
      await s.report(6);
      const { authority, telemetry } = s.as(s.cast.admin);
      const roleId = await authority.getTargetFunctionRole(telemetry, telemetry.interface.getFunction("halt").selector);
      await send(authority.grantRole(roleId, s.cast.admin, 0));
      await send(telemetry.halt(hour(4) / HOUR_SEC));
      const { did, waits } = await s.turn(undefined, finalAt(6));
      expect([did, waits]).to.deep.equal([["record 3", "record 4", "showAlive", "payOut"], ["TelemetryHalted"]]);
    });

    it("when its GPUs are back, although the hours before were searched in vain", async () => {
      const keeper = s.start();
      await s.borrow(s.alice);
      await s.report(5, (index) => index < 4);
      expect(await s.turn(keeper, finalAt(4))).to.deep.include({ did: [], waits: ["LotsDown"] });
      expect((await s.turn(keeper, finalAt(5))).did).to.deep.equal(["record 4", "record 5", "showAlive", "payOut"]);
    });

    it("in a second market of the same price without another proof", async () => {
      const [admin, own] = [s.as(s.cast.admin), s.as(s.bob)];
      const params = { ...s.market, lltv: s.market.lltv - 1n };
      await send(admin.markets.enableLltv(params.lltv));
      await send(admin.markets.createMarket(params));
      const { id } = (await admin.markets.queryFilter(admin.markets.filters.CreateMarket())).at(-1)!.args;
      await fund(s, s.bob, s.addresses.markets, HOURLY_ASSETS);
      await send(own.markets.supply(params, HOURLY_ASSETS, 0n, s.bob, "0x"));
      await send(own.classToken(params.collateralToken).approve(s.addresses.markets, MaxUint256));
      await send(own.markets.supplyCollateral(params, 10n * HOURLY_ASSETS, s.bob, "0x"));
      await send(own.markets.borrow(params, HOURLY_ASSETS, 0n, s.bob, s.bob));
      await s.borrow(s.alice);
      await s.report(3);
      const [place] = s.deployment.facilities;
      const markets = [...place!.markets, { ...params, id, lltv: String(params.lltv) }];
      const keeper = s.start({}, { ...s.deployment, facilities: [{ ...place!, markets }] });
      const { did } = await s.turn(keeper, finalAt(3));
      expect(did).to.deep.equal(["record 2", "record 3", "showAlive", "payOut", "payOut"]);
    });

    it("at once if the debt is repaid", async () => {
      const assets = await s.borrow(s.alice);
      await repay(0n, MaxUint256);
      expect((await s.turn()).did).to.deep.equal(["payOut"]);
      expect(await cashOf(s.alice)).to.equal(assets);
    });
  });

  describe("pays no gas", () => {
    const expectWaits = async (...waits: string[]) => {
      await s.report(3);
      expect(await s.turn(undefined, finalAt(3))).to.deep.include({ did: [], waits });
    };

    it("while borrowing is paused", async () => {
      await s.borrow(s.alice);
      await send(s.as(s.cast.admin).markets.pauseBorrowing(s.market));
      await expectWaits("Market_BorrowingPaused");
    });

    it("for a borrower with frozen shares", async () => {
      await s.borrow(s.alice);
      await send(s.as(s.cast.admin).classToken(s.market.collateralToken).setFrozenTokens(s.alice, 1n));
      await expectWaits("Market_MayNotSend");
    });

    it("for a borrower on the token's blocklist", async () => {
      await s.borrow(s.alice);
      await send((await upgradeToken()).setBlacklisted(s.alice, true));
      await expectWaits("PayeeBlocklisted");
    });

    it("while the shares have no price", async () => {
      await s.borrow(s.alice);
      await s.report(3);
      expect(await s.turn(undefined, hour(72))).to.deep.include({ did: [], waits: ["Valuation_Stale"] });
    });

    it("for less than a tenth of a token", async () => {
      await s.borrow(s.alice, USD / 10n - 1n);
      await repay(0n, MaxUint256);
      await expectWaits();
    });

    it("for a market of the file that does not exist", async () => {
      const [place] = s.deployment.facilities;
      const markets = [{ ...place!.markets[0]!, id: ZeroHash, lltv: "1" }, ...place!.markets];
      await s.borrow(s.alice);
      await repay(0n, MaxUint256);
      const keeper = s.start({}, { ...s.deployment, facilities: [{ ...place!, markets }] });
      expect((await s.turn(keeper)).did).to.deep.equal(["payOut"]);
    });

    it("more than twelve times a day and then hourly, for a borrower that makes its own money due", async () => {
      const keeper = s.start();
      const done: string[] = [];
      for (let round = 0; round < 13; round++) {
        await s.borrow(s.alice, USD);
        await repay(0n, MaxUint256);
        done.push(...(await s.turn(keeper)).did);
      }
      expect(done).to.have.lengthOf(12);
    });
  });

  describe("takes held money back", () => {
    it("seven days after a loan whose GPUs stayed dark, having paid for no meter", async () => {
      const keeper = s.start();
      await s.borrow(s.alice);
      const untilAt = (await s.contracts.markets.heldLoan(s.market.id, s.alice)).borrowedAt + 7n * BigInt(DAY_SEC);
      await s.report(5, (index) => index >= 2);
      expect(await s.turn(keeper, finalAt(5))).to.deep.include({ did: [], causes: [{ kind: "LotsDown", untilAt }] });
      expect((await s.turn(keeper, Number(untilAt) - 60)).did).not.to.include("takeBack");
      expect((await s.turn(keeper, Number(untilAt) + 1)).did).to.deep.equal(["takeBack"]);
      expect((await s.contracts.markets.heldLoan(s.market.id, s.alice)).assets).to.equal(0n);
      expect(await cashOf(s.alice)).to.equal(0n);
    });

    it("and pays out what the debt does not need", async () => {
      const assets = await s.borrow(s.alice);
      await repay(assets / 2n);
      expect((await s.turn(undefined, hour(7 * 24 + 2))).did).to.deep.equal(["takeBack", "payOut"]);
      expect(await owesShares(s.alice)).to.equal(0n);
      expect(await cashOf(s.alice)).to.be.within((assets * 49n) / 100n, assets / 2n);
    });
  });

  describe("with a loan that was paid out", () => {
    beforeEach(async () => {
      await s.borrow(s.alice);
      await payHeldLoan(s.contracts, s.market, s.alice.address);
    });
    const payOff = async () => {
      await fund(s, s.cast.sponsor, s.facility, 10n ** 7n * USD);
      await send(s.as(s.cast.sponsor).facility(s.facility).payOff(MaxUint256));
      expect(await s.contracts.markets.isWindingUp(s.market)).to.equal(true);
    };
    /** A lot goes abroad. Returns the time from which early amortisation can be declared. */
    const breach = async () => {
      const { registry } = s.as(s.cast.operator);
      await send(registry.registerSite("0x4652", ZeroHash));
      await send(registry.moveLot(1, await registry.siteCount()));
      await s.turn(s.start({ isWarden: true }));
      await s.turn(undefined, hour(31 * 24));
    };
    const giveFacility = async (assets: bigint) => {
      await fund(s, s.bob, s.facility, assets);
      await send(s.as(s.bob).classToken(s.addresses.asset).transfer(s.facility, assets));
    };

    it("sweeps the income in the turn of a payment date, but not for a debt of less than a tenth of a token", async () => {
      await s.borrow(s.bob, USD / 20n);
      await s.report(72);
      await s.turn(undefined, finalAt(72));
      await actorsOf(s.world, fleet, s.provider).payRent();
      const before = await owesShares(s.alice);
      const keeper = s.start();
      expect((await s.turn(keeper, PAYMENT_AT)).did).to.deep.equal(["sweep"]);
      expect(await owesShares(s.alice)).to.be.below(before);
      expect(await s.contracts.markets.claimableIncome(s.market, s.alice)).to.equal(0n);
      expect((await s.turn(keeper)).did).to.deep.equal([]);
    });

    it("sweeps even the smallest debt after a payoff, and starts no wind-up", async () => {
      await s.borrow(s.bob, 1n);
      await payOff();
      expect((await s.turn(s.start({ isWarden: true }))).did).to.deep.equal(["sweep", "sweep"]);
      expect(await s.contracts.markets.isWindingUp(s.market)).to.equal(false);
    });

    it("starts no wind-up after a payoff whose income cannot be swept yet", async () => {
      await payOff();
      await send((await upgradeToken()).setBlacklisted(s.facility, true));
      const { did, waits } = await s.turn(s.start({ onFailure: () => undefined }));
      expect([did, waits.length]).to.deep.equal([[], 1]);
    });

    it("starts a wind-up once, also across a restart, if debt stays in early amortisation", async () => {
      await breach();
      const keeper = s.start({ isWarden: true });
      expect((await s.turn(keeper)).did).to.deep.equal(["windUp"]);
      expect((await s.turn(keeper)).did).to.deep.equal([]);
      expect((await s.turn()).did).to.deep.equal([]);
      await repay(0n, MaxUint256);
      expect(await s.contracts.markets.isWindingUp(s.market), "for good").to.equal(true);
    });

    it("starts none while the facility has the cash that ends the debt on its next date", async () => {
      await breach();
      await s.turn(
        s.start({ isWarden: true }, { ...s.deployment, facilities: [{ ...s.deployment.facilities[0]!, markets: [] }] }),
      );
      await giveFacility((await s.contracts.facility(s.facility).outstandingAssets(0)) / 2n);
      expect((await s.turn()).did).to.deep.equal([]);
      expect(await s.contracts.markets.isWindingUp(s.market)).to.equal(true);
      expect((await s.turn(undefined, hour(46 * 24))).did).to.deep.equal(["sweep"]);
      expect(await s.contracts.markets.isWindingUp(s.market)).to.equal(false);
    });
  });

  it("leaves the loans of an older deployment alone", async () => {
    const older = await openStage("0.10.0");
    try {
      await older.borrow(older.alice);
      expect(await older.turn(undefined, finalAt(3))).to.deep.include({ did: [], waits: [] });
    } finally {
      await older.stop();
    }
  });
});
