import { getAddress } from "ethers";
import { Value } from "typebox/value";

import { demand } from "../protocol/refusal.ts";
import { isContractCode } from "../protocol/safe.ts";
import { isSignedBy } from "../protocol/signedBy.ts";
import {
  ProspectusSchema,
  type Prospectus,
  type ProspectusVersions,
  type PublishedProspectus,
} from "../schemas/prospectus.ts";
import { BUDGET_WORDS } from "../wording/budgetWords.ts";
import {
  prospectusDigest,
  signProspectus,
  targetAssetsOf,
  type ProspectusPlace,
  type Raise,
} from "../wording/papers/prospectus.ts";
import { VENDOR_TIE_WORDS, vendorTieText } from "../wording/papers/vendorTies.ts";
import type { Unit } from "../wording/refusals/telling.ts";
import type { ActionContext, Effect, LateStep, Plan } from "./action.ts";
import { sentence, time, type Figure, type Text } from "./figures.ts";
import { demandRaised } from "./newBusiness.ts";
import { bothLanguages, formatterOf, inCents } from "./operator/amounts.ts";
import { seenUnder, unseen } from "./seen.ts";
import { documentEffects } from "./sponsor/documents.ts";
import { unitOf } from "./stablecoin/wallet.ts";

// A sponsor signs a version of its prospectus, and hands it to the portal. The portal only says which version was the
// last one.

export const PUBLISH = { en: "Publish the prospectus", ja: "目論見書を公開" };

const ACCEPTED_RISK = { en: "Read this first", ja: "最初にお読みください" };

const WORDS = {
  facility: { en: "Facility", ja: "案件" },
  version: { en: "Version", ja: "版" },
  summary: { en: "Summary", ja: "概要" },
  notSponsor: (sponsor: string, account: string) => ({
    en: `The sponsor is ${sponsor}, and not ${account}. Use the sponsor's account.`,
    ja: `スポンサーは${account}ではなく${sponsor}です。スポンサーのアカウントを使ってください。`,
  }),
  isForged: {
    en: "The portal's last version of the prospectus has no valid signature of yours, so a new one cannot take its documents, budgets and ties. Nothing was signed. Tell the platform.",
    ja: "ポータルにある最新の目論見書にはご自身の有効な署名がないため、その文書、予算、ベンダーとの関係を引き継げません。署名は行われていません。プラットフォームに連絡してください。",
  },
  isUnproven: {
    en: "Your account does not accept the signature of the portal's last version. That is normal if its owners have changed. Check the documents, budgets and ties that this version takes from it.",
    ja: "ポータルにある最新版の署名を、このアカウントで確認できません。オーナーを変更した場合は正常です。この版が引き継ぐ文書、予算、ベンダーとの関係を確認してください。",
  },
  isLost: (version: number) => ({
    en: `The portal lacks version ${version}, which you published from here. Documents, budgets and ties are taken from your own copy. Tell the platform.`,
    ja: `この端末から公開した第${version}版がポータルにありません。文書、予算、ベンダーとの関係は手元の控えから引き継ぎます。プラットフォームに連絡してください。`,
  }),
};

const nameOf = (facility: string) => `last prospectus of ${facility}`;
const pathOf = (facility: string) => `v1/facilities/${facility}/prospectus`;

/** The versions as the portal gives them, newest first, and what each must state first. */
export function fetchProspectus({ api }: ActionContext, facility: string): Promise<ProspectusVersions> {
  return api!.request<ProspectusVersions>("GET", pathOf(facility));
}

export async function fetchVersions(context: ActionContext, facility: string): Promise<PublishedProspectus[]> {
  return (await fetchProspectus(context, facility)).versions;
}

/** Signs and publishes a version, and shows all its parts. `ties` are the vendors' ties in words. */
export function planVersion(
  context: ActionContext,
  facility: string,
  prospectus: Prospectus,
  unit: Unit,
  ties: readonly Figure[],
): Plan {
  const { summary, gpus, uses, risks, dates, budgets = [], documents = [] } = prospectus;
  const sign: LateStep = {
    label: PUBLISH,
    asks: "signature",
    async run(signer) {
      const signed = await signProspectus(signer, { chainId: context.deployment.chainId, facility }, prospectus);
      await context.api!.request("POST", pathOf(facility), signed);
      // The text is kept whole, because the next version takes its lists from it.
      context.memory?.set(nameOf(facility), [{ facts: { text: JSON.stringify(prospectus) } }]);
      return undefined;
    },
  };
  const row = (label: string, after: Figure): Effect => ({ label: { en: label, ja: label }, after });
  const money = (assets: string) => formatterOf(unit).amount(BigInt(assets));
  return {
    done: sentence("You signed and published the prospectus.", "目論見書に署名し、公開しました。"),
    steps: [sign],
    effects: [
      ...(prospectus.acceptedRisks ?? []).map((after) => ({ label: ACCEPTED_RISK, after })),
      { label: WORDS.summary, after: summary },
      ...ties.map((after) => ({ label: bothLanguages((to) => VENDOR_TIE_WORDS[to].title), after })),
      ...gpus.map(({ model, gpuCount, country }) => row(model, `${gpuCount}, ${country}`)),
      ...uses.map(({ purpose, assets }) => row(purpose, inCents(BigInt(assets), unit))),
      ...risks.map(({ title, text }) => row(title, text)),
      ...dates.map(({ what, at }) => row(what, time(BigInt(at)))),
      ...budgets.map((budget) => ({
        label: bothLanguages((to) => BUDGET_WORDS[to].title),
        after: bothLanguages((to) => BUDGET_WORDS[to].row(budget, money)),
      })),
      ...documentEffects(documents),
    ],
    preview: { facility, prospectus },
  };
}

