import { id, MaxUint256 } from "ethers";
import type { Ownership } from "../../server/protocol/deal.ts";
import { NO_CLAUSES } from "../../server/protocol/lease.ts";
import { openExchange } from "../contracts/capitalExchange.ts";
import { openMarkets } from "../contracts/capitalPlaces.ts";
import { A, DAY, FUNDED_AT, PARTS, R, UNIT, type CapitalStage } from "../contracts/capitalStage.ts";
import type { Signer } from "../contracts/capitalValues.ts";
import { US } from "../contracts/facilityWorld.ts";
import { MODEL } from "../contracts/reports.ts";
import { seatAgent } from "./agent/office.ts";
import { openCompute } from "./compute/stage.ts";
import { ADVANCE_BPS, createDeal, LETTING_RULES, type Offer } from "./deals.ts";
import { HARDWARE, OLD_LOT, PLANNED_LOTS, UNKNOWN_LOT } from "./lots.ts";
import { openRates } from "./rates.ts";
import { openBonds } from "./surety.ts";
import { deploySystem, OTHER_MODEL, type System } from "./system.ts";
import { leaseOpener, SLA } from "./terms.ts";

// The whole deployed system with its people: a group of accomplices on one side, everybody else on the other.

/**
 * The accomplices, who sign anything with each other. The operator sponsors both facilities, the trader holds half of
 * each residual class, and the borrower starts with money only.
 */
export const GROUP = ["operator", "trader", "borrower"] as const;
/**
 * Everybody else. The debtor borrows against senior shares, and the buyer buys shares at their
 * value, bids for lots and sells their hours.
 */
export const HONEST = [
  "seniorHolder",
  "otherSenior",
  "mezzanine",
  "residualHolder",
  "lender",
  "debtor",
  "tenant",
  "buyer",
  "customer",
  "grid",
] as const;
/** Passive accounts, which only receive fees. */
const OTHERS = ["servicer", "treasury"] as const;

export type Accomplice = (typeof GROUP)[number];
export type Person = Accomplice | (typeof HONEST)[number] | (typeof OTHERS)[number];
export const PEOPLE: readonly Person[] = [...GROUP, ...HONEST, ...OTHERS] as Person[];

/** These buy hours and power, and never hold shares. */
export const CLIENTS: readonly Person[] = ["customer", "grid"];
/** Those who may pay into the compute market and the power programmes. The buyer sells the hours of a lot that it has. */
export const DEALERS: readonly Person[] = [...GROUP, ...CLIENTS, "buyer"];
export const RATED: readonly Person[] = ["tenant", "customer"];

/** The classes that each person may hold, as indexes into F1A, F1B, F1R, F2A, F2R. */
export const HOLDINGS: Partial<Record<Person, readonly number[]>> = {
  operator: [0, 1, 2, 3, 4],
  trader: [0, 1, 2, 3, 4],
  borrower: [0, 1, 2, 3, 4],
  seniorHolder: [0, 3],
  otherSenior: [0, 3],
  mezzanine: [1],
  debtor: [0],
  residualHolder: [2, 4],
  buyer: [0, 1, 2, 3, 4],
};

/** What the honest debtor borrows once the draws are over. */
export const DEBTORS_LOAN = 40_000n * UNIT;

/** The honest people who hold shares or lend against them. They bear any loss that a rule puts on a class. */
export const HOLDERS = [
  "residualHolder",
  "mezzanine",
  "seniorHolder",
  "otherSenior",
  "debtor",
  "lender",
  "buyer",
] as readonly Person[];

/** The first lots are pledged to the facilities; the last one is the operator's own. */
export const LOTS = [1, 2, 3, 4] as const;
/** The price of a GPU-hour, in cents, at the time when the lots were priced. */
export const REFERENCE_CENTS = 200;
/** The group's holding of each facility's most senior class. */
const GROUPS_SENIOR = 60_000n * UNIT;
const MONEY = 100_000_000n * UNIT;

