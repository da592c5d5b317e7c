import { InvalidArgumentError } from "commander";
import { getAddress, isAddress, ZeroAddress } from "ethers";

import { plainText } from "../../exit/reasons.ts";
import { Failure } from "../../base/failure.ts";
import { momentReadings } from "../../protocol/files/readings.ts";
import type { Unit } from "../../protocol/refusals/telling.ts";
import { DAY_SEC, HOUR_SEC, parseScaled } from "../../protocol/units.ts";

// Reads the times, counts, parts and amounts on the command line of `rackbond compute`.

/** A time that may depend on the chain's clock. */
export type When = (nowAt: bigint) => bigint;

const LENGTH = /^(\d{1,4})\s*(h|hours?|d|days?)$/i;
const NEAR_DAY = /^(today|tomorrow)(?:\s+(\d.*))?$/i;
const MAX_PRICE_ASSETS = 2n ** 72n - 1n;
const MAX_ASSETS = 2n ** 128n - 1n;

/** A length of time in seconds: `36h`, `2 days`. */
export function lengthIn(text: string): bigint {
  const [, count, unit] = LENGTH.exec(text.trim()) ?? [];
  if (count === undefined) throw new InvalidArgumentError('Write it in hours or days, such as 36h or "2 days".');
  return BigInt(count) * (/^h/i.test(unit!) ? HOUR_SEC : DAY_SEC);
}

/** A full hour. It is in UTC unless it has a zone. `now` is the next full hour, and `+3h` three hours after that. */
export function hourIn(given: string): When {
  const text = given.trim();
  const [, ahead] = /^(?:\+|in\s+)(.*)$/i.exec(text) ?? [];
  if (ahead !== undefined || /^(now|next)$/i.test(text)) {
    const aheadSec = ahead === undefined ? 0n : lengthIn(ahead);
    return (nowAt) => (nowAt / HOUR_SEC + 1n) * HOUR_SEC + aheadSec;
  }
  const [, day, clock = "00:00"] = NEAR_DAY.exec(text) ?? [];
  if (day === undefined) {
    const at = wholeHourOf(text);
    return () => at;
  }
  // The clock is read on the third day of 1970, where no zone makes it negative.
  const sinceMidnightSec = wholeHourOf(`1970-01-03 ${clock}`) - 2n * DAY_SEC;
  return (nowAt) => (nowAt / DAY_SEC + (/^today$/i.test(day) ? 0n : 1n)) * DAY_SEC + sinceMidnightSec;
}

function wholeHourOf(text: string): bigint {
  const { first, second } = momentReadings(text);
  const ms = (first ?? second)?.ms;
  if (ms === undefined || ms < 0)
    throw new InvalidArgumentError('Write it like 2027-01-04, "4 Jan 2027 14:00", "tomorrow 09:00", now or +3h.');
  if (second !== undefined && second.ms !== ms)
    throw new InvalidArgumentError("Either number could be the month. Write the year first, like 2027-01-04.");
  if (ms % 3_600_000 !== 0) throw new InvalidArgumentError("The market has only full hours of UTC.");
  return BigInt(ms / 1000);
}

/** A whole number in a range. */
export function countFrom(least: number, most: number): (text: string) => bigint {
  return (text) => {
    if (/^\d{1,15}$/.test(text) && Number(text) >= least && Number(text) <= most) return BigInt(text);
    throw new InvalidArgumentError(`It must be a whole number from ${least} to ${most}.`);
  };
}

/** Per cent in a range, as basis points. */
export function percentFrom(least: number, most: number): (text: string) => bigint {
  return (text) => {
    const [, digits] = /^(\d{1,3}(?:\.\d{1,2})?)\s*%?$/.exec(text) ?? [];
    if (digits !== undefined && Number(digits) >= least && Number(digits) <= most) return parseScaled(digits, 2)!;
    throw new InvalidArgumentError(`It must be per cent from ${least} to ${most}, with at most two decimals.`);
  };
}

/** One of some names, whatever its case, as its place among them. */
export function placeAmong(names: readonly string[]): (text: string) => bigint {
  return (text) => {
    const place = names.findIndex((name) => name.toLowerCase() === text.toLowerCase());
    if (place === -1) throw new InvalidArgumentError(`It must be one of ${names.join(", ")}.`);
    return BigInt(place);
  };
}

/** Dollars for a MWh, once or for each hour of a UTC day, as 24 prices in cents. */
export function powerPricesIn(text: string): bigint[] {
  const prices = text.split(",").map((one) => one.trim());
  if (![1, 24].includes(prices.length) || !prices.every((one) => /^\d{1,7}(\.\d{1,2})?$/.test(one)))
    throw new InvalidArgumentError("Give dollars for a MWh like 45.50: one price, or 24 with commas between them.");
  return Array.from({ length: 24 }, (_, hour) => parseScaled(prices[hour % prices.length]!, 2)!);
}

export function addressIn(text: string): string {
  if (text.startsWith("0x") && isAddress(text) && text !== ZeroAddress) return getAddress(text);
  throw new InvalidArgumentError("It is not an address, or one of its letters has the wrong case.");
}

/** Whole tokens as base units. */
export function assetsIn(flag: string, text: string, { decimalCount, symbol }: Unit, most = MAX_ASSETS): bigint {
  const isAmount = /^\d{1,30}(\.\d+)?$/.test(text) && (text.split(".")[1] ?? "").length <= decimalCount;
  const assets = isAmount ? parseScaled(text, decimalCount) : null;
  if (assets !== null && assets <= most) return assets;
  const given = `${flag} ${plainText(text).slice(0, 40)}`;
  const why = assets === null ? `write ${symbol} like 2.50, with at most ${decimalCount} decimals` : "it is too large";
  throw new Failure("Config_NoAmount", `${given}: ${why}`);
}

/** The price of one GPU-hour. */
export function priceIn(flag: string, text: string, asset: Unit): bigint {
  const assets = assetsIn(flag, text, asset, MAX_PRICE_ASSETS);
  if (assets === 0n) throw new Failure("Config_NoAmount", `${flag} is the price of one GPU-hour, and must be above 0`);
  return assets;
}

/** The options that name some hours. */
export interface SpanOptions {
  readonly from?: When;
  readonly until?: When;
  readonly hours?: bigint;
}

/** Hours from `--from`, by default the next one, for `--hours` or until `--until`. */
export function spanOf({ from = hourIn("now"), until, hours }: SpanOptions, nowAt: bigint) {
  if ((until === undefined) === (hours === undefined))
    throw new Failure("Config_NoHours", "say how long with either --hours or --until");
  const fromAt = from(nowAt);
  const untilAt = until?.(nowAt) ?? fromAt + hours! * HOUR_SEC;
  if (untilAt <= fromAt) throw new Failure("Config_NoHours", "--until must be later than --from");
  return { fromAt, untilAt, hourCount: (untilAt - fromAt) / HOUR_SEC };
}
