// The terms of the matching. Hours count from the first hour of the request.

/** What one series sells in the hours of a request. */
export interface Offer {
  readonly siteId: string;
  /** By hour. */
  readonly freeCounts: readonly number[];
  /** Each purchase has a multiple of so many GPUs; by default any number. */
  readonly hostGpuCount?: number;
  /** The series sells nothing above this price. */
  readonly capAssets: bigint;
  /** The sum that its bond lets it sell; undefined if there is no limit. */
  readonly sellableAssets: bigint | undefined;
  /** The price of a GPU-hour in a purchase from one hour to another. */
  priceOf(from: number, until: number): bigint;
}

export interface Request {
  readonly gpuCount: number;
  readonly hourCount: number;
  readonly maxPriceAssets?: bigint | undefined;
  readonly isOneSite?: boolean | undefined;
  /** Every purchase has all hours. */
  readonly isUnbroken?: boolean | undefined;
}

/** One purchase. */
export interface Piece<T extends Offer = Offer> {
  readonly offer: T;
  readonly from: number;
  readonly until: number;
  readonly gpuCount: number;
}

/** The most purchases of a match, so that one transaction can make them all. */
export const MAX_PIECE_COUNT = 32;

/** The most GPUs in whole hosts of an offer, up to a number. */
export function inWholeHosts({ hostGpuCount = 1 }: Offer, gpuCount: number): number {
  return gpuCount - (gpuCount % hostGpuCount);
}

/** The GPUs that one purchase of these hours can have: 0 if its price is too high. */
export function mostOf(offer: Offer, from: number, until: number, maxPriceAssets = offer.capAssets): number {
  const priceAssets = offer.priceOf(from, until);
  if (priceAssets > offer.capAssets || priceAssets > maxPriceAssets) return 0;
  const freeCount = Math.min(...offer.freeCounts.slice(from, until));
  const coveredCount =
    offer.sellableAssets === undefined
      ? freeCount
      : Number(offer.sellableAssets / (priceAssets * BigInt(until - from)));
  return inWholeHosts(offer, Math.min(freeCount, coveredCount));
}

export function assetsOf(pieces: readonly Piece[]): bigint {
  return pieces.reduce(
    (sum, { offer, from, until, gpuCount }) => sum + offer.priceOf(from, until) * BigInt((until - from) * gpuCount),
    0n,
  );
}

/** Sorts the cheaper set first, and of two that cost the same the one with fewer purchases. */
export function byMerit(one: readonly Piece[], other: readonly Piece[]): number {
  return Number(assetsOf(one) - assetsOf(other)) || one.length - other.length;
}

/** The groups of offers of which a match may take one. */
export function groupsOf<T extends Offer>(offers: readonly T[], { isOneSite }: Request): T[][] {
  return [...Map.groupBy(offers, ({ siteId }) => (isOneSite === true ? siteId : "")).values()];
}

/** Whether purchases meet a request, and the contract would take them all. This is exact, which the solver is not. */
export function meets(pieces: readonly Piece[], request: Request): boolean {
  const { gpuCount, hourCount, maxPriceAssets } = request;
  const hours = [...Array(hourCount).keys()];
  const countIn = (some: readonly Piece[], hour: number) =>
    some.reduce((sum, piece) => sum + (piece.from <= hour && hour < piece.until ? piece.gpuCount : 0), 0);
  const byOffer = Map.groupBy(pieces, ({ offer }) => offer);
  return (
    pieces.length <= MAX_PIECE_COUNT &&
    groupsOf([...byOffer.keys()], request).length === 1 &&
    hours.every((hour) => countIn(pieces, hour) === gpuCount) &&
    pieces.every(({ offer, from, until }) => mostOf(offer, from, until, maxPriceAssets) > 0) &&
    pieces.every((piece) => inWholeHosts(piece.offer, piece.gpuCount) === piece.gpuCount) &&
    [...byOffer].every(
      ([{ freeCounts, sellableAssets }, own]) =>
        hours.every((hour) => countIn(own, hour) <= freeCounts[hour]!) &&
        (sellableAssets === undefined || assetsOf(own) <= sellableAssets),
    )
  );
}
