import { ZeroAddress } from "ethers";

import { INVENTORY_LEVEL } from "../../audit/inventory.ts";
import { countListedGpus, isFutureDay, isWrongCount } from "../../audit/statedLot.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { isOtherModel } from "../../protocol/hardware/modelNames.ts";
import { demand } from "../../protocol/refusal.ts";
import type { NamedDevice } from "../../protocol/telemetry/identityTree.ts";
import { chainTimeAt, type Call, type Effect } from "../action.ts";
import type { Text } from "../figures.ts";
import { bothLanguages } from "../operator/amounts.ts";
import { futureDayText, wrongCountText } from "./contradictions.ts";
import { describeRegistration, readRegistration, type Registration, type RegistryChain } from "./registration.ts";

// What an attestation vouches for, whichever command or page sends it. Each field of the registration is shown. One
// that the evidence contradicts is refused, and one that the evidence does not cover is named as unchecked.

/** The stated fields that evidence may cover. The others identify the lot, and are only shown. */
const FIELDS = {
  identityRoot: { en: "that the listed GPUs exist", ja: "一覧のGPUの実在" },
  gpuCount: { en: "the number of GPUs", ja: "GPU数" },
  modelName: { en: "the exact model", ja: "正確なモデル" },
  costAssets: { en: "the cost", ja: "取得原価" },
  commissionedAt: { en: "the age", ja: "経過年数" },
  operator: { en: "who owns the GPUs", ja: "GPUの所有者" },
  siteId: { en: "the site", ja: "サイト" },
  country: { en: "its country", ja: "国" },
  gridZone: { en: "its grid zone", ja: "系統区域" },
} satisfies Partial<Record<keyof Registration, Text>>;

type StatedField = keyof typeof FIELDS;

const NO_INVOICES = {
  en: "No invoices were compared, so this attestation says nothing about the lot's cost. Lenders advance money on that cost.",
  ja: "請求書と照合していないため、この証明は取得原価を確認していません。融資額は取得原価に基づいて決まります。",
};

/** An attestation of some evidence levels of a lot. */
export interface Attesting {
  readonly lotId: bigint;
  readonly levels: readonly number[];
}

/** What a command has in hand for an attestation. */
export interface Evidence {
  /** The lot's list, which the caller has verified against the identity root. */
  readonly boards?: readonly NamedDevice[] | undefined;
  /** The caller has matched each GPU of that list with the auditor's own list, or with the vendor's evidence. */
  readonly hasEachGpu?: boolean;
  /** The model that each row of the auditor's own list names, if any. */
  readonly models?: readonly (string | undefined)[];
  /** The caller has compared the cost with invoices. */
  readonly hasInvoices?: boolean;
}

export interface Vouching {
  readonly effects: Effect[];
  /** The differences first, and then what is unchecked. */
  readonly warnings: Text[];
  /** For programs. `differing` is empty, except in the renewal of a pledged lot. */
  readonly registration: Registration & { readonly differing: StatedField[]; readonly unchecked: StatedField[] };
}

/**
 * Compares a lot's registration with the evidence, and refuses a contradiction. A pledged lot cannot be registered anew,
 * and without evidence its lenders would lose its value. So it may renew its evidence, and the difference is a warning.
 */
