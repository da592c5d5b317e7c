import { eventSql, type NamedEvent } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { Allowance, Commitment, PowerEvent, Programme } from "../../schemas/power.ts";
import type { PageBefore } from "../pages.ts";
import type { InView } from "../views.ts";
import { powerBookOf, type PowerBook } from "../../model/power/book.ts";

/** The values that an item must have, and the operator of its site. What is not given does not restrict a list. */
export type PowerFilter<Item> = { readonly [Field in keyof Item]?: Item[Field] | undefined } & {
  readonly operator?: string | undefined;
};

/** The queries on power programmes, the newest first. A deployment without the contract has empty lists. */
export function powerSources(view: InView) {
  let kept: { readonly blockHash: string; readonly book: PowerBook } | undefined;

  const bookAt = async ({ db, head }: View): Promise<PowerBook> => {
    if (kept?.blockHash === head.hash) return kept.book;
    const { rows } = await db.query<NamedEvent<"power">>(
      "select name, args from events where contract = 'power' order by block, log_index",
    );
    kept = { blockHash: head.hash, book: powerBookOf(rows, head.time) };
    return kept.book;
  };

  const listOf =
    <Item extends object>(itemsOf: (book: PowerBook) => readonly Item[], idOf: (item: Item) => string) =>
    ({ limit, before }: PageBefore<bigint>, { operator, ...fields }: PowerFilter<Item> = {}) =>
      view(async (now): Promise<Item[]> => {
        const siteIds = operator === undefined ? undefined : await siteIdsOf(now, operator);
        const wanted = Object.entries(fields).filter(([, value]) => value !== undefined);
        return itemsOf(await bookAt(now))
          .filter((item) => before === undefined || BigInt(idOf(item)) < before)
          .filter((item) => siteIds === undefined || ("siteId" in item && siteIds.has(item.siteId)))
          .filter((item) => wanted.every(([field, value]) => item[field as keyof Item] === value))
          .slice(-limit)
          .reverse();
      });

  return {
    powerProgrammes: listOf<Programme>(
      ({ programmes }) => programmes,
      ({ programmeId }) => programmeId,
    ),
    powerEvents: listOf<PowerEvent>(
      ({ events }) => events,
      ({ eventId }) => eventId,
    ),
    powerCommitments: listOf<Commitment>(
      ({ commitments }) => commitments,
      ({ commitmentId }) => commitmentId,
    ),
    powerAllowances: listOf<Allowance>(
      ({ allowances }) => allowances,
      ({ leaseId }) => leaseId,
    ),
  };
}

export type PowerSources = ReturnType<typeof powerSources>;

async function siteIdsOf({ db }: View, operator: string): Promise<ReadonlySet<unknown>> {
  const registered = eventSql("registry", "SiteRegistered", "e");
  const { rows } = await db.query<{ siteId: string }>(
    `select ${registered.text("siteId")} "siteId" from events e where ${registered.is} and ${registered.text("operator")} = $1`,
    [operator],
  );
  return new Set(rows.map(({ siteId }) => siteId));
}
