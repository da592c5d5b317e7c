import { FileInput } from "@mantine/core";
import { MAX_INVOICES_BYTES, type InvoiceFile } from "../../../server/audit/invoices.ts";
import { useWords } from "../../language.tsx";
import { withLabels } from "../../words/labels.ts";

const MAX_MEGABYTES = MAX_INVOICES_BYTES >> 20;

const invoiceWords = withLabels({
  en: {
    hint: "A CSV list with the columns lot, invoice and amount, and the invoices themselves. Their sum is compared with the registered cost. The files stay in your browser.",
    choose: "Choose the files",
    clear: "Remove the files",
    tooLarge: `The files may have ${MAX_MEGABYTES} MB together.`,
  },
  ja: {
    hint: "lot、invoice、amount列のあるCSVの一覧と、請求書のファイルです。合計を登録された取得原価と比較します。ファイルはブラウザの外に送信されません。",
    choose: "請求書を選択",
    clear: "請求書の選択を解除",
    tooLarge: `ファイルは合計${MAX_MEGABYTES} MBまでです。`,
  },
});

export function areTooLarge(files: readonly File[]): boolean {
  return files.reduce((sum, { size }) => sum + size, 0) > MAX_INVOICES_BYTES;
}

/** The chosen files as a plan takes them; undefined if there are none. */
export async function invoiceFilesOf(files: readonly File[]): Promise<InvoiceFile[] | undefined> {
  if (files.length === 0) return undefined;
  return await Promise.all(
    files.map(async (file) => ({ name: file.name, bytes: new Uint8Array(await file.arrayBuffer()) })),
  );
}

/** Lets an auditor choose the invoices of lots. */
export function InvoicesField({ files, onChange }: { files: File[]; onChange: (files: File[]) => void }) {
  const words = useWords(invoiceWords);
  return (
    <FileInput
      label={words.invoices}
      description={words.hint}
      placeholder={words.choose}
      value={files}
      onChange={onChange}
      error={areTooLarge(files) && words.tooLarge}
      clearButtonProps={{ "aria-label": words.clear }}
      multiple
      clearable
    />
  );
}
