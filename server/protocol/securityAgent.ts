import { utcText } from "./calendar.ts";
import { INTERFACES, type Contracts } from "./contracts.ts";
import type { PublicDeployment } from "./deployment.ts";
import { readInPages } from "./pages.ts";
import { demand, Refusal } from "./refusal.ts";
import { isOlderSystem } from "./released.ts";
import { ADMIN_ROLE_ID } from "./restricted.ts";
import { AGENT_ROLE_ID, ENFORCER_DELAY_SEC, ENFORCER_ROLE_ID } from "./roles.ts";
import { hintedEvents, type SearchedChain } from "./searches.ts";

// No raise starts without a security agent whose calls are public first. Without an agent nobody can hold an auction's
// price, and without its delay one key could sell a lot in one block. An older deployment has no such role.

/** The functions of a facility that the agent announces seven days ahead. */
export const DELAYED_FUNCTIONS = ["offerLot", "accelerate", "releaseLost"] as const;

const FUNCTION_ROLES = [
  { roleId: AGENT_ROLE_ID, names: ["standstill"] },
  { roleId: ENFORCER_ROLE_ID, names: DELAYED_FUNCTIONS },
] as const;

interface Chain extends SearchedChain {
  readonly deployment: Pick<PublicDeployment, "addresses" | "startBlock">;
  readonly contracts: Pick<Contracts, "authority">;
}

export interface AgentSeat {
  /** The accounts that hold both roles, with the whole delay. */
  readonly agents: readonly string[];
  /** The holders of the delayed role whose delay is shorter, or is being lowered. A grant that begins later counts. */
  readonly hasty: readonly { readonly account: string; readonly delaySec: bigint }[];
}

/** Who is the agent. A portal's hints could hide a holder, so a check of the deployment passes `searchedEvents`. */
export async function readAgentSeat(chain: Chain, search = hintedEvents): Promise<AgentSeat> {
  const { authority } = chain.contracts;
  const grants = await search(chain, authority, authority.filters.RoleGranted(ENFORCER_ROLE_ID));
  return await readSeatAmong(chain, [...new Set(grants.map(({ args }) => args.account))]);
}

/** The same among some accounts. */
export async function readSeatAmong(
  { contracts: { authority } }: Pick<Chain, "contracts">,
  accounts: readonly string[],
): Promise<AgentSeat> {
  const holders = await readInPages(accounts, async (account) => {
    const [{ since, currentDelay, pendingDelay, effect }, enforcer, agent] = await Promise.all([
      authority.getAccess(ENFORCER_ROLE_ID, account),
      authority.hasRole(ENFORCER_ROLE_ID, account),
      authority.hasRole(AGENT_ROLE_ID, account),
    ]);
    const delaySec = effect !== 0n && pendingDelay < currentDelay ? pendingDelay : currentDelay;
    const isHasty = since !== 0n && delaySec < ENFORCER_DELAY_SEC;
    return { account, delaySec, isHasty, isAgent: enforcer.isMember && agent.isMember && !isHasty };
  });
  return {
    agents: holders.filter(({ isAgent }) => isAgent).map(({ account }) => account),
    hasty: holders.filter(({ isHasty }) => isHasty).map(({ account, delaySec }) => ({ account, delaySec })),
  };
}

/** What keeps raises from starting. The facts `en` and `ja` of each refusal give its cause and remedy. */
export function judgeAgentSeat({ agents, hasty }: AgentSeat): Refusal[] {
  const faults = hasty.map(
    ({ account, delaySec }) =>
      new Refusal("Agent_ShortDelay", {
        en: `${account} can sell or free collateral after ${delaySec} seconds, now or soon, and holders must get seven days of notice. Have the administrator run "rackbond govern grant AGENT ${account}" to restore the delay, or "rackbond govern revoke AGENT ${account}".`,
        ja: `${account}は、現在または近いうちに${delaySec}秒の予告で担保を売却・解除できます。保有者には7日間の予告が必要です。管理者が rackbond govern grant AGENT ${account} で遅延を戻すか、rackbond govern revoke AGENT ${account} を実行してください。`,
      }),
  );
  if (agents.length === 0 && hasty.length === 0)
    faults.push(
      new Refusal("Agent_Missing", {
        en: 'No account holds both roles of the security agent, so nobody could protect a deal\'s collateral. Have the administrator run "rackbond govern grant AGENT ADDRESS".',
        ja: "担保エージェントの2つの役割を持つアカウントがないため、案件の担保を守れません。管理者が rackbond govern grant AGENT ADDRESS を実行してください。",
      }),
    );
  return faults;
}

