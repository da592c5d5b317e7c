import { ZeroAddress } from "ethers";

import { byPart, MACHINE_PARTS, machineIn, withMachine, type Machine } from "../../protocol/compute/machine.ts";
import { addressOf, bastionIn } from "../../protocol/compute/ssh.ts";
import { sshKeyIn } from "../../protocol/compute/sshKey.ts";
import { demand } from "../../protocol/refusal.ts";
import { badValue } from "../../wording/typed.ts";
import { addressTexts } from "../../wording/typedAddress.ts";
import { defineAction, type Effect, type Field, type Input, type Plan } from "../action.ts";
import { addressField, addressIn, optional, textField } from "../fields.ts";
import { countField } from "../quantities.ts";
import { bookOf, handOverOf, headOf, seriesOf } from "./book.ts";
import { ALLOCATION, gpusField, SERIES } from "./fields.ts";
import { MACHINE_FIELDS, machineEffects } from "./machine.ts";
import { LABELS, marketPlan } from "./plan.ts";

// The seller of a hosted series names its bastion and its buyers, pauses its sales, marks devices and waives fees.

export const HOST_GPU_COUNT = 8n;
const BUYERS = { en: "Only these buyers", ja: "購入できるアカウント" };

/** The text of a public key, which the command line reads from a file. No refusal repeats the text. */
export const HOST_KEY: Field<string> = {
  kind: "file",
  label: { en: "Bastion's host key", ja: "踏み台サーバーのホスト鍵" },
  about: "public SSH host key of the bastion",
  read(text) {
    const key = sshKeyIn(text);
    demand(key !== undefined, "Config_NoHostKey", {
      en: "This is not a public SSH host key. Use a file such as ssh_host_ed25519_key.pub.",
      ja: "SSHのホスト公開鍵ではありません。ssh_host_ed25519_key.pubなどの内容を使用してください。",
    });
    return key;
  },
};

const BASTION_FIELDS = {
  bastion: textField(
    { en: "Bastion", ja: "踏み台サーバー" },
    "where buyers reach your hosts: [USER@]HOST[:PORT]",
    "address",
  ),
  hostKey: HOST_KEY,
  daemon: addressField({ en: "Provider's account", ja: "プロバイダーのアカウント" }, 'account of "rackbond provider"'),
  ...MACHINE_FIELDS,
};

function accountsField(label: Field["label"], about: string): Field<string[]> {
  const read = (text: string) => [...new Set(addressTexts(text).map(addressIn))];
  return { kind: "addresses", label, about, read };
}

/** The fields that make an offer a hosted one. */
export const HOSTING = {
  bastion: optional(BASTION_FIELDS.bastion),
  hostKey: optional(HOST_KEY),
  daemon: optional(BASTION_FIELDS.daemon),
  gpusPerHost: optional(
    countField(
      { en: "GPUs per host", ja: "ホストあたりのGPU数" },
      `GPUs of one host; default: ${HOST_GPU_COUNT}`,
      1,
      255,
    ),
  ),
  buyers: optional(accountsField(BUYERS, "the only accounts that may buy, with commas between them")),
  ...MACHINE_FIELDS,
};

/** A part of the machine that is left out stays as it was `before`. An empty one is no longer stated. */
function bastionOf({ bastion, hostKey, daemon, ...stated }: Input<typeof BASTION_FIELDS>, before?: Machine) {
  const machine = byPart((part) => (stated[part] === "" ? null : (stated[part] ?? before?.[part] ?? null)));
  const login = bastionIn(bastion, hostKey);
  if (login !== undefined)
    return { endpoint: `${login.user}@${addressOf(login)}`, hostKey: withMachine(login.hostKey, machine), daemon };
  const example = "bastion.example.com:2222";
  throw badValue(bastion, `Write the bastion like ${example}.`, `${example}の形で入力してください。`);
}

