import { inBoth } from "../language.tsx";

export const documentWords = inBoth({
  en: {
    title: "Legal documents",
    none: "none",
    check: "Check your copy",
    staysHere: "The file is hashed in your browser, and is not uploaded.",
    others: "Other legal documents",
    namesPublic: "Their names and hashes become public. The files are not uploaded.",
    remove: "Remove the choice of files",
  },
  ja: {
    title: "法的文書",
    none: "なし",
    check: "手元のファイルを照合",
    staysHere: "ハッシュはブラウザ内で計算され、ファイルは送信されません。",
    others: "その他の法的文書",
    namesPublic: "ファイル名とハッシュは公開されます。ファイルは送信されません。",
    remove: "ファイルの選択を解除",
  },
});
