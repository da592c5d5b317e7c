import { MaxUint256, ZeroHash, encodeBytes32String, id, type JsonRpcProvider, type Wallet } from "ethers";

import { castOf } from "../../world/cast.ts";
import { gpuModel } from "../../world/catalogue.ts";
import { COUNTRY, facilitySettings } from "../../world/facility.ts";
import { signQuotes } from "../../world/quotes.ts";
import { admit } from "../../world/seed.ts";
import { startKeeper, type KeeperOptions } from "../../server/keeper/keeper.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import type { Deployment } from "../../server/protocol/deployment.ts";
import { NO_CLAUSES } from "../../server/protocol/lease.ts";
import { domainOf, structOf } from "../../server/protocol/typed.ts";
import { waitText } from "../../server/protocol/waits.ts";
import { Leases__factory } from "../../types/factories/lease/Leases__factory.ts";
import { TestStable__factory } from "../../types/factories/mocks/TestStable__factory.ts";
import { Pen, idle, later, type Reading } from "../contracts/reports.ts";
import { startCopy, type Site } from "./chain.ts";
import { deployOn } from "./deployed.ts";
import { createLoan } from "./loans.ts";
import { isValuing } from "./valuing.ts";

// The world "with a compute market": three lots of 8 GPUs, of which a facility holds the first two. The first is leased
// until 3 January 2026, the others have no lease. The tests sign the oracles' reports, from 1 January on. The chain's
// clock stands 60 hours before that.

export const USD = 10n ** 6n;
export const [LEASED, PLEDGED, FREE] = [1n, 2n, 3n];
export const MODEL = gpuModel("H100");
export const START_AT = Date.UTC(2026, 0, 1) / 1000;
/** The start of an hour, counted from 1 January. */
export const hour = (index: number) => START_AT + index * 3600;
export const PAYMENT_AT = hour(24 * 7);
export const RENT = 12_000n * USD;
const LEASE_AT = Date.UTC(2025, 11, 3) / 1000;
const GENESIS_AT = LEASE_AT - 86_400;
const LOT_COST = 200_000n * USD;

/** What a lot did in an hour, from its meter before and after an ordinary hour. */
export type Doing = (lotId: bigint, hourIndex: number, before: Reading, ordinary: Reading) => Reading;

/** A lot has only so many GPUs available in some hours. The others are down, or curtailed. */
export const outage =
  (lot: bigint, gpuCounts: Record<number, bigint>, isCurtailed = false): Doing =>
  (lotId, hourIndex, before, ordinary) => {
    const upCount = gpuCounts[hourIndex];
    if (lotId !== lot || upCount === undefined) return ordinary;
    const up = later({ ...before, gpuCount: upCount });
    const curtailedGpuSec = before.curtailedGpuSec + (isCurtailed ? (8n - upCount) * 3600n : 0n);
    return { ...up, gpuCount: 8n, curtailedGpuSec };
  };

const CAST = castOf("market", 1);

