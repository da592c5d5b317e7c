import { demand } from "../protocol/refusal.ts";
import type { CredentialRequest } from "../schemas/credentials.ts";
import { gateCredential } from "../wording/papers/credential.ts";
import { countryName } from "../wording/countries.ts";
import { defineAction, stepOf, type ActionContext, type Plan } from "./action.ts";
import { addressField } from "./fields.ts";
import { sentence, time } from "./figures.ts";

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
  revoke: { en: "Revoke a credential", ja: "資格証明を取り消す" },
  holder: { en: "Holder", ja: "保有者" },
  revoked: { en: "revoked", ja: "取消済み" },
  isNoFreeze: (holder: string) => ({
    en: `A revoked holder can still sell its shares and claim their income. For sanctions, the compliance officer must also freeze it: rackbond govern call gate.freeze ${holder} true`,
    ja: `取り消し後も、保有者は持分の売却と収益の受け取りができます。制裁の場合は、コンプライアンス担当による凍結も必要です: rackbond govern call gate.freeze ${holder} true`,
  }),
  isNotOurs: {
    en: "This account does not use a credential of yours, so its permission stays as it is. Only credentials that you have signed so far become void. Check the address.",
    ja: "このアカウントはあなたの資格証明を使っていないため、保有の許可は変わりません。これまでにあなたが署名した資格証明だけが無効になります。アドレスを確認してください。",
  },
  isListed: {
    en: "The compliance officer has listed this account, so it can receive shares without a credential.",
    ja: "このアカウントはコンプライアンス担当が登録しているため、資格証明がなくても持分を受け取れます。",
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
    done: sentence("You presented your credential.", "資格証明を提示しました。"),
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

export const revokeCredential = defineAction({
  group: "credential",
  name: "revoke",
  title: WORDS.revoke,
  about: "void every credential that you have signed for a holder, as its KYC provider",
  fields: { holder: addressField(WORDS.holder, "the holder's account") },
  async plan({ contracts: { gate }, account }, { holder }) {
    demand(await gate.isProvider(account), "Credential_NotProvider", {
      en: `The gate does not list ${account} as a KYC provider. Use the account that signed the credential.`,
      ja: `${account}はKYCプロバイダーとして登録されていません。資格証明に署名したアカウントを使ってください。`,
    });
    const { provider, expiresAt, listed } = await gate.holderOf(holder);
    const isOurs = provider.toLowerCase() === account.toLowerCase();
    const before = expiresAt === 0n ? null : time(expiresAt);
    return {
      steps: [await stepOf(WORDS.revoke, gate.revoke.populateTransaction(holder))],
      effects: [
        { label: WORDS.holder, after: holder },
        { label: WORDS.validUntil, before, after: isOurs ? WORDS.revoked : before, tone: "warn" },
      ],
      warnings: [...(isOurs ? [] : [WORDS.isNotOurs]), ...(listed ? [WORDS.isListed] : []), WORDS.isNoFreeze(holder)],
      preview: { holder, mayReceive: await gate.canReceive(holder) },
      outcome: async () => ({ mayReceive: await gate.canReceive(holder) }),
    };
  },
});
