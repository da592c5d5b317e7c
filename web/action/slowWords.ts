import { inBoth } from "../language.tsx";

/** What the dialog of an action says to an account with several signers. */
export const slowWords = inBoth({
  en: {
    save: "Save for signing",
    saveHint:
      "Transactions and messages are saved for the account's signers. A step that needs no signature, such as submitting an application, is done at once.",
    isSaved: "Saved, but not done yet. You can close this and continue later:",
    toSaved: "Saved actions",
    repeats:
      "You have already saved or sent an action like this, and its outcome is not known here. Check your wallet's activity. If both are executed, you may pay twice.",
    acceptRepeat: "This is another action, and I want both",
    waitsForOwners:
      "Waiting for the account's owners to sign and execute it. It stays in their queue if you close this page, so do not send it again. Later steps need this page to stay open.",
    Transaction_FailedInside:
      "The account executed the transaction, but the call inside it failed and had no effect. Preview it again to see why.",
  },
  ja: {
    save: "署名用に保存",
    saveHint:
      "トランザクションとメッセージは署名者向けに保存されます。申請の提出など、署名が不要なステップはすぐに実行されます。",
    isSaved: "保存しましたが、まだ完了していません。閉じても後で続行できます：",
    toSaved: "保存した操作",
    repeats:
      "同様の操作がすでに保存または送信されており、結果は未確認です。ウォレットの履歴を確認してください。両方が実行されると二重に支払うおそれがあります。",
    acceptRepeat: "別の操作であり、両方を実行します",
    waitsForOwners:
      "アカウントのオーナーによる署名と実行を待っています。ページを閉じてもキューに残るため、再送信しないでください。後続のステップには、このページを開いたままにする必要があります。",
    Transaction_FailedInside:
      "アカウントはトランザクションを実行しましたが、内部の呼び出しは失敗し、反映されていません。もう一度プレビューして理由を確認してください。",
  },
});
