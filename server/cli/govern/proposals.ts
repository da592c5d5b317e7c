import { inTurn } from "../../chain/events.ts";
import { ROLES, delayText } from "../../deploy/governance.ts";
import { Failure } from "../../base/failure.ts";
import { isBondCheck } from "../../protocol/bondChecks.ts";
import { findDelayedFunction, findTwinCall, judgeDelayedCall } from "./agentCalls.ts";
import {
  accessOf,
  isOpen,
  proposalId,
  proposalsOf,
  proposalsWith,
  type Governance,
  type Intent,
  type Proposal,
} from "./authority.ts";
import { inWordsOf } from "./inWords.ts";
import { roleName } from "./names.ts";
import { timeText } from "./outline.ts";
import { readableCall } from "./readableCall.ts";
import { windowOf } from "./review.ts";
import { cancelling, relaying, together } from "./transactions.ts";

// The verbs for calls that were proposed: list, show, execute and cancel.

export interface SearchFlags {
  readonly fromBlock?: bigint;
  readonly all?: boolean;
}

export async function listProposals(governance: Governance, { fromBlock, all }: SearchFlags): Promise<object> {
  // Each listed proposal can be executed by its id, and the checks of a bond cannot.
  const isListed = (one: Proposal) => isOpen(one) && !isBondCheck(governance.deployment.addresses, one);
  const found = (await proposalsOf(governance, fromBlock)).filter((one) => all === true || isListed(one));
  return { now: timeText(governance.nowAt), proposals: await inTurn(found, (one) => describe(governance, one)) };
}

export async function showProposal(governance: Governance, id: string, flags: SearchFlags): Promise<object> {
  const [proposal] = await proposalsBy(governance, [id], flags);
  return { ...(await describe(governance, proposal!)), data: proposal!.data };
}

export function execution(ids: readonly string[], flags: SearchFlags): Intent {
  return async (governance, from) => {
    // An appointment brings along those checks that can be made.
    const named = await addTwins(governance, await proposalsBy(governance, ids, flags), flags);
    const proposals = named.filter((one) => !isBondCheck(governance.deployment.addresses, one));
    if (proposals.length === 0)
      throw new Failure(
        "Govern_NotAlone",
        `${ids[0]} only checks an oracle's bond; execute the proposal of setConfig, which includes it`,
      );
    const calls = await inTurn(proposals, async (proposal) => {
      const { id, proposer } = demandOpen(proposal);
      if (proposer !== from)
        throw new Failure(
          "Govern_NotProposer",
          `only ${proposer} can execute ${id}; use its key, or name it with --as`,
        );
      // Through the access manager, the facility would ask that for the money. A direct call needs an approval first.
      if ((await findDelayedFunction(governance, proposal)) === "releaseLost")
        throw new Failure(
          "Govern_Casualty",
          `${id} settles a casualty, for which the agent must first allow the payment; use \`rackbond staff execute --proposal ${id}\``,
        );
      const { roleId, delaySec } = await accessOf(governance, from, proposal);
      // The registry records the caller as the auditor, so the access manager must not be in between.
      const isPersonal = roleId === ROLES.AUDITOR.roleId;
      if (isPersonal && proposals.length > 1)
        throw new Failure("Govern_NotAlone", `${id} is a call of an auditor; execute it by itself`);
      // If the holder has no delay any more, a direct call would leave the proposal open.
      return delaySec === 0 && !isPersonal ? relaying(governance, proposal) : proposal;
    });
    return together(governance, calls);
  };
}

export function cancellation(ids: readonly string[], flags: SearchFlags): Intent {
  return async (governance) => {
    const proposals = (await addTwins(governance, await proposalsBy(governance, ids, flags), flags)).map(demandOpen);
    return together(
      governance,
      proposals.map((one) => cancelling(governance, one.proposer, one)),
    );
  };
}

/** The agent's two roles come and go together, so the open proposal for one brings along that for the other. */
async function addTwins(
  governance: Governance,
  named: readonly Proposal[],
  flags: SearchFlags,
): Promise<readonly Proposal[]> {
  const ids = new Set(named.map(({ id }) => id));
  for (const proposal of named.filter(isOpen)) {
    const twin = findTwinCall(governance, proposal);
    const id = twin && proposalId(proposal.proposer, twin);
    if (id !== undefined && (await governance.contracts.authority.getSchedule(id)) !== 0n) ids.add(id);
  }
  return ids.size === named.length ? named : await proposalsBy(governance, [...ids], flags);
}

async function describe(governance: Governance, proposal: Proposal): Promise<object> {
  const { id, status, proposer, block, readyAt } = proposal;
  const { roleId, isMember, delaySec } = await accessOf(governance, proposer, proposal);
  const judged = isOpen(proposal) ? await judgeDelayedCall(governance, proposal) : undefined;
  return {
    id,
    status,
    proposer,
    block,
    role: roleName(roleId),
    delay: isMember ? delayText(delaySec) : "the proposer does not hold this role any more",
    ...windowOf(governance, readyAt),
    ...readableCall(governance, proposal),
    inWords: await inWordsOf(governance, proposal),
    ...(judged && {
      ...judged,
      ...(judged.mustCancel && { remedy: `The administrator runs: rackbond govern cancel ${id}` }),
    }),
  };
}

/** The newest proposal for each id, in the order in which they were made. */
async function proposalsBy(governance: Governance, ids: readonly string[], flags: SearchFlags): Promise<Proposal[]> {
  const { fromBlock } = flags;
  const all = await (fromBlock === undefined ? proposalsWith(governance, ids) : proposalsOf(governance, fromBlock));
  const wanted = ids.map((id) => {
    const found = all.findLast((one) => one.id === id.toLowerCase());
    if (found === undefined)
      throw new Failure(
        "Govern_NoProposal",
        `no proposal has the id ${id}; \`rackbond govern list --all\` shows the ids`,
      );
    return found;
  });
  return all.filter((one) => wanted.includes(one));
}

function demandOpen(proposal: Proposal): Proposal {
  if (isOpen(proposal)) return proposal;
  throw new Failure(
    "Govern_NotOpen",
    `the proposal ${proposal.id} is ${proposal.status}; to make its call, propose it again`,
  );
}
