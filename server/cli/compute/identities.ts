import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve, sep } from "node:path";

import { Option } from "commander";

import { replaceFileSync } from "../../base/disk.ts";
import { Failure, messageOf } from "../../base/failure.ts";
import { runToEnd } from "../../base/subprocess.ts";
import { sshKeyIn } from "../../protocol/compute/sshKey.ts";
import { printable } from "../../protocol/printable.ts";

// A buyer's SSH keys. They lie in a folder of their own, named by their public half, so that the chain says which one
// an allocation needs.

export interface KeyOptions {
  readonly folder?: string;
  readonly identity?: string;
}

/** A private key's file, and its public half. */
export interface Identity {
  readonly file: string;
  readonly accessKey: string;
}

const LIMIT_SEC = 30;

export function keyOptions(): Option[] {
  return [
    new Option("--folder <folder>", "folder for SSH keys and configurations (default: ~/.rackbond/ssh)"),
    new Option("--identity <file>", "your own private SSH key, with its .pub beside it"),
  ];
}

/** A full path that ssh's configuration and a shell both read as it is, between double quotes. */
export function plainPath(path: string): string {
  const full = resolve(path).replaceAll(sep, "/");
  if (/["%$`\\!\p{C}]/u.test(full))
    throw new Failure("Config_BadPath", `ssh would misread ${printable(full)}; choose a path without " % $ \` \\ or !`);
  return full;
}

export function folderOf({ folder }: KeyOptions): string {
  return plainPath(folder ?? join(process.env["HOME"] ?? homedir(), ".rackbond", "ssh"));
}

function keptFileOf(options: KeyOptions, accessKey: string): string {
  return `${folderOf(options)}/key-${createHash("sha256").update(accessKey).digest("hex").slice(0, 16)}`;
}

/** Makes a key in a folder for temporary files. */
export async function freshIdentity(scratch: string): Promise<Identity> {
  const file = plainPath(join(scratch, "key"));
  const words = ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "rackbond", "-f", file];
  const { fault } = await runToEnd(words, { limitSec: LIMIT_SEC });
  if (fault !== undefined)
    throw new Failure("Compute_NoSsh", `no key could be made: ${fault}; install OpenSSH's client`);
  return { file, accessKey: sshKeyIn(readFileSync(`${file}.pub`, "utf8"))! };
}

/** Copies a fresh key to the buyer's folder, and waits until the disk has it. */
export function kept(options: KeyOptions, { file: fresh, accessKey }: Identity): Identity {
  const file = keptFileOf(options, accessKey);
  try {
    mkdirSync(folderOf(options), { recursive: true, mode: 0o700 });
    replaceFileSync(file, readFileSync(fresh, "utf8"));
    replaceFileSync(`${file}.pub`, `${accessKey}\n`);
  } catch (error) {
    const remedy = "name a folder that can be written with --folder, or your own key with --identity";
    throw new Failure("Compute_NoSsh", `the new SSH key cannot be kept (${messageOf(error)}); ${remedy}`);
  }
  return { file, accessKey };
}

/** The key in a file. Refuses one that cannot sign unattended, because each of its logins would fail. */
export async function identityIn(given: string): Promise<Identity> {
  const file = plainPath(given);
  const { out, fault } = await runToEnd(["ssh-keygen", "-y", "-P", "", "-f", file], { limitSec: LIMIT_SEC });
  const isInAgent = async () =>
    (await runToEnd(["ssh-add", "-T", `${file}.pub`], { limitSec: LIMIT_SEC })).fault === undefined;
  if (fault !== undefined && !(await isInAgent()))
    throw new Failure(
      "Config_NoIdentity",
      `${file} cannot be used: ${fault}; if it has a passphrase, run ssh-add first`,
    );
  const accessKey = sshKeyIn(fault === undefined ? out : readFileSync(`${file}.pub`, "utf8"));
  if (accessKey === undefined) throw new Failure("Config_NoIdentity", `no host would take ${file}; use an Ed25519 key`);
  return { file, accessKey };
}

/** Returns a function that finds the file with the private half of an allocation's key, if this machine has it. */
export async function openIdentities(options: KeyOptions): Promise<(allocated: string) => string | undefined> {
  const own = options.identity === undefined ? undefined : await identityIn(options.identity);
  return (allocated) => {
    const accessKey = sshKeyIn(allocated);
    if (accessKey === undefined) return undefined;
    if (accessKey === own?.accessKey) return own.file;
    const file = keptFileOf(options, accessKey);
    return existsSync(file) ? file : undefined;
  };
}
