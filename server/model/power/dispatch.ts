import { demand } from "../../protocol/refusal.ts";

// Says hour by hour what a site's idle power should do (docs/guide/power.md). Idle power is that of the GPUs that no
// lease or buyer has. Allocated GPUs are not dispatched, so no price switches them off. This is advice: its amounts are
// floating-point dollars, and no payment depends on them.

/** What idle power can do. Of two that earn the same, the earlier is chosen. */
export const MODES = ["off", "compute", "mining", "energySale", "demandResponse"] as const;
export type Mode = (typeof MODES)[number];

/** The prices of one hour. A mode without a price is not on offer. */
export interface PricedHour {
  readonly epoch: number;
  readonly allocatedGpuCount: number;
  /** What the site pays for power that it uses or sells on. */
  readonly powerUsdPerMWh: number;
  readonly computeUsdPerGpuHour?: number | undefined;
  readonly miningUsdPerMWh?: number | undefined;
  readonly demandResponseUsdPerMWh?: number | undefined;
  readonly dayAheadUsdPerMWh?: number | undefined;
  /** What an energy sale earns. It is the only price that is not known before the hour. */
  readonly realTimeUsdPerMWh?: number | undefined;
}

export interface Site {
  readonly gpuCount: number;
  /** A working GPU's power at the wall, with its share of host and cooling. */
  readonly wallW: number;
  /** What a change of mode costs, for each MW of idle power. */
  readonly switchUsdPerMW: number;
  /** The span of the moving average over past real-time prices. With 1, only the last hour counts. */
  readonly smoothingHours: number;
}

/** The advice for one hour. */
export interface Advice {
  readonly epoch: number;
  readonly mode: Mode;
  /** The hour's income after power, by the prices that were known before it. */
  readonly expectedUsd: number;
}

/** What a sequence of modes earned. */
export interface Outcome {
  /** The income of each hour after power, without the cost of switching. */
  readonly hoursUsd: readonly number[];
  readonly switchCount: number;
  readonly switchUsd: number;
  /** The sum after the cost of switching. */
  readonly netUsd: number;
}

const LOOK_AHEAD_HOURS = 24;
/** The part of a deviation from the day-ahead price that is expected to remain an hour later. */
const PERSISTENCE = 0.5;

/**
 * Advises each hour before it begins. It plans the next day by the prices known then, with the cost of switching, and
 * takes the plan's first hour. An hour in `given` keeps the advice that it has, and the next one goes on from it.
 */
export function dispatch(
  hours: readonly PricedHour[],
  site: Site,
  given: ReadonlyMap<number, Advice> = new Map(),
): Advice[] {
  const weight = 2 / (site.smoothingHours + 1);
  let mode = given.get((hours[0]?.epoch ?? 0) - 1)?.mode;
  // The moving average of real-time price − day-ahead price, and the hour of its newest price.
  let average: { usdPerMWh: number; epoch: number } | undefined;

  const forecast = ({ epoch, dayAheadUsdPerMWh }: PricedHour): number | undefined => {
    if (dayAheadUsdPerMWh === undefined) return average?.usdPerMWh;
    if (average === undefined) return dayAheadUsdPerMWh;
    return dayAheadUsdPerMWh + average.usdPerMWh * PERSISTENCE ** (epoch - average.epoch - 1);
  };

  return hours.map((hour, index) => {
    const { epoch, realTimeUsdPerMWh, dayAheadUsdPerMWh = 0 } = hour;
    const ahead = hours
      .slice(index, index + LOOK_AHEAD_HOURS)
      .map((one) => ({ ...one, realTimeUsdPerMWh: forecast(one) }));
    const planned = bestModes(ahead, site, mode)[0]!;
    const advice = given.get(epoch) ?? { epoch, mode: planned, expectedUsd: incomeUsd(ahead[0]!, site, planned)! };
    mode = advice.mode;
    if (realTimeUsdPerMWh !== undefined) {
      const deviation = realTimeUsdPerMWh - dayAheadUsdPerMWh;
      const before = average?.usdPerMWh ?? deviation;
      average = { usdPerMWh: before + weight * (deviation - before), epoch };
    }
    return advice;
  });
}

/**
 * The modes that earn most over these hours after the cost of switching. Given the true real-time prices, this is the
 * best possible in hindsight. `before` is the mode of the hour before; without it, the first hour is no switch.
 */
export function bestModes(hours: readonly PricedHour[], site: Site, before?: Mode): Mode[] {
  // Backwards: what each mode in an hour earns together with the best sequel.
  const worthsUsd: number[][] = [];
  const stepOf = (index: number, from: Mode | undefined) => {
    const costUsd = switchUsdOf(hours[index]!, site);
    const netsUsd = worthsUsd[index]!.map((usd, at) =>
      from === undefined || MODES[at] === from ? usd : usd - costUsd,
    );
    const usd = Math.max(...netsUsd);
    const isStaying = from !== undefined && netsUsd[MODES.indexOf(from)] === usd;
    return { usd, mode: isStaying ? from : MODES[netsUsd.indexOf(usd)]! };
  };
  for (let index = hours.length - 1; index >= 0; index--) {
    worthsUsd[index] = MODES.map((mode) => {
      const sequelUsd = index + 1 < hours.length ? stepOf(index + 1, mode).usd : 0;
      return (incomeUsd(hours[index]!, site, mode) ?? -Infinity) + sequelUsd;
    });
  }
  let mode = before;
  return hours.map((_, index) => (mode = stepOf(index, mode).mode));
}

/** What these modes earn in these hours. A mode that was not on offer earns nothing. */
export function outcomeOf(hours: readonly PricedHour[], site: Site, modes: readonly Mode[], before?: Mode): Outcome {
  const hoursUsd = hours.map((hour, index) => incomeUsd(hour, site, modes[index]!) ?? 0);
  const switched = hours.filter((_, index) => modes[index] !== (modes[index - 1] ?? before ?? modes[0]));
  const switchUsd = sumOf(switched.map((hour) => switchUsdOf(hour, site)));
  return { hoursUsd, switchCount: switched.length, switchUsd, netUsd: sumOf(hoursUsd) - switchUsd };
}

/** The income of an hour's idle power after the cost of power; undefined if the mode is not on offer. */
export function incomeUsd(hour: PricedHour, site: Site, mode: Mode): number | undefined {
  const idleMW = idleMWOf(hour, site);
  if (mode === "off") return 0;
  if (idleMW === 0) return undefined;
  const { computeUsdPerGpuHour: computeUsd } = hour;
  const usdPerMWh = {
    compute: computeUsd === undefined ? undefined : (computeUsd * 1e6) / site.wallW,
    mining: hour.miningUsdPerMWh,
    energySale: hour.realTimeUsdPerMWh,
    demandResponse: hour.demandResponseUsdPerMWh,
  }[mode];
  if (usdPerMWh === undefined) return undefined;
  // Demand response pays for power that is not taken. A sale passes on power that the site has bought.
  return idleMW * (mode === "demandResponse" ? usdPerMWh : usdPerMWh - hour.powerUsdPerMWh);
}

/** The power of the GPUs that are not allocated in an hour. */
export function idleMWOf({ epoch, allocatedGpuCount }: PricedHour, { gpuCount, wallW }: Site): number {
  demand(allocatedGpuCount <= gpuCount, "Dispatch_AllocatedBeyondSite", { epoch, allocatedGpuCount, gpuCount });
  return ((gpuCount - allocatedGpuCount) * wallW) / 1e6;
}

function switchUsdOf(hour: PricedHour, site: Site): number {
  return idleMWOf(hour, site) * site.switchUsdPerMW;
}

function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}
