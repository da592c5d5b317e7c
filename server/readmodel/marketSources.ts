import type { EquityOutcomes } from "../schemas/outcomes.ts";
import { isOlderSystem } from "../protocol/released.ts";
import type { OrderRecord, SignedOrder } from "../schemas/exchange.ts";
import type { Hex } from "../protocol/bytes.ts";
import type { Contracts } from "../protocol/contracts.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { domainOf, type Domain } from "../protocol/typed.ts";
import { ALL, type PageAfter, type PageBefore } from "./pages.ts";
import type { CallProvider } from "../chain/contractCalls.ts";
import { contractsAfter } from "../chain/contractsAt.ts";
import { eventSql } from "../chain/eventFields.ts";
import type { BlockRow, View } from "../chain/events.ts";
import { vaultsOf } from "../protocol/currencies.ts";
import { demand } from "../protocol/refusal.ts";
import { openBlocklistedMakers } from "./markets/blocklistedMakers.ts";
import { marketBookOf, marketIds, type MarketBook } from "./markets/books.ts";
import { describeOutlook, describeOwnPosition, findForecast } from "./markets/outlook.ts";
import { classesOf, type ClassRow } from "./facility/deals.ts";
import {
  isOpen,
  liquidationsOf,
  marketNow,
  openPositions,
  pointsOf,
  shownMarket,
  shownPosition,
  type MarketNow,
} from "./markets/markets.ts";
import {
  barredClassesOf,
  checkedOrder,
  demandLife,
  feeBpsOf,
  fillsBefore,
  insertOrder,
  orderRow,
  orderRows,
  shownOrder,
  type FillFilter,
  type OrderFilter,
  type OrderRow,
} from "./markets/orders.ts";
import { classPrice, indexDaysBefore, indexPrices } from "./markets/prices.ts";
import { keyOf, openRecent } from "./recent.ts";
import type { Store } from "../store/store.ts";
import { sharedHead, viewsOf } from "./views.ts";

export interface ChainOptions {
  readonly store: Store;
  readonly provider: CallProvider;
  readonly deployment: Deployment;
}

/** Which prices to return. A field that is not given does not restrict them. */
export interface PriceFilter {
  readonly kind?: "class" | "index" | undefined;
  readonly facility?: string | undefined;
}

interface OrderPage {
  readonly items: OrderRecord[];
  /** Where the next page starts; null after the last one. A search for open orders may end before its page is full. */
  readonly next: string | null;
}

// Limits for lists of open orders: the least number of rows in one query, and the most rows that one answer may look
// through. An answer that ends at that limit says where the next page starts.
const MIN_ROUND_COUNT = 50;
const MAX_SCANNED_COUNT = 1_000;
const NONE: ReadonlySet<bigint> = new Set();

/**
 * The queries on markets, exchange and prices. Events are read in one view. What only the contracts know is
 * asked for at that view's block.
 */
