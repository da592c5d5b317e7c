import type { HoldState } from "../../../server/schemas/markets.ts";
import { inBoth } from "../../language.tsx";

/** Texts of the states of a loan and a deposit, which the market's page and the portfolio share. */
export const stateWords = inBoth({
  en: {
    holds: {
      NotShownAlive: "It waits for final meters which show that the GPUs worked after your loan.",
      Payable:
        "It is due, and the platform's keeper pays it out in its next round. You can also do that yourself on the exit page (rackbond-exit.html).",
      Paused: "It waits, because the guardian has paused loans in this market.",
      NoPrice: "It waits, because the shares have no lending price.",
      OverLimit:
        "It waits, because the shares' price has fallen too far for this debt. Pledge more shares, or repay a part.",
      WindingUp: "It is not paid out while you have a debt, because the market is in its wind-up.",
      Expired: "It was not paid out within seven days, so it now repays the debt. You still owe the interest.",
    },
    holdEnds: (until: string) =>
      ` If it is not paid out by ${until}, it repays the debt instead, and you owe only the interest.`,
    alarms: {
      defaulted: "A lessee is in default",
      arrears: "The facility is in arrears",
      breach: "A covenant is broken",
      unchecked: "The lessees could not be checked",
    },
    atRisk:
      "Loans against its shares may come back late, or only in part. Until a wind-up begins, the cash goes to whoever withdraws first.",
    unchecked: "A lessee's default may be missing here. Reload the page.",
    windUp: "The market is in its wind-up",
    windUpMeans:
      "Its facility is ending. Each depositor collects its part of the cash and of every repayment, so coming early or late changes nobody's amount.",
    older: "On this older deployment, strangers can still liquidate a loan that exceeds its limit.",
    collect: "Collect",
  },
  ja: {
    holds: {
      NotShownAlive: "借入後にGPUが稼働したことを示す確定済みの計測値を待っています。",
      Payable:
        "払出の条件を満たしており、プラットフォームのキーパーが次回の処理で払い出します。専用ページ（rackbond-exit.html）からご自身で実行することもできます。",
      Paused: "ガーディアンがこの市場の貸付を停止しているため、待機中です。",
      NoPrice: "持分に貸付基準価格がないため、待機中です。",
      OverLimit: "持分の価格が債務に対して下がりすぎたため、待機中です。担保を追加するか、一部を返済してください。",
      WindingUp: "市場が終了手続中のため、債務がある間は払い出されません。",
      Expired: "7日以内に払い出されなかったため、返済に充てられます。利息は債務として残ります。",
    },
    holdEnds: (until) => `${until}までに払い出されない場合は返済に充てられ、利息だけが債務として残ります。`,
    alarms: {
      defaulted: "リース先が債務不履行になっています",
      arrears: "案件に延滞があります",
      breach: "コベナンツ違反が発生しています",
      unchecked: "リース先の状況を確認できませんでした",
    },
    atRisk:
      "この持分を担保とする貸付は、返済が遅れるか、一部しか返済されないおそれがあります。終了手続が始まるまで、現金の引出は先着順です。",
    unchecked: "リース先の債務不履行が表示されていないおそれがあります。ページを再読み込みしてください。",
    windUp: "市場は終了手続中です",
    windUpMeans:
      "案件が終了に向かっています。貸し手は現金と今後の返済金を預入額に応じて回収します。回収の順番で金額が変わることはありません。",
    older: "この旧環境では、上限を超えた借入は引き続き第三者に清算されることがあります。",
    collect: "回収",
  },
});

/** What held money waits for, and what happens if the wait does not end in time. */
export function describeHold(words: typeof stateWords.ja, state: HoldState, until: string): string {
  return words.holds[state] + (state === "Payable" || state === "Expired" ? "" : words.holdEnds(until));
}
