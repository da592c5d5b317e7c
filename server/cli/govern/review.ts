import { AbiCoder, keccak256, toBeHex } from "ethers";

import { demandSoundCreation, isCreation } from "../../actions/sponsor/creationChecks.ts";
import { inTurn } from "../../chain/events.ts";
import { ROLES, delayText } from "../../deploy/governance.ts";
import { Failure } from "../../base/failure.ts";
import { isBondCheck } from "../../protocol/bondChecks.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { demandNewBusiness } from "../../protocol/released.ts";
import { demandAgent } from "../../protocol/securityAgent.ts";
import { failInEnglish } from "../deploy/english.ts";
import { plain } from "../deploy/run.ts";
import { deviceLists, type ListSources } from "../deviceLists.ts";
import { demandProperAgent, findDelayedFunction } from "./agentCalls.ts";
import { attestationWarnings } from "./attestations.ts";
import { accessOf, holdersOf, proposalId, type Governance, type OfficeCall } from "./authority.ts";
import { inWordsOf } from "./inWords.ts";
import { demandSafeLending, lendingCallWarnings } from "./lending.ts";
import { contractBy, officeFunctionOf, roleName } from "./names.ts";
import { isRefusedOpening } from "./newBusiness.ts";
import { timeText } from "./outline.ts";
import { readableCall } from "./readableCall.ts";
import { demandBoundedTerm } from "./renewal.ts";
import { isRecording } from "./resolution.ts";
import { actsOf, authorityCallOf, toAuthority, together, type Act } from "./transactions.ts";
import { demandUnwindable, unwoundBy } from "./unwinding.ts";

// What happens before anyone signs: a transaction is described, and tried on the node. Keys, multisigs and dry runs all
// come this way, so they are refused for the same reasons.

/** The storage slot of the access manager's schedules. The lowest bits of an entry are the earliest time. */
const SCHEDULES_SLOT = 2;

/** Says what a transaction of an account does, call by call. */
export async function describeActs(governance: Governance, from: string, transaction: OfficeCall): Promise<object[]> {
  return await inTurn(actsOf(governance, transaction), async (act) => {
    const call = { ...readableCall(governance, act), inWords: await inWordsOf(governance, act) };
    if (isRenouncing(governance, act)) return { action: "call", ...call };
    // The contract takes only the filing whose hash it has, so its many words tell a signer nothing.
    if (isRecording(governance, act))
      return { action: act.verb, ...call, arguments: { epoch: call.arguments?.["epoch"] } };
    const proposer = act.proposer ?? from;
    const { roleId, delaySec } = await accessOf(governance, proposer, act);
    const terms = { role: roleName(roleId), delay: delayText(delaySec) };
    const id = proposalId(proposer, act);
    const readyAt =
      act.verb === "propose"
        ? Math.max(act.wishedAt ?? 0, governance.nowAt + delaySec)
        : Number(await governance.contracts.authority.getSchedule(id));
    if (readyAt === 0) return { action: act.verb, ...terms, ...call };
    const action = act.verb === "call" ? "execute" : act.verb;
    return { action, id, proposer, ...terms, ...windowOf(governance, readyAt), ...call };
  });
}

/** The times between which a proposal can be executed. */
export function windowOf({ expirySec }: Governance, readyAt: number): { earliest: string; expires: string } {
  return { earliest: timeText(readyAt), expires: timeText(readyAt + expirySec) };
}

/** Refuses a transaction that the account cannot send now, and returns its gas. */
export async function simulate(governance: Governance, from: string, transaction: OfficeCall): Promise<bigint> {
  const acts = actsOf(governance, transaction);
  for (const act of acts.filter((one) => one.verb !== "cancel" && !isRenouncing(governance, one))) {
    if (await isRefusedOpening(governance, act)) demandNewBusiness(governance.deployment);
    if (!isBondCheck(governance.deployment.addresses, act) && !isRecording(governance, act))
      await checkAct(governance, from, act);
    demandBoundedTerm(governance, act);
    await demandSafeLending(governance, act);
    await demandProperAgent(governance, from, act);
    if (isCreation(governance, act)) {
      await demandAgent(governance).catch(failInEnglish);
      await demandSoundCreation(governance, act.data).catch(failInEnglish);
    }
  }
  await checkEffects(
    governance,
    from,
    acts.filter(({ verb }) => verb === "call"),
  );
  return await governance.provider.estimateGas({ from, ...transaction }).catch((error: unknown) => {
    throw plain(error, `the chain refuses this transaction from ${from}`);
  });
}

/**
 * Tries the calls that a transaction proposes as if their delay were over, so that nobody waits days for a call that
 * reverts. Returns what was found; undefined if nothing is proposed.
 */
export async function rehearse(
  governance: Governance,
  from: string,
  transaction: OfficeCall,
): Promise<string | undefined> {
  // An oracle can post its bond during the delay.
  const acts = actsOf(governance, transaction).filter(
    (act) => act.verb !== "cancel" && !isBondCheck(governance.deployment.addresses, act),
  );
  // `simulate` has tried the agent's calls. Here a standstill, or money that has yet to come, would make them fail.
  const names = await inTurn(acts, (act) => findDelayedFunction(governance, act));
  if (!names.includes(undefined) && acts.some(({ verb }) => verb === "propose"))
    return "would succeed if the delay and any standstill were over now";
  const ids = acts.filter(({ verb }) => verb === "propose").map((act) => proposalId(from, act));
  if (ids.length === 0) return undefined;
  await checkEffects(governance, from, acts);
  const { provider, deployment, nowAt } = governance;
  // An hour ago, because the node that answers may be some blocks behind.
  const ready = toBeHex(nowAt - 3600, 32);
  const slotOf = (id: string) =>
    keccak256(AbiCoder.defaultAbiCoder().encode(["bytes32", "uint256"], [id, SCHEDULES_SLOT]));
  const stateDiff = Object.fromEntries(ids.map((id) => [slotOf(id), ready]));
  const ask = (call: OfficeCall): Promise<unknown> =>
    provider.send("eth_call", [{ from, ...call }, "latest", { [deployment.addresses.authority]: { stateDiff } }]);
  const probe = toAuthority(governance, INTERFACES.authority.encodeFunctionData("getSchedule", [ids[0]!]));
  const seen = await ask(probe).catch((error: unknown) => {
    if (error instanceof Failure) throw error;
  });
  if (seen !== ready) return "not tried, because the chain node has no state overrides of eth_call";
  await ask(together(governance, acts)).catch((error: unknown) => {
    throw plain(error, "the proposed call would fail if its delay were over now");
  });
  return "would succeed if the delay were over now";
}

