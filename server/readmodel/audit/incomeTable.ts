import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { HistoryEvent } from "../../schemas/history.ts";
import { REMITTED_TITLES } from "../../protocol/leasing/incomeCategories.ts";
import { EVENT_ID } from "../eventIds.ts";
import { columnsOf, totalOf, type PaperPeriod, type PaperRow, type PaperTable } from "./paperTable.ts";

// The money that a facility received in a period, by category. It counts when the facility collects it. The facility's
// own event calls all income of its lots rent; the leases' `Remitted` says which part was something else.

const CATEGORIES = Object.values(REMITTED_TITLES);
const RENT = "Rent";
/** Other events that bring money, with the argument that has it. */
const RECEIPTS: Readonly<Record<string, readonly [category: string, argument: string]>> = {
  LotSold: ["Lots sold at auction", "priceAssets"],
  Redeemed: ["Redemption price", "priceAssets"],
  PaidOff: ["Payoff by the sponsor", "priceAssets"],
  LossSettled: ["Cash for lost lots", "priceAssets"],
  SurplusBooked: ["Other money received", "assets"],
};

/** Income of a lot beside rent, which waits in the leases until the facility collects. */
export interface Remittance {
  readonly eventId: bigint;
  readonly categoryIndex: number;
  readonly assets: bigint;
  /** Whether the facility held the lot's lien. Only then does its event count the money as rent. */
  readonly isPledged: boolean;
  /** The part that is no rent even then. */
  readonly cappedAssets?: bigint;
}

/** All remittances to a facility, the oldest first. */
export async function remittancesTo({ db }: View, facility: string, asset: string): Promise<Remittance[]> {
  const remitted = eventSql("leases", "Remitted", "e");
  const capped = eventSql("leases", "RentCapped", "c");
  const lien = eventSql("registry", ["LienTaken", "LienReleased"], "l");
  const { rows } = await db.query<Remittance>(
    `select ${EVENT_ID} "eventId", ${remitted.text("category")}::int4 "categoryIndex",
       ${remitted.text("assets")}::numeric assets,
       coalesce((select ${capped.text("assets")}::numeric from events c
         where ${capped.is} and c.block = e.block and c.log_index = e.log_index - 1), 0) "cappedAssets",
       coalesce((select l.name = 'LienTaken' and ${lien.text("holder")} = $1 from events l where ${lien.is}
           and ${lien.text("lotId")} = ${remitted.text("lotId")} and (l.block, l.log_index) < (e.block, e.log_index)
         order by l.block + 0 desc, l.log_index desc limit 1), false) "isPledged"
     from events e where ${remitted.is} and ${remitted.text("payee")} = $1 and ${remitted.text("asset")} = $2
     order by e.block, e.log_index`,
    [facility, asset],
  );
  return rows;
}

/** The receipts of a period by category. The events are all of the facility up to the period's end. */
export function incomeTable(
  events: readonly HistoryEvent[],
  remittances: readonly Remittance[],
  { fromAt }: PaperPeriod,
): PaperTable {
  // Only a facility with a principal account keeps termination fees and damages apart from the rent.
  const hasAccount = events.some(({ name }) => name === "PrincipalBooked");
  const prices = `Lots bought by their lessees${hasAccount ? ", termination fees and damages" : ""}`;
  const sums = new Map<string, bigint>([RENT, ...CATEGORIES, prices].map((category) => [category, 0n]));
  let collectedCount = 0;
  for (const { name, args, eventId, blockAt } of events) {
    const amountOf = (argument: string) => BigInt(args[argument] as string);
    const add = (category: string, assets: bigint) => {
      if (BigInt(blockAt) >= fromAt) sums.set(category, (sums.get(category) ?? 0n) + assets);
    };
    const receipt = RECEIPTS[name];
    if (receipt !== undefined) add(receipt[0], amountOf(receipt[1]));
    if (name !== "Collected") continue;
    add(RENT, amountOf("rentAssets"));
    add(prices, amountOf("assets") - amountOf("rentAssets"));
    // A facility always collects everything that waits for it.
    for (; collectedCount < remittances.length; collectedCount++) {
      const remittance = remittances[collectedCount]!;
      if (remittance.eventId > BigInt(eventId)) break;
      const rentAssets = remittance.isPledged ? remittance.assets - (remittance.cappedAssets ?? 0n) : 0n;
      add(RENT, -rentAssets);
      add(prices, rentAssets - remittance.assets);
      add(CATEGORIES[remittance.categoryIndex] ?? `Category ${remittance.categoryIndex}`, remittance.assets);
    }
  }
  const rows = [...sums]
    .filter(([category, assets]) => category === RENT || assets !== 0n)
    .map(([category, assets]): PaperRow => ({ cells: [category, { assets }] }));
  return {
    name: "income",
    title: "Income",
    lead: "The money that the facility collected in the period, by category. Rent includes late fees, and on older contracts termination fees.",
    columns: columnsOf({ Category: 3, Amount: 1 }),
    rows: [...rows, totalOf(rows, "Total")],
  };
}
