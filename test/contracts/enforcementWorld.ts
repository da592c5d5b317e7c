import type { ContractTransactionResponse, Signer } from "ethers";
import { id, toBeHex } from "ethers";
import { NO_CLAUSES } from "../../server/protocol/lease.ts";
import { emptyMeter } from "../../server/protocol/telemetry/meter.ts";
import type { DealTermsStruct, Facility } from "../../types/facility/Facility.ts";
import { MODEL, deployRegistry } from "./reports.ts";
import { FEE, INTEREST, PRINCIPAL, RESIDUAL, type Settings } from "./facilityWorld.ts";
import { at, createFacility, createWorld, subscribeFor, trapping } from "./facilityWorld.ts";
import { TERMS_TYPES, type Terms, deployLeases, domainOf } from "./leasesStage.ts";
import { quick } from "./quickDeploy.ts";
import { reusable } from "./reusable.ts";

// A facility with two senior classes and two lots, over the real registry and leases, with the steps to enforcement.

export const [LOT_1, LOT_2] = [1n, 2n] as const;
export const [COST_1, COST_2] = [750_000n, 500_000n] as const;
export const AUCTION = { startBps: 8_000, floorBps: 5_000, durationSec: 30 * 86_400 };
export const RENT = 20_000_000_000n; // a month
export const CURE_SEC = 5 * 86_400;
export const [A, B, R] = [0, 1, 2] as const;
export const [PERFORMING, CASH_TRAP, AMORTISING, ENFORCING, CLOSED] = [2n, 3n, 4n, 5n, 6n] as const;

const usualWorld = reusable(() => deployWorld({}, 6));

/** The facility is a loan to Carol that lists no lots. */
export const enforcementWorld = (covenants: Partial<Settings["covenants"]> = {}, decimals = 6) =>
  Object.keys(covenants).length === 0 && decimals === 6 ? usualWorld() : deployWorld(covenants, decimals);

