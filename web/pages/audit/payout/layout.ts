// Where the boxes and bands of a payout stand, in pixels from the top. A band's thickness is in proportion to its money.

/** The thickness of all money together. */
const MONEY_PX = 240;
const LEAST_PX = 358;
/** A thinner band has its label above it. */
const LABELLED_PX = 36;
const LABEL_PX = 24;
const LINE_PX = 15;
const SHARE_PX = 99;
const [GAP_PX, SEAM_PX, EDGE_PX] = [12, 4, 7];

export interface Place {
  readonly top: number;
  readonly height: number;
}

/** A band's top at each of its stations, from left to right. */
export interface Ribbon {
  readonly tops: readonly number[];
  readonly height: number;
}

interface Parts {
  /** `height` is what the card's text needs. */
  readonly cards: readonly { readonly assets: bigint; readonly height: number }[];
  /** A band with a class runs on to that class's box. `hasNote`: its label has a further line. */
  readonly bands: readonly { readonly assets: bigint; readonly classIndex?: number; readonly hasNote: boolean }[];
  readonly classIndexes: readonly number[];
}

const sumOf = (numbers: readonly number[]) => numbers.reduce((sum, one) => sum + one, 0);
const spanOf = (heights: readonly number[], gap: number) => sumOf(heights) + gap * Math.max(0, heights.length - 1);

/** The tops of things that lie on each other from `top` down. */
function stacked(heights: readonly number[], top: number, gap = 0): number[] {
  return heights.map((_, place) => top + sumOf(heights.slice(0, place)) + gap * place);
}

export function layOut({ cards, bands, classIndexes }: Parts) {
  const all = Math.max(...[cards, bands].map((parts) => sumOf(parts.map(({ assets }) => Number(assets)))));
  const thicknessOf = ({ assets }: { assets: bigint }) => (all === 0 ? 0 : (MONEY_PX * Number(assets)) / all);
  const [inward, outward] = [cards.map(thicknessOf), bands.map(thicknessOf)];
  const needs = cards.map(({ height }, place) => Math.max(height, inward[place]! + 2 * EDGE_PX));
  const labels = bands.map(({ hasNote }, place) => {
    const notePx = hasNote ? LINE_PX : 0;
    return outward[place]! >= LABELLED_PX + notePx ? 0 : LABEL_PX + notePx;
  });
  const rooms = outward.map((thickness, place) => thickness + labels[place]!);
  const ownOf = (classIndex: number) => [...bands.keys()].filter((place) => bands[place]!.classIndex === classIndex);
  const bundleOf = (own: readonly number[]) => own.map((place) => outward[place]!);
  const boxHeights = classIndexes.map((index) =>
    Math.max(SHARE_PX, spanOf(bundleOf(ownOf(index)), SEAM_PX) + 2 * EDGE_PX),
  );
  const height = Math.ceil(
    Math.max(LEAST_PX, spanOf(needs, GAP_PX), spanOf(rooms, SEAM_PX) + 2 * GAP_PX, spanOf(boxHeights, EDGE_PX)),
  );
  const pool = { top: (height - MONEY_PX) / 2 - EDGE_PX, height: MONEY_PX + 2 * EDGE_PX };

  const cardTops = stacked(needs, (height - spanOf(needs, GAP_PX)) / 2, GAP_PX);
  const poolTops = stacked(inward, pool.top + EDGE_PX);

  // The spare room goes between different payees, so that the bands of one class stay together.
  const isApart = bands.map(
    ({ classIndex }, place) =>
      place > 0 && (classIndex === undefined || classIndex !== bands[place - 1]!.classIndex) && labels[place] === 0,
  );
  const spare = height - GAP_PX - spanOf(rooms, SEAM_PX);
  const apartCount = isApart.filter(Boolean).length;
  const gap = Math.min(2 * GAP_PX, spare / Math.max(1, apartCount));
  const gaps = isApart.map((is) => (is ? gap : 0));
  const bandTops = stacked(
    rooms.map((room, place) => room + gaps[place]!),
    (spare - gap * apartCount) / 2,
    SEAM_PX,
  ).map((top, place) => top + gaps[place]! + labels[place]!);

  const boxTops = classIndexes.map((index, place) => {
    const own = ownOf(index);
    const middle = own.length === 0 ? 0 : (bandTops[own[0]!]! + bandTops[own.at(-1)!]! + outward[own.at(-1)!]!) / 2;
    return middle - boxHeights[place]! / 2;
  });
  for (const [place, top] of boxTops.entries())
    boxTops[place] = Math.max(top, place === 0 ? 0 : boxTops[place - 1]! + boxHeights[place - 1]! + EDGE_PX);
  for (let place = boxTops.length - 1; place >= 0; place--)
    boxTops[place] = Math.min(boxTops[place]!, (boxTops[place + 1] ?? height + EDGE_PX) - EDGE_PX - boxHeights[place]!);
  const endTops = new Map(
    classIndexes.flatMap((index, place) => {
      const own = ownOf(index);
      const [highest, bundle] = [boxTops[place]! + EDGE_PX, bundleOf(own)];
      const lowest = boxTops[place]! + boxHeights[place]! - EDGE_PX - spanOf(bundle, SEAM_PX);
      const tops = stacked(bundle, Math.max(highest, Math.min(lowest, bandTops[own[0] ?? 0] ?? 0)), SEAM_PX);
      return own.map((band, at) => [band, tops[at]!] as const);
    }),
  );

  const leavingTops = stacked(outward, pool.top + EDGE_PX);
  return {
    height,
    pool,
    cards: needs.map((need, place): Place => ({ top: cardTops[place]!, height: need })),
    inward: inward.map((thickness, place): Ribbon => {
      const top = cardTops[place]! + (needs[place]! - thickness) / 2;
      return { tops: [top, poolTops[place]!], height: thickness };
    }),
    outward: outward.map((thickness, place): Ribbon => {
      const end = endTops.get(place);
      return { tops: [leavingTops[place]!, bandTops[place]!, ...(end === undefined ? [] : [end])], height: thickness };
    }),
    labels: labels.map((label, place) => ({
      top: bandTops[place]! - label,
      height: label === 0 ? outward[place]! : label,
      isAbove: label > 0,
    })),
    boxes: boxHeights.map((boxHeight, place): Place => ({ top: boxTops[place]!, height: boxHeight })),
  };
}
