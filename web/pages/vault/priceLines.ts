import type { VaultOutlook } from "../../../server/schemas/vaultOutlook.ts";

// Places a share's prices in a chart whose width and height are 100.

/** A shorter axis would make a small change look like a large one. */
const MIN_SPAN = 0.03;
const MAX_STEP_COUNT = 4;
/** Prices are shown with four decimals, and a smaller change is no fall. */
const SHOWN_WAD = 10n ** 14n;
/** Labels that are nearer to each other would overlap. */
const MIN_LABEL_GAP = 20;

export interface PricePoint {
  readonly at: string;
  readonly exitWad: string;
  readonly x: number;
  readonly y: number;
}

export interface PriceLines {
  readonly levels: readonly { readonly price: number; readonly y: number }[];
  /** The decimals that the levels need. */
  readonly digitCount: number;
  /** The stretches between gaps. */
  readonly runs: readonly (readonly PricePoint[])[];
  readonly falls: readonly (readonly [PricePoint, PricePoint])[];
  /** The first and the last price, and up to two between them. */
  readonly labelled: readonly PricePoint[];
}

/** Undefined unless two prices of different times are known. */
export function placePrices(prices: VaultOutlook["prices"]): PriceLines | undefined {
  const known = prices.flatMap(({ at, exitWad }) => (exitWad === null ? [] : [{ at: +at, price: +exitWad / 1e18 }]));
  const [fromAt, untilAt] = [known[0]?.at ?? 0, known.at(-1)?.at ?? 0];
  if (untilAt <= fromAt) return undefined;
  const { low, step, stepCount } = findAxis(known.map(({ price }) => price));
  const toY = (price: number) => 100 - (100 * (price - low)) / (step * stepCount);
  const runs: PricePoint[][] = [[]];
  for (const { at, exitWad } of prices) {
    if (exitWad === null) runs.push([]);
    else runs.at(-1)!.push({ at, exitWad, x: (100 * (+at - fromAt)) / (untilAt - fromAt), y: toY(+exitWad / 1e18) });
  }
  const points = runs.flat();
  const findNear = (x: number) =>
    points.reduce((best, one) => (Math.abs(one.x - x) < Math.abs(best.x - x) ? one : best));
  const labelled = [points[0]!];
  for (const point of [findNear(100 / 3), findNear(200 / 3)])
    if (Math.min(point.x - labelled.at(-1)!.x, 100 - point.x) >= MIN_LABEL_GAP) labelled.push(point);
  const toShown = ({ exitWad }: PricePoint) => BigInt(exitWad) / SHOWN_WAD;
  const pairs = runs.flatMap((run) => run.slice(1).map((to, place) => [run[place]!, to] as const));
  return {
    levels: Array.from({ length: stepCount + 1 }, (_, place) => low + place * step).map((price) => ({
      price,
      y: toY(price),
    })),
    digitCount: Math.max(2, -Math.floor(Math.log10(step))),
    runs: runs.filter((run) => run.length > 0),
    falls: pairs.filter(([from, to]) => toShown(to) < toShown(from)),
    labelled: [...labelled, points.at(-1)!],
  };
}

/** Round levels that hold all prices, and span at least `MIN_SPAN` of the lowest. */
function findAxis(prices: readonly number[]) {
  const [lowest, highest] = [Math.min(...prices), Math.max(...prices)];
  for (let power = 0.0001; ; power *= 10)
    for (const step of [power, 2 * power, 5 * power]) {
      const low = Math.floor(lowest / step + 1e-9) * step;
      const stepCount = Math.max(1, Math.ceil(Math.max(highest - low, low * MIN_SPAN) / step - 1e-9));
      if (stepCount <= MAX_STEP_COUNT) return { low, step, stepCount };
    }
}
