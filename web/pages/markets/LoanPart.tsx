import { Button } from "@mantine/core";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { movesPlan } from "../../../server/actions/lending/loans.ts";
import { MARKET_TITLES } from "../../../server/actions/lending/markets.ts";
import { liquidAssets, PRICE_SCALE } from "../../../server/model/market.ts";
import { min } from "../../../server/protocol/bigints.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { centOf } from "../../../server/wording/shownAmounts.ts";
import type { Action } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useModules } from "../../api/modules.ts";
import { AmountField, useAmountInput } from "../../components/AmountField.tsx";
import { clearing } from "../../components/clearing.ts";
import { Fact } from "../../components/Fact.tsx";
import { Loading } from "../../components/States.tsx";
import { Review } from "../../parts/tranche/Review.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { BehindSection } from "./BehindSection.tsx";
import { CourseSection } from "./CourseSection.tsx";
import { LoanDates } from "./LoanDates.tsx";
import { LoanCard } from "../../parts/loans/LoanCard.tsx";
import { loanDraftOf, type LoanDraft, type Side } from "./loanDraft.ts";
import { LoanEnding } from "./LoanEnding.tsx";
import { LoanTerms } from "./LoanTerms.tsx";
import type { MarketFormatter } from "./marketFormatter.tsx";
import { placeOf, type OwnMarket } from "../../parts/loans/marketNow.ts";
import { useMarketFigures } from "./useMarket.ts";
import { OwnLoan, WaitingIncome } from "./OwnLoan.tsx";
import { useRatesAfter } from "../../parts/loans/useRates.ts";

export interface PartProps {
  market: Market;
  own: OwnMarket | undefined;
  /** The choice of Borrow, Repay and Lend. */
  tabs: ReactNode;
  formatter: MarketFormatter;
}

