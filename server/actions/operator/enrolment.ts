import { id } from "ethers";

import { bytesOf, type Hex } from "../../protocol/bytes.ts";
import { GPU_CATALOGUE } from "../../protocol/hardware/gpuModels.ts";
import { listHostedGpus, type HostedGpu } from "../../protocol/hardware/keptRows.ts";
import { gpusText, isOtherModel } from "../../protocol/hardware/modelNames.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { demandNewBusiness } from "../../protocol/released.ts";
import type { DeviceList, ListedModel } from "../../protocol/telemetry/deviceList.ts";
import {
  lotArguments,
  missingPlaces,
  nodeIdsOf,
  pointsOf,
  type KnownNode,
  type LotTerms,
} from "../../protocol/telemetry/enrolment.ts";
import { stepOf, type ActionContext, type CallStep, type Plan } from "../action.ts";
import { time } from "../figures.ts";
import { finalEffect } from "./amounts.ts";
import { modelNames } from "./events.ts";
import { demandCommissioned, LOT, ownLot } from "./lots.ts";
import { previewRepair } from "./repairs.ts";

// Registers the devices of a list. Hosts and lots that are registered already are not registered again.

/** The purpose of a list: to register a new lot, or to replace the devices of an existing one. */
export type Goal =
  | { readonly kind: "register"; readonly terms: LotTerms }
  /** `before` is the lot's registered list, if it was found. */
  | { readonly kind: "swap"; readonly lotId: bigint; readonly before?: readonly HostedGpu[] | undefined };

export interface Enrolling {
  readonly goal: Goal;
  readonly list: DeviceList;
  readonly hostsPerTransaction: number;
  /** The operator's nodes at all its sites. */
  readonly nodes: ReadonlyMap<Hex, KnownNode>;
  /** The live lot that has the list's devices already. */
  readonly lotId: bigint | undefined;
  /** The caller registers the site before these steps, and shows it. */
  readonly isSiteNew?: boolean;
}

/** A step for each group of hosts, then one for the lot unless it is registered. The caller publishes the identities. */
export interface EnrolmentPlan extends Plan {
  readonly steps: readonly CallStep[];
  /** For each of the first steps, the places of its hosts in the list. */
  readonly portions: readonly (readonly number[])[];
  /** The hosts' node ids; 0 for a host that is not registered yet. */
  readonly nodeIds: bigint[];
  readonly missingCount: number;
  readonly lotId: bigint | undefined;
}

const SHOWN_MODELS = 5;
const COMPARED_MODELS = 20;

const WORDS = {
  gpus: { en: "GPUs", ja: "GPU" },
  site: { en: "Site", ja: "拠点" },
  cost: { en: "Acquisition cost of the lot", ja: "ロットの取得原価" },
  commissioned: { en: "In service since", ja: "供用開始日" },
  newHosts: { en: "Hosts to register", ja: "新規登録するホスト" },
  knownHosts: { en: "Hosts already registered", ja: "登録済みのホスト" },
  transactions: { en: "Transactions", ja: "トランザクション数" },
  lotNew: { en: "new", ja: "新規" },
  register: { en: "Register the lot", ja: "ロットを登録" },
  swap: { en: "Replace the lot's GPUs", ja: "ロットのGPUを入れ替える" },
};

