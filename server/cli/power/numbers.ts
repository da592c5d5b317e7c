import { InvalidArgumentError } from "commander";

import { momentReadings } from "../../protocol/files/readings.ts";
import { KWH_DECIMAL_COUNT } from "../../protocol/power/amounts.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { parseAssets } from "../../protocol/units.ts";

// Parsers of the numbers and times on the command line of `rackbond power`.

/** A decimal number in a range. */
export function numberFrom(min: number, max: number): (text: string) => number {
  return (text) => {
    if (/^-?\d{1,15}(\.\d{1,9})?$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`It must be a number from ${min} to ${max}, written as 1234.5.`);
  };
}

/** A whole number in a range. */
export function countFrom(min: number, max: number): (text: string) => number {
  return (text) => {
    if (/^\d{1,15}$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`It must be a whole number from ${min} to ${max}.`);
  };
}

/** Energy that is given in kWh, as Wh. */
export function energyWhIn(text: string): bigint {
  if (/^(0|[1-9]\d{0,11})(\.\d{1,3})?$/.test(text)) return parseAssets(text, KWH_DECIMAL_COUNT);
  throw new InvalidArgumentError("It must be kWh with at most three decimals, written as 1234.5.");
}

/** The epoch that begins at a time. */
export function epochIn(text: string): bigint {
  const { first, second } = momentReadings(text);
  const epoch = (first?.ms ?? Number.NaN) / 1000 / HOUR_SEC;
  if (Number.isInteger(epoch) && epoch >= 0 && first?.ms === second?.ms) return BigInt(epoch);
  throw new InvalidArgumentError("It must be the start of a UTC hour, such as 2026-08-17T21:00Z.");
}
