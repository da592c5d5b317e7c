import { INVENTORY_LEVEL } from "../../audit/inventory.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import type { ActionContext, Call } from "../action.ts";

/**
 * The lot that a call attests, and the lowest level that it gives; undefined for other calls. `attest` gives all levels up
 * to the named one, and `renew` only that one.
 */
export function decodeAttesting(
  { deployment }: Pick<ActionContext, "deployment">,
  { to, data }: Call,
): { readonly lotId: bigint; readonly firstLevel: number } | undefined {
  if (to.toLowerCase() !== deployment.addresses.registry.toLowerCase()) return undefined;
  const call = INTERFACES.registry.parseTransaction({ data });
  if (call === null || !["attest", "attestSeen", "renew", "renewSeen"].includes(call.name)) return undefined;
  const firstLevel = call.name.startsWith("renew") ? Number(call.args[1]) : INVENTORY_LEVEL;
  return { lotId: call.args[0] as bigint, firstLevel };
}
