import { Refusal } from "../../protocol/refusal.ts";

/** The contracts refuse an account without the auditor's role in two ways. Both become one refusal; others stay. */
export function auditorRefusal(refusal: Refusal, account: string): Refusal {
  if (refusal.code !== "AccessManagedUnauthorized" && refusal.code !== "AuditStatements_NotAuditor") return refusal;
  return new Refusal("Auditor_NotAllowed", {
    en: `${account} may not do this as an auditor. Use the auditor's account, or ask the deployment's administrator for the role.`,
    ja: `${account}には監査人の役割がありません。監査人のアカウントを使ってください。`,
  });
}
