import { expect } from "chai";
import { encodeBytes32String, id, type ContractTransactionResponse } from "ethers";
import { network } from "hardhat";
import { emptyMeter } from "../../server/protocol/telemetry/meter.ts";
import { filingCall } from "../../server/protocol/telemetry/report.ts";
import { reportedStage } from "../contracts/compute/reportedStage.ts";
import { ALL, AUCTIONED, computeStage, floorOf, hour, partOf } from "../contracts/compute/stage.ts";
import { networkHelpers as exchangeClock, SHARES, stage } from "../contracts/exchangeWorld.ts";
import { createWorld, US, USD } from "../contracts/facilityWorld.ts";
import { ENDS, leasedStage, networkHelpers as leaseClock } from "../contracts/leasesStage.ts";
import { CHALLENGE_SEC, deployRegistry, deployTelemetry, idle, later, Pen, registerLots, START_AT } from "../contracts/reports.ts";
import { nextReport } from "../contracts/telemetryYear.ts";
import { measureLending } from "./lendingGas.ts";
import { matchSnapshot, sortedJson } from "./snapshot.ts";

// To add a path: drive it here as its users meet it in steady state (storage in use where it is in use in life), with
// constants only, and name the row "Contract.verb, what decides the cost". Then `npm run snapshots:update` and read
// the diff.

const rows: Record<string, number> = {};

/** Notes what a transaction cost. Gas on the simulated chain is exact, so any difference is a change of the code. */
async function gas(name: string, transaction: Promise<ContractTransactionResponse> | ContractTransactionResponse) {
  const receipt = await (await transaction).wait();
  expect(rows, "each row once").not.to.have.property(name);
  rows[name] = Number(receipt!.gasUsed);
}

