import { Button } from "@mantine/core";
import { useId } from "react";
import { Link } from "wouter";
import type { Market } from "../../../server/schemas/markets.ts";
import { useLabels } from "../../action/labels.ts";
import { Onward } from "../../action/Onward.tsx";
import { useApiQuery } from "../../api/api.tsx";
import { Loading } from "../../components/States.tsx";
import { useOwn } from "../../own.ts";
import { ownMarket } from "../../parts/loans/marketNow.ts";
import type { Label } from "../../saved/deferred.ts";
import { LoanDates } from "./LoanDates.tsx";
import { describeLoan } from "./loanDraft.ts";
import type { MarketFormatter } from "./marketFormatter.tsx";
import { useMarketFigures } from "./useMarket.ts";

/** The end of a loan's dialog: when the money comes, and when the loan will be repaid. */
export function LoanEnding({ market, done, formatter }: { market: Market; done: Label; formatter: MarketFormatter }) {
  const say = useLabels();
  // With a key of its own, no position from before the loan is shown.
  const own = useOwn(["new loan", useId()], (chain) => ownMarket(chain, market));
  const newest = useApiQuery("/v1/markets/:id", { params: { id: market.id } }).data ?? market;
  const loan = describeLoan(useMarketFigures(newest).totals, own);
  return (
    <>
      <h2>{say(done)}</h2>
      {own === undefined ? (
        <Loading lineCount={4} />
      ) : (
        <LoanDates market={newest} loan={loan} rateBps={newest.borrowRateBps} formatter={formatter} />
      )}
      <Onward>
        <Button component={Link} href={`/markets/${market.id}`} size="md">
          {formatter.loan.seeLoan}
        </Button>
      </Onward>
    </>
  );
}
