import { messageOf } from "../base/failure.ts";

// The result of a command that checks a server or a network: a line for each finding.

/** `warn` is also for what could not be checked, and `todo` for a step that is still to come. */
export type CheckState = "ok" | "warn" | "fail" | "todo";

interface Found {
  readonly state: CheckState;
  /** What was found. */
  readonly text: string;
  /** What follows from it while it lasts, as a sentence. */
  readonly consequence?: string | undefined;
  /** What to do about it, as a sentence. */
  readonly remedy?: string | undefined;
  /** It is not printed. */
  readonly watch?: Watch;
}

/** A fault with a key may wake somebody, so it must state its consequence. */
export type Finding = Found & ({ readonly consequence: string } | { readonly watch?: { readonly key?: never } });

/** What `rackbond notify` needs to follow a fault from one check to the next. */
export interface Watch {
  /** Names the fault within its subject, whatever its text says. A warning without a key is told to nobody. */
  readonly key?: string;
  /** The facts that the line rests on, besides its subject. The fault does not end while one of them is unknown. */
  readonly needs?: readonly string[];
  /** The facts, or whole subjects, that this line leaves unknown. */
  readonly unknown?: readonly string[];
}

export type CheckLine = Finding & {
  /** What was checked, in one word, such as "Gas". */
  readonly subject: string;
};

/** A remedy may name this command only for a fault that makes it fail. */
export const ORACLE_CHECK = "`rackbond oracle check`";

/** The consequence of a check that could not run. */
export const UNSEEN = "Until this check runs again, a fault that it would find stays unseen";

/** A finding's sentences, without the last full stop. */
export function joinSentences({ text, consequence, remedy }: Finding): string {
  return [text, consequence, remedy].filter((part) => part !== undefined).join(". ");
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