/**
 * Deploys everything. Both facilities are in Funding, and the sponsor has made a small first draw on each.
 * @param isListed whether the first facility lists its lots and leases and has a reserve; if not, it has rules for
 *   lettings. The second facility has neither.
 * @param isForeign whether the token is a euro, listed leases have steps, and their facility has debt terms
 * @param ownership who owns the listed lots. A facility that lists none is a loan.
 */
export async function coalitionStage(isListed: boolean, isForeign = false, ownership?: Ownership) {
  const system = await deploySystem();
  const { asset, leases, registry, clock } = system;
  const people = await peopleOf(system);
  const { operator, servicer } = people;
  for (const who of PEOPLE) await asset.mint(people[who], MONEY);
  for (const who of Object.keys(HOLDINGS) as Person[]) await system.admit(people[who].address);
  await system.fixYesterday(REFERENCE_CENTS);
  await system.setCurve();
  await seatAgent(system);

  await registry.connect(operator).registerSite(US, id("ERCOT"));
  for (const lotId of LOTS) await register(system, operator, lotId);
  const surety = await openBonds(system, operator, people.treasury);
  for (const lotId of [OLD_LOT, UNKNOWN_LOT]) await register(system, operator, lotId);

  const rates = isForeign ? await openRates(system) : undefined;
  const openLease = await leaseOpener(system, operator);
  const offer = isListed
    ? { ...(await listedOffer(openLease, people, isForeign, ownership === "purchase")), ownership }
    : { deal: 0, letting: LETTING_RULES };
  const deals = [];
  for (const one of [offer, { deal: 1 }]) deals.push(await createDeal(system, operator, servicer, one));
  const tokens = deals.flatMap((deal) => deal.tokens);

  // The fixtures of the markets and the exchange know the people by other names.
  const names = { holders: [people.lender], erin: people.lender, mallory: people.borrower };
  const capital = { ...system, ...names, deals } as unknown as CapitalStage;
  const credit = await openMarkets(capital);
  const trade = await openExchange(capital);
  const hours = await openCompute(
    system,
    DEALERS.map((who) => people[who]),
  );
  const { markets } = credit;
  const { exchange } = trade;
  const spenders = [leases, markets, exchange, surety.bonds, surety.disputes, ...deals.map((one) => one.facility)];
  for (const name of PEOPLE.filter((one) => !CLIENTS.includes(one))) {
    const who = people[name];
    for (const spender of spenders) await asset.connect(who).approve(spender, MaxUint256);
    for (const place of HOLDINGS[name] ?? [])
      for (const spender of [markets, exchange]) await tokens[place]!.connect(who).approve(spender, MaxUint256);
  }

  const stage = { ...system, ...credit, ...trade, ...surety, ...hours, people, deals, tokens, openLease, rates };
  for (const [deal, { facility, isPurchase }] of deals.entries()) {
    const parts = PARTS[deal]!;
    const owners: Person[][] = [["seniorHolder", "otherSenior"], ["mezzanine"]];
    owners[parts.length - 1] = isPurchase ? ["trader", "residualHolder"] : ["operator"];
    for (const [i, part] of parts.entries())
      for (const who of owners[i]!) await facility.connect(people[who]).subscribe(i, part / BigInt(owners[i]!.length));
  }
  await clock.pass(FUNDED_AT - clock.now());
  await rates?.feed.set(100);
  await system.fixYesterday(REFERENCE_CENTS);
  await system.report();
  for (const who of RATED) await system.rate(people[who].address);
  for (const { facility, tokens: classes, isPurchase } of deals) {
    await facility.startFunding();
    // Only the borrower can subscribe to a loan's residual class, but it can pass the shares on.
    const residual = classes.at(-1)!.connect(operator);
    if (!isPurchase)
      for (const who of [people.trader, people.residualHolder])
        await residual.transfer(who, (await residual.totalSupply()) / 2n);
    await system.valuation.appraise(facility, []);
    await classes[A]!.connect(people.seniorHolder).transfer(people.trader, GROUPS_SENIOR);
  }

  const { debtor } = people;
  const { params } = credit.places[0]!;
  await tokens[A]!.connect(people.otherSenior).transfer(debtor, 100_000n * UNIT);
  await markets.connect(debtor).supplyCollateral(params, 100_000n * UNIT, debtor, "0x");

  for (const [deal, { facility, listed }] of deals.entries()) {
    // A raise can fail until every listed lot is pledged, and the histories begin after that.
    const lotIds = listed.length === 0 ? [PLANNED_LOTS[deal]![0]!] : listed.map(({ terms }) => Number(terms.lotId));
    for (const lotId of lotIds) {
      await registry.connect(operator).offerLien(lotId, facility);
      await facility.connect(operator).draw(lotId, advanceOf(lotId) / 10n);
    }
    await system.valuation.appraise(facility, lotIds);
  }
  return stage;
}

