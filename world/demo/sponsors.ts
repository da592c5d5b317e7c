import { ZeroAddress, type Wallet } from "ethers";

import type { ActionContext, Plan } from "../../server/actions/action.ts";
import { planOpening, planSigning } from "../../server/actions/operator/drafts.ts";
import { lienOf } from "../../server/actions/operator/lenders.ts";
import { planClosing, planDrafting } from "../../server/actions/sponsor/applying.ts";
import { planApproval, requestOf } from "../../server/actions/sponsor/approval.ts";
import { dossierOf, lettingsOf, type Dossier } from "../../server/actions/sponsor/dossier.ts";
import { versionCountOf } from "../../server/actions/sponsor/prospectus.ts";
import { tryPlan } from "../../server/actions/trial.ts";
import { unitOf } from "../../server/actions/stablecoin/wallet.ts";
import { codeOf, messageOf } from "../../server/base/failure.ts";
import { raiseEndOf } from "../../server/model/deal/raiseEnd.ts";
import { MAX_REASON_LENGTH, type ApplicationHead } from "../../server/schemas/applications.ts";
import { withImplementations } from "../../server/protocol/clones.ts";
import type { LeaseDraft } from "../../server/protocol/leasing/drafts.ts";
import { explainRevert, send } from "../../server/protocol/contracts.ts";
import { FACILITY_STATES } from "../../server/protocol/deal.ts";
import { openingAssets } from "../../server/protocol/leaseTerms.ts";
import { printable } from "../../server/protocol/printable.ts";
import { Refusal } from "../../server/protocol/refusal.ts";
import { findMisassigned } from "../../server/protocol/securityAgent.ts";
import { headAt } from "../blockTime.ts";
import { fund, presentCredential } from "../seed.ts";
import { deliverLots } from "./delivery.ts";
import { carryOut } from "./plans.ts";
import type { Scene } from "./scene.ts";
import { giveRoles } from "./staffOffices.ts";

// The parties that a visiting sponsor needs: offices, operator, lessee and investors. They use the plans that people
// use, judge nothing, and take one stage a turn, so that the sponsor can follow.

export function applicationsOf({ api, cast }: Scene): Promise<ApplicationHead[]> {
  return api.as(cast.offices.ISSUER).then((client) => client.list<ApplicationHead>("/v1/applications", "before"));
}

export async function answerApplication(
  scene: Scene,
  { applicationId, facility, closing }: ApplicationHead,
): Promise<void> {
  if (facility !== null) {
    await serve(scene, facility);
    if (FACILITY_STATES[Number(await scene.as(scene.cast.keeper).facility(facility).state())] !== "Raising") return;
  } else if (closing !== null) return;
  if (!scene.takesNewBusiness) return;
  const issuer = await contextOf(scene, scene.cast.offices.ISSUER);
  if (facility !== null) {
    await openRaise(scene, issuer, facility);
    await raise(scene, issuer, await dossierOf(issuer, applicationId), facility);
    return;
  }
  try {
    await approve(scene, issuer, await dossierOf(issuer, applicationId));
  } catch (error) {
    // What is refused now would be refused in every turn, so the sponsor is told.
    const refusal = error instanceof Refusal ? error : explainRevert(error);
    if (refusal === undefined && !/^(Lease|Draft)_/.test(codeOf(error) ?? "")) throw error;
    const reason = printable(String(refusal?.facts["en"] ?? messageOf(refusal ?? error))).slice(0, MAX_REASON_LENGTH);
    await act(scene, scene.cast.offices.ISSUER, (own) => planClosing(own, applicationId, reason));
  }
  const created = (await dossierOf(issuer, applicationId)).facility;
  if (created !== null) await openRaise(scene, issuer, created);
}

/** The administrator gives a facility its roles, without which nobody can subscribe. */
async function openRaise(scene: Scene, context: ActionContext, facility: string): Promise<void> {
  await serve(scene, facility);
  if ((await findMisassigned(context, facility)).length > 0) await giveRoles(scene, facility);
}

async function approve(scene: Scene, context: ActionContext, dossier: Dossier): Promise<void> {
  const { cast } = scene;
  if ((await requestOf(context, dossier)) !== undefined) {
    // The usher holds both offices without a delay.
    await act(scene, cast.usher, (own) => planApproval(own, dossier));
  } else if (dossier.operator === cast.operator.address) {
    const lotIds = dossier.lotIds.length > 0 ? dossier.lotIds : await deliverLots(scene, context, dossier);
    await act(scene, cast.operator, (own) => planDrafting(own, dossier, lotIds));
    await letLots(scene, context, { ...dossier, lotIds });
  }
}

