import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";

import type { Input } from "../../actions/action.ts";
import { handOverOf } from "../../actions/compute/book.ts";
import { ALLOCATION } from "../../actions/compute/fields.ts";
import { notOpen } from "../../actions/compute/renting.ts";
import { switchField } from "../../actions/fields.ts";
import { countField } from "../../actions/quantities.ts";
import { Failure } from "../../base/failure.ts";
import { environmentForOthers } from "../../base/subprocess.ts";
import { followBook, isOfRental, type BookAt } from "../../chain/computeBook.ts";
import { utcText } from "../../protocol/calendar.ts";
import { accessOf, unfinishedFrom, type Placed } from "../../protocol/compute/allocations.ts";
import { cutText, hasGrace } from "../../protocol/compute/cuts.ts";
import type { ChainContext, VerbResult } from "../verb.ts";
import { bastionOf, deadlineText, isSimulated, lineOf, reach, SIMULATED, stemOf } from "./connection.ts";
import { folderOf, openIdentities, type KeyOptions } from "./identities.ts";

// `compute ssh`: logs in on a rented host. It needs the SSH key, but not the account's.

export const SSH_FIELDS = {
  allocation: ALLOCATION,
  host: { ...countField({ en: "Host", ja: "ホスト" }, "which of its hosts", 1, 4_096, "number"), byDefault: "1" },
  wait: {
    ...countField({ en: "Wait", ja: "待ち時間" }, "seconds to wait until it opens", 0, 7_200, "seconds"),
    byDefault: "0",
  },
  print: switchField({ en: "Print", ja: "表示" }, "print the ssh line instead of running it"),
};

const RETRY_MS = 5_000;
const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

export async function ssh(
  context: ChainContext,
  input: Input<typeof SSH_FIELDS>,
  options: KeyOptions,
  command: readonly string[],
): Promise<VerbResult> {
  const { provider, deployment } = context;
  await handOverOf(context);
  const identityOf = await openIdentities(options);
  const read = followBook(provider, deployment, 1);
  const untilMs = performance.now() + Number(input.wait) * 1_000;
  let said = "";
  for (let isFirst = true; ; isFirst = false) {
    if (!isFirst) await sleep(RETRY_MS);
    const market = await read();
    if (market === undefined) {
      if (performance.now() < untilMs) continue;
      throw new Failure("Chain_NodeLate", "the chain node does not have its newest block yet; try again");
    }
    const cuts = [...market.cuts.values()].filter((cut) => isOfRental(market, cut, input.allocation));
    const alert = cuts.length === 0 ? "" : `allocation ${input.allocation}: ${cutText(cuts)}\n`;
    if (alert !== said) process.stderr.write((said = alert));
    const placed = runningOf(market, input.allocation);
    const { allocationId, accessKey, gpuCount } = placed.allocation;
    bastionOf(placed.series);
    if (isSimulated(deployment, placed.series))
      throw new Failure("Compute_NoLogin", `${SIMULATED}. Install openssh-server, and start the demo without root`);
    const hostCount = gpuCount / placed.series.hosting!.hostGpuCount;
    if (input.host > hostCount)
      throw new Failure("Config_BadValue", `--host: allocation ${allocationId} has ${hostCount}; choose one of them`);
    const identityFile = identityOf(accessKey);
    if (identityFile === undefined)
      throw new Failure(
        "Config_NoIdentity",
        `the key of allocation ${allocationId} is not here; name it with --identity`,
      );
    const stem = stemOf(folderOf(options), deployment, allocationId);
    const hosts = await reach(placed, { stem, identityFile });
    const host = hosts[Number(input.host) - 1];
    if (host !== undefined && host.fault === undefined) {
      if (cuts.length === 0)
        process.stderr.write(`allocation ${input.allocation}: ${deadlineText(placed, market.nowAt)}\n`);
      // Without `--`, ssh would take a command that begins with a dash for its own options.
      const words = command.length === 0 ? host.words : [...host.words, "--", ...command];
      const json = { allocationId, ssh: lineOf(words) };
      if (input.print === true || context.isJson) return { json, lines: [json.ssh] };
      process.exitCode = await attended(words);
      return { json, lines: [] };
    }
    if (performance.now() < untilMs) continue;
    const { fromAt, untilAt } = accessOf(placed);
    const remedy =
      fromAt > market.nowAt
        ? `Its hours begin at ${utcText(fromAt)}; --wait waits for the host`
        : untilAt <= market.nowAt
          ? "Its hours are over, and another buyer may have the host"
          : `If that lasts, leave with "rackbond compute stop --allocation ${allocationId} --complain"`;
    const cause = host?.fault ?? "its hosts are named in the hour before it begins";
    throw new Failure("Compute_NoLogin", `no login to allocation ${allocationId}: ${cause}. ${remedy}`);
  }
}

/** An allocation, or its extension if it is over. It is never chosen by its key, which a stranger can copy. */
function runningOf(market: BookAt, allocationId: bigint): Placed {
  const { book, cuts, nowAt } = market;
  const running =
    unfinishedFrom(book, allocationId, nowAt) ??
    [...cuts.values()].find((cut) => hasGrace(cut, nowAt) && isOfRental(market, cut, allocationId));
  if (running === undefined) throw notOpen(allocationId);
  return running;
}

/** Runs ssh on this terminal, and returns its exit code. */
async function attended([program, ...args]: readonly string[]): Promise<number> {
  const child = spawn(program!, args, { stdio: "inherit", env: environmentForOthers() });
  const passOn = (signal: NodeJS.Signals) => void child.kill(signal);
  for (const signal of SIGNALS) process.on(signal, passOn);
  try {
    await once(child, "exit");
    return child.exitCode ?? 255;
  } finally {
    for (const signal of SIGNALS) process.off(signal, passOn);
  }
}
