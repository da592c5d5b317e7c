import { demand } from "../../protocol/refusal.ts";
import type { LegalDocument } from "../../schemas/prospectus.ts";
import { joinDocuments } from "../../wording/papers/documents.ts";
import { isMarked } from "../dealFigures.ts";
import { dealIn } from "./application.ts";
import { documentsOf } from "./closing.ts";

// Writes the hashes of local files into the text of a deal, before it is submitted.

export interface DealFiles {
  /** The legal contract of each lease, in the deal's order; undefined for a lease that gets none here. */
  readonly contracts: readonly (LegalDocument | undefined)[];
  readonly documents: readonly LegalDocument[];
}

interface WrittenDeal {
  lots: { lease?: { documentHash?: string } }[];
  leases?: { documentHash?: string }[];
  documents?: object[];
}

const bare = <T>(json: T): T => (isMarked(json) ? (json.value as T) : json);

export function withDocuments(text: string, { contracts, documents }: DealFiles): string {
  if (documents.length === 0 && contracts.every((one) => one === undefined)) return text;
  const deal = dealIn(text);
  const json = JSON.parse(text) as WrittenDeal;
  const file = bare(json);
  const leases = [...bare(file.lots).flatMap((lot) => bare(lot).lease ?? []), ...bare(file.leases ?? [])];
  for (const [index, contract] of contracts.entries()) {
    if (contract === undefined) continue;
    const { lot, documentHash = contract.hash } = deal.leases[index]!;
    const { name } = deal.lots[lot]!;
    demand(documentHash === contract.hash, "Document_Differs", {
      en: `${contract.title} is not the contract that the deal file names for ${name}. Choose that one, or remove the lease's documentHash.`,
      ja: `${contract.title}は、案件ファイルが${name}に指定する契約書と異なります。その契約書を選ぶか、リースのdocumentHashを削除してください。`,
    });
    bare(leases[index]!).documentHash ??= contract.hash;
  }
  const listed = documentsOf(deal);
  for (const { title, hash } of joinDocuments(listed, documents).slice(listed.length))
    bare((file.documents ??= [])).push({ title, hash });
  return JSON.stringify(json, null, 2);
}
