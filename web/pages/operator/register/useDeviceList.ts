import { useEffect, useRef, useState } from "react";
import type { DeviceList } from "../../../../server/protocol/telemetry/deviceList.ts";
import type { ColumnChoice, TableHead } from "../../../../server/protocol/telemetry/deviceTable.ts";
import { MAX_KEY_FILE_BYTES } from "../../../../server/protocol/telemetry/nodePoint.ts";
import type { ListQuestion, ListReply } from "./listWorker.ts";

/** The columns of the dropped file, and the visitor's choice among them. */
interface Mapping {
  readonly head: TableHead;
  readonly columns: ColumnChoice;
}

/** The state of reading the dropped files. */
export type Reading =
  | { readonly kind: "none" }
  | { readonly kind: "refused"; readonly what: "files" | "unreadable"; readonly detail?: string }
  | {
      readonly kind: "reading";
      readonly file: string;
      readonly deviceCount: number;
      readonly mapping?: Mapping | undefined;
    }
  | {
      readonly kind: "read";
      readonly file: string;
      readonly keyFileCount: number;
      readonly list: DeviceList;
      readonly mapping?: Mapping | undefined;
    };

/** Reads a list of devices in a worker. One of the dropped files must be the list; the others are public keys. */
export function useDeviceList() {
  const [reading, setReading] = useState<Reading>({ kind: "none" });
  const worker = useRef<Worker>(undefined);
  const dropped = useRef<readonly File[]>([]);
  const stop = () => {
    worker.current?.terminate();
    worker.current = undefined;
  };
  useEffect(() => stop, []);

  const take = async (files: readonly File[], mapping?: Mapping) => {
    stop();
    dropped.current = files;
    const columns = mapping?.columns ?? {};
    const keys = files.filter(({ name }) => name.toLowerCase().endsWith(".pem"));
    const [list, ...others] = files.filter((file) => !keys.includes(file));
    if (list === undefined || others.length > 0 || keys.some(({ size }) => size > MAX_KEY_FILE_BYTES)) {
      setReading({ kind: "refused", what: "files" });
      return;
    }
    setReading({ kind: "reading", file: list.name, deviceCount: 0, mapping });
    const keyFiles = await Promise.all(
      keys.map(async (file): Promise<[string, Uint8Array]> => [file.name, new Uint8Array(await file.arrayBuffer())]),
    );
    const fresh = new Worker(new URL("./listWorker.ts", import.meta.url), { type: "module" });
    stop(); // another reading may have begun meanwhile
    worker.current = fresh;
    fresh.onerror = () => setReading({ kind: "refused", what: "unreadable" });
    fresh.onmessage = ({ data }: MessageEvent<ListReply>) => {
      if (data.kind === "progress")
        setReading({ kind: "reading", file: list.name, deviceCount: data.deviceCount, mapping });
      else if (data.kind === "failed") setReading({ kind: "refused", what: "unreadable", detail: data.what });
      else
        setReading({
          kind: "read",
          file: list.name,
          keyFileCount: keys.length,
          list: data.list,
          mapping: data.head && { head: data.head, columns },
        });
    };
    fresh.postMessage({ list, keyFiles: new Map(keyFiles), columns } satisfies ListQuestion);
  };

  /** Reads the same files again, with other columns. */
  const chooseColumns = (columns: ColumnChoice) => {
    if ("mapping" in reading && reading.mapping !== undefined)
      void take(dropped.current, { ...reading.mapping, columns });
  };

  const clear = () => {
    stop();
    setReading({ kind: "none" });
  };
  return { reading, take, chooseColumns, clear };
}
