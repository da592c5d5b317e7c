import type { ColumnChoice, TableHead } from "../../../../server/protocol/telemetry/deviceTable.ts";
import type { WorkerScope } from "../../../workerScope.ts";
import type { JoinedList } from "./joinLists.ts";

// Reads the list in a worker: a million rows take seconds, and the page must stay responsive.

/** The request from the page. */
export interface ListQuestion {
  readonly lists: readonly File[];
  readonly keyFiles: ReadonlyMap<string, Uint8Array>;
  readonly columns: ColumnChoice;
}

/** The messages to the page: the progress, then the list, or why it could not be read at all. */
export type ListReply =
  | { readonly kind: "progress"; readonly deviceCount: number }
  | { readonly kind: "list"; readonly list: JoinedList; readonly head: TableHead | undefined }
  | { readonly kind: "failed"; readonly what: string };

const scope = globalThis as unknown as WorkerScope<ListQuestion, ListReply>;

scope.onmessage = ({ data }) => {
  void answer(data).catch((error: unknown) =>
    scope.postMessage({ kind: "failed", what: error instanceof Error ? error.message : String(error) }),
  );
};

async function answer({ lists, keyFiles, columns }: ListQuestion): Promise<void> {
  // This import is not at the top of the file. There the worker would wait for WebAssembly, and miss a message that
  // came meanwhile.
  const { readListFile, readListFiles } = await import("./readList.ts");
  const { headOfTable, MAX_LIST_BYTES } = await import("../../../../server/protocol/telemetry/deviceTable.ts");
  const byteCount = lists.reduce((sum, { size }) => sum + size, 0);
  if (byteCount > MAX_LIST_BYTES)
    throw new Error(`the files are too large: ${byteCount} B, of at most ${MAX_LIST_BYTES} B`);
  const files = [];
  for (const file of lists) files.push({ name: file.name, bytes: new Uint8Array(await file.arrayBuffer()) });
  const onProgress = (deviceCount: number) => scope.postMessage({ kind: "progress", deviceCount });
  const only = files.length > 1 ? undefined : files[0]?.bytes;
  const list = only ? readListFile(only, keyFiles, onProgress, columns) : readListFiles(files, keyFiles, onProgress);
  scope.postMessage({ kind: "list", list, head: only && headOfTable(only) });
}
