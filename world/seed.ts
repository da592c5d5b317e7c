import { encodeBytes32String, id, ZeroAddress, ZeroHash } from "ethers";
import type { ContractTransactionResponse, JsonRpcProvider, Wallet } from "ethers";

import { USUAL_LETTING, lettingRulesOf } from "../server/model/deal/letting.ts";
import { ceilDiv } from "../server/model/schedule.ts";
import { min, sum } from "../server/protocol/bigints.ts";
import { contractsAt, send, type Contracts } from "../server/protocol/contracts.ts";
import type { Addresses, Deployment } from "../server/protocol/deployment.ts";
import { RESIDUAL_BPS } from "../server/protocol/hardware/gpuModels.ts";
import { identityAnchor, nodeKeyHash } from "../server/protocol/telemetry/identity.ts";
import { identityRootOf } from "../server/protocol/telemetry/identityTree.ts";
import { listedTerms } from "../server/protocol/financing/listing.ts";
import { BONDS, LLTV_WAD } from "../server/deploy/parameters.ts";
import type { Hex } from "../server/protocol/bytes.ts";
import { NO_CLAUSES } from "../server/protocol/lease.ts";
import { gateCredential, signCredential } from "../server/wording/papers/credential.ts";
import { DAY_SEC, YEAR_SEC } from "../server/protocol/seconds.ts";
import { domainOf, structOf } from "../server/protocol/typed.ts";
import { BPS, WAD } from "../server/protocol/units.ts";
import { TestStable__factory } from "../types/factories/mocks/TestStable__factory.ts";
import { Leases__factory } from "../types/factories/lease/Leases__factory.ts";
import { budgetAssetsOf } from "./budget.ts";
import { nodeKeyOf, type Cast } from "./cast.ts";
import { DEAL, MONTH_HOURS } from "./catalogue.ts";
import { COUNTRY, PLAIN_DEBT, facilitySettings, openFacility, reserveTargetOf, type Offering } from "./facility.ts";
import { openFeeds, openPrice } from "./feeds.ts";
import type { FleetLot } from "./fleet.ts";
import { fixDay, modelsOf } from "./quotes.ts";
import { sizeLoan, type Security } from "./sizing.ts";

export interface SeedOptions {
  seed: string;
  provider: JsonRpcProvider;
  addresses: Addresses;
  cast: Cast;
  fleet: FleetLot[];
  /** The chain's time when seeding begins (`genesisAt`), and midnight UTC when the leases start (`startAt`). */
  genesisAt: number;
  startAt: number;
  firstPaymentAt: number;
  callableAt?: number;
  callPricesWad?: readonly bigint[] | undefined;
  hasDemo?: boolean | undefined;
  /** The creation code of the prices, if it is not today's. */
  priceCode?: string | undefined;
  isReserveFunded?: boolean;
  isListed?: boolean | undefined;
  isPurchase?: boolean | undefined;
  isFitToIssue?: boolean | undefined;
  operatingCosts?: "added" | "included" | undefined;
  covenants?: Partial<Record<"covenantCureSec" | "minCoverageBps", number>> | undefined;
}

/** The kind of deal that the first facility is. */
export interface Form {
  /** Whether the leases have service credits, and all lots but the first are let by the metered GPU-hour. */
  readonly isHourly: boolean;
  /** Subscribes to the residual class. */
  readonly equity: Wallet;
  /** The limit of its market. */
  readonly lltvWad: bigint;
  readonly create: (
    admin: Contracts,
    settings: ReturnType<typeof facilitySettings>,
    terms: ReturnType<typeof listedTerms>,
  ) => Promise<ContractTransactionResponse>;
}

/** A purchase has only fixed rent. A loan on listed lots is made to their operator, which keeps the equity. */
export function chooseForm({ cast, isPurchase = false, isListed = false }: SeedOptions): Form {
  const equity = isListed && !isPurchase ? cast.operator : cast.equity;
  const borrower = isPurchase ? ZeroAddress : equity.address;
  return {
    isHourly: !isPurchase,
    equity,
    lltvWad: LLTV_WAD,
    create: ({ facilities }, ...terms) => facilities.createWithOwnership(...terms, PLAIN_DEBT, isPurchase, borrower),
  };
}

/** The result of seeding. */
export interface Seeded {
  facilities: Deployment["facilities"];
  indexFeeds: Deployment["indexFeeds"];
  identities: Deployment["identities"];
  costAssets: bigint;
  seniorAssets: bigint;
}

