import { isHexString } from "ethers";

import type { LeaseDraft } from "../../protocol/leasing/drafts.ts";
import { hashTerms, lapseAtOf, openingAssets } from "../../protocol/leaseTerms.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import type { ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";
import { isSeen, MAX_CONTENT_COUNT, remember, seenUnder, unseen, type Facts, type Seen } from "../seen.ts";
import { exact, formatterOf, namedUnitOf } from "./amounts.ts";

// A lot stands for the drafts that the account has made or signed on this machine. One that it has made counts until it is
// opened, even if it has lapsed or is void, because a portal or a lessee can bring that about. A list of drafts binds
// nothing, or a portal could make its own terms look checked.

type Draft = Pick<LeaseDraft, "draftId" | "terms">;

/** Terms that the account has signed as their lessee, with what their opening takes. */
export interface SignedTerms {
  readonly draftId: string;
  readonly termsHash: string;
  readonly assets: bigint;
}

/** What `leaseByTerms` gives for terms that their lessee has voided. */
const VOIDED_ID = 2n ** 64n - 1n;
const SIGNED_TERMS = "list of signed terms";
const REMEDY = "Name the draft that you mean with --draft, by the id that was shown when it was drafted.";

const nameOf = ({ terms }: Draft) => `draft of lot ${BigInt(terms.lotId)}`;
const signaturesNameOf = (token: string) => `list of signed drafts in ${token}`;

export function describeRent(terms: Draft["terms"], unit: Unit): Text {
  const { amount } = formatterOf(unit, "en", exact);
  const [monthly, hourly] = [amount(BigInt(terms.baseRentAssets)), amount(BigInt(terms.gpuHourRateAssets))];
  const rents = {
    TakeOrPay: { en: `${monthly} a month`, ja: `月額${monthly}` },
    Metered: { en: `${hourly} a GPU-hour`, ja: `1GPU時間あたり${hourly}` },
    IndexLinked: { en: "a share of the index", ja: "指数に連動" },
  };
  return rents[terms.pricing];
}

async function describeDraft(context: ActionContext, { draftId, terms }: Draft): Promise<Facts> {
  const rent = describeRent(terms, await namedUnitOf(context, terms.asset)).en;
  return { lessee: terms.lessee, rent, months: String(terms.periodCount), id: draftId };
}

/** `draftId` must be the hash of the terms. */
export async function rememberDraft(context: ActionContext, draft: Draft, untilAt?: number): Promise<void> {
  if (context.memory === undefined) return;
  const facts = { ...(await describeDraft(context, draft)), termsHash: hashTerms(draft.terms) };
  remember(context, nameOf(draft), facts, untilAt);
}

export async function rememberSignature(context: ActionContext, draft: Draft): Promise<void> {
  const { draftId, terms } = draft;
  const facts = { draftId, termsHash: hashTerms(terms), assets: String(openingAssets(terms)) };
  const untilAt = Number(lapseAtOf(terms));
  remember(context, signaturesNameOf(terms.asset), facts, untilAt);
  // The contract voids terms only if it is given them whole, and `remember` would shorten them.
  const others = context.memory?.get(SIGNED_TERMS).filter((seen) => seen.facts["draftId"] !== draftId) ?? [];
  const whole = { facts: { draftId, terms: JSON.stringify(terms) }, untilAt };
  context.memory?.set(SIGNED_TERMS, [...others, whole].slice(-MAX_CONTENT_COUNT));
  await rememberDraft(context, draft, untilAt);
}

/** The drafts that were signed on this machine, and that their operators can still open. */
export async function readOpenSigned(context: ActionContext): Promise<Draft[]> {
  const open: Draft[] = [];
  for (const { draftId = "", terms: text = "" } of await seenUnder(context, SIGNED_TERMS)) {
    const terms = parseTerms(text);
    if (terms && (await context.contracts.leases.leaseByTerms(hashTerms(terms))) === 0n) open.push({ draftId, terms });
  }
  return open;
}

/** Damaged terms count as none, so that the portal can still supply them. */
function parseTerms(text: string): Draft["terms"] | undefined {
  try {
    const terms = JSON.parse(text) as Draft["terms"];
    hashTerms(terms);
    return terms;
  } catch {
    return undefined;
  }
}

/** The terms in a token that were signed on this machine, and whose first day has not ended. */
export async function readSignatures(context: ActionContext, token: string): Promise<SignedTerms[]> {
  return (await seenUnder(context, signaturesNameOf(token))).flatMap(({ draftId, termsHash, assets = "" }) =>
    draftId && termsHash && /^\d+$/.test(assets) ? [{ draftId, termsHash, assets: BigInt(assets) }] : [],
  );
}

/** The lot stays bound, but not to this draft, which its lessee's signature could still open. */
export function markWithdrawn({ memory }: ActionContext, draft: Draft): void {
  const kept = memory?.get(nameOf(draft)) ?? [];
  const mark = (seen: Seen): Seen =>
    seen.facts["id"] === draft.draftId
      ? { ...seen, facts: { ...seen.facts, id: `${draft.draftId} (withdrawn)` } }
      : seen;
  if (kept.length > 0) memory?.set(nameOf(draft), kept.map(mark));
}

/** Refuses a draft that its lot does not stand for. Returns a warning if the lot stands for none. */
export async function checkDraftOfLot(context: ActionContext, draft: Draft): Promise<Text[]> {
  const { memory, provider, contracts } = context;
  const name = nameOf(draft);
  const live: Seen[] = [];
  for (const { termsHash, ...facts } of await seenUnder(context, name)) {
    const leaseId = isHexString(termsHash, 32) ? await contracts.leases.leaseByTerms(termsHash) : 0n;
    if (leaseId === 0n || leaseId === VOIDED_ID) live.push({ facts });
  }
  // The id decides. The other facts only tell the person what has changed.
  if (live.some(({ facts }) => facts["id"] === draft.draftId)) return [];
  const seer = { provider, memory: memory && { ...memory, get: () => live } };
  return (await isSeen(seer, name, await describeDraft(context, draft), REMEDY)) ? [] : [unseen(name, REMEDY)];
}
