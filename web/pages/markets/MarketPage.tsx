import { Alert, Grid, Group, Stack, Text } from "@mantine/core";
import { useState } from "react";
import { Link, useParams, useSearchParams } from "wouter";
import { liquidAssets, suppliedAssets, type MarketVerb } from "../../../server/model/market.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { ActionButton } from "../../action/action.tsx";
import { useAnswer } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { useAmountInput } from "../../components/AmountField.tsx";
import { Fact } from "../../components/Fact.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Fold } from "../../components/Fold.tsx";
import { Hint } from "../../components/Hint.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty, Loading } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { countText, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useOwn } from "../../own.ts";
import { useWallet } from "../../wallet/wallet.tsx";
import { useTrancheTitle } from "../facility/offer/useTrancheTitle.ts";
import { marketsWords } from "./marketsWords.ts";
import { HealthAhead } from "./HealthAhead.tsx";
import { HealthPanel } from "./HealthPanel.tsx";
import { unflagLoan } from "../../../server/actions/liquidation.ts";
import { claimIncome, repayFromIncome } from "../../../server/actions/markets.ts";
import { planned } from "../../action/planned.tsx";
import { askOf, firstVerb, MarketForms, outcomeOf } from "./MarketForms.tsx";
import { MarketHistory } from "./MarketHistory.tsx";
import { MarketLists } from "./MarketLists.tsx";
import { MarketSales } from "./MarketSales.tsx";
import { marketOf, ownMarket, placeOf, type OwnMarket } from "./marketNow.ts";
import { useMarketFormatter, type MarketFormatter } from "./marketFormatter.tsx";

/** One lending market, with the visitor's position and actions in it. */
export default function MarketPage() {
  const { id } = useParams<{ id: string }>();
  const words = useWords(marketsWords);
  const answer = useAnswer("/v1/markets/:id", { params: { id } });
  const formatter = useMarketFormatter(answer.data?.params.loanToken, answer.data?.symbol ?? "");
  const tranche = useTrancheTitle()(answer.data?.params.collateralToken);
  const title = answer.data === undefined ? words.title : `${answer.data.symbol} / ${formatter.coin.unit}`;
  return (
    <>
      <PageHead
        title={tranche === undefined ? title : words.against(tranche)}
        lead={tranche && title}
        above={
          <Link href="/markets" style={{ fontSize: 14 }}>
            {words.toMarkets}
          </Link>
        }
      />
      <Answered of={answer} loading={<Loading lineCount={6} />}>
        {(market) => (
          <>
            <Notices market={market} formatter={formatter} />
            <Totals market={market} formatter={formatter} />
            <AccountSection market={market} formatter={formatter} />
            {market.takesBids && <MarketSales market={market} formatter={formatter} />}
            <Size market={market} formatter={formatter} />
            <MarketHistory market={market} />
            <MarketLists market={market} formatter={formatter} />
            <Terms market={market} />
          </>
        )}
      </Answered>
    </>
  );
}

function Notices({ market, formatter }: { market: Market; formatter: MarketFormatter }) {
  const { words } = formatter;
  const isPlain = market.isInDeployment && market.takesBids && !market.isBorrowingPaused && market.priceScaled !== null;
  return (
    <Stack gap="xs" mb={isPlain ? 0 : "md"}>
      {!market.isInDeployment && <Alert color="red">{words.unknownMarket}</Alert>}
      {!market.takesBids && <Alert color="yellow">{words.older}</Alert>}
      {market.isBorrowingPaused && <Alert color="yellow">{words.paused}</Alert>}
      {market.priceScaled === null && <Alert color="yellow">{words.stale}</Alert>}
    </Stack>
  );
}

