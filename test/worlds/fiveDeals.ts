import { join } from "node:path";

import { encodeBytes32String, hexlify, id, MaxUint256, toUtf8Bytes, ZeroAddress, ZeroHash, type Wallet } from "ethers";

import { contractsAt, deployed, send } from "../../server/protocol/contracts.ts";
import { PRINCIPAL_KINDS, STEP_KINDS } from "../../server/protocol/deal.ts";
import { NO_CLAUSES } from "../../server/protocol/lease.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { domainOf, structOf } from "../../server/protocol/typed.ts";
import { WAD } from "../../server/protocol/units.ts";
import { Leases__factory } from "../../types/factories/lease/Leases__factory.ts";
import { MockCoin__factory } from "../../types/factories/mocks/MockCoin__factory.ts";
import { MockFeed__factory } from "../../types/factories/mocks/MockFeed__factory.ts";
import { facilitySettings, openFacility, PLAIN_DEBT, reserveTargetOf } from "../../world/facility.ts";
import { advanceTo, runHour, START_AT, startRunning, startWorld } from "./withProgram.ts";

// The world "leased" with a deal of each kind: a loan, a purchase, a pool with two senior tranches, a deal in yen, and
// a loan without a reserve that is meant to default. Amounts have digits below a cent, so that every figure is rounded.

export const USD = 10n ** 6n;
export const KINDS = ["loan", "purchase", "pool", "yen", "default"] as const;
export type Kind = (typeof KINDS)[number];

const TONA = encodeBytes32String("TONA");
const NO_RULES = { minRentBps: 0, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 };

/** A day of 2026. Months from 13 on are in later years. */
export const dayAt = (month: number, day: number) => Date.UTC(2026, month - 1, day) / 1000;

/** Splits the senior tranche in two, each with its own steps of interest and principal. */
function addJuniorTranche(settings: ReturnType<typeof facilitySettings>): void {
  const senior = settings.classes[0]!;
  const targetAssets = senior.terms.targetAssets / 3n;
  const restAssets = senior.terms.targetAssets - targetAssets;
  const terms = { ...senior.terms, targetAssets, minimumAssets: targetAssets, couponBps: 1_275n };
  Object.assign(senior.terms, { targetAssets: restAssets, minimumAssets: restAssets });
  settings.classes.splice(1, 0, { name: senior.name.replace(/A$/, "B"), symbol: "POOLB", terms });
  for (const list of ["performingSteps", "amortisationSteps", "enforcementSteps"] as const)
    settings[list] = settings[list].flatMap((step) => {
      if (STEP_KINDS[step.kind] === "Residual") return { ...step, subjectIndex: 2 };
      const junior = (["Interest", "Principal"] as const).map((name) => ({
        kind: STEP_KINDS.indexOf(name),
        subjectIndex: 1,
      }));
      return STEP_KINDS[step.kind] === "Principal" ? [step, ...junior] : step;
    });
}

/**
 * Starts the deals and a program. Except in the purchase, dates are on the 20th from February on, and leases run for a
 * year from January 2. Their lessee may leave after `minPeriodCount` months, for a seventh of the remaining rent.
 * No oracle runs, so rent is invoiced without meters. Appraisals need `hasReport`, with which no rent can be invoiced.
 */
