import type { ArgsOf } from "../../protocol/plainEvent.ts";
import { curtailment, idlePower, likeDays, powerIncome, type Hours } from "../compute/power.ts";
import type { Facts, Findings, IncomeEvent } from "./facts.ts";

// Replays the power programmes, and measures every settled commitment again.

/** In the order of the contract's `ProgrammeKind`. */
const KINDS = ["demandResponse", "energySale", "mining"] as const;

/** Returns a function that takes the next event. */
export function powerAuditor(facts: Facts, findings: Findings): (event: IncomeEvent) => void {
  const programmes = new Map<bigint, ArgsOf<"power", "ProgrammeOpened">>();
  const events = new Map<bigint, ArgsOf<"power", "EventAnnounced">["terms"]>();
  const commitments = new Map<bigint, ArgsOf<"power", "LotCommitted">>();
  /** By lot and payer. */
  const taken = new Map<string, Hours[]>();

  const committed = (args: ArgsOf<"power", "LotCommitted">) => {
    const hours = events.get(args.eventId)!;
    const key = `${args.lotId} ${programmes.get(hours.programmeId)!.payer}`;
    commitments.set(args.commitmentId, args);
    if (!taken.has(key)) taken.set(key, []);
    taken.get(key)!.push(hours);
  };

  const settled = (args: ArgsOf<"power", "CommitmentSettled">, nowAt: bigint) => {
    const { lotId, eventId, offeredWh, freeGpuCount } = commitments.get(args.commitmentId)!;
    const { programmeId, fromAt, untilAt, assetsPerMWh } = events.get(eventId)!;
    const { payer, terms } = programmes.get(programmeId)!;
    const { gpuCount, tdpW } = facts.lot(lotId);
    const lot = { fromAt, untilAt, gpuCount, tdpW, meterAt: (at: bigint) => facts.meterAt(lotId, at) };
    const calendar = { ...terms, firstAt: facts.firstAt(lotId), taken: taken.get(`${lotId} ${payer}`)! };
    const kind = KINDS[Number(terms.kind)]!;
    const measurement =
      kind === "mining" ? idlePower(lot, freeGpuCount) : curtailment(lot, likeDays(lot, calendar), terms.toleranceBps);
    const income = powerIncome(measurement, offeredWh, assetsPerMWh);
    const subject = `commitment ${args.commitmentId} of lot ${lotId}`;
    findings.compare(subject, measurement, args.measurement);
    findings.compare(subject, income, args);
    findings.earn(lotId, kind, income.assets, nowAt);
  };

  return (event) => {
    if (event.contract !== "power") return;
    const { name, args } = event;
    if (name === "ProgrammeOpened") programmes.set(args.programmeId, args);
    else if (name === "EventAnnounced") events.set(args.eventId, args.terms);
    else if (name === "LotCommitted") committed(args);
    else if (name === "CommitmentSettled") settled(args, event.blockAt);
  };
}
