import { Failure } from "../base/failure.ts";
import { FileFault } from "../protocol/files/text.ts";
import { MAX_KEY_FILE_BYTES, readKeyFile } from "../protocol/sealed/keyFile.ts";
import { scopeText, type ViewingKeys } from "../protocol/sealed/keys.ts";
import { lotIdsOf } from "../protocol/sealed/narrow.ts";
import { readPrivateFile } from "./secrets.ts";

/**
 * Reads a file with keys of sealed readings. One with a lot's secret must be private. Viewing keys need not be, because
 * browsers and Kubernetes write files that others can read.
 */
export function readViewingKeys(file: string): ViewingKeys {
  if (/(?:^|\s)(?:0x)?[0-9a-f]{64}\s*$/i.test(file))
    throw new Failure("Config_Keys", "a key was given in place of a file; give the path of the file that has it");
  try {
    const keys = readKeyFile(readPrivateFile(file, "the file of keys", MAX_KEY_FILE_BYTES, { isShared: true }));
    if (lotIdsOf(keys).some((lotId) => keys.has(scopeText({ lotId }))))
      readPrivateFile(file, "the lot's secret", MAX_KEY_FILE_BYTES);
    return keys;
  } catch (error) {
    if (error instanceof FileFault) throw new Failure("Config_Keys", error.in(file));
    if (!(error instanceof Failure)) throw error;
    const remedy = error.code === "Key_Unreadable" ? "; name a file that rackbond seal or the portal made" : "";
    throw new Failure("Config_Keys", `${error.message}${remedy}`);
  }
}