export async function startFiveDeals(minPeriodCount: number, hasReport = false) {
  const world = await startWorld({ isPurchase: true });
  const { cast, provider, deployment } = world;
  await advanceTo(provider, START_AT);
  if (hasReport) {
    const first = await startRunning(world, join(world.folder, "first"));
    await runHour(world, first).finally(() => first.stop());
  }
  const program = await startRunning({ ...world, cast: { ...cast, oracles: [] } }, join(world.folder, "program"));
  const deals = {} as Record<Kind, { address: string; lotIds: bigint[]; leaseIds: bigint[] }>;

  const as = (wallet: Wallet) => contractsAt(deployment.addresses, wallet.connect(provider));
  const facilityOf = (kind: Kind) => as(cast.equity).facility(deals[kind].address);
  const leases = () => as(cast.lessees[0]!).leases;

  async function openDeal(kind: Kind, name: string, asset: string, unit: bigint): Promise<void> {
    const lotIds: bigint[] = [];
    while (lotIds.length < (kind === "pool" ? 2 : 1)) {
      const lotId = (await program.contracts.registry.lotCount()) + 1n;
      const modelId = id(world.fleet[0]!.model.name);
      await send(as(cast.operator).registry.registerLot(1, modelId, 2, 60_001n * USD, START_AT, id(String(lotId))));
      await send(as(cast.auditor).registry.attest(lotId, 3, dayAt(12, 1), id("inventory")));
      lotIds.push(lotId);
    }
    const lotAssets = (410_000n * unit) / 7n;
    const costAssets = lotAssets * BigInt(lotIds.length);
    const seniorAssets = (costAssets * 4n) / 5n;
    const initialReserveAssets =
      kind === "default" ? 0n : kind === "pool" ? reserveTargetOf(seniorAssets) : (1_000n * unit) / 3n;
    const usual = facilitySettings(deployment.addresses, cast, {
      name,
      symbol: kind.toUpperCase(),
      seniorAssets,
      costAssets,
      initialReserveAssets,
      raiseUntilAt: dayAt(1, 2),
      firstPaymentAt: dayAt(2, 20),
      operatingFee: { collectionsBps: 1_111, capAssets: costAssets },
    });
    const settings = { ...usual, asset, sponsor: cast.equity.address, callableAt: 1 };
    if (kind === "default") {
      settings.reserveTargetAssets = 0n;
      settings.performingSteps = settings.performingSteps.filter((step) => STEP_KINDS[step.kind] !== "Reserve");
    }
    if (kind === "yen") settings.classes[0]!.terms.principalKind = PRINCIPAL_KINDS.indexOf("Balloon");
    if (kind === "pool") addJuniorTranche(settings);
    const terms = { letting: NO_RULES, listings: [], datesAt: [], bonds: ZeroAddress };
    const floating = [{ indexId: TONA, floorBps: 0, capBps: 200 }];
    const debt = kind === "yen" ? { ...PLAIN_DEBT, floating, reserveBps: 60, reserveFloorAssets: unit } : PLAIN_DEBT;
    const creation = as(cast.admin).facilities.createWithOwnership(settings, terms, debt, false, cast.equity);
    const { facility: address } = await openFacility(as(cast.admin), creation);
    deals[kind] = { address, lotIds, leaseIds: [] };
    const facility = facilityOf(kind);
    await send(as(cast.equity).classToken(asset).approve(address, MaxUint256));
    for (const [index, one] of settings.classes.entries())
      await send(facility.subscribe(index, one.terms.targetAssets));
    await send(facility.startFunding());
    for (const lotId of lotIds) {
      await send(as(cast.operator).registry.offerLien(lotId, address));
      await send(facility.draw(lotId, lotAssets));
    }
    await send(facility.startPerforming());
    for (const lotId of lotIds) deals[kind].leaseIds.push(await openLease(lotId, address, asset, lotAssets / 31n));
  }

  async function openLease(lotId: bigint, payee: string, asset: string, baseRentAssets: bigint): Promise<bigint> {
    const lessee = world.cast.lessees[0]!;
    const terms = {
      ...NO_CLAUSES,
      lotId,
      lessee: lessee.address,
      payee,
      asset,
      pricing: 0,
      startAt: dayAt(1, 2),
      periodCount: 12,
      baseRentAssets,
      gpuHourRateAssets: 0n,
      documentHash: ZeroHash,
      salt: ZeroHash,
      payment: { ...NO_CLAUSES.payment, dueSec: 10 * DAY_SEC, cureSec: 5 * DAY_SEC },
      exit: { ...NO_CLAUSES.exit, minPeriodCount, terminationFeeAssets: baseRentAssets / 7n },
    };
    const own = as(world.cast.operator).leases;
    const { types } = structOf(Leases__factory.abi, "open", "terms");
    await send(own.open(terms, await lessee.signTypedData(domainOf(await own.eip712Domain()), types, terms)));
    return await own.leaseCount();
  }

  async function payAll(leaseId: bigint, period: number): Promise<void> {
    const { assets } = await leases().receivable(leaseId, period);
    if (assets > 0n) await send(leases().pay(leaseId, period, assets));
  }

  const admin = cast.admin.connect(provider);
  const [dollar, yen] = [
    deployment.addresses.asset,
    await (await deployed(new MockCoin__factory(admin).deploy(18))).getAddress(),
  ];
  const feed = await deployed(new MockFeed__factory(admin).deploy(8, 666_667));
  await send(as(admin).currencies!.list(yen, hexlify(toUtf8Bytes("JPY")), feed, 7 * DAY_SEC, 100));
  await send(as(admin).referenceRates!.publish(TONA, 47_725));
  for (const token of [dollar, yen])
    for (const wallet of [cast.equity, cast.lessees[0]!]) {
      const coin = MockCoin__factory.connect(token, wallet.connect(provider));
      await send(coin.mint(wallet, 10n ** (token === yen ? 27n : 13n)));
      await send(coin.approve(deployment.addresses.leases, MaxUint256));
    }
  deals.purchase = { address: deployment.facilities[0]!.address, lotIds: [1n, 2n], leaseIds: [1n, 2n] };
  await openDeal("loan", "Loan", dollar, USD);
  await openDeal("pool", "Pool", dollar, USD);
  await openDeal("yen", "石狩ファンド", yen, 150n * WAD);
  await openDeal("default", "Dark Fleet", dollar, USD);
  return { world, program, deals, as, facilityOf, leases, payAll };
}
