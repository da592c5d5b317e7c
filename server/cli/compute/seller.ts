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

/** Refuses a series whose bastion, provider or hosts are down. */
export async function checkSeller(scratch: string, series: Series): Promise<void> {
  const ask = () => signalledBy(bastionOf(series), scratch, series.seriesId);
  const first = await ask();
  const state = first === "Ready" ? first : await sleep(RETRY_MS).then(ask);
  const name = `series ${seriesName(series.seriesId)}`;
  if (state === "Down")
    throw new Failure(
      "Compute_ProviderDown",
      `the provider of ${name}, which would let you in, is not running (or this machine's clock is wrong). ${REMEDY}`,
    );
  if (state === "NotReady")
    throw new Failure("Compute_HostsNotReady", `a host of ${name} has not passed its seller's check. ${REMEDY}`);
}

/** The plan of a standing order, once the provider of its series has passed `checkSeller`. */
export async function withSellerChecked(context: ActionContext, seriesId: bigint | string, plan: Plan): Promise<Plan> {
  const series = seriesOf(await bookOf(context), seriesId);
  if (series.hosting === undefined || isSimulated(context.deployment, series)) return plan;
  if (!isSignalled(series.terms, await chainTimeAt(context)))
    return { ...plan, warnings: [...(plan.warnings ?? []), UNCHECKED] };
  const scratch = plainPath(mkdtempSync(join(tmpdir(), "rackbond-")));
  try {
    await checkSeller(scratch, series);
    return plan;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
