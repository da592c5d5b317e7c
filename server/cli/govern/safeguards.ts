import { verdictOf, type Warning } from "../../actions/risks.ts";
import { isCreation } from "../../actions/sponsor/creationChecks.ts";
import { listLaunchStops } from "../../actions/sponsor/launchStops.ts";
import { unfrozenWarnings } from "../../actions/staff/lostWallet.ts";
import { listUnusedStops } from "../../actions/unusedAddress.ts";
import { ROLES } from "../../deploy/governance.ts";
import { demandAccepted, type Accepting } from "../../protocol/losses.ts";
import { hasRealMoney } from "../../protocol/testMoney.ts";
import { isAppointing, planBondChecks } from "./appointment.ts";
import type { Governance, OfficeCall } from "./authority.ts";
import { markdownWarnings } from "./markdown.ts";
import { planRecording } from "./resolution.ts";
import { actsOf, authorityCallOf, together, type Act } from "./transactions.ts";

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
  const recording = await planRecording(governance, from, acts);
  const unrecorded = [...recording.warnings, ...(isPrepared && recording.calls.length > 0 ? [NOT_ADDED] : [])];
  const risks = await markdownWarnings(governance, acts);
  for (const act of acts) risks.push(...(await listStops(governance, act)));
  demandAccepted(options, [
    ...verdictOf({ warnings: risks }).stops,
    ...(isUnbonded ? unchecked.map((en) => ({ loss: "unbondedOracles" as const, en })) : []),
    ...unrecorded.map((en) => ({ loss: "openHours" as const, en })),
  ]);
  const calls = [...recording.calls, ...checks.calls];
  for (const warning of new Set([...risks.map(({ en }) => en), ...unrecorded, ...unchecked])) {
    process.stderr.write(`Warning: ${warning}\n`);
    onWarning?.(warning);
  }
  return together(governance, isPrepared ? [transaction] : [transaction, ...calls]);
}

async function listStops(governance: Governance, act: Act): Promise<Warning[]> {
  if (act.verb === "cancel") return [];
  if (isCreation(governance, act)) return await listLaunchStops(governance, act.data);
  const { name, values = [] } = authorityCallOf(governance, act) ?? {};
  if (name === "grantRole" && values[0] === ROLES.ADMIN.roleId && (await hasRealMoney(governance)))
    return await listUnusedStops(governance.provider, String(values[1]));
  return act.verb === "propose" ? await unfrozenWarnings(governance, act) : [];
}
