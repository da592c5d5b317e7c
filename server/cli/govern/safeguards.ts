import { isCreation } from "../../actions/sponsor/creationChecks.ts";
import { listLaunchStops } from "../../actions/sponsor/launchStops.ts";
import { demandAccepted, type Accepting } from "../../protocol/losses.ts";
import { hasRealMoney } from "../../protocol/testMoney.ts";
import { isAppointing, planBondChecks } from "./appointment.ts";
import type { Governance, OfficeCall } from "./authority.ts";
import { planRecording } from "./resolution.ts";
import { actsOf, together } from "./transactions.ts";

// Two calls of an office are safe only with others in the same transaction: `setConfig` and `resolve`. An
// appointment needs bonds, and the creation of a facility needs the hand-over too.

const NOT_ADDED =
  "This transaction lacks the calls that check a new oracle's bond, or that record the newest hour. To have them, run the command that wrote its file again.";

/** Adds those calls to a transaction, and refuses or names what stays unsafe. One that `isPrepared` is left as its signers saw it. */
export async function addSafeguards(
  governance: Governance,
  from: string,
  transaction: OfficeCall,
  options: Accepting & { readonly isPrepared?: boolean | undefined; readonly onWarning?: (warning: string) => void },
): Promise<OfficeCall> {
  const acts = actsOf(governance, transaction);
  const { isPrepared = false, onWarning } = options;
  const checks = await planBondChecks(governance, from, acts);
  const unchecked = [...checks.warnings, ...(isPrepared && checks.calls.length > 0 ? [NOT_ADDED] : [])];
  const isUnbonded = unchecked.length > 0 && isAppointing(governance, acts) && (await hasRealMoney(governance));
  const launchStops = [];
  for (const act of acts.filter((one) => one.verb !== "cancel" && isCreation(governance, one)))
    launchStops.push(...(await listLaunchStops(governance, act.data)));
  demandAccepted(options, [
    ...launchStops,
    ...(isUnbonded ? unchecked.map((en) => ({ loss: "unbondedOracles" as const, en })) : []),
  ]);
  const plans = [await planRecording(governance, from, acts), checks];
  const calls = plans.flatMap((plan) => plan.calls);
  for (const warning of [
    ...launchStops.map(({ en }) => en),
    ...plans.flatMap((plan) => plan.warnings),
    ...(isPrepared && calls.length > 0 ? [NOT_ADDED] : []),
  ]) {
    process.stderr.write(`Warning: ${warning}\n`);
    onWarning?.(warning);
  }
  return together(governance, isPrepared ? [transaction] : [transaction, ...calls]);
}
