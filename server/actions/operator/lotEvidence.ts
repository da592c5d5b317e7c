import { answerOr, answerOrRefusal } from "../../protocol/contracts.ts";
import { demand } from "../../protocol/refusal.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import { chainTimeAt, type ActionContext, type Effect } from "../action.ts";
import { stopping, verdictOf, type Warning } from "../risks.ts";
import { rememberOnly, seenUnder } from "../seen.ts";
import { inCents } from "./amounts.ts";

// What a lot's buyer is shown of its evidence, and what a standing bid is bound to.

const LEVELS = [1, 2, 3, 4];
/** A bid that has not run for this long has ended. The same limit then begins a new one. */
const BID_IDLE_SEC = 90n * DAY_SEC;

const WORDS = {
  evidence: (lotId: bigint) => ({ en: `Evidence class of lot ${lotId}`, ja: `ロット${lotId}の検証レベル` }),
  book: { en: "Book value", ja: "簿価" },
  unknown: { en: "unknown", ja: "不明" },
  frozen: {
    en: "The lot is frozen, because one of its devices was shown to be in another lot too. Inspect the hardware before you buy.",
    ja: "GPUが他のロットにも登録されていることが示されたため、このロットは凍結されています。購入前にハードウェアを確認してください。",
  },
  void: {
    en: "The lot has no attestation: it was revoked, as after a fire, or the devices were swapped or never attested. The book value does not reflect that. Inspect the hardware before you buy.",
    ja: "このロットには監査人の証明がありません。火災などで取り消されたか、GPUが交換されたか、未検証です。簿価にはこれが反映されていません。購入前にハードウェアを確認してください。",
  },
  expired: {
    en: "The lot's attestation has expired. Inspect the hardware before you buy.",
    ja: "このロットの証明は期限切れです。購入前にハードウェアを確認してください。",
  },
  changed: {
    en: "Evidence has become void since your first run with this limit. The operator has changed the lot's devices or hosts, so it was not checked whether an auditor has revoked it.",
    ja: "この上限で最初に実行した後に証明が無効になりました。GPU事業者がGPUまたはホストを変更しているため、監査人による取り消しかどうかは確認していません。",
  },
};

export interface LotEvidence {
  readonly lotId: bigint;
  readonly evidenceClass: number;
  /** The class if no attestation had expired. A revocation, a swap and a move lower it. */
  readonly attestedClass: number;
  readonly isFrozen: boolean;
  /** In dollars; null if the chain cannot value the lot. */
  readonly bookAssets: bigint | null;
}

export async function readEvidence({ contracts }: ActionContext, lotId: bigint): Promise<LotEvidence> {
  const { registry, valuation } = contracts;
  const [evidenceClass, isFrozen, attestations, book] = await Promise.all([
    registry.evidenceClass(lotId),
    registry.isFrozen(lotId),
    Promise.all(LEVELS.map((level) => registry.attestations(lotId, level))),
    answerOrRefusal(answerOr(valuation.bookAssets(lotId), 0n)),
  ]);
  const voidIndex = attestations.findIndex(({ expiresAt }) => expiresAt === 0n);
  return {
    lotId,
    evidenceClass: Number(evidenceClass),
    attestedClass: voidIndex < 0 ? LEVELS.length : voidIndex,
    isFrozen,
    bookAssets: typeof book === "bigint" && book > 0n ? book : null,
  };
}

export function evidenceEffects({ asset }: ActionContext, { lotId, evidenceClass, bookAssets }: LotEvidence): Effect[] {
  return [
    { label: WORDS.evidence(lotId), after: String(evidenceClass), tone: evidenceClass === 0 ? "bad" : undefined },
    { label: WORDS.book, after: bookAssets === null ? WORDS.unknown : inCents(bookAssets, asset) },
  ];
}

/** Says why a lot has no evidence. That stops a buyer without a standing bid, unless an attestation has only expired. */
export function evidenceWarnings(
  { evidenceClass, attestedClass, isFrozen }: LotEvidence,
  isStanding = false,
): Warning[] {
  if (evidenceClass > 0) return [];
  if (!isFrozen && attestedClass > 0) return [WORDS.expired];
  const text = isFrozen ? WORDS.frozen : WORDS.void;
  return [isStanding ? text : stopping("uncheckedLot", text)];
}

/**
 * A limit is chosen for the lot as the first run with it found it. This refuses evidence that has become void since, while
 * the operator changed nothing, because only an auditor can do that. The operator must not be able to shut bids out.
 * A bid stands only from a run at which the lot had an attestation, because a new machine cannot know why it has none.
 */
export async function bindStandingBid(
  context: ActionContext,
  evidence: LotEvidence,
  limit: string,
): Promise<Warning[]> {
  const { lotId, attestedClass } = evidence;
  const name = `evidence of lot ${lotId} for a bid of ${limit}`;
  const [last] = await seenUnder(context, name);
  const isNew = last === undefined || last["class"] === "0";
  const warnings = evidenceWarnings(evidence, !isNew);
  if (verdictOf({ warnings }).stops.length > 0) return warnings;
  const firstClass = isNew ? attestedClass : Number(last["class"]);
  const changes = String(await answerOr(context.contracts.registry.changeCount(lotId), 0n));
  const hasFallen = attestedClass < firstClass;
  const isRevoked = hasFallen && (last!["state"] === "revoked" || last!["changes"] === changes);
  const facts = {
    class: String(firstClass),
    changes: hasFallen ? (last!["changes"] ?? "") : changes,
    state: isRevoked ? "revoked" : "open",
  };
  // A refused run prolongs the bid too. Otherwise a timer would buy the lot once its first run is forgotten.
  rememberOnly(context, name, facts, Number((await chainTimeAt(context)) + BID_IDLE_SEC));
  demand(!isRevoked, "Seen_Changed", {
    en: `Lot ${lotId} was attested to evidence class ${firstClass} when you first bid ${limit} for it, but an auditor has revoked evidence since, and it is attested to class ${attestedClass} now. Nothing was signed. Ask what has happened to the hardware. If you still want it, choose a limit that you have not used; a cent less is enough.`,
  });
  return [...warnings, ...(hasFallen ? [WORDS.changed] : [])];
}
