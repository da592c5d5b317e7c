import { sum } from "../../protocol/bigints.ts";
import { BPS } from "../../protocol/units.ts";
import { assetsOf } from "../dealFigures.ts";
import { amountOf } from "../dealFile.ts";
import { bookOf } from "../risk/value.ts";
import { EVIDENCE_HAIRCUT_BPS } from "../risk/valueInputs.ts";
import { paymentAtOf } from "./dates.ts";
import { instalmentsOf } from "./levelTable.ts";
import type { Deal, DealClass } from "./types.ts";

/** A class's balloon, and the exit value of all hardware on its date by the deal's curves, in base units of the token. */
export function balloonCoverOf(deal: Deal, one: DealClass): { balloonAssets: bigint; hardwareAssets: bigint } {
  const dueAt = paymentAtOf(deal, one.schedule?.findLastIndex((part) => assetsOf(part) > 0n) ?? one.months - 1);
  const values = deal.lots.map(
    (lot) => (BigInt(Math.floor(bookOf(deal, lot, dueAt))) * (BPS - EVIDENCE_HAIRCUT_BPS[lot.evidenceClass]!)) / BPS,
  );
  return { balloonAssets: balloonOf(deal, one), hardwareAssets: sum(values) };
}

/** The balloon that the cover after bills leaves out: the written one, or else the one that a table appears to have. */
export function uncountedBalloonOf(deal: Deal, one: DealClass): bigint {
  if (one.scheduleBalloon !== undefined) return amountOf(deal, one.scheduleBalloon);
  // After a short period, an ordinary level payment can be twice as large too.
  const isLevel = one.levelPayment !== undefined && instalmentsOf(one).at(-1)! <= assetsOf(one.levelPayment);
  return isLevel ? 0n : balloonOf(deal, one);
}

/** A table has a balloon if its last instalment is more than twice the one before. The balloon is their difference. */
function balloonOf(deal: Deal, { principal, target, balloon = "0", schedule }: DealClass): bigint {
  if (schedule === undefined) return amountOf(deal, principal === "Balloon" ? target : balloon);
  const parts = schedule.map((part) => assetsOf(part)).filter((part) => part > 0n);
  const [last = 0n, before = 0n] = parts.toReversed();
  return last > 2n * before ? (amountOf(deal, target) * (last - before)) / sum(parts) : 0n;
}
