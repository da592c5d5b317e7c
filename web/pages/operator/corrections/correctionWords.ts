import { REPLACEMENT_FAULT_WORDS } from "../../../../server/protocol/hardware/replacement.ts";
import { inBoth } from "../../../language.tsx";

/** Texts about changing a lot that is registered. */
export const correctionWords = inBoth({
  en: {
    title: (id: string) => `Change lot ${id}`,
    lot: "Lot",
    // replace
    replaceTitle: "Replace a board",
    replaceLead: "The new board takes the place of the old one, in the same host. The other boards keep reporting.",
    old: "Old board (UUID or serial)",
    uuid: "UUID of the new board",
    serial: "Serial of the new board",
    replace: "Replace the board",
    board: (index: string) => `Board ${index}`,
    evidence: "Evidence class",
    keptWarning:
      "The other boards keep reporting for 14 days. Have the lot attested again by then. Only after that, give the new identities to the agent of this host.",
    noIdentities:
      "This server does not have the lot's identities. If a replacement was interrupted, enter the same boards again. Otherwise send them with: rackbond operator publish",
    wrongIdentities: "The identities on this server are not those of the lot. Nothing was sent.",
    stepSwap: "Register the new board",
    stepPublish: "Send the identities to the oracle",
    // correct
    correctTitle: "Correct the cost or the day",
    correctLead:
      "The registry never changes a lot. So the lot is retired, and registered again with the same nodes and boards under a new id.",
    againLead: "This lot is retired. Its nodes and boards can be registered again under a new id.",
    cost: "Right cost of the lot",
    day: "Right first day of service",
    badDay: "Enter a day that is not in the future",
    correct: "Correct the lot",
    again: "Register again",
    newLot: "a new id",
    pledged: "A lender has advanced money on the cost of this lot, so it cannot be corrected or retired.",
    leased: "The lot is leased, so it cannot be corrected or retired until its lease is over.",
    frozen: "The lot is frozen. Replace the board that is in another lot.",
    registeredAgain: (id: string) => `Lot ${id} has these boards now.`,
    correctWarning:
      "The new lot needs its own attestation and bond, and its agents need its id. You can take the bond of the old lot back.",
    stepUnoffer: "Take the offer to a facility back",
    stepRetire: "Retire the lot",
    stepRegister: "Register the lot again",
    // retire and unbond
    retire: "Retire the lot",
    state: "State",
    live: "live",
    retired: "retired",
    retireWarning: "A retired lot never comes back. Its boards can be registered in another lot.",
    unbond: "Take the bond back",
    Notice: "Give notice for the bond",
    Withdraw: "Withdraw the bond",
    noticeWarning: "The bond stays liable for a waiting time. Come back here afterwards to withdraw it.",
    bondWaits: (at: string) => `Notice was given. The bond can be withdrawn from ${at}.`,
    noBond: "The bond of this lot is empty.",
  },
  ja: {
    title: (id: string) => `ロット ${id} の変更`,
    lot: "ロット",
    replaceTitle: "ボードの交換",
    replaceLead: "新しいボードが、同じホストで古いボードの位置を引き継ぎます。他のボードは報告を続けます。",
    old: "古いボード(UUID またはシリアル番号)",
    uuid: "新しいボードの UUID",
    serial: "新しいボードのシリアル番号",
    replace: "ボードを交換",
    board: (index: string) => `ボード ${index}`,
    evidence: "証拠クラス",
    keptWarning:
      "他のボードは14日間報告を続けます。それまでにロットの証明を受け直してください。このホストのエージェントに新しい識別子を渡すのは、その後です。",
    noIdentities:
      "このサーバーにはロットの識別子がありません。交換が中断された場合は、同じボードをもう一度入力してください。それ以外の場合は rackbond operator publish で送信してください。",
    wrongIdentities: "このサーバーの識別子はロットのものと一致しません。何も送信されていません。",
    stepSwap: "新しいボードを登録",
    stepPublish: "識別子をオラクルに送信",
    correctTitle: "取得原価・供用開始日の訂正",
    correctLead:
      "レジストリはロットを変更しません。そのためロットを除却し、同じノードとボードを新しい ID で登録し直します。",
    againLead: "このロットは除却済みです。ノードとボードは新しい ID で登録し直せます。",
    cost: "正しい取得原価",
    day: "正しい供用開始日",
    badDay: "今日以前の日付を入力してください",
    correct: "ロットを訂正",
    again: "登録し直す",
    newLot: "新しい ID",
    pledged: "貸し手がこのロットの取得原価に基づいて資金を出しているため、訂正も除却もできません。",
    leased: "リース中のため、リースが終了するまで訂正も除却もできません。",
    frozen: "ロットは凍結されています。別のロットにもあるボードを交換してください。",
    registeredAgain: (id: string) => `これらのボードは現在ロット ${id} にあります。`,
    correctWarning:
      "新しいロットには改めて証明と保証金が必要で、エージェントには新しい ID が必要です。古いロットの保証金は取り戻せます。",
    stepUnoffer: "ファシリティへの申し出を取り下げる",
    stepRetire: "ロットを除却",
    stepRegister: "ロットを登録し直す",
    retire: "ロットを除却",
    state: "状態",
    live: "稼働",
    retired: "除却",
    retireWarning: "除却したロットは元に戻せません。ボードは別のロットに登録できます。",
    unbond: "保証金を取り戻す",
    Notice: "保証金の引き出しを予告",
    Withdraw: "保証金を引き出す",
    noticeWarning: "待機期間中も保証金は没収の対象です。期間が過ぎたら、ここから引き出してください。",
    bondWaits: (at: string) => `予告済みです。保証金は ${at} から引き出せます。`,
    noBond: "このロットの保証金はありません。",
  },
});

/** Why a board cannot be replaced. */
export const replacementWords = inBoth({
  en: REPLACEMENT_FAULT_WORDS,
  ja: {
    BadName: (name: string) => `${name} は UUID でもシリアル番号でもありません。`,
    NoName: (name: string) => `${name} と交換するボードの UUID またはシリアル番号を入力してください。`,
    NotInLot: (name: string) =>
      `ロットにボード ${name} はありません。シリアル番号が未登録の場合は UUID を入力してください。`,
    InLot: (name: string) => `ボード ${name} は既にロットにあります。`,
  },
});
