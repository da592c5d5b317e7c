import { open } from "node:fs/promises";

import { Failure, messageOf } from "../../base/failure.ts";
import { FileFault, decodeText } from "../../protocol/files/text.ts";
import { Refusal } from "../../protocol/refusal.ts";

/** The text of a file that the auditor named, if it is not too long. */
export async function readBounded(file: string, limitBytes: number): Promise<string> {
  const handle = await open(file).catch((error: unknown) => {
    throw new Failure("File_Unreadable", messageOf(error));
  });
  try {
    const { size } = await handle.stat();
    if (size > limitBytes)
      throw new Failure("File_TooLong", `${file} has ${size} bytes; at most ${limitBytes} are allowed`);
    return decodeText(await handle.readFile());
  } catch (error) {
    throw error instanceof FileFault ? new Failure("File_Unreadable", error.in(file)) : error;
  } finally {
    await handle.close();
  }
}

/** The JSON in a file, if it is not too long. */
export async function readJson(file: string, limitBytes: number): Promise<unknown> {
  const text = await readBounded(file, limitBytes);
  try {
    return JSON.parse(text);
  } catch {
    throw new Refusal("File_NotJson", { file });
  }
}
