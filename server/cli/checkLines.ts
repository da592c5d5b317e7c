import { printable } from "../protocol/printable.ts";
import { joinSentences, type CheckLine } from "../status/findings.ts";
import { jsonText } from "./printer.ts";

/** The lines for a terminal. They can hold other people's texts, which must not steer it. */
export function checkText(lines: readonly CheckLine[]): string {
  const width = Math.max(...lines.map(({ subject }) => subject.length));
  const shown = lines.map((line) => {
    const { state, subject } = line;
    return `${printable(`${(state === "fail" ? "FAIL" : state).padEnd(4)}  ${subject.padEnd(width)}  ${joinSentences(line)}`)}\n`;
  });
  return shown.join("");
}

/** Prints the lines, or one line of JSON. The exit code is 1 if one of them fails. */
export function printChecks(lines: readonly CheckLine[], isJson: boolean): void {
  const hasFailed = lines.some(({ state }) => state === "fail");
  const checks = lines.map(({ watch: _, ...line }) => line);
  process.stdout.write(isJson ? `${jsonText({ hasFailed, checks })}\n` : checkText(lines));
  if (hasFailed) process.exitCode = 1;
}
