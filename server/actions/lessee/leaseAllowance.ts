import { getAddress } from "ethers";

import { min, sum } from "../../protocol/bigints.ts";
import type { LeaseDraft, LeaseTermsJson } from "../../protocol/leasing/drafts.ts";
import { hashTerms, lapseAtOf, openingAssets, termsDigest } from "../../protocol/leaseTerms.ts";
import { isSignedBy } from "../../protocol/signedBy.ts";
import { domainOf } from "../../protocol/typed.ts";
import { chainTimeAt, type ActionContext, type CallStep } from "../action.ts";
import { LEASE_CONTRACT } from "../operator/leases.ts";
import { readSignatures, type SignedTerms } from "../operator/seenDrafts.ts";
import { approvalSteps, type Holding } from "../stablecoin/wallet.ts";

// A lessee's payments and the openings of its signed drafts draw on one allowance. So an approval for the lease contract
// must cover the new amount on top of what those drafts need.

const UNLIMITED_ASSETS = 2n ** 255n;

/**
 * Lets the lease contract take a payment. An approval that is needed anyway adds to the allowance. Otherwise the payment
 * leaves of it what the drafts need that this machine has signed or the portal lists.
 */
export async function paymentApprovalSteps(context: ActionContext, held: Holding, assets: bigint): Promise<CallStep[]> {
  const allowedAssets = await readAllowance(context, held);
  if (assets === 0n || allowedAssets >= UNLIMITED_ASSETS) return [];
  if (allowedAssets < assets) return await approving(context, held, allowedAssets + assets);
  // A payment needs neither a portal nor a sign-in.
  const listed = await listSignedTerms(context, held.token).catch(() => []);
  const signedAssets = await sumOpenable(context, [...(await readSignatures(context, held.token)), ...listed]);
  return await approving(context, held, min(allowedAssets, signedAssets) + assets);
}

/** Lets the lease contract open these terms beside the account's other signed drafts, which need `otherAssets`. */
export async function openingApproval(context: ActionContext, held: Holding, terms: LeaseTermsJson) {
  const assets = openingAssets(terms);
  if (assets === 0n) return { steps: [], otherAssets: 0n };
  const ownHash = hashTerms(terms);
  const others = (await listSignedTerms(context, held.token)).filter(({ termsHash }) => termsHash !== ownHash);
  const otherAssets =
    context.api === undefined
      ? min(await readAllowance(context, held), held.units)
      : await sumOpenable(context, others);
  return { steps: await approving(context, held, otherAssets + assets), otherAssets };
}

function readAllowance({ contracts, account, deployment }: ActionContext, { token }: Holding): Promise<bigint> {
  return contracts.classToken(token).allowance(account, deployment.addresses.leases);
}

function approving(context: ActionContext, held: Holding, assets: bigint): Promise<CallStep[]> {
  return approvalSteps(context, held, assets, context.deployment.addresses.leases, LEASE_CONTRACT);
}

/** Those of the portal's drafts in a token whose signature is the account's, and whose first day has not ended. */
async function listSignedTerms(context: ActionContext, token: string): Promise<SignedTerms[]> {
  const { api, account, provider, contracts } = context;
  const isSame = (one: string, other: string) => one.toLowerCase() === other.toLowerCase();
  const listed = (await api?.list<LeaseDraft>("v1/lease-drafts", "before", { state: "Signed" })) ?? [];
  const own = listed.filter(({ terms }) => isSame(terms.lessee, account) && isSame(terms.asset, token));
  if (own.length === 0) return [];
  const [domain, nowAt] = await Promise.all([contracts.leases.eip712Domain().then(domainOf), chainTimeAt(context)]);
  const signed: SignedTerms[] = [];
  for (const { terms, signature } of own) {
    if (signature === null || lapseAtOf(terms) <= nowAt) continue;
    const draftId = termsDigest(domain, terms);
    if (await isSignedBy(provider, getAddress(account), draftId, signature))
      signed.push({ draftId, termsHash: hashTerms(terms), assets: openingAssets(terms) });
  }
  return signed;
}

/** Terms count once, and only until they are opened or voided on the chain. */
async function sumOpenable({ contracts }: ActionContext, signed: readonly SignedTerms[]): Promise<bigint> {
  const amounts = [...new Map(signed.map(({ termsHash, assets }) => [termsHash, assets]))].map(
    async ([termsHash, assets]) => ((await contracts.leases.leaseByTerms(termsHash)) === 0n ? assets : 0n),
  );
  return sum(await Promise.all(amounts));
}
