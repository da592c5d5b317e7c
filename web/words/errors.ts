/** Sentences for errors that have none of their own. The exit page shows them too, and has no React. */
export const ERROR_TEXTS = {
  badValue: {
    en: "A value is not valid. Check the link, or what you entered.",
    ja: "無効な値があります。リンクまたは入力内容を確認してください。",
  },
  callFailed: {
    en: "A contract or the chain's node refused a request. Check what you entered, and try again.",
    ja: "コントラクトまたはチェーンのノードが要求を拒否しました。入力内容を確認して、もう一度お試しください。",
  },
  fileChanged: {
    en: "A file was changed or moved after you chose it. Choose it again.",
    ja: "選択した後にファイルが変更または移動されました。もう一度選択してください。",
  },
  nodeFailed: {
    en: "The chain's node gave no usable answer. Try again later.",
    ja: "チェーンのノードから有効な応答がありません。しばらくしてから、もう一度お試しください。",
  },
  serverFailed: {
    en: "The server gave no usable answer. Try again later.",
    ja: "サーバーから有効な応答がありません。しばらくしてから、もう一度お試しください。",
  },
  unexpected: {
    en: "The portal met an unexpected error. Check what you entered, or reload the page.",
    ja: "ポータルで予期しないエラーが発生しました。入力内容を確認するか、ページを再読み込みしてください。",
  },
};

/** The sentences for a value that the API refuses, by the name of its field. */
export const INVALID_VALUES = [
  [
    /^(?:address|account|facility|operator|holder)$/,
    {
      en: "This is not an address, which has 0x and 40 digits or letters from a to f. Check the link, or what you entered.",
      ja: "アドレスの形式（0xと16進数40桁）ではありません。リンクまたは入力内容を確認してください。",
    },
  ],
  [
    /^(?:lot|lease|series|allocation|application)(?:Id)?$/,
    {
      en: "This is not a valid number. Check the link, or what you entered.",
      ja: "有効な番号ではありません。リンクまたは入力内容を確認してください。",
    },
  ],
  [
    /^(?:epoch|from|to|month|year)$/,
    {
      en: "There are no records for this date. Check its year, and choose another.",
      ja: "この日時の記録はありません。年を確認して、別の日時を選択してください。",
    },
  ],
] as const;
