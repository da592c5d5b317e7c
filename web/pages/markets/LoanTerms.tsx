import { paymentsOf } from "../../../server/model/buying.ts";
import { defaultPriceOf } from "../../../server/model/lendersLoss.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { useCoins } from "../../api/coins.ts";
import { Caution } from "../../components/Hint.tsx";
import { Loading } from "../../components/States.tsx";
import { bpsOfWad } from "../../format.ts";
import type { Facts } from "../../parts/tranche/explained.ts";
import { WithFacts } from "../../parts/tranche/WithFacts.tsx";
import { useTranche } from "../../parts/tranche/useTranche.ts";
import { Tile } from "../../parts/loans/LoanCard.tsx";
import type { ShownLoan } from "./loanDraft.ts";
import type { MarketFormatter } from "./marketFormatter.tsx";
import type { Rates } from "../../parts/loans/useRates.ts";

interface LoanTermsProps {
  market: Market;
  after: ShownLoan;
  rates: Rates;
  formatter: MarketFormatter;
}

/** What a loan costs, beside what its shares yield and can lose, and what a liquidation would do. */
export function LoanTerms({ market, after, rates, formatter }: LoanTermsProps) {
  const { loan: words, percent } = formatter;
  const facility = useCoins().facilityOf(market.params.collateralToken);
  const bonusBps = bpsOfWad(market.fullBonusWad);
  const rises = market.rateAtTargetBps === null ? words.risesTo : words.risesBeyond;
  return (
    <>
      <div className="pair loan-three">
        <Tile
          label={words.costs}
          note={rates.isAfter ? words.rateBefore(percent(market.borrowRateBps, 2)) : words.rateToday}
          isPending={rates.isPending}
        >
          {percent(rates.borrowedBps, 2)}
        </Tile>
        {facility !== undefined && (
          <WithFacts facility={facility}>
            {(facts) => <Shares facts={facts} market={market} after={after} formatter={formatter} />}
          </WithFacts>
        )}
      </div>
      <Caution lead={words.sold(percent(bonusBps, bonusBps % 100 === 0 ? 0 : 1))}>
        {rates.topBps === undefined ? words.rises : rises(percent(rates.topBps))}
      </Caution>
    </>
  );
}

function Shares({ facts, market, after, formatter }: Omit<LoanTermsProps, "rates"> & { facts: Facts }) {
  const { loan: words, count } = formatter;
  const of = facts.facility.classes[market.classIndex!]!;
  const { yield: earned, loss, outcomes, isLoading, results } = useTranche(facts, of);
  if (isLoading) return <Loading lineCount={3} />;
  const isPlain = of.kind === "Senior" && (results.Base?.lossBps ?? 0) === 0;
  const [next] = isPlain ? paymentsOf(facts, of, outcomes, after.collateralShares) : [];
  const defaultPrice =
    outcomes === undefined || market.priceScaled === null
      ? null
      : defaultPriceOf(facts.facility, of.classIndex, outcomes, BigInt(market.priceScaled));
  const isJudged = defaultPrice !== null && after.owedAssets > 0n && after.liquidationPrice !== null;
  return (
    <>
      <Tile
        label={isPlain ? words.yields : earned.label}
        className={earned.className}
        note={next === undefined ? earned.note : words.nextPayment(count(next.assets))}
      >
        {earned.text}
      </Tile>
      <Tile
        label={loss.label}
        className={loss.className}
        note={!isJudged ? loss.note : defaultPrice < after.liquidationPrice! ? words.liquidates : words.withinRoom}
      >
        {loss.text}
      </Tile>
    </>
  );
}
