import { MaxUint256 } from "ethers";
import { areInvoicesBehind } from "../agent/waiting.ts";
import { placeOf } from "../chain/contracts.ts";
import { hold } from "../violation.ts";
import { accepted, type Life } from "./life.ts";
import type { Lot } from "./lot.ts";
import type { Party } from "./stage.ts";

/** Buys a lot at its auction's price. The buyer gets none of the rent that has waited for its invoice. */
export async function buy(life: Life, { lotId, listedLeaseId }: Lot, who: Party): Promise<void> {
  const { stage } = life;
  const facility = life.facility.connect(stage.people[who]);
  const leaseId = await stage.leases.leaseOf(lotId);
  const isBehind = leaseId !== 0n && leaseId !== listedLeaseId && (await areInvoicesBehind(stage, leaseId));
  await life.auctions.read(lotId);
  if (isBehind) await accepted(facility.buySeen(lotId, MaxUint256, true, await facility.offerHash(lotId)));
  if (await facility.isPledged(lotId)) await facility.buy(lotId, MaxUint256);
  if (!isBehind) return;
  const isKept = (await stage.leases.payeeOf(leaseId)) === placeOf(facility);
  hold(isKept, "the buyer of a lot got rent that had waited for its invoice");
  life.keptLeaseIds.add(leaseId);
  life.feats.push("sale with invoices behind");
}
