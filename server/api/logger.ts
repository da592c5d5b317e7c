import type { Config } from "../base/config.ts";
import { codeOf } from "../base/failure.ts";
import { Refusal } from "../protocol/refusal.ts";
import { explained } from "../wording/refusals/explain.ts";

/** The options of a server's log. */
export function loggerOf(
  { logLevel }: Pick<Config, "logLevel">,
  stream: { write(line: string): void } = process.stderr,
) {
  return {
    level: logLevel,
    stream,
    redact: ["*.password", "*.authorization", "*.cookie", "*.privateKey", "*.databaseUrl"],
    serializers: { err: shownError },
  };
}

/** An error as it is logged: without parameters of queries, and without passwords in addresses. */
function shownError(error: Error) {
  const hide = (text: string | undefined) => (text ?? "").replace(/(:\/\/[^\s:/@]*):[^\s@]*@/g, "$1:***@");
  const message = error instanceof Refusal ? explained(error) : error.message;
  return { type: error.name, code: codeOf(error), message: hide(message), stack: hide(error.stack) };
}
