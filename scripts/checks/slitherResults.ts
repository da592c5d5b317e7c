// Compares Slither's results with the accepted ones. Neither side has line numbers, so moved code changes nothing.

/** A contract, function, variable or statement that a result points to. */
interface Element {
  readonly type: string;
  readonly name: string;
  readonly source_mapping: { readonly filename_relative: string };
  readonly type_specific_fields?: { readonly parent?: Element };
}

export const IMPACTS = ["High", "Medium", "Low", "Informational", "Optimization"] as const;

export interface SlitherResult {
  readonly check: string;
  readonly impact: (typeof IMPACTS)[number];
  readonly description: string;
  readonly elements: readonly Element[];
}

/** By detector, and then by file and function: the code of each result, and why it is no error. */
export type Accepted = Record<string, Record<string, { readonly code: readonly string[]; readonly reason: string }>>;

const needsReason = ({ impact }: SlitherResult) => ["High", "Medium"].includes(impact);

/** Where a result is, and the variables and statements that it names. */
export function keyOf({ elements }: SlitherResult): { place: string; code: string } {
  const first = elements[0]!;
  const parent = first.type_specific_fields?.parent;
  const owner = parent?.type === "function" ? parent : first;
  const names = new Set(elements.filter((element) => element !== owner).map(({ name }) => name));
  return {
    place: `${owner.source_mapping.filename_relative} ${owner.name}`,
    code: [...names].sort().join("; ") || owner.name,
  };
}

/** Names each result that is not accepted, and each accepted one that is gone. Equal results count one by one. */
export function differences(results: readonly SlitherResult[], accepted: Accepted): string[] {
  const lineOf = (check: string, place: string, code: string) => JSON.stringify([check, place, code]);
  const found: string[] = [];
  const left: string[] = [];
  for (const [check, places] of Object.entries(accepted))
    for (const [place, { code, reason }] of Object.entries(places)) {
      if (!reason || code.length === 0) found.push(`Incomplete: give ${check} in ${place} its code and its reason.`);
      left.push(...code.map((one) => lineOf(check, place, one)));
    }
  for (const result of results.filter(needsReason)) {
    const { place, code } = keyOf(result);
    const line = lineOf(result.check, place, code);
    if (left.includes(line)) left.splice(left.indexOf(line), 1);
    else found.push(`New (${result.impact}): fix it, or accept ${line} with a reason.\n${result.description.trim()}`);
  }
  return [...found, ...left.map((line) => `Stale: remove ${line}, which Slither no longer reports.`)];
}