async function deployWorld(covenants: Partial<Settings["covenants"]>, decimals: number) {
  const base = await createWorld({ decimals });
  const { ethers, networkHelpers, unit, asset, appraisal, facilities, sponsor, alice, bob, carol, mallory, settings } =
    base;
  const { registry, manager } = await deployRegistry(ethers);
  const { deployContract, getContractAt } = quick(ethers);
  const meters = await deployContract("MockMeters");
  const leases = await deployLeases(registry, meters, ethers);
  await leases.setFactory(facilities);
  const lotIds = [LOT_1, LOT_2];
  for (const account of [alice, bob, carol, mallory]) await asset.connect(account).approve(leases, ethers.MaxUint256);
  for (const cost of [COST_1, COST_2]) {
    await registry.connect(sponsor).registerLot(1, id(MODEL), 8, cost * unit, 1, id("identity root"));
  }
  for (const lotId of lotIds) await registry.attest(lotId, 3, 2n ** 40n, id("report"));

  const [seniorTerms, residualTerms] = settings.classes.map(({ terms }) => terms) as [ClassTerms, ClassTerms];
  const senior = (symbol: string, targetAssets: bigint, couponBps: number, callPremiumBps: number) => ({
    name: symbol,
    symbol,
    terms: { ...seniorTerms, targetAssets, minimumAssets: targetAssets, couponBps, callPremiumBps },
  });
  const steps = (...pairs: [number, number][]) => pairs.map(([kind, subjectIndex]) => ({ kind, subjectIndex }));
  const dealSettings = {
    ...settings,
    registry: await registry.getAddress(),
    leases: await leases.getAddress(),
    callableAt: at("2027-02-10"),
    reserveTargetAssets: 0n,
    classes: [
      senior("EA", 600_000n * unit, 1200, 100),
      senior("EB", 200_000n * unit, 1500, 250),
      { name: "ER", symbol: "ER", terms: { ...residualTerms, targetAssets: 200_000n * unit } },
    ],
    covenants: { ...settings.covenants, interestCureSec: CURE_SEC, ...covenants },
    auction: AUCTION,
    performingSteps: trapping(
      steps([FEE, 0], [INTEREST, A], [INTEREST, B], [PRINCIPAL, A], [PRINCIPAL, B], [RESIDUAL, R]),
    ),
    amortisationSteps: steps([FEE, 0], [INTEREST, A], [INTEREST, B], [PRINCIPAL, A], [PRINCIPAL, B], [RESIDUAL, R]),
    enforcementSteps: steps([FEE, 0], [INTEREST, A], [PRINCIPAL, A], [INTEREST, B], [PRINCIPAL, B], [RESIDUAL, R]),
  };
  const subscribers = [alice, bob, carol];

  /** Creates a facility that is open for subscription. */
  const created = async (changed: Partial<typeof dealSettings> = {}, factory = facilities) => {
    const all = { ...dealSettings, ...changed };
    return getContractAt("Facility", await createFacility(factory, all, carol));
  };
  /** Creates a loan with terms. If it lists lots, its borrower is their operator, the sponsor. */
  const createdWith = async (terms: Partial<DealTermsStruct>, changed: Partial<typeof dealSettings> = {}) => {
    const borrower = terms.listings?.length ? sponsor : carol;
    const all = { ...dealSettings, ...changed };
    return getContractAt("Facility", await createFacility(facilities, all, borrower, terms));
  };
  /** Fills every class of a facility. Alice, Bob and Carol hold one each. */
  const subscribed = async (facility: Facility) => {
    for (const account of [...subscribers, mallory, sponsor]) {
      await asset.connect(account).approve(facility, ethers.MaxUint256);
    }
    for (const [i, { terms }] of dealSettings.classes.entries()) {
      await subscribeFor(base, facility, subscribers[i]!, i, terms.targetAssets);
    }
    return facility;
  };
  /** Creates a facility with every class fully subscribed. */
  const funded = async (changed: Partial<typeof dealSettings> = {}, factory = facilities) =>
    subscribed(await created(changed, factory));
  const first = await funded();
  await networkHelpers.time.setNextBlockTimestamp(at("2026-12-31"));
  await first.startFunding();

  /** The class tokens of a funded facility, and the steps of its life. */
  const bindFacility = async (facility: Facility) => {
    const tokens = await Promise.all(
      [A, B, R].map(async (i) => getContractAt("ClassToken", await facility.classToken(i))),
    );

    /** Draws 600,000 and 400,000, all that the lots allow. */
    const perform = async () => {
      for (const [lotId, cost] of [
        [LOT_1, COST_1],
        [LOT_2, COST_2],
      ] as const) {
        await registry.connect(sponsor).offerLien(lotId, facility);
        await facility.connect(sponsor).draw(lotId, (cost * unit * 8n) / 10n);
      }
      await facility.connect(sponsor).startPerforming();
    };
    /** Sends the facility cash that is not rent. */
    const deposit = async (assets: bigint) => {
      await asset.mint(facility, assets);
      await facility.sync();
    };
    const distributeAt = async (paymentIndex: number) => {
      await networkHelpers.time.setNextBlockTimestamp(await facility.paymentAt(paymentIndex));
      return facility.distribute();
    };
    /** Runs a facility's next date, and first moves the clock there if it has not come. */
    const runDate = async (of: Facility) => {
      const dueAt = await of.nextPaymentAt();
      if (BigInt(await networkHelpers.time.latest()) < dueAt) await networkHelpers.time.increaseTo(dueAt);
      return of.distribute();
    };
    /** Runs dates until one misses interest that the cash does not cover, and lets the cure period pass. */
    const enforceNow = async () => {
      for (;;) {
        while ((await facility.classAt(A)).missedAt === 0n) await runDate(facility);
        // The cure period starts when the date is run.
        await networkHelpers.time.increase(CURE_SEC + 1);
        try {
          await facility.declareInterestDefault(A);
          return;
        } catch (error) {
          if (!String(error).includes("Facility_CashCovers")) throw error;
        }
        await runDate(facility);
      }
    };
    const enforce = async () => {
      await perform();
      await enforceNow();
    };
    /** The interest and principal that a transaction paid to each class. */
    const incomes = async (transaction: Promise<ContractTransactionResponse>) => {
      const receipt = await (await transaction).wait();
      const paid = [A, B, R].map(() => [0n, 0n] as [bigint, bigint]);
      for (const log of receipt!.logs) {
        const classIndex = tokens.findIndex(({ target }) => target === log.address);
        const event = classIndex < 0 ? null : tokens[classIndex]!.interface.parseLog(log);
        if (event?.name !== "Accrued") continue;
        const { interestAssets, principalAssets } = event.args as unknown as Record<string, bigint>;
        paid[classIndex]![0] += interestAssets!;
        paid[classIndex]![1] += principalAssets!;
      }
      return paid;
    };
    return { facility, tokens, perform, deposit, distributeAt, runDate, enforceNow, enforce, incomes };
  };
  /** Sets a lot's book value, in whole tokens. Until then it is the lot's cost. */
  const setBook = (lotId: bigint | number, whole: bigint) => appraisal.setLotAssets(lotId, whole * unit, whole * unit);
  /** Lets both lots lose 60 % of their cost, so that a first auction falls by half. */
  const depreciate = async () => {
    await setBook(LOT_1, (COST_1 * 2n) / 5n);
    await setBook(LOT_2, (COST_2 * 2n) / 5n);
  };
  const accounts = { sponsor, alice, bob, carol, mallory, lessee: base.servicer };
  const lend = { registry, registryAdmin: manager, meters, leases, appraisal, lotIds, dealSettings };
  const verbs = { created, createdWith, subscribed, funded, bindFacility, setBook, depreciate };
  return { ...base, ...accounts, ...lend, ...verbs, ...(await bindFacility(first)) };
}

