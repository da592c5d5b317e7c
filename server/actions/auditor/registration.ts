import { getBytes } from "ethers";

import { countryText } from "../../protocol/bytes.ts";
import { printable } from "../../protocol/printable.ts";
import { countryName } from "../../wording/countries.ts";
import type { ActionContext, Effect } from "../action.ts";
import { time, type Text } from "../figures.ts";
import { bothLanguages, exact } from "../operator/amounts.ts";
import { folded } from "../ranks.ts";
import { unitOf } from "../stablecoin/wallet.ts";

// All that an operator has stated of a lot and its site. An auditor sees it before every attestation.

export type RegistryChain = Pick<ActionContext, "deployment" | "provider" | "contracts">;

const WORDS = {
  lot: { en: "Lot", ja: "ロット" },
  operator: { en: "Operator", ja: "GPU事業者" },
  gpuCount: { en: "Registered GPUs", ja: "登録されたGPU数" },
  model: { en: "Model", ja: "モデル" },
  cost: { en: "Registered cost", ja: "登録された取得原価" },
  commissioned: { en: "In service since", ja: "稼働開始日" },
  site: { en: "Site", ja: "サイト" },
  siteOperator: { en: "Operator of the site", ja: "拠点のGPU事業者" },
  country: { en: "Country", ja: "国" },
  gridZone: { en: "Grid zone", ja: "系統区域" },
  root: { en: "Identity root", ja: "識別子ルート" },
} satisfies Record<string, Text>;

export interface Registration {
  readonly lotId: bigint;
  readonly operator: string;
  readonly gpuCount: bigint;
  readonly modelId: string;
  readonly modelName: string;
  readonly costAssets: bigint;
  readonly commissionedAt: bigint;
  readonly identityRoot: string;
  readonly siteId: bigint;
  /** It differs from the lot's operator after a sale, until the buyer moves the lot. */
  readonly siteOperator: string;
  readonly country: string;
  readonly gridZone: string;
}

export async function readRegistration({ contracts }: RegistryChain, lotId: bigint): Promise<Registration> {
  const { registry } = contracts;
  const { operator, gpuCount, modelId, costAssets, commissionedAt, identityRoot, siteId } = await registry.lot(lotId);
  const [model, site] = await Promise.all([registry.models(modelId), registry.sites(siteId)]);
  return {
    lotId,
    operator,
    gpuCount,
    modelId,
    modelName: printable(model.name),
    costAssets,
    commissionedAt,
    identityRoot,
    siteId,
    siteOperator: site.operator,
    country: countryText(site.country),
    gridZone: showGridZone(site.gridZone),
  };
}

/** One row for each field of a registration. */
export async function describeRegistration(chain: RegistryChain, lot: Registration): Promise<Effect[]> {
  const asset = await unitOf(chain, chain.deployment.addresses.asset);
  return [
    { label: WORDS.lot, after: String(lot.lotId) },
    { label: WORDS.operator, after: lot.operator },
    { label: WORDS.gpuCount, after: lot.gpuCount.toLocaleString("en-US") },
    { label: WORDS.model, after: lot.modelName },
    { label: WORDS.cost, after: exact(lot.costAssets, asset) },
    { label: WORDS.commissioned, after: time(lot.commissionedAt) },
    { label: WORDS.site, after: String(lot.siteId) },
    ...(lot.siteOperator === lot.operator ? [] : [{ label: WORDS.siteOperator, after: lot.siteOperator }]),
    { label: WORDS.country, after: bothLanguages((to) => `${countryName(lot.country, to)} (${lot.country})`) },
    { label: WORDS.gridZone, after: lot.gridZone },
    ...folded({ label: WORDS.root, after: lot.identityRoot }),
  ];
}

/** A grid zone is any 32 bytes. Those that are no plain text are shown in hexadecimal. */
function showGridZone(field: string): string {
  const text = new TextDecoder().decode(getBytes(field)).replace(/\0+$/, "");
  return text.trim() !== "" && text === printable(text) && !text.includes("\uFFFD") ? text : field;
}
