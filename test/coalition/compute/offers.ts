import { HOUR } from "../../contracts/capitalStage.ts";
import type { Game } from "../game.ts";
import { first, one } from "../move.ts";
import { DEALERS, UNIT, type Person } from "../stage.ts";
import { send } from "./sending.ts";
import { nextHourAt, type Series } from "./series.ts";

// Price floors, and the purchase of hours, for the moves in the compute market.

/** The index is $2. The first facility's rules for lettings ask for $5.36. */
const LEAST_PRICES = { nothing: 4n, low: UNIT / 2n, fair: 6n * UNIT };
export type Price = keyof typeof LEAST_PRICES;

/** Power costs $60 a MWh, or $9,000 from 18:00 to 22:00. It costs nothing if the seller gives the hours away. */
export function floorOf(price: Price, power: "cheap power" | "dear evenings") {
  const centsAt = (hour: number) => (power === "dear evenings" && hour >= 18 && hour < 22 ? 900_000 : 6_000);
  const isFree = price === "nothing" && power === "cheap power";
  return {
    minAssets: LEAST_PRICES[price],
    centsPerMWh: Array.from({ length: 24 }, (_, hour) => (isFree ? 0 : centsAt(hour))),
  };
}

export const buyer = one("customer", "customer", "customer", "trader", "borrower", "operator");

export const marketOf = ({ stage }: Game, who: Person) => stage.compute.connect(stage.people[who]);

/** The present operator of a lot, if it is somebody who deals in hours. */
export async function operatorOf({ stage }: Game, lotId: number): Promise<Person | undefined> {
  const { operator } = await stage.registry.lot(lotId);
  return DEALERS.find((who) => stage.people[who].address === operator);
}

/** The first hour of a series that can be bought. */
export const openAt = (game: Game, series: Series): number =>
  Math.max(series.fromAt, nextHourAt(game.stage.clock.now()));

/** Tries `act` on each series that still has future hours, newest first, until it succeeds. */
export function withSeries(game: Game, act: (series: Series) => Promise<unknown>): Promise<boolean> {
  return first(
    game.books.ledger.series.filter((series) => openAt(game, series) < series.endAt),
    act,
  );
}

/** Buys GPUs at the quoted price: `gpuCount` of them, or all that are free. Returns false if none is free. */
export async function buy(
  game: Game,
  who: Person,
  series: Series,
  [fromAt, hourCount]: readonly [number, number],
  gpuCount?: bigint,
): Promise<boolean> {
  const { compute } = game.stage;
  const untilAt = Math.min(series.endAt, fromAt + hourCount * HOUR);
  if (series.isAuctionOpen || fromAt >= untilAt) return false;
  const { priceAssets, freeGpuCount } = await compute.quote(series.id, fromAt, untilAt);
  const purchase = {
    seriesId: series.id,
    fromAt,
    untilAt,
    gpuCount: gpuCount ?? freeGpuCount,
    maxPriceAssets: priceAssets,
  };
  if (purchase.gpuCount === 0n) return false;
  await send(game, () => compute.connect(game.person(who)).buy([purchase]));
  return true;
}
