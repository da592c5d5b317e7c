import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { Readable } from "node:stream";

import { readAtMost } from "../../base/boundedFile.ts";
import { messageOf } from "../../base/failure.ts";
import { FileFault, decodeText } from "../../protocol/files/text.ts";
import type { DeviceList } from "../../protocol/telemetry/deviceList.ts";
import { MAX_LIST_BYTES, readDeviceTable, type TableOptions } from "../../protocol/telemetry/deviceTable.ts";
import { MAX_KEY_FILE_BYTES, pointOfPem, type NodePoint } from "../../protocol/telemetry/nodePoint.ts";

// Reads a list of devices from a stream, and the keys of its hosts from files.

export interface FileListOptions extends Omit<TableOptions, "pointOfFile"> {
  /** The folder from which relative paths of key files start. */
  readonly folder: string;
}

/** Reads a whole list, so that all its faults are found at once. */
export async function readDeviceList(input: Readable, { folder, ...options }: FileListOptions): Promise<DeviceList> {
  const pieces: Buffer[] = [];
  let byteCount = 0;
  for await (const piece of input as AsyncIterable<Buffer | string>) {
    const bytes = Buffer.from(piece as Buffer);
    pieces.push(bytes);
    byteCount += bytes.length;
    if (byteCount > MAX_LIST_BYTES) break; // the list is refused for its size
  }
  return readDeviceTable(Buffer.concat(pieces), {
    ...options,
    pointOfFile: (name) => {
      const file = resolve(folder, name);
      return pointOfFile(!existsSync(file) && existsSync(`${file}.pem`) ? `${file}.pem` : file);
    },
  });
}

function pointOfFile(file: string): NodePoint {
  try {
    return pointOfPem(decodeText(readAtMost(file, MAX_KEY_FILE_BYTES)));
  } catch (error) {
    throw new Error(error instanceof FileFault ? error.in(file) : `${file}: ${messageOf(error)}`, { cause: error });
  }
}