/** Refuses what the registry would refuse later, such as a host whose key was revoked. */
export async function planEnrolment(context: ActionContext, enrolling: Enrolling): Promise<EnrolmentPlan> {
  const { goal, list, lotId, isSiteNew = false } = enrolling;
  if (goal.kind === "register" && lotId === undefined) demandNewBusiness(context.deployment);
  const { registry } = context.contracts;
  const siteId =
    goal.kind === "swap"
      ? await swappedSite(context, goal.lotId, list)
      : await checkedSite(context, goal.terms, lotId, isSiteNew);
  const { modelId } = goal.kind === "swap" ? await registry.lot(goal.lotId) : goal.terms;
  const [model, { country, gridZone }] = await Promise.all([registry.models(modelId), registry.sites(siteId)]);
  // A lot that is registered must still be able to publish its identities.
  if (lotId === undefined) demandModel(list, model.name);
  const nodeIds = nodeIdsOf(list, enrolling.nodes);
  const portions = missingPlaces(nodeIds, enrolling.hostsPerTransaction);
  const hostSteps = portions.map((places): CallStep => {
    const [from, to] = [places[0]! + 1, places.at(-1)! + 1];
    return {
      label:
        from === to
          ? { en: `Register host ${from}`, ja: `ホスト${from}を登録` }
          : { en: `Register hosts ${from} to ${to}`, ja: `ホスト${from}〜${to}を登録` },
      to: context.deployment.addresses.registry,
      // Encoded when it is sent, because a list can have a million devices.
      get data() {
        return registry.interface.encodeFunctionData("registerNodes", [siteId, pointsOf(list, places)]);
      },
    };
  });
  const lotStep = () =>
    goal.kind === "swap"
      ? stepOf(WORDS.swap, registry.swapDevices.populateTransaction(goal.lotId, list.identityRoot))
      : stepOf(WORDS.register, registry.registerLot.populateTransaction(...lotArguments(goal.terms, list)));
  const lotSteps = lotId === undefined ? [await lotStep()] : [];
  const steps = [...hostSteps, ...lotSteps];
  const missingCount = portions.reduce((sum, places) => sum + places.length, 0);
  const known = {
    en: `lot ${lotId} already has these GPUs`,
    ja: `これらのGPUは既にロット${lotId}にあります`,
  };
  const terms =
    goal.kind === "swap"
      ? []
      : [
          finalEffect(WORDS.cost, goal.terms.costAssets, context.asset),
          { label: WORDS.commissioned, after: time(goal.terms.commissionedAt) },
        ];
  const repair =
    goal.kind === "swap" && lotId === undefined
      ? await previewRepair(context, goal.lotId, goal.before, listHostedGpus(list))
      : undefined;
  return {
    steps,
    ...(repair !== undefined && { warnings: repair.warnings }),
    trials: [...hostSteps.slice(0, 1), ...lotSteps],
    effects: [
      { label: WORDS.gpus, after: gpusText(list.names.length, model.name) },
      ...(isSiteNew
        ? []
        : [{ label: WORDS.site, after: [siteId, ...[country, gridZone].flatMap(nameIn)].join(" · ") }]),
      ...terms,
      ...(repair?.effects ?? []),
      { label: WORDS.newHosts, after: String(missingCount) },
      { rank: "folded", label: WORDS.knownHosts, after: String(list.hosts.length - missingCount) },
      { label: LOT, after: lotId !== undefined ? known : goal.kind === "swap" ? String(goal.lotId) : WORDS.lotNew },
      { label: WORDS.transactions, after: String(steps.length + (isSiteNew ? 1 : 0)) },
    ],
    portions,
    nodeIds,
    missingCount,
    lotId,
  };
}

/** The text in a field of the registry, unless it holds other bytes. */
function nameIn(field: string): string[] {
  const text = new TextDecoder().decode(bytesOf(field)).replaceAll("\0", "");
  return /^[^\p{C}\uFFFD]+$/u.test(text) ? [text] : [];
}

/** Refuses a list that names another model than the lot's. A lot of "H100" may have either form, but not both. */
function demandModel({ models = [] }: DeviceList, lotModel: string): void {
  const others = models.filter(({ name }) => isOtherModel(name, lotModel));
  const first = models.slice(0, COMPARED_MODELS);
  const mixed = first.filter((one) => first.some(({ name }) => isOtherModel(name, one.name)));
  const wrong = (others.length > 0 ? others : mixed).slice(0, SHOWN_MODELS);
  const listed = (placeOf: (line: number) => string) => {
    const textOf = ({ name, count, line, file }: ListedModel) =>
      `${gpusText(count, name)} (${file === undefined ? "" : `${file}, `}${placeOf(line)})`;
    return wrong.map(textOf).join(", ");
  };
  const [found, foundJa] = [listed((line) => `first in line ${line}`), listed((line) => `最初は${line}行目`)];
  demand(wrong.length === 0, "Enrol_OtherModel", {
    en: `A lot holds GPUs of one model, here ${lotModel}, but the list has ${found}. Register each model as a lot of its own, under its own name.`,
    ja: `ロットのGPUは1つのモデル（${lotModel}）に限られますが、一覧には${foundJa}があります。モデルごとに、その名前で別のロットとして登録してください。`,
  });
}

