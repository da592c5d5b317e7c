import type { CallStep } from "../../actions/action.ts";
import { shellWord } from "../../protocol/shellWord.ts";
import { indented } from "../printer.ts";

/** What the signers of an account have to do next, and what follows then. */
export interface Turn {
  readonly from: string;
  readonly calls?: readonly CallStep[];
  readonly safeFile?: string;
  readonly messageFile?: string;
  readonly isSignIn?: boolean;
  /** The same command has more to do afterwards. */
  readonly runAgain: boolean;
  /** Another command that has to follow. */
  readonly nextCommand?: string | undefined;
}

/**
 * Ends a verb at the point where it would need the key. It is thrown, so that no verb goes on to report what has not
 * happened yet.
 */
export class SignersTurn extends Error {
  readonly turn: Turn;
  /** That of the plan, if the verb has one. */
  preview: object = {};

  constructor(turn: Turn) {
    super(`${turn.from} has to sign`);
    this.turn = turn;
  }

  result(): { json: object; lines: string[]; isAmiss: boolean } {
    const { from, safeFile = null, messageFile = null, runAgain, nextCommand = null } = this.turn;
    const calls = (this.turn.calls ?? []).map(({ to, data, label }) => ({ to, value: "0", data, label: label.en }));
    return {
      json: { isSent: false, from, preview: this.preview, calls, safeFile, messageFile, runAgain, nextCommand },
      lines: ["", ...(messageFile === null ? batchLines(this.turn) : messageLines(this.turn))],
      isAmiss: runAgain,
    };
  }
}

function messageLines({ from, messageFile, isSignIn }: Turn): string[] {
  return [
    `${from} has to ${isSignIn === true ? "sign in to the portal first" : "sign this"}. The message is in ${messageFile!}`,
    "Have it signed (docs/guide/multisig.md), and run the same command again with --signature.",
  ];
}

function batchLines({ from, calls = [], safeFile, runAgain, nextCommand }: Turn): string[] {
  return [
    `Nothing was sent. The batch for ${from} is in ${safeFile!}`,
    ...indented(calls.map(({ label, to }, place) => `${place + 1}. ${label.en} (to ${to})`)),
    "Import it into Safe's Transaction Builder once, or have your custodian send its transactions in their order.",
    `Check the result with: ${commandLine("multisig", "check", "HASH", "--safe-file", safeFile!)}`,
    ...(runAgain ? ["Another round is needed: run the same command again as soon as the batch is executed."] : []),
    ...(nextCommand === undefined ? [] : [`This is not all. As soon as the batch is executed, run: ${nextCommand}`]),
  ];
}

/** A command as a shell takes it. */
export function commandLine(...words: string[]): string {
  return ["rackbond", ...words.map(shellWord)].join(" ");
}
