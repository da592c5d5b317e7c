import type { ActionContext } from "./action.ts";
import { pledgedLots } from "./pledgedLots.ts";

/** The lots that are pledged to a facility, ascending. */
export async function lotsOf({ contracts }: ActionContext, address: string): Promise<bigint[]> {
  return await pledgedLots(contracts)(address);
}
