import { ZeroAddress, id, type Wallet } from "ethers";

import { advanceNow, lenderNamed } from "../../server/actions/operator/lenders.ts";
import type { LeaseDraft } from "../../server/protocol/leasing/drafts.ts";
import { answerOrRefusal, send } from "../../server/protocol/contracts.ts";
import { openingAssets, signTerms } from "../../server/protocol/leaseTerms.ts";
import { Refusal } from "../../server/protocol/refusal.ts";
import { YEAR_SEC } from "../../server/protocol/seconds.ts";
import { domainOf } from "../../server/protocol/typed.ts";
import { BPS } from "../../server/protocol/units.ts";
import { headAt } from "../blockTime.ts";
import { GPU_MODELS, MONTH_HOURS } from "../catalogue.ts";
import { fund, monthlyRentOf } from "../seed.ts";
import type { SeenLot } from "./lots.ts";
import type { Scene } from "./scene.ts";
import { FUNDING_ADVANCE_BPS } from "./seed.ts";
import { contextOf } from "./sponsors.ts";

// The simulated parties that a visitor needs. Each does what is open now, so a second turn does nothing.

/** The evidence class that the demo's facilities ask for. */
const EVIDENCE_CLASS = 2n;
/** The lessee signs a rent of up to so many times the list price. */
const MAX_RENT_FACTOR = 3n;
const MAINTENANCE_HOUR_COUNT = 48n;

/** The auditor attests a lot whose identities are published; on an older deployment, only again. It checks nothing. */
export async function attest(scene: Scene, lot: SeenLot): Promise<boolean> {
  const { lotId, siteId, identityRoot, evidenceClass } = lot;
  if (evidenceClass >= EVIDENCE_CLASS || !(await scene.api.hasIdentities(identityRoot))) return false;
  const { registry } = scene.as(scene.cast.auditor);
  if (!scene.takesNewBusiness && (await registry.queryFilter(registry.filters.Attested(lotId))).length === 0)
    return false;
  const seen = { identityRoot, siteId, changeCount: await registry.changeCount(lotId) };
  const expiresAt = (await headAt(scene.provider)) + 10 * YEAR_SEC;
  await send(registry.attestSeen(lotId, EVIDENCE_CLASS, expiresAt, id("simulated inventory"), seen));
  return true;
}

/** The sponsor draws the whole advance on an offered lot that breaks no covenant, and passes it on to the operator. */
export async function draw(scene: Scene, { lotId, operator, costAssets }: SeenLot): Promise<void> {
  const { funding } = scene.facilities;
  const own = scene.as(scene.cast.sponsor);
  if ((await own.registry.lienOfferedTo(lotId)) !== funding) return;
  const facility = own.facility(funding);
  const shareAssets = (costAssets * BigInt(FUNDING_ADVANCE_BPS)) / BPS;
  // A lot that is not new gets no more than its book value, which falls until the draw.
  const bookAssets = ((await own.valuation.bookAssets(lotId)) * 999n) / 1_000n;
  const advanceAssets = shareAssets < bookAssets ? shareAssets : bookAssets;
  const escrowAssets = await facility.escrowAssets();
  // One lot takes half of what is left at most, so that the next visitor finds money too.
  const assets = advanceAssets < escrowAssets / 2n ? advanceAssets : escrowAssets / 2n;
  const context = await contextOf(scene, scene.cast.sponsor);
  const [breach] = (await advanceNow(context, await lenderNamed(context, funding), lotId)).covenantObstacles;
  if (breach !== undefined) {
    await scene.note({ kind: "NotDrawn", lotId, code: breach.code });
    return;
  }
  await fillBond(scene, lotId);
  const refusal = await answerOrRefusal(facility.draw.staticCall(lotId, assets));
  if (refusal instanceof Refusal) {
    await scene.note({ kind: "NotDrawn", lotId, code: refusal.code });
    return;
  }
  await send(facility.draw(lotId, assets));
  await send(facility.withdraw(operator));
  await scene.note({ kind: "Drawn", lotId, assets });
}

