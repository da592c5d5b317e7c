import { createKeccak } from "hash-wasm";

import { printable } from "../../protocol/printable.ts";
import { demand } from "../../protocol/refusal.ts";
import { MAX_ROW_COUNT, MAX_TITLE_LENGTH, type LegalDocument } from "../../schemas/prospectus.ts";

// A legal document is known by the keccak256 of its bytes. The file stays with its reader: no server stores or fetches it.

/** Hashes a file piece by piece, so its size does not matter. Its name becomes the title. */
export async function documentOf(name: string, pieces: AsyncIterable<Uint8Array>): Promise<LegalDocument> {
  const hasher = await createKeccak(256);
  const title = Array.from(printable(name)).slice(0, MAX_TITLE_LENGTH).join("");
  let byteCount = 0;
  for await (const piece of pieces) {
    hasher.update(piece);
    byteCount += piece.length;
  }
  demand(byteCount > 0, "Document_Empty", {
    en: `${title} is empty. Choose the file that has the document.`,
    ja: `${title}は空です。文書の入ったファイルを選んでください。`,
  });
  return { title, url: "", hash: `0x${hasher.digest("hex")}` };
}

/** Adds the documents that a list does not have yet. Refuses a title that would stand for two different files. */
export function joinDocuments(listed: readonly LegalDocument[], added: readonly LegalDocument[]): LegalDocument[] {
  const all = [...listed];
  for (const one of added) {
    if (all.some(({ hash }) => hash === one.hash)) continue;
    demand(!all.some(({ title }) => title === one.title), "Document_SameTitle", {
      en: `Another file is listed as ${one.title}. Rename this one, or write a list of "documents" without the other.`,
      ja: `別のファイルが${one.title}として記載されています。名前を変えるか、そのファイルを除いた"documents"を入力してください。`,
    });
    all.push(one);
  }
  demand(all.length <= MAX_ROW_COUNT, "Document_TooMany", {
    en: `A prospectus lists at most ${MAX_ROW_COUNT} documents. Put some of them into one archive.`,
    ja: `目論見書に記載できる文書は${MAX_ROW_COUNT}件までです。一部を1つのアーカイブにまとめてください。`,
  });
  return all;
}
