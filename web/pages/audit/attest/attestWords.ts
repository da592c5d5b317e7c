import { counted, plural } from "../../../../server/protocol/plural.ts";
import { withLabels } from "../../../words/labels.ts";

/** Texts of the page that attests an inventory. */
export const attestWords = withLabels({
  en: {
    title: "Attest an inventory",
    lead: "Compare your own list of the GPUs that you saw with those that a lot registered. If nothing differs, attest it, which is step 1 of the 4 steps of its verification: from then on the lot's readings count.",
    noLots: "There are no lots yet",
    noLotsHint: "A lot appears here when its operator registers it.",
    lotOf: (id: string, count: string, model: string) => `Lot ${id} · ${count} × ${model}`,
    waits: "not attested",
    moreLots: "Not all unattested lots are listed. For another one, add ?lot= and its id to this page's address.",
    list: "Your list",
    listLead:
      "A CSV file as your spreadsheet saves it, with the columns uuid and serial. A column model or name is checked against the lot's model. The order of the rows does not matter. The file stays in your browser.",
    unusedColumns: (titles: string) => `These columns are not used: ${titles}`,
    drop: "Drop the file here",
    choose: "Choose a file",
    unreadable: "The file cannot be read",
    unpublished: "The GPUs of this lot are not published here",
    unpublishedHint: "Ask its operator to publish them: rackbond operator publish.",
    equal: (count: string) =>
      plural(count, "The lot's GPU is in your list", `All ${counted(count, "GPU")} of the lot are in your list`),
    equalHint: "Your list has no others, and no other attested lot has one of them.",
    otherCount: (registered: string, count: string) =>
      `The lot is registered with ${counted(registered, "GPU")}, but its list has ${count}`,
    otherCountHint:
      "Ask the operator to correct the lot. Only a lot that is pledged to a facility can renew its evidence with this difference.",
    differs: (count: string) => `Differences: ${count}`,
    differsHint: (found: string, count: string) =>
      `${found} of ${counted(count, "registered GPU")} ${plural(found, "is", "are")} in your list. Correct your list, or ask the operator to correct the lot.`,
    lacksUuids: "This lot registered its GPUs by UUID. Add the column uuid to your list; nvidia-smi -L shows them.",
    uncompared: (lots: string) =>
      `Not compared with ${plural(lots.split(",").length, "lot")} ${lots}, whose GPUs could not be read.`,
    differences: "Differences",
    difference: "Difference",
    line: "Line in your list",
    place: "Place in the lot",
    missing: (node: string) => `registered for node ${node}, but not in your list`,
    extra: "in your list, but not registered in this lot",
    repeated: (line: string) => `already in line ${line} of your list`,
    registeredTwice: "registered twice in this lot",
    otherModel: (model: string) => `your list says ${model}, which is not the lot's model`,
    notGpu: "your list says that it is not a whole GPU",
    checkModel: (model: string) => `Your list does not name each GPU's model, so check yourself that it is ${model}.`,
    elsewhere: (lot: string) => `lot ${lot} was attested with it`,
    more: (count: string) =>
      `${counted(count, "more is", "more are")} not shown. The command rackbond auditor inventory lists them all.`,
    days: "Valid for (days)",
    daysBad: (most: string) => `Enter a whole number from 1 to ${most}`,
    attest: "Preview and attest",
    save: "Save the evidence file",
    keptTitle: "Evidence of your attestations",
    keptLead:
      "Only this browser has these files, until its data is cleared. Save them, because the chain has only their hashes.",
    saveOf: (lot: string) => `Save the file of lot ${lot}`,
    useDemo: "Use the demo's inventory",
    saveDemo: "Download it",
    attested: (lot: string) => `You attested lot ${lot}`,
    attestedHint: (days: number) =>
      `Its readings count for ${counted(days, "day")}. Save the evidence file and keep it: the chain has only its hash.`,
    toProof: "Next: prove a GPU-hour",
  },
  ja: {
    title: "棚卸の証明",
    lead: "ご自身で確認したGPUの一覧を、ロットに登録されたGPUと比較します。相違がなければ実在を証明します（4段階の検証のうちレベル1）。以後、そのロットの計測値が集計されます。",
    noLots: "ロットはまだありません",
    noLotsHint: "GPU事業者がロットを登録すると、ここに表示されます。",
    lotOf: (id: string, count: string, model: string) => `ロット${id} · ${count} × ${model}`,
    waits: "未証明",
    moreLots:
      "未証明のロットは一部のみ表示しています。ほかのロットは、このページのアドレスに ?lot= とIDを付けて開いてください。",
    list: "お手元の棚卸表",
    listLead:
      "表計算ソフトで保存したCSVファイルです。uuid列とserial列が必要です。model列またはname列は、ロットのモデルと照合します。行の順序は問いません。ファイルはブラウザの外に送信されません。",
    unusedColumns: (titles: string) => `次の列は使用されません：${titles}`,
    drop: "ここにファイルをドロップ",
    choose: "ファイルを選択",
    unreadable: "ファイルを読み込めません",
    unpublished: "このロットのGPUの一覧は、ここに公開されていません",
    unpublishedHint: "GPU事業者に公開を依頼してください: rackbond operator publish",
    equal: (count: string) => `ロットのGPU ${count}基はすべて一覧にあります`,
    equalHint: "一覧に余分なGPUはなく、ほかの証明済みロットとの重複もありません。",
    otherCount: (registered: string, count: string) =>
      `このロットはGPU ${registered}基として登録されていますが、一覧は${count}基です`,
    otherCountHint:
      "GPU事業者にロットの修正を依頼してください。この相違があるまま証明を更新できるのは、案件に担保提供済みのロットに限られます。",
    differs: (count: string) => `相違：${count}件`,
    differsHint: (found: string, count: string) =>
      `登録された${count}基のうち${found}基が一覧にあります。一覧を修正するか、GPU事業者にロットの修正を依頼してください。`,
    lacksUuids:
      "このロットはGPUをUUIDで登録しています。一覧にuuid列を追加してください。UUIDはnvidia-smi -Lで確認できます。",
    uncompared: (lots: string) => `ロット${lots}はGPUの一覧を読み込めないため、比較していません。`,
    differences: "相違",
    difference: "相違の内容",
    line: "一覧の行",
    place: "ロット内の位置",
    missing: (node: string) => `ノード${node}に登録されていますが、一覧にありません`,
    extra: "一覧にありますが、このロットに登録されていません",
    repeated: (line: string) => `一覧の${line}行目と重複しています`,
    registeredTwice: "このロット内で二重に登録されています",
    otherModel: (model: string) => `一覧では${model}で、ロットのモデルと異なります`,
    notGpu: "一覧によると、物理GPUではありません",
    checkModel: (model: string) =>
      `一覧にモデルの記載がないGPUがあります。${model}であることをご自身で確認してください。`,
    elsewhere: (lot: string) => `ロット${lot}のGPUとして証明済みです`,
    more: (count: string) =>
      `ほかに${count}件あります。すべて表示するには rackbond auditor inventory を使ってください。`,
    days: "有効期間（日）",
    daysBad: (most: string) => `1から${most}までの整数を入力してください`,
    attest: "プレビュー・証明",
    save: "証拠ファイルを保存",
    keptTitle: "証明の証拠ファイル",
    keptLead:
      "これらのファイルはこのブラウザにだけあり、データを消去すると失われます。チェーンにはハッシュしかないため、保存してください。",
    saveOf: (lot: string) => `ロット${lot}のファイルを保存`,
    useDemo: "デモの棚卸表を使用",
    saveDemo: "ダウンロード",
    attested: (lot) => `ロット${lot}の実在を証明しました`,
    attestedHint: (days) =>
      `計測値は${days}日間、集計の対象になります。チェーンにはハッシュのみが記録されるため、証拠ファイルを保存してください。`,
    toProof: "次へ：GPU時間の検証",
  },
});