export async function compareRegistration(
  chain: RegistryChain,
  attesting: Attesting,
  { boards, hasEachGpu = false, models = [], hasInvoices = false }: Evidence,
): Promise<Vouching> {
  const lot = await readRegistration(chain, attesting.lotId);
  const otherModel = [...new Set(models)].find((model) => model !== undefined && isOtherModel(model, lot.modelName));
  demand(otherModel === undefined, "Inventory_OtherModel", {
    en: `Lot ${lot.lotId} is registered as ${lot.modelName}, but your list says ${otherModel!}. Nothing was attested. Correct your list, or ask the operator to register the lot anew.`,
    ja: `ロット${lot.lotId}は${lot.modelName}として登録されていますが、棚卸表では${otherModel!}です。証明は行われていません。棚卸表を修正するか、ロットを登録し直すようGPU事業者に依頼してください。`,
  });

  const differences = new Map<StatedField, Text>();
  const listedCount = boards && countListedGpus(boards);
  if (isWrongCount(lot.gpuCount, listedCount)) {
    const text = wrongCountText(lot, listedCount);
    demand(await isPledgedRenewal(chain, attesting), "Inventory_WrongCount", {
      en: `${text.en} Nothing was attested. Ask the operator to swap in a list of that length, or to register the lot anew.`,
      ja: `${text.ja}証明は行われていません。同じ数の一覧に差し替えるか、ロットを登録し直すようGPU事業者に依頼してください。`,
    });
    differences.set("gpuCount", text);
  }
  if (isFutureDay(lot.commissionedAt, await chainTimeAt(chain))) {
    const text = futureDayText(lot);
    // A repair voids the evidence, and cannot correct the day. A facility's lot must not lose its value by that.
    const isKept = (await isPledgedRenewal(chain, attesting)) || (await isInFacility(chain, lot.lotId));
    demand(isKept, "Inventory_NotInService", {
      en: `${text.en} Nothing was attested. Ask the operator to correct that day.`,
      ja: `${text.ja}証明は行われていません。稼働開始日の修正をGPU事業者に依頼してください。`,
    });
    differences.set("commissionedAt", text);
  }

  const isChecked: Partial<Record<StatedField, boolean>> = {
    identityRoot: hasEachGpu,
    gpuCount: boards !== undefined,
    modelName: models.length > 0 && !models.includes(undefined),
    costAssets: hasInvoices,
  };
  const fields = Object.keys(FIELDS) as StatedField[];
  const unchecked = fields.filter((field) => isChecked[field] !== true && !differences.has(field));
  const holder = differences.size === 0 ? "" : await chain.contracts.registry.lienHolder(lot.lotId);
  return {
    effects: await describeRegistration(chain, lot),
    warnings: [
      ...[...differences.values()].map((text) => renewalText(text, holder)),
      uncheckedText(lot.lotId, unchecked),
      ...(hasInvoices ? [] : [NO_INVOICES]),
    ],
    registration: { ...lot, differing: [...differences.keys()], unchecked },
  };
}

/** The attestation that a call makes, if any. `attest` gives all levels up to the named one, and `renew` only that one. */
export function decodeAttesting({ deployment }: Pick<RegistryChain, "deployment">, call: Call): Attesting | undefined {
  if (call.to.toLowerCase() !== deployment.addresses.registry.toLowerCase()) return undefined;
  const { name = "", args = [] } = INTERFACES.registry.parseTransaction({ data: call.data }) ?? {};
  if (!["attest", "attestSeen", "renew", "renewSeen"].includes(name)) return undefined;
  const [lotId, level] = [args[0] as bigint, Number(args[1])];
  const firstLevel = name.startsWith("renew") ? level : INVENTORY_LEVEL;
  return { lotId, levels: Array.from({ length: level - firstLevel + 1 }, (_, index) => firstLevel + index) };
}

/**
 * Whether a lot is under a lien and has these levels already, expired or not. An operator can pledge a lot to itself, so
 * the lien alone excuses nothing. A swap voids the levels, so it does not excuse a list that was shortened later either.
 */
async function isPledgedRenewal({ contracts: { registry } }: RegistryChain, { lotId, levels }: Attesting) {
  if ((await registry.lienHolder(lotId)) === ZeroAddress) return false;
  const attested = await Promise.all([INVENTORY_LEVEL, ...levels].map((level) => registry.attestations(lotId, level)));
  return attested.every(({ expiresAt }) => expiresAt !== 0n);
}

async function isInFacility({ contracts: { registry, facilities } }: RegistryChain, lotId: bigint) {
  return await facilities.isFacility(await registry.lienHolder(lotId));
}

function renewalText(difference: Text, holder: string): Text {
  return {
    en: `DIFFERENCE: ${difference.en} Its evidence can be renewed only because it is pledged to ${holder}. Tell that lender.`,
    ja: `相違：${difference.ja}${holder}に担保提供されているため、証明の更新に限り可能です。この貸し手に相違を知らせてください。`,
  };
}

function uncheckedText(lotId: bigint, fields: readonly StatedField[]): Text {
  const names = bothLanguages((to) => new Intl.ListFormat(to).format(fields.map((field) => FIELDS[field][to])));
  return {
    en: `Not checked for lot ${lotId}: ${names.en}. They are the operator's word, so judge them yourself.`,
    ja: `ロット${lotId}の未確認事項：${names.ja}。これらはGPU事業者の申告のため、ご自身で判断してください。`,
  };
}
