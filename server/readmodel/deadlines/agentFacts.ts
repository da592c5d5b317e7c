import { ZeroAddress } from "ethers";

import type { View } from "../../chain/events.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { PAYING_STATES } from "../../protocol/deal.ts";
import { tryAgentCall, type Verdict } from "../../protocol/scheduledCalls.ts";
import type { LotAuction } from "../../schemas/workout.ts";
import { openTrials, type CallReaders } from "../access/scheduledCalls.ts";
import { runningAuctionsOf, startedAuctionsOf } from "../facility/auctions.ts";
import type { Books } from "../facility/books.ts";
import type { Created } from "../facility/deals.ts";
import type { Tokens } from "../tokens.ts";

/** What the security agent could do in a facility. */
export interface AgentFacts {
  readonly asset: string;
  readonly auctions: readonly LotAuction[];
  /** The pledged lots of a purchase outside enforcement, each with its listed lease and its live one, or "0". */
  readonly listed: readonly { readonly lotId: string; readonly leaseId: string; readonly liveId: string }[];
  /** What a loan in early amortisation says to `accelerate` today. */
  readonly acceleration: Verdict["kind"] | undefined;
}

/** Undefined unless the facility makes payments and its agent has today's powers. */
export async function readAgentFacts(
  view: View,
  readers: CallReaders & { readonly tokens: Tokens },
  { address, ownership, settings }: Created,
  { state, lotIds }: Books,
  everListed: readonly { lotId: string; leaseId: string }[],
): Promise<AgentFacts | undefined> {
  const { tokens } = readers;
  if (!tokens.hasAgentPowers(view.head) || !PAYING_STATES.includes(state)) return undefined;
  const contracts = readers.contractsAfter(view.head);
  const isPurchase = ownership === "purchase";
  const offerable = isPurchase && state !== "Enforcement" ? everListed.filter(({ lotId }) => lotIds.has(lotId)) : [];
  const accelerating = {
    proposer: ZeroAddress,
    to: address,
    data: INTERFACES.facility.encodeFunctionData("accelerate"),
  };
  const mayAccelerate = !isPurchase && state === "EarlyAmortisation";
  return {
    asset: settings.asset,
    auctions: await runningAuctionsOf(contracts, address, (await startedAuctionsOf(view, tokens, address))!),
    listed: await Promise.all(
      offerable.map(async (one) => ({ ...one, liveId: String(await contracts.leases.leaseOf(one.lotId)) })),
    ),
    acceleration: mayAccelerate ? (await tryAgentCall(openTrials(readers, view.head), accelerating)).kind : undefined,
  };
}
