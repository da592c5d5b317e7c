import { max, min } from "../protocol/bigints.ts";
import { addMonths } from "../protocol/calendar.ts";
import { INVESTOR_CATEGORIES } from "../protocol/deal.ts";
import { demand } from "../protocol/refusal.ts";
import type { Summary } from "../schemas/api.ts";
import type { Credential, CredentialRequest } from "../schemas/credentials.ts";
import { demandCategory, gateCredential, signCredential } from "../wording/papers/credential.ts";
import { countryName } from "../wording/countries.ts";
import {
  chainTimeAt,
  defineAction,
  pinned,
  stepOf,
  type ActionContext,
  type Effect,
  type LateStep,
  type Plan,
} from "./action.ts";
import { addressField } from "./fields.ts";
import { sentence, time } from "./figures.ts";

const WORDS = {
  sign: { en: "Sign the credential", ja: "保有資格に署名" },
  issued: { en: "Issued", ja: "発行日時" },
  isOthers: (holder: string) => ({
    en: `The portal gave you the credential of ${holder}, which is not your account. Nothing was sent. Tell the platform.`,
    ja: `ポータルが返した保有資格は${holder}のもので、このアカウントのものではありません。何も送信されていません。プラットフォームに連絡してください。`,
  }),
  present: { en: "Present the credential", ja: "保有資格を提示" },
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
  revoke: { en: "Revoke a credential", ja: "保有資格を取り消す" },
  holder: { en: "Holder", ja: "保有者" },
  revoked: { en: "revoked", ja: "取消済み" },
  isNoFreeze: (holder: string) => ({
    en: `A revoked holder can still sell its shares and claim their income. For sanctions, the compliance officer must also freeze it: rackbond govern call gate.freeze ${holder} true`,
    ja: `取り消し後も、保有者は持分の売却と収益の受け取りができます。制裁の場合は、コンプライアンス担当による凍結も必要です: rackbond govern call gate.freeze ${holder} true`,
  }),
  isNotOurs: {
    en: "This account does not use a credential of yours, so its permission stays as it is. Only credentials that you have signed so far become void. Check the address.",
    ja: "このアカウントはご自身が署名した保有資格を使っていないため、持分を保有できるかどうかは変わりません。これまでにご自身が署名した保有資格だけが無効になります。アドレスを確認してください。",
  },
  isListed: {
    en: "The compliance officer has listed this account, so it can receive shares without a credential.",
    ja: "このアカウントはコンプライアンス担当が登録しているため、保有資格を提示しなくても持分を受け取れます。",
  },
};

function credentialEffects({ country, category, expiresAt }: Credential): Effect[] {
  return [
    { label: WORDS.country, after: { en: countryName(country, "en"), ja: countryName(country, "ja") } },
    { label: WORDS.category, after: WORDS[category] },
    { label: WORDS.validUntil, after: time(BigInt(expiresAt)) },
  ];
}

/** A KYC provider signs a credential, and hands it to the portal. The outcome is the holder's request with it. */
export async function planCredential(
  context: ActionContext,
  { holder, country, category }: Pick<Credential, "holder" | "country" | "category">,
  monthCount: number,
): Promise<Plan & { readonly credential: Credential; outcome(): CredentialRequest }> {
  const { contracts, account: provider, api } = context;
  demandCategory(category, INVESTOR_CATEGORIES[Number(await contracts.gate.minCategory())]!);
  const credential = { ...(await chooseTimes(context, holder, monthCount)), holder, provider, country, category };
  let answered: CredentialRequest;
  const sign: LateStep = {
    label: WORDS.sign,
    asks: "signature",
    async run(signer) {
      const signed = await signCredential(signer, contracts.gate, credential);
      const kept = await api!.request<CredentialRequest>("POST", "v1/credentials", signed);
      answered = { ...kept, state: "Signed", holder, provider, country, category, ...signed };
      return undefined;
    },
  };
  return {
    done: sentence(
      "You signed the credential. Its holder presents it next.",
      "保有資格に署名しました。次は保有者が提示します。",
    ),
    steps: [sign],
    effects: [
      { label: WORDS.holder, after: holder },
      ...credentialEffects(credential),
      { label: WORDS.issued, after: time(BigInt(credential.issuedAt)) },
    ],
    credential,
    outcome: () => answered,
  };
}

/**
 * The chain decides how long a credential is valid. The API checks it at its own newest block, so it may be issued as
 * early as that, if the gate takes it then. It is never issued in the future, where it would outlast a revocation.
 */
async function chooseTimes(context: ActionContext, holder: string, monthCount: number) {
  const { contracts, account, api } = context;
  const { chainTimeAt: apiAt } = await api!.request<Summary>("GET", "v1/summary");
  const [nowAt, lastIssuedAt, voidUntilAt] = await Promise.all([
    chainTimeAt(context),
    contracts.gate.lastIssuedAt(holder),
    contracts.gate.voidUntilAt(account, holder),
  ]);
  const chosenAt = min(max(BigInt(apiAt), max(lastIssuedAt, voidUntilAt) + 1n), nowAt);
  const issuedAt = pinned(context, "issuedAt", chosenAt);
  // A message that 0.8.0 has saved counts its months from its issue.
  const fromAt = pinned(context, "validFromAt", issuedAt === chosenAt ? nowAt : issuedAt);
  return { issuedAt: String(issuedAt), expiresAt: String(addMonths(fromAt, monthCount)) };
}

/** Presents a credential that a KYC provider has signed, unless the gate has it already. */
export async function planPresenting(
  { contracts: { gate }, account }: ActionContext,
  credential: NonNullable<CredentialRequest["credential"]>,
  signature: string,
): Promise<Plan> {
  const { holder, issuedAt } = credential;
  demand(holder.toLowerCase() === account.toLowerCase(), "Credential_NotSigned", WORDS.isOthers(holder));
  const isPresented = (await gate.lastIssuedAt(holder)) === BigInt(issuedAt);
  const call = () => gate.present.populateTransaction(gateCredential(credential), signature);
  return {
    done: sentence("You presented your credential.", "保有資格を提示しました。"),
    steps: isPresented ? [] : [await stepOf(WORDS.present, call())],
    effects: credentialEffects(credential),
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
      ja: `${account}はKYCプロバイダーとして登録されていません。保有資格に署名したアカウントを使ってください。`,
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
