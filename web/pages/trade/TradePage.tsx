import { Alert, Button, Grid, SegmentedControl, Select, Stack } from "@mantine/core";
import { useEffect, useMemo } from "react";
import { Link, useSearchParams } from "wouter";
import { bookOf } from "../../../server/model/book.ts";
import { buyingQuote } from "../../../server/model/buying.ts";
import { TRADE_REFUSAL_WORDS, tradeRefusalOf, type TradeRefusal } from "../../../server/protocol/financing/offering.ts";
import { useAnswer, useList } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { useAmountInput } from "../../components/AmountField.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty, Loading } from "../../components/States.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { Cautions } from "../facility/listing/Cautions.tsx";
import { WithFacts } from "../facility/minute/WithFacts.tsx";
import { BuyPanel } from "../facility/actions/BuyPanel.tsx";
import { buyWords } from "../facility/actions/buyWords.ts";
import { Risk } from "../facility/offer/Risk.tsx";
import { fullName } from "../facility/offer/trancheTexts.ts";
import { useTranche, type TrancheProps } from "../facility/offer/useTranche.ts";
import { tradeWords } from "./tradeWords.ts";
import { BookTables } from "./BookTables.tsx";
import { offerOf } from "../../../server/model/offers.ts";
import { OwnOrders } from "./OwnOrders.tsx";
import { OrderForm } from "./OrderForm.tsx";
import { useTradeFormatter, type TradedClass, type TradeFormatter } from "./tradeFormatter.tsx";
import { Trades } from "./Trades.tsx";

/** Trading of one class: its prices, the order book, the visitor's actions and past trades. */
export default function TradePage() {
  const words = useWords(tradeWords);
  const { language } = useLanguage();
  const { facilities } = useCoins();
  const [search, setSearch] = useSearchParams();
  // The page opens with the facility that has paid longest.
  const classes = useMemo(
    () =>
      (facilities ?? [])
        .toSorted((one, other) => other.paymentCount - one.paymentCount)
        .flatMap((facility) =>
          facility.classes.map((of) => ({
            token: of.token,
            symbol: of.symbol,
            name: fullName({ facility, language }, of),
            asset: facility.asset,
            coin: { unit: facility.assetSymbol, decimalCount: facility.assetDecimalCount },
            refusal: tradeRefusalOf(facility, of),
          })),
        ),
    [facilities, language],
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
              data={listed.map(({ token, symbol, name }) => ({ value: token, label: `${name} · ${symbol}` }))}
              value={chosen.token}
              onChange={(token) =>
                setSearch({ ...Object.fromEntries(search), class: token ?? chosen.token }, { replace: true })
              }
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
      <Alert color="yellow" mb="xl">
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
  const { subscribe } = useWords(buyWords);
  const facility = useCoins().facilityOf(of.token);
  const [search, setSearch] = useSearchParams();
  const form = search.get("form") === "order" ? "order" : "now";
  const input = useAmountInput(of.coin.decimalCount);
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
  if (facility === undefined) return <Loading />;
  const tranche = facility.classes.find(({ token }) => token === of.token)!;
  const href = `/facilities/${facility.address}?tranche=${tranche.classIndex}`;
  return (
    <Grid gap={24}>
      <Grid.Col span={{ base: 12, md: 5, lg: 4 }}>
        <Stack>
          <SegmentedControl
            aria-label={words.kind}
            bd="1px solid var(--line)"
            value={form}
            onChange={(chosen) => setSearch({ ...Object.fromEntries(search), form: chosen }, { replace: true })}
            data={[
              { value: "now", label: words.now },
              { value: "order", label: words.later },
            ]}
          />
          {form === "order" && facility.state !== "Closed" ? (
            <OrderForm formatter={formatter} facility={facility.address} classIndex={tranche.classIndex} />
          ) : facility.state === "Raising" ? (
            // Only the facility's page has the cautions, the listed lots and the prospectus that a subscriber needs.
            <Button component={Link} href={href} size="md">
              {subscribe(of.name)}
            </Button>
          ) : (
            <WithFacts facility={facility}>
              {(facts) => <BuyPanel facts={facts} of={tranche} input={input} />}
            </WithFacts>
          )}
          {hasDemo && <small>{words.dealer}</small>}
        </Stack>
      </Grid.Col>
      <Grid.Col span={{ base: 12, md: 7, lg: 8 }}>
        <Cautions facility={facility} />
        <Section
          title={words.book}
          lead={words.bookLead}
          actions={
            <Link className="link" href={href}>
              {of.name}
            </Link>
          }
          footer={
            <WithFacts facility={facility}>
              {(facts) => <Worth facts={facts} of={tranche} formatter={formatter} />}
            </WithFacts>
          }
        >
          <Answered of={orders} isEmpty={() => false}>
            {() => <BookTables book={book} formatter={formatter} />}
          </Answered>
        </Section>
      </Grid.Col>
      <Grid.Col span={12}>
        <OwnOrders formatter={formatter} />
        <Trades formatter={formatter} />
      </Grid.Col>
    </Grid>
  );
}

/** What an order can be priced by: the loss that goes with the book's yields, the appraised value, and the main risk. */
function Worth({ facts, of, formatter }: TrancheProps & { formatter: TradeFormatter }) {
  const { loss, isLoading } = useTranche(facts, of);
  const quote = buyingQuote(facts, of, []);
  if (isLoading) return <Loading />;
  return (
    <Stack>
      <dl className="facts">
        <dt>{loss.label}</dt>
        <dd className="bad">{loss.text}</dd>
        <dt>{formatter.words.value}</dt>
        <dd>{quote?.basis === "mark" ? formatter.price(quote.cleanWad) : "—"}</dd>
      </dl>
      <Risk facts={facts} />
    </Stack>
  );
}
