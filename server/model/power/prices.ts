import { Records } from "../../protocol/files/records.ts";
import { FileFault } from "../../protocol/files/text.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import type { PricedHour } from "./dispatch.ts";

// Reads the table of hourly prices that the dispatch helper works from (docs/guide/power.md).

export const MAX_PRICES_BYTES = 2 * 1024 * 1024;
/** The hours of a leap year. */
const MAX_HOUR_COUNT = 8784;
/** No market has a price beyond this; such a number is a mistake. */
const MAX_USD = 1_000_000;

const COLUMNS = {
  hour: ["time", "start", "interval start"],
  power: ["power price", "power cost"],
  compute: ["compute price", "gpu hour price"],
  mining: ["mining price"],
  demand_response: ["demand response price"],
  day_ahead: ["day ahead price"],
  real_time: ["real time price"],
  allocated: ["allocated gpus"],
} as const;
type Column = keyof typeof COLUMNS;

/**
 * Reads the hours in a table of prices, for a site with `gpuCount` GPUs. Refuses a table whose hours are not
 * consecutive.
 */
export function readPrices(bytes: Uint8Array, gpuCount: number): PricedHour[] {
  if (bytes.length > MAX_PRICES_BYTES)
    throw new FileFault(`the file has ${bytes.length} bytes; a table of prices may have ${MAX_PRICES_BYTES}`);
  const table = new Records<Column>(bytes, COLUMNS);
  const { lines } = table;
  if (lines.length > MAX_HOUR_COUNT)
    throw new FileFault(`the table has ${lines.length} hours; split it into files of at most ${MAX_HOUR_COUNT}`);
  const epochs = epochsIn(table);
  const optional = (name: Column) => (table.has(name) ? numbersIn(table, name) : []);
  const power = numbersIn(table, "power");
  const [compute, mining, response] = [optional("compute"), optional("mining"), optional("demand_response")];
  const [dayAhead, realTime, allocated] = [optional("day_ahead"), optional("real_time"), optional("allocated")];
  if ([compute, mining, response, dayAhead, realTime].every((column) => column.length === 0))
    throw new FileFault("no mode has a price; add a column compute, mining, demand_response, day_ahead or real_time");

  return epochs.map((epoch, at) => {
    const fault = (message: string) => new FileFault(message, lines[at]);
    const [powerUsdPerMWh, allocatedGpuCount = 0] = [power[at], allocated[at]];
    if (powerUsdPerMWh === undefined) throw fault("power is empty; enter what the site pays for a MWh");
    if (dayAhead.length > 0 && dayAhead[at] === undefined)
      throw fault("day_ahead is empty; enter it for every hour, or delete the column");
    if (at > 0 && realTime[at] !== undefined && realTime[at - 1] === undefined)
      throw fault("the hour before has no real_time price; only the hours at the end may lack it");
    if (!Number.isInteger(allocatedGpuCount) || allocatedGpuCount < 0 || allocatedGpuCount > gpuCount)
      throw fault(`allocated is ${allocatedGpuCount}; it must be a whole number of GPUs from 0 to ${gpuCount}`);
    return {
      epoch,
      allocatedGpuCount,
      powerUsdPerMWh,
      computeUsdPerGpuHour: compute[at],
      miningUsdPerMWh: mining[at],
      demandResponseUsdPerMWh: response[at],
      dayAheadUsdPerMWh: dayAhead[at],
      realTimeUsdPerMWh: realTime[at],
    };
  });
}

function epochsIn(table: Records<Column>): number[] {
  const texts = table.texts("hour");
  const epochs = table.moments("hour").map((moment) => (moment?.ms ?? Number.NaN) / 1000 / HOUR_SEC);
  return epochs.map((epoch, at) => {
    const fault = (why: string) => new FileFault(`"${texts[at]!.slice(0, 40)}" ${why}`, table.lines[at]);
    if (!Number.isInteger(epoch) || epoch < 0)
      throw fault("is not the start of a UTC hour; write it as 2026-08-17 21:00, or as 2026-08-17 16:00-05:00");
    if (epoch !== epochs[0]! + at)
      throw fault(
        "is not the hour after the row before; give every hour once, in order, and local times with their zone",
      );
    return epoch;
  });
}

/** The numbers of a column; undefined where a field is empty. */
function numbersIn(table: Records<Column>, name: Column): (number | undefined)[] {
  const texts = table.texts(name);
  return table.numbers(name, /\$|USD/gi).map((number, at) => {
    if (texts[at] === "") return undefined;
    if (Math.abs(number) <= MAX_USD) return number;
    throw new FileFault(`${name} is "${texts[at]!.slice(0, 40)}"; enter a number up to ${MAX_USD}`, table.lines[at]);
  });
}
