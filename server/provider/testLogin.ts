import { execFileSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";

import { environmentForOthers, runToEnd } from "../base/subprocess.ts";
import { addressOf, causeIn, sshWords, UNATTENDED, type Login } from "../protocol/compute/ssh.ts";
import { sshKeyIn } from "../protocol/compute/sshKey.ts";

/** Has a host opened for a key of the provider's own, and runs a command there. Throws unless that works. */
export type TestLogin = (openFor: (accessKey: string) => Promise<Login>) => Promise<void>;

const LIMIT_SEC = 30;

/** The provider runs on the bastion, so its login takes the same way to the host as a buyer's. Each run has a new key. */
export function testLoginIn(folder: string): TestLogin {
  const file = join(folder, "test-key");
  let accessKey: string | undefined;
  const makeKey = () => {
    rmSync(file, { force: true });
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", file], { env: environmentForOthers() });
    return sshKeyIn(readFileSync(`${file}.pub`, "utf8"))!;
  };
  return async (openFor) => {
    const login = await openFor((accessKey ??= makeKey()));
    const { fault } = await runToEnd([...sshWords(login, "host", file, UNATTENDED), "true"], { limitSec: LIMIT_SEC });
    if (fault === undefined) return;
    const remedy = "check the host's ADDRESS, HOST_KEY and clock, the firewall, and the log of its sshd";
    throw new Error(`no login at ${addressOf(login)}: ${causeIn(fault)}; ${remedy}`);
  };
}