/** Refuses a new facility or a subscription while the deployment has no proper agent. */
export async function demandAgent(chain: Chain): Promise<void> {
  if (isOlderSystem(chain.deployment.addresses)) return;
  const [fault] = judgeAgentSeat(await readAgentSeat(chain));
  if (fault !== undefined) throw fault;
}

/** The agent's functions of a facility that have another role, each with that role. */
export async function findMisassigned(
  { contracts, deployment }: Pick<Chain, "contracts" | "deployment">,
  facility: string,
): Promise<{ readonly name: string; readonly roleId: bigint }[]> {
  if (isOlderSystem(deployment.addresses)) return [];
  const found = FUNCTION_ROLES.flatMap(({ roleId: expectedId, names }) =>
    names.map(async (name) => {
      const { selector } = INTERFACES.facility.getFunction(name);
      const roleId = await contracts.authority.getTargetFunctionRole(facility, selector);
      return roleId === expectedId ? [] : [{ name, roleId }];
    }),
  );
  return (await Promise.all(found)).flat();
}

export function describeMissingRoles(facility: string): Refusal {
  return new Refusal("Agent_NoRoles", {
    en: `The security agent does not have its powers over the facility ${facility}, and nobody may subscribe until it has. Have the administrator run "rackbond staff give-roles --facility ${facility}".`,
    ja: `担保エージェントに案件${facility}の権限が設定されていません。設定されるまでは申込もできません。管理者が rackbond staff give-roles --facility ${facility} を実行してください。`,
  });
}

/** Refuses a subscription until a proper agent has its powers over the facility. */
export async function demandAgentOver(chain: Chain, facility: string): Promise<void> {
  if ((await findMisassigned(chain, facility)).length > 0) throw describeMissingRoles(facility);
  await demandAgent(chain);
}

/** Refuses a raise that would be over before the quickest administrator could have given its facility the roles. */
export async function demandTimeForRoles(chain: Chain, createdAt: bigint, raiseUntilAt: bigint): Promise<void> {
  const { authority } = chain.contracts;
  const grants = await hintedEvents(chain, authority, authority.filters.RoleGranted(ADMIN_ROLE_ID));
  const holders = await readInPages(grants, ({ args }) => authority.hasRole(ADMIN_ROLE_ID, args.account));
  const delays = holders.filter(({ isMember }) => isMember).map(({ executionDelay }) => Number(executionDelay));
  const openAt = createdAt + BigInt(delays.length === 0 ? 0 : Math.min(...delays));
  demand(openAt < raiseUntilAt, "Agent_RaiseTooShort", {
    en: `Nobody can subscribe until the administrator has given the facility its roles, which its delay allows from ${utcText(openAt)} on. The raise would be over by then. Let the deal start on a later day.`,
    ja: `管理者が案件の権限を設定するまで申込はできず、待機期間のため設定できるのは${utcText(openAt)}以降です。その時点で募集は終了しています。案件の開始日を遅らせてください。`,
  });
}

/** The administrator's calls to the access manager that give the agent its powers over a facility. */
export function encodeAgentRoles(facility: string): string[] {
  return FUNCTION_ROLES.map(({ roleId, names }) =>
    INTERFACES.authority.encodeFunctionData("setTargetFunctionRole", [
      facility,
      names.map((name) => INTERFACES.facility.getFunction(name).selector),
      roleId,
    ]),
  );
}
