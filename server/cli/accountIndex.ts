import {
  accessSync,
  constants,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
} from "node:fs";
import { homedir, tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";

import { id, type JsonRpcProvider } from "ethers";

import { replaceFileSync } from "../base/disk.ts";
import { messageOf } from "../base/failure.ts";
import { takeLock } from "../base/lock.ts";
import { isLocalChain } from "../chain/pace.ts";
import { readAfter, readLastSent, type LastSentRecord } from "./lastSent.ts";

// Lists the state files in which one account has unfinished work on one chain, so that a command finds them from any
// working folder. The index lies in the home folder, or in the temporary folder if that cannot be written. It also has
// the account's last transaction.

/** The state files of verbs and those of deployments have different formats. */
type Kind = "verb" | "deployment";

export interface Entry {
  readonly stateFile: string;
  /** The place for a copy of the state file, which outlasts the working folder. */
  readonly copyFile: string;
  remove(): void;
}

export interface AccountIndex {
  entries(kind: Kind): Entry[];
  /** Keeps all other commands of the account out, and returns a function that releases the lock. */
  lock(): () => void;
  /** Lists a state file. Does nothing unless this command has the lock. */
  add(kind: Kind, stateFile: string): Entry | undefined;
  /** It needs no lock. A local chain has none, because its one node is never late. */
  readonly lastSent: LastSentRecord | undefined;
}

/** Finds the index of an account. Nothing is written before it is locked, or a transaction is settled. */
export async function accountIndex(provider: JsonRpcProvider, chainId: number, account: string): Promise<AccountIndex> {
  const { prefix, places } = await locateIndex(provider, chainId);
  const name = `${prefix}${account}`;
  let lockedFolder: string | undefined;
  const entryIn = (file: string): Entry => ({
    stateFile: readFileSync(file, "utf8"),
    copyFile: `${file}.json`,
    remove() {
      // Another folder may be read-only, and a command that has paid must not fail while it tidies up.
      if (dirname(file) === lockedFolder) for (const one of [`${file}.json`, file]) rmSync(one, { force: true });
    },
  });
  return {
    entries: (kind) =>
      places
        .flatMap(filesIn)
        .filter((file) => basename(file).startsWith(name) && file.endsWith(`.${kind}`))
        .map(entryIn),
    lock() {
      lockedFolder = firstWritable(places);
      if (lockedFolder === undefined) return () => undefined;
      return takeLock(join(lockedFolder, `${name}.lock`), {
        code: "Send_Locked",
        what: `the key of ${account}`,
        remedy: "wait until that command has ended, and check what it did before you run this one again",
      });
    },
    add(kind, stateFile) {
      if (lockedFolder === undefined) return undefined;
      const path = join(realpathSync(dirname(stateFile)), basename(stateFile));
      const file = join(lockedFolder, `${name}-${shortHash(path)}.${kind}`);
      if (!existsSync(file)) replaceFileSync(file, path);
      return entryIn(file);
    },
    lastSent: isLocalChain(chainId) ? undefined : lastSentRecord(places, name),
  };
}

/**
 * Lets a command see what this user's commands have just sent, with any key. Call it before the first read. It asks the
 * node nothing unless there is such a transaction.
 */
export async function catchUp(provider: JsonRpcProvider, chainId: number): Promise<void> {
  if (isLocalChain(chainId) || lastSentIn([homeFolder, temporaryFolder], `${chainId}-`) === undefined) return;
  const { prefix, places } = await locateIndex(provider, chainId);
  const sent = lastSentIn(places, `${prefix}0x`);
  if (sent === undefined) return;
  readAfter(provider, sent);
  // This moves the reads on to the head, so that they include what others have sent since.
  await provider.getBlockNumber();
}

/** The folders of a chain's index, and how the names of its files begin. */
async function locateIndex(provider: JsonRpcProvider, chainId: number) {
  // Many local chains have the same id, and a fork has that of a public chain. Their transactions must be kept apart.
  const instance = await instanceOf(provider);
  const origin = instance ?? (isLocalChain(chainId) ? (await provider.getBlock(0))?.hash : undefined);
  // The index of a development node is of no use once that node has ended.
  const places = instance === undefined ? [homeFolder, temporaryFolder] : [temporaryFolder];
  return { prefix: `${chainId}-${origin ? `${shortHash(origin)}-` : ""}`, places };
}

function lastSentIn(places: readonly Place[], prefix: string) {
  const files = places.flatMap(filesIn);
  return readLastSent(files.filter((file) => basename(file).startsWith(prefix) && file.endsWith(".last")));
}

function lastSentRecord(places: readonly Place[], name: string): LastSentRecord {
  return {
    read: () => lastSentIn(places, name),
    keep(sent) {
      for (const place of places) {
        try {
          mkdirSync(place(), { recursive: true, mode: 0o700 });
          replaceFileSync(join(place(), `${name}.last`), JSON.stringify(sent));
          return;
        } catch {
          // A command that has paid must not fail here.
        }
      }
    },
  };
}

/** The id that anvil and Hardhat draw at each start. Other nodes refuse the request, each in its own way. */
async function instanceOf(provider: JsonRpcProvider): Promise<string | undefined> {
  const answer = (await provider.send("hardhat_metadata", []).catch(() => null)) as { instanceId?: string } | null;
  return answer?.instanceId;
}

function shortHash(text: string): string {
  return id(text).slice(2, 18);
}

/** Names a folder for the index. Throws if this user has no such folder. */
type Place = () => string;

function homeFolder(): string {
  const home = process.env["HOME"] ?? homedir();
  if (home === "") throw new Error("HOME is empty");
  return join(home, ".rackbond", "unfinished");
}

function temporaryFolder(): string {
  const uid = process.getuid?.() ?? 0;
  const folder = join(process.env["TMPDIR"] || tmpdir(), `rackbond-unfinished-${uid}`);
  const owner = lstatSync(folder, { throwIfNoEntry: false })?.uid ?? uid;
  if (owner !== uid) throw new Error(`${folder} belongs to another user`);
  return folder;
}

function filesIn(place: Place): string[] {
  try {
    const folder = place();
    return readdirSync(folder).map((name) => join(folder, name));
  } catch {
    return []; // `firstWritable` creates the folder, or warns
  }
}

/** Creates the first folder that can be written, and warns if that is not the first choice. */
function firstWritable(places: readonly Place[]): string | undefined {
  const faults: string[] = [];
  const folder = places.find((place) => {
    try {
      mkdirSync(place(), { recursive: true, mode: 0o700 });
      accessSync(place(), constants.R_OK | constants.W_OK);
      return true;
    } catch (error) {
      faults.push(messageOf(error));
      return false;
    }
  })?.();
  if (faults.length > 0)
    process.stderr.write(
      `Warning: unfinished work is kept only in the state file${folder === undefined ? "" : ` and in ${folder}`} (${faults.join("; ")}). ` +
        `Set ${places[0] === homeFolder ? "HOME" : "TMPDIR"} to a folder that can be written, or repeat an interrupted command only with the same --state.\n`,
    );
  return folder;
}
