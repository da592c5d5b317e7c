import { useState } from "react";
import type { BasisMethod, Currency, Wealth } from "../../../server/schemas/money.ts";
import { useApiQuery, useWholeList } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { AddressText } from "../../components/AddressText.tsx";
import { Amount } from "../../components/Amount.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Fold } from "../../components/Fold.tsx";
import { InMoney } from "../../components/Money.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Answered, Empty, Loading } from "../../components/States.tsx";
import { dateText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useOwn } from "../../own.ts";
import { useWallet } from "../../wallet/wallet.tsx";
import { toMoneyUnit } from "./amounts.tsx";
import { Answers } from "./Answers.tsx";
import { Attention } from "./Attention.tsx";
import { ComingSection } from "./ComingSection.tsx";
import { selectToken } from "./figures.ts";
import { listTranches, type Books } from "./holdings.ts";
import { OpenOrders } from "./OpenOrders.tsx";
import { portfolioWords } from "./portfolioWords.ts";
import { NoPositions, PositionsTable } from "./PositionsTable.tsx";
import { TaxSection } from "./TaxSection.tsx";
import { useComing } from "./useComing.ts";
import "./portfolio.css";

/** What needs the connected account's attention, what it owns, what it has earned, and what comes next. */
export default function PortfolioPage() {
  const words = useWords(portfolioWords);
  const { account } = useWallet();
  return account === undefined ? (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <Empty title={words.noWallet}>{words.noWalletHint}</Empty>
    </>
  ) : (
    <Own account={account} />
  );
}

/** The facilities and markets that describe the holdings; undefined until all have been read or have failed. */
function useLists(address: string): Omit<Books, "portfolio"> | undefined {
  const facilities = useWholeList("/v1/facilities", "after", { query: { limit: 200 } });
  const markets = useWholeList("/v1/markets", "after", { query: { limit: 200 } });
  const positions = useWholeList("/v1/accounts/:address/positions", "after", { params: { address } });
  // A list that failed is loading again with each block, and the page must not go blank each time.
  const [wereRead, setRead] = useState(false);
  const areRead = [facilities, markets, positions].every(
    (list) => list.problem !== undefined || !(list.isLoading || list.hasMore),
  );
  if (areRead && !wereRead) setRead(true);
  return wereRead
    ? { facilities: facilities.data ?? [], markets: markets.data ?? [], marketPositions: positions.data ?? [] }
    : undefined;
}

function Own({ account }: { account: string }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const { currencies = [] } = useCoins();
  const lists = useLists(account);
  const [method, setMethod] = useState<BasisMethod>("fifo");
  const params = { address: account };
  // The usual answer stands in while that of another method loads, so that the page keeps its place.
  const usual = useApiQuery("/v1/accounts/:address/portfolio", { params });
  const chosen = useApiQuery(
    "/v1/accounts/:address/portfolio",
    method === "fifo" ? { params } : { params, query: { method } },
  );
  const answer = chosen.isLoading ? usual : chosen;
  const { asOfAt, wealth = [] } = answer.data ?? {};
  const cash = currencies
    .filter((one) => wealth.every(({ asset }) => asset !== one.asset))
    .map((one) => <Cash key={one.asset} of={one} />);
  const papers = (
    <span>
      {words.papers} <span className="dim wide-only">{words.papersHint}</span>
    </span>
  );
  return (
    <div className="portfolio">
      <PageHead
        title={words.title}
        lead={
          <>
            <AddressText value={account} />
            {asOfAt !== undefined && ` · ${dateText(asOfAt, language)}`}
            {wealth.length === 1 && ` · ${words.amountsIn(wealth[0]!.assetSymbol)}`}
          </>
        }
      />
      <Answered of={answer}>
        {(portfolio) => {
          if (wealth.length === 0)
            return (
              <>
                {cash}
                <OpenOrders account={account} />
                <div className="card">
                  <NoPositions />
                </div>
              </>
            );
          if (lists === undefined) return <Loading />;
          const books = { ...lists, portfolio };
          return (
            <>
              <Attention books={books} />
              {wealth.map((one) => (
                <InToken key={one.asset} all={books} of={one} />
              ))}
              {cash}
              <OpenOrders account={account} />
              <Fold title={papers} isSection>
                <TaxSection portfolio={portfolio} method={method} onMethod={setMethod} />
              </Fold>
            </>
          );
        }}
      </Answered>
    </div>
  );
}

/** The answers, the table and the coming payments of one token. */
function InToken({ all, of }: { all: Books; of: Wealth }) {
  const words = useWords(portfolioWords);
  const books = { ...all, portfolio: selectToken(all.portfolio, of.asset) };
  const coming = useComing(books);
  const readyCount = listTranches(all).filter(({ readyAssets }) => readyAssets > 0n).length;
  return (
    <InMoney of={toMoneyUnit(of)}>
      <div data-testid={`in-${of.assetSymbol}`}>
        {all.portfolio.wealth.length > 1 && <h2 className="token">{words.amountsIn(of.assetSymbol)}</h2>}
        <Answers books={books} of={of} coming={coming} />
        <PositionsTable books={books} of={of} claimsApart={readyCount > 1} />
        <ComingSection books={books} coming={coming} />
      </div>
    </InMoney>
  );
}

/** The cash in a token in which nothing is invested. */
function Cash({ of }: { of: Currency }) {
  const words = useWords(portfolioWords);
  const assets = useOwn(["cash", of.asset], (chain) => chain.contracts.classToken(of.asset).balanceOf(chain.account));
  if (assets === undefined || assets === 0n) return null;
  return (
    <div className="section">
      <Figures>
        <Figure label={words.walletCash}>
          <Amount assets={assets} {...toMoneyUnit(of)} />
        </Figure>
      </Figures>
    </div>
  );
}
