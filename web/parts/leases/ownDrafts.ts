import type { Text } from "../../../server/actions/figures.ts";
import type { LeaseDraft } from "../../../server/protocol/leasing/drafts.ts";
import { hashTerms } from "../../../server/protocol/leaseTerms.ts";

// An operator signs nothing before it opens a lease, so only its browser can tell later that the terms are its own.

const KEPT = "rackbond.drafts";
/** The oldest draft is dropped. */
const MAX_DRAFT_COUNT = 100;
const NOT_OWN = {
  en: "These terms were not drafted in this browser, so they could not be compared with yours. Read each of them before you open the lease.",
  ja: "この条件はこのブラウザで作成されたものではないため、ご自身の契約案と照合できていません。リースを開始する前に、すべての条件を確認してください。",
};

const readHashes = () => localStorage.getItem(KEPT)?.split(" ") ?? [];

export function keepOwnTerms(terms: LeaseDraft["terms"]): void {
  localStorage.setItem(KEPT, [...readHashes(), hashTerms(terms)].slice(-MAX_DRAFT_COUNT).join(" "));
}

export function warnOfOtherTerms(terms: LeaseDraft["terms"]): Text[] {
  return readHashes().includes(hashTerms(terms)) ? [] : [NOT_OWN];
}
