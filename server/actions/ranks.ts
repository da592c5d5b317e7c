import { centOf } from "../wording/shownAmounts.ts";
import type { Effect } from "./action.ts";
import type { Figure } from "./figures.ts";
import { YOU_GET } from "./stablecoin/wallet.ts";

// The places of a plan's effects in the portal's dialog. The command line prints them all, in the plan's order.

/** Marks a figure that a person decides on, such as a payment or a rate. */
export function leading(effect: Effect): Effect {
  return { ...effect, rank: "leading" };
}

/** Marks figures that the dialog shows only when it is unfolded. */
export function folded(...effects: readonly Effect[]): Effect[] {
  return effects.map((effect) => ({ ...effect, rank: "folded" }));
}

/**
 * The effects as the dialog shows them. What leaves and enters the wallet comes first, unless a leading figure states
 * it. Empty rows are left out. A figure with a warning's tone is neither folded nor left out.
 */
export function ranked(effects: readonly Effect[]): Effect[] {
  const stated = effects.filter(({ rank }) => rank === "leading");
  const moves = effects
    .flatMap(({ moved }) => moved ?? [])
    .filter((move) => !stated.some(({ after }) => isSameAmount(after, move.after)))
    .sort((one, other) => Number(one.label === YOU_GET) - Number(other.label === YOU_GET));
  const rows = effects.flatMap((effect) => {
    const { rank, tone, before = null, after } = effect;
    if (rank === "leading") return [];
    if (tone === "warn" || tone === "bad") return { ...effect, rank: undefined };
    return isEmpty(before) && isEmpty(after) ? [] : effect;
  });
  return [...moves.map(leading), ...stated, ...rows];
}

function isEmpty(figure: Figure): boolean {
  return figure === null || (typeof figure === "object" && "en" in figure && figure.en === "none");
}

/** A debt is stated rounded up, so amounts within a cent, or a yen, count as the same. */
function isSameAmount(one: Figure, other: Figure): boolean {
  if (!isAmount(one) || !isAmount(other) || one.unit.symbol !== other.unit.symbol) return false;
  const cent = centOf(one.unit.decimalCount, one.digitCount === 0 ? 0 : undefined);
  return one.units - other.units < cent && other.units - one.units < cent;
}

function isAmount(figure: Figure): figure is Extract<Figure, { kind: "amount" }> {
  return typeof figure === "object" && figure !== null && "units" in figure;
}