describe("gas of the hot paths", () => {
  it("Registry", async () => {
    const { ethers } = await network.create();
    const { registry, operator, stranger: facility } = await deployRegistry(ethers);
    const asOperator = registry.connect(operator);
    await registerLots(registry, operator, 1);
    await gas("Registry.registerSite", asOperator.registerSite("0x4652", encodeBytes32String("FR")));
    await gas("Registry.registerLot", asOperator.registerLot(1, id("H100 SXM"), 64, 2n * 10n ** 12n, 1, id("root")));
    await gas("Registry.offerLien", asOperator.offerLien(1, facility));
    await gas("Registry.takeLien", registry.connect(facility).takeLien(1));
    await gas("Registry.releaseLien", registry.connect(facility).releaseLien(1));
  });

  async function filed(faultyCount: number, lotCount: number) {
    const { ethers, networkHelpers } = await network.create({ override: { initialDate: START_AT } });
    const { registry, operator, telemetry, oracles } = await deployTelemetry(ethers, faultyCount);
    await registerLots(registry, operator, lotCount);
    const lots = Array.from({ length: lotCount }, (_, i) => idle(BigInt(i + 1)));
    const pen = new Pen(telemetry, oracles, networkHelpers.time);
    await pen.file(lots);
    return { telemetry, networkHelpers, ...(await pen.file(lots.map((lot) => later(lot)))) };
  }

  it("Telemetry", async () => {
    const { tx, telemetry, networkHelpers, epoch, filing } = await filed(1, 1);
    await gas("Telemetry.submit, 3 signatures, 1 lot", tx);
    await networkHelpers.time.increase(CHALLENGE_SEC);
    await gas("Telemetry.record, 1 lot of 1", telemetry.record(epoch, filingCall(filing), [0]));
    await gas("Telemetry.submit, 3 signatures, 10 lots", (await filed(1, 10)).tx);
    await gas("Telemetry.submit, 5 signatures, 1 lot", (await filed(2, 1)).tx);
    await gas("Telemetry.submit after a year, 5 signatures, roots only", await nextReport(2, 0));
    for (const lotCount of [1, 10])
      await gas(`Telemetry.submit after a year, 3 signatures, lots: ${lotCount}`, await nextReport(1, lotCount));
    await gas("Telemetry.submit after a year, 5 signatures, lots: 100", await nextReport(2, 100));
  });

  it("ComputeMarket", async () => {
    const s = await computeStage();
    const { market, seller } = s;
    const [alice, bob] = [market.connect(s.alice), market.connect(s.bob)];
    const terms = { ...s.terms, ...AUCTIONED, untilAt: hour(744) };
    const seriesId = await market.seriesIdOf(terms);
    const floor = floorOf(USD, () => 6_000);
    const verb = (name: string, sent: Promise<ContractTransactionResponse>) => gas(`ComputeMarket.${name}`, sent);
    await verb("issue", seller.issue(terms, floor, 20_000n * USD));
    await verb("postBond", seller.postBond(seriesId, USD));
    await verb("withdrawBond", seller.withdrawBond(seriesId, USD, s.sponsor));
    await bob.bid(seriesId, 1, USD);
    await verb("bid", alice.bid(seriesId, 3, 2n * USD));
    await s.reach(hour(-24));
    await verb("clear, 2 bids", market.clear(seriesId));
    await verb("safeTransferFrom, to a new holder", alice.safeTransferFrom(s.alice, s.carol, seriesId, 744, "0x"));
    await verb("split", alice.split(seriesId, 1, hour(24)));
    await verb("list", alice.list(partOf(seriesId, 24, 744), 1, USD));
    await verb("buyListed", bob.buyListed(1, 1, USD));
    await verb("delist", alice.delist(1));
    await verb("allocate", bob.allocate(partOf(seriesId, 24, 744), 1, "k".repeat(80)));
    await verb("setFloor", seller.setFloor(seriesId, floor));
    await verb("announce", seller.announce(seriesId, hour(48), hour(52), 0));
    await s.buy(s.bob, seriesId, 0, 1, 1);
    await verb("buy, an hour", alice.buy([s.purchase(seriesId, 1, 2, 1)]));
    expect(rows["ComputeMarket.buy, an hour"]).to.be.below(250_000);
    const order = { seriesId, gpuCount: 1, hourCount: 8, maxPriceAssets: 3n * USD, expiresAt: hour(48), isAllOrNone: true };
    await alice.placeOrder(order, "");
    await verb("placeOrder", alice.placeOrder(order, "k".repeat(80)));
    await verb("closeOrder", alice.closeOrder(1));
    await s.reach(hour(0));
    await s.perform();
    await verb("buy, an hour of a pledged lot", alice.buy([s.purchase(seriesId, 2, 3, 1)]));
    await verb("fillOrder", market.fillOrder(2));
    await s.reach(hour(23));
    await verb("assign, 1 GPU", market.assign(1));
    await verb("reclaim", seller.reclaim(seriesId, hour(743)));
    await s.record([0, 24]);
    await verb("settle, a day", market.settle(seriesId, 1));
    await s.record(Array.from({ length: 30 }, (_, day) => 48 + 24 * day));
    await verb("settle, 30 days", market.settle(seriesId, 30));
    await verb("refundRight", market.refundRight(s.carol, seriesId));
    await verb("refundAllocation", market.refundAllocation(1));
  });

  it("ComputeMarket, a rented host", async () => {
    const s = await reportedStage();
    const alice = s.market.connect(s.alice);
    const verb = (name: string, sent: Promise<ContractTransactionResponse>) => gas(`ComputeMarket.${name}`, sent);
    await alice.allocate(await s.buy(s.alice, 0, 24, 8), 8, "k".repeat(80));
    await s.report();
    // Her host has the devices 8 to 15.
    const isHers = (deviceIndex: number) => deviceIndex >= 8 && deviceIndex < 16;
    await s.report((deviceIndex) => (isHers(deviceIndex) ? 1800 : 3600));
    await s.report((deviceIndex) => (isHers(deviceIndex) ? undefined : 3600));
    await verb("prove, 8 leaves of a host", alice.prove(1, ...s.proof(0, isHers)));
    await verb("prove, an absent host", alice.prove(1, ...s.proof(1, (deviceIndex) => [7, 16].includes(deviceIndex))));
    await verb("extend, a host", alice.extend(1, await s.buy(s.alice, 24, 48, 8), "k".repeat(80)));
    await alice.stop(2, false);
    await verb("waive", s.market.connect(s.operator).waive(1));
    await verb("stop, a host", alice.stop(1, false));
    await s.report();
    await verb("reprice", s.market.reprice(s.seriesId));
    await verb("markDevices, a host", s.market.connect(s.operator).markDevices(s.seriesId, 8, 8, true));
  });

  it("Power", async () => {
    const s = await computeStage();
    const [payer, operator] = [s.power.connect(s.alice), s.power.connect(s.sponsor)];
    const verb = (name: string, sent: Promise<ContractTransactionResponse>) => gas(`Power.${name}`, sent);
    const terms = { siteId: 1, kind: 0, minEvidenceClass: 3, toleranceBps: 2_000, utcOffsetSec: 0 };
    await verb("open", payer.open({ ...terms, capAssetsPerMWh: 5_000n * USD }, "programme"));
    await verb("join", operator.join(1));
    await s.reach(hour(390));
    const hours = { fromAt: hour(398), untilAt: hour(400) };
    await verb("announce", payer.announce({ programmeId: 1, ...hours, wantedWh: 50_000, assetsPerMWh: 1_000n * USD }, "event"));
    await verb("commit, 2 hours", operator.commit(1, 1, 30_000));
    await verb("uncommit, 2 hours", operator.uncommit(1));
    await operator.commit(1, 1, 30_000);
    await s.record([1]);
    const metered = (await s.power.meterEpochs(2)).map((epoch) => Number(epoch) + 1 - hour(0) / 3600);
    for (const until of metered) {
      const facilityEnergyWh = 8_000 * until - (until >= 400 ? 14_000 : 0);
      await s.meters.record(1, hour(until) / 3600 - 1, { ...emptyMeter(8n), availableGpuSec: until * ALL, facilityEnergyWh });
    }
    await s.reach(hour(403));
    await verb("settle, ten like days", s.power.settle(2));
    await verb("reclaim", payer.reclaim(1, s.alice));
    await verb("quit", operator.quit(1));
  });

  it("Leases", async () => {
    const { leases, operator, lessee, payee, coin } = await leasedStage();
    await leases.connect(lessee).prepay(1, 10_000n * USD);
    await leaseClock.time.increaseTo(ENDS[2]);
    await gas("Leases.settle, from escrow", leases.connect(operator).settle(1, 0));
    await gas("Leases.settle, receivable", leases.connect(operator).settle(1, 1));
    await gas("Leases.pay", leases.connect(lessee).pay(1, 1, 4000n * USD));
    await gas("Leases.collect", leases.connect(payee).collect(coin));
  });

  it("Facility and its classes", async () => {
    const world = await createWorld({ plainCoin: true });
    const { facility, senior, gate, alice, bob, carol, perform, payRent, toDate } = world;
    await perform();
    await payRent(100_000n * USD);
    await toDate(0);
    await facility.distribute();
    await senior.connect(alice).claim(alice.address);
    await senior.connect(alice).transfer(carol.address, 1000n * USD);
    await payRent(100_000n * USD);
    await toDate(1);
    await gas("Facility.distribute, 5 steps", facility.distribute());
    await gas("ClassToken.transfer, both hold and accrue", senior.connect(alice).transfer(carol.address, 1000n * USD));
    await gas("ClassToken.claim", senior.connect(alice).claim(alice.address));
    await payRent(100_000n * USD);
    await toDate(2);
    await facility.distribute();
    await gas("ClassToken.claim, first since an accrual", senior.connect(alice).claim(alice.address));
    const lockUps = { homeCountry: US, homeLockUpSec: 86_400, abroadLockUpSec: 86_400, freeCategory: 0 };
    await gate.ruleClass(senior, { ...lockUps, maxHolderCount: 100 });
    const newcomer = senior.connect(alice).transfer(bob.address, 1000n * USD);
    await gas("ClassToken.transfer, to a newcomer, with lock-ups and a limit", newcomer);
  });

  for (const [lotCount, lots] of [[1, "1 lot"], [100, "100 lots"]] as const) {
    it(`Markets and ClassPrice, with ${lots}`, () => measureLending(lotCount, (name, sent) => gas(`${name}, ${lots}`, sent)));
  }

  it("ShareExchange", async () => {
    const { exchange, alice, carol, selling, buying, sign, fill, settle } = await exchangeClock.loadFixture(stage);
    const limit = 2n * selling.assets;
    await exchange.setFee(25);
    await fill(selling, { shares: 1000n }); // from here on all have both tokens
    const own = exchange.connect(carol);
    await gas("ShareExchange.fill, the rest of an order", own.fill(selling, await sign(selling), 1000n, limit, carol));
    const other = { ...selling, salt: id("other") };
    await gas("ShareExchange.fill, flat, first of an order", own.fill(
      ...[{ ...other, maxAccruedAssets: 0n }, await sign({ ...other, maxAccruedAssets: 0n }), SHARES, limit, carol] as const,
    ));
    await gas("ShareExchange.settle", settle(other, buying));
    await gas("ShareExchange.cancel", exchange.connect(alice).cancel(other));
  });

  it("is the one committed", function () {
    const broken = this.test!.parent!.tests.filter(({ state }) => state === "failed");
    expect(broken, "a path that fails has no gas").to.be.empty;
    matchSnapshot("gas.json", sortedJson(rows));
  });
});
