import { planBondChecks } from "./appointment.ts";
import type { Governance, OfficeCall } from "./authority.ts";
import { planRecording } from "./resolution.ts";
import { actsOf, together } from "./transactions.ts";

// Two calls of an office are safe only with others in the same transaction: `setConfig` and `resolve`.

const NOT_ADDED =
  "This transaction lacks the calls that check a new oracle's bond, or that record the newest hour. To have them, run the command that wrote its file again.";

/** Adds those calls to a transaction, and warns of what stays unsafe. One that `isPrepared` is left as its signers saw it. */
export async function addSafeguards(
  governance: Governance,
  from: string,
  transaction: OfficeCall,
  {
    isPrepared = false,
    onWarning,
  }: { readonly isPrepared?: boolean | undefined; readonly onWarning?: (warning: string) => void } = {},
): Promise<OfficeCall> {
  const acts = actsOf(governance, transaction);
  const plans = [await planRecording(governance, from, acts), await planBondChecks(governance, from, acts)];
  const calls = plans.flatMap((plan) => plan.calls);
  for (const warning of [
    ...plans.flatMap((plan) => plan.warnings),
    ...(isPrepared && calls.length > 0 ? [NOT_ADDED] : []),
  ]) {
    process.stderr.write(`Warning: ${warning}\n`);
    onWarning?.(warning);
  }
  return together(governance, isPrepared ? [transaction] : [transaction, ...calls]);
}
