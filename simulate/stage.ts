import { encodeBytes32String, id, toUtf8Bytes, hexlify } from "ethers";

import type { FacilityTerms } from "../server/model/types.ts";
import { AGENT_ROLE_ID, ENFORCER_DELAY_SEC, ENFORCER_ROLE_ID } from "../server/protocol/roles.ts";
import { encodeAgentRoles } from "../server/protocol/securityAgent.ts";
import { judgeTerms } from "../server/model/deal/refusals.ts";
import { DAY_SEC } from "../server/protocol/seconds.ts";
import { domainOf, structOf } from "../server/protocol/typed.ts";
import { Gate__factory } from "../types/factories/compliance/Gate__factory.ts";
import { TestStable__factory } from "../types/factories/mocks/TestStable__factory.ts";
import { deploy } from "../server/deploy/deploy.ts";
import { creationOf } from "../server/model/deal/creation.ts";
import { listableLeaseOf } from "../server/protocol/financing/listing.ts";
import type { Chain } from "./chain.ts";
import { dollarCostOf, drawsOf, type Deal } from "../server/model/dealFile.ts";
import { openCurrency, publishIndices } from "./fixings.ts";
import type { Scenario } from "./scenario.ts";
import { oracleKeys, partiesOf, speaking, type Parties, type System } from "./parties.ts";
import { calendarOf, facilityTermsOf } from "../server/model/dealTerms.ts";

const YEARS_SEC = 20 * 365 * DAY_SEC;
/** Longer than any simulation, so that the curves for the hardware's value stay valid. */
const CURVE_AGE_SEC = YEARS_SEC;

const RECAST = "the purchase runs as a loan, because a purchase can list no rent that follows the market";
/** Only the issuer's commands refuse these, so their effect can be simulated. */
const CREATABLE: readonly string[] = [
  "Deal_LowCallPrices",
  "Deal_StaleCallPrices",
  "Deal_UselessCallPrices",
  "Deal_NeedlessAcceptance",
];

/** More than any party spends, in any token. */
export const POCKET_ASSETS = 10n ** 36n;

/** A deal on a chain, before it has a facility. */
export interface Scene extends System {
  deal: Deal;
  /** The deal's token. Bonds are in that of `addresses`. */
  asset: string;
  /** In the order of the deal's lots. */
  lotIds: bigint[];
}

export interface Stage extends Scene {
  terms: FacilityTerms;
  facility: string;
  tokens: string[];
}

/** Deploys the contracts and registers and bonds the lots, before the deal's first day. */
export async function setScene(written: Deal, scenario: Scenario, chain: Chain): Promise<Scene> {
  const isRecast = written.ownership === "purchase" && scenario.rents.length > 0;
  const deal: Deal = isRecast ? { ...written, ownership: "loan" } : written;
  demandCreatable(deal);
  const { startAt } = calendarOf(deal);
  const parties = partiesOf(deal, chain.signers);
  const addresses = await deploy({
    admin: parties.admin,
    auditor: parties.auditor.address,
    oracles: oracleKeys().map(({ address }) => address),
    startEpoch: BigInt(startAt / 3600),
  });
  chain.catchUp(startAt - DAY_SEC / 2);
  const system: System = { chain, addresses, parties, as: speaking(addresses), story: isRecast ? [RECAST] : [] };
  await admit(system, startAt);
  await seatAgent(system);
  await addModels(system, deal);
  await publishIndices(system, deal, scenario);
  return {
    ...system,
    deal,
    asset: await openCurrency(system, deal, scenario),
    lotIds: await registerLots(system, deal),
  };
}

function demandCreatable(deal: Deal): void {
  const reasons = judgeTerms(deal).flatMap(({ code, facts }) => (CREATABLE.includes(code) ? [] : String(facts["en"])));
  if (reasons.length > 0)
    throw new Error(`the factory would refuse ${deal.name}. ${reasons.join(" ")} --paths alone needs no facility.`);
}

async function seatAgent({ chain, parties, as }: System): Promise<void> {
  const { authority } = as(parties.admin);
  await chain.send(() => authority.grantRole(AGENT_ROLE_ID, parties.agent.address, 0));
  await chain.send(() => authority.grantRole(ENFORCER_ROLE_ID, parties.agent.address, ENFORCER_DELAY_SEC));
}

/** Creates the deal's facility. Its leases must be open by then, so that it can list them. */
export async function setStage(scene: Scene): Promise<Stage> {
  const { deal, parties } = scene;
  const terms = facilityTermsOf(
    deal,
    parties.payees.map(({ address }) => address),
  );
  return { ...scene, terms, ...(await createFacility(scene, terms, calendarOf(deal).fundedAt)) };
}

async function addModels({ chain, parties, as }: System, deal: Deal): Promise<void> {
  const { registry, valuation } = as(parties.admin);
  for (const { model, tdpW, residualBps } of new Map(deal.lots.map((lot) => [lot.model, lot])).values()) {
    await chain.send(() => registry.addModel(model, tdpW));
    await chain.send(() => valuation.setCurve(id(model), chain.nowAt() - 1, CURVE_AGE_SEC, 0, residualBps));
  }
}

