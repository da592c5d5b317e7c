import { MAX_FINDINGS_LENGTH } from "../../schemas/papers.ts";
import type { Opinion } from "../../protocol/auditStatement.ts";
import {
  costsText,
  isOverstated,
  readInvoices,
  type CostCheck,
  type InvoiceFile,
  type Invoices,
} from "../../audit/invoices.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { FileFault } from "../../protocol/files/text.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { counted } from "../../protocol/plural.ts";
import type { ActionContext, Effect } from "../action.ts";
import { figureText } from "../figures.ts";
import { exact } from "../operator/amounts.ts";
import { lotsOf } from "../pledged.ts";

// Compares the invoices that an auditor hands in with the costs in the registry, for an attestation or a statement.

const WORDS = {
  invoiced: { en: "Sum of the invoices", ja: "請求書の合計" },
  hash: { en: "Hash of the invoices", ja: "請求書のハッシュ" },
};

export function invoicesIn({ asset }: ActionContext, files: readonly InvoiceFile[]): Invoices {
  try {
    return readInvoices(files, asset.decimalCount, asset.symbol);
  } catch (error) {
    if (!(error instanceof FileFault)) throw error;
    throw new Refusal("Invoices_Unreadable", { en: error.message, ja: `請求書を読み込めません（${error.message}）。` });
  }
}

/** A lot's cost, as the auditor's own node has it, beside its invoices. A lot without a row has none. */
export async function costCheckOf({ contracts }: ActionContext, { sums }: Invoices, lotId: bigint): Promise<CostCheck> {
  const lot = await answerOrRefusal(contracts.registry.lot(lotId));
  demand(!(lot instanceof Refusal), "Invoices_UnknownLot", {
    en: `The list of invoices names lot ${lotId}, which does not exist. Correct the id.`,
    ja: `請求書の一覧にあるロット${lotId}は存在しません。IDを修正してください。`,
  });
  return { lotId, costAssets: lot.costAssets, invoicedAssets: sums.get(lotId) ?? 0n };
}

/** Refuses a lot whose cost is above its invoices. `remedy` says what else the auditor can do. */
export function demandSupported({ asset }: ActionContext, check: CostCheck, remedy: { en: string; ja: string }): void {
  const [cost, invoiced] = [check.costAssets, check.invoicedAssets].map((assets) =>
    figureText(exact(assets < 0n ? 0n : assets, asset)),
  );
  demand(!isOverstated(check), "Invoices_BelowCost", {
    en: `Lot ${check.lotId} is registered with a cost of ${cost}, but its invoices show ${invoiced}. Add the missing invoices, or ${remedy.en}.`,
    ja: `ロット${check.lotId}の取得原価は${cost}と登録されていますが、請求書の合計は${invoiced}です。不足している請求書を追加するか、${remedy.ja}。`,
  });
}

export function costEffects({ asset }: ActionContext, { hash, notes }: Invoices, check: CostCheck): Effect[] {
  return [
    { label: WORDS.invoiced, after: exact(check.invoicedAssets, asset), tone: "good" },
    { label: WORDS.hash, after: hash },
    ...(notes.length === 0
      ? []
      : [{ label: { en: "Notes on the list", ja: "一覧に関する注記" }, after: notes.join("; ") }]),
  ];
}

/**
 * A statement's findings with the paragraph on invoices. It covers the lots of the list, and those that are pledged to
 * the subject. An unqualified opinion is refused if one of them costs more than its invoices show.
 */
export async function findingsWithCosts(
  context: ActionContext,
  { subject, opinion, findings }: { readonly subject: string; readonly opinion: Opinion; readonly findings: string },
  files: readonly InvoiceFile[],
): Promise<string> {
  const invoices = invoicesIn(context, files);
  const pledged = (await context.contracts.facilities.isFacility(subject)) ? await lotsOf(context, subject) : [];
  const lotIds = new Set([...invoices.sums.keys(), ...pledged]);
  const checks: CostCheck[] = [];
  for (const lotId of [...lotIds].sort((a, b) => (a < b ? -1 : 1)))
    checks.push(await costCheckOf(context, invoices, lotId));
  const remedy = { en: "give another opinion than unqualified", ja: "無限定以外の結論を選択してください" };
  if (opinion === "unqualified") for (const check of checks) demandSupported(context, check, remedy);
  const text = `${findings.trimEnd()}\n\n${costsText(invoices, checks, context.asset)}`;
  demand(text.length <= MAX_FINDINGS_LENGTH, "Findings_BadLength", {
    en: `With the lines of ${counted(checks.length, "lot")}, the findings have more than ${MAX_FINDINGS_LENGTH} characters. Shorten them, or list fewer lots.`,
    ja: `${checks.length}件のロットの行を加えると、所見が${MAX_FINDINGS_LENGTH}文字を超えます。所見を短くするか、ロットを減らしてください。`,
  });
  return text;
}
