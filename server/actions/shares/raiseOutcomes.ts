import { cheapestPayoffs, type CallableLot } from "../../model/call/payoffs.ts";
import type { Endings } from "../../model/call/worst.ts";
import { equityOutcomes } from "../../model/equityOutcomes.ts";
import { limitOf } from "../../model/financing/advance.ts";
import { fundedFacility, type FacilityRecord } from "../../model/financing/price.ts";
import { isHourly, payoffValuerOf, readLot, startNow } from "../../model/lotsAhead.ts";
import { rateRayOf } from "../../protocol/currencies.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";

/** The outcomes of a callable purchase that is raising, as a portal gives them, but from the chain alone. */
export async function raiseOutcomesOf(
  context: ActionContext,
  address: string,
  record: FacilityRecord,
): Promise<Endings | undefined> {
  const { contracts } = context;
  const [asset, nowAt] = await Promise.all([contracts.facility(address).asset(), chainTimeAt(context)]);
  if (nowAt >= BigInt(record.settings.firstPaymentAt)) return undefined;
  const source = { contracts, address, asset, nowAt, rateRay: await rateRayOf(contracts, asset) };
  const lender = { address, advanceBps: BigInt(record.settings.advanceBps), isOlder: false };
  const valued = await payoffValuerOf(source);
  const limits = new Map<string, bigint>();
  const lots: CallableLot[] = [];
  for (const lotId of record.lotIds) {
    const lot = await readLot(source, String(lotId));
    if (isHourly(lot)) return undefined;
    limits.set(lot.lotId, (await limitOf(contracts, lender, lotId)).limitAssets);
    lots.push(await valued(lot));
  }
  const books = await fundedFacility(contracts, { ...record, nowAt, advance: { facility: address, state: "Raising" } });
  books.terms = { ...books.terms, ownership: "purchase" };
  startNow(books, limits, nowAt);
  return {
    asOfAt: String(nowAt),
    outcomes: equityOutcomes(books, lots, nowAt, 0n),
    payoffs: cheapestPayoffs(books, lots, nowAt, 0n),
  };
}
