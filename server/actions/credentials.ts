import type { CredentialRequest } from "../schemas/credentials.ts";
import { gateCredential } from "../wording/papers/credential.ts";
import { countryName } from "../wording/countries.ts";
import { stepOf, type ActionContext, type Plan } from "./action.ts";
import { time } from "./figures.ts";

const WORDS = {
  present: { en: "Present the credential", ja: "資格証明を提示" },
  country: { en: "Country of residence", ja: "居住国" },
  category: { en: "Category", ja: "区分" },
  Retail: { en: "Retail", ja: "個人" },
  Professional: { en: "Professional", ja: "プロ投資家" },
  Institutional: { en: "Institutional", ja: "機関投資家" },
  validUntil: { en: "Valid until", ja: "有効期限" },
  isPublic: {
    en: "Your account, its country and its category become public on the chain. Your name does not.",
    ja: "アカウント、国、区分はチェーン上で公開されます。氏名は公開されません。",
  },
};

/** Presents a credential that a KYC provider has signed, unless the gate has it already. */
export async function planPresenting(
  { contracts: { gate } }: ActionContext,
  credential: NonNullable<CredentialRequest["credential"]>,
  signature: string,
): Promise<Plan> {
  const { holder, country, category, issuedAt, expiresAt } = credential;
  const isPresented = (await gate.lastIssuedAt(holder)) === BigInt(issuedAt);
  const call = () => gate.present.populateTransaction(gateCredential(credential), signature);
  return {
    steps: isPresented ? [] : [await stepOf(WORDS.present, call())],
    effects: [
      { label: WORDS.country, after: { en: countryName(country, "en"), ja: countryName(country, "ja") } },
      { label: WORDS.category, after: WORDS[category] },
      { label: WORDS.validUntil, after: time(BigInt(expiresAt)) },
    ],
    warnings: [WORDS.isPublic],
    preview: { ...credential, mayReceive: await gate.canReceive(holder) },
    outcome: async () => ({ mayReceive: await gate.canReceive(holder) }),
  };
}