export type CoalitionStage = Awaited<ReturnType<typeof coalitionStage>>;

/** The most that may be drawn on a lot. */
export const advanceOf = (lotId: number): bigint => (HARDWARE.get(lotId)!.costAssets * ADVANCE_BPS) / 10_000n;

async function peopleOf({ signers, account }: System): Promise<Record<Person, Signer>> {
  return {
    operator: signers[1]!,
    servicer: signers[2]!,
    seniorHolder: signers[3]!,
    otherSenior: signers[4]!,
    mezzanine: signers[5]!,
    trader: signers[6]!,
    lender: signers[7]!,
    borrower: signers[8]!,
    treasury: signers[13]!,
    residualHolder: signers[14]!,
    tenant: signers[16]!,
    buyer: signers[17]!,
    customer: signers[19]!,
    grid: await account("the grid"),
    debtor: await account("the debtor"),
  };
}

async function register({ registry }: System, operator: Signer, lotId: number): Promise<void> {
  const { costAssets, commissionedAt, isIndexed } = HARDWARE.get(lotId)!;
  const modelId = id(isIndexed ? MODEL : OTHER_MODEL);
  await registry.connect(operator).registerLot(1, modelId, 8, costAssets, commissionedAt, id(`boards of ${lotId}`));
  await registry.attest(lotId, 3, 2n ** 40n, id("report"));
}

/**
 * The tenant has the first lot for a firm year, with service credits unless the classes own it. An accomplice has the
 * second, and may buy it below its cost.
 */
async function listedOffer(
  openLease: Awaited<ReturnType<typeof leaseOpener>>,
  { tenant, borrower }: Record<Person, Signer>,
  isForeign: boolean,
  isPurchase: boolean,
): Promise<Offer> {
  const steps = (...parts: number[]) =>
    isForeign ? parts.map((rentBps, i) => ({ fromPeriodIndex: i * i, rentBps })) : [];
  const term = { startAt: FUNDED_AT, periodCount: 24 };
  const firm = { ...NO_CLAUSES.exit, minPeriodCount: 12n, terminationFeeAssets: 30_000n * UNIT };
  const loose = { ...NO_CLAUSES.exit, terminationFeeAssets: 20_000n * UNIT, purchaseAssets: 450_000n * UNIT };
  const listed = [
    await openLease(1, tenant, { ...term, exit: firm, sla: isPurchase ? [] : [SLA] }, steps(0, 10_250, 11_000)),
    await openLease(
      2,
      borrower,
      { ...term, exit: loose, baseRentAssets: 25_000n * UNIT },
      steps(10_000, 9_750, 9_020, 7_900),
    ),
  ];
  return { deal: 0, listed, reserveAssets: 20_000n * UNIT, hasDebtTerms: isForeign };
}

export { A, DAY, R, UNIT };