/** The last argument of `issueHosted`; undefined for an offer without a bastion. */
export function hostingOf(input: Input<typeof HOSTING>) {
  const { bastion, hostKey, daemon, gpusPerHost, buyers } = input;
  const stated = MACHINE_PARTS.find((part) => input[part] !== undefined);
  if ((bastion ?? hostKey ?? daemon ?? gpusPerHost ?? buyers ?? stated) === undefined) return undefined;
  demand(bastion !== undefined && hostKey !== undefined, "Config_NoBastion", {
    en: "A hosted series needs both --bastion and --host-key.",
    ja: "ホストを提供するシリーズには、踏み台サーバーとそのホスト鍵が必要です。",
  });
  return {
    hostGpuCount: gpusPerHost ?? HOST_GPU_COUNT,
    hasBuyerList: buyers !== undefined,
    bastion: bastionOf({ ...input, bastion, hostKey, daemon: daemon ?? ZeroAddress }),
    buyers: buyers ?? [],
  };
}

function bastionEffects({ endpoint, hostKey, daemon }: ReturnType<typeof bastionOf>): Effect[] {
  const nobody = { en: "none: nobody pauses sales if a host fails", ja: "なし（ホストの障害時も販売は止まりません）" };
  return [
    { label: BASTION_FIELDS.bastion.label, after: endpoint },
    { label: HOST_KEY.label, after: `…${sshKeyIn(hostKey)!.slice(-12)}` },
    { label: BASTION_FIELDS.daemon.label, after: daemon === ZeroAddress ? nobody : daemon },
    ...machineEffects(machineIn(hostKey)),
  ];
}

export function hostingEffects(hosting: NonNullable<ReturnType<typeof hostingOf>>): Effect[] {
  return [
    { label: HOSTING.gpusPerHost.label, after: String(hosting.hostGpuCount) },
    ...bastionEffects(hosting.bastion),
    ...(hosting.hasBuyerList ? [{ label: BUYERS, after: hosting.buyers.join(", ") }] : []),
  ];
}

export const BASTION = defineAction({
  group: "compute",
  name: "bastion",
  title: { en: "Set the bastion", ja: "踏み台サーバーを設定" },
  about: "change the bastion of your hosted series, or what you state about its hosts",
  fields: { series: SERIES, ...BASTION_FIELDS },
  async plan(context, { series, ...input }): Promise<Plan> {
    const { hosting } = seriesOf(await bookOf(context), series.seriesId);
    const bastion = bastionOf(input, hosting && machineIn(hosting.bastion.hostKey));
    return await marketPlan(context, BASTION.title, {
      calls: [await (await handOverOf(context)).setBastion.populateTransaction(series.seriesId, bastion)],
      effects: bastionEffects(bastion),
      preview: { ...headOf(series), ...bastion, hostKey: input.hostKey, machine: machineIn(bastion.hostKey) },
    });
  },
});

export const LIST_BUYERS = defineAction({
  group: "compute",
  name: "buyers",
  title: { en: "Change the list of buyers", ja: "利用者リストを変更" },
  about: "change who may buy a series that has a list of buyers",
  fields: {
    series: SERIES,
    add: optional(accountsField({ en: "Add", ja: "追加" }, "accounts to add, with commas between them")),
    remove: optional(accountsField({ en: "Remove", ja: "削除" }, "accounts to remove; they keep what they hold")),
  },
  async plan(context, { series, add, remove }): Promise<Plan> {
    demand((add === undefined) !== (remove === undefined), "Config_NoBuyers", {
      en: "Say what to do with either --add or --remove.",
      ja: "追加と削除のどちらか一方を入力してください。",
    });
    const [buyers, isListed] = [add ?? remove!, add !== undefined];
    return await marketPlan(context, LIST_BUYERS.title, {
      calls: [await (await handOverOf(context)).setBuyers.populateTransaction(series.seriesId, buyers, isListed)],
      effects: [{ label: LIST_BUYERS.fields[isListed ? "add" : "remove"].label, after: buyers.join(", ") }],
      preview: { ...headOf(series), buyers, isListed },
    });
  },
});

