import type { FlowSource, FlowUse, PaymentFlow } from "../../../server/schemas/paymentFlow.ts";
import { centsOf, centsOfUses } from "./cents.ts";

// The bands of a payment date's picture, and where they are drawn.

export type Column = "source" | "use" | "payee";
/** A class by its index, or whoever else gets money. */
export type Payee = number | "fees" | "facility" | "operators";

export interface Band {
  readonly key: string;
  readonly column: Column;
  readonly assets: bigint;
  /** What the band is made of. One of the lists is empty. */
  readonly sources: readonly FlowSource[];
  readonly uses: readonly FlowUse[];
}

/** A band with its place, in pixels from the top. */
export interface Placed extends Band {
  readonly top: number;
  readonly height: number;
}

/** A ribbon runs from the top `fromY` at its left end to the top `toY` at its right end. */
export interface Ribbon {
  readonly band: Placed;
  readonly fromY: number;
  readonly toY: number;
  readonly height: number;
}

/** Further lots share one band. */
const MOST_LOTS = 5;
/** The thickness of all money together. */
export const POOL_PX = 170;
/** The room of a label. */
const ROW_PX = 46;
const GAP_PX = 12;

export function sumOf(uses: readonly FlowUse[], name: "assets" | "unpaidAssets"): bigint {
  return uses.reduce((sum, use) => sum + BigInt(use[name]), 0n);
}

export function payeeOf({ kind, classIndex }: FlowUse): Payee {
  if (kind === "Fee" || kind === "FeeExcess") return "fees";
  return classIndex ?? (kind === "Recourse" ? "operators" : "facility");
}

/** @param mostLots how many bands the lots may have */
export function bandsOf({ sources, uses }: PaymentFlow, mostLots = MOST_LOTS): Band[] {
  const band = (column: Column, place: Payee, from: FlowSource[], to: FlowUse[]): Band => ({
    key: `${column} ${place}`,
    column,
    sources: from,
    uses: to,
    assets: [...from, ...to].reduce((sum, { assets }) => sum + BigInt(assets), 0n),
  });
  const places = sources.map(({ kind }, place) => (kind === "Lot" ? Math.min(place, mostLots - 1) : place));
  const from = (place: number) => sources.filter((_, i) => places[i] === place);
  const to = (payee: Payee) => uses.filter((use) => payeeOf(use) === payee);
  return [
    ...[...new Set(places)].map((place) => band("source", place, from(place), [])),
    ...uses.map((use, place) => band("use", place, [], [use])),
    ...[...new Set(uses.map(payeeOf))].map((payee) => band("payee", payee, [], to(payee))),
  ];
}

/** Gives the amount to show for some sources or uses of a flow, so that each column adds up to the same total. */
export function roundingOf({ sources, uses }: PaymentFlow, decimalCount: number) {
  const lots = sources.filter(({ kind }) => kind === "Lot").map((lot) => [lot]);
  const others = sources.filter(({ kind }) => kind !== "Lot");
  const rounded = new Map<FlowSource | FlowUse, bigint>([
    ...centsOf(lots, others, decimalCount),
    ...centsOfUses(uses, decimalCount),
  ]);
  return (...parts: (FlowSource | FlowUse)[]) => parts.reduce((sum, part) => sum + rounded.get(part)!, 0n);
}

/** Thickness is in proportion to money. Sources meet in one pool, because no step is paid by a certain lot. */
export function layOut(bands: readonly Band[]) {
  const columns = (["source", "use", "payee"] as const).map((name) => bands.filter(({ column }) => column === name));
  const allAssets = columns[0]!.reduce((sum, { assets }) => sum + assets, 0n);
  const heightOf = ({ assets }: Band) => (assets === 0n ? 0 : (POOL_PX * Number(assets)) / Number(allAssets));
  const roomOf = (band: Band) => Math.max(ROW_PX, heightOf(band) + GAP_PX);
  const rooms = columns.map((column) => column.reduce((sum, band) => sum + roomOf(band), 0));
  const height = Math.max(...rooms);
  const [sources = [], uses = [], payees = []] = columns.map((column, i) => {
    const spare = (height - rooms[i]!) / column.length;
    let bottom = 0;
    return column.map((band): Placed => {
      const room = roomOf(band) + spare;
      bottom += room;
      return { ...band, height: heightOf(band), top: bottom - (room + heightOf(band)) / 2 };
    });
  });
  const poolY = (height - POOL_PX) / 2;
  const ribbons: Ribbon[] = [
    ...stacked(sources, poolY).map(([band, y]) => ({ band, fromY: band.top, toY: y, height: band.height })),
    ...stacked(uses, poolY).map(([band, y]) => ({ band, fromY: y, toY: band.top, height: band.height })),
    ...payees.flatMap((band) => {
      const own = uses.filter((step) => band.uses.includes(step.uses[0]!));
      return stacked(own, band.top).map(([step, y]) => ({ band, fromY: step.top, toY: y, height: step.height }));
    }),
  ];
  return { allAssets, height, placed: [...sources, ...uses, ...payees], ribbons };
}

/** Each band with its top, when they lie on each other from `top` down. */
function stacked(bands: readonly Placed[], top: number): [Placed, number][] {
  let bottom = top;
  return bands.map((band) => [band, (bottom += band.height) - band.height]);
}