/** Adds a loan to the sponsor, in funding. It lists the first lot with a new lease, and the second without one. */
export async function listLease(w: EnforcementWorld, lessee: Signer, changed: Partial<Terms> = {}) {
  const leaseId = await openLease(w, lessee, { payee: w.sponsor.address, ...changed });
  const listings: { lotId: bigint; leaseId: bigint }[] = [
    { lotId: LOT_1, leaseId },
    { lotId: LOT_2, leaseId: 0n },
  ];
  const facility = await w.subscribed(await w.createdWith({ listings }, { raiseUntilAt: at("2027-01-10") }));
  await facility.startFunding();
  return { ...w, ...(await w.bindFacility(facility)), leaseId, listings };
}

export type EnforcementWorld = Awaited<ReturnType<typeof deployWorld>>;
type ClassTerms = Settings["classes"][number]["terms"];

/** Signs the terms of a take-or-pay lease of one of the sponsor's lots. Clauses that are not given are left out. */
export async function signTerms(
  { leases, facility, asset, networkHelpers }: EnforcementWorld,
  lessee: Signer,
  changed: Partial<Terms> = {},
) {
  const now = await networkHelpers.time.latest();
  const terms = {
    ...NO_CLAUSES,
    lotId: LOT_1,
    lessee: await lessee.getAddress(),
    payee: await facility.getAddress(),
    asset: await asset.getAddress(),
    startAt: now - (now % 86_400) + 86_400,
    periodCount: 12,
    pricing: 0,
    baseRentAssets: RENT,
    gpuHourRateAssets: 0n,
    documentHash: id("contract"),
    salt: toBeHex(now, 32),
    ...changed,
  };
  return { terms, signature: await lessee.signTypedData(await domainOf(leases), TERMS_TYPES, terms) };
}

/** Signs and opens a lease, as `signTerms` makes it. */
export async function openLease(w: EnforcementWorld, lessee: Signer, changed?: Partial<Terms>): Promise<bigint> {
  const { terms, signature } = await signTerms(w, lessee, changed);
  const { open } = w.leases.connect(w.sponsor);
  const leaseId = await open.staticCall(terms, signature);
  await open(terms, signature);
  return leaseId;
}

/** Records meters with nothing delivered at both ends of a lease's period, and moves the clock to its end. */
export async function meterPeriod(
  { leases, meters, networkHelpers }: EnforcementWorld,
  leaseId: bigint,
  periodIndex: bigint,
): Promise<void> {
  const lotId = await leases.lotOf(leaseId);
  const { fromAt, untilAt } = await leases.periodAt(leaseId, periodIndex);
  for (const boundaryAt of [fromAt, untilAt]) await meters.record(lotId, boundaryAt / 3600n - 1n, emptyMeter(8n));
  if (BigInt(await networkHelpers.time.latest()) < untilAt) await networkHelpers.time.increaseTo(untilAt);
}

/** Meters a period as `meterPeriod` does, and settles it. */
export async function settle(w: EnforcementWorld, leaseId: bigint, periodIndex: bigint): Promise<void> {
  await meterPeriod(w, leaseId, periodIndex);
  await w.leases.settle(leaseId, periodIndex);
}
