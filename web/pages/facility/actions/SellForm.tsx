import { Button } from "@mantine/core";
import { Link } from "wouter";
import { shownFill } from "../../../../server/actions/trading/fills.ts";
import { planOf, priceWad } from "../../../../server/model/book.ts";
import { min, minus, sum } from "../../../../server/protocol/bigints.ts";
import { AmountField, useAmountInput } from "../../../components/AmountField.tsx";
import { Fact } from "../../../components/Fact.tsx";
import { clearing } from "../../../components/clearing.ts";
import { Loading, Problem } from "../../../components/States.tsx";
import { priceText } from "../../../format.ts";
import { useOwn } from "../../../own.ts";
import { Review } from "../../../parts/tranche/Review.tsx";
import { tradeHref } from "../../../parts/tranche/tradeHref.ts";
import { useOrders, type TrancheProps } from "../../../parts/tranche/useTranche.ts";
import { textsOf } from "./figureTexts.ts";
import { tradeAction } from "./tradeAction.tsx";

/** Sells a number of shares to the buy orders of the book. */
export function SellForm({ facts, of, isFocused }: TrancheProps & { isFocused: boolean }) {
  const { words, coin, count, money } = textsOf(facts);
  const input = useAmountInput(coin.decimalCount);
  const { bids, account, isLoading, problem, retry } = useOrders(facts, of, "buy");
  const own = useOwn(["seller", of.token], async ({ contracts }) => {
    const token = contracts.classToken(of.token);
    const [held, frozen, feeBps] = await Promise.all([
      token.balanceOf(account),
      token.getFrozenTokens(account),
      contracts.exchange.feeBps(),
    ]);
    return { freeShares: minus(held, frozen), feeBps };
  });
  if (isLoading) return <Loading lineCount={6} />;
  if (problem !== undefined) return <Problem problem={problem} onRetry={retry} />;
  const order = (
    <Button
      component={Link}
      href={tradeHref(facts.facility.address, of.classIndex, { side: "sell", form: "order" })}
      size="md"
      variant="default"
    >
      {words.order}
    </Button>
  );
  if (bids[0] === undefined)
    return (
      <>
        <p>{words.noBids}</p>
        {order}
      </>
    );
  const choose = (left: typeof bids) => planOf(left, input.units ?? 0n, null, own?.feeBps ?? 0n, account);
  const sale = choose(bids);
  const most = own && min(own.freeShares, sum(bids.map(({ fillableShares }) => fillableShares)));
  const cleanWad = priceWad(sale.shares > 0n ? { assets: sale.priceAssets, shares: sale.shares } : bids[0].order);
  const shown = shownFill(sale, coin.decimalCount);
  const isThin = sale.missingShares > 0n;
  return (
    <>
      <AmountField
        isLarge
        label={words.sold}
        input={input}
        unit={of.symbol}
        most={most}
        hint={own && words.balance(count(own.freeShares))}
        isFocused={isFocused}
      />
      {isThin && <p className="warn">{words.thinBids(count(sale.shares))}</p>}
      <dl className="facts" aria-live="polite">
        <Fact label={words.proceeds(priceText(cleanWad, facts.language))}>{money(shown.priceAssets)}</Fact>
        <Fact label={words.accruedOnTop}>{money(shown.accruedAssets)}</Fact>
        <Fact label={words.fee}>{own ? money(-shown.feeAssets) : "—"}</Fact>
        <Fact label={words.gets}>{own ? money(sale.totalAssets) : "—"}</Fact>
      </dl>
      <Review
        action={clearing(tradeAction({ facts, of, side: "sell" }, { offers: bids, choose }), input)}
        disabled={isThin || sale.totalAssets === 0n || sale.shares > (most ?? sale.shares)}
      >
        {words.reviewSale}
      </Review>
      {isThin && order}
    </>
  );
}
