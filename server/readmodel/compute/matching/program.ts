import { MAX_PIECE_COUNT, groupsOf, inWholeHosts, mostOf, type Offer, type Piece, type Request } from "./offer.ts";

// The matching as a mixed-integer program, in the LP format. For each purchase that can be made, x is its hosts of h GPUs
// and y whether it is made. For each group of offers, z is whether the match takes that group.
//
//   in each group, between two cuts   Σ h x = GPUs × z      one group   Σ z = 1
//   in each offer, between two cuts   Σ h x ≤ free GPUs     its bond    Σ cost × x ≤ sellable
//   for each purchase                 x ≤ most × y          in all      Σ y ≤ 32

export interface Program<T extends Offer> {
  /** Asks for the lowest cost. */
  readonly cheapest: string;
  /** Asks for the fewest purchases that cost no more than this. */
  fewest(assets: bigint): string;
  /** The purchases of a solution. */
  piecesOf(values: Readonly<Record<string, number>>): Piece<T>[];
}

interface Choice<T extends Offer> extends Omit<Piece<T>, "gpuCount"> {
  readonly place: number;
  readonly hostGpuCount: number;
  /** The most hosts that it can have. */
  readonly hostCount: number;
  /** For one host. */
  readonly assets: bigint;
}

// The solver's numbers are floats, and its tolerances absolute. Costs are scaled to stay below this.
const MAX_COST = 1e7;

/** Undefined if no purchase can be made. */
export function programOf<T extends Offer>(
  offers: readonly T[],
  request: Request,
  cuts: readonly number[],
): Program<T> | undefined {
  const choices = choicesOf(offers, request, cuts);
  if (choices.length === 0) return undefined;
  const unit = Number(choices.reduce((divisor, { assets }) => greatestDivisor(divisor, assets), 0n));
  const scale = Math.max(unit, ...choices.map(({ assets }) => Number(assets) / MAX_COST));
  const cost = (some: readonly Choice<T>[]) => sum(some, ({ assets, place }) => `${Number(assets) / scale} x${place}`);
  // Every cost is a multiple of the unit, so half a unit more lets no dearer set in.
  const costAtMost = (some: readonly Choice<T>[], assets: bigint) =>
    `${cost(some)} <= ${((Math.floor(Number(assets) / unit) + 0.5) * unit) / scale}`;
  const gpus = (some: readonly Choice<T>[]) => sum(some, ({ hostGpuCount, place }) => `${hostGpuCount} x${place}`);
  const made = sum(choices, ({ place }) => `y${place}`);
  const starts = cuts.slice(0, -1);
  const byOffer = Map.groupBy(choices, ({ offer }) => offer);
  const groups = groupsOf([...byOffer.keys()], request).map((group) => group.flatMap((offer) => byOffer.get(offer)!));

  const rows = [`${sum([...groups.keys()], (place) => `z${place}`)} = 1`, `${made} <= ${MAX_PIECE_COUNT}`];
  for (const [place, group] of groups.entries())
    for (const hour of starts) rows.push(`${gpus(during(group, hour))} - ${request.gpuCount} z${place} = 0`);
  for (const [{ freeCounts, sellableAssets }, own] of byOffer) {
    for (const [place, hour] of starts.entries()) {
      const freeCount = Math.min(...freeCounts.slice(hour, cuts[place + 1]));
      const some = during(own, hour);
      if (some.length > 1 && freeCount < request.gpuCount) rows.push(`${gpus(some)} <= ${freeCount}`);
    }
    const mostAssets = own.reduce((total, { assets, hostCount }) => total + assets * BigInt(hostCount), 0n);
    if (sellableAssets !== undefined && sellableAssets < mostAssets) rows.push(costAtMost(own, sellableAssets));
  }
  for (const { place, hostCount } of choices) rows.push(`x${place} - ${hostCount} y${place} <= 0`);

  const text = (aim: string, more: readonly string[]) =>
    [
      ["Minimize", `aim: ${aim}`, "Subject To"],
      [...rows, ...more].map((row, place) => `r${place}: ${row}`),
      ["Bounds", ...choices.map(({ place, hostCount }) => `0 <= x${place} <= ${hostCount}`)],
      ["Generals", ...choices.map(({ place }) => `x${place}`)],
      ["Binaries", ...choices.map(({ place }) => `y${place}`), ...groups.map((_, place) => `z${place}`), "End"],
    ]
      .flat()
      .join("\n");
  return {
    cheapest: text(cost(choices), []),
    fewest: (assets) => text(made, [costAtMost(choices, assets)]),
    piecesOf: (values) =>
      choices
        .map(({ offer, from, until, place, hostGpuCount }) => ({
          offer,
          from,
          until,
          gpuCount: hostGpuCount * Math.round(values[`x${place}`] ?? 0),
        }))
        .filter(({ gpuCount }) => gpuCount > 0),
  };
}

/** The purchases that can be made. */
function choicesOf<T extends Offer>(offers: readonly T[], request: Request, cuts: readonly number[]): Choice<T>[] {
  const choices: Choice<T>[] = [];
  for (const offer of offers)
    for (const [index, from] of cuts.entries())
      for (const until of cuts.slice(index + 1)) {
        const { hostGpuCount = 1 } = offer;
        const mostCount = mostOf(offer, from, until, request.maxPriceAssets);
        const hostCount = Math.min(inWholeHosts(offer, request.gpuCount), mostCount) / hostGpuCount;
        const assets = offer.priceOf(from, until) * BigInt((until - from) * hostGpuCount);
        if (hostCount > 0) choices.push({ offer, from, until, hostGpuCount, hostCount, assets, place: choices.length });
      }
  return choices;
}

function during<T extends Pick<Piece, "from" | "until">>(pieces: readonly T[], hour: number): T[] {
  return pieces.filter(({ from, until }) => from <= hour && hour < until);
}

function sum<T>(items: readonly T[], termOf: (item: T) => string): string {
  return items.map(termOf).join("\n + ");
}

function greatestDivisor(one: bigint, other: bigint): bigint {
  return other === 0n ? one : greatestDivisor(other, one % other);
}
