import type { CalendarDate } from "../../schemas/facilities.ts";
import type { VaultOutlook } from "../../schemas/vaultOutlook.ts";
import { INTERFACES, type Contracts } from "../../protocol/contracts.ts";
import { DAY_SEC, YEAR_SEC } from "../../protocol/units.ts";
import { eventSql } from "../../chain/eventFields.ts";
import { inTurn, type BlockRow, type View } from "../../chain/events.ts";
import { accessBooksOf, delaySecAt, roleOf } from "../access/accessBooks.ts";
import { booksOf } from "../facility/books.ts";
import { calendarOf } from "../facility/payments.ts";
import { holdingsNow } from "./vault.ts";
import { vaultPriceAt, type DatedPrice, type VaultPrices } from "./vaultPrices.ts";

// What the vault earned, who decides what it holds, and which money it can expect.

const DAY_COUNTS = [7, 30];
const FLOAT_BPS = 10_000;
/** A higher yearly rate comes from a jump in value, and says nothing about a year. */
const MOST_YEARLY_BPS = 100 * FLOAT_BPS;

/** What the events say. */
export interface OutlookFacts extends Pick<VaultOutlook, "allocators" | "curators"> {
  readonly head: BlockRow;
  /** By facility: the calendars of those that the vault was ever allowed to hold. */
  readonly calendars: ReadonlyMap<string, readonly CalendarDate[]>;
}

export async function outlookFactsOf(view: View, vault: string): Promise<OutlookFacts> {
  const { db, head } = view;
  const access = await accessBooksOf(db);
  const callersOf = (verb: "buy" | "list") => {
    const roleId = access.functions.get(`${vault} ${INTERFACES.vault.getFunction(verb).selector}`) ?? 0n;
    return [...roleOf(access, roleId).members]
      .filter(([, { sinceAt }]) => sinceAt <= head.time)
      .map(([account, { delay }]) => ({ account, delaySec: delaySecAt(delay, head.time) }));
  };
  const listed = eventSql("vault", "ClassListed", "e");
  const { rows } = await db.query<{ facility: string }>(
    `select distinct ${listed.text("facility")} facility from events e
     where ${listed.is} and e.block <= $1 and e.address = $2`,
    [head.number, vault],
  );
  const calendars = await inTurn(rows, async ({ facility }) => {
    // A raise may fail, so nothing is expected from it.
    const isRaising = (await booksOf(view, facility)).state === "Raising";
    return [facility, isRaising ? [] : ((await calendarOf(view, facility)) ?? [])] as const;
  });
  return { head, allocators: callersOf("buy"), curators: callersOf("list"), calendars: new Map(calendars) };
}

export async function vaultOutlookOf(
  { head, allocators, curators, calendars }: OutlookFacts,
  contracts: Contracts,
  prices: Pick<VaultPrices, "before" | "listUntil">,
): Promise<VaultOutlook> {
  const [now, holdings] = await Promise.all([vaultPriceAt(contracts, head), holdingsNow(contracts, new Map(), head)]);
  const earnings = await inTurn(DAY_COUNTS, async (dayCount) => {
    const then = now && (await prices.before(head.time - BigInt(dayCount) * DAY_SEC));
    return { dayCount, earned: now === undefined || then === undefined ? null : earnedBetween(then, now) };
  });
  const expected = new Map<string, bigint>();
  let unscheduledAssets = 0n;
  for (const { facility, classIndex, classToken, shares, exitAssets } of holdings.filter((one) => one.shares !== "0")) {
    const totalShares = await contracts.classToken(classToken).totalSupply();
    let isScheduled = false;
    for (const { dueAt, state, classes } of calendars.get(facility) ?? []) {
      const due = classes[classIndex];
      if (state === "Paid" || due === undefined) continue;
      const dueAssets = BigInt(due.interestDueAssets ?? 0) + BigInt(due.principalDueAssets ?? 0);
      expected.set(dueAt, (expected.get(dueAt) ?? 0n) + (dueAssets * BigInt(shares)) / totalShares);
      isScheduled ||= dueAssets > 0n;
    }
    if (!isScheduled) unscheduledAssets += BigInt(exitAssets);
  }
  return {
    asOfAt: String(head.time),
    earnings,
    prices: await prices.listUntil(head.time),
    allocators,
    curators,
    incomeAssets: String(holdings.reduce((sum, { incomeAssets }) => sum + BigInt(incomeAssets), 0n)),
    inflows: [...expected]
      .filter(([, assets]) => assets > 0n)
      .sort(([a], [b]) => Number(a) - Number(b))
      .map(([dueAt, assets]) => ({ dueAt, assets: String(assets) })),
    unscheduledAssets: String(unscheduledAssets),
  };
}

/** The change of the price, and the yearly rate that it makes if it goes on. */
export function earnedBetween(then: DatedPrice, now: DatedPrice): VaultOutlook["earnings"][number]["earned"] {
  if (then.exitWad === 0n) return null;
  const growth = Number(now.exitWad) / Number(then.exitWad);
  const yearlyBps = Math.round((growth ** (Number(YEAR_SEC) / Number(now.at - then.at)) - 1) * FLOAT_BPS);
  return {
    fromAt: String(then.at),
    fromWad: String(then.exitWad),
    gainBps: Math.min(Math.round((growth - 1) * FLOAT_BPS), 0xffff_ffff),
    yearlyBps: yearlyBps > MOST_YEARLY_BPS ? null : yearlyBps,
  };
}