const UNITS_PER_CENT = 10_000n; // the settlement token has six decimals
/** How long curves and ratings are valid. Their owners renew them before. */
const INPUT_SEC = 400 * DAY_SEC;
const FLEET_AGE_SEC = 30 * DAY_SEC;
const GIFT_ASSETS = 1_000_000n * UNITS_PER_CENT;
/** The part of its hours that a metered lot is expected to sell. */
const METERED_USE_BPS = 7_000n;
const EVIDENCE_CLASS = 3; // attested, with an independent power meter

/**
 * Registers the fleet, funds the facility, draws on the lots, and opens leases and a market. Each party sends its own
 * transactions. The first lot is always let under take-or-pay.
 */
export async function seed(options: SeedOptions, form = chooseForm(options)): Promise<Seeded> {
  const { provider, addresses, cast, fleet, genesisAt, startAt, isPurchase = false, isFitToIssue = false } = options;
  const { isListed = isPurchase } = options;
  const as = (wallet: Wallet) => contractsAt(addresses, wallet.connect(provider));
  const identities = await registerFleet(options, as(cast.operator), as(cast.admin), as(cast.auditor));
  for (const { address } of cast.lessees) await send(as(cast.admin).valuation.rate(address, ratingOf(genesisAt)));

  await postBonds(options, fleet.length);

  const costs = fleet.map(costOf);
  const costAssets = sum(costs);
  await admit(options, as(cast.admin));
  if (form.equity !== cast.equity)
    await presentCredential(options, as(cast.admin), form.equity.address, genesisAt - DAY_SEC);
  const firmCount = form.isHourly ? 1 : fleet.length;
  const operatingFee = operatingFeeOf(options, fleet, firmCount);
  const settingsFor = (seniorAssets: bigint) => makeSettings(options, { seniorAssets, costAssets, operatingFee });
  const seniorAssets = isFitToIssue
    ? sizeLoan(describeSecurity(options, costAssets), settingsFor)
    : (costAssets * DEAL.seniorShareBps) / BPS;
  const settings = settingsFor(seniorAssets);
  const lots = fleet.map((lot, index) => ({ ...lot, lotId: BigInt(index + 1) }));
  const letLot = (index: number, payee: string) =>
    openLease(options, lots[index]!, {
      lessee: cast.lessees[index]!,
      payee,
      startAt,
      isMetered: index >= firmCount,
      hasCredits: form.isHourly,
      isBinding: isFitToIssue && index < firmCount,
    });
  // A lease must be open to be listed. It pays the operator until the facility draws on its lot.
  const listedLeaseIds: bigint[] = [];
  if (isListed)
    for (let index = 0; index < firmCount; index++) listedLeaseIds.push(await letLot(index, cast.operator.address));
  const listings = isListed ? lots.map(({ lotId }, index) => ({ lotId, leaseId: listedLeaseIds[index] ?? 0n })) : [];
  const letting = isPurchase || isFitToIssue ? lettingRulesOf(USUAL_LETTING) : undefined;
  const terms = listedTerms(addresses.bonds, listings, [], letting);
  const { facility, classTokens } = await openFacility(as(cast.admin), form.create(as(cast.admin), settings, terms));
  const halfAssets = seniorAssets / 2n;
  const residualAssets = costAssets + settings.initialReserveAssets - seniorAssets;
  const giftAssets = options.hasDemo === true ? await subscribeGifts(options, facility, seniorAssets) : 0n;
  await raise(options, facility, [
    [cast.investors[0]!, 0, halfAssets],
    [cast.investors[1]!, 0, seniorAssets - halfAssets - giftAssets],
    [form.equity, 1, residualAssets],
  ]);

  for (const [index, cost] of costs.entries()) {
    const lotId = index + 1;
    await send(as(cast.operator).registry.offerLien(lotId, facility));
    await send(as(cast.sponsor).facility(facility).draw(lotId, cost));
  }
  await send(as(cast.sponsor).facility(facility).withdraw(cast.sponsor.address));
  // What was raised and not drawn goes into the reserve.
  await send(as(cast.sponsor).facility(facility).startPerforming());
  for (let index = listedLeaseIds.length; index < lots.length; index++) await letLot(index, facility);
  const deployer = cast.admin.connect(provider);
  const prices = [];
  for (const classIndex of classTokens.keys())
    prices.push(await openPrice(deployer, addresses, facility, classIndex, options.priceCode));
  const [token, oracle] = [classTokens[0] as string, prices[0] as string];
  const market = await openMarket(options, facility, { token, oracle, lltvWad: form.lltvWad }, as(cast.admin));
  const facilities = [{ address: facility, classTokens, prices, markets: [market] }];
  return { facilities, indexFeeds: await openFeeds(deployer, addresses, fleet), identities, costAssets, seniorAssets };
}

