import { Button } from "@mantine/core";
import { useId } from "react";
import { Link } from "wouter";
import { ownSharesOf } from "../../../../server/actions/lending/marketNow.ts";
import type { Traded } from "../../../../server/actions/trading/traded.ts";
import { priceWad } from "../../../../server/model/book.ts";
import { paymentsOf, returnsOf } from "../../../../server/model/buying.ts";
import { sum } from "../../../../server/protocol/bigints.ts";
import type { EquityOutcomes } from "../../../../server/schemas/outcomes.ts";
import { Moment } from "../../../action/Moment.tsx";
import { Onward } from "../../../action/Onward.tsx";
import { Amount } from "../../../components/Amount.tsx";
import { priceText } from "../../../format.ts";
import { useOwn } from "../../../own.ts";
import { fullName, headlinesOf } from "../../../parts/tranche/trancheTexts.ts";
import type { TrancheProps } from "../../../parts/tranche/useTranche.ts";
import { anchorOn, textsOf } from "./figureTexts.ts";
import { YieldAndLoss } from "./YieldAndLoss.tsx";

export interface Trade extends TrancheProps {
  side: "buy" | "sell" | "subscribe";
  outcomes?: EquityOutcomes | undefined;
}

/** What a finished trade gave and cost, and what the new shares are to be paid. */
export function Ending({ facts, of, side, outcomes, traded }: Trade & { traded: Traded }) {
  const { words, coin, count, money, date } = textsOf(facts);
  // With a key of its own, no balance from before the trade is shown.
  const held = useOwn(["held", useId()], (chain) => ownSharesOf(chain, of.token));
  const { shares, priceAssets, accruedAssets, feeAssets } = traded;
  if (shares === 0n) return <p className="warn">{words.noTrade}</p>;
  const [isSale, isSenior, paidAssets] = [side === "sell", of.kind === "Senior", priceAssets + accruedAssets];
  const returns = returnsOf(facts, of, outcomes, priceWad({ assets: paidAssets, shares }));
  const payments = isSale ? [] : paymentsOf(facts, of, outcomes, shares);
  const figures = { ...headlinesOf(facts, of, returns), ...returns, shares, paidAssets, payments };
  const price = priceText(priceWad({ assets: priceAssets, shares }), facts.language);
  const [first, last] = [payments[0], payments.at(-1)];
  const title = { buy: words.bought, sell: words.received, subscribe: words.hasSubscribed }[side];
  return (
    <>
      <div>
        <h2>{title(money(paidAssets - (isSale ? feeAssets : 0n)))}</h2>
        <p className="dim">
          <b>{fullName(facts, of)}</b>
          {held !== undefined && words.nowHeld(count(held))}
        </p>
      </div>
      <ol className="timeline">
        <Moment
          when={words.today}
          what={
            (isSale ? words.soldAt : words.boughtAt)(price) +
            (accruedAssets > 0n ? words.plusAccrued(money(accruedAssets)) : "")
          }
        >
          {count(shares)}
          <span className="unit">{words.shares}</span>
        </Moment>
        {side === "subscribe" && <Moment when={date(facts.facility.raiseUntilAt)} what={words.raiseEnds} />}
        {first && (
          <Moment
            when={date(first.dueAt)}
            what={!isSenior ? words.firstHoped : side === "buy" ? words.firstDue : words.firstAfterRaise}
          >
            <Amount assets={first.assets} {...coin} />
          </Moment>
        )}
        {isSenior && last && last !== first && (
          <Moment when={words.by(date(last.dueAt))} what={words.allDue(payments.length)}>
            <Amount assets={sum(payments.map(({ assets }) => assets))} {...coin} />
          </Moment>
        )}
      </ol>
      {!isSale && <YieldAndLoss facts={facts} of={of} figures={figures} />}
      <Onward>
        <Button component={Link} href="/portfolio" size="md" flex="auto">
          {words.toPortfolio}
        </Button>
        {side === "buy" && facts.facility.lotIds.length > 0 && (
          <Button component="a" href={anchorOn(facts.facility.address, "gpus")} size="md" flex="auto" variant="default">
            {words.toGpus}
          </Button>
        )}
      </Onward>
    </>
  );
}