export function tradingSources(
  { store, provider, deployment }: ChainOptions,
  readOutcomes: (facility: string) => Promise<EquityOutcomes | undefined>,
) {
  const view = viewsOf(store);
  const recent = openRecent(sharedHead(store.db));
  const contractsOf = (head: BlockRow): Contracts => contractsAfter(provider, deployment.addresses, head);
  const ownIds = () => deployment.facilities.flatMap(({ markets }) => markets.map(({ id }) => id));
  let domain: Domain | undefined;
  const orderDomain = async (contracts: Contracts): Promise<Domain> =>
    (domain ??= domainOf(await contracts.exchange.eip712Domain()));

  const readBook = ({ db }: View, id: Hex) => marketBookOf(db, id, isOlderSystem(deployment.addresses));

  /** A market's books and the head at which they were read. */
  const bookOf = (id: Hex) => view(async (now) => ({ head: now.head, book: await readBook(now, id) }));

  const nowOf = async (id: Hex): Promise<MarketNow | undefined> => {
    const { head, book } = await bookOf(id);
    return book && (await marketNow(contractsOf(head), book, head.time));
  };

  /** Null in an older market, whose borrowers can take the income out. */
  const readForecast = async ({ book, contracts }: MarketNow) => {
    if (book.isOlder) return null;
    const { collateralToken } = book.params;
    const tranche = (await view(({ db }) => classesOf(db))).get(collateralToken);
    if (tranche?.classIndex !== 0) return null;
    const [outcomes, shares] = await Promise.all([
      readOutcomes(tranche.facility),
      contracts.classToken(collateralToken).totalSupply(),
    ]);
    return findForecast(outcomes, shares);
  };

  const readOutlook = (id: Hex) =>
    recent.of(keyOf("outlook", id), async () => {
      const now = await nowOf(id);
      return now && describeOutlook(now, await readForecast(now));
    });

  const shownBooks = async (head: BlockRow, books: readonly MarketBook[], facts: MarketFacts) => {
    const contracts = contractsOf(head);
    return await Promise.all(
      books.map(async (book) => {
        const { collateralToken } = book.params;
        const now = await marketNow(contracts, book, head.time);
        return shownMarket(
          now,
          facts.incomeTokens.has(collateralToken),
          facts.classes.get(collateralToken),
          ownIds().includes(book.id),
        );
      }),
    );
  };

  const areBlocklisted = openBlocklistedMakers(provider);
  const shownOrders = async (head: BlockRow, rows: readonly OrderRow[], facts: OrderFacts, isOpenOnly: boolean) => {
    const contracts = contractsOf(head);
    const shown = await Promise.all(
      rows.map((row) => shownOrder(contracts, row, facts.feeBps, facts.classes.get(row.terms.shareToken), isOpenOnly)),
    );
    const open = shown.flatMap((one) => (one?.status === "Open" ? [one] : []));
    const areListed = await areBlocklisted(
      contracts,
      open.map(({ order }) => order),
    );
    const listed = new Set(open.filter((_, place) => areListed[place]));
    return shown.map((one): OrderRecord | undefined => {
      if (one === undefined || !listed.has(one)) return one;
      return isOpenOnly ? undefined : { ...one, status: "MayNotTransfer", fillableShares: "0" };
    });
  };

  // Places of orders that the exchange reported as not open. They are kept for one block, so that it is asked about
  // each order once.
  let closed = { hash: "", places: new Set<bigint>() };
  const closedAt = ({ hash }: BlockRow): Set<bigint> => {
    if (closed.hash !== hash) closed = { hash, places: new Set() };
    return closed.places;
  };

  /** Orders by orderId, the newest first. */
  const ordersBefore = async ({ limit, before }: PageBefore<bigint>, filter: OrderFilter): Promise<OrderPage> => {
    const isOpenOnly = filter.isOpen === true;
    const roundCount = isOpenOnly ? Math.max(limit + 1, MIN_ROUND_COUNT) : limit + 1;
    const found: OrderRecord[] = [];
    let place = before;
    for (let scannedCount = 0; scannedCount < MAX_SCANNED_COUNT; scannedCount += roundCount) {
      const { head, rows, facts } = await view(async (now) => {
        const skipped = isOpenOnly ? closedAt(now.head) : NONE;
        const asked = { limit: roundCount, before: place };
        return { head: now.head, rows: await orderRows(now, asked, filter, skipped), facts: await orderFacts(now) };
      });
      for (const [index, order] of (await shownOrders(head, rows, facts, isOpenOnly)).entries()) {
        if (order !== undefined) found.push(order);
        else if (closed.hash === head.hash) closed.places.add(rows[index]!.place);
      }
      if (found.length > limit) return { items: found.slice(0, limit), next: found[limit - 1]!.orderId };
      if (rows.length < roundCount) return { items: found, next: null };
      place = rows.at(-1)!.place;
    }
    return { items: found, next: String(place) };
  };

  const orderAt = async (orderHash: Hex) => {
    const { head, row, facts } = await view(async (now) => {
      return { head: now.head, row: await orderRow(now.db, orderHash), facts: await orderFacts(now) };
    });
    return row === undefined ? undefined : (await shownOrders(head, [row], facts, false))[0];
  };

  return {
    async markets(page: PageAfter<Hex>, collateralToken?: string, isOwnOnly = false) {
      const { head, books, facts } = await view(async (now) => {
        const found: MarketBook[] = [];
        const known = await marketFacts(now);
        // A market that lends another token than its collateral is priced in would ruin its lenders, so it is not
        // listed. On an older deployment every token is a dollar.
        const priced = [...known.classes, ...vaultsOf(deployment).map((vault) => [vault.address, vault] as const)];
        const assets = Object.fromEntries(priced.map(([token, { asset }]) => [token, asset]));
        const loanTokens = deployment.addresses.currencies === undefined ? {} : assets;
        for (const id of await marketIds(now.db, page, collateralToken, loanTokens, isOwnOnly ? ownIds() : undefined)) {
          const book = await readBook(now, id);
          if (book !== undefined) found.push(book);
        }
        return { head: now.head, books: found, facts: known };
      });
      return await shownBooks(head, books, facts);
    },

    async market(id: Hex) {
      const { head, book, facts } = await view(async (now) => {
        return { head: now.head, book: await readBook(now, id), facts: await marketFacts(now) };
      });
      return book === undefined ? undefined : (await shownBooks(head, [book], facts))[0];
    },

    marketOutlook: readOutlook,

    positions: (id: Hex, page: PageAfter<bigint>) =>
      recent.of(keyOf("positions", id, page), async () => {
        const now = await nowOf(id);
        return (
          now && (await Promise.all(openPositions(now.book, page).map((position) => shownPosition(now, position))))
        );
      }),

    /** All positions of an account, by market. */
    async accountPositions(account: string) {
      const { head, books } = await view(async (now) => {
        const found: MarketBook[] = [];
        for (const id of await marketIds(now.db, { limit: ALL })) {
          const book = await readBook(now, id);
          const own = book?.positions.get(account);
          if (own !== undefined && isOpen(own)) found.push(book!);
        }
        return { head: now.head, books: found };
      });
      return await Promise.all(
        books.map(async (book) => {
          const [now, outlook] = await Promise.all([
            marketNow(contractsOf(head), book, head.time),
            readOutlook(book.id),
          ]);
          return await describeOwnPosition(
            now,
            book.positions.get(account)!,
            outlook ?? { forecast: null, outlook: null },
          );
        }),
      );
    },

    async marketHistory(id: Hex, page: PageBefore<bigint>) {
      const { book } = await bookOf(id);
      return book && pointsOf(book, page);
    },

    liquidations: (id: Hex, page: PageBefore<bigint>) =>
      recent.of(keyOf("liquidations", id, page), async () => {
        const { book } = await bookOf(id);
        return book && liquidationsOf(book, page);
      }),

    orders: (page: PageBefore<bigint>, filter: OrderFilter) =>
      recent.of(keyOf("orders", page, filter), () => ordersBefore(page, filter)),

    order: (orderHash: Hex) => recent.of(keyOf("order", orderHash), () => orderAt(orderHash)),

    /** Stores an order that can be filled at the newest block. Otherwise throws a `Refusal` with the reason. */
    async putOrder(signed: SignedOrder): Promise<{ readonly isNew: boolean; readonly order: OrderRecord }> {
      const { head, classes, barred } = await view(async ({ db, head: at }) => {
        return { head: at, classes: await classesOf(db), barred: await barredClassesOf(db) };
      });
      const contracts = contractsOf(head);
      const orderHash = await checkedOrder(contracts, await orderDomain(contracts), signed, classes, barred);
      const [isListed] = await areBlocklisted(contracts, [signed.order], true);
      demand(isListed !== true, "Order_NotFillable", { orderHash, status: "MayNotTransfer" });
      const known = await orderAt(orderHash);
      if (known !== undefined) return { isNew: false, order: known };
      demandLife(signed, head.time);
      const isNew = await store.transaction((tx) => insertOrder(tx, orderHash, signed, head.time));
      recent.forget();
      const order = await orderAt(orderHash);
      if (order === undefined) throw new Error(`the order ${orderHash} could not be stored`);
      return { isNew, order };
    },

    fills: (page: PageBefore<bigint>, filter: FillFilter) =>
      recent.of(keyOf("fills", page, filter), () =>
        view(async (now) => fillsBefore(now, page, filter, await classesOf(now.db))),
      ),

    /** Classes by token, then GPU models by id. */
    async prices({ limit, after }: PageAfter<string>, { kind, facility }: PriceFilter) {
      const { head, classes, indexes } = await view(async ({ db, head: at }) => {
        const all = [...(await classesOf(db)).values()].sort((a, b) => (rankOf(a.token) < rankOf(b.token) ? -1 : 1));
        return { head: at, classes: all, indexes: await indexPrices(db, deployment, at) };
      });
      const isAfter = (priceId: string) => after === undefined || rankOf(priceId) > rankOf(after);
      const wanted = classes
        .filter(
          (one) => kind !== "index" && (facility === undefined || one.facility === facility) && isAfter(one.token),
        )
        .slice(0, limit);
      const contracts = contractsOf(head);
      const shown = await Promise.all(wanted.map((one) => classPrice(contracts, deployment, one, head)));
      const rates = kind === "class" || facility !== undefined ? [] : indexes;
      return [...shown, ...rates.filter(({ priceId }) => isAfter(priceId))].slice(0, limit);
    },

    indexDays: (model: string, page: PageBefore<bigint>) => view(({ db }) => indexDaysBefore(db, model, page)),
  };
}

interface MarketFacts {
  readonly classes: ReadonlyMap<string, ClassRow>;
  readonly incomeTokens: ReadonlySet<string>;
}

async function marketFacts({ db }: View): Promise<MarketFacts> {
  const opened = eventSql("markets", "OpenIncome", "e");
  const { rows } = await db.query<{ token: string }>(
    `select ${opened.text("collateralToken")} token from events e where ${opened.is}
       and ${opened.text("asset")} <> '0x0000000000000000000000000000000000000000'`,
  );
  return { classes: await classesOf(db), incomeTokens: new Set(rows.map(({ token }) => token)) };
}

interface OrderFacts {
  readonly classes: ReadonlyMap<string, ClassRow>;
  readonly feeBps: bigint;
}

async function orderFacts({ db }: View): Promise<OrderFacts> {
  return { classes: await classesOf(db), feeBps: await feeBpsOf(db) };
}

/** The sort key of a price: classes, which have addresses, come before indexes, which have longer ids. */
function rankOf(priceId: string): string {
  return `${priceId.length} ${priceId.toLowerCase()}`;
}