/** Funding lasts 31 days, which the demo's past would use up. So the sponsor starts it when an operator comes. */
export async function startFunding(scene: Scene): Promise<void> {
  const facility = scene.as(scene.cast.sponsor).facility(scene.facilities.funding);
  if (!((await answerOrRefusal(facility.startFunding.staticCall())) instanceof Refusal))
    await send(facility.startFunding());
}

/** A draw needs the lot's bond, so the sponsor posts what a visitor has not. */
async function fillBond(scene: Scene, lotId: bigint): Promise<void> {
  const { bonds } = scene.as(scene.cast.sponsor);
  const bondId = await bonds.lotBondId(lotId);
  const assets = (await bonds.requiredLotAssets(lotId)) - (await bonds.standingAssets(bondId));
  if (assets <= 0n) return;
  await fund(scene, scene.cast.sponsor, scene.addresses.bonds, assets);
  await send(bonds.post(bondId, assets));
}

/** The lessees sign the drafts that name them, if the rent is reasonable, and have the money for the opening ready. */
export async function signDrafts(scene: Scene): Promise<void> {
  const { cast, addresses, api } = scene;
  for (const lessee of cast.lessees) {
    const { leases, registry } = scene.as(lessee);
    const client = await api.as(lessee);
    const items = await client.list<LeaseDraft>("/v1/lease-drafts", "before");
    let openingsAssets = items.reduce((sum, one) => sum + (one.state === "Signed" ? openingAssets(one.terms) : 0n), 0n);
    await readyOpenings(scene, lessee, openingsAssets);
    for (const { draftId, terms } of items.filter(({ state }) => state === "Drafted")) {
      const lotId = BigInt(terms.lotId);
      // A lease of a pledged lot serves a running deal.
      if (!scene.takesNewBusiness && (await registry.lienHolder(lotId)) === ZeroAddress) continue;
      const { gpuCount, modelId } = await registry.lot(lotId);
      const model = [scene.model, ...GPU_MODELS].find(({ name }) => id(name) === modelId) ?? scene.model;
      const maxAssets = MAX_RENT_FACTOR * monthlyRentOf({ model, gpuCount: Number(gpuCount) });
      const rentAssets = BigInt(terms.baseRentAssets) + BigInt(terms.gpuHourRateAssets) * gpuCount * MONTH_HOURS;
      if (terms.asset !== addresses.asset) await scene.note({ kind: "OtherToken", lotId });
      else if (rentAssets > maxAssets) await scene.note({ kind: "RentTooHigh", lotId, assets: maxAssets });
      else {
        openingsAssets += openingAssets(terms);
        await readyOpenings(scene, lessee, openingsAssets);
        const signature = await signTerms(lessee, domainOf(await leases.eip712Domain()), terms);
        await client.request("POST", `/v1/lease-drafts/${draftId}/signature`, { signature });
        await scene.note({ kind: "Signed", lotId });
      }
    }
  }
}

/** Each payment of rent sets the lessee's allowance anew, so it is looked at in every turn. */
async function readyOpenings(scene: Scene, lessee: Wallet, assets: bigint): Promise<void> {
  const { asset, leases } = scene.addresses;
  if (assets === 0n || (await scene.as(lessee).classToken(asset).allowance(lessee.address, leases)) >= assets) return;
  await fund(scene, lessee, leases, assets);
}

/** A simulated lessee of a lot agrees to some hours of maintenance a year. */
export async function agreeMaintenance(scene: Scene, { lotId }: SeenLot): Promise<void> {
  const { leases } = scene.as(scene.cast.keeper);
  const leaseId = await leases.leaseOf(lotId);
  if (leaseId === 0n) return;
  const address = await leases.lesseeOf(leaseId);
  const lessee = scene.cast.lessees.find((one) => one.address === address);
  const maintenance = lessee && scene.as(lessee).maintenance;
  if (maintenance === undefined || (await maintenance.agreedHourCount(leaseId)) > 0n) return;
  await send(maintenance.agree(leaseId, MAINTENANCE_HOUR_COUNT));
}
