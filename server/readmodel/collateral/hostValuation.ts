import { HOUR_SEC } from "../../protocol/seconds.ts";
import type { GpuTime } from "../../protocol/telemetry/gpuTime.ts";
import type { Schedule } from "../../schemas/schedule.ts";
import { dayStartAt } from "../audit/paperTable.ts";
import type { CollateralFacts } from "./facts.ts";
import { isDeducted, type GpuFigures, type GpuState } from "./figures.ts";
import type { WatchedGpu } from "./hostTally.ts";
import type { Tally } from "./tally.ts";
import { ageDayCountOf, countsOf, exactBookOf, roundedDown, type Holding } from "./valuation.ts";

// Decides which GPUs of a schedule count, and what they are worth.

/** A moment without power is no fault, but failed remapping is. */
const isBroken = ({ brokenSec, workingSec, isRemapFailed }: GpuTime) => brokenSec > (isRemapFailed ? 0 : workingSec);

/** The last answer decides on health. So a repaired GPU counts again, and one that is switched off stays broken. */
function faultOf({ lastAnswer, lastTime, recent }: WatchedGpu): { state: GpuState; cause: string } | undefined {
  if (lastAnswer !== undefined && isBroken(lastAnswer))
    return { state: "broken", cause: lastAnswer.isRemapFailed ? "row remapping failed" : "draws no power" };
  // A dead GPU often answers for some minutes after its host restarts.
  if (lastTime.workingSec > 0 || recent.workingSec >= HOUR_SEC) return undefined;
  if (2 * recent.downSec > recent.recordedSec) return { state: "missing", cause: "does not answer" };
  const cause = recent.doubt ?? (recent.recordedSec === 0 ? "not recorded yet" : "no data from Prometheus");
  return { state: "unverified", cause };
}

function lastHourOf(time: GpuTime): GpuFigures["lastHour"] {
  if (isBroken(time)) return "broken";
  if (time.workingSec > 0) return "working";
  return time.downSec > time.unknownSec ? "down" : "unknown";
}

export function valuedHosts(schedule: Schedule, tally: Tally, { asOfAt, lots }: CollateralFacts): Holding[] {
  const watched = tally.own!.gpus;
  const barred = new Map<string, ReturnType<typeof faultOf>>();
  for (const { name } of tally.lots.flatMap(({ gpus }, at) => (lots[at]!.isFrozen ? gpus : [])))
    barred.set(name, { state: "excluded", cause: "its lot is frozen" });
  for (const { uuid, reason } of schedule.exclusions) barred.set(uuid, { state: "excluded", cause: reason });
  const held = schedule.hosts.filter(({ spans }) => spans.at(-1)!.untilAt === undefined);
  const hosts = held.map((host) => {
    const commissionedAt = dayStartAt(host.commissioned);
    const exactBook = exactBookOf({ gpuCostCents: host.gpuCostCents, commissionedAt }, asOfAt, schedule);
    const gpus = host.gpus.map(({ uuid, replaced = [] }) => {
      const gpu = watched.get(uuid)!;
      const state: GpuState = replaced.length > 0 ? "replaced" : "present";
      const lastHour = lastHourOf(gpu.lastTime);
      const seen = { lastHour, isSilent: lastHour !== "working", isNew: gpu.recent.recordedSec === 0 };
      const fault = barred.get(uuid) ?? faultOf(gpu);
      return { ...gpu, ...tally.places.get(uuid), ...seen, state, ...fault, exactBook, bookCents: 0n };
    });
    return { host, commissionedAt, gpus };
  });

  /** Rounds a running sum instead of its parts, so that the total is exact and the parts add up to it. */
  const openSum = (divisor: bigint) => {
    let sum = 0n;
    return (part: bigint) => {
      sum += part;
      return roundedDown(sum / divisor, schedule) - roundedDown((sum - part) / divisor, schedule);
    };
  };
  const addCost = openSum(1n);
  const addBook = openSum(BigInt(30 * schedule.lifeMonthCount));
  const eligibleFirst = hosts
    .flatMap(({ gpus }) => gpus)
    .sort((a, b) => Number(isDeducted(a.state)) - Number(isDeducted(b.state)));
  for (const gpu of eligibleFirst) gpu.bookCents = addBook(gpu.exactBook);

  return hosts.map(({ host, commissionedAt, gpus }) => {
    const parts = { missing: 0n, other: 0n, eligible: 0n };
    for (const { state, bookCents } of gpus)
      parts[state === "missing" ? state : isDeducted(state) ? "other" : "eligible"] += bookCents;
    const cost = addCost(BigInt(host.gpuCostCents) * BigInt(gpus.length));
    const book = parts.missing + parts.other + parts.eligible;
    return {
      host,
      lotId: gpus[0]?.lotId,
      modelName: host.model,
      gpuCount: gpus.length,
      commissionedAt,
      ageDayCount: ageDayCountOf(commissionedAt, asOfAt),
      gpus,
      counts: countsOf(gpus),
      cents: { cost, depreciation: cost - book, book, ...parts },
      replacements: host.gpus.flatMap(({ uuid, replaced = [] }) =>
        replaced.map((old, place) => ({
          at: BigInt(old.untilAt),
          old: watched.get(old.uuid)!,
          added: watched.get(replaced[place + 1]?.uuid ?? uuid)!,
        })),
      ),
    };
  });
}
