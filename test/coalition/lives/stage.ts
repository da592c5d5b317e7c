import { id, MaxUint256, ZeroAddress } from "ethers";
import { proposeCallPrices } from "../../../server/model/call/callPrices.ts";
import { creationOf } from "../../../server/model/deal/creation.ts";
import { leaseTermsOf } from "../../../server/model/deal/leases.ts";
import { raiseEndOf } from "../../../server/model/deal/raiseEnd.ts";
import { amountOf, parseDeal, type Deal, type DealLease } from "../../../server/model/dealFile.ts";
import { calendarOf, facilityTermsOf, later } from "../../../server/model/dealTerms.ts";
import { BASE_RATE_BPS, SPREAD_BPS } from "../../../server/model/risk/valueInputs.ts";
import type { Ownership } from "../../../server/protocol/deal.ts";
import type { Addresses } from "../../../server/protocol/deployment.ts";
import { contractTerms, countryBytes, signTerms } from "../../../server/protocol/leaseTerms.ts";
import type { LeaseTermsJson } from "../../../server/protocol/leasing/drafts.ts";
import type { Domain } from "../../../server/protocol/typed.ts";
import { DAY, UNIT } from "../../contracts/capitalStage.ts";
import { domainOf } from "../../contracts/leasesStage.ts";
import { MODEL } from "../../contracts/reports.ts";
import { assignRoles, seatAgent } from "../agent/office.ts";
import { placeOf } from "../chain/contracts.ts";
import { deployGuarded, type Modules } from "../guarded.ts";
import { deploySystem, type Core } from "../system.ts";
import { least, sum } from "../worth.ts";
import { FILES, operatorOf, type FileName } from "./files.ts";

// Creates and funds the facility of a deal file, by the functions that the commands use. The operator is the sponsor.
// Outsiders hold the senior classes, and in a purchase the residual class too.

export const SITES = { operator: { home: 1, foreign: 2 }, partner: { home: 3, foreign: 4 } };

/** What the product's tools do in a guarded deal. A planted fault replaces a part. */
export interface Tools {
  readonly raiseUntilAt: (deal: Deal) => number;
  /** A due call that the keeper never sends. */
  readonly omittedVerb?: string;
}

const TOOLS: Tools = { raiseUntilAt: raiseEndOf };

type Prepare = (system: Core) => Promise<unknown>;

/** @param prepare changes the system before the snapshot that every life starts from */
export async function lifeStage(prepare?: Prepare) {
  return stageOn(await deploySystem(), undefined, prepare);
}

/** The stage of a guarded deployment, whose deals have bonds and a market for tranche A. */
export async function guardedStage() {
  const { core, modules } = await deployGuarded();
  return stageOn(core, { ...modules, tools: TOOLS });
}

async function stageOn(system: Core, guarded: (Modules & { tools: Tools }) | undefined, prepare?: Prepare) {
  const { signers, asset, leases, registry, clock } = system;
  const people = {
    operator: signers[1]!,
    lessee: signers[2]!,
    seniorHolder: signers[3]!,
    residualHolder: signers[4]!,
    buyer: signers[5]!,
    partner: signers[6]!,
    borrower: signers[7]!,
    depositor: signers[8]!,
    saver: signers[13]!,
    agent: system.agent,
  };
  const startAssets = 1_000_000_000n * UNIT;
  const spenders = guarded === undefined ? [leases] : [leases, guarded.bonds, guarded.markets];
  for (const person of Object.values(people)) {
    await asset.mint(person, startAssets);
    for (const spender of spenders) await asset.connect(person).approve(spender, MaxUint256);
    await system.admit(person.address);
  }
  for (const operator of [people.operator, people.partner])
    for (const country of ["US", "CA"])
      await registry.connect(operator).registerSite(countryBytes(country), id(country + operator.address));
  // The default covenants are made for a deployment's rates. At 45 %, a lean unrated lease breaks the LTV from the start.
  if (guarded === undefined) await system.valuation.setDiscount(BASE_RATE_BPS, [...SPREAD_BPS]);
  await seatAgent(system);
  await prepare?.(system);
  const domain = (await domainOf(leases)) as Domain;
  return { ...system, guarded, people, startAssets, domain, restore: await clock.mark() };
}

export type LifeStage = Awaited<ReturnType<typeof stageOn>>;
export type Party = keyof LifeStage["people"];

/** Sets the curve as of now, and the lessee's rating if it gets one. */
export async function renewInputs({ valuation, clock, rate, people }: LifeStage, deal: Deal, isRated: boolean) {
  await valuation.setCurve(id(MODEL), clock.now(), 400 * DAY, 0, deal.lots[0]!.residualBps);
  if (isRated) await rate(people.lessee.address);
}

export function openLease(stage: LifeStage, deal: Deal, lease: DealLease, operator: Party, payee: string) {
  const place = { lotId: BigInt(lease.lot + 1), lessee: stage.people.lessee.address, asset: placeOf(stage.asset) };
  return openTerms(stage, operator, "lessee", leaseTermsOf(deal, lease, { ...place, payee }));
}

