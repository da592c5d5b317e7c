import type { ArgsOf } from "../../protocol/plainEvent.ts";
import {
  curtailment,
  idlePower,
  likeDays,
  powerIncome,
  type Calendar,
  type Hours,
  type LikeDay,
  type Paid,
} from "../compute/power.ts";
import type { Facts, Findings, IncomeEvent } from "./facts.ts";
import { RENT_RULES } from "./rent.ts";

// Replays the power programmes, and measures every settled commitment again.

/** In the order of the contract's `ProgrammeKind`. */
const KINDS = ["demandResponse", "energySale", "mining"] as const;

type Announced = Hours & { readonly announcedAt: bigint };

/** The rules in which versions of the contract differ. */
export interface PowerRules {
  skippedSec(facts: Facts, fromAt: bigint, untilAt: bigint): bigint;
  /** The like days before an event and before its announcement. `others` are the lot's commitments to its payer. */
  likeDaySets(event: Announced, calendar: Calendar, others: readonly Paid[]): [LikeDay[], LikeDay[]];
}

const POWER_RULES: PowerRules = {
  skippedSec: (facts, fromAt, untilAt) => RENT_RULES.skippedSec(facts, fromAt, untilAt),
  likeDaySets: (event, calendar, others) => [
    likeDays(event, calendar, others),
    likeDays(event, calendar, others, event.announcedAt),
  ],
};

/** Returns a function that takes the next event. */
export function powerAuditor(facts: Facts, findings: Findings, rules = POWER_RULES): (event: IncomeEvent) => void {
  const programmes = new Map<bigint, ArgsOf<"power", "ProgrammeOpened">>();
  const events = new Map<bigint, ArgsOf<"power", "EventAnnounced">["terms"] & Announced>();
  const commitments = new Map<bigint, ArgsOf<"power", "LotCommitted">>();
  /** By lot and payer, and then by commitment. */
  const taken = new Map<string, Map<bigint, Paid>>();

  const takenOf = (lotId: bigint, eventId: bigint) => {
    const key = `${lotId} ${programmes.get(events.get(eventId)!.programmeId)!.payer}`;
    if (!taken.has(key)) taken.set(key, new Map());
    return taken.get(key)!;
  };

  const committed = (args: ArgsOf<"power", "LotCommitted">) => {
    const { fromAt, untilAt } = events.get(args.eventId)!;
    commitments.set(args.commitmentId, args);
    takenOf(args.lotId, args.eventId).set(args.commitmentId, { fromAt, untilAt, paidWh: 0n });
  };

  const settled = (args: ArgsOf<"power", "CommitmentSettled">, nowAt: bigint) => {
    const { lotId, eventId, offeredWh, freeGpuCount } = commitments.get(args.commitmentId)!;
    const event = events.get(eventId)!;
    const { fromAt, untilAt } = event;
    const { kind: kindIndex, utcOffsetSec, toleranceBps } = programmes.get(event.programmeId)!.terms;
    const { gpuCount, tdpW } = facts.lot(lotId);
    const meterAt = (at: bigint) => facts.meterAt(lotId, at);
    const skippedSec = (from: bigint, until: bigint) => rules.skippedSec(facts, from, until);
    const lot = { fromAt, untilAt, gpuCount, tdpW, meterAt, skippedSec };
    const others = takenOf(lotId, eventId);
    const calendar = { utcOffsetSec, firstAt: facts.firstAt(lotId) };
    const [days, earlierDays] = rules.likeDaySets(event, calendar, [...others.values()]);
    const kind = KINDS[Number(kindIndex)]!;
    const measurement =
      kind === "mining" ? idlePower(lot, freeGpuCount) : curtailment(lot, days, toleranceBps, earlierDays);
    const income = powerIncome(measurement, offeredWh, event.assetsPerMWh);
    if (kind !== "mining") others.set(args.commitmentId, { fromAt, untilAt, paidWh: income.paidWh });
    const subject = `commitment ${args.commitmentId} of lot ${lotId}`;
    findings.compare(subject, measurement, args.measurement);
    findings.compare(subject, income, args);
    findings.earn(lotId, kind, income.assets, nowAt);
  };

  return (event) => {
    if (event.contract !== "power") return;
    const { name, args, blockAt } = event;
    if (name === "ProgrammeOpened") programmes.set(args.programmeId, args);
    else if (name === "EventAnnounced") events.set(args.eventId, { ...args.terms, announcedAt: blockAt });
    else if (name === "LotCommitted") committed(args);
    else if (name === "CommitmentSettled") settled(args, blockAt);
  };
}
