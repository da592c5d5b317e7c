import { ZeroHash, encodeBytes32String, id, type Wallet } from "ethers";

import { send } from "../../../server/protocol/contracts.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { invoiceNumber } from "../../../server/protocol/leasing/invoiceNumber.ts";
import { domainOf, structOf } from "../../../server/protocol/typed.ts";
import { Leases__factory } from "../../../types/factories/lease/Leases__factory.ts";
import { COUNTRY } from "../../../world/facility.ts";
import { MODEL, type MarketStage } from "../../worlds/market.ts";
import { STRANGER } from "./variants.ts";

// Debts of any size that an account makes without a role, a credential or money. This file has no test.

type World = Pick<MarketStage, "as" | "deployment" | "provider" | "reach">;

/** Registers a lot that does not exist. Its performance deposit follows its cost. */
export async function inventLot(s: World, costAssets = 1n, by: Wallet = STRANGER): Promise<bigint> {
  const { registry } = s.as(by);
  await send(registry.registerSite(COUNTRY, encodeBytes32String("US-ERCOT")));
  await send(registry.registerLot(await registry.siteCount(), id(MODEL.name), 8, costAssets, 1, id(by.address)));
  return await registry.lotCount();
}

/** Lets an invented lot to its own operator, and gives notice. That issues an invoice for the fee at once. */
export async function plantInvoice(s: World, terminationFeeAssets: bigint, by: Wallet = STRANGER) {
  const { leases } = s.as(by);
  const lotId = await inventLot(s, 1n, by);
  const startAt = (Math.floor((await s.provider.getBlock("latest"))!.timestamp / 86_400) + 1) * 86_400;
  const terms = {
    ...NO_CLAUSES,
    lotId,
    lessee: by.address,
    payee: by.address,
    asset: s.deployment.addresses.asset,
    pricing: 0,
    startAt,
    periodCount: 2,
    baseRentAssets: terminationFeeAssets,
    gpuHourRateAssets: 0n,
    documentHash: ZeroHash,
    salt: ZeroHash,
    exit: { ...NO_CLAUSES.exit, terminationFeeAssets },
  };
  const { types } = structOf(Leases__factory.abi, "open", "terms");
  await send(leases.open(terms, await by.signTypedData(domainOf(await leases.eip712Domain()), types, terms)));
  const leaseId = await leases.leaseCount();
  await s.reach(startAt + 3600);
  await send(leases.terminate(leaseId));
  return { leaseId: String(leaseId), number: invoiceNumber(leaseId, 1) };
}
