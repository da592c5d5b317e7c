import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";

import { Type, type Static } from "typebox";
import { Check } from "typebox/value";

import { replaceFileSync } from "../../base/disk.ts";
import { Failure, messageOf } from "../../base/failure.ts";
import { takeLock } from "../../base/lock.ts";
import { ChallengeSchema } from "../../schemas/session.ts";

// What the commands of an account without a key remember between their runs. It has cookies, so only its owner can read it.

const Text = Type.String();
const MessageSchema = Type.Object({
  digest: Text,
  safeHash: Text,
  signature: Type.Optional(Text),
  isUsed: Type.Optional(Type.Boolean()),
});
const BatchSchema = Type.Object({
  /** The digest of the command that saved it. */
  command: Text,
  file: Text,
  calls: Type.Array(Type.Object({ to: Text, data: Text })),
  /** The newest block when it was saved. */
  blockNumber: Type.Integer(),
});
const SessionSchema = Type.Object({
  version: Type.Literal(1),
  chainId: Type.Integer(),
  account: Text,
  /** By the address of the portal. */
  signIns: Type.Record(
    Text,
    Type.Object({
      cookie: Type.Optional(Text),
      challenge: Type.Optional(ChallengeSchema),
      secret: Type.Optional(Text),
    }),
  ),
  /** The messages that wait, with the values that they were made with. By command, or by portal for a sign-in. */
  signing: Type.Record(
    Text,
    Type.Object({ messages: Type.Array(MessageSchema), pins: Type.Record(Text, Type.Unknown()) }),
  ),
  /** The batches that are not known to be executed. */
  batches: Type.Array(BatchSchema),
});

export type SavedMessage = Static<typeof MessageSchema>;
export type SavedBatch = Static<typeof BatchSchema>;

export interface Session {
  readonly state: Static<typeof SessionSchema>;
  save(): void;
}

/** Locks and reads the file for the time of some work. */
export async function withSession<T>(
  named: string | undefined,
  chainId: number,
  account: string,
  work: (session: Session) => T | Promise<T>,
): Promise<T> {
  const home = process.env["HOME"] || homedir();
  const file = resolve(named ?? join(home, ".rackbond", "accounts", `${chainId}-${account}.json`));
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  } catch (error) {
    throw unusable(file, `cannot be written (${messageOf(error)})`);
  }
  const remedy = "wait until that command has ended";
  const unlock = takeLock(`${file}.lock`, { code: "Send_Locked", what: `the session file ${file}`, remedy });
  try {
    const state: Session["state"] = existsSync(file)
      ? stateIn(file)
      : { version: 1, chainId, account, signIns: {}, signing: {}, batches: [] };
    if (state.chainId !== chainId || state.account !== account)
      throw unusable(file, `belongs to ${state.account} on chain ${state.chainId}`);
    return await work({ state, save: () => replaceFileSync(file, JSON.stringify(state, markBigint)) });
  } finally {
    unlock();
  }
}

function stateIn(file: string): Session["state"] {
  let state: unknown;
  try {
    state = JSON.parse(readFileSync(file, "utf8"), reviveBigint);
  } catch {
    state = undefined; // the parser's message could quote a cookie
  }
  if (!Check(SessionSchema, state)) throw unusable(file, "cannot be read as a session file");
  return state;
}

function unusable(file: string, cause: string): Failure {
  return new Failure(
    "Config_Session",
    `the file ${file}, which keeps a multisig's sign-ins and pending batches, ${cause}; name another with --session`,
  );
}

function markBigint(_: string, value: unknown): unknown {
  return typeof value === "bigint" ? { bigint: String(value) } : value;
}

function reviveBigint(_: string, value: unknown): unknown {
  return typeof value === "object" && value !== null && "bigint" in value ? BigInt(String(value.bigint)) : value;
}
