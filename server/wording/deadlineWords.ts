import { printable } from "../protocol/printable.ts";
import { shellWord } from "../protocol/shellWord.ts";
import type { Deadline } from "../schemas/deadlines.ts";

// The words around a deadline that the portal, the command, the notices and the calendar share.

export const ROLE_WORDS: Record<Deadline["role"], { readonly en: string; readonly ja: string }> = {
  operator: { en: "Operator", ja: "GPU事業者" },
  sponsor: { en: "Sponsor", ja: "スポンサー" },
  lessee: { en: "Lessee", ja: "リース先" },
  investor: { en: "Investor", ja: "投資家" },
  provider: { en: "Credential provider", ja: "保有資格の発行者" },
  anyone: { en: "Keeper, or anyone", ja: "キーパー（誰でも可）" },
  admin: { en: "Administrator", ja: "管理者" },
  auditor: { en: "Auditor", ja: "監査人" },
  slasher: { en: "Slasher", ja: "没収担当" },
  halter: { en: "Halter", ja: "停止担当" },
  arbiter: { en: "Arbiter", ja: "裁定者" },
  risk: { en: "Risk manager", ja: "リスク担当" },
  rater: { en: "Rater", ja: "格付け担当" },
  curator: { en: "Curator", ja: "キュレーター" },
  allocator: { en: "Allocator", ja: "アロケーター" },
  guardian: { en: "Guardian", ja: "ガーディアン" },
  compliance: { en: "Compliance", ja: "コンプライアンス担当" },
  freezer: { en: "Freezer", ja: "凍結担当" },
  issuer: { en: "Issuer", ja: "発行担当" },
  lister: { en: "Lister", ja: "保有者登録担当" },
  limiter: { en: "Limiter", ja: "上限管理担当" },
  agent: { en: "Security agent", ja: "担保エージェント" },
};

/** A command as a line for a POSIX shell. */
export function commandLine(command: readonly string[]): string {
  return ["rackbond", ...command].map((word) => shellWord(printable(word))).join(" ");
}

/** Who must act: the role, and its accounts. */
export function actorText({ role, accounts }: Deadline, language: "en" | "ja" = "en"): string {
  return `${ROLE_WORDS[role][language]} ${accounts.join(", ")}`.trim();
}
