import { id } from "ethers";

import type { Listing } from "../../server/protocol/financing/listing.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import type { GpuModel } from "../catalogue.ts";
import { costOf, fund, openLease, type SeedOptions } from "../seed.ts";

// The servers that the demo's raising facility is to buy. They are ordered and let, but not delivered: so their lot is
// registered and can be listed, while no auditor has seen it and nothing reports.

/** How many days after the end of the raise the servers are delivered, and the lease begins. */
export const [DELIVERY_DAYS, LEASE_DAYS] = [30, 45];
const HOST_GPU_COUNT = 8;
const SITE_ID = 1;

/** How many servers 95 % of a budget pays for, with their GPUs and their cost. */
export function orderOf(model: GpuModel, budgetAssets: bigint) {
  const hostAssets = costOf({ model, gpuCount: HOST_GPU_COUNT });
  const hostCount = (budgetAssets * 95n) / 100n / hostAssets;
  return { hostCount, gpuCount: Number(hostCount) * HOST_GPU_COUNT, costAssets: hostCount * hostAssets };
}

/** Registers the order's lot, posts its bond and opens its take-or-pay lease, which binds for its whole term and has no credits. */
export async function placeOrder(
  options: SeedOptions,
  model: GpuModel,
  { budgetAssets, raiseUntilAt }: { readonly budgetAssets: bigint; readonly raiseUntilAt: number },
): Promise<Listing> {
  const { cast, addresses, provider } = options;
  const { registry, bonds } = contractsAt(addresses, cast.operator.connect(provider));
  const { gpuCount, costAssets } = orderOf(model, budgetAssets);
  const deliveredAt = raiseUntilAt + DELIVERY_DAYS * DAY_SEC;
  // The boards are not known before the delivery.
  await send(registry.registerLot(SITE_ID, id(model.name), gpuCount, costAssets, deliveredAt, id("on order")));
  const lotId = await registry.lotCount();
  const bondAssets = await bonds.requiredLotAssets(lotId);
  await fund(options, cast.operator, addresses.bonds, bondAssets);
  await send(bonds.post(await bonds.lotBondId(lotId), bondAssets));
  const letting = {
    lessee: cast.lessees[0]!,
    payee: cast.operator.address,
    isMetered: false,
    hasCredits: false,
    isBinding: true,
  };
  const leaseId = await openLease(
    options,
    { lotId, model, gpuCount },
    { ...letting, startAt: raiseUntilAt + LEASE_DAYS * DAY_SEC },
  );
  return { lotId, leaseId };
}
