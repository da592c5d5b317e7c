import { readFileSync } from "node:fs";

import { Failure, codeOf, messageOf } from "../base/failure.ts";

/** The content of a state file: undefined if there is no file, and null if it is not JSON. */
export function readStateFile(file: string, kind: "deployment" | "command"): unknown {
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    if (codeOf(error) === "ENOENT") return undefined;
    throw new Failure(
      kind === "deployment" ? "Deploy_State" : "Send_State",
      `cannot read the state file ${file}: ${messageOf(error)}; check its permissions, or restore it from a copy`,
    );
  }
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}
