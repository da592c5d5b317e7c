import { createHash } from "node:crypto";
import { chmodSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";

import { replaceFileSync } from "../base/disk.ts";
import { Failure } from "../base/failure.ts";
import { addressOf, ticketsText, type Ticket } from "../protocol/compute/ssh.ts";

// The files that the bastion's sshd reads: one line for each key, and the tickets that the key's forced command prints.

/** A key that the bastion knows until a time. It has no ticket while its host is not open. */
export interface Pass {
  /** In its canonical form (`sshKeyIn`). */
  readonly accessKey: string;
  /** Unix seconds, by this machine's clock. */
  readonly untilAt: number;
  readonly tickets: readonly Ticket[];
}

export const KEYS_FILE = "authorized_keys";

/** A time as `expiry-time` takes it. OpenSSH reads the Z for UTC since version 9.1. */
function expiryOf(untilAt: number): string {
  return `${new Date(untilAt * 1000).toISOString().slice(0, 19).replace(/\D/g, "")}Z`;
}

/** Returns a function that makes the files in a folder say exactly these passes. */
export function openBastion(folder: string): (passes: readonly Pass[]) => void {
  if (!/^\/[\w./-]+$/.test(folder))
    throw new Failure("Config_Invalid", `a shell reads the path ${folder}; choose one of letters, digits and / . _ -`);
  const ticketsFolder = join(folder, "tickets");
  mkdirSync(ticketsFolder, { recursive: true });
  // The bastion's account may read the file that its command names, but not list the others.
  chmodSync(ticketsFolder, 0o711);
  let written: Map<string, string> | undefined;

  return (passes) => {
    const files = new Map<string, string>();
    // sshd takes the first line with a key, and anyone can allocate with another's key. So one line has all its hosts.
    const lines = [...Map.groupBy(passes, ({ accessKey }) => accessKey)].map(([accessKey, own]) => {
      const tickets = own.flatMap((pass) => pass.tickets);
      const file = join(ticketsFolder, createHash("sha256").update(accessKey).digest("hex"));
      files.set(file, ticketsText(tickets));
      const targets = [...new Set(tickets.map(({ login }) => `permitopen="${addressOf(login)}"`))];
      // Without a `permitopen`, `port-forwarding` would allow every target.
      const forwarding = targets.length === 0 ? [] : ["port-forwarding", ...targets];
      const expiry = `expiry-time="${expiryOf(own.reduce((lastAt, { untilAt }) => Math.max(lastAt, untilAt), 0))}"`;
      return `${["restrict", ...forwarding, expiry, `command="cat ${file}"`].join(",")} ${accessKey}\n`;
    });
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
