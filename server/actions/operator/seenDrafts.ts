import type { LeaseDraft } from "../../protocol/leasing/drafts.ts";
import { hashTerms, lapseAtOf, openingAssets } from "../../protocol/leaseTerms.ts";
import type { ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";
import { isSeen, remember, seenUnder, unseen, type Facts, type Seen } from "../seen.ts";
import { exact, formatterOf, namedUnitOf } from "./amounts.ts";

// A lot stands for the drafts that the account has made or signed on this machine. One stops counting when it is
// withdrawn here, or when the chain can no longer open it. Nothing that a portal says adds or removes one. A list of
// drafts binds nothing either, because a false portal could then make its own terms look checked.

type Draft = Pick<LeaseDraft, "draftId" | "terms">;

/** Terms that the account has signed as their lessee, with what their opening takes. */
export interface SignedTerms {
  readonly draftId: string;
  readonly termsHash: string;
  readonly assets: bigint;
}

const REMEDY = "Name the draft that you mean with --draft, by the id that was shown when it was drafted.";

const nameOf = ({ terms }: Draft) => `draft of lot ${BigInt(terms.lotId)}`;
const signaturesNameOf = (token: string) => `list of signed drafts in ${token}`;

async function describeDraft(context: ActionContext, { draftId, terms }: Draft): Promise<Facts> {
  const { amount } = formatterOf(await namedUnitOf(context, terms.asset), "en", exact);
  const rents = {
    TakeOrPay: `${amount(BigInt(terms.baseRentAssets))} a month`,
    Metered: `${amount(BigInt(terms.gpuHourRateAssets))} a GPU-hour`,
    IndexLinked: "a share of the index",
  };
  return { lessee: terms.lessee, rent: rents[terms.pricing], months: String(terms.periodCount), id: draftId };
}

/** `draftId` must be the hash of the terms. */
export async function rememberDraft(context: ActionContext, draft: Draft): Promise<void> {
  if (context.memory === undefined) return;
  const facts = { ...(await describeDraft(context, draft)), termsHash: hashTerms(draft.terms) };
  remember(context, nameOf(draft), facts, Number(lapseAtOf(draft.terms)));
}

export async function rememberSignature(context: ActionContext, draft: Draft): Promise<void> {
  const { draftId, terms } = draft;
  const facts = { draftId, termsHash: hashTerms(terms), assets: String(openingAssets(terms)) };
  remember(context, signaturesNameOf(terms.asset), facts, Number(lapseAtOf(terms)));
  await rememberDraft(context, draft);
}

/** The terms in a token that were signed on this machine, and whose first day has not ended. */
export async function readSignatures(context: ActionContext, token: string): Promise<SignedTerms[]> {
  return (await seenUnder(context, signaturesNameOf(token))).flatMap(({ draftId, termsHash, assets = "" }) =>
    draftId && termsHash && /^\d+$/.test(assets) ? [{ draftId, termsHash, assets: BigInt(assets) }] : [],
  );
}

export function forgetDraft({ memory }: ActionContext, draft: Draft): void {
  const kept = memory?.get(nameOf(draft)) ?? [];
  const others = kept.filter(({ facts }) => facts["id"] !== draft.draftId);
  if (others.length < kept.length) memory?.set(nameOf(draft), others);
}

/** Refuses a draft that its lot does not stand for. Returns a warning if the lot stands for none. */
export async function checkDraftOfLot(context: ActionContext, draft: Draft): Promise<Text[]> {
  const { memory, provider, contracts } = context;
  const name = nameOf(draft);
  const live: Seen[] = [];
  for (const { termsHash, ...facts } of await seenUnder(context, name))
    if (termsHash !== undefined && (await contracts.leases.leaseByTerms(termsHash)) === 0n) live.push({ facts });
  // The id decides. The other facts only tell the person what has changed.
  if (live.some(({ facts }) => facts["id"] === draft.draftId)) return [];
  const seer = { provider, memory: memory && { ...memory, get: () => live } };
  return (await isSeen(seer, name, await describeDraft(context, draft), REMEDY)) ? [] : [unseen(name, REMEDY)];
}
