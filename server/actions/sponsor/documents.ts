import { ZeroHash } from "ethers";

import { documentsOf } from "../../model/deal/closing.ts";
import { placeholderHashOf } from "../../model/deal/leases.ts";
import type { LegalDocument } from "../../schemas/prospectus.ts";
import { joinDocuments } from "../../wording/papers/documents.ts";
import type { ActionContext, Plan } from "../action.ts";
import { lettingsOf, type Dossier } from "./dossier.ts";

export const NONE = { en: "none", ja: "なし" };

/** The documents of a first prospectus. The leases' contracts are those on the chain, which their lessees signed. */
export async function listedDocuments(
  context: ActionContext,
  dossier: Dossier,
  added: readonly LegalDocument[],
): Promise<LegalDocument[]> {
  const { deal } = dossier;
  const contracts: LegalDocument[] = [];
  for (const [index, { leaseId }] of (await lettingsOf(context, dossier)).entries()) {
    if (leaseId === 0n) continue;
    const { documentHash: hash, lotId } = (await context.contracts.leases.lease(leaseId)).terms;
    if (hash !== ZeroHash && hash !== placeholderHashOf(deal, deal.leases[index]!))
      contracts.push({ title: `Contract of lease ${leaseId}, on lot ${lotId}`, url: "", hash });
  }
  return joinDocuments(documentsOf(deal), [...contracts, ...added]);
}

export function documentEffects(documents: readonly LegalDocument[]): Plan["effects"] {
  if (documents.length === 0) return [{ label: { en: "Documents", ja: "文書" }, after: NONE }];
  return documents.map(({ title, url, hash }) => ({
    label: { en: `Document: ${title}`, ja: `文書：${title}` },
    after: `${hash} ${url}`.trim(),
  }));
}
