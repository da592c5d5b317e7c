import { messageOf } from "../base/failure.ts";

// The result of a command that checks a server or a network: a line for each finding.

/** `warn` is also for what could not be checked, and `todo` for a step that is still to come. */
export type CheckState = "ok" | "warn" | "fail" | "todo";

export interface Finding {
  readonly state: CheckState;
  /** What was found. */
  readonly text: string;
  /** What to do about it, as a sentence. */
  readonly remedy?: string | undefined;
  /** It is not printed. */
  readonly watch?: Watch;
}

/** What `rackbond notify` needs to follow a fault from one check to the next. */
export interface Watch {
  /** Names the fault within its subject, whatever its text says. A warning without a key is told to nobody. */
  readonly key?: string;
  /** The facts that the line rests on, besides its subject. The fault does not end while one of them is unknown. */
  readonly needs?: readonly string[];
  /** The facts, or whole subjects, that this line leaves unknown. */
  readonly unknown?: readonly string[];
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
    return [{ subject, state: "fail", text: messageOf(error), watch: { unknown: [subject] } }];
  }
}
