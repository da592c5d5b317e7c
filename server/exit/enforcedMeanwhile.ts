import { recordOf } from "../actions/operator/price.ts";
import { lotsOf } from "../actions/pledged.ts";
import { Failure } from "../base/failure.ts";
import { hintedEvents } from "../protocol/searches.ts";
import { stateOf } from "./places.ts";
import type { Exit } from "./steps.ts";

/**
 * Refuses to move an enforced loan to a successor that was created before the enforcement, unless it lists a lease for
 * each lot. A draw checks that a listed lease is intact and paid, but nothing shows it that hourly rent has failed.
 */
export async function demandKnownEnforcement(exit: Exit, from: string, to: string): Promise<void> {
  const { facility, released } = exit.contracts;
  if (released !== undefined || (await stateOf(exit, from)) !== "Enforcement") return;
  const leaseIds = await Promise.all((await lotsOf(exit, from)).map((lotId) => facility(to).listedLeaseOf(lotId)));
  if (!leaseIds.includes(0n)) return;
  const old = facility(from);
  const [declared] = await hintedEvents(exit, old, old.filters.DefaultDeclared(), (found) =>
    Promise.resolve(found.length > 0),
  );
  if (declared !== undefined && declared.blockNumber < (await recordOf(exit, to)).createdBlock) return;
  throw new Failure(
    "Exit_EnforcedMeanwhile",
    `${from} went into enforcement after ${to} was created, so the subscribers of ${to} did not agree to finance a failed loan; pay it off with \`rackbond workout pay-off\`, or raise a new successor whose prospectus states the enforcement`,
  );
}
