import { sum } from "../../protocol/bigints.ts";
import { MONTH_HOURS } from "../../protocol/hardware/gpuModels.ts";
import { assetsOf } from "../dealFigures.ts";
import type { Timetable } from "./dates.ts";
import { cents } from "./figureTexts.ts";
import type { Reading } from "./reading.ts";
import type { Deal, DealClass } from "./types.ts";

// Terms under which the lots of a purchase would be sold in a hurry.

/** The factory refuses a shorter auction or a lower floor. */
export const [MIN_AUCTION_DAYS, MIN_FLOOR_BPS] = [30, 5_000];

export function checkSale(deal: Deal, { monthsOf }: Timetable, reading: Reading): void {
  const { lots, leases, classes, reserve } = deal;
  const rents = leases.map(
    ({ lot, rent = "0", gpuHourRate = "0" }) =>
      assetsOf(rent) + assetsOf(gpuHourRate) * BigInt(lots[lot]!.gpuCount) * MONTH_HOURS,
  );
  const dateCount = Math.max(...classes.map(({ months }) => months));
  const monthCount = monthsOf(dateCount - 1, Infinity);
  const balloonAssets = sum(classes.filter(({ months }) => months === dateCount).map(balloonOf));
  if (balloonAssets > sum(rents) * BigInt(monthCount) + assetsOf(reserve.target))
    reading.notes.push(
      `The last date's rent and the reserve cannot pay the balloon of ${cents(balloonAssets)}. Unless it is repaid earlier or a lessee buys, the lots are sold in enforcement, where prices fall fast. Lower the balloon.`,
    );
}

function balloonOf({ principal, target, balloon = "0", schedule }: DealClass): bigint {
  if (schedule === undefined) return assetsOf(principal === "Balloon" ? target : balloon);
  return (assetsOf(target) * assetsOf(schedule.at(-1)!)) / sum(schedule.map((part) => assetsOf(part)));
}
