import { ZeroAddress } from "ethers";

import { answerOr } from "../../protocol/contracts.ts";
import type { Caller, DueCall } from "./call.ts";

/**
 * Ends a purchase whose price is held for a facility without the lot's lien. That facility can never hand the lot over,
 * but counts the price as cash. Any other purchase is left alone, because its seller may only be late.
 */
export async function endPurchase({ contracts, attempt }: Caller, leaseId: bigint): Promise<void> {
  const { leases, registry, facilities } = contracts;
  const { terms, status } = await leases.lease(leaseId);
  const { payee, purchaser } = status;
  if (purchaser === ZeroAddress || (await leases.purchaserOf(leaseId)) === ZeroAddress) return;
  if (!(await facilities.isFacility(payee)) || (await registry.lienHolder(terms.lotId)) === payee) return;
  if ((await answerOr(leases.heldAssets(payee, terms.asset), 0n)) === 0n) return; // leases of 0.1.0 hold no price
  await attempt({
    method: leases.getFunction<DueCall["method"]>("endPurchase"),
    args: [leaseId],
    verb: "endPurchase",
    subject: `lease ${leaseId}`,
    text: `return the purchase price of lease ${leaseId}, whose lot ${payee} cannot hand over`,
    notDue: ["Lease_NotBought", "Lease_HandOverOpen"],
  });
}
