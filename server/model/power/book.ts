import {
  PROGRAMME_KINDS,
  type Allowance,
  type Commitment,
  type PowerEvent,
  type Programme,
} from "../../schemas/power.ts";
import type { EventArgs, NamedEvent } from "../../protocol/eventJson.ts";
import { earnedAssets } from "../../protocol/power/amounts.ts";
import { printable } from "../../protocol/printable.ts";
import { COUNT } from "../../protocol/schemaTypes.ts";
import { DAY_SEC } from "../../protocol/units.ts";

// The power programmes at one time, computed from the events of their contract. The API and the command line show it.

/** Each list is in the order of its ids. */
export interface PowerBook {
  readonly programmes: readonly Programme[];
  readonly events: readonly PowerEvent[];
  readonly commitments: readonly Commitment[];
  readonly allowances: readonly Allowance[];
}

/** `Power.SETTLEMENT_SEC`: a commitment lapses this long after its event. */
const SETTLEMENT_SEC = 60n * DAY_SEC;

/** The book after these events, which are in the chain's order. */
export function powerBookOf(all: readonly NamedEvent<"power">[], nowAt: bigint): PowerBook {
  const programmes = new Map<string, Programme>();
  const events = new Map<string, PowerEvent>();
  const commitments = new Map<string, Commitment>();
  const allowances = new Map<string, Allowance>();
  const reclaimedIds = new Set<string>();
  for (const { name, args } of all) {
    switch (name) {
      case "ProgrammeOpened":
        programmes.set(args.programmeId, opened(args));
        break;
      case "ProgrammeJoined":
      case "ProgrammeLeft":
        programmes.get(args.programmeId)!.isJoined = name === "ProgrammeJoined";
        break;
      case "HoursAllowed":
        allowances.set(args.leaseId, {
          leaseId: args.leaseId,
          hourCount: Math.min(Number(args.hourCount), COUNT.maximum),
        });
        break;
      case "EventAnnounced": {
        const programme = programmes.get(args.programmeId)!;
        programme.eventCount++;
        events.set(args.eventId, announced(args, programme));
        break;
      }
      case "LotCommitted": {
        const event = events.get(args.eventId)!;
        event.openWh = minus(event.openWh, args.offeredWh);
        commitments.set(args.commitmentId, committed(args, event));
        break;
      }
      case "LotUncommitted": {
        const [event, commitment] = [events.get(args.eventId)!, commitments.get(args.commitmentId)!];
        if (!reclaimedIds.has(args.eventId)) event.openWh = plus(event.openWh, commitment.offeredWh);
        commitment.state = "Withdrawn";
        break;
      }
      case "CommitmentSettled": {
        const event = events.get(args.eventId)!;
        event.escrowAssets = minus(event.escrowAssets, args.assets);
        for (const one of [event, programmes.get(event.programmeId)!])
          one.paidAssets = plus(one.paidAssets, args.assets);
        commitments.set(args.commitmentId, settled(args, commitments.get(args.commitmentId)!));
        break;
      }
      case "EscrowReclaimed": {
        const event = events.get(args.eventId)!;
        reclaimedIds.add(args.eventId);
        event.openWh = "0";
        event.escrowAssets = minus(event.escrowAssets, args.assets);
        event.reclaimedAssets = plus(event.reclaimedAssets, args.assets);
      }
    }
  }

  for (const event of events.values()) {
    event.state = stateOf(event, programmes.get(event.programmeId)!, nowAt);
    event.reclaimableAssets = event.escrowAssets;
  }
  for (const commitment of commitments.values()) {
    if (commitment.state !== "Committed") continue;
    const event = events.get(commitment.eventId)!;
    if (nowAt >= BigInt(event.untilAt) + SETTLEMENT_SEC) commitment.state = "Lapsed";
    else
      event.reclaimableAssets = minus(
        event.reclaimableAssets,
        earnedAssets(BigInt(commitment.offeredWh), BigInt(event.mwhPriceAssets)),
      );
  }
  return {
    programmes: [...programmes.values()],
    events: [...events.values()],
    commitments: [...commitments.values()],
    allowances: [...allowances.values()].sort((a, b) => Number(a.leaseId) - Number(b.leaseId)),
  };
}

function opened({ programmeId, name, siteId, payer, terms }: EventArgs<"power", "ProgrammeOpened">): Programme {
  return {
    programmeId,
    name: printable(name),
    siteId,
    payer,
    kind: PROGRAMME_KINDS[Number(terms.kind)]!,
    isJoined: false,
    mwhCapAssets: terms.capAssetsPerMWh,
    minEvidenceClass: Number(terms.minEvidenceClass),
    toleranceBps: Number(terms.toleranceBps),
    utcOffsetSec: Number(terms.utcOffsetSec),
    eventCount: 0,
    paidAssets: "0",
  };
}

function announced(args: EventArgs<"power", "EventAnnounced">, { programmeId, siteId, kind }: Programme): PowerEvent {
  const { fromAt, untilAt, wantedWh, assetsPerMWh } = args.terms;
  return {
    eventId: args.eventId,
    name: printable(args.name),
    programmeId,
    siteId,
    kind,
    state: "Open",
    fromAt,
    untilAt,
    mwhPriceAssets: assetsPerMWh,
    wantedWh,
    openWh: wantedWh,
    escrowAssets: args.escrowAssets,
    reclaimableAssets: "0",
    paidAssets: "0",
    reclaimedAssets: "0",
  };
}

function committed(args: EventArgs<"power", "LotCommitted">, event: PowerEvent): Commitment {
  const { eventId, programmeId, siteId, kind, fromAt, untilAt, mwhPriceAssets } = event;
  return {
    commitmentId: args.commitmentId,
    eventId,
    programmeId,
    siteId,
    lotId: args.lotId,
    kind,
    state: "Committed",
    fromAt,
    untilAt,
    mwhPriceAssets,
    offeredWh: args.offeredWh,
    freeGpuCount: kind === "Mining" ? Number(args.freeGpuCount) : null,
    sameDayWh: null,
    likeDaysWh: null,
    likeDayCount: null,
    isFlagged: null,
    usedWh: null,
    deliveredWh: null,
    paidWh: null,
    paidAssets: null,
  };
}

function settled(
  { measurement, paidWh, assets }: EventArgs<"power", "CommitmentSettled">,
  before: Commitment,
): Commitment {
  const { sameDayWh, likeDaysWh, likeDayCount, isFlagged, usedWh, deliveredWh } = measurement;
  const baselines =
    before.kind === "Mining" ? {} : { sameDayWh, likeDaysWh, likeDayCount: Number(likeDayCount), isFlagged };
  return { ...before, ...baselines, state: "Settled", usedWh, deliveredWh, paidWh, paidAssets: assets };
}

function stateOf({ fromAt, untilAt, openWh }: PowerEvent, { isJoined }: Programme, nowAt: bigint): PowerEvent["state"] {
  if (nowAt >= BigInt(fromAt)) return nowAt >= BigInt(untilAt) ? "Over" : "Running";
  return isJoined && openWh !== "0" ? "Open" : "Closed";
}

function plus(amount: string, more: string): string {
  return String(BigInt(amount) + BigInt(more));
}

function minus(amount: string, less: string | bigint): string {
  return String(BigInt(amount) - BigInt(less));
}