function Totals({ market, formatter }: { market: Market; formatter: MarketFormatter }) {
  const { words } = formatter;
  const { language } = useLanguage();
  const { price } = marketOf(market);
  return (
    <Stack mb="xl">
      <Figures perRow={4}>
        <Figure label={words.borrowRate} note={words.aYear}>
          {percentText(market.borrowRateBps, language)}
        </Figure>
        <Figure label={words.supplyRate} note={words.afterFee}>
          {percentText(market.supplyRateBps, language)}
        </Figure>
        <Figure
          label={words.price}
          note={price.price === null ? words.noPriceNote : words.priceNote}
          tone={price.price === null ? "warn" : undefined}
        >
          {price.price === null ? words.noPrice : formatter.price(price.price)}
        </Figure>
        <Figure label={words.lltv} note={words.lltvNote}>
          {formatter.ratio(price.lltvWad)}
        </Figure>
      </Figures>
    </Stack>
  );
}

function Size({ market, formatter }: { market: Market; formatter: MarketFormatter }) {
  const { words } = formatter;
  const { language } = useLanguage();
  const { totals } = marketOf(market);
  return (
    <Fold title={words.size} isSection>
      <Figures perRow={4}>
        <Figure label={words.supplied} note={`${words.suppliers}: ${countText(market.supplierCount, language)}`}>
          {formatter.short(totals.totalSupplyAssets)}
        </Figure>
        <Figure label={words.borrowed} note={`${words.borrowers}: ${countText(market.borrowerCount, language)}`}>
          {formatter.short(totals.totalBorrowAssets)}
        </Figure>
        <Figure label={words.liquid}>{formatter.short(liquidAssets(totals))}</Figure>
        <Figure label={words.utilization} note={words.utilizationNote}>
          {percentText(market.utilizationBps, language, 1)}
        </Figure>
      </Figures>
    </Fold>
  );
}

/** The actions and the visitor's position. The form is first, so that a growing forecast does not move it on a phone. */
function AccountSection({ market, formatter }: { market: Market; formatter: MarketFormatter }) {
  const { words } = formatter;
  const { account } = useWallet();
  const [search] = useSearchParams();
  const [chosen, setVerb] = useState<MarketVerb>();
  const input = useAmountInput(formatter.coin.decimalCount);
  const own = useOwn(["market", market.id], (chain) => ownMarket(chain, market));
  const next = firstVerb(search.get("tab"), own);
  const [suggested, suggest] = useState(next);
  // A typed amount must not pass to another action when the position loads or changes.
  if (suggested !== next && input.text === "") suggest(next);
  const verb = chosen ?? suggested;
  const ask = own === undefined ? undefined : askOf(verb, input, market, own);
  const after = ask === undefined || own === undefined ? undefined : outcomeOf(ask, market, own).effect;
  return (
    <Section title={words.position}>
      <Grid gap={32}>
        <Grid.Col span={{ base: 12, md: 5 }}>
          <MarketForms market={market} own={own} input={input} verb={verb} onVerb={setVerb} formatter={formatter} />
        </Grid.Col>
        <Grid.Col span={{ base: 12, md: 7 }}>
          {account === undefined ? (
            <Empty title={words.connect} />
          ) : own === undefined ? (
            <Loading lineCount={5} />
          ) : (
            <Own market={market} own={own} after={after} formatter={formatter} />
          )}
        </Grid.Col>
      </Grid>
    </Section>
  );
}

interface OwnProps {
  market: Market;
  own: OwnMarket;
  after: ReturnType<typeof outcomeOf>["effect"];
  formatter: MarketFormatter;
}

