import { inBoth } from "../../../language.tsx";

/** Texts about changing a lot that is registered. */
export const correctionWords = inBoth({
  en: {
    title: (id: string) => `Change lot ${id}`,
    // replace
    replaceTitle: "Replace a GPU",
    replaceLead:
      "Take the old GPU out first. The new one takes its place in the same host, and the other GPUs keep reporting.",
    old: "Old GPU (UUID or serial)",
    uuid: "UUID of the new GPU",
    serial: "Serial of the new GPU",
    replace: "Replace the GPU",
    noIdentities:
      "This server does not have the lot's identities. If a replacement was interrupted, enter the same GPUs again. Otherwise send them with: rackbond operator publish",
    // correct
    correctTitle: "Correct the cost or the day",
    correctLead:
      "The registry never changes a lot. So the lot is retired, and registered again with the same hosts and GPUs under a new id.",
    againLead: "This lot is retired. Its hosts and GPUs can be registered again under a new id.",
    cost: "Right cost of the lot",
    day: "Right first day of service",
    badDay: "Enter a day that is not in the future",
    correct: "Correct the lot",
    again: "Register again",
    pledged: "A lender has advanced money on the cost of this lot, so it cannot be corrected or retired.",
    leased: "The lot is leased, so it cannot be corrected or retired until its lease is over.",
    // retire and unbond
    retire: "Retire the lot",
    unbond: "Take the performance deposit back",
  },
  ja: {
    title: (id: string) => `ロット${id}の変更`,
    replaceTitle: "GPUの交換",
    replaceLead:
      "先に古いGPUを取り外してください。新しいGPUが、同じホストで古いGPUの位置を引き継ぎます。他のGPUは報告を続けます。",
    old: "古いGPU（UUIDまたはシリアル番号）",
    uuid: "新しいGPUのUUID",
    serial: "新しいGPUのシリアル番号",
    replace: "GPUを交換",
    noIdentities:
      "このサーバーにはロットの識別子がありません。交換が中断された場合は、同じGPUをもう一度入力してください。それ以外の場合は rackbond operator publish で送信してください。",
    correctTitle: "取得原価・供用開始日の訂正",
    correctLead:
      "レジストリはロットを変更しません。そのためロットを除却し、同じホストとGPUを新しいIDで登録し直します。",
    againLead: "このロットは除却済みです。ホストとGPUは新しいIDで登録し直せます。",
    cost: "正しい取得原価",
    day: "正しい供用開始日",
    badDay: "今日以前の日付を入力してください",
    correct: "ロットを訂正",
    again: "登録し直す",
    pledged: "貸し手がこのロットの取得原価に基づいて資金を出しているため、訂正も除却もできません。",
    leased: "リース中のため、リースが終了するまで訂正も除却もできません。",
    retire: "ロットを除却",
    unbond: "履行保証金を取り戻す",
  },
});
