import { Alert, SegmentedControl } from "@mantine/core";
import { useEffect, useRef } from "react";
import { useSearchParams } from "wouter";
import { liquidAssets } from "../../../server/model/market.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { useIsOlderSystem } from "../../api/olderSystem.ts";
import { Figure, Figures } from "../../components/Figure.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { useOwn } from "../../own.ts";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import { LendPart } from "./LendPart.tsx";
import { LoanPart } from "./LoanPart.tsx";
import { MarketFolds } from "./MarketFolds.tsx";
import { useMarketFormatter } from "./marketFormatter.tsx";
import { marketOf, ownMarket } from "../../parts/loans/marketNow.ts";
import "./markets.css";
import { MarketSales } from "./MarketSales.tsx";
import { OwnFlag } from "./OwnLoan.tsx";

const TABS = ["borrow", "repay", "lend"] as const;

/** A lending market with the visitor's form. A stranger's market has only the forms that lead out of it. */
export function MarketView({ market }: { market: Market }) {
  const formatter = useMarketFormatter(market.params.loanToken, market.symbol);
  const { words, coin } = formatter;
  const { isInDeployment } = market;
  const { totals, price } = marketOf(market);
  const tranche = useTrancheTitle()(market.params.collateralToken) ?? market.symbol;
  const own = useOwn(["market", market.id], (chain) => ownMarket(chain, market));
  const [search, setSearch] = useSearchParams();
  const isOlderSystem = useIsOlderSystem();
  const isOpen = isInDeployment && !isOlderSystem;
  // On an older deployment, the form of a loan only adds shares to a debt.
  const mayPledge = isOpen || (isInDeployment && own !== undefined && own.position.borrowShares > 0n);
  const offered = TABS.slice(mayPledge ? 0 : 1);
  const tabNames = isOpen
    ? words.tabNames
    : { ...words.tabNames, borrow: words.pledgeMore, lend: formatter.lend.directions.withdraw };
  const tab = offered.find((name) => name === search.get("tab")) ?? (isOpen ? "borrow" : "repay");
  // Each tab has its own form, so that no typed amount passes to another action. The focus follows to the new switch.
  const switchRef = useRef<HTMLDivElement>(null);
  const isChosenRef = useRef(false);
  useEffect(() => {
    if (isChosenRef.current) switchRef.current?.querySelector<HTMLElement>(`[value=${tab}]`)?.focus();
  }, [tab]);
  const tabs = (
    <SegmentedControl
      ref={switchRef}
      aria-label={words.tabs}
      value={tab}
      onChange={(name) => {
        isChosenRef.current = true;
        setSearch({ tab: name }, { replace: true });
      }}
      data={offered.map((value) => ({ value, label: tabNames[value] }))}
    />
  );
  const side = tab === "lend" ? "lend" : "borrow";
  const part = { market, own, tabs, formatter };
  return (
    <>
      {isInDeployment ? (
        <PageHead
          title={isOpen ? words.titles[side] : words.exitTitle}
          lead={
            !isOpen ? (
              tranche
            ) : (
              <span className="dim">
                {words.leadStarts[side]}
                <b>{tranche}</b>
                {(side === "lend" ? words.lendLead : words.borrowLead)(coin.unit)}
              </span>
            )
          }
          figures={
            <Figures>
              <Figure label={words.price} note={words.priceNote} tone={price.price === null ? "warn" : undefined}>
                {price.price === null ? words.noPrice : formatter.price(price.price)}
              </Figure>
              <Figure label={words.liquid} note={words.ofDeposits(formatter.brief(totals.totalSupplyAssets))}>
                {formatter.short(liquidAssets(totals))}
              </Figure>
            </Figures>
          }
        />
      ) : (
        <PageHead title={words.strangeTitle} lead={`${market.symbol} / ${coin.unit}`} />
      )}
      {[
        !isInDeployment && words.unknownMarket,
        !market.takesBids && words.older,
        market.isBorrowingPaused && words.paused,
        isInDeployment &&
          price.price === null &&
          (market.blocklistedAccount === undefined ? words.stale : words.blocklisted(market.blocklistedAccount)),
      ].map(
        (text) =>
          text && (
            <Alert key={text} color={text === words.unknownMarket ? "red" : "yellow"} mb="md">
              {text}
            </Alert>
          ),
      )}
      {own !== undefined && own.flaggedAt > 0n && <OwnFlag market={market} own={own} formatter={formatter} />}
      {tab === "lend" ? <LendPart {...part} /> : <LoanPart key={tab} side={tab} {...part} />}
      {market.takesBids && isInDeployment && <MarketSales market={market} formatter={formatter} />}
      <MarketFolds market={market} formatter={formatter} />
    </>
  );
}
