import { min, sum } from "../../protocol/bigints.ts";
import { addMonths } from "../../protocol/calendar.ts";
import { answerOrRefusal, type Contracts } from "../../protocol/contracts.ts";
import { convertedAssets } from "../../protocol/currencies.ts";
import { readInPages } from "../../protocol/pages.ts";
import { Refusal } from "../../protocol/refusal.ts";

// The two parts of the sum at which an auction stops by itself (docs/rules/deal.md#auctions), in the facility's token.

/** A lot's book value; null if the chain cannot value it. */
export async function readBookAssets(contracts: Contracts, address: string, lotId: bigint): Promise<bigint | null> {
  const [dollarAssets, { rateRay }] = await Promise.all([
    answerOrRefusal(contracts.valuation.bookAssets(lotId)),
    contracts.facility(address).exchangeRate(),
  ]);
  return dollarAssets instanceof Refusal ? null : convertedAssets(dollarAssets, rateRay);
}

/**
 * The base rent that a lot's listed lease will still invoice, which its buyer gets. The facility leaves out a renewal
 * that came after the draw, but no view tells that, so this can be more than the facility counts. Without
 * `countsRenewal` it is never more.
 */
export async function readListedRentAssets(
  contracts: Contracts,
  address: string,
  lotId: bigint,
  countsRenewal = true,
): Promise<bigint> {
  const { leases } = contracts;
  const [listedId, leaseId] = await Promise.all([
    contracts.facility(address).listedLeaseOf(lotId),
    leases.leaseOf(lotId),
  ]);
  if (listedId === 0n || listedId !== leaseId) return 0n;
  const { terms, status } = await leases.lease(leaseId);
  const endCount = countsRenewal ? status.endCount : min(status.endCount, terms.periodCount);
  const length = Math.max(0, Number(endCount - status.settledCount));
  const indexes = Array.from({ length }, (_, place) => Number(status.settledCount) + place);
  const rents = await readInPages(indexes, async (index) => {
    const [{ fromAt, untilAt }, rentAssets] = await Promise.all([
      leases.periodAt(leaseId, index),
      leases.rentAt(leaseId, index),
    ]);
    return (rentAssets * (untilAt - fromAt)) / (addMonths(terms.startAt, index + 1) - fromAt);
  });
  return sum(rents);
}
