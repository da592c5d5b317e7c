import type { SignedProspectus } from "../../schemas/prospectus.ts";

// Whether a reader's file is a document that was signed, in the same words for the command and the portal.

export interface Verdict {
  readonly isMatch: boolean;
  readonly en: string;
  readonly ja: string;
}

const ASK = {
  en: "Saving, signing or scanning a document again changes its hash, so ask for the original file.",
  ja: "保存し直したり、署名やスキャンをしたりするとハッシュは変わります。元のファイルを求めてください。",
};

export function leaseVerdict(hash: string, documentHash: string): Verdict {
  if (hash === documentHash)
    return {
      isMatch: true,
      en: "This file is the legal contract that the lease names.",
      ja: "このファイルは、リースが指定する契約書です。",
    };
  if (BigInt(documentHash) === 0n)
    return { isMatch: false, en: "The lease names no legal contract.", ja: "このリースは契約書を指定していません。" };
  return {
    isMatch: false,
    en: `This file is not the legal contract that the lease names. ${ASK.en}`,
    ja: `このファイルは、リースが指定する契約書ではありません。${ASK.ja}`,
  };
}

/** `versions` has the newest first. A document that only an earlier one lists is no match. */
export function prospectusVerdict(hash: string, versions: readonly SignedProspectus[]): Verdict {
  for (const [index, { prospectus }] of versions.entries()) {
    const { version, documents = [] } = prospectus;
    const title = documents.find((one) => one.hash === hash)?.title;
    if (title === undefined) continue;
    return index === 0
      ? {
          isMatch: true,
          en: `This file is "${title}" in the current prospectus, version ${version}.`,
          ja: `このファイルは、最新の目論見書（第${version}版）の「${title}」です。`,
        }
      : {
          isMatch: false,
          en: `The current prospectus does not list this file. It was "${title}" in version ${version}; ask the sponsor what has changed.`,
          ja: `最新の目論見書には、このファイルの記載がありません。第${version}版では「${title}」でした。変更点をスポンサーに確認してください。`,
        };
  }
  if ((versions[0]?.prospectus.documents ?? []).length === 0)
    return {
      isMatch: false,
      en: "The sponsor lists no documents for this facility.",
      ja: "スポンサーは、この案件の文書を記載していません。",
    };
  return {
    isMatch: false,
    en: `The prospectus does not list this file. ${ASK.en}`,
    ja: `目論見書には、このファイルの記載がありません。${ASK.ja}`,
  };
}
