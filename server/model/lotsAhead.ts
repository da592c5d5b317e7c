import { ZeroAddress } from "ethers";

import { max, min, minus } from "../protocol/bigints.ts";
import { answerOr, type Contracts } from "../protocol/contracts.ts";
import { convertedAssets } from "../protocol/currencies.ts";
import type { CallableLot } from "./call/payoffs.ts";
import { payoffValueOf } from "./call/payoffValue.ts";
import { netOptionAssets, type LotAhead } from "./equityOutcomes.ts";
import * as model from "./facility.ts";
import { residualAt } from "./financing/loanValue.ts";
import { lettingOf } from "./financing/price.ts";
import { leaseRents, type Letting } from "./financing/rents.ts";
import { leaseEndAt } from "./lease.ts";

// Reads a facility's lots from the contracts, for a run from today to its end.

export interface PoolSource {
  readonly contracts: Contracts;
  readonly address: string;
  readonly asset: string;
  /** The exchange rate of the asset. */
  readonly rateRay: bigint;
  readonly nowAt: bigint;
}

export interface ReadLot extends LotAhead {
  readonly costAssets: bigint;
  readonly leaseId: bigint;
  readonly letting: Letting | undefined;
}

/** Completes the raise now, and draws on each of these lots as much as its limit allows. */
export function startNow(books: model.Facility, limits: ReadonlyMap<string, bigint>, nowAt: bigint): void {
  if (books.state === "Raising") {
    books.classes.forEach(({ terms, raisedAssets }, index) =>
      model.subscribe(books, index, ZeroAddress, minus(terms.targetAssets, raisedAssets)),
    );
    model.startFunding(books, nowAt);
  }
  for (const [lotId, limitAssets] of limits) {
    const freeAssets = minus(books.escrowAssets, books.terms.initialReserveAssets);
    model.draw(books, lotId, 0n, min(limitAssets, freeAssets)); // no date reads a cost
  }
  model.startPerforming(books, nowAt);
}

/** A lot with the fixed rent that is still to be invoiced. */
export async function readLot({ contracts, asset, rateRay, nowAt }: PoolSource, lotId: string): Promise<ReadLot> {
  const [letting, leaseId, lot, bookAssets] = await Promise.all([
    lettingOf(contracts, BigInt(lotId), asset),
    contracts.leases.leaseOf(lotId),
    contracts.registry.lot(lotId),
    answerOr(contracts.valuation.bookAssets(lotId), 0n),
  ]);
  const { residualBps } = await contracts.valuation.curve(lot.modelId);
  const curve = { commissionedAt: Number(lot.commissionedAt), residualBps: [...residualBps].map(Number) };
  const book = Number(convertedAssets(bookAssets, rateRay));
  const bookAt = (timeAt: bigint) =>
    book === 0 ? 0 : (book * residualAt(curve, Number(timeAt))) / residualAt(curve, Number(nowAt));
  const costAssets = convertedAssets(lot.costAssets, rateRay);
  const hardware = { lotId, bookAt, costAssets, leaseId, letting, lessee: undefined };
  if (letting === undefined) return { ...hardware, rents: [], leasedUntilAt: nowAt, optionAssets: 0n };
  return {
    ...hardware,
    rents: leaseRents(letting, nowAt),
    leasedUntilAt: max(nowAt, leaseEndAt(letting)),
    optionAssets: netOptionAssets(letting, nowAt),
  };
}

/** Whether a lot is leased by the hour. Until that lease pays the facility, nothing tells its rent. */
export function isHourly({ letting }: ReadLot): boolean {
  return letting?.isFixed === false;
}

/** Reads today's haircut and discount rate. The result gives a lot its value in a payoff. */
export async function payoffValuerOf({ contracts, address, asset }: PoolSource) {
  const [rates, currency] = await Promise.all([contracts.valuation.rates(), contracts.currencies?.currencyOf(asset)]);
  const { baseRateBps } = currency === undefined || currency.feed === ZeroAddress ? rates : currency;
  const haircutBps = Number([...rates.evidenceHaircutBps].at(-1));
  const discountBps = Number(baseRateBps + [...rates.spreadBps].at(-1)!);
  return async (lot: ReadLot): Promise<CallableLot> => {
    const { lotId, leaseId, letting, bookAt } = lot;
    const bare = { cost: Number(lot.costAssets), bookAt, haircutBps, discountBps, creditBps: 0, listed: undefined };
    if (letting === undefined || (await contracts.facility(address).listedLeaseOf(lotId)) !== leaseId)
      return { ...lot, hasFirmRent: false, payoffValueAt: payoffValueOf(bare) };
    const { sla, efficiency } = (await contracts.leases.lease(leaseId)).terms;
    const creditBps = Number(([...sla].at(-1)?.creditBps ?? 0n) + efficiency.maxBps);
    const payoffValueAt = payoffValueOf({ ...bare, creditBps, listed: letting });
    return { ...lot, hasFirmRent: letting.isFixed, payoffValueAt };
  };
}
