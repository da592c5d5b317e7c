import { Alert, Anchor, SegmentedControl } from "@mantine/core";
import { useEffect, useRef } from "react";
import { Link, useSearchParams } from "wouter";
import type { Market } from "../../../server/schemas/markets.ts";
import { useCoins } from "../../api/coins.ts";
import { Figure, Figures } from "../../components/Figure.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { useOwn } from "../../own.ts";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import { LendPart } from "./LendPart.tsx";
import { LoanPart } from "./LoanPart.tsx";
import { MarketFolds } from "./MarketFolds.tsx";
import { useMarketFormatter } from "./marketFormatter.tsx";
import { ownMarket } from "../../parts/loans/marketNow.ts";
import "./markets.css";
import { findDepositAlarm } from "../../parts/loans/trouble.ts";
import { useDefaults } from "../../parts/loans/useDefaults.ts";

const TABS = ["borrow", "repay", "lend"] as const;

/** A lending market with the visitor's form. A stranger's market has only the forms that lead out of it. */
export function MarketView({ market }: { market: Market }) {
  const formatter = useMarketFormatter(market.params.loanToken, market.symbol);
  const { words, states, coin } = formatter;
  const { isInDeployment, isOlder, isWindingUp, sharePriceScaled, worthAssets } = market;
  const facility = useCoins().facilityOf(market.params.collateralToken);
  const defaults = useDefaults(facility === undefined ? [] : [facility]);
  const alarm = facility && findDepositAlarm(facility, defaults);
  const tranche = useTrancheTitle()(market.params.collateralToken) ?? market.symbol;
  const own = useOwn(["market", market.id], (chain) => ownMarket(chain, market));
  const [search, setSearch] = useSearchParams();
  const isOpen = isInDeployment && !isOlder && !isWindingUp;
  // On an older deployment, the form of a loan only adds shares to a debt.
  const mayPledge = isOpen || (isInDeployment && isOlder && own !== undefined && own.position.borrowShares > 0n);
  const offered = TABS.slice(mayPledge ? 0 : 1);
  const tabNames = isOpen
    ? words.tabNames
    : {
        ...words.tabNames,
        borrow: words.pledgeMore,
        lend: isWindingUp ? states.collect : formatter.lend.directions.withdraw,
      };
  const collects = isWindingUp && !own?.position.collateralShares;
  const tab = offered.find((name) => name === search.get("tab")) ?? (isOpen ? "borrow" : collects ? "lend" : "repay");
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
          title={isOpen ? words.titles[side] : isWindingUp ? words.windUpTitle : words.exitTitle}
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
              <Figure label={words.price} note={words.priceNote} tone={sharePriceScaled === null ? "warn" : undefined}>
                {sharePriceScaled === null ? words.noPrice : formatter.price(BigInt(sharePriceScaled))}
              </Figure>
              <Figure
                label={isWindingUp ? words.toCollect : words.cash}
                note={
                  worthAssets === null || isWindingUp
                    ? undefined
                    : words.ofDeposits(formatter.brief(BigInt(worthAssets)))
                }
              >
                {formatter.short(BigInt(market.cashAssets))}
              </Figure>
            </Figures>
          }
        />
      ) : (
        <PageHead title={words.strangeTitle} lead={`${market.symbol} / ${coin.unit}`} />
      )}
      {isWindingUp && (
        <Alert color="yellow" mb="md" title={states.windUp}>
          {states.windUpMeans}
        </Alert>
      )}
      {facility !== undefined && alarm !== undefined && (
        <Alert color={alarm === "unchecked" ? "yellow" : "red"} mb="md" title={states.alarms[alarm]}>
          {alarm === "unchecked" ? states.unchecked : !isWindingUp && !isOlder && states.atRisk}{" "}
          <Anchor component={Link} href={`/facilities/${facility.address}`} inherit underline="always">
            {words.toFacility}
          </Anchor>
        </Alert>
      )}
      {[
        !isInDeployment && words.unknownMarket,
        isOlder && states.older,
        isOpen && market.isBorrowingPaused && words.paused,
        market.blocklistedAccount === undefined
          ? isOpen && market.priceScaled === null && words.stale
          : words.blocklisted(market.blocklistedAccount),
      ].map(
        (text) =>
          text && (
            <Alert key={text} color={text === words.unknownMarket ? "red" : "yellow"} mb="md">
              {text}
            </Alert>
          ),
      )}
      {tab === "lend" ? (
        <LendPart {...part} isAlarmed={alarm !== undefined && alarm !== "unchecked"} />
      ) : (
        <LoanPart key={tab} side={tab} {...part} />
      )}
      <MarketFolds market={market} formatter={formatter} />
    </>
  );
}
