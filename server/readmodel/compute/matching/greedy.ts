import { MAX_PIECE_COUNT, assetsOf, inWholeHosts, mostOf, type Offer, type Piece, type Request } from "./offer.ts";

/**
 * Fills the earliest hour that lacks GPUs from the cheapest offer, for as many hours as that offer can, until no hour
 * lacks any. Undefined if it gets stuck, which does not prove that there is no match.
 */
export function greedy<T extends Offer>(offers: readonly T[], request: Request): Piece<T>[] | undefined {
  const lacking = new Array<number>(request.hourCount).fill(request.gpuCount);
  const left = new Map<T, Offer>(offers.map((offer) => [offer, offer]));
  const pieces: Piece<T>[] = [];
  while (lacking.some((count) => count > 0)) {
    const [piece] = [...left]
      .flatMap(([offer, rest]) => longest(rest, lacking, request).map((hours) => ({ ...hours, offer })))
      .sort(byPrice);
    if (piece === undefined || pieces.length === MAX_PIECE_COUNT) return undefined;
    pieces.push(piece);
    for (let hour = piece.from; hour < piece.until; hour++) lacking[hour]! -= piece.gpuCount;
    left.set(piece.offer, without(left.get(piece.offer)!, piece));
  }
  return pieces;
}

/** The longest purchase of an offer that begins with the earliest hour that lacks GPUs; none if it has none. */
function longest(offer: Offer, lacking: readonly number[], request: Request): Omit<Piece, "offer">[] {
  const from = lacking.findIndex((count) => count > 0);
  let until = from;
  while (until < lacking.length && lacking[until]! > 0 && offer.freeCounts[until]! > 0) until++;
  for (const shortest = request.isUnbroken === true ? lacking.length : from + 1; until >= shortest; until--) {
    const lackingCount = inWholeHosts(offer, Math.min(...lacking.slice(from, until)));
    const gpuCount = Math.min(mostOf(offer, from, until, request.maxPriceAssets), lackingCount);
    if (gpuCount > 0) return [{ from, until, gpuCount }];
  }
  return [];
}

/** Sorts the cheaper purchase first, then the larger. */
function byPrice(one: Piece, other: Piece): number {
  const priceOf = ({ offer, from, until }: Piece) => offer.priceOf(from, until);
  const unitsOf = ({ from, until, gpuCount }: Piece) => (until - from) * gpuCount;
  return Number(priceOf(one) - priceOf(other)) || unitsOf(other) - unitsOf(one);
}

function without(offer: Offer, piece: Piece): Offer {
  const { from, until, gpuCount } = piece;
  return {
    ...offer,
    freeCounts: offer.freeCounts.map((count, hour) => (from <= hour && hour < until ? count - gpuCount : count)),
    sellableAssets: offer.sellableAssets === undefined ? undefined : offer.sellableAssets - assetsOf([piece]),
  };
}
