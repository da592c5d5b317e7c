import { slashOwed } from "../audit/duplicateProof.ts";
import { send, type Contracts } from "../protocol/contracts.ts";
import type { Deployment } from "../protocol/deployment.ts";
import type { PlainEvent } from "../protocol/plainEvent.ts";
import type { Turn } from "./action.ts";
import { openFollower, QUIET_SEC } from "./follower.ts";

// Brings a facility what bonds owe it, and closes disputes after their deadlines (docs/rules/telemetry.md
// §8, §9). Strangers can make duplicates of their own, so only those of the deployment's facilities count.

const CONTRACTS = ["registry", "bonds", "disputes"] as const;
const EVENTS = ["DuplicateProven", "Credited", "Disputed", "Decided"];
/** After an action the keeper looks in every turn for this long, because one step leads to the next. */
const BUSY_SEC = 600n;
const [OPEN, ANSWERED] = [1n, 2n];

/** What may have to be done. The contracts are asked whether it still has to. */
function openCases() {
  /** By lot: the holder of its lien when its last duplicate was proven. */
  const duplicates = new Map<bigint, string>();
  const disputeIds = new Set<bigint>();
  const credited = new Set<string>();
  const add = (event: PlainEvent<(typeof CONTRACTS)[number]>) => {
    if (event.name === "DuplicateProven") duplicates.set(event.args.lotId, event.args.lienHolder.toLowerCase());
    else if (event.name === "Credited") credited.add(event.args.account.toLowerCase());
    else if (event.name === "Disputed") disputeIds.add(event.args.disputeId);
    else if (event.name === "Decided") disputeIds.delete(event.args.disputeId);
  };
  return { duplicates, disputeIds, credited, add };
}

/** Returns the keeper's turn for bonds and disputes. `dustAssets` gives the least sum for which it pays gas. */
export function bondsKeeper(
  contracts: Contracts,
  deployment: Deployment,
  dustAssets: () => Promise<bigint>,
  follower = openFollower(contracts.bonds.runner!.provider!, deployment),
) {
  const { bonds, disputes } = contracts;
  const follow = follower.follow({ names: CONTRACTS, events: EVENTS, open: openCases });
  let lookedAt: bigint | undefined;
  let busyUntilAt = 0n;
  let servedCount = deployment.facilities.length;

  const slash = async (lotId: bigint, subject: string, { act }: Turn) => {
    if ((await slashOwed(contracts, lotId)) === undefined) return;
    await act({ verb: "slash", subject }, () => send(bonds.slashDuplicate(lotId)));
  };

  const close = async (disputeId: bigint, subject: string, { act, nowAt }: Turn) => {
    const { state, deadlineAt } = await disputes.disputes(disputeId);
    if ((state !== OPEN && state !== ANSWERED) || nowAt < deadlineAt) return;
    await act({ verb: "close", subject }, () => send(disputes.close(disputeId)));
  };

  const claim = async (payer: typeof bonds | typeof disputes, facility: string, subject: string, { act }: Turn) => {
    if ((await payer.claimableAssets(facility)) < (await dustAssets())) return;
    await act({ verb: "claim", subject }, () => send(payer.claim(facility)));
  };

  return async (turn: Turn): Promise<void> => {
    const { nowAt, actions } = turn;
    // An added facility must get what it is owed before its first payment date or review.
    if (servedCount !== deployment.facilities.length)
      [lookedAt, servedCount] = [undefined, deployment.facilities.length];
    const isBusy = nowAt < busyUntilAt;
    if (!isBusy && lookedAt !== undefined && lookedAt <= nowAt && nowAt < lookedAt + QUIET_SEC) return;
    const cases = await follow(nowAt, () => !isBusy);
    const { duplicates, disputeIds } = cases ?? openCases();
    const own = new Set(deployment.facilities.map(({ address }) => address.toLowerCase()));
    const keep = (subject: string, work: (subject: string) => Promise<void>) =>
      turn.isolate(subject, () => work(subject));
    const doneCount = actions.length;
    for (const [lotId, holder] of duplicates)
      if (own.has(holder)) await keep(`bond of lot ${lotId}`, (subject) => slash(lotId, subject, turn));
    for (const disputeId of disputeIds)
      await keep(`dispute ${disputeId}`, (subject) => close(disputeId, subject, turn));
    for (const { address } of deployment.facilities) {
      // Without the events, any facility may have something to claim.
      if (cases?.credited.has(address.toLowerCase()) === false) continue;
      await keep(`bonds for ${address}`, (subject) => claim(bonds, address, subject, turn));
      await keep(`disputes for ${address}`, (subject) => claim(disputes, address, subject, turn));
    }
    lookedAt = cases && nowAt;
    if (actions.length > doneCount) busyUntilAt = nowAt + BUSY_SEC;
  };
}
