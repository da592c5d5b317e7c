import { inBoth } from "../language.tsx";

export const actionsWords = inBoth({
  en: {
    title: "All actions",
    lead: "A plain form for each action that the portal shares with the command line. You see its effect before anything is sent.",
    action: "Action",
    choose: "Choose an action",
    command: "On the command line: ",
    optional: "optional",
    byDefault: (text: string) => `if empty: ${text}`,
    preview: "Preview",
    outcome: "Result: ",
  },
  ja: {
    title: "すべての操作",
    lead: "コマンドラインと共通の各操作を、簡単なフォームから実行できます。送信する前に、その結果を確認できます。",
    action: "操作",
    choose: "操作を選択してください",
    command: "コマンドライン：",
    optional: "任意",
    byDefault: (text: string) => `空欄の場合：${text}`,
    preview: "内容を確認",
    outcome: "結果：",
  },
});
