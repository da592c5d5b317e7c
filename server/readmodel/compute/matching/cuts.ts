import { assetsOf, type Offer, type Request } from "./offer.ts";

// The hours at which a purchase may begin or end. Each pair of them is a variable of the solver for each offer.

export interface Cuts {
  /** In rising order, from 0 to the number of hours. */
  readonly hours: readonly number[];
  /** Whether no other hour could make a match cheaper. */
  readonly isComplete: boolean;
}

/** The most purchases that the solver chooses from. */
const MAX_CHOICE_COUNT = 2_000;

/**
 * While prices are flat and no bond is short, a purchase need only begin where the supply changes. Otherwise any hour may
 * be the best. If that gives the solver too much, the hours that matter most are kept.
 */
export function cutsOf(offers: readonly Offer[], request: Request): Cuts {
  const { gpuCount, hourCount } = request;
  if (request.isUnbroken === true) return { hours: [0, hourCount], isComplete: true };
  const inner = [...Array(hourCount).keys()].slice(1);
  const changes = (valueOf: (offer: Offer, hour: number) => unknown) =>
    inner.filter((hour) => offers.some((offer) => valueOf(offer, hour) !== valueOf(offer, hour - 1)));
  const priceChanges = changes((offer, hour) => offer.priceOf(hour, hour + 1));
  const isFlat = priceChanges.length === 0 && !offers.some((offer) => isBondShort(offer, gpuCount));
  const byWeight = [
    changes(({ freeCounts }, hour) => freeCounts[hour] === 0),
    changes(({ freeCounts }, hour) => Math.min(freeCounts[hour]!, gpuCount)),
    priceChanges,
    isFlat ? [] : inner,
  ];
  // n hours, with the first and the last, make n × (n − 1) ÷ 2 purchases of each offer.
  const mostCount = Math.floor((1 + Math.sqrt(1 + (8 * MAX_CHOICE_COUNT) / offers.length)) / 2);
  const kept = new Set([0, hourCount]);
  for (const hours of byWeight) {
    const others = hours.filter((hour) => !kept.has(hour));
    for (const hour of spread(others, mostCount - kept.size)) kept.add(hour);
  }
  return { hours: [...kept].sort((a, b) => a - b), isComplete: byWeight.flat().every((hour) => kept.has(hour)) };
}

/** Whether the bond covers less than the request could buy. */
function isBondShort(offer: Offer, gpuCount: number): boolean {
  const all = offer.freeCounts.map((free, from) => ({
    offer,
    from,
    until: from + 1,
    gpuCount: Math.min(free, gpuCount),
  }));
  return offer.sellableAssets !== undefined && offer.sellableAssets < assetsOf(all);
}

/** At most so many of the hours, at even distances. */
function spread(hours: readonly number[], count: number): readonly number[] {
  if (hours.length <= count) return hours;
  return Array.from({ length: count }, (_, place) => hours[Math.floor(((place + 1) * hours.length) / (count + 1))]!);
}
