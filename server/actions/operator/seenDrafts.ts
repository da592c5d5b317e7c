import type { LeaseDraft } from "../../protocol/leasing/drafts.ts";
import { hashTerms, lapseAtOf, openingAssets } from "../../protocol/leaseTerms.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import type { ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";
import { MAX_CONTENT_COUNT, remember, seenUnder } from "../seen.ts";
import { exact, formatterOf } from "./amounts.ts";

// The drafts that the account has signed on this machine. With them a lessee can void a signature that the portal denies.

type Draft = Pick<LeaseDraft, "draftId" | "terms">;

/** Terms that the account has signed as their lessee, with what their opening takes. */
export interface SignedTerms {
  readonly draftId: string;
  readonly termsHash: string;
  readonly assets: bigint;
}

const SIGNED_TERMS = "list of signed terms";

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

export function rememberSignature(context: ActionContext, { draftId, terms }: Draft): void {
  const facts = { draftId, termsHash: hashTerms(terms), assets: String(openingAssets(terms)) };
  const untilAt = Number(lapseAtOf(terms));
  remember(context, signaturesNameOf(terms.asset), facts, untilAt);
  // The contract voids terms only if it is given them whole, and `remember` would shorten them.
  const others = context.memory?.get(SIGNED_TERMS).filter((seen) => seen.facts["draftId"] !== draftId) ?? [];
  const whole = { facts: { draftId, terms: JSON.stringify(terms) }, untilAt };
  context.memory?.set(SIGNED_TERMS, [...others, whole].slice(-MAX_CONTENT_COUNT));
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