function salesAction(name: "pause" | "resume", title: Field["label"], about: string) {
  const isPaused = name === "pause";
  const after = isPaused ? { en: "paused", ja: "停止中" } : { en: "open", ja: "販売中" };
  return defineAction({
    group: "compute",
    name,
    title,
    about,
    fields: { series: SERIES },
    isRepeatable: true,
    plan: async (context, { series }): Promise<Plan> =>
      await marketPlan(context, title, {
        calls: [await (await handOverOf(context))[name].populateTransaction(series.seriesId)],
        effects: [{ label: { en: "Sales", ja: "販売" }, after }],
        preview: { ...headOf(series), isPaused },
      }),
  });
}

export const PAUSE = salesAction(
  "pause",
  { en: "Pause sales", ja: "販売を一時停止" },
  "sell no more hours of your series; sold ones stay",
);
export const RESUME = salesAction(
  "resume",
  { en: "Resume sales", ja: "販売を再開" },
  "sell the hours of a paused series again",
);

const MARK_FIELDS = {
  series: SERIES,
  firstDevice: countField(
    { en: "First GPU", ja: "最初のGPU" },
    "index of the first GPU in the lot",
    0,
    2 ** 32 - 1,
    "index",
  ),
  gpus: gpusField("number of GPUs; whole hosts in a hosted series"),
};

const STILL_PROMISED = {
  en: "Hours that are sold or bid for stay promised, and get marked GPUs when no others are free.",
  ja: "販売済みまたは入札済みの時間は引き続き有効で、ほかに空きがなければ使用停止中のGPUが割り当てられます。",
};

function markAction(name: "mark" | "unmark", title: Field["label"], about: string) {
  const isOutOfService = name === "mark";
  return defineAction({
    group: "compute",
    name,
    title,
    about,
    fields: MARK_FIELDS,
    isRepeatable: true,
    async plan(context, { series, firstDevice, gpus }): Promise<Plan> {
      const market = await handOverOf(context);
      return await marketPlan(context, title, {
        calls: [await market.markDevices.populateTransaction(series.seriesId, firstDevice, gpus, isOutOfService)],
        effects: [
          { label: MARK_FIELDS.firstDevice.label, after: String(firstDevice) },
          { label: LABELS.gpus, after: String(gpus) },
        ],
        warnings: isOutOfService ? [STILL_PROMISED] : [],
        preview: { ...headOf(series), firstDevice, gpuCount: gpus, isOutOfService },
      });
    },
  });
}

const MARK = markAction(
  "mark",
  { en: "Mark as out of service", ja: "GPUを使用停止にする" },
  "mark GPUs of your series as out of service, so that they are not sold",
);
const UNMARK = markAction(
  "unmark",
  { en: "Put back in service", ja: "GPUの使用を再開" },
  "put marked GPUs of your series back in service",
);

export const WAIVE = defineAction({
  group: "compute",
  name: "waive",
  title: { en: "Waive the fee", ja: "停止手数料を免除" },
  about: "let the buyer of an allocation stop it without a fee; this cannot be undone",
  fields: { allocation: ALLOCATION },
  isRepeatable: true,
  plan: async (context, { allocation: allocationId }): Promise<Plan> =>
    await marketPlan(context, WAIVE.title, {
      calls: [await (await handOverOf(context)).waive.populateTransaction(allocationId)],
      effects: [{ label: LABELS.allocation, after: String(allocationId) }],
      warnings: [
        {
          en: "Its buyer can then stop it at any time, and gets back the whole price of the hours that have not begun. On a pledged lot, an auction's buyer can do so only once it has GPUs.",
          ja: "GPU利用者はいつでも停止でき、未開始の時間の代金が全額返金されます。担保に入っているロットのオークション分では、GPUの指定後に限ります。",
        },
      ],
      preview: { allocationId },
    }),
});

export const HOSTING_ACTIONS = [BASTION, LIST_BUYERS, PAUSE, RESUME, MARK, UNMARK, WAIVE];