function Own({ market, own, after, formatter }: OwnProps) {
  const { language } = useLanguage();
  const { words } = formatter;
  const { totals, price } = marketOf(market);
  const { position, incomeAssets } = own;
  const isNothing = position.supplyShares + position.borrowShares + position.collateralShares === 0n;
  if (isNothing && after === undefined && own.flaggedAt === 0n) return <Empty title={words.nothingPosted} />;
  return (
    <Stack>
      {own.flaggedAt > 0n && <OwnFlag market={market} own={own} formatter={formatter} />}
      {position.supplyShares > 0n && (
        <dl className="facts">
          <Fact label={words.supplied}>{formatter.cash(suppliedAssets(totals, position.supplyShares))}</Fact>
        </dl>
      )}
      {[position, after?.position ?? position].some((one) => one.collateralShares + one.borrowShares > 0n) && (
        <HealthPanel totals={totals} position={position} price={price} after={after} formatter={formatter} />
      )}
      <HealthAhead
        market={market}
        of={after ?? { totals, position }}
        incomeAssets={incomeAssets}
        formatter={formatter}
      />
      {incomeAssets > 0n && (
        <div className="surface" style={{ padding: "10px 14px" }}>
          <Hint>{words.income}</Hint>
          <Text fw={600} className="figures" mb={6}>
            {formatter.cash(incomeAssets)}
          </Text>
          <Text size="xs" c="dimmed" mb="xs">
            {words.incomeNote}
          </Text>
          <Group gap="xs">
            <ActionButton
              action={planned(repayFromIncome.title, (context) =>
                repayFromIncome.plan(context, { market: placeOf(market) }),
              )}
              size="xs"
              variant="default"
              disabled={position.borrowShares === 0n}
            >
              {repayFromIncome.title[language]}
            </ActionButton>
            <ActionButton
              action={planned(claimIncome.title, (context) => claimIncome.plan(context, { market: placeOf(market) }))}
              size="xs"
              variant="default"
            >
              {claimIncome.title[language]}
            </ActionButton>
          </Group>
        </div>
      )}
    </Stack>
  );
}

/** What the flag of the visitor's position means now. */
function OwnFlag({ market, own: { sale }, formatter }: Omit<OwnProps, "after">) {
  const { language } = useLanguage();
  const { words } = formatter;
  if (sale === "healthy")
    return (
      <Alert color="yellow">
        <Text size="sm" mb="xs">
          {words.recovered}
        </Text>
        <ActionButton
          action={planned(unflagLoan.title, (context) => unflagLoan.plan(context, { market: placeOf(market) }))}
          size="xs"
          variant="default"
        >
          {unflagLoan.title[language]}
        </ActionButton>
      </Alert>
    );
  return (
    <Alert color="red">
      {words.flagged}
      {sale !== undefined && (
        <>
          <Text size="sm" my="xs">
            {words.offered}
          </Text>
          <dl className="facts">
            <Fact label={words.asked}>{formatter.price(sale.askedPrice)}</Fact>
            <Fact label={words.paidPrice}>{formatter.price(sale.paidPrice)}</Fact>
            <Fact label={words.leftSteps}>{sale.leftStepCount}</Fact>
            <Fact label={words.nextStep}>
              <When at={sale.nextStepAt} isLocal />
            </Fact>
          </dl>
        </>
      )}
    </Alert>
  );
}

function Terms({ market }: { market: Market }) {
  const words = useWords(marketsWords);
  const { language } = useLanguage();
  const { params } = market;
  return (
    <Fold title={words.terms} lead={words.termsLead} isSection>
      <dl className="facts">
        <Fact label={words.loan}>
          <AddressText value={params.loanToken} />
        </Fact>
        <Fact label={words.collateral}>
          <AddressText value={params.collateralToken} />
        </Fact>
        <Fact label={words.oracle}>
          <AddressText value={params.oracle} />
        </Fact>
        <Fact label={words.rateModel}>
          <AddressText value={params.irm} />
        </Fact>
        <Fact label={words.fee}>{percentText(market.feeBps, language)}</Fact>
        <Fact label={words.bonus}>{percentText(BigInt(market.fullBonusWad) / 10n ** 14n, language)}</Fact>
        <Fact label={words.opened}>
          <When at={market.createdAt} isDateOnly />
        </Fact>
      </dl>
    </Fold>
  );
}
