import type { Interface } from "ethers";

import { INTERFACES, releasedInterfaces } from "./contracts.ts";

type Views = ReadonlyMap<string, boolean>;

let views: Views | undefined;
let releasedViews: Views | undefined;

/** By selector, whether every function that has it only reads. */
function viewsOf(contracts: Readonly<Record<string, Pick<Interface, "forEachFunction">>>): Views {
  // Anyone may open a market with a price contract of their own, which may change anything.
  const { classPrice: _, rateModel: __, ...own } = contracts;
  const isConstant = new Map<string, boolean>();
  for (const contract of Object.values(own)) {
    contract.forEachFunction(({ selector, constant }) => {
      isConstant.set(selector, constant && isConstant.get(selector) !== false);
    });
  }
  return isConstant;
}

/** Whether this call changes nothing, whoever makes it, on a deployment of any version. */
export function isReading(data: string): boolean {
  const selector = data.slice(0, 10);
  return (
    (views ??= viewsOf(INTERFACES)).get(selector) ??
    (releasedViews ??= viewsOf(releasedInterfaces())).get(selector) ??
    false
  );
}
