import { Check } from "typebox/value";

import { demand } from "../refusal.ts";
import { LeaseTermsSchema } from "./drafts.ts";

// Code that the portal's pages share imports this module on first use, because the schema library is large.

type Drafts = readonly { readonly terms: unknown }[];

export const MALFORMED = {
  en: "The server gave a draft with a missing, unknown or malformed term, so its terms cannot be shown reliably. Nothing was signed. Use the version of Rackbond that the server runs, or tell the platform.",
  ja: "サーバーが返した契約案に、欠けた条件、不明な条件、または形式の誤った条件があるため、正しく表示できません。署名は行われていません。サーバーと同じバージョンのRackbondを使うか、プラットフォームに連絡してください。",
};

/**
 * Whether the terms of all drafts have the API's form. A matching hash is not enough: the encoder reads the text "- -12"
 * as 12 and "false" as true, so a page could show other terms than those that are signed.
 */
export function areWellFormed(drafts: Drafts): boolean {
  return drafts.every(({ terms }) => Check(LeaseTermsSchema, terms));
}

export function demandTermsForm(drafts: Drafts): void {
  demand(areWellFormed(drafts), "Draft_Malformed", MALFORMED);
}