async function checkedSite(
  context: ActionContext,
  terms: LotTerms,
  lotId: bigint | undefined,
  isSiteNew: boolean,
): Promise<bigint> {
  const { contracts, account: caller } = context;
  const { siteId, modelId, costAssets, commissionedAt } = terms;
  await demandCommissioned(context, commissionedAt);
  const [{ operator }, model] = await Promise.all([
    contracts.registry.sites(siteId),
    contracts.registry.models(modelId),
  ]);
  demand(isSiteNew || operator.toLowerCase() === caller.toLowerCase(), "Registry_NotOperator", {
    en: `${caller} is not the operator of site ${siteId}. Name a site of this account, or register one (rackbond operator site).`,
    ja: `${caller}は拠点${siteId}のGPU事業者ではありません。このアカウントの拠点を選ぶか、拠点を登録してください。`,
  });
  if (model.tdpW === 0n) {
    const names = (await modelNames(context)).map((name) => JSON.stringify(name)).join(", ");
    demand(names !== "", "Registry_UnknownModel", {
      en: "The deployment has no GPU model yet. Its risk manager adds one: with rackbond facility, or with rackbond govern call registry.addModel NAME WATTS.",
      ja: "このデプロイメントにはGPUモデルがまだありません。リスク担当が rackbond facility または rackbond govern call registry.addModel で追加します。",
    });
    const entry = GPU_CATALOGUE.find(({ name }) => id(name) === modelId);
    const adding = entry && `rackbond govern call registry.addModel "${entry.name}" ${entry.tdpW}`;
    throw new Refusal("Registry_UnknownModel", {
      en: `The model must be one of ${names}.${adding ? ` The risk manager can add yours with: ${adding}` : ""}`,
      ja: `モデルは${names}のいずれかです。${adding ? `リスク担当は次のコマンドで追加できます：${adding}` : ""}`,
    });
  }
  demand(costAssets > 0n, "Registry_BadLot", {
    en: "The cost must be above zero.",
    ja: "取得原価は0より大きくしてください。",
  });
  const lot = lotId === undefined ? terms : await contracts.registry.lot(lotId);
  demand(lot.modelId === modelId, "Enrol_OtherTerms", {
    en: `Lot ${lotId} has these GPUs already, as another model. Name that model, or retire the lot first.`,
    ja: `これらのGPUは、別のモデルとして既にロット${lotId}にあります。そのモデルを選ぶか、先にロットを廃止してください。`,
  });
  demand(lot.costAssets === costAssets && lot.commissionedAt === commissionedAt, "Enrol_OtherTerms", {
    en: `Lot ${lotId} has these GPUs already, with another cost or day. Correct that lot (rackbond operator correct --lot ${lotId}).`,
    ja: `これらのGPUは、別の取得原価または供用開始日で既にロット${lotId}にあります。そのロットを訂正してください。`,
  });
  return siteId;
}

async function swappedSite(context: ActionContext, lotId: bigint, { names }: DeviceList): Promise<bigint> {
  const { siteId, gpuCount } = await ownLot(context, lotId);
  demand(!(await context.contracts.registry.isRetired(lotId)), "Registry_Retired", { lotId });
  demand(gpuCount === BigInt(names.length), "Enrol_OtherCount", { lotId, deviceCount: names.length, gpuCount });
  return siteId;
}
