import { buyingQuote, paymentsOf, returnsOf } from "../../../server/model/buying.ts";
import { bookFor, depthOf, isQuoted, purchaseOf } from "../../../server/model/spending.ts";
import { WAD } from "../../../server/protocol/units.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { FacilityClass } from "../../../server/schemas/facilities.ts";
import { centOf } from "../../../server/wording/shownAmounts.ts";
import { useApiQuery, useWholeList } from "../../api/api.tsx";
import { useChosenOrder } from "../../demo/chosenOrder.ts";
import { useWallet } from "../../wallet/wallet.tsx";
import type { Facts } from "./explained.ts";
import { headlinesOf } from "./trancheTexts.ts";

export interface TrancheProps {
  facts: Facts;
  of: FacilityClass;
}

export type Tranche = ReturnType<typeof useTranche>;

function useOrderList({ state }: Facility, { token }: FacilityClass, side: "buy" | "sell") {
  const query = { shareToken: token, side, limit: 200 };
  return useWholeList("/v1/orders", "before", state === "Raising" ? null : { query });
}

/** Asks for what `useTranche` needs while the facts are still on their way, which saves a round of requests. */
export function useTrancheAhead(facility: Facility, of: FacilityClass): void {
  useOrderList(facility, of, "sell");
  useApiQuery("/v1/facilities/:address/outcomes", { params: { address: facility.address } });
}

/** One side of a tranche's orders. There are none until all pages are read, because the best can be on the last. */
export function useOrders({ facility, value }: Facts, of: FacilityClass, side: "buy" | "sell") {
  const { account = "" } = useWallet();
  const chosenHash = useChosenOrder();
  const { data, hasMore, problem, retry } = useOrderList(facility, of, side);
  const all = facility.state === "Raising" ? [] : hasMore ? undefined : data;
  const others = all?.filter(({ order }) => order.maker.toLowerCase() !== account.toLowerCase());
  const chosen = others?.find(({ orderHash }) => orderHash === chosenHash);
  const orders = chosen === undefined ? others : [chosen];
  const book = bookFor(account, orders ?? [], facility.asset, value.classes[of.classIndex]!);
  return {
    ...book,
    orders,
    isChosen: chosen !== undefined,
    account,
    problem,
    retry,
    isLoading: orders === undefined && problem === undefined,
  };
}

/** A tranche's offer, yield and losses: at the best price, or at the average price that `assets` would pay. */
export function useTranche(facts: Facts, of: FacilityClass, assets = 0n) {
  const { facility, value } = facts;
  const { orders, asks, account, ...book } = useOrders(facts, of, "sell");
  const answer = useApiQuery("/v1/facilities/:address/outcomes", { params: { address: facility.address } });
  const quoted = orders?.filter((order) => isQuoted(order, of));
  // No estimated value stands in for a book that was not read.
  const quote = quoted && buyingQuote(facts, of, quoted);
  const choose = (left: typeof asks) => purchaseOf(left, assets, account, centOf(facility.assetDecimalCount));
  const purchase = choose(asks);
  const dirtyWad = purchase.shares > 0n ? (purchase.totalAssets * WAD) / purchase.shares : (quote?.dirtyWad ?? 0n);
  const shares = asks.length > 0 || dirtyWad === 0n ? purchase.shares : (assets * WAD) / dirtyWad;
  const returns = returnsOf(facts, of, answer.data, dirtyWad);
  const isOpen = quote?.basis === "subscription" && BigInt(value.asOfAt) <= BigInt(facility.raiseUntilAt);
  return {
    ...headlinesOf(facts, of, returns, purchase.shares > 0n || quote?.basis === "ask"),
    results: returns.results,
    quote,
    asks,
    choose,
    purchase,
    shares,
    paidAssets: asks.length > 0 ? purchase.totalAssets : assets,
    payments: paymentsOf(facts, of, answer.data, shares),
    availableAssets: isOpen ? quote.shares : depthOf(asks.filter((ask) => isQuoted(ask, of))).bestAssets,
    outcomes: answer.data,
    isLoading: book.isLoading || answer.isLoading,
    isBookFailed: book.problem !== undefined,
    problem: book.problem ?? answer.problem,
    retry: book.problem === undefined ? answer.retry : book.retry,
  };
}