/** A simulated lessee signs the deal's lease at any rent, and the operator opens what is signed. */
async function letLots(scene: Scene, context: ActionContext, dossier: Dossier): Promise<void> {
  const { cast, api, addresses } = scene;
  const client = await api.as(cast.operator);
  for (const { terms } of await lettingsOf(context, dossier)) {
    const draftsIn = (state: string) =>
      client.list<LeaseDraft>("/v1/lease-drafts", "before", { lotId: terms.lotId, state });
    const lessee = cast.lessees.find(({ address }) => address === terms.lessee);
    for (const draft of await draftsIn("Drafted")) {
      if (lessee === undefined) continue;
      await fund(inTokenOf(scene, dossier), lessee, addresses.leases, openingAssets(terms));
      await act(scene, lessee, (own) => planSigning(own, draft));
    }
    for (const draft of await draftsIn("Signed")) await act(scene, cast.operator, (own) => planOpening(own, draft));
  }
}

/** The operator pledges its lots. Once there is a prospectus, investors take what is left of each class. */
async function raise(scene: Scene, context: ActionContext, dossier: Dossier, address: string): Promise<void> {
  const { cast, as, provider } = scene;
  const { deal, operator, lotIds } = dossier;
  for (const lotId of operator === cast.operator.address ? lotIds.map(BigInt) : [])
    if ((await lienOf(context, lotId)) === undefined) await send(as(cast.operator).registry.offerLien(lotId, address));
  if ((await versionCountOf(context, address)) === 0 || (await headAt(provider)) >= raiseEndOf(deal)) return;
  const subscribers = [...deal.classes.map(() => cast.lender), await equityHolderOf(scene, address)];
  for (const [classIndex, investor] of subscribers.entries()) {
    if (investor === undefined) continue;
    const facility = as(investor).facility(address);
    const { terms, raisedAssets } = await facility.classAt(classIndex);
    const assets = terms.targetAssets - raisedAssets;
    if (assets === 0n) continue;
    await fund(inTokenOf(scene, dossier), investor, address, assets);
    await send(facility.subscribe(classIndex, assets));
  }
}

/** Who subscribes to the residual class. In a loan only the borrower may, and a visitor does that itself. */
async function equityHolderOf(scene: Scene, address: string): Promise<Wallet | undefined> {
  const { cast, provider } = scene;
  const own = scene.as(cast.operator);
  const borrower = await own.facility(address).borrower();
  if (borrower === ZeroAddress) return cast.equity;
  if (borrower !== cast.operator.address) return undefined;
  if (!(await own.gate.isVerified(borrower))) await presentCredential(scene, own, borrower, await headAt(provider));
  return cast.operator;
}

/** Adds a facility to the running deployment, so that the keeper runs its dates. Each start finds it again. */
async function serve({ deployment, provider, cast, as }: Scene, address: string): Promise<void> {
  if (deployment.facilities.some((one) => one.address === address)) return;
  const facility = as(cast.keeper).facility(address);
  const length = Number(await facility.classCount());
  const classTokens = await Promise.all(Array.from({ length }, (_, index) => facility.classToken(index)));
  const added = { ...deployment, facilities: [{ address, classTokens, prices: [], markets: [] }] };
  const { facilities } = await withImplementations(provider, added);
  deployment.facilities.push(...facilities);
}

function inTokenOf({ provider, addresses }: Scene, { asset }: Dossier) {
  return { provider, addresses: { ...addresses, asset } };
}

export async function contextOf({ deployment, provider, api, as }: Scene, wallet: Wallet): Promise<ActionContext> {
  const contracts = as(wallet);
  const asset = await unitOf({ contracts }, deployment.addresses.asset);
  return { deployment, provider, contracts, asset, account: wallet.address, api: await api.as(wallet) };
}

export async function act(
  scene: Scene,
  wallet: Wallet,
  planOf: (context: ActionContext) => Promise<Plan>,
): Promise<void> {
  const signer = wallet.connect(scene.provider);
  const context = await contextOf(scene, wallet);
  const plan = await planOf(context);
  await tryPlan(context, plan);
  await carryOut(signer, plan);
  await scene.follow();
}
