import { createHash } from "node:crypto";
import { chmodSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";

import { replaceFileSync } from "../base/disk.ts";
import { Failure } from "../base/failure.ts";
import { isSignal } from "../protocol/compute/signals.ts";
import { addressOf, ticketsText, type Ticket } from "../protocol/compute/ssh.ts";

// The files that the bastion's sshd reads: an entry for each key, and the tickets that the key's forced command prints.

/** A key that the bastion knows until a time. It has no ticket while its host is not open. */
export interface Pass {
  /** In its canonical form (`sshKeyIn`). */
  readonly accessKey: string;
  /** Unix seconds, by this machine's clock. */
  readonly untilAt: number;
  readonly tickets: readonly Ticket[];
}

export const KEYS_FILE = "authorized_keys";

/** The lines of a key. OpenSSH before 9.1 skips the one with a time in UTC, and takes the one in this machine's zone. */
function entryOf(key: string, options: readonly string[], untilAt: number): string {
  const digitsOf = (at: number) => new Date(at * 1000).toISOString().slice(0, 19).replace(/\D/g, "");
  const times = [`${digitsOf(untilAt)}Z`, digitsOf(untilAt - 60 * new Date(untilAt * 1000).getTimezoneOffset())];
  return times.map((time) => `restrict,${options.join(",")},expiry-time="${time}" ${key}\n`).join("");
}

/** Returns a function that makes the files in a folder say exactly these passes and signals. */
export function openBastion(folder: string): (passes: readonly Pass[], signals?: readonly string[]) => void {
  if (!/^\/[\w./-]+$/.test(folder))
    throw new Failure("Config_Invalid", `a shell reads the path ${folder}; choose one of letters, digits and / . _ -`);
  const ticketsFolder = join(folder, "tickets");
  mkdirSync(ticketsFolder, { recursive: true });
  // The bastion's account may read the file that its command names, but not list the others.
  chmodSync(ticketsFolder, 0o711);
  let written: Map<string, string> | undefined;
  const granted = new Set<string>();

  return (passes, signals = []) => {
    // A buyer who allocates to the key of a signal must not set it.
    const buyers = passes.filter(({ accessKey }) => !isSignal(accessKey));
    const files = new Map<string, string>();
    // sshd takes the first line with a key, and anyone can allocate with another's key. So one line has all its hosts.
    const lines = [...Map.groupBy(buyers, ({ accessKey }) => accessKey)].map(([accessKey, own]) => {
      const tickets = own.flatMap((pass) => pass.tickets);
      const file = join(ticketsFolder, createHash("sha256").update(accessKey).digest("hex"));
      files.set(file, ticketsText(tickets));
      const targets = [...new Set(tickets.map(({ login }) => `permitopen="${addressOf(login)}"`))];
      for (const target of targets) granted.add(target);
      // Without a `permitopen`, `port-forwarding` would allow every target.
      const forwarding = targets.length === 0 ? [] : ["port-forwarding", ...targets];
      const lastAt = own.reduce((at, { untilAt }) => Math.max(at, untilAt), 0);
      return entryOf(accessKey, [...forwarding, `command="cat ${file}"`], lastAt);
    });
    lines.push(...signals.map((key) => `restrict,command="false" ${key}\n`));
    // The gate ends a connection only if the file still names the host that it has lost. An earlier buyer could
    // otherwise keep that host's sshd busy, and fail the test login that comes before the next buyer's ticket.
    lines.push(...[...granted].map((target) => `# ${target}\n`));
    files.set(join(folder, KEYS_FILE), lines.join(""));
    const changed = [...files].filter(([file, text]) => written?.get(file) !== text);
    if (changed.length === 0) return;
    written = undefined; // after a failed write, all is written again
    for (const [file, text] of changed) {
      replaceFileSync(file, text, 0o644);
      chmodSync(file, 0o644); // whatever the umask
    }
    for (const name of readdirSync(ticketsFolder))
      if (!files.has(join(ticketsFolder, name))) rmSync(join(ticketsFolder, name));
    written = files;
  };
}
