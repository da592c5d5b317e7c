import { getAddress, isHexString } from "ethers";

import type { OperationScheduledEvent } from "../../../types/governance/Authority.ts";
import { readInPages } from "../../protocol/pages.ts";
import { demand } from "../../protocol/refusal.ts";
import { findOffice } from "../../protocol/roles.ts";
import { hintedEvents } from "../../protocol/searches.ts";
import { chainTimeAt, type ActionContext, type Call } from "../action.ts";
import type { EventSource } from "../operator/events.ts";

// Finds the calls that wait at the access manager, and an account's delay.

export interface OpenProposal extends Call {
  readonly proposalId: string;
  readonly proposer: string;
  readonly readyAt: bigint;
}

function proposalIn({ args }: OperationScheduledEvent.Log): OpenProposal {
  const { operationId: proposalId, caller: proposer, schedule: readyAt, target: to, data } = args;
  return { proposalId, proposer, readyAt, to, data };
}

/** The proposal with an id, if it waits or is ready. */
export async function openProposal(chain: EventSource, proposalId: string): Promise<OpenProposal | undefined> {
  const { authority } = chain.contracts;
  const readyAt = isHexString(proposalId, 32) ? await authority.getSchedule(proposalId) : 0n;
  if (readyAt === 0n) return undefined;
  const events = await hintedEvents(
    chain,
    authority,
    authority.filters.OperationScheduled(proposalId),
    async (found, at) => (found.at(-1)?.args.nonce ?? 0n) === (await authority.getNonce(proposalId, at)),
  );
  return events.map(proposalIn).findLast((one) => one.readyAt === readyAt);
}

/** The account's open proposals of some calls. If a portal hides one, a second one can be made. */
export async function findOwnProposals(
  context: ActionContext,
  isMeant: (call: Call) => boolean,
): Promise<OpenProposal[]> {
  const { authority } = context.contracts;
  const oldestAt = (await chainTimeAt(context)) - (await authority.expiration());
  const alike = (await hintedEvents(context, authority, authority.filters.OperationScheduled()))
    .map(proposalIn)
    .filter(({ proposer, readyAt }) => proposer === getAddress(context.account) && readyAt > oldestAt)
    .filter(isMeant);
  const schedules = await readInPages(alike, ({ proposalId }) => authority.getSchedule(proposalId));
  return alike.filter(({ readyAt }, place) => readyAt === schedules[place]);
}

/** The account's delay for a restricted call. Refuses an account without the office. */
export async function delaySecOf(
  { contracts: { authority }, account }: ActionContext,
  { to, data }: Call,
): Promise<bigint> {
  const roleId = await authority.getTargetFunctionRole(to, data.slice(0, 10));
  const { isMember, executionDelay } = await authority.hasRole(roleId, account);
  const office = findOffice(roleId)?.toUpperCase() ?? String(roleId);
  demand(isMember, "Staff_NoOffice", {
    en: `This needs the role ${office}, which ${account} does not hold. "rackbond govern offices" lists the holders.`,
    ja: `この操作には役割${office}が必要ですが、${account}にはありません。担当者は rackbond govern offices で確認できます。`,
  });
  return executionDelay;
}
