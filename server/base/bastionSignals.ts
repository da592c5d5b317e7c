import { writeFileSync } from "node:fs";

import { SIGNALS } from "../protocol/compute/signals.ts";
import { addressOf, causeIn, UNATTENDED, type Login } from "../protocol/compute/ssh.ts";
import type { ProviderState } from "../schemas/compute/series.ts";
import { Failure } from "./failure.ts";
import { configure } from "./sshConfig.ts";
import { runToEnd } from "./subprocess.ts";

// Reads the signals of a seller's provider from its bastion, with OpenSSH's client. No private key is involved.

const LIMIT_SEC = 45;
/** A bastion can make ssh log without end. An honest one causes a few kilobytes. */
const MAX_LOG_LENGTH = 65_536;

/** What a bastion says about a series. */
export async function signalledBy(
  bastion: Login,
  scratch: string,
  seriesId: bigint,
  limitSec = LIMIT_SEC,
): Promise<ProviderState> {
  const keys = [SIGNALS.running(Date.now() / 1000), SIGNALS.ready(seriesId)];
  const [isRunning, isReady] = await acceptedBy(bastion, scratch, keys, limitSec);
  if (isRunning !== true) return "Down";
  return isReady === true ? "Ready" : "NotReady";
}

/** Whether a bastion would accept each of these public keys. Refuses one that does not answer with its host key. */
export async function acceptedBy(
  bastion: Login,
  scratch: string,
  keys: readonly string[],
  limitSec = LIMIT_SEC,
): Promise<boolean[]> {
  const files = keys.map((_, at) => `${scratch}/signal-${at}.pub`);
  for (const [at, file] of files.entries()) writeFileSync(file, `${keys[at]!}\n`, { mode: 0o600 });
  const options = ["IdentityAgent none", ...files.slice(1).map((file) => `IdentityFile "${file}"`)];
  const config = configure(`${scratch}/bastion`, files[0]!, [{ ...bastion, name: "bastion", options }]);
  const words = ["ssh", "-F", config, "-v", ...UNATTENDED, "bastion", "true"];
  const { out, fault } = await runToEnd(words, { limitSec, maxOutLength: MAX_LOG_LENGTH, isErrorOut: true });
  // An ssh that has started logs its version, and then the configuration that it reads.
  if (fault !== undefined && !out.includes("debug1: "))
    throw new Failure("Compute_NoSsh", `the seller's provider cannot be checked: ${fault}; install OpenSSH's client`);
  const log = out.trim().split(/[\r\n]+/);
  // ssh asks to be let in only after it has checked the host key.
  if (fault !== undefined && !log.some(isKeyRefused)) {
    const said = log.findLast((line) => !/^(debug|OpenSSH|$)/.test(line)) ?? fault;
    throw new Failure(
      "Compute_BastionSilent",
      `the bastion ${addressOf(bastion)} does not answer as its series says: ${causeIn(said)}. Nothing was paid; choose another series, or try later`,
    );
  }
  const accepted = log.filter((line) => line.startsWith("debug1: Server accepts key: "));
  return keys.map((_, at) => accepted.some((line) => line.includes(`signal-${at}.pub`)));
}

/** Whether ssh says that the server, whose host key was right, took none of its keys. */
export function isKeyRefused(said: string): boolean {
  return /Permission denied \([^()]*publickey/.test(said);
}
