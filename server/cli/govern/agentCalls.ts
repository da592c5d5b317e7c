import { formatterOf, namedUnitOf } from "../../actions/operator/amounts.ts";
import { unitOf } from "../../actions/stablecoin/wallet.ts";
import { Failure } from "../../base/failure.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { AGENT_ROLE_ID, ENFORCER_DELAY_SEC, ENFORCER_ROLE_ID } from "../../protocol/roles.ts";
import { decodeAgentCall, findAgentFunction, judgeScheduledCall, mustCancel } from "../../protocol/scheduledCalls.ts";
import { describeAgentCall, describeVerdict } from "../../wording/scheduledCalls.ts";
import type { Governance, OfficeCall } from "./authority.ts";
import { authorityCallOf, toAuthority, type Act } from "./transactions.ts";

// What `govern` knows of the security agent: its delayed calls, and that its two roles belong together.

/** The agent's delayed function that a call to a facility names. */
export async function findDelayedFunction({ deployment, contracts }: Governance, { to, data }: OfficeCall) {
  const name = isOlderSystem(deployment.addresses) ? undefined : findAgentFunction(data);
  return name !== undefined && (await contracts.facilities.isFacility(to)) ? name : undefined;
}

export async function describeDelayedCall(
  governance: Governance,
  call: OfficeCall,
): Promise<Record<string, string> | undefined> {
  const name = await findDelayedFunction(governance, call);
  if (name === undefined) return undefined;
  const asset = await unitOf(governance, governance.deployment.addresses.asset);
  const unit = await namedUnitOf({ ...governance, asset }, await governance.contracts.facility(call.to).asset());
  return { "Security agent": describeAgentCall(name, decodeAgentCall(call.data), formatterOf(unit).amount).en };
}

/** Whether the administrator should cancel a call of the agent, and why; undefined for any other call. */
export async function judgeDelayedCall(
  governance: Governance,
  call: OfficeCall & { readonly proposer: string; readonly readyAt: number },
) {
  if ((await findDelayedFunction(governance, call)) === undefined) return undefined;
  const ethCall = (params: unknown[]) => governance.provider.send("eth_call", params);
  const verdict = await judgeScheduledCall({ ...governance, ethCall }, call, governance.nowAt);
  return { mustCancel: mustCancel(verdict), reason: describeVerdict(verdict.kind, verdict.refusal?.code).en };
}

/** Refuses to propose what the administrator would be told to cancel, and to give the agent a shorter delay. */
export async function demandProperAgent(governance: Governance, proposer: string, act: Act): Promise<void> {
  const { name, values = [] } = authorityCallOf(governance, act) ?? {};
  if (name === "grantRole" && values[0] === ENFORCER_ROLE_ID && Number(values[2]) < ENFORCER_DELAY_SEC)
    throw new Failure(
      "Govern_ShortDelay",
      "with a delay of less than seven days, the role ENFORCER could sell collateral before anyone can cancel that; use `rackbond govern grant AGENT`",
    );
  if (act.verb !== "propose") return;
  const judged = await judgeDelayedCall(governance, { ...act, proposer, readyAt: act.wishedAt ?? 0 });
  if (judged?.mustCancel === true)
    throw new Failure(
      "Govern_StockedCall",
      `the administrator would be told to cancel this call. ${judged.reason} Schedule it with \`rackbond workout\` when it is needed`,
    );
}

/** For a grant or a revocation of one of the agent's roles, the same call for the other one. */
export function findTwinCall(governance: Governance, call: OfficeCall): OfficeCall | undefined {
  const { name, values: [roleId, account] = [] } = authorityCallOf(governance, call) ?? {};
  if (roleId !== AGENT_ROLE_ID && roleId !== ENFORCER_ROLE_ID) return undefined;
  const [twinId, delaySec] = roleId === AGENT_ROLE_ID ? [ENFORCER_ROLE_ID, ENFORCER_DELAY_SEC] : [AGENT_ROLE_ID, 0];
  const code = INTERFACES.authority;
  if (name === "grantRole")
    return toAuthority(governance, code.encodeFunctionData(name, [twinId, String(account), delaySec]));
  if (name === "revokeRole") return toAuthority(governance, code.encodeFunctionData(name, [twinId, String(account)]));
  return undefined;
}
