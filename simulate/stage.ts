import { encodeBytes32String, id, toUtf8Bytes, hexlify } from "ethers";

import type { Contracts } from "../server/protocol/contracts.ts";
import type { Addresses } from "../server/protocol/deployment.ts";
import type { FacilityTerms } from "../server/model/types.ts";
import { DAY_SEC } from "../server/protocol/seconds.ts";
import { domainOf, structOf } from "../server/protocol/typed.ts";
import { Gate__factory } from "../types/factories/compliance/Gate__factory.ts";
import { Leases__factory } from "../types/factories/lease/Leases__factory.ts";
import { TestStable__factory } from "../types/factories/mocks/TestStable__factory.ts";
import { deploy } from "../server/deploy/deploy.ts";
import { facilitySettings } from "../server/deploy/facility.ts";
import { listableLeaseOf, listedTerms } from "../server/protocol/financing/listing.ts";
import type { Chain } from "./chain.ts";
import type { Deal } from "../server/model/dealFile.ts";
import { assetsOf } from "../server/model/dealFigures.ts";
import { leaseTermsOf, type Letting } from "./leaseTerms.ts";
import { oracleKeys, partiesOf, speaking, type Parties } from "./parties.ts";
import { calendarOf, facilityTermsOf } from "../server/model/dealTerms.ts";

const YEARS_SEC = 20 * 365 * DAY_SEC;
/** Longer than any simulation, so that the curves for the hardware's value stay valid. */
const CURVE_AGE_SEC = YEARS_SEC;

/** A deal on a chain, with its contracts and parties. */
export interface Stage {
  deal: Deal;
  chain: Chain;
  addresses: Addresses;
  parties: Parties;
  as: (party: Parties["admin"]) => Contracts;
  terms: FacilityTerms;
  facility: string;
  tokens: string[];
}

/** The stage before there is a facility. */
export type Scene = Pick<Stage, "deal" | "chain" | "addresses" | "parties" | "as">;