/** The form of a pledge with its loan, or of a repayment with the shares that it frees, and what follows from them. */
export function LoanPart({ market, own, tabs, formatter, side }: PartProps & { side: Side }) {
  const { loan: words, coin, count, money } = formatter;
  const { totals, state } = useMarketFigures(market);
  const [shares, cash] = [useAmountInput(coin.decimalCount), useAmountInput(coin.decimalCount)];
  const draft = loanDraftOf({ totals, state, decimalCount: coin.decimalCount, own }, side, shares, cash);
  const { before, after, partAssets } = draft;
  const freeAssets = liquidAssets(totals);
  const rates = useRatesAfter(market, "totalBorrowAssets", min(after.owedAssets - before.owedAssets, freeAssets));
  const { isOlder, ...modules } = useModules();
  const isOpen = modules.isOpen("lending");
  const mayPledge = isOpen || (isOlder && before.owedAssets > 0n);
  // Until a wallet's position is read, the page must not say that it owes nothing.
  const isUnread = useWallet().account !== undefined && own === undefined;
  const isBorrowing = side === "borrow";
  const halt = !isOpen
    ? words.closed
    : market.isBorrowingPaused
      ? words.paused
      : state.price === null
        ? words.unpriced
        : freeAssets === 0n
          ? words.drained
          : undefined;
  const hasNoShares = own?.walletShares === 0n && before.collateralShares === 0n;
  const isTyped = [shares, cash].every(({ text, typed }) => text.trim() === "" || typed.kind === "amount");
  const isHalted = isBorrowing && (!mayPledge || (halt !== undefined && cash.units !== undefined));
  const worth = state.price !== null && shares.units ? (shares.units * state.price) / PRICE_SCALE : undefined;
  const pledgeHint = [
    worth !== undefined && words.lendsOn(money(worth)),
    own !== undefined && words.held(count(own.walletShares)),
    before.collateralShares > 0n && words.pledged(count(before.collateralShares)),
  ];
  const borrowHint =
    after.collateralShares === 0n
      ? words.pledgeFirst
      : draft.cash.all === 0n
        ? words.noRoom
        : (freeAssets - draft.cash.all! < centOf(coin.decimalCount) ? words.upToCash : words.upTo)(
            count(draft.cash.all!),
          );
  const fields = isBorrowing ? (
    <>
      <AmountField
        isLarge
        label={words.pledge}
        input={shares}
        unit={words.shares}
        most={hasNoShares ? undefined : draft.shares.most}
        allLabel={words.all}
        hint={formatter.sentences(pledgeHint) || (isUnread ? words.reading : words.tryShares)}
        isDisabled={!mayPledge}
      />
      {!isOlder && (
        <AmountField
          isLarge
          label={words.borrow}
          input={cash}
          unit={coin.unit}
          {...(halt === undefined && !isUnread && draft.cash)}
          allLabel={words.most}
          hint={halt === undefined ? borrowHint : <span className="warn">{halt}</span>}
          isDisabled={halt !== undefined && cash.text === ""}
        />
      )}
    </>
  ) : (
    <>
      <AmountField
        isLarge
        label={words.repay}
        input={cash}
        unit={coin.unit}
        {...(own && draft.cash)}
        allLabel={words.all}
        hint={
          own && (before.owedAssets === 0n ? words.noDebt : words.owed(count(before.owedAssets), count(own.cashAssets)))
        }
      />
      <AmountField
        isLarge
        label={words.takeBack}
        input={shares}
        unit={words.shares}
        {...(own && draft.shares)}
        allLabel={draft.shares.all === before.collateralShares ? words.all : words.most}
        hint={
          own &&
          formatter.sentences([
            words.pledged(count(before.collateralShares)),
            partAssets > 0n && words.alsoRepays(money(partAssets)),
            partAssets === 0n && after.owedAssets > 0n && !market.isOlder && words.samePart,
            after.owedAssets > 0n && market.isOlder && state.price === null && words.repayAllFirst,
          ])
        }
      />
    </>
  );
  const hasTerms = market.isInDeployment && !market.isOlder;
  const isPledgeOnly = shares.units !== undefined && cash.units === undefined;
  return (
    <>
      {own !== undefined && <OwnLoan market={market} own={own} formatter={formatter} />}
      <LoanCard
        fields={
          <>
            {tabs}
            {fields}
          </>
        }
        panel={
          <>
            {isUnread ? (
              <Loading lineCount={6} />
            ) : isBorrowing && hasTerms ? (
              <LoanDates
                market={market}
                loan={cash.units === undefined ? { ...after, heldAssets: 0n } : after}
                rateBps={rates.borrowedBps}
                formatter={formatter}
              />
            ) : (
              <dl className="facts" aria-live="polite">
                <Fact label={words.debtAfter}>{formatter.cash(after.owedAssets)}</Fact>
                <Fact label={words.sharesAfter}>{count(after.collateralShares)}</Fact>
              </dl>
            )}
            {hasTerms && <LoanTerms market={market} after={after} rates={rates} formatter={formatter} />}
          </>
        }
      >
        {isBorrowing && hasNoShares && market.facility !== null ? (
          <Button component={Link} href={`/facilities/${market.facility}?tranche=${market.classIndex}#buy`} size="md">
            {words.buy}
          </Button>
        ) : (
          <Review
            action={clearing(actionOf(market, side, draft, formatter), shares, cash)}
            disabled={own === undefined || !draft.isPossible || !isTyped || isHalted}
          >
            {
              words.reviews[
                isBorrowing ? (isPledgeOnly || isOlder ? "pledge" : "loan") : isPledgeOnly ? "takeBack" : "repay"
              ]
            }
          </Review>
        )}
        <small>{!isBorrowing || isOlder ? words.repayNote : hasNoShares ? words.noShares : words.borrowNote}</small>
        {own !== undefined && <WaitingIncome market={market} own={own} formatter={formatter} />}
      </LoanCard>
      {hasTerms && (
        <div className="loan-behind">
          <CourseSection market={market} after={after} formatter={formatter} rateBps={rates.borrowedBps} />
          <BehindSection market={market} formatter={formatter} title={words.behind} />
        </div>
      )}
    </>
  );
}

function actionOf(market: Market, side: Side, { moves }: LoanDraft, formatter: MarketFormatter): Action {
  const action = planned(MARKET_TITLES[side], (context, mined) => movesPlan(context, placeOf(market), moves, mined));
  if (!moves.some(({ verb }) => verb === "borrow")) return action;
  return {
    ...action,
    async plan(chain, mined) {
      const plan = await action.plan(chain, mined);
      const { done } = plan;
      if (typeof done !== "object") return plan;
      return { ...plan, ending: () => <LoanEnding market={market} formatter={formatter} done={done} /> };
    },
  };
}
