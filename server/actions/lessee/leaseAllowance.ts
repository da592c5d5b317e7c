import { getAddress } from "ethers";

import { min, minus } from "../../protocol/bigints.ts";
import type { LeaseDraft, LeaseTermsJson } from "../../protocol/leasing/drafts.ts";
import { hashTerms, lapseAtOf, openingAssets, termsDigest } from "../../protocol/leaseTerms.ts";
import { isSignedBy } from "../../protocol/signedBy.ts";
import type { Domain } from "../../protocol/typed.ts";
import { chainTimeAt, type ActionContext, type CallStep } from "../action.ts";
import { LEASE_CONTRACT } from "../operator/leases.ts";
import { approvalSteps, type Holding } from "../stablecoin/wallet.ts";

// A lessee's payments and the openings of its signed drafts draw on one allowance. So an approval for the lease contract
// must cover the new amount on top of what those drafts need.

const UNLIMITED_ASSETS = 2n ** 255n;

/**
 * Lets the lease contract take `assets` beside the `signedAssets` of the account's drafts. If those are not known, the
 * present allowance is kept for them, as far as the rest of the balance covers it.
 */
export async function leaseApprovalSteps(
  context: ActionContext,
  held: Holding,
  assets: bigint,
  signedAssets?: bigint,
): Promise<CallStep[]> {
  const { leases } = context.deployment.addresses;
  const allowedAssets = await context.contracts.classToken(held.token).allowance(context.account, leases);
  if (assets === 0n || allowedAssets >= UNLIMITED_ASSETS) return [];
  const keptAssets = signedAssets ?? min(allowedAssets, minus(held.units, assets));
  return await approvalSteps(context, held, keptAssets + assets, leases, LEASE_CONTRACT);
}

/**
 * What the account's other signed drafts in the token of `own` take when they are opened; undefined without a portal.
 * The portal only lists them. Each counts once, if its signature is the account's and the chain can still open it.
 */
export async function sumOtherDrafts(
  context: ActionContext,
  domain: Domain,
  own: LeaseTermsJson,
): Promise<bigint | undefined> {
  const { api, account, provider, contracts } = context;
  if (api === undefined) return undefined;
  const [drafts, nowAt] = await Promise.all([
    api.list<LeaseDraft>("v1/lease-drafts", "before", { state: "Signed" }),
    chainTimeAt(context),
  ]);
  const isSame = (one: string, other: string) => one.toLowerCase() === other.toLowerCase();
  const counted = new Set([hashTerms(own)]);
  let assets = 0n;
  for (const { terms, signature } of drafts) {
    if (!isSame(terms.lessee, account) || !isSame(terms.asset, own.asset) || lapseAtOf(terms) <= nowAt) continue;
    const termsHash = hashTerms(terms);
    if (signature === null || counted.has(termsHash) || (await contracts.leases.leaseByTerms(termsHash)) !== 0n)
      continue;
    if (!(await isSignedBy(provider, getAddress(account), termsDigest(domain, terms), signature))) continue;
    counted.add(termsHash);
    assets += openingAssets(terms);
  }
  return assets;
}
