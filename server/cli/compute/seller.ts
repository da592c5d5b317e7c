import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { chainTimeAt, type ActionContext, type Plan } from "../../actions/action.ts";
import { bookOf, seriesOf } from "../../actions/compute/book.ts";
import { UNCHECKED } from "../../actions/compute/providers.ts";
import { acceptedBy, signalledBy } from "../../base/bastionSignals.ts";
import { Failure } from "../../base/failure.ts";
import { seriesName, type Series } from "../../protocol/compute/book.ts";
import { isSignalled } from "../../protocol/compute/signals.ts";
import { bastionOf, isSimulated } from "./connection.ts";
import { plainPath } from "./identities.ts";

// Asks a seller's bastion, before anything is paid, whether a buyer would be let in.

export { acceptedBy };

/** A provider needs a moment to see a new series. */
const RETRY_MS = 5_000;
const REMEDY = "Nothing was paid; choose another series, or try later";

/** Refuses a series whose bastion, provider or hosts are down. Returns false if its provider is too old to tell. */
export async function checkSeller(scratch: string, series: Series): Promise<boolean> {
  const ask = () =>
    signalledBy(bastionOf(series), scratch, { seriesId: series.seriesId, statedKey: series.hosting!.bastion.hostKey });
  const first = await ask();
  if (first === "NoSignals") return false;
  const state = first === "Ready" ? first : await sleep(RETRY_MS).then(ask);
  const name = `series ${seriesName(series.seriesId)}`;
  if (state === "Down" || state === "NoSignals")
    throw new Failure(
      "Compute_ProviderDown",
      `the provider of ${name}, which would let you in, is not running or needs an upgrade (or this machine's clock is wrong). ${REMEDY}`,
    );
  if (state === "NotReady")
    throw new Failure("Compute_HostsNotReady", `a host of ${name} has not passed its seller's check. ${REMEDY}`);
  return true;
}

/** The plan of a standing order, once the provider of its series has passed `checkSeller`. */
export async function withSellerChecked(context: ActionContext, seriesId: bigint | string, plan: Plan): Promise<Plan> {
  const series = seriesOf(await bookOf(context), seriesId);
  if (series.hosting === undefined || isSimulated(context.deployment, series)) return plan;
  const isAsked = isSignalled(series.terms, await chainTimeAt(context));
  const scratch = plainPath(mkdtempSync(join(tmpdir(), "rackbond-")));
  try {
    if (isAsked && (await checkSeller(scratch, series))) return plan;
    return { ...plan, warnings: [...(plan.warnings ?? []), UNCHECKED] };
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
