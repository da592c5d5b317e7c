import { cutsOf } from "./cuts.ts";
import { greedy } from "./greedy.ts";
import { assetsOf, byMerit, groupsOf, meets, mostOf, type Offer, type Piece, type Request } from "./offer.ts";
import { programOf } from "./program.ts";
import type { Solver } from "./solver.ts";

export interface Matched<T extends Offer> {
  /** Undefined if no match was found. */
  readonly pieces: readonly Piece<T>[] | undefined;
  readonly method: "solver" | "greedy";
  /** Whether it is proven that no set is cheaper or, without a match, that none exists. */
  readonly isOptimal: boolean;
  /** The GPUs that are free in the tightest hour. */
  readonly mostGpuCount: number;
}

/**
 * The cheapest purchases that meet a request, and of those the fewest. The greedy match stands unless the solver finds a
 * better one in its time. What the solver says is checked in whole numbers.
 */
export async function match<T extends Offer>(
  offers: readonly T[],
  request: Request,
  solver: Solver,
): Promise<Matched<T>> {
  const groups = groupsOf(offers, request);
  const mostGpuCount = Math.max(0, ...groups.map((group) => tightestCount(group, request)));
  const sells = (offer: T) =>
    offer.freeCounts.some((_, hour) => mostOf(offer, hour, hour + 1, request.maxPriceAssets) > 0);
  const enough = groups
    .map((group) => group.filter(sells))
    .filter((group) => tightestCount(group, request) >= request.gpuCount);
  const found = enough.map((group) => greedy(group, request));
  let [pieces] = found.filter((one) => one !== undefined).sort(byMerit);
  let method: Matched<T>["method"] = "greedy";
  if (enough.length === 0) return { pieces, method, isOptimal: true, mostGpuCount };
  const cuts = cutsOf(enough.flat(), request);
  // If all purchases have the same hours and any size, the cheapest offers are the cheapest set.
  const isDivisible = enough.flat().every(({ hostGpuCount = 1 }) => hostGpuCount === 1);
  if (cuts.hours.length === 2 && isDivisible && !found.includes(undefined))
    return { pieces, method, isOptimal: cuts.isComplete, mostGpuCount };
  const program = programOf(enough.flat(), request, cuts.hours);
  if (program === undefined) return { pieces, method, isOptimal: cuts.isComplete, mostGpuCount };

  let isProven = false as boolean; // the solver's turn sets it
  await solver(async (solve) => {
    const improve = async (text: string) => {
      const solution = await solve(text);
      const solved = program.piecesOf(solution.values);
      const isMet = meets(solved, request);
      if (isMet && (pieces === undefined || byMerit(solved, pieces) <= 0)) [pieces, method] = [solved, "solver"];
      return solution.status === "Optimal" ? isMet : solution.status === "Infeasible" && pieces === undefined;
    };
    isProven = await improve(program.cheapest);
    if (pieces !== undefined && pieces.length > 1) await improve(program.fewest(assetsOf(pieces)));
  });
  return { pieces, method, isOptimal: isProven && cuts.isComplete, mostGpuCount };
}

function tightestCount(offers: readonly Offer[], { hourCount }: Request): number {
  const freeIn = (hour: number) => offers.reduce((sum, { freeCounts }) => sum + freeCounts[hour]!, 0);
  return Math.min(...Array.from({ length: hourCount }, (_, hour) => freeIn(hour)));
}