function isRenouncing(governance: Governance, act: Act): boolean {
  return act.verb === "call" && authorityCallOf(governance, act)?.name === "renounceRole";
}

/** Gives the access manager's reasons in words. It has one error for most of them. */
async function checkAct(governance: Governance, from: string, act: Act): Promise<void> {
  const { deployment, contracts, nowAt } = governance;
  const contract = contractBy(deployment, act.to);
  const found = officeFunctionOf(contract?.kind, act.data, deployment.addresses);
  if (contract === undefined || found === undefined)
    throw new Failure(
      "Govern_UnknownCall",
      `the call to ${act.to} is no function of a role in this deployment; if it belongs to a new facility, use the newest deployment file`,
    );
  const name = `${contract.name}.${found.fragment.name}`;
  const { roleId, isMember, delaySec } = await accessOf(governance, from, act);
  if (!isMember)
    throw new Failure(
      "Govern_NoOffice",
      `${name} needs the role ${roleName(roleId)}, which ${from} does not hold; \`rackbond govern offices\` lists the holders`,
    );
  const id = proposalId(from, act);
  const readyAt = Number(await contracts.authority.getSchedule(id));
  const delay = `${name} has a delay of ${delayText(delaySec)} for ${from}`;
  if (act.verb === "call") {
    if (delaySec > 0 && readyAt === 0) throw new Failure("Govern_Delayed", `${delay}; use \`rackbond govern propose\``);
    if (delaySec > 0 && readyAt > nowAt)
      throw new Failure(
        "Govern_TooEarly",
        `the proposal ${id} can be executed from ${timeText(readyAt)} on; try again then`,
      );
    return;
  }
  if (delaySec === 0)
    throw new Failure("Govern_NoDelay", `${name} has no delay for ${from}; use \`rackbond govern call\``);
  if (readyAt !== 0)
    throw new Failure("Govern_Proposed", `this call is proposed already, as ${id}; execute or cancel that proposal`);
  const { wishedAt = 0 } = act;
  if (wishedAt !== 0 && wishedAt < nowAt + delaySec)
    throw new Failure("Govern_TooEarly", `${delay}; name a time after ${timeText(nowAt + delaySec)}`);
}

/** Refuses calls that would do lasting harm, even if the chain takes them. */
async function checkEffects(governance: Governance, from: string, calls: readonly OfficeCall[]): Promise<void> {
  await keepAdministrator(governance, from, calls);
  for (const facility of calls.flatMap((call) => unwoundBy(governance, call) ?? []))
    await demandUnwindable(governance, facility);
}

/** Refuses calls after which nobody would be the administrator. No office could ever be given again. */
async function keepAdministrator(governance: Governance, from: string, calls: readonly OfficeCall[]): Promise<void> {
  const isSeated = new Map([[from, true]]);
  for (const call of calls) {
    const { name = "", values = [] } = authorityCallOf(governance, call) ?? {};
    if (["grantRole", "revokeRole", "renounceRole"].includes(name) && values[0] === ROLES.ADMIN.roleId)
      isSeated.set(String(values[1]), name === "grantRole");
  }
  if ([...isSeated.values()].includes(true)) return;
  const holders = await holdersOf(governance);
  if (!holders.some(({ roleId, account }) => roleId === ROLES.ADMIN.roleId && !isSeated.has(account)))
    throw new Failure(
      "Govern_LastAdministrator",
      "this would leave the deployment without an administrator, for good; grant ADMIN to another account first, or in the same command",
    );
}

/** What a transaction does, after the chain has been asked whether it takes it. */
export async function review(
  governance: Governance,
  from: string,
  { to, data }: OfficeCall,
  isRehearsed: boolean,
  options: ListSources & {
    readonly as?: string | undefined;
    readonly onWarning?: (warning: string) => void;
  } = {},
) {
  const gasUnits = await simulate(governance, from, { to, data });
  const rehearsal = isRehearsed ? await rehearse(governance, from, { to, data }) : undefined;
  const acts = actsOf(governance, { to, data });
  const boardsOf = deviceLists(options);
  const vouched = await attestationWarnings({ ...governance, boardsOf }, acts, options.as !== undefined);
  const warnings = vouched.map(({ en }) => en);
  for (const act of acts.filter(({ verb }) => verb !== "cancel"))
    warnings.push(...lendingCallWarnings(governance, act));
  for (const warning of warnings) {
    process.stderr.write(`Warning: ${warning}\n`);
    options.onWarning?.(warning);
  }
  return {
    calls: await describeActs(governance, from, { to, data }),
    rehearsal,
    transaction: { chainId: governance.deployment.chainId, from, to, value: "0", data },
    gasUnits: String(gasUnits),
    isSent: false,
  };
}
