import { INTERFACES } from "./contracts.ts";

let views: ReadonlySet<string> | undefined;

/**
 * The selectors of functions that only read. `price` is left out: anyone may open a market with a price contract of
 * their own, which may change anything.
 */
function viewsOf(): ReadonlySet<string> {
  const { classPrice: _, ...own } = INTERFACES;
  const isConstant = new Map<string, boolean>();
  for (const contract of Object.values(own)) {
    contract.forEachFunction(({ selector, constant }) => {
      isConstant.set(selector, constant && isConstant.get(selector) !== false);
    });
  }
  return new Set([...isConstant.keys()].filter((selector) => isConstant.get(selector)));
}

/** Whether this call changes nothing, whoever makes it. */
export function isReading(data: string): boolean {
  return (views ??= viewsOf()).has(data.slice(0, 10));
}
