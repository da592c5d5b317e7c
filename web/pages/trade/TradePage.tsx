import { Alert, Grid, Select } from "@mantine/core";
import { useEffect, useMemo } from "react";
import { useSearchParams } from "wouter";
import { ofParBps } from "../../../server/model/buying.ts";
import { bookOf, priceWad } from "../../../server/model/book.ts";
import { quoteOfDirty, type Quote } from "../../../server/model/quote.ts";
import { TRADE_REFUSAL_WORDS, tradeRefusalOf, type TradeRefusal } from "../../../server/protocol/financing/offering.ts";
import { useAnswer, useList } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { Figure, Figures } from "../../components/Figure.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty, Loading } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { priceText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { WithFacts } from "../facility/minute/WithFacts.tsx";
import { EquityOutcomes } from "../facility/offer/EquityOutcomes.tsx";
import { tradeWords } from "./tradeWords.ts";
import { BookTables } from "./BookTables.tsx";
import { offerOf } from "../../../server/model/offers.ts";
import { OwnOrders } from "./OwnOrders.tsx";
import { TradeForm } from "./TradeForm.tsx";
import { useTradeFormatter, type TradedClass, type TradeFormatter } from "./tradeFormatter.tsx";
import { Trades } from "./Trades.tsx";

/** Trading of one class: its prices, the order book, the visitor's actions and past trades. */
export default function TradePage() {
  const words = useWords(tradeWords);
  const { facilities } = useCoins();
  const [search, setSearch] = useSearchParams();
  // The page opens with the facility that has paid longest.
  const classes = useMemo(
    () =>
      (facilities ?? [])
        .toSorted((one, other) => other.paymentCount - one.paymentCount)
        .flatMap(({ asset, assetSymbol, assetDecimalCount, classes: own, ...facility }) =>
          own.map(({ token, symbol, name, kind }) => ({
            token,
            symbol,
            name,
            asset,
            coin: { unit: assetSymbol, decimalCount: assetDecimalCount },
            refusal: tradeRefusalOf(facility, { kind }),
          })),
        ),
    [facilities],
  );
  const named = classes.find(({ token }) => token.toLowerCase() === search.get("class")?.toLowerCase());
  const listed = classes.filter((one) => one.refusal === undefined || one === named);
  const chosen = named ?? listed[0];
  return (
    <>
      <PageHead
        title={words.title}
        lead={words.lead}
        actions={
          chosen && (
            <Select
              aria-label={words.class}
              w={280}
              data={listed.map(({ token, symbol, name }) => ({ value: token, label: `${symbol} · ${name}` }))}
              value={chosen.token}
              onChange={(token) => setSearch(token === null ? {} : { class: token }, { replace: true })}
              allowDeselect={false}
            />
          )
        }
      />
      {chosen === undefined ? (
        facilities === undefined ? (
          <Loading lineCount={6} />
        ) : (
          <Empty title={words.noClasses} />
        )
      ) : chosen.refusal !== undefined ? (
        <NotTraded of={chosen} refusal={chosen.refusal} />
      ) : (
        <TradedPlace key={chosen.token} of={chosen} />
      )}
    </>
  );
}

/** Why a class is not traded, and the visitor's earlier orders of it, which stay valid until they are cancelled. */
function NotTraded({ of, refusal }: { of: TradedClass; refusal: TradeRefusal }) {
  const formatter = useTradeFormatter(of);
  const { language } = useLanguage();
  return (
    <>
      <Alert color="yellow" variant="light" mb="xl">
        {TRADE_REFUSAL_WORDS[refusal][language]}
      </Alert>
      <OwnOrders formatter={formatter} />
    </>
  );
}

const BOOK_COUNT = 200;

