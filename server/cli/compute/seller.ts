import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import { Failure } from "../../base/failure.ts";
import { runToEnd } from "../../base/subprocess.ts";
import { seriesName, type Series } from "../../protocol/compute/book.ts";
import { hasStatement } from "../../protocol/compute/machine.ts";
import { SIGNALS } from "../../protocol/compute/signals.ts";
import { addressOf, causeIn, UNATTENDED, type Login } from "../../protocol/compute/ssh.ts";
import { bastionOf, configure } from "./connection.ts";

// Asks a seller's bastion, before anything is paid, whether a buyer would be let in.

const LIMIT_SEC = 45;
/** A provider needs a moment to see a new series. */
const RETRY_MS = 5_000;
const REMEDY = "Nothing was paid; choose another series, or try later";

/** Refuses a series whose bastion, provider or hosts are down. Returns false if its provider is too old to tell. */
export async function checkSeller(scratch: string, series: Series): Promise<boolean> {
  const ask = () =>
    acceptedBy(bastionOf(series), scratch, [
      SIGNALS.installed(),
      SIGNALS.running(Date.now() / 1000),
      SIGNALS.ready(series.seriesId),
    ]);
  const first = await ask();
  if (!first.includes(true) && !hasStatement(series.hosting!.bastion.hostKey)) return false;
  const [, isRunning, isReady] = first.includes(false) ? await sleep(RETRY_MS).then(ask) : first;
  const name = `series ${seriesName(series.seriesId)}`;
  if (isRunning !== true)
    throw new Failure(
      "Compute_ProviderDown",
      `the provider of ${name}, which would let you in, is not running or needs an upgrade (or this machine's clock is wrong). ${REMEDY}`,
    );
  if (isReady !== true)
    throw new Failure("Compute_HostsNotReady", `a host of ${name} has not passed its seller's check. ${REMEDY}`);
  return true;
}

/** Whether a bastion would accept each of these public keys. Refuses one that does not answer with its host key. */
export async function acceptedBy(bastion: Login, scratch: string, keys: readonly string[]): Promise<boolean[]> {
  const files = keys.map((_, at) => `${scratch}/signal-${at}.pub`);
  for (const [at, file] of files.entries()) writeFileSync(file, `${keys[at]!}\n`, { mode: 0o600 });
  const options = ["IdentityAgent none", ...files.slice(1).map((file) => `IdentityFile "${file}"`)];
  const config = configure(`${scratch}/bastion`, files[0]!, [{ ...bastion, name: "bastion", options }]);
  const logFile = `${scratch}/bastion.log`;
  writeFileSync(logFile, "");
  const words = ["ssh", "-F", config, "-v", "-E", logFile, ...UNATTENDED, "bastion", "true"];
  const { fault } = await runToEnd(words, { limitSec: LIMIT_SEC });
  const log = readFileSync(logFile, "utf8")
    .trim()
    .split(/[\r\n]+/);
  // ssh asks to be let in only after it has checked the host key.
  if (fault !== undefined && !log.some((line) => /Permission denied \([^)]*publickey/.test(line))) {
    const said = log.findLast((line) => !/^(debug|OpenSSH|$)/.test(line)) ?? fault;
    const cause = `the bastion ${addressOf(bastion)} does not answer as its series says: ${causeIn(said)}`;
    throw new Failure("Compute_BastionSilent", `${cause}. ${REMEDY}`);
  }
  const accepted = log.filter((line) => line.startsWith("debug1: Server accepts key: "));
  return keys.map((_, at) => accepted.some((line) => line.includes(`signal-${at}.pub`)));
}
