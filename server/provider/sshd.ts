import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

import { freePort } from "../base/freePort.ts";
import { endWithProgram } from "../base/signals.ts";
import { SHIPPED_FOLDER } from "./shipped.ts";

// An sshd on a loopback port, with a shipped configuration and a host key of its own: for the demo and for tests.

export const SSHD = "/usr/sbin/sshd";

export interface LocalSshd {
  readonly pid: number;
  readonly port: number;
  readonly hostKey: string;
  readonly hostKeyFile: string;
  /** Stops listening. Sessions that are open go on. */
  stop(): Promise<void>;
}

/** `options` come before those of the shipped configuration, such as `AllowUsers=someone`. */
export async function startSshd(
  folder: string,
  role: "bastion" | "host",
  options: string[],
  program = SSHD,
): Promise<LocalSshd> {
  const keyFile = join(folder, `${role}-key`);
  if (!existsSync(keyFile)) await promisify(execFile)("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyFile]);
  // An sshd of root needs this folder, which otherwise the system's own sshd makes.
  if (process.getuid?.() === 0) mkdirSync("/run/sshd", { recursive: true, mode: 0o755 });
  const port = await freePort();
  const own = [`ListenAddress=127.0.0.1:${port}`, "StrictModes=no", ...options].flatMap((option) => ["-o", option]);
  // The first value of an option counts, but host keys add up. So the file's lines are passed without its host key, and
  // without what names the accounts and programs of an installed machine.
  const shipped = readFileSync(join(SHIPPED_FOLDER, role, `${role}-sshd.conf`), "utf8")
    .split("\n")
    .filter((line) => /^(?!HostKey |AllowUsers |AuthorizedKeys)\w/.test(line))
    .flatMap((line) => ["-o", line]);
  const args = ["-D", "-e", "-f", "/dev/null", "-h", keyFile, ...own, ...shipped];
  const child = spawn(program, args, { stdio: ["ignore", "ignore", "pipe"] });
  const ended = once(child, "exit");
  // A terminal that closes makes sshd restart, and it can miss a gentler signal meanwhile.
  endWithProgram(child, "SIGKILL");
  await new Promise<void>((resolve, reject) => {
    let said = "";
    child.stderr.setEncoding("utf8").on("data", (chunk: string) => {
      said = (said + chunk).slice(-1_000);
      if (said.includes("Server listening")) resolve();
    });
    ended.then(() => reject(new Error(`sshd ended: ${said.trim()}`)), reject);
  });
  return {
    pid: child.pid!,
    port,
    hostKey: readFileSync(`${keyFile}.pub`, "utf8").split(" ").slice(0, 2).join(" "),
    hostKeyFile: `${keyFile}.pub`,
    async stop() {
      child.kill("SIGKILL");
      await ended;
      child.stderr.destroy();
    },
  };
}
