import { canonicalDeviceName } from "../protocol/telemetry/identity.ts";
import { isCounterBehind, isMeasured } from "../protocol/telemetry/accumulator.ts";
import type { GpuSample, Scrape } from "../protocol/telemetry/scrape.ts";
import { asRegistered, boardNameOf, type NodeSettings } from "./node.ts";

/** Watches whether the boards of a host are measured, and logs what is wrong with them once. */
export interface BoardWatch {
  /** Looks at a scrape that the agent has accepted. */
  see(scrape: Scrape, atMs: number): void;
  /** How many of the host's boards are measured now. */
  measuredCount(): number;
  /** Why the host is unhealthy. Undefined if at least one of its boards is measured. */
  fault(): string | undefined;
}

/** What is known of a registered board. */
interface Watched {
  measuredMs: number;
  countedMs: number;
  observedMJ: bigint | null;
  powerMilliW: bigint | null;
  smActivePpm?: bigint | null;
  hasUsedEnergy?: boolean;
  isMeasured: boolean;
  isLost: boolean;
}

const SHOWN_COUNT = 3;
export const NEVER_MEASURED =
  "a virtual GPU shows neither power nor energy: run the agent on its hypervisor. For a whole board, restart the exporter";

export function watchBoards(
  node: Pick<NodeSettings, "deviceIndex" | "registeredNames" | "maxGapSec">,
  log: (line: string) => void,
): BoardWatch {
  const { deviceIndex, maxGapSec } = node;
  const boards = new Map<string, Watched>();
  const registered = [...deviceIndex.keys()].map(canonicalDeviceName);
  const logged = new Set<string>();
  let found: readonly string[] = [];

  const logOnce = (what: string, names: readonly string[], line: string) => {
    if (names.length === 0 || logged.has(what)) return;
    logged.add(what);
    log(`${listed(names)}: ${line}`);
  };

  const isAlwaysBlank = (names: readonly string[]) =>
    names.every((name) => {
      const { observedMJ, powerMilliW } = boards.get(name)!;
      return observedMJ === null && powerMilliW === null && found.some((uuid) => boardNameOf(uuid, node) === name);
    });
  const remedyFor = (names: readonly string[]) =>
    isAlwaysBlank(names) ? `Note that ${NEVER_MEASURED}` : "Restart the exporter";

  /** Returns why the board is not measured; undefined if it is, or was a short time ago. */
  const inspect = (board: Watched, sample: GpuSample | undefined, atMs: number): string | undefined => {
    if (sample !== undefined && isMeasured(board, sample)) {
      const isBehind = isCounterBehind(board, sample, BigInt(Math.round(atMs - board.measuredMs)));
      if (sample.energyMJ !== null && !isBehind) board.countedMs = atMs;
      board.measuredMs = atMs;
      board.observedMJ = sample.energyMJ ?? board.observedMJ;
      board.powerMilliW = sample.powerMilliW;
      board.smActivePpm = sample.smActivePpm ?? board.smActivePpm ?? null;
      board.hasUsedEnergy ||= sample.energyMJ !== null || (sample.powerMilliW ?? 0n) > 0n;
      board.isMeasured = true;
    }
    if (atMs - board.measuredMs <= 1000 * maxGapSec) return undefined;
    board.isMeasured = false;
    if (sample === undefined) return "no rows in the exporter's answer";
    if (sample.powerMilliW === 0n) return "0 W, as from a dead GPU,";
    const isBlank = sample.energyMJ === null && sample.powerMilliW === null;
    return isBlank ? "only blank values" : "the exporter repeats the same values";
  };

  const noteSources = (samples: ReadonlyMap<string, GpuSample>, atMs: number) => {
    const named = (holds: (sample: GpuSample, board: Watched) => boolean) =>
      [...samples].flatMap(([name, sample]) => (holds(sample, boards.get(name)!) ? [name] : []));
    const isUncounted = ({ measuredMs, countedMs }: Watched) =>
      measuredMs === atMs && atMs - countedMs > 1000 * maxGapSec;
    logOnce(
      "engine",
      named(({ smSource }) => smSource === "engine"),
      "the exporter measures only how long the engine was busy, not SM activity; the readings are marked. Add DCGM_FI_PROF_SM_ACTIVE to the exporter's counters",
    );
    logOnce(
      "power",
      named(({ energyMJ, powerMilliW }, board) => energyMJ === null && powerMilliW !== null && isUncounted(board)),
      "there is no energy counter; energy is computed from power, and the readings are marked",
    );
    logOnce(
      "standing",
      named(({ energyMJ }, board) => energyMJ !== null && isUncounted(board)),
      "the energy counter stands while power is drawn; energy is computed from power, and the readings are marked",
    );
  };

  return {
    see(scrape, atMs) {
      const { samples, drops } = asRegistered(scrape, node);
      found = samples.map(({ uuid }) => uuid);
      const known = new Map(samples.map((sample) => [boardNameOf(sample.uuid, node), sample]));
      const lost = new Map<string, string[]>();
      const back: string[] = [];
      for (const name of registered) {
        const board = boards.get(name) ?? {
          measuredMs: atMs,
          countedMs: atMs,
          observedMJ: null,
          powerMilliW: null,
          isMeasured: false,
          isLost: false,
        };
        boards.set(name, board);
        const why = inspect(board, known.get(name), atMs);
        if (why !== undefined && !board.isLost) {
          const line = `${why} since ${new Date(board.measuredMs).toISOString()}`;
          lost.set(line, [...(lost.get(line) ?? []), name]);
        }
        if (why === undefined && board.isLost) back.push(name);
        board.isLost = why !== undefined;
      }
      for (const [line, names] of lost)
        log(`${listed(names)}: ${line}; this time does not count as available. ${remedyFor(names)}`);
      if (back.length > 0) log(`${listed(back)}: measured again`);
      noteSources(new Map([...known].filter(([name]) => boards.has(name))), atMs);
      if (drops.unidentifiedCount > 0)
        logOnce(
          "unidentified",
          ["some GPUs"],
          "the exporter names neither serial number nor UUID. For AMD's exporter, add GPU_UUID to Labels in its configuration, and register the boards by UUID",
        );
    },

    measuredCount: () => [...boards.values()].filter((board) => board.isMeasured).length,

    fault() {
      if (boards.size === 0 || [...boards.values()].some((board) => board.isMeasured)) return undefined;
      const isOther = found.length > 0 && !found.some((uuid) => boards.has(boardNameOf(uuid, node)));
      return isOther
        ? `the exporter shows ${listed(found)}, but none of the ${registered.length} boards of this node; check the node id and the lot's identities`
        : `none of the ${registered.length} boards of this node is measured; ${isAlwaysBlank(registered) ? NEVER_MEASURED : "restart the exporter"}`;
    },
  };
}

function listed(names: readonly string[]): string {
  const shown = names.slice(0, SHOWN_COUNT).join(", ");
  return names.length > SHOWN_COUNT ? `${shown} and ${names.length - SHOWN_COUNT} more` : shown;
}
