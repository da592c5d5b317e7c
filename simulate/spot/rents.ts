import { basename } from "node:path";

import { INDEX_LIMITS } from "../../server/deploy/parameters.ts";
import { assetsOf } from "../../server/model/dealFigures.ts";
import { FileFault } from "../../server/protocol/files/text.ts";
import { pricesPer } from "../../server/protocol/files/units.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { BPS } from "../../server/protocol/units.ts";
import { GPU_MODELS } from "../../world/catalogue.ts";
import { readDollarRecords } from "../../world/replay.ts";
import { DAY_COUNT } from "./scenario.ts";

/** What a GPU-hour costs elsewhere on each day of a run. Buyers compare with it, and the index is fixed at it. */
export interface Rents {
  isReal: boolean;
  /** Where they come from, in a sentence for the report. */
  about: string;
  dayAssets: bigint[];
}

export const MODEL = GPU_MODELS.find(({ priceName }) => priceName === "h100-sxm")!;

const COLUMNS = { date: ["day"], gpu: ["gpu name", "gpu model", "model"], median: ["median price", "p50"] } as const;
const MAX_DOLLARS = 1000;
const DAY_MS = 1000 * DAY_SEC;
const [, , MAX_MOVE_BPS] = INDEX_LIMITS;
/** About the median offer of July 2026. */
const FLAT_DOLLARS = "3.20";

/** The first four weeks of the model's daily medians. A day without one has that of the day before. */
export function readRents(file: string): Rents {
  return readDollarRecords(file, COLUMNS, (records) => {
    const [dates, names] = [records.moments("date"), records.texts("gpu")];
    const medians = records.numbers("median", pricesPer("GPU-hour"));
    const days = new Map<number, { assets: bigint; line: number }>();
    for (const [index, line] of records.lines.entries()) {
      if (names[index]!.toLowerCase().replace(/[ _]/g, "-") !== MODEL.priceName) continue;
      const [date, dollars] = [dates[index], medians[index]!];
      if (date === undefined || !(dollars >= 0.01 && dollars <= MAX_DOLLARS)) {
        const shown = [records.texts("date")[index], records.texts("median")[index]].join(",");
        throw new FileFault(`not a date and a price from 0.01 to ${MAX_DOLLARS}: ${shown.slice(0, 100)}`, line);
      }
      const day = Math.floor(date.ms / DAY_MS);
      if (days.has(day))
        throw new FileFault(
          `a second price of ${dateOf(day)}; keep this one or that of line ${days.get(day)!.line}`,
          line,
        );
      days.set(day, { assets: assetsOf(dollars.toFixed(6)), line });
    }
    if (days.size === 0) throw new FileFault(`no price is of the GPU ${MODEL.priceName}`);
    const firstDay = [...days.keys()].reduce((least, day) => Math.min(least, day));
    let last = days.get(firstDay)!.assets;
    const given = Array.from({ length: DAY_COUNT }, (_, day) => days.get(firstDay + day));
    const dayAssets = given.map((price) => {
      if (price === undefined) return last;
      const moveAssets = price.assets > last ? price.assets - last : last - price.assets;
      if (moveAssets * BPS > last * MAX_MOVE_BPS)
        throw new FileFault(
          `the index refuses a move of over ${MAX_MOVE_BPS / 100n} % in a day; check this price`,
          price.line,
        );
      return (last = price.assets);
    });
    const count = given.filter((price) => price !== undefined).length;
    if (count < records.lines.length)
      records.note(
        `${count} of ${records.lines.length} rows are used: those of ${MODEL.priceName} in its first ${DAY_COUNT} days`,
      );
    const gaps = count === DAY_COUNT ? "" : ` The other ${DAY_COUNT - count} days have the price of the day before.`;
    const about = `${count} daily medians of ${MODEL.priceName} in ${basename(file)}, from ${dateOf(firstDay)} on.${gaps}`;
    return { isReal: true, about, dayAssets };
  });
}

/** Rents for a run without a file. */
export function flatRents(): Rents {
  const dayAssets = new Array<bigint>(DAY_COUNT).fill(assetsOf(FLAT_DOLLARS));
  return { isReal: false, about: `Assumed: $${FLAT_DOLLARS} on every day.`, dayAssets };
}

function dateOf(day: number): string {
  return new Date(day * DAY_MS).toISOString().slice(0, 10);
}
