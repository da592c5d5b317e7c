import { counted, plural } from "../../../../server/protocol/plural.ts";
import { withLabels } from "../../../words/labels.ts";

/** Texts of the part that finds and proves double registrations. */
export const duplicatesWords = withLabels({
  en: {
    title: "Double registrations",
    lead: "Is any GPU in two lots? Your browser compares all active lots, and the former lists that still count. Anyone can prove a double registration on the chain, and sees first which lot the contracts take for the copy.",
    compare: "Compare all lots",
    none: "No double registration was found",
    noneHint: (gpus: string, lots: string) =>
      `${counted(gpus, "GPU")} of ${counted(lots, "lot")} ${plural(gpus, "was", "were")} compared by their registered names.`,
    found: (count: string) => `Double registrations: ${count}`,
    uncompared: (lots: string) =>
      `Not compared: ${plural(lots.split(",").length, "lot")} ${lots}, whose GPUs could not be read.`,
    beyond: "The command rackbond prove also compares other names of the GPUs.",
    lacksFormer: "Former lists were not compared, because the chain's events could not be read. Use rackbond prove.",
    former: "former list, which still counts",
    pair: (a: string, b: string) => `Lots ${a} and ${b}`,
    within: (lot: string) => `Within lot ${lot}`,
    shared: (count: string) => `GPUs registered twice: ${count}. The first:`,
    noLien: "none",
    active: "active",
    keepBounty: "Pay the bounty to my account",
    keepBountyHint: "Otherwise it goes to the treasury, so that an auditor gains nothing from its own finding.",
    prove: "Preview the proof",
    finish: "Preview the slash",
    proveTitle: "Prove a double registration",
    atFault: (lot: string) => `Lot ${lot}, the copy`,
    itsOperator: "Its operator",
    taken: "Slashed from its performance deposit",
    toInjured: "To the lender that the original is pledged to",
    toTreasury: "To the treasury",
    bountyToTreasury: "Bounty, to the treasury",
    bountyToMe: "Bounty, to you",
    bountyToOther: "Bounty, to the account that the proof named",
    final: "This cannot be undone. The frozen lot loses its evidence, and its readings no longer count.",
    freeze: "Send the proof and freeze the lot",
    slash: "Slash its performance deposit",
    unreadable: "The GPUs of one of the two lots are not published here any more. Load the page again.",
    refusals: {
      Registry_Unattested:
        "Neither lot is attested, so the chain cannot tell the copy from the original. Attest the inventory of the lot that has the GPU, then prove it.",
      Registry_Frozen: "The lot at fault is frozen already.",
      Registry_InDoubt:
        "One of the lots was swapped lately, and its earlier GPUs are not published. Its operator has three days to show them.",
      Registry_Undecided:
        "One of the lots was swapped, and its earlier GPUs are not published here, so the chain cannot tell which lot had the GPU first. If they are withheld, the risk role can strike that root.",
      Registry_ProvenBefore: "This root of the lot has been proven at fault already.",
    },
  },
  ja: {
    title: "二重登録",
    lead: "有効なすべてのロットの公開されたGPUと、判定の対象に残る過去の一覧を、ブラウザ内で比較します。二重登録は誰でもチェーン上で証明できます。どちらのロットが複製かはコントラクトが判定し、その結果は送信前に表示されます。",
    compare: "すべてのロットを比較",
    none: "二重登録は見つかりませんでした",
    noneHint: (gpus: string, lots: string) => `${lots}個のロットのGPU ${gpus}基を、登録名で比較しました。`,
    found: (count: string) => `二重登録：${count}件`,
    uncompared: (lots: string) => `ロット${lots}はGPUの一覧を読み込めないため、比較していません。`,
    beyond: "rackbond prove コマンドは、GPUのほかの名前も比較します。",
    lacksFormer:
      "チェーンのイベントを読み込めないため、過去の一覧は比較していません。rackbond prove を使ってください。",
    former: "過去の一覧（判定の対象）",
    pair: (a: string, b: string) => `ロット${a}と${b}`,
    within: (lot: string) => `ロット${lot}の内部`,
    shared: (count: string) => `二重に登録されたGPU：${count}基。最初の1基：`,
    noLien: "なし",
    active: "有効",
    keepBounty: "報奨金をこのアカウントで受け取る",
    keepBountyHint:
      "選択しない場合はトレジャリーに支払われます。監査人が自らの指摘から利益を得ないようにするためです。",
    prove: "証明をプレビュー",
    finish: "没収をプレビュー",
    proveTitle: "二重登録の証明",
    atFault: (lot: string) => `ロット${lot}（複製）`,
    itsOperator: "そのGPU事業者",
    taken: "履行保証金からの没収額",
    toInjured: "担保権者へ",
    toTreasury: "トレジャリーへ",
    bountyToTreasury: "報奨金（トレジャリーへ）",
    bountyToMe: "報奨金（このアカウント宛て）",
    bountyToOther: "報奨金（証明で指定されたアカウントへ）",
    final: "元に戻せません。凍結されたロットは証拠を失い、その計測値は集計されなくなります。",
    freeze: "証明を送信してロットを凍結",
    slash: "履行保証金を没収",
    unreadable: "一方のロットのGPUの一覧が公開されていません。ページを再読み込みしてください。",
    refusals: {
      Registry_Unattested:
        "どちらのロットも未証明のため、チェーンは複製を判定できません。GPUを保有するロットの棚卸を証明してから、二重登録を証明してください。",
      Registry_Frozen: "問題のあるロットは、すでに凍結されています。",
      Registry_InDoubt:
        "一方のロットで最近GPUが交換され、交換前の一覧が公開されていません。GPU事業者は3日以内に提示できます。",
      Registry_Undecided:
        "一方のロットでGPUが交換され、交換前の一覧がここに公開されていないため、どちらが先にGPUを保有していたかをチェーンは判定できません。一覧が提示されない場合、リスク担当がそのルートを無効にできます。",
      Registry_ProvenBefore: "このロットのルートは、すでに違反が証明されています。",
    },
  },
});