/** Registers, attests and bonds a deal's lots, each at a site of its own, and returns their ids. */
export async function registerLots({ chain, addresses, parties, as }: System, deal: Deal): Promise<bigint[]> {
  const { startAt } = calendarOf(deal);
  const { registry, bonds } = as(parties.operator);
  const lotIds: bigint[] = [];
  for (const lot of deal.lots) {
    const lotId = (await registry.lotCount()) + 1n;
    await chain.send(() => registry.registerSite(hexlify(toUtf8Bytes(lot.country)), encodeBytes32String(lot.gridZone)));
    const figures = [lot.gpuCount, dollarCostOf(deal, lot), startAt - DAY_SEC, id(`boards of lot ${lotId}`)] as const;
    await chain.send(() => registry.registerLot(lotId, id(lot.model), ...figures));
    await chain.send(() =>
      as(parties.auditor).registry.attest(lotId, lot.evidenceClass, startAt + YEARS_SEC, id("inventory")),
    );
    const [bondId, assets] = await Promise.all([bonds.lotBondId(lotId), bonds.requiredLotAssets(lotId)]);
    await fund({ chain, asset: addresses.asset }, parties.operator, addresses.bonds, assets);
    await chain.send(() => bonds.post(bondId, assets));
    lotIds.push(lotId);
  }
  return lotIds;
}

/** Presents a credential for every future holder, for the buyer of lots and for the sponsor. */
async function admit({ chain, parties, as }: System, startAt: number): Promise<void> {
  const { gate } = as(parties.admin);
  await chain.send(() => gate.listProvider(parties.kycProvider.address, true));
  const domain = domainOf(await gate.eip712Domain());
  const { types } = structOf(Gate__factory.abi, "present", "credential");
  const { holders, newHolders, buyer, sponsor } = parties;
  for (const [index, { address }] of [...new Set([...holders, ...newHolders, buyer, sponsor])].entries()) {
    const credential = {
      holder: address,
      provider: parties.kycProvider.address,
      country: "0x5553",
      category: 3,
      issuedAt: startAt - 2 * DAY_SEC + index,
      expiresAt: startAt + YEARS_SEC,
    };
    const signature = await parties.kycProvider.signTypedData(domain, types, credential);
    await chain.send(() => gate.present(credential, signature));
  }
}

/** Creates a facility that lists the deal's lots and their take-or-pay leases, also that of a refinancing. */
export async function createFacility(
  { deal, chain, addresses, asset, lotIds, parties, as }: Scene,
  terms: FacilityTerms,
  raiseUntilAt: number,
): Promise<{ facility: string; tokens: string[] }> {
  const { facilities } = as(parties.admin);
  const created = () => facilities.queryFilter(facilities.filters.FacilityCreated());
  const listingOf = async (lotId: bigint) => ({
    lotId,
    leaseId: await listableLeaseOf(as(parties.admin), lotId, asset),
  });
  const listings = await Promise.all(lotIds.map(listingOf));
  const [sponsor, facilityNumber] = [parties.sponsor.address, (await created()).length + 1];
  const data = creationOf({ deal, terms, addresses, asset, sponsor, raiseUntilAt, listings, facilityNumber });
  await chain.send(() => parties.admin.sendTransaction({ to: addresses.facilities, data }));
  const { facility, classTokens } = (await created()).at(-1)!.args;
  for (const roleData of encodeAgentRoles(facility))
    await chain.send(() => parties.admin.sendTransaction({ to: addresses.authority, data: roleData }));
  return { facility, tokens: [...classTokens] };
}

/** Gives a party settlement tokens and lets a contract spend them. */
export async function fund(
  { chain, asset }: Pick<Scene, "chain" | "asset">,
  party: Parties["admin"],
  spender: string,
  assets: bigint,
  allowedAssets = assets,
): Promise<void> {
  const coin = TestStable__factory.connect(asset, party);
  await chain.send(() => coin.mint(party.address, assets));
  await chain.send(() => coin.approve(spender, allowedAssets));
}

/** The deal's first day: raises the classes, draws on the lots and starts performing. */
export async function closeDeal(stage: Stage): Promise<void> {
  const { deal, chain, lotIds, parties, as, facility, terms } = stage;
  const { fundedAt } = calendarOf(deal);
  chain.moveTo(fundedAt - 3600);
  for (const [index, holder] of parties.holders.entries()) {
    const assets = terms.classes[index]!.targetAssets;
    await fund(stage, holder, facility, assets);
    await chain.send(() => as(holder).facility(facility).subscribe(index, assets));
  }
  chain.moveTo(fundedAt);
  await chain.send(() => as(parties.keeper).facility(facility).startFunding());
  for (const [index, lotId] of lotIds.entries()) {
    await chain.send(() => as(parties.operator).registry.offerLien(lotId, facility));
    await chain.send(() => as(parties.sponsor).facility(facility).draw(lotId, drawsOf(deal)[index]!));
  }
  await chain.send(() => as(parties.sponsor).facility(facility).withdraw(parties.sponsor.address));
  await chain.send(() => as(parties.sponsor).facility(facility).startPerforming());
}