/** The rating of each lessee; its leases name the same bucket. */
function ratingOf(asOfAt: number) {
  return { asOfAt, maxAgeSec: INPUT_SEC, lesseeBucket: DEAL.lesseeBucket };
}

/** A lot's cost: so many months of its rent at full use. */
export function costOf(lot: Pick<FleetLot, "model" | "gpuCount">): bigint {
  return monthlyRentOf(lot) * DEAL.paybackMonths;
}

/** A month's rent of a lot at full use, at its model's rate. */
export function monthlyRentOf({ model, gpuCount }: Pick<FleetLot, "model" | "gpuCount">): bigint {
  return BigInt(gpuCount) * BigInt(model.rateCents) * MONTH_HOURS * UNITS_PER_CENT;
}

/** What a lot's lease charges for a GPU-hour, in whole cents. */
function hourlyRentOf({ operatingCosts }: SeedOptions, lot: Pick<FleetLot, "model" | "gpuCount">): bigint {
  const addedAssets = operatingCosts === "added" ? budgetAssetsOf(lot, costOf(lot)) : 0n;
  return (
    ceilDiv(monthlyRentOf(lot) + addedAssets, BigInt(lot.gpuCount) * MONTH_HOURS * UNITS_PER_CENT) * UNITS_PER_CENT
  );
}

/** The share of rent that pays the budget of some lots, of which the first `firmCount` have a fixed rent. */
export function operatingFeeOf(
  options: SeedOptions,
  lots: readonly Pick<FleetLot, "model" | "gpuCount">[],
  firmCount = 1,
): Offering["operatingFee"] {
  if (options.operatingCosts === undefined) return undefined;
  const budgetAssets = sum(lots.map((lot) => budgetAssetsOf(lot, costOf(lot))));
  const rents = lots.map((lot) => hourlyRentOf(options, lot) * BigInt(lot.gpuCount) * MONTH_HOURS);
  const rentAssets = sum(rents.slice(0, firmCount)) + (sum(rents.slice(firmCount)) * METERED_USE_BPS) / BPS;
  return { collectionsBps: Number(min(BPS, ceilDiv(budgetAssets * BPS, rentAssets))), capAssets: 2n * budgetAssets };
}

/** Adds a model with its curve. Without a reference day, its value follows the curve alone and needs no index. */
export async function addModel(admin: Contracts, model: FleetLot["model"], asOfAt: number, referenceDayAt = 0) {
  await send(admin.registry.addModel(model.name, model.tdpW));
  await send(admin.valuation.setCurve(id(model.name), asOfAt, INPUT_SEC, referenceDayAt, [...RESIDUAL_BPS]));
}

async function registerFleet(
  { seed: name, fleet, genesisAt, cast }: SeedOptions,
  operator: Contracts,
  admin: Contracts,
  auditor: Contracts,
): Promise<Deployment["identities"]> {
  for (const { address } of cast.publishers) await send(admin.computeIndex.listPublisher(address, true));
  const dayAt = genesisAt - DAY_SEC;
  await fixDay(admin.computeIndex, cast.publishers, fleet, dayAt);
  for (const model of modelsOf(fleet)) await addModel(admin, model, genesisAt, dayAt);
  await send(operator.registry.registerSite(COUNTRY, encodeBytes32String("US-ERCOT")));
  const identities: Deployment["identities"] = [];
  let nodeId = 0n;
  for (const lot of fleet) {
    const devices: { name: string; nodeId: string; anchor: Hex; nodeKeyHash: Hex }[] = [];
    await send(
      operator.registry.registerNodes(
        1,
        lot.hosts.map(({ hostname }) => nodeKeyOf(name, hostname)),
      ),
    );
    for (const host of lot.hosts) {
      const { x, y } = nodeKeyOf(name, host.hostname);
      nodeId += 1n;
      const owned = { nodeId: String(nodeId), nodeKeyHash: nodeKeyHash(x, y) };
      for (const gpu of host.gpus) devices.push({ name: gpu.uuid, anchor: identityAnchor(gpu.uuid), ...owned });
    }
    const commissionedAt = genesisAt - FLEET_AGE_SEC;
    const root = identityRootOf(devices);
    await send(operator.registry.registerLot(1, id(lot.model.name), lot.gpuCount, costOf(lot), commissionedAt, root));
    const lotId = identities.length + 1;
    await send(auditor.registry.attest(lotId, EVIDENCE_CLASS, genesisAt + 10 * YEAR_SEC, id("inventory")));
    identities.push({ lotId: String(lotId), devices: devices.map(({ name, nodeId }) => ({ name, nodeId })) });
  }
  return identities;
}

