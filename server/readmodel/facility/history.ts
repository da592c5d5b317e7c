import { EventFragment } from "ethers";

import { INTERFACES } from "../../protocol/contracts.ts";
import type { HistoryEvent } from "../../schemas/history.ts";
import { EVENT_ID, placeOf } from "../eventIds.ts";
import type { PageAfter } from "../pages.ts";
import { eventSql, type EventName } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { createdAt, type Created } from "./deals.ts";
import { indexIdsOf, published, ratesSince } from "./floating.ts";

/** Events that move none of the facility's money: transfers of shares, and approvals. The index leaves them out too. */
const LEFT_OUT: readonly EventName<"classToken">[] = ["Transfer", "Approval"];
const IS_LEFT_OUT = `e.name in (${LEFT_OUT.map((name) => `'${name}'`).join(", ")})`;
/** A class's events are looked up name by name, so that leaving out its claims does not mean reading them all. */
const TOKEN_EVENTS = INTERFACES.classToken.fragments
  .filter((fragment) => EventFragment.isFragment(fragment))
  .map(({ name }) => name as EventName<"classToken">)
  .filter((name) => !LEFT_OUT.includes(name));

type HistoryRow = Omit<HistoryEvent, "eventId" | "block" | "blockAt"> & {
  eventId: bigint;
  block: bigint;
  blockAt: bigint;
};

/**
 * The events of a facility and its classes, the oldest first, starting with the facility's creation; undefined for an
 * address that is no facility. Payments also depend on its table of dates, its debt terms, its ownership, the rates of its indices
 * and the purchases of its lots. So these events are among them, with the additions that `HistoryEventSchema` names.
 */
export async function historyAfter(
  view: View,
  address: string,
  { limit, after }: PageAfter<bigint>,
  without: readonly EventName<"classToken">[] = [],
): Promise<HistoryEvent[] | undefined> {
  const created = await createdAt(view, address);
  if (created === undefined) return undefined;
  const last = after === undefined ? { block: -1n, logIndex: -1 } : placeOf(after);
  const terms = eventSql("facilities", ["DatesSet", "DebtTermsSet", "OwnershipSet"], "e");
  const purchased = eventSql("leases", "Purchased", "e");
  const opened = eventSql("leases", "Opened", "l");
  const { rows } = await view.db.query<HistoryRow>(
    `with found as (
       (select e.* from events e where e.address = $7 and not ${IS_LEFT_OUT}
           and (e.block, e.log_index) > ($2, $3) and (e.block, e.log_index) > ($4, $5)
         order by e.block, e.log_index limit $6)
       union all select own.* from unnest($1::text[]) a(address), unnest($9::text[]) n(name) cross join lateral (
         select e.* from events e where e.address = a.address and e.name = n.name
           and (e.block, e.log_index) > ($2, $3) and (e.block, e.log_index) > ($4, $5)
         order by e.block, e.log_index limit $6) own
       union all select e.* from events e
         where (${terms.is} and ${terms.text("facility")} = $7 or ${purchased.is} and ${purchased.text("payee")} = $7
             or ${published.is} and ${published.text("indexId")} = any($8::text[]))
           and (e.block, e.log_index) > ($2, $3) and (e.block, e.log_index) > ($4, $5)
       union all select e.* from events e where e.block = $2 and e.log_index = $3 and ($2::int8, $3::int4) > ($4, $5))
     select ${EVENT_ID} "eventId", e.block, e.log_index "logIndex", e.tx_hash "transactionHash",
       (select time from blocks where number = e.block) "blockAt", e.contract, e.address, e.name,
       case when ${purchased.is} then e.args || (select jsonb_build_object('lotId', ${opened.text("lotId")}) from events l
         where ${opened.is} and ${opened.text("leaseId")} = ${purchased.text("leaseId")}) else e.args end args
     from (select * from found order by block, log_index limit $6) e order by e.block, e.log_index`,
    [
      created.tokens,
      created.block,
      created.logIndex,
      last.block,
      last.logIndex,
      limit,
      address,
      indexIdsOf(created),
      TOKEN_EVENTS.filter((name) => !without.includes(name)),
    ],
  );
  const debt = rows.find(({ name }) => name === "DebtTermsSet");
  if (debt !== undefined) debt.args["earlierRates"] = await earlierRatesOf(view, created);
  return rows.map(({ eventId, block, logIndex, blockAt, ...event }) => ({
    ...event,
    logIndex,
    block: String(block),
    blockAt: String(blockAt),
    eventId: String(eventId),
  }));
}

/** The rates from before a facility's creation that a period of it can take. */
async function earlierRatesOf(view: View, created: Created) {
  return [...(await ratesSince(view, created, created.createdAt))].flatMap(([indexId, fixings]) =>
    fixings
      .filter(
        ({ block, logIndex }) => block < created.block || (block === created.block && logIndex < created.logIndex),
      )
      .map(({ rateE7, publishedAt }) => ({ indexId, rateE7: String(rateE7), publishedAt: String(publishedAt) })),
  );
}
