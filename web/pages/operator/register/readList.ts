import { decodeText } from "../../../../server/protocol/files/text.ts";
import type { DeviceList, ListOptions } from "../../../../server/protocol/telemetry/deviceList.ts";
import { readDeviceTable, type ColumnChoice } from "../../../../server/protocol/telemetry/deviceTable.ts";
import { pointOfPem } from "../../../../server/protocol/telemetry/nodePoint.ts";
import { joinLists, type JoinedList, type ListFile } from "./joinLists.ts";

// Reads a list of devices from a file that was dropped on the page. The hosts' keys come from the files dropped with
// it.

/** How many faults are kept to be shown; the rest are only counted. */
const SHOWN_FAULTS = 200;

/** Reads a list to its end. `keyFiles`: public keys (PEM) by file name. */
export function readListFile(
  list: Uint8Array,
  keyFiles: ReadonlyMap<string, Uint8Array>,
  onProgress?: (deviceCount: number) => void,
  columns: ColumnChoice = {},
): DeviceList {
  return readDeviceTable(list, { ...optionsOf(keyFiles, onProgress), columns });
}

/** Reads several files as one list. */
export function readListFiles(
  files: readonly ListFile[],
  keyFiles: ReadonlyMap<string, Uint8Array>,
  onProgress?: (deviceCount: number) => void,
): JoinedList {
  return joinLists(files, optionsOf(keyFiles, onProgress));
}

function optionsOf(keyFiles: ReadonlyMap<string, Uint8Array>, onProgress: ListOptions["onProgress"]): ListOptions {
  return {
    maxFaults: SHOWN_FAULTS,
    pointOfFile: (path) => {
      const name = path.split(/[\\/]/).at(-1)!;
      const pem = keyFiles.get(name) ?? keyFiles.get(`${name}.pem`);
      if (pem === undefined) throw new Error(`the key file ${name} is missing; drop it together with the list`);
      return pointOfPem(decodeText(pem));
    },
    ...(onProgress === undefined ? {} : { onProgress }),
  };
}
