import { useEffect, useEffectEvent, useRef, useState } from "react";
import type { ColumnChoice, TableHead } from "../../../../server/protocol/telemetry/deviceTable.ts";
import { MAX_KEY_FILE_BYTES } from "../../../../server/protocol/telemetry/nodePoint.ts";
import type { JoinedList } from "./joinLists.ts";
import type { ListQuestion, ListReply } from "./listWorker.ts";
import { useKept } from "../../../kept.ts";

/** The columns of the dropped file, and the visitor's choice among them. */
interface Mapping {
  readonly head: TableHead;
  readonly columns: ColumnChoice;
}

interface Dropped {
  readonly files: readonly File[];
  readonly mapping?: Mapping | undefined;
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
      readonly list: JoinedList;
      readonly mapping?: Mapping | undefined;
    };

const NAMED_COUNT = 5;
const isKeyFile = ({ name }: File) => name.toLowerCase().endsWith(".pem");

/** Whether the only file names boards and has no column of keys, as an export of nvidia-smi. */
export function lacksKeys(reading: Reading): boolean {
  if (reading.kind !== "read" || reading.mapping === undefined) return false;
  const { head, columns } = reading.mapping;
  const has = (column: keyof ColumnChoice) =>
    column in columns ? columns[column] !== "" : head.header.includes(column);
  return (has("uuid") || has("serial")) && !has("node_point") && !has("node_key");
}

/** Reads the dropped files as one list of devices, in a worker. */
export function useDeviceList() {
  const [reading, setReading] = useState<Reading>({ kind: "none" });
  const worker = useRef<Worker>(undefined);
  const [dropped, setDropped] = useKept<Dropped>("lot/list", { files: [] }, { hasFiles: true });
  const stop = () => {
    worker.current?.terminate();
    worker.current = undefined;
  };

  const take = async (files: readonly File[], mapping?: Mapping) => {
    stop();
    setDropped({ files, mapping });
    const columns = mapping?.columns ?? {};
    const keys = files.filter(isKeyFile);
    const lists = files.filter((one) => !isKeyFile(one));
    const names = lists.slice(0, NAMED_COUNT).map(({ name }) => name);
    const file = names.join(", ") + (lists.length > NAMED_COUNT ? ` + ${lists.length - NAMED_COUNT}` : "");
    if (lists.length === 0 || keys.some(({ size }) => size > MAX_KEY_FILE_BYTES)) {
      setReading({ kind: "refused", what: "files" });
      return;
    }
    setReading({ kind: "reading", file, deviceCount: 0, mapping });
    const keyFiles = await Promise.all(
      keys.map(async (file): Promise<[string, Uint8Array]> => [file.name, new Uint8Array(await file.arrayBuffer())]),
    );
    const fresh = new Worker(new URL("./listWorker.ts", import.meta.url), { type: "module" });
    stop(); // another reading may have begun meanwhile
    worker.current = fresh;
    fresh.onerror = () => setReading({ kind: "refused", what: "unreadable" });
    fresh.onmessage = ({ data }: MessageEvent<ListReply>) => {
      if (data.kind === "progress") setReading({ kind: "reading", file, deviceCount: data.deviceCount, mapping });
      else if (data.kind === "failed") setReading({ kind: "refused", what: "unreadable", detail: data.what });
      else
        setReading({
          kind: "read",
          file,
          keyFileCount: keys.length,
          list: data.list,
          mapping: data.head && { head: data.head, columns },
        });
    };
    fresh.postMessage({ lists, keyFiles: new Map(keyFiles), columns } satisfies ListQuestion);
  };

  const resume = useEffectEvent(() => dropped.files.length > 0 && void take(dropped.files, dropped.mapping));
  useEffect(() => {
    // eslint-disable-next-line react/set-state-in-effect -- it starts the worker that reads the kept files
    resume();
    return stop;
  }, []);

  /** Adds files. One takes the place of an earlier file of its name, and a list that of a single list with faults. */
  const add = (files: readonly File[]) => {
    if (files.length === 0) return;
    const isWrong = reading.kind === "read" && reading.mapping !== undefined && reading.list.faultCount > 0;
    const isReplaced = isWrong && !lacksKeys(reading) && !files.every(isKeyFile);
    const names = new Set(files.map(({ name }) => name));
    const kept = dropped.files.filter((one) => !names.has(one.name) && (isKeyFile(one) || !isReplaced));
    void take([...kept, ...files]);
  };

  /** Reads the same files again, with other columns. */
  const chooseColumns = (columns: ColumnChoice) => {
    if ("mapping" in reading && reading.mapping !== undefined)
      void take(dropped.files, { ...reading.mapping, columns });
  };

  const clear = () => {
    stop();
    setDropped({ files: [] });
    setReading({ kind: "none" });
  };
  return { reading, add, chooseColumns, clear };
}
