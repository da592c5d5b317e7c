import { openBook, seriesName, type Book, type Series } from "../../protocol/compute/book.ts";
import { send, type Contracts } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { BOOK_EVENTS } from "../../protocol/systemEvents.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import type { LotWait, Turn } from "../action.ts";
import { openFollower } from "../follower.ts";
import type { Recorder } from "../meters.ts";
import { prepareTogether } from "../metersTogether.ts";
import { frozenPayee } from "../tokens.ts";
import { openErrands, type Errand } from "./errands.ts";
import { assignments, closings, fillings, premiums, refunds } from "./holders.ts";
import { seriesKeeper } from "./series.ts";

/** The keeper's parts that its work for the compute market uses. */
export interface MarketParts {
  readonly recorder: Recorder;
  /** The smallest amount for which the keeper will pay gas. */
  readonly dustAssets: () => Promise<bigint>;
  readonly dayErrandCount: number;
}

/** Returns the keeper's turn in the compute market (docs/rules/compute.md). The turn returns the days that wait. */
export function computeKeeper(
  contracts: Contracts,
  deployment: Deployment,
  parts: MarketParts,
  follower = openFollower(contracts.leases.runner!.provider!, deployment),
) {
  const market = contracts.compute;
  if (market === undefined) return () => Promise.resolve([]);
  const coin = contracts.classToken(deployment.addresses.asset); // only its ERC-20 functions are used
  const follow = follower.follow({ names: ["compute"], events: BOOK_EVENTS, open: openBook });
  const one = seriesKeeper(contracts, market, parts.recorder);
  const runErrands = openErrands(parts.dayErrandCount);
  /** Series that are settled and owe nothing but dust. */
  const finished = new WeakSet<Series>();
  const unfinished = ({ series }: Book) => [...series.values()].filter((each) => !finished.has(each));

  /** An operator can issue and cancel any number of auctions, so these are cleared only if there are bids to return. */
  const failedAuctions = (all: readonly Series[]): Errand[] =>
    all
      .filter(({ isAuctionOpen, endAt, terms }) => isAuctionOpen && endAt < terms.untilAt)
      .map(({ seriesId, terms, bids }) => ({
        subject: `auction of series ${seriesName(seriesId)}`,
        assets: bids.reduce(
          (sum, bid) => sum + bid.gpuCount * bid.priceAssets * ((terms.untilAt - terms.fromAt) / HOUR_SEC),
          0n,
        ),
        ask: () => market.clear.staticCall(seriesId),
        send: () => send(market.clear(seriesId)),
      }));

  const sparing = ({ payee, ...errand }: Errand): Errand =>
    payee === undefined
      ? errand
      : { ...errand, obstacle: () => frozenPayee(contracts, deployment.addresses.asset, payee) };

  return async (turn: Turn): Promise<LotWait[]> => {
    const { nowAt, isolate } = turn;
    // A market that holds no money has no bond, bid, order or sale. The check is batched with other calls, so it is
    // free.
    const heldAssets = await coin.balanceOf(market);
    const isQuiet = (known: Book) => heldAssets === 0n && unfinished(known).length === 0;
    let book = await follow(nowAt, isQuiet);
    if (book === undefined || book.series.size === 0) return [];
    const leastAssets = await parts.dustAssets();
    const worthy = (errands: Errand[]) => errands.filter(({ assets }) => assets >= leastAssets);

    const waits: LotWait[] = [];
    const running = unfinished(book).filter(({ settledUntilAt, endAt }) => settledUntilAt < endAt);
    if (running.length > 1) {
      // If this fails, settling the series reports the error.
      const days = running.map((series) => one.findDueDay(series, leastAssets, nowAt).catch(() => undefined));
      const calls = (await Promise.all(days)).filter((call) => call !== undefined);
      await prepareTogether(parts.recorder, calls, turn);
    }
    for (const series of running) {
      const name = `series ${seriesName(series.seriesId)}`;
      await isolate(name, () => one.watch(series, turn));
      await isolate(`price of ${name}`, () => one.reprice(series, turn));
      await isolate(`days of ${name}`, async () => {
        const wait = await one.settle(series, leastAssets, turn);
        if (wait !== undefined) waits.push(wait);
      });
      await isolate(`forward sales of ${name}`, () => one.count(series, turn));
    }

    if (turn.actions.length > 0) book = (await follow(nowAt, isQuiet)) ?? book;
    const all = unfinished(book);
    const unassigned = all.flatMap((series) => assignments(market, series, nowAt));
    const owed = all.map((series) => worthy([...refunds(market, series), ...premiums(market, series)]));
    await runErrands("assign", worthy(unassigned), turn);
    await runErrands("clear", worthy(failedAuctions(all)), turn);
    await runErrands("fill", worthy(fillings(market, book, nowAt, deployment.chainId)), turn);
    await runErrands("close", worthy(closings(market, book, nowAt)).map(sparing), turn);
    await runErrands("refund", owed.flat().map(sparing), turn);
    for (const [place, series] of all.entries()) {
      const isEmpty = owed[place]!.length === 0 && worthy(failedAuctions([series])).length === 0;
      if (isEmpty && series.settledUntilAt >= series.endAt) finished.add(series);
    }
    return waits;
  };
}
