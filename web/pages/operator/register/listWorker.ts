import type { DeviceList } from "../../../../server/protocol/telemetry/deviceList.ts";
import type { ColumnChoice, TableHead } from "../../../../server/protocol/telemetry/deviceTable.ts";

// Reads the list in a worker: a million rows take seconds, and the page must stay responsive.

/** The request from the page. */
export interface ListQuestion {
  readonly list: Blob;
  readonly keyFiles: ReadonlyMap<string, Uint8Array>;
  readonly columns: ColumnChoice;
}

/** The messages to the page: the progress, then the list, or why it could not be read at all. */
export type ListReply =
  | { readonly kind: "progress"; readonly deviceCount: number }
  | { readonly kind: "list"; readonly list: DeviceList; readonly head: TableHead | undefined }
  | { readonly kind: "failed"; readonly what: string };

/** The part of a worker's scope that is used. */
interface Scope {
  onmessage: ((event: MessageEvent<ListQuestion>) => void) | null;
  postMessage(reply: ListReply): void;
}

const scope = globalThis as unknown as Scope;

scope.onmessage = ({ data }) => {
  void answer(data).catch((error: unknown) =>
    scope.postMessage({ kind: "failed", what: error instanceof Error ? error.message : String(error) }),
  );
};

async function answer({ list, keyFiles, columns }: ListQuestion): Promise<void> {
  // This import is not at the top of the file. There the worker would wait for WebAssembly, and miss a message that
  // came meanwhile.
  const { readListFile } = await import("./readList.ts");
  const { headOfTable } = await import("../../../../server/protocol/telemetry/deviceTable.ts");
  const bytes = new Uint8Array(await list.arrayBuffer());
  const read = readListFile(
    bytes,
    keyFiles,
    (deviceCount) => scope.postMessage({ kind: "progress", deviceCount }),
    columns,
  );
  scope.postMessage({ kind: "list", list: read, head: headOfTable(bytes) });
}
