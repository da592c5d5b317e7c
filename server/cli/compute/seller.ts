import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { chainTimeAt, type ActionContext, type Plan } from "../../actions/action.ts";
import { bookOf, seriesOf } from "../../actions/compute/book.ts";
import { UNCHECKED, type AskProvider } from "../../actions/compute/providers.ts";
import { acceptedBy, signalledBy } from "../../base/bastionSignals.ts";
import { codeOf, Failure } from "../../base/failure.ts";
import { seriesName, type Series } from "../../protocol/compute/book.ts";
import { isSignalled } from "../../protocol/compute/signals.ts";
import type { ProviderState } from "../../schemas/compute/series.ts";
import { bastionOf, isSimulated } from "./connection.ts";
import { plainPath } from "./identities.ts";

// Asks a seller's bastion, before anything is paid, whether a buyer would be let in.

export { acceptedBy };

/** A provider needs a moment to see a new series. */
const RETRY_MS = 5_000;
const REMEDY = "Nothing was paid; choose another series, or try later";

async function readSignals(scratch: string, series: Series): Promise<ProviderState> {
  const ask = () => signalledBy(bastionOf(series), scratch, series.seriesId);
  const first = await ask();
  return first === "Ready" ? first : await sleep(RETRY_MS).then(ask);
}

/** Refuses a series whose bastion, provider or hosts are down. */
export async function checkSeller(scratch: string, series: Series): Promise<void> {
  demandReady(series, await readSignals(scratch, series));
}

function demandReady(series: Series, state: ProviderState): void {
  const name = `series ${seriesName(series.seriesId)}`;
  if (state === "Down")
    throw new Failure(
      "Compute_ProviderDown",
      `the provider of ${name}, which would let you in, is not running (or this machine's clock is wrong). ${REMEDY}`,
    );
  if (state === "NotReady")
    throw new Failure("Compute_HostsNotReady", `a host of ${name} has not passed its seller's check. ${REMEDY}`);
}

/** A series without a bastion, or with a simulated one, has no provider that could be down. */
async function readState(context: ActionContext, series: Series): Promise<ProviderState> {
  if (series.hosting === undefined || isSimulated(context.deployment, series)) return "Ready";
  if (!isSignalled(series.terms, await chainTimeAt(context))) return "Unchecked";
  const scratch = plainPath(mkdtempSync(join(tmpdir(), "rackbond-")));
  try {
    return await readSignals(scratch, series);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Asks the bastions themselves, where the portal asks its API. One that does not answer is down. */
export function askBastions(context: ActionContext): AskProvider {
  return async (seriesId) =>
    await readState(context, seriesOf(await bookOf(context), seriesId)).catch((error: unknown) => {
      if (codeOf(error) !== "Compute_BastionSilent" && codeOf(error) !== "Compute_BastionMalformed") throw error;
      return "Down" as const;
    });
}

/** The plan of a standing order, unless the bastion, provider or hosts of its series are down. */
export async function withSellerChecked(context: ActionContext, seriesId: bigint | string, plan: Plan): Promise<Plan> {
  const series = seriesOf(await bookOf(context), seriesId);
  const state = await readState(context, series);
  demandReady(series, state);
  return state === "Unchecked" ? { ...plan, warnings: [...(plan.warnings ?? []), UNCHECKED] } : plan;
}