/** Posts the bonds: the operator pays for every lot, and the transmitter for every oracle. */
async function postBonds(options: SeedOptions, lotCount: number): Promise<void> {
  const { cast, addresses, provider } = options;
  const post = async (wallet: Wallet, bondId: string, assets: bigint) => {
    await fund(options, wallet, addresses.bonds, assets);
    await send(contractsAt(addresses, wallet.connect(provider)).bonds.post(bondId, assets));
  };
  const { bonds } = contractsAt(addresses, provider);
  for (let lotId = 1; lotId <= lotCount; lotId++) {
    await post(cast.operator, await bonds.lotBondId(lotId), await bonds.requiredLotAssets(lotId));
  }
  for (const { address } of cast.oracles) {
    await post(cast.transmitter, await bonds.oracleBondId(address), BONDS.oracleBondAssets);
  }
}

/** Lists the KYC provider, and presents its credential for every future holder. */
export async function admit(
  options: Pick<SeedOptions, "cast" | "genesisAt" | "provider" | "addresses">,
  admin: Contracts,
): Promise<void> {
  const { cast, genesisAt } = options;
  await send(admin.gate.listProvider(cast.kycProvider.address, true));
  for (const [index, { address }] of [...cast.investors, cast.equity, cast.lender, cast.saver].entries())
    await presentCredential(options, admin, address, genesisAt - DAY_SEC + index);
}

/** The KYC provider signs a credential of ten years, and the contracts' signer presents it. */
export async function presentCredential(
  { cast }: Pick<SeedOptions, "cast">,
  { gate }: Contracts,
  holder: string,
  issuedAt: number,
): Promise<void> {
  const { credential, signature } = await signCredential(cast.kycProvider, gate, {
    holder,
    provider: cast.kycProvider.address,
    country: "US",
    category: "Institutional",
    issuedAt: String(issuedAt),
    expiresAt: String(issuedAt + 10 * YEAR_SEC),
  });
  await send(gate.present(gateCredential(credential), signature));
}

function makeSettings(options: SeedOptions, amounts: Pick<Offering, "seniorAssets" | "costAssets" | "operatingFee">) {
  const { cast, addresses, genesisAt, firstPaymentAt, callableAt = 0 } = options;
  const settings = facilitySettings(addresses, cast, {
    name: "Rackbond One",
    symbol: "RB1",
    ...amounts,
    initialReserveAssets: options.isReserveFunded === true ? reserveTargetOf(amounts.seniorAssets) : 0n,
    raiseUntilAt: genesisAt + DAY_SEC,
    firstPaymentAt,
  });
  const isTabled = options.isPurchase === true && callableAt !== 0;
  settings.classes.at(-1)!.terms.scheduledWad = [...(options.callPricesWad ?? (isTabled ? [WAD] : []))];
  return Object.assign(settings, { covenants: { ...settings.covenants, ...options.covenants }, callableAt });
}

function describeSecurity(options: SeedOptions, costAssets: bigint): Security {
  const { genesisAt, startAt } = options;
  const lot = options.fleet[0]!;
  const rentAssets = hourlyRentOf(options, lot) * BigInt(lot.gpuCount) * MONTH_HOURS;
  const commissionedAt = genesisAt - FLEET_AGE_SEC;
  return { costAssets, letCostAssets: costOf(lot), commissionedAt, drawnAt: genesisAt, startAt, rentAssets };
}

async function raise(
  options: SeedOptions,
  facility: string,
  subscriptions: readonly [wallet: Wallet, classIndex: number, assets: bigint][],
): Promise<void> {
  const { cast } = options;
  for (const [wallet, classIndex, assets] of subscriptions) {
    await fund(options, wallet, facility, assets);
    const own = contractsAt(options.addresses, wallet.connect(options.provider));
    await send(own.facility(facility).subscribe(classIndex, assets));
  }
  await send(contractsAt(options.addresses, cast.keeper.connect(options.provider)).facility(facility).startFunding());
}

