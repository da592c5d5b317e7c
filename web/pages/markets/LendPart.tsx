import { SegmentedControl } from "@mantine/core";
import { useState } from "react";
import { useSearchParams } from "wouter";
import { planDeposit, planWithdrawal } from "../../../server/actions/lending/deposits.ts";
import { MARKET_TITLES } from "../../../server/actions/lending/markets.ts";
import { effectOf, findDepositCash, mostOf, NO_POSITION, suppliedAssets } from "../../../server/model/market.ts";
import { projectDeposit, type LossScenario, type Outlook } from "../../../server/model/marketOutlook.ts";
import { planned } from "../../action/planned.tsx";
import { AmountField, useAmountInput } from "../../components/AmountField.tsx";
import { Caution } from "../../components/Hint.tsx";
import { clearing } from "../../components/clearing.ts";
import { IfOpen } from "../../components/IfOpen.tsx";
import { Empty, Loading } from "../../components/States.tsx";
import { useModules } from "../../api/modules.ts";
import { Review } from "../../parts/tranche/Review.tsx";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import { BehindSection } from "./BehindSection.tsx";
import { LoanCard, Tile } from "../../parts/loans/LoanCard.tsx";
import type { PartProps } from "./LoanPart.tsx";
import type { MarketFormatter } from "./marketFormatter.tsx";
import { placeOf } from "../../parts/loans/marketNow.ts";
import { useRatesAfter } from "../../parts/loans/useRates.ts";
import { OwnDeposit } from "./OwnDeposit.tsx";
import { ReturnsSection } from "./ReturnsSection.tsx";
import { useMarketFigures, useOutlook } from "./useMarket.ts";

/** The form of a deposit or a withdrawal, or in a wind-up the button that collects. The rate appears only with its losses. */
export function LendPart({ market, own, tabs, formatter, isAlarmed }: PartProps & { isAlarmed: boolean }) {
  const { lend: words, loan, states, coin, count, percent } = formatter;
  const { isWindingUp } = market;
  const { totals, state } = useMarketFigures(market);
  const position = own?.position ?? NO_POSITION;
  const input = useAmountInput(coin.decimalCount);
  const tranche = useTrancheTitle()(market.params.collateralToken) ?? market.symbol;
  const hasTerms = market.isInDeployment && !market.isOlder;
  const isOpen = useModules().isOpen("lending") && hasTerms;
  const isSound = !isAlarmed && !market.isBorrowingPaused && market.supplyRateBps !== null;
  const takesDeposits = isOpen && isSound && mostOf("supply", totals, position, state) === null;
  const [search] = useSearchParams();
  const [chosen, choose] = useState<"supply" | "withdraw">(search.has("withdraw") ? "withdraw" : "supply");
  const verb = takesDeposits ? chosen : "withdraw";
  const isIn = verb === "supply";
  const cashAssets = findDepositCash(totals, position, state);
  const most = own && (isIn ? own.cashAssets : cashAssets);
  const isAll = isWindingUp || (input.isMost && cashAssets === suppliedAssets(totals, position.supplyShares));
  const assets = input.units ?? 0n;
  const rates = useRatesAfter(market, "totalSupplyAssets", isIn ? assets : 0n);
  // A deposit thins out the interest and the loss alike, so both figures count it, or neither does.
  const after = rates.isAfter ? effectOf("supply", { assets }, totals, position, state) : { totals, position };
  const whose = after.position.supplyShares > 0n ? "own" : "all";
  const all = useOutlook(market)?.outlook;
  const outlook = all && whose === "own" ? projectDeposit(all, after.totals, after.position, state) : all;
  const action = planned(MARKET_TITLES[isWindingUp ? "collect" : verb], (context) =>
    isIn
      ? planDeposit(context, placeOf(market), assets)
      : planWithdrawal(context, placeOf(market), isAll ? "all" : assets),
  );
  const form = (
    <>
      <IfOpen module="lending" />
      {takesDeposits && (position.supplyShares > 0n || !isIn) && (
        <SegmentedControl
          size="xs"
          aria-label={words.direction}
          value={verb}
          onChange={(value) => {
            input.set("");
            choose(value);
          }}
          data={(["supply", "withdraw"] as const).map((value) => ({ value, label: words.directions[value] }))}
        />
      )}
      <AmountField
        isLarge
        label={words.fields[verb]}
        input={input}
        unit={coin.unit}
        most={most}
        allLabel={loan.most}
        hint={own && (isIn ? words.balance(count(own.cashAssets)) : words.canTake(count(cashAssets)))}
      />
      {isOpen && !takesDeposits && <small className="warn">{words.noNewDeposits}</small>}
    </>
  );
  const panel = (
    <>
      {!isWindingUp && <h2>{words.title(tranche)}</h2>}
      {outlook === undefined ? (
        <Loading lineCount={4} />
      ) : (
        <div className={isWindingUp ? "pair" : "pair loan-three"} data-large>
          {!isWindingUp && (
            <Tile
              label={words.earns}
              className={rates.lentBps === null ? "figure" : "figure yield"}
              note={rates.lentBps === null ? words.noRate : words.ifRepaid}
              isPending={rates.isPending}
            >
              {rates.lentBps === null ? loan.unknown : percent(rates.lentBps, 2)}
            </Tile>
          )}
          <Loss scenario="Default" outlook={outlook} formatter={formatter} />
          <Loss scenario="Downturn" outlook={outlook} formatter={formatter} />
        </div>
      )}
      <Caution lead={isWindingUp ? words.canTakeAll : words.isTerm}>
        {!isWindingUp && formatter.sentences([words.shared, words.canTakeAll])}
      </Caution>
    </>
  );
  // A deposit that could leave today is shown the term of all loans, because others can take the cash first.
  const isTied = isWindingUp || Boolean(outlook?.dates.length);
  const hasNoDeposit = own !== undefined && position.supplyShares === 0n;
  return (
    <>
      {own !== undefined && <OwnDeposit market={market} own={own} formatter={formatter} />}
      <LoanCard
        fields={
          <>
            {tabs}
            {!isWindingUp ? form : hasNoDeposit && <p className="dim">{words.noDeposit}</p>}
          </>
        }
        panel={hasTerms ? panel : <Empty title={formatter.words.onlyExits} />}
      >
        <Review
          action={clearing(action, input)}
          disabled={isWindingUp ? cashAssets === 0n : assets === 0n || assets > (most ?? 0n)}
        >
          {isWindingUp ? states.collect : words.reviews[verb]}
        </Review>
        {!isWindingUp && <small>{words.onlyCash(formatter.money(BigInt(market.cashAssets)))}</small>}
      </LoanCard>
      {hasTerms && (
        <div className="loan-behind">
          <ReturnsSection outlook={isTied ? outlook : all} whose={isTied ? whose : "all"} formatter={formatter} />
          <BehindSection market={market} formatter={formatter} title={words.behind} />
        </div>
      )}
    </>
  );
}

interface LossProps {
  scenario: LossScenario;
  outlook: Outlook | null;
  formatter: MarketFormatter;
}

function Loss({ scenario, outlook, formatter: { lend: words, loss } }: LossProps) {
  const { lostBps = null, atLimitBps = null } = outlook?.losses[scenario] ?? {};
  return (
    <Tile
      label={scenario === "Default" ? words.inDefault : words.inDownturn}
      className={lostBps === 0 ? "figure" : "figure loss"}
      note={
        lostBps === null
          ? words.mayLoseAll
          : atLimitBps === null
            ? words.todaysLoans
            : words.withLoans(loss(atLimitBps))
      }
    >
      {loss(lostBps)}
    </Tile>
  );
}
