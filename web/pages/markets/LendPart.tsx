import { SegmentedControl } from "@mantine/core";
import { useState } from "react";
import { useSearchParams } from "wouter";
import { MARKET_TITLES, marketPlan } from "../../../server/actions/lending/markets.ts";
import { lostBpsOf, type LendersLoss } from "../../../server/model/lendersLoss.ts";
import { liquidAssets, suppliedAssets } from "../../../server/model/market.ts";
import { min } from "../../../server/protocol/bigints.ts";
import { planned } from "../../action/planned.tsx";
import { AmountField, useAmountInput } from "../../components/AmountField.tsx";
import { Caution } from "../../components/Hint.tsx";
import { clearing } from "../../components/clearing.ts";
import { Fact } from "../../components/Fact.tsx";
import { IfOpen } from "../../components/IfOpen.tsx";
import { Section } from "../../components/Section.tsx";
import { Empty, Loading } from "../../components/States.tsx";
import { bpsOfWad } from "../../format.ts";
import { useModules } from "../../api/modules.ts";
import { Review } from "../../parts/tranche/Review.tsx";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import { BehindSection } from "./BehindSection.tsx";
import { LoanCard, Tile } from "../../parts/loans/LoanCard.tsx";
import type { PartProps } from "./LoanPart.tsx";
import { marketOf, placeOf } from "../../parts/loans/marketNow.ts";
import { useLendersLoss, useRatesAfter } from "../../parts/loans/useRates.ts";

/** The form of a deposit or a withdrawal. The rate appears only together with its losses. */
export function LendPart({ market, own, tabs, formatter }: PartProps) {
  const { lend: words, loan, coin, count, percent } = formatter;
  const { totals } = marketOf(market);
  const input = useAmountInput(coin.decimalCount);
  const tranche = useTrancheTitle()(market.params.collateralToken) ?? market.symbol;
  const { isOpen, isOlder } = useModules();
  const takesDeposits = isOpen("lending") && market.isInDeployment;
  const lentAssets = suppliedAssets(totals, own?.position.supplyShares ?? 0n);
  const [search] = useSearchParams();
  const [chosen, choose] = useState<"supply" | "withdraw">(search.has("withdraw") ? "withdraw" : "supply");
  const verb = takesDeposits ? chosen : "withdraw";
  const isIn = verb === "supply";
  const freeAssets = liquidAssets(totals);
  const most = own && (isIn ? own.cashAssets : min(lentAssets, freeAssets));
  const isAll = !isIn && input.isMost && lentAssets <= freeAssets;
  const addedAssets = isIn ? (input.units ?? 0n) : 0n;
  const rates = useRatesAfter(market, "totalSupplyAssets", addedAssets);
  const loss = useLendersLoss(market);
  // A deposit thins out the interest and the loss alike, so both figures count it, or neither does.
  const allAssets = totals.totalSupplyAssets + (rates.isAfter ? addedAssets : 0n);
  const lostBps = loss ? lostBpsOf(loss.lostAssets, allAssets) : null;
  const action = planned(MARKET_TITLES[verb], (context) =>
    marketPlan(context, placeOf(market), verb, isAll ? "all" : (input.units ?? 0n)),
  );
  const fields = (
    <>
      {tabs}
      <IfOpen module="lending" />
      {takesDeposits && (lentAssets > 0n || !isIn) && (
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
        hint={
          own &&
          formatter.sentences([
            isIn && words.balance(count(own.cashAssets)),
            (lentAssets > 0n || !isIn) && words.lent(count(lentAssets)),
          ])
        }
      />
    </>
  );
  const panel =
    isOlder || !market.isInDeployment ? (
      <Empty title={formatter.words.onlyExits} />
    ) : (
      <>
        <h2>{words.title(tranche)}</h2>
        {loss === undefined ? (
          <Loading lineCount={4} />
        ) : (
          <div className="pair loan-three" data-large>
            <Tile label={words.earns} className="figure yield" note={words.ifRepaid} isPending={rates.isPending}>
              {percent(rates.lentBps, 2)}
            </Tile>
            <Tile
              label={words.inDefault}
              className={lostBps === 0 ? "figure" : "figure loss"}
              note={loss === null ? words.mayLoseAll : words.withLoans(formatter.loss(loss.atLimitBps))}
            >
              {formatter.loss(lostBps)}
            </Tile>
            <Tile label={words.atWorst} className="figure loss" note={words.ofLent}>
              <span className="unit">{words.upTo}</span>
              {formatter.loss(10_000)}
            </Tile>
          </div>
        )}
        <Caution lead={words.onlyWhatYouCanLose}>{words.shared}</Caution>
      </>
    );
  return (
    <>
      <LoanCard fields={fields} panel={panel}>
        <Review action={clearing(action, input)} disabled={input.units === undefined || input.units > (most ?? 0n)}>
          {words.reviews[verb]}
        </Review>
        <small>{words.onlyCash(formatter.money(freeAssets))}</small>
      </LoanCard>
      {market.isInDeployment && (
        <div className="loan-behind">
          <Section title={words.working} lead={words.workingLead} footer={<small>{words.assumes}</small>}>
            {loss === undefined ? (
              <Loading />
            ) : (
              <Working market={market} loss={loss} allAssets={allAssets} formatter={formatter} />
            )}
          </Section>
          <BehindSection market={market} formatter={formatter} title={words.behind} />
        </div>
      )}
    </>
  );
}

type WorkingProps = Pick<PartProps, "market" | "formatter"> & { loss: LendersLoss | null; allAssets: bigint };

/** The steps from a share's value to the lenders' loss, so that a lender can check them. */
function Working({ market, loss, allAssets, formatter }: WorkingProps) {
  const { lend: words, cash, price, percent } = formatter;
  const now = marketOf(market);
  if (loss === null) return <Empty title={words.notKnown}>{words.notKnownHint}</Empty>;
  return (
    <dl className="facts loan-working">
      <Fact label={words.valueToday}>{price(now.price.price)}</Fact>
      <Fact label={words.valueAfter}>{price(loss.defaultPrice)}</Fact>
      <Fact label={words.soldFor(percent(bpsOfWad(market.fullBonusWad)))}>{price(loss.soldPrice)}</Fact>
      <Fact label={words.loans(loss.loanCount, formatter.count(BigInt(market.totalCollateralShares)))}>
        {cash(now.totals.totalBorrowAssets)}
      </Fact>
      <Fact label={words.highest}>{price(loss.debtPrice)}</Fact>
      <Fact label={words.unpaid}>{cash(loss.lostAssets)}</Fact>
      <Fact label={allAssets > now.totals.totalSupplyAssets ? words.depositsWithYours : words.deposits}>
        {cash(allAssets)}
      </Fact>
      <Fact label={words.eachLoses}>{formatter.loss(lostBpsOf(loss.lostAssets, allAssets))}</Fact>
    </dl>
  );
}