export async function openTerms(stage: LifeStage, operator: Party, lessee: Party, terms: LeaseTermsJson) {
  const { leases, people, domain } = stage;
  const lotId = BigInt(terms.lotId);
  await leases.connect(people[operator]).open(contractTerms(terms), await signTerms(people[lessee], domain, terms));
  return { lotId, leaseId: await leases.leaseOf(lotId) };
}

interface Opening {
  readonly isRated: boolean;
  /** Whether a callable deal gets the table of call prices that the tools propose. Else a purchase has a nominal one. */
  readonly hasTable: boolean;
  /** Runs just before the facility is created, and returns the lease that it has planted. */
  readonly plant: ((deal: Deal) => Promise<bigint>) | undefined;
}

/** Returns a facility whose raise is full. */
export async function raise(stage: LifeStage, name: FileName, ownership: Ownership, opening: Opening) {
  const { isRated, hasTable, plant } = opening;
  const { ethers, clock, admin, facilities, asset, leases, registry, gate, valuation, people, guarded } = stage;
  const { operator } = people;
  const file = { ...FILES[name], ownership };
  const plain = parseDeal("deal", { ...file, ownership: "loan" }).content;
  const table =
    hasTable && "callableMonth" in file ? proposeCallPrices(plain) : ownership === "purchase" ? [1] : undefined;
  const deal = parseDeal("deal", { ...file, ...("callableMonth" in file && { callPricesBps: table }) }).content;
  const { startAt, fundedAt } = calendarOf(deal);
  const raiseUntilAt = guarded?.tools.raiseUntilAt(deal) ?? fundedAt;
  await clock.pass(Math.min(startAt, raiseUntilAt) - DAY - clock.now());
  await renewInputs(stage, deal, isRated);

  const operators = deal.lots.map((_, i) => operatorOf(name, i));
  const costs = deal.lots.map(({ cost }) => amountOf(deal, cost));
  const listings = [];
  for (const [i, { gpuCount, evidenceClass }] of deal.lots.entries()) {
    const who = operators[i]!;
    const own = registry.connect(people[who]);
    await own.registerLot(SITES[who].home, id(MODEL), gpuCount, costs[i]!, startAt, id(`boards of ${i}`));
    await registry.attest(i + 1, evidenceClass, 2n ** 40n, id("report"));
    const bonds = guarded?.bonds.connect(people[who]);
    await bonds?.post(await bonds.lotBondId(i + 1), await bonds.requiredLotAssets(i + 1));
    listings.push(await openLease(stage, deal, deal.leases[i]!, who, people[who].address));
  }

  const places = Object.entries({ asset, leases, registry, gate, valuation }).map(([key, one]) => [key, placeOf(one)]);
  const addresses = guarded?.addresses ?? ({ ...Object.fromEntries(places), bonds: ZeroAddress } as Addresses);
  const terms = facilityTermsOf(deal, Array<string>(deal.fees.length).fill(operator.address));
  const data = creationOf({ deal, terms, addresses, listings, sponsor: operator.address, raiseUntilAt });
  const plantedLeaseId = await plant?.(deal);
  const creation = [admin.address, placeOf(facilities), data] as const;
  const { status } = await clock.send(...creation);
  if (status !== "0x1") throw new Error(`The factory refused the deal "${name}": ${await clock.call(...creation)}`);
  const facility = await stage.newestFacility();
  await assignRoles(stage, placeOf(facility));

  for (const person of Object.values(people)) await asset.connect(person).approve(facility, MaxUint256);
  const classes = [];
  for (const [i, { kind, targetAssets }] of terms.classes.entries()) {
    const holder: Party = kind === "Senior" ? "seniorHolder" : ownership === "loan" ? "operator" : "residualHolder";
    await facility.connect(people[holder]).subscribe(i, targetAssets);
    const token = await ethers.getContractAt("ClassToken", await facility.classToken(i));
    classes.push({ holder, token, targetAssets });
  }
  const spareAssets = (await facility.escrowAssets()) - terms.initialReserveAssets;
  const drawsAssets = costs.map((costAssets) => least(costAssets, (spareAssets * costAssets) / sum(costs)));
  /** Pledges a lot, and draws its part of the escrow. */
  const draw = async (i: number) => {
    await registry.connect(people[operators[i]!]).offerLien(i + 1, facility);
    await facility.connect(operator).draw(i + 1, drawsAssets[i]!);
  };
  const maturityAt = later(startAt, FILES[name].termMonths);
  return {
    deal,
    facility,
    addresses,
    classes,
    listings,
    operators,
    startAt,
    fundedAt,
    raiseUntilAt,
    maturityAt,
    drawsAssets,
    draw,
    isRated,
    plantedLeaseId,
  };
}

export type Raised = Awaited<ReturnType<typeof raise>>;
/** A facility that performs. */
export type Funded = Raised & { readonly drawnAssets: bigint };

/** The sponsor starts the funding and draws on the closing day. */
export async function drawAtOnce({ clock, people }: LifeStage, { facility, fundedAt, listings, draw }: Raised) {
  await clock.pass(fundedAt - clock.now());
  await facility.startFunding();
  for (const i of listings.keys()) await draw(i);
  await facility.connect(people.operator).startPerforming();
}
