import { counted, plural } from "../../server/protocol/plural.ts";
import { inBoth } from "../language.tsx";

/** Texts about sealed lots and their keys, which several pages share. */
export const sealedWords = inBoth({
  en: {
    sealed: "sealed",
    meaning: "sealed: each GPU's load is private",
    title: (lotId: string, count: string) => `Lot ${lotId} has ${counted(count, "sealed host")}.`,
    whoSees:
      "The lot's totals, each GPU's availability and the rents stay public. Only the oracles and holders of a viewing key see a sealed host's load and energy. One leaking oracle ends the privacy.",
    few: (least: number) => `With fewer than ${counted(least, "sealed host")}, the totals say much about each one.`,
    verify: (lotId: string) => `Verify the meter of lot ${lotId}`,
    curtailing: "This lot is sealed, but in the committed hours each GPU's idle time becomes public.",
    keysHint: "Paste it or open its file. It stays in this page's memory, and is neither sent nor stored.",
    choose: "Open a key file",
    forget: "Forget",
    held: (count: string) => `${counted(count, "key")} ${plural(count, "is", "are")} in this page's memory:`,
    unreadable: "The keys cannot be read. Copy the whole file again.",
    atLine: (line: number) => `line ${line}: `,
  },
  ja: {
    sealed: "非公開",
    meaning: "GPUごとの負荷は非公開",
    title: (lotId: string, count: string) => `ロット${lotId}のホスト${count}台は非公開です。`,
    whoSees:
      "ロットの合計値、各GPUの利用可能時間、賃料は公開されたままです。非公開のホストの負荷と電力量は、オラクルと閲覧鍵の保有者だけが見られます。オラクルが1つでも漏えいすれば、秘匿性は失われます。",
    few: (least: number) => `非公開のホストが${least}台未満の場合、合計値から各ホストの状況をかなり推測できます。`,
    verify: (lotId: string) => `ロット${lotId}のメーターを検証`,
    curtailing: "このロットは非公開ですが、削減を約束した時間帯は各GPUのアイドル時間が公開されます。",
    keysHint: "貼り付けるか、ファイルを開いてください。このページのメモリ内だけで使い、送信も保存もしません。",
    choose: "鍵ファイルを開く",
    forget: "メモリから消去",
    held: (count: string) => `${count}個の鍵がこのページのメモリにあります：`,
    unreadable: "鍵を読み取れません。ファイル全体をもう一度コピーしてください。",
    atLine: (line: number) => `${line}行目：`,
  },
});