function TradedPlace({ of }: { of: TradedClass }) {
  const formatter = useTradeFormatter(of);
  const { words } = formatter;
  const facility = useCoins().facilityOf(of.token);
  const hasDemo = useAnswer("/v1/chain").data?.hasDemo === true;
  const orders = useList("/v1/orders", "before", { query: { shareToken: of.token, limit: BOOK_COUNT } });
  // A page of the list may be short or empty if many of its orders cannot be filled. So more pages are read until the
  // book is full.
  const { hasMore, isLoadingMore, more, problem } = orders;
  const isShort = (orders.data?.length ?? 0) < BOOK_COUNT;
  useEffect(() => {
    if (isShort && hasMore && !isLoadingMore && problem === undefined) more();
  }, [isShort, hasMore, isLoadingMore, more, problem]);
  const book = useMemo(() => bookOf((orders.data ?? []).toReversed().map(offerOf)), [orders.data]);
  const [bestAsk, bestBid] = [book.asks[0], book.bids[0]];
  return (
    <>
      <Prices
        formatter={formatter}
        bestAsk={bestAsk && priceWad(bestAsk.order)}
        bestBid={bestBid && priceWad(bestBid.order)}
      />
      {facility?.classes.at(-1)?.token === of.token && (
        <WithFacts facility={facility}>{(facts) => <EquityOutcomes facts={facts} />}</WithFacts>
      )}
      <Grid gap="md" mb="xl">
        <Grid.Col span={{ base: 12, md: 5 }}>
          <Section title={`${words.buy} / ${words.sell}`} lead={hasDemo ? words.dealer : undefined}>
            <TradeForm book={book} formatter={formatter} />
          </Section>
        </Grid.Col>
        <Grid.Col span={{ base: 12, md: 7 }}>
          <Section title={words.book} lead={words.bookLead}>
            <Answered of={orders} isEmpty={() => false}>
              {() => <BookTables book={book} formatter={formatter} />}
            </Answered>
          </Section>
        </Grid.Col>
      </Grid>
      <OwnOrders formatter={formatter} />
      <Trades formatter={formatter} />
    </>
  );
}

const flatQuote = (wad: bigint): Quote => ({ cleanWad: wad, dirtyWad: wad, yieldBps: null });

interface PricesProps {
  formatter: TradeFormatter;
  bestAsk: bigint | undefined;
  bestBid: bigint | undefined;
}

function Prices({ formatter, bestAsk, bestBid }: PricesProps) {
  const { words, of, price } = formatter;
  const prices = useList("/v1/prices", "after", { query: { kind: "class", limit: 200 } });
  const fills = useList("/v1/fills", "before", { query: { shareToken: of.token, limit: 1 } });
  const value = prices.data?.find(({ priceId }) => priceId.toLowerCase() === of.token.toLowerCase());
  const last = fills.data?.[0];
  const { language } = useLanguage();
  // The valuation's prices have the accrued interest in them, and those of orders do not.
  const quoted = (wad: string | null = null) =>
    wad === null ? undefined : formatter.plan ? quoteOfDirty(formatter.plan, BigInt(wad)) : flatQuote(BigInt(wad));
  const [exit, entry] = [quoted(value?.exitWad), quoted(value?.entryWad)];
  const shown = (quote: Quote | undefined) => (quote === undefined ? "—" : price(quote.cleanWad));
  const held = useCoins()
    .facilityOf(of.token)
    ?.classes.find(({ token }) => token === of.token);
  const ofPar = (cleanWad: bigint | undefined) => {
    const bps = held === undefined || cleanWad === undefined ? null : ofParBps(cleanWad, held);
    return bps === null ? undefined : <div>{words.ofPar(formatter.percent(BigInt(bps)))}</div>;
  };
  const both = (quote: Quote | undefined) =>
    quote && <div>{words.bothPrices(priceText(quote.dirtyWad, language), formatter.yieldOf(quote))}</div>;
  const age = value && (
    <>
      {words.priceStates(value.state)}
      {value.computedAt !== null && (
        <>
          , {words.asOf} <When at={value.computedAt} />
        </>
      )}
    </>
  );
  return (
    <div style={{ marginBottom: "var(--mantine-spacing-xl)" }}>
      <Figures>
        <Figure
          label={words.exit}
          note={
            <>
              {ofPar(exit?.cleanWad)}
              {both(exit)}
              {age ?? words.exitNote}
            </>
          }
          tone={value?.state === "Usable" ? undefined : "warn"}
        >
          {shown(exit)}
        </Figure>
        <Figure
          label={words.entry}
          note={
            <>
              {ofPar(entry?.cleanWad)}
              {both(entry)}
              {words.entryNote}
            </>
          }
        >
          {shown(entry)}
        </Figure>
        <Figure label={words.bid} note={ofPar(bestBid)}>
          {bestBid === undefined ? words.none : price(bestBid)}
        </Figure>
        <Figure label={words.ask} note={ofPar(bestAsk)}>
          {bestAsk === undefined ? words.none : price(bestAsk)}
        </Figure>
        <Figure label={words.last} note={last && <When at={last.filledAt} />}>
          {last === undefined
            ? words.none
            : price(priceWad({ assets: BigInt(last.priceAssets), shares: BigInt(last.shares) }))}
        </Figure>
      </Figures>
    </div>
  );
}