async function build(site: Site): Promise<Deployment> {
  const { provider } = site;
  const { admin, operator, sponsor, equity, auditor } = CAST;
  const [alice, bob] = CAST.investors as [Wallet, Wallet];
  const lessee = CAST.lessees[0]!;
  const deployed = await deployOn(site, CAST, START_AT);
  const { addresses } = deployed;
  const { as, coinOf } = signersOn(provider, deployed);
  const contracts = as(CAST.keeper);

  await send(as(admin).registry.addModel(MODEL.name, MODEL.tdpW));
  await send(as(operator).registry.registerSite(COUNTRY, encodeBytes32String("US-ERCOT")));
  for (const lotId of [LEASED, PLEDGED, FREE]) {
    await send(as(operator).registry.registerLot(1, id(MODEL.name), 8, LOT_COST, GENESIS_AT, id(`lot ${lotId}`)));
    await send(as(auditor).registry.attest(lotId, 3, hour(24 * 365), id("inventory")));
  }
  for (const { address } of CAST.publishers) await send(as(admin).computeIndex.listPublisher(address, true));
  await admit({ cast: CAST, genesisAt: GENESIS_AT, provider, addresses }, as(admin));
  const offering = { name: "Rackbond One", symbol: "RB1", seniorAssets: LOT_COST, costAssets: 2n * LOT_COST };
  const dates = { raiseUntilAt: LEASE_AT, firstPaymentAt: PAYMENT_AT };
  const settings = facilitySettings(addresses, CAST, { ...offering, ...dates });
  const { facility, classTokens } = await createLoan(as(admin), settings, equity);
  for (const wallet of [operator, equity, alice, bob, lessee]) await send(coinOf(wallet).mint(wallet, 10n ** 6n * USD));
  for (const [classIndex, wallet] of [alice, equity].entries()) {
    await send(coinOf(wallet).approve(facility, LOT_COST));
    await send(as(wallet).facility(facility).subscribe(classIndex, LOT_COST));
  }
  await send(contracts.facility(facility).startFunding());
  for (const lotId of [LEASED, PLEDGED]) {
    await send(as(operator).registry.offerLien(lotId, facility));
    await send(as(sponsor).facility(facility).draw(lotId, LOT_COST));
  }
  await send(as(sponsor).facility(facility).withdraw(sponsor.address));
  await send(contracts.facility(facility).startPerforming());

  // Two of the lease's 31 days are metered: 6.45 %. One hour less takes it below its service level.
  const lease = {
    lotId: LEASED,
    lessee: lessee.address,
    payee: facility,
    asset: addresses.asset,
    pricing: 0,
    startAt: LEASE_AT,
    periodCount: 1,
    ...NO_CLAUSES,
    baseRentAssets: RENT,
    gpuHourRateAssets: 0n,
    payment: { ...NO_CLAUSES.payment, prepaidMonthCount: 1n },
    sla: [{ availabilityBps: 632n, creditBps: 2_500n }],
    documentHash: id("lease"),
    salt: ZeroHash,
  };
  const domain = domainOf(await contracts.leases.eip712Domain());
  const signature = await lessee.signTypedData(domain, structOf(Leases__factory.abi, "open", "terms").types, lease);
  await send(coinOf(lessee).approve(addresses.leases, RENT));
  await send(as(operator).leases.open(lease, signature));
  for (const wallet of [operator, alice, bob]) await send(coinOf(wallet).approve(addresses.compute!, MaxUint256));
  await provider.send("evm_setNextBlockTimestamp", [hour(-60)]);
  await provider.send("evm_mine", []);
  return { ...deployed, facilities: [{ address: facility, classTokens, prices: [], markets: [] }] };
}

/** The contracts and the stablecoin, as a wallet calls them. */
function signersOn(provider: JsonRpcProvider, { addresses }: Deployment) {
  return {
    as: (wallet: Wallet) => contractsAt(addresses, wallet.connect(provider)),
    coinOf: (wallet: Wallet) => TestStable__factory.connect(addresses.asset, wallet.connect(provider)),
  };
}

