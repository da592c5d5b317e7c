import { FileFault, decodeText } from "../server/protocol/files/text.ts";

/** The text of a file that the visitor has chosen. An error names the file and the line. */
export async function readChosenText(file: File, maxBytes = file.size): Promise<string> {
  try {
    return decodeText(new Uint8Array(await file.slice(0, maxBytes).arrayBuffer()));
  } catch (error) {
    throw error instanceof FileFault ? new Error(error.in(file.name), { cause: error }) : error;
  }
}