/** Makes a version from the sponsor's files. `last` is the version whose lists it may take. */
export type VersionReader = (raise: Raise, version: number, last: Prospectus | undefined) => Promise<Prospectus>;

/** The next version of a facility's prospectus. The same text gets no second version, so the plan can be repeated. */
export async function planNextVersion(
  context: ActionContext,
  address: string,
  read: VersionReader,
): Promise<Plan & { readonly prospectus: Prospectus }> {
  const place = { chainId: context.deployment.chainId, facility: getAddress(address) };
  const facility = context.contracts.facility(place.facility);
  const sponsor = await facility.sponsor();
  demand(sponsor === getAddress(context.account), "Prospectus_NotSponsor", WORDS.notSponsor(sponsor, context.account));
  await demandRaised(context, place.facility);
  const unit = await unitOf(context, await facility.asset());
  const classes = Array.from({ length: Number(await facility.classCount()) }, async (_, index) => ({
    targetAssets: String((await facility.classAt(index)).terms.targetAssets),
  }));
  const raise = { classes: await Promise.all(classes), assetDecimalCount: unit.decimalCount, assetSymbol: unit.symbol };

  const { versions, acceptedRisks: awaited } = await fetchProspectus(context, place.facility);
  const [newest] = versions;
  const { last, warnings } = await findLast(context, place, sponsor, newest);
  const version = newest?.prospectus.version ?? 0;
  // No file of the sponsor can leave these out.
  const acceptedRisks = last === undefined ? awaited : last.acceptedRisks;
  const next = { ...(acceptedRisks && { acceptedRisks }), ...(await read(raise, version + 1, last)) };
  const same = { ...next, version };
  const isRepeated = newest && prospectusDigest(place, newest.prospectus) === prospectusDigest(place, same);
  const prospectus = isRepeated ? same : next;

  const ties = (prospectus.vendorTies ?? []).map((tie) =>
    bothLanguages((to) => vendorTieText(tie, targetAssetsOf(raise), formatterOf(unit).amount, to)),
  );
  const plan = planVersion(context, place.facility, prospectus, unit, ties);
  const effects = [
    { label: WORDS.facility, after: place.facility },
    { label: WORDS.version, after: String(prospectus.version) },
    ...plan.effects,
  ];
  return { ...plan, effects, warnings, prospectus };
}

/** The version whose lists a new one takes: the portal's newest, unless the account's own copy is newer or surer. */
async function findLast(
  context: ActionContext,
  place: ProspectusPlace,
  sponsor: string,
  newest: PublishedProspectus | undefined,
): Promise<{ last: Prospectus | undefined; warnings: Text[] }> {
  const { provider, memory } = context;
  const own = await recallVersion(context, place.facility);
  const isSigned =
    newest === undefined ||
    (await isSignedBy(provider, sponsor, prospectusDigest(place, newest.prospectus), newest.signature));
  // A contract wallet may reject its earlier signatures once its owners have changed. A key never does.
  demand(isSigned || isContractCode(await provider.getCode(sponsor)), "Prospectus_NotSponsor", WORDS.isForged);
  const last = newest?.prospectus;
  const version = last?.version ?? 0;
  if (own !== undefined && own.version > version) return { last: own, warnings: [WORDS.isLost(own.version)] };
  if (!isSigned) return own?.version === version ? { last: own, warnings: [] } : { last, warnings: [WORDS.isUnproven] };
  const isUnseen = memory !== undefined && own === undefined && last !== undefined;
  const remedy = `You did sign it. Check that version ${version} was your last one.`;
  return { last, warnings: isUnseen ? [unseen(nameOf(place.facility), remedy)] : [] };
}

/** The last version that the account has published from this machine. */
async function recallVersion(context: ActionContext, facility: string): Promise<Prospectus | undefined> {
  const [kept] = await seenUnder(context, nameOf(facility));
  try {
    const json: unknown = JSON.parse(kept?.["text"] ?? "null");
    return Value.Check(ProspectusSchema, json) ? json : undefined;
  } catch {
    return undefined;
  }
}
