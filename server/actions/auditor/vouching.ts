import type { SeenBoard } from "../../audit/inventory.ts";
import { countListedGpus, isFutureDay, isWrongCount } from "../../audit/statedLot.ts";
import { isSameModel } from "../../protocol/hardware/gpuModels.ts";
import { isOtherModel } from "../../protocol/hardware/modelNames.ts";
import { demand } from "../../protocol/refusal.ts";
import { isUeid, isUuid } from "../../protocol/telemetry/boardNames.ts";
import type { NamedDevice } from "../../protocol/telemetry/identityTree.ts";
import { chainTimeAt, type Effect } from "../action.ts";
import { isFacilityRenewal, isInFacility } from "../duplicates/taken.ts";
import type { Text } from "../figures.ts";
import { bothLanguages } from "../operator/amounts.ts";
import { futureDayText, wrongCountText } from "./contradictions.ts";
import { describeRegistration, readRegistration, type Registration, type RegistryChain } from "./registration.ts";

// What an attestation vouches for, whichever command or page sends it. Each field of the registration is shown. One
// that the evidence contradicts is refused, and one that the evidence does not cover is named as unchecked.

/** The stated fields that evidence may cover. The others identify the lot, and are only shown. */
const FIELDS = {
  identityRoot: { en: "that the GPUs exist", ja: "GPUの実在" },
  // With one name, the same GPU is not found in a lot that registered it by the other.
  gpuNames: { en: "both the serial and the UUID of each GPU", ja: "各GPUのシリアル番号とUUIDの両方" },
  gpuCount: { en: "the number of GPUs", ja: "GPU数" },
  modelName: { en: "the exact model", ja: "正確なモデル" },
  costAssets: { en: "the cost", ja: "取得原価" },
  commissionedAt: { en: "the age", ja: "経過年数" },
  operator: { en: "who owns the GPUs", ja: "GPUの所有者" },
  siteId: { en: "the site", ja: "サイト" },
  country: { en: "its country", ja: "国" },
  gridZone: { en: "its grid zone", ja: "系統区域" },
} satisfies Partial<Record<keyof Registration | "gpuNames", Text>>;

type StatedField = keyof typeof FIELDS;

const SENT_LATER = {
  en: "These GPUs were compared only with lots that are attested now. Have this attestation executed before you prepare another one, or the same GPUs could be attested in two lots.",
  ja: "これらのGPUは、現時点で証明済みのロットとのみ比較しています。同じGPUが2つのロットで証明されないよう、この証明を実行してから次の証明を準備してください。",
};

/** What a command has in hand for an attestation. */
export interface Evidence {
  /** The lot's list, which the caller has verified against the identity root. */
  readonly boards?: readonly NamedDevice[] | undefined;
  /** The caller has matched each GPU of that list with the auditor's own list, or with the vendor's evidence. */
  readonly hasEachGpu?: boolean;
  /** The auditor's own list. */
  readonly rows?: readonly SeenBoard[];
  /** The caller has compared the cost with invoices. */
  readonly hasInvoices?: boolean;
  /** The attestation is saved for a multisig or a custodian, so nothing compares it again when it is sent. */
  readonly isSentLater?: boolean;
}

export interface Vouching {
  readonly effects: Effect[];
  /** The differences first, and then what is unchecked. */
  readonly warnings: Text[];
  /** For programs. `differing` is empty, except for a facility's lot. */
  readonly registration: Registration & { readonly differing: StatedField[]; readonly unchecked: StatedField[] };
}

/**
 * Compares a lot's registration with the evidence, and refuses a contradiction.
 *
 * A facility cannot release a lot to have it registered anew, and without evidence its investors would lose the lot's
 * value. So there a wrong day or count is a warning.
 */
