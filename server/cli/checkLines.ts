import { messageOf } from "../base/failure.ts";
import { printable } from "../protocol/printable.ts";
import { jsonText } from "./printer.ts";

// The result of a command that checks a server or a network: a line for each finding.

/** `warn` is also for what could not be checked, and `todo` for a step that is still to come. */
export type CheckState = "ok" | "warn" | "fail" | "todo";

export interface Finding {
  readonly state: CheckState;
  /** What was found. */
  readonly text: string;
  /** What to do about it, as a sentence. */
  readonly remedy?: string | undefined;
}

export interface CheckLine extends Finding {
  /** What was checked, in one word, such as "Gas". */
  readonly subject: string;
}

/** Runs one check. If it throws, the error becomes a line that fails, so that the other checks are still shown. */
export async function checked(
  subject: string,
  check: () => Finding | readonly Finding[] | Promise<Finding | readonly Finding[]>,
): Promise<CheckLine[]> {
  try {
    return [await check()].flat().map((finding) => ({ subject, ...finding }));
  } catch (error) {
    return [{ subject, state: "fail", text: messageOf(error) }];
  }
}

/** The lines for a terminal. They can hold other people's texts, which must not steer it. */
export function checkText(lines: readonly CheckLine[]): string {
  const width = Math.max(...lines.map(({ subject }) => subject.length));
  const shown = lines.map(({ state, subject, text, remedy }) => {
    const said = remedy === undefined ? text : `${text}. ${remedy}`;
    return `${printable(`${(state === "fail" ? "FAIL" : state).padEnd(4)}  ${subject.padEnd(width)}  ${said}`)}\n`;
  });
  return shown.join("");
}

/** Prints the lines, or one line of JSON. The exit code is 1 if one of them fails. */
export function printChecks(lines: readonly CheckLine[], isJson: boolean): void {
  const hasFailed = lines.some(({ state }) => state === "fail");
  process.stdout.write(isJson ? `${jsonText({ hasFailed, checks: lines })}\n` : checkText(lines));
  if (hasFailed) process.exitCode = 1;
}
