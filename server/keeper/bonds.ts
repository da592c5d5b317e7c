import { MaxUint256 } from "ethers";

import type { DueCall } from "../actions/due/call.ts";
import { slashOwed } from "../audit/duplicateProof.ts";
import { send, trial, type Contracts } from "../protocol/contracts.ts";
import type { Deployment } from "../protocol/deployment.ts";
import type { PlainEvent } from "../protocol/plainEvent.ts";
import { Refusal } from "../protocol/refusal.ts";
import type { Turn } from "./action.ts";
import { openFollower, QUIET_SEC } from "./follower.ts";
import { withGrowingGas } from "./retries.ts";

// Brings a facility what bonds and covers owe it, and closes disputes after their deadlines (docs/rules/telemetry.md
// §8, §9). Strangers can make duplicates and losses of their own, so only those of the deployment's facilities count.

const CONTRACTS = ["registry", "bonds", "disputes"] as const;
const EVENTS = ["DuplicateProven", "LossUnmet", "LossPending", "Credited", "Disputed", "Decided"];
/** After an action the keeper looks in every turn for this long, because one step leads to the next. */
const BUSY_SEC = 600n;
/** The covers that one transaction looks at. */
const COVER_COUNT = 200n;
const [OPEN, ANSWERED] = [1n, 2n];

/** What may have to be done. The contracts are asked whether it still has to. */
function openCases() {
  /** By lot: the holder of its lien when its last duplicate was proven. */
  const duplicates = new Map<bigint, string>();
  /** By loss: the injured party. */
  const losses = new Map<string, string>();
  /** The losses for which money of covers has been set aside. */
  const pending = new Set<string>();
  const disputeIds = new Set<bigint>();
  const credited = new Set<string>();
  const add = (event: PlainEvent<(typeof CONTRACTS)[number]>) => {
    if (event.name === "DuplicateProven") duplicates.set(event.args.lotId, event.args.lienHolder.toLowerCase());
    else if (event.name === "LossUnmet") losses.set(event.args.lossId, event.args.injured.toLowerCase());
    else if (event.name === "LossPending") pending.add(event.args.lossId);
    else if (event.name === "Credited") credited.add(event.args.account.toLowerCase());
    else if (event.name === "Disputed") disputeIds.add(event.args.disputeId);
    else if (event.name === "Decided") disputeIds.delete(event.args.disputeId);
  };
  return { duplicates, losses, pending, disputeIds, credited, add };
}

/** Returns the keeper's turn for bonds, covers and disputes. `dustAssets` gives the least sum for which it pays gas. */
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

  const meet = async (lossId: string, subject: string, { act }: Turn) => {
    if ((await bonds.losses(lossId)).assets === 0n) return;
    // If there are too many covers to try them all at once, each transaction gets nearer to the one that pays.
    const met = await trial(bonds.meetLoss.staticCall(lossId, MaxUint256));
    if (met === 0n || (met instanceof Refusal && met.code === "Bonds_LossDismissed")) return;
    await act(
      { verb: "meet", subject },
      withGrowingGas(bonds, bonds.getFunction<DueCall["method"]>("meetLoss"), [lossId, COVER_COUNT]),
    );
  };

  const settle = async (lossId: string, subject: string, { act }: Turn) => {
    // The bonds refuse while the facility's loss is open, during its hearing, and when nothing is left to settle.
    if ((await trial(bonds.settleLoss.staticCall(lossId, COVER_COUNT))) instanceof Refusal) return;
    await act(
      { verb: "settle", subject },
      withGrowingGas(bonds, bonds.getFunction<DueCall["method"]>("settleLoss"), [lossId, COVER_COUNT]),
    );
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
    const { duplicates, losses, pending, disputeIds } = cases ?? openCases();
    const own = new Set(deployment.facilities.map(({ address }) => address.toLowerCase()));
    const keep = (subject: string, work: (subject: string) => Promise<void>) =>
      turn.isolate(subject, () => work(subject));
    const doneCount = actions.length;
    for (const [lotId, holder] of duplicates)
      if (own.has(holder)) await keep(`bond of lot ${lotId}`, (subject) => slash(lotId, subject, turn));
    for (const [lossId, injured] of losses) {
      if (!own.has(injured)) continue;
      await keep(`loss ${lossId}`, (subject) => meet(lossId, subject, turn));
      if (pending.has(lossId)) await keep(`covers for loss ${lossId}`, (subject) => settle(lossId, subject, turn));
    }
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