export async function compareRegistration(
  chain: RegistryChain,
  lotId: bigint,
  { boards, hasEachGpu = false, rows = [], hasInvoices = false, isSentLater = false }: Evidence,
): Promise<Vouching> {
  const lot = await readRegistration(chain, lotId);
  const models = [...new Set(rows.map(({ model }) => model))];
  const otherModel = models.find((model) => model !== undefined && isOtherModel(model, lot.modelName));
  demand(otherModel === undefined, "Inventory_OtherModel", {
    en: `Lot ${lotId} is registered as ${lot.modelName}, but your list says ${otherModel!}. Nothing was attested. Correct your list, or ask the operator to register the lot anew.`,
    ja: `ロット${lotId}は${lot.modelName}として登録されていますが、棚卸表では${otherModel!}です。証明は行われていません。棚卸表を修正するか、ロットを登録し直すようGPU事業者に依頼してください。`,
  });

  const differences = new Map<StatedField, Text>();
  const listedCount = boards && countListedGpus(boards);
  if (isWrongCount(lot.gpuCount, listedCount)) {
    const wrongCount = wrongCountText(lot, listedCount);
    demand(await isFacilityRenewal(chain, lotId), "Inventory_WrongCount", {
      en: `${wrongCount.en} Nothing was attested. Ask the operator to swap in a list of that length, or to register the lot anew once it is free of any lien.`,
      ja: `${wrongCount.ja}証明は行われていません。同じ数の一覧に差し替えるか、担保権の解除後にロットを登録し直すようGPU事業者に依頼してください。`,
    });
    differences.set("gpuCount", wrongCount);
  }
  if (isFutureDay(lot.commissionedAt, await chainTimeAt(chain))) {
    const futureDay = futureDayText(lot);
    // No swap can correct the day, so this also passes after a repair.
    demand(await isInFacility(chain, lotId), "Inventory_NotInService", {
      en: `${futureDay.en} Nothing was attested. Ask the operator to correct that day, which it can while the lot is free of any lien.`,
      ja: `${futureDay.ja}証明は行われていません。稼働開始日の修正をGPU事業者に依頼してください。修正できるのは担保権がない間だけです。`,
    });
    differences.set("commissionedAt", futureDay);
  }

  const isChecked: Partial<Record<StatedField, boolean>> = {
    identityRoot: hasEachGpu,
    gpuNames: rows.length > 0 && rows.every(({ names }) => hasBothNames(names)),
    gpuCount: boards !== undefined,
    modelName: rows.length > 0 && models.every((model) => model !== undefined && isSameModel(model, lot.modelName)),
    costAssets: hasInvoices,
  };
  const fields = Object.keys(FIELDS) as StatedField[];
  const unchecked = fields.filter((field) => isChecked[field] !== true && !differences.has(field));
  const holder = await chain.contracts.registry.lienHolder(lotId);
  return {
    effects: await describeRegistration(chain, lot),
    warnings: [
      ...[...differences.values()].map((text) => renewalText(text, holder)),
      uncheckedText(lotId, unchecked),
      ...(isSentLater ? [SENT_LATER] : []),
    ],
    registration: { ...lot, differing: [...differences.keys()], unchecked },
  };
}

/** Whether a GPU's names include its UUID and its serial. */
export function hasBothNames(names: readonly string[]): boolean {
  return names.some(isUuid) && names.some((name) => !isUuid(name) && !isUeid(name));
}

function renewalText(difference: Text, holder: string): Text {
  return {
    en: `DIFFERENCE: ${difference.en} It can be attested only because it is pledged to the facility ${holder}. Tell that facility's investors.`,
    ja: `相違：${difference.ja}案件${holder}に担保提供されているため、例外として証明できます。案件の投資家に相違を知らせてください。`,
  };
}

function uncheckedText(lotId: bigint, fields: readonly StatedField[]): Text {
  const names = bothLanguages((to) => new Intl.ListFormat(to).format(fields.map((field) => FIELDS[field][to])));
  return {
    en: `Not checked for lot ${lotId}: ${names.en}. They are the operator's word, so judge them yourself.`,
    ja: `ロット${lotId}の未確認事項：${names.ja}。これらはGPU事業者の申告のため、ご自身で判断してください。`,
  };
}