/** Deploys the contracts and registers and bonds the lots, before the deal's first day. */
export async function setScene(deal: Deal, chain: Chain): Promise<Scene> {
  const { startAt } = calendarOf(deal);
  const parties = partiesOf(deal, chain.signers);
  const addresses = await deploy({
    admin: parties.admin,
    auditor: parties.auditor.address,
    oracles: oracleKeys().map(({ address }) => address),
    startEpoch: BigInt(startAt / 3600),
  });
  chain.catchUp(startAt - DAY_SEC / 2);
  const as = speaking(addresses);
  const scene = { deal, chain, addresses, parties, as };
  await registerLots(scene, startAt);
  await postBonds(scene);
  await admit(scene, startAt);
  return scene;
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

async function registerLots({ deal, chain, parties, as }: Scene, startAt: number): Promise<void> {
  const { registry, valuation } = as(parties.admin);
  for (const { model, tdpW, residualBps } of new Map(deal.lots.map((lot) => [lot.model, lot])).values()) {
    await chain.send(() => registry.addModel(model, tdpW));
    await chain.send(() => valuation.setCurve(id(model), chain.nowAt() - 1, CURVE_AGE_SEC, 0, residualBps));
  }
  const operator = as(parties.operator);
  for (const [index, lot] of deal.lots.entries()) {
    const country = hexlify(toUtf8Bytes(lot.country));
    await chain.send(() => operator.registry.registerSite(country, encodeBytes32String(lot.gridZone)));
    const figures = [lot.gpuCount, assetsOf(lot.cost), startAt - DAY_SEC, id(`boards of ${lot.name}`)] as const;
    await chain.send(() => operator.registry.registerLot(index + 1, id(lot.model), ...figures));
    const auditor = as(parties.auditor);
    const untilAt = startAt + YEARS_SEC;
    await chain.send(() => auditor.registry.attest(index + 1, lot.evidenceClass, untilAt, id("inventory")));
  }
}

async function postBonds(scene: Scene): Promise<void> {
  const { deal, chain, addresses, parties, as } = scene;
  const { bonds } = as(parties.operator);
  for (let lotId = 1; lotId <= deal.lots.length; lotId++) {
    const [bondId, assets] = await Promise.all([bonds.lotBondId(lotId), bonds.requiredLotAssets(lotId)]);
    await fund(scene, parties.operator, addresses.bonds, assets);
    await chain.send(() => bonds.post(bondId, assets));
  }
}

/** Presents a credential for every future holder, for the buyer of lots and for the sponsor. */
async function admit({ chain, parties, as }: Scene, startAt: number): Promise<void> {
  const { gate } = as(parties.admin);
  await chain.send(() => gate.listProvider(parties.kycProvider.address, true));
  const domain = domainOf(await gate.eip712Domain());
  const { types } = structOf(Gate__factory.abi, "present", "credential");
  const { holders, newHolders, buyer, sponsor } = parties;
  for (const [index, { address }] of [...holders, ...newHolders, buyer, sponsor].entries()) {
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
  { deal, chain, addresses, parties, as }: Scene,
  terms: FacilityTerms,
  raiseUntilAt: number,
): Promise<{ facility: string; tokens: string[] }> {
  const { facilities } = as(parties.admin);
  const place = { addresses, sponsor: parties.sponsor.address, raiseUntilAt };
  const settings = facilitySettings(deal, terms, place);
  const listingOf = async (lotId: bigint) => ({
    lotId,
    leaseId: await listableLeaseOf(as(parties.admin), lotId, addresses.asset),
  });
  const listings = await Promise.all(deal.lots.map((_, index) => listingOf(BigInt(index + 1))));
  const receipt = await chain.send(() =>
    facilities.createWithTerms(settings, listedTerms(addresses.bonds, listings, terms.datesAt)),
  );
  for (const log of receipt.logs) {
    const event = facilities.interface.parseLog(log);
    if (event?.name !== "FacilityCreated") continue;
    const [facility, tokens] = event.args.toArray() as [string, string[]];
    return { facility, tokens: [...tokens] };
  }
  throw new Error("the factory announced no facility");
}

/** Gives a party settlement tokens and lets a contract spend them. */
export async function fund(
  { chain, addresses }: Scene,
  party: Parties["admin"],
  spender: string,
  assets: bigint,
  allowedAssets = assets,
): Promise<void> {
  const coin = TestStable__factory.connect(addresses.asset, party);
  await chain.send(() => coin.mint(party.address, assets));
  await chain.send(() => coin.approve(spender, allowedAssets));
}

/** The deal's first day: raises the classes, draws on the lots and starts performing. */
export async function closeDeal(stage: Stage): Promise<void> {
  const { deal, chain, parties, as, facility, terms } = stage;
  const { fundedAt } = calendarOf(deal);
  chain.moveTo(fundedAt - 3600);
  for (const [index, holder] of parties.holders.entries()) {
    const assets = terms.classes[index]!.targetAssets;
    await fund(stage, holder, facility, assets);
    await chain.send(() => as(holder).facility(facility).subscribe(index, assets));
  }
  chain.moveTo(fundedAt);
  await chain.send(() => as(parties.keeper).facility(facility).startFunding());
  for (const [index, { cost }] of deal.lots.entries()) {
    await chain.send(() => as(parties.operator).registry.offerLien(index + 1, facility));
    await chain.send(() =>
      as(parties.sponsor)
        .facility(facility)
        .draw(index + 1, assetsOf(cost)),
    );
  }
  await chain.send(() => as(parties.sponsor).facility(facility).withdraw(parties.sponsor.address));
  await chain.send(() => as(parties.sponsor).facility(facility).startPerforming());
}

/** Opens a lease with its lessee's signature and returns its id. */
export async function openLease(
  scene: Scene,
  leaseIndex: number,
  letting: Omit<Letting, "lotId" | "lessee" | "asset">,
) {
  const { deal, chain, addresses, parties, as } = scene;
  const lease = deal.leases[leaseIndex]!;
  const lessee = parties.lessees[leaseIndex]!;
  const fixed = { lotId: BigInt(lease.lot + 1), lessee: lessee.address, asset: addresses.asset };
  const terms = leaseTermsOf(deal, lease, { ...fixed, ...letting });
  const { leases } = as(parties.operator);
  const { types } = structOf(Leases__factory.abi, "open", "terms");
  const signature = await lessee.signTypedData(domainOf(await leases.eip712Domain()), types, terms);
  await chain.send(() => leases.open(terms, signature));
  return await leases.leaseCount();
}