/** Starts a copy of the world. */
export async function startMarket() {
  const {
    folder,
    chain,
    provider,
    stop,
    facts: deployment,
  } = await startCopy({ name: "market", genesisAt: GENESIS_AT, build });
  const { addresses } = deployment;
  const facility = deployment.facilities[0]!.address;
  const { operator } = CAST;
  const [alice, bob] = CAST.investors as [Wallet, Wallet];
  const oracles = CAST.oracles.toSorted((a, b) => (BigInt(a.address) < BigInt(b.address) ? -1 : 1));
  const { as, coinOf } = signersOn(provider, deployment);
  const marketOf = (wallet: Wallet) => as(wallet).compute!;
  const contracts = as(CAST.keeper);
  const nowAt = async () => (await provider.getBlock("latest"))!.timestamp;
  const reach = async (at: number) => {
    if (at <= (await nowAt())) return;
    await provider.send("evm_setNextBlockTimestamp", [at]);
    await provider.send("evm_mine", []);
  };

  const terms = {
    lotId: PLEDGED,
    seller: operator.address,
    firstDeviceIndex: 0,
    gpuCount: 8,
    fromAt: hour(0),
    untilAt: hour(48),
    country: COUNTRY,
    minEvidenceClass: 2,
    interconnect: 2,
    modelId: id(MODEL.name),
    asset: addresses.asset,
    service: {
      availabilityBps: 9_900,
      flexibilityBps: 1_000,
      refundCapBps: 15_000,
      penaltyBps: 1_000,
      noticeSec: 86_400,
      maintenanceCount: 1,
      maintenanceSec: 4 * 3600,
    },
    pricing: { startAssets: 2n * USD, capAssets: 5n * USD, targetBps: 5_000, stepBps: 0 },
    forward: { gpuCount: 0, closesAt: 0 },
  };
  const floor = (minAssets: bigint) => ({ minAssets, centsPerMWh: Array<number>(24).fill(0) });

  const pen = new Pen(contracts.telemetry, oracles, undefined as never); // the stage moves the clock itself
  let readings = [LEASED, PLEDGED, FREE].map((lotId) => ({ ...idle(lotId), tdpW: BigInt(MODEL.tdpW) }));
  const mark = async () => {
    const kept = { readings, prior: pen.prior, epoch: pen.epoch };
    let snapshot: unknown = await provider.send("evm_snapshot", []);
    return async () => {
      await provider.send("evm_revert", [snapshot]);
      snapshot = await provider.send("evm_snapshot", []);
      ({ readings, prior: pen.prior, epoch: pen.epoch } = kept);
    };
  };
  pen.epoch = BigInt(START_AT / 3600);
  const penDomain = await pen.domain();
  pen.domain = () => Promise.resolve(penDomain);

  return {
    folder,
    rpcUrl: chain.url,
    provider,
    deployment,
    cast: CAST,
    alice,
    bob,
    facility,
    contracts,
    terms,
    as,
    coinOf,
    marketOf,
    floor,
    reach,
    /** Returns a function that brings the chain back to this point. */
    mark,
    async issue(changed: Partial<typeof terms> = {}, minAssets = USD) {
      await send(marketOf(operator).issue({ ...terms, ...changed }, floor(minAssets), 10_000n * USD));
      return await contracts.compute!.seriesIdOf({ ...terms, ...changed });
    },
    /** Buys GPUs from one hour to another, and returns the right. */
    async buy(buyer: Wallet, seriesId: bigint, from: number, until: number, gpuCount: number) {
      const purchases = [{ seriesId, fromAt: hour(from), untilAt: hour(until), gpuCount, maxPriceAssets: 5n * USD }];
      const [rightId] = await marketOf(buyer).buy.staticCall(purchases);
      await send(marketOf(buyer).buy(purchases));
      return rightId!;
    },
    /** Files the reports of all hours before this one, each at its end. */
    async report(until: number, ...doings: Doing[]) {
      for (; pen.epoch < BigInt(hour(until) / 3600); pen.epoch++) {
        const index = Number(pen.epoch) - START_AT / 3600;
        readings = readings.map((before) =>
          doings.reduce((after, doing) => doing(before.lotId, index, before, after), later(before)),
        );
        const report = await pen.report(readings);
        await reach(hour(index + 1));
        const { timestamp } = await (await send(pen.send(report))).getBlock();
        pen.prior = { reportHash: Pen.hash(report), submittedAt: BigInt(timestamp), meters: report.meters };
      }
    },
    /** Skips the next hour, when it is too late for its report. */
    async skip() {
      const notice = await pen.notice();
      await reach(Number(++pen.epoch * 3600n + (await contracts.telemetry.maxDelaySec())) + 1);
      const { timestamp } = await (await send(pen.send(notice))).getBlock();
      pen.prior = { ...pen.prior, reportHash: Pen.hash(notice), submittedAt: BigInt(timestamp) };
    },
    /** Fixes the index of a day that is over, counted from 1 January. */
    async fix(day: number, assets: bigint) {
      const quoted = { modelId: id(MODEL.name), dayAt: hour(24 * day), rateWad: assets * 10n ** 12n };
      await send(contracts.computeIndex.fix(...(await signQuotes(contracts.computeIndex, CAST.publishers, quoted))));
    },
    /** Starts a keeper. Its turn returns what it did and what waits, except for the facility's valuation. */
    keeper(options?: KeeperOptions) {
      const keeper = startKeeper(contracts, deployment, options);
      return async (at = 0) => {
        await reach(at);
        const { actions, waiting } = await keeper.run(BigInt(await nowAt()));
        return {
          did: actions.filter((action) => !isValuing(action)).map(({ verb, subject }) => `${verb} ${subject}`),
          waits: waiting.map(waitText).filter((text) => !/^value of |: it is due at /.test(text)),
        };
      };
    },
    stop,
  };
}

export type MarketStage = Awaited<ReturnType<typeof startMarket>>;