/** Nominees subscribe to the holdings that the demo gives to visitors, so that these have a cost. Returns their sum. */
async function subscribeGifts(options: SeedOptions, facility: string, seniorAssets: bigint): Promise<bigint> {
  const { cast, addresses, provider, genesisAt } = options;
  const as = (wallet: Wallet) => contractsAt(addresses, wallet.connect(provider));
  const count = BigInt(cast.nominees.length);
  // A recorded fleet can be small: all holdings together are an eighth of the tranche at most.
  const assets = min(GIFT_ASSETS, seniorAssets / (8n * count));
  for (const nominee of cast.nominees) {
    await presentCredential(options, as(cast.admin), nominee.address, genesisAt - DAY_SEC);
    await fund(options, nominee, facility, assets);
    await send(as(nominee).facility(facility).subscribe(0, assets));
  }
  return assets * count;
}

/** Gives a party settlement tokens and lets a contract spend them. */
export async function fund(
  { provider, addresses }: Pick<SeedOptions, "provider" | "addresses">,
  wallet: Wallet,
  spender: string,
  assets: bigint,
): Promise<void> {
  const coin = TestStable__factory.connect(addresses.asset, wallet.connect(provider));
  await send(coin.mint(wallet.address, assets));
  await send(coin.approve(spender, assets));
}

/**
 * Opens a lease and returns its id. The lessee pays a month's rent as deposit, and under take-or-pay one in advance. It
 * cannot leave a binding lease early.
 */
export async function openLease(
  options: SeedOptions,
  lot: Pick<FleetLot, "model" | "gpuCount"> & { readonly lotId: bigint },
  {
    lessee,
    payee,
    startAt,
    isMetered,
    hasCredits = true,
    isBinding = false,
  }: { lessee: Wallet; payee: string; startAt: number; isMetered: boolean; hasCredits?: boolean; isBinding?: boolean },
): Promise<bigint> {
  const { cast, addresses, provider } = options;
  const hourlyAssets = hourlyRentOf(options, lot);
  const rentAssets = hourlyAssets * BigInt(lot.gpuCount) * MONTH_HOURS;
  const terms = {
    lotId: lot.lotId,
    lessee: lessee.address,
    payee,
    asset: addresses.asset,
    pricing: isMetered ? 1 : 0,
    startAt,
    periodCount: DEAL.termMonths,
    ...NO_CLAUSES,
    baseRentAssets: isMetered ? 0n : rentAssets,
    gpuHourRateAssets: isMetered ? hourlyAssets : 0n,
    payment: { ...DEAL.payment, depositAssets: rentAssets, prepaidMonthCount: isMetered ? 0n : 1n },
    exit: {
      ...NO_CLAUSES.exit,
      ...DEAL.exit,
      terminationFeeAssets: rentAssets,
      ...(isBinding && { minPeriodCount: DEAL.termMonths }),
    },
    lesseeBucket: DEAL.lesseeBucket,
    countries: [COUNTRY],
    sla: hasCredits ? DEAL.sla.map((step) => ({ ...step })) : [],
    documentHash: ZeroHash,
    salt: ZeroHash,
  };
  const { leases } = contractsAt(addresses, cast.operator.connect(provider));
  const { types } = structOf(Leases__factory.abi, "open", "terms");
  const signature = await lessee.signTypedData(domainOf(await leases.eip712Domain()), types, terms);
  await fund(options, lessee, addresses.leases, isMetered ? rentAssets : 2n * rentAssets);
  await send(leases.open(terms, signature));
  return await leases.leaseCount();
}

/** The deployer still has the risk manager's role. The lender supplies as much as tranche A is owed. */
async function openMarket(
  options: SeedOptions,
  facility: string,
  collateral: { token: string; oracle: string; lltvWad: bigint },
  admin: Contracts,
): Promise<Deployment["facilities"][number]["markets"][number]> {
  const { cast, addresses, provider } = options;
  const params = {
    loanToken: addresses.asset,
    collateralToken: collateral.token,
    oracle: collateral.oracle,
    irm: addresses.rateModel,
    lltv: collateral.lltvWad,
  };
  await send(admin.markets.createMarket(params));
  const [created] = await admin.markets.queryFilter(admin.markets.filters.CreateMarket());
  if (created === undefined) throw new Error("the market was not announced");
  const lent = await contractsAt(addresses, provider).facility(facility).outstandingAssets(0);
  await fund(options, cast.lender, addresses.markets, lent);
  const own = contractsAt(addresses, cast.lender.connect(provider));
  await send(own.markets.supply(params, lent, 0n, cast.lender.address, "0x"));
  return { id: created.args.id, ...params, lltv: String(params.lltv) };
}
