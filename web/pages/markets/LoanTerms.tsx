import { paymentsOf } from "../../../server/model/buying.ts";
import type { Loan } from "../../../server/model/loanCourse.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { useCoins } from "../../api/coins.ts";
import { Caution } from "../../components/Hint.tsx";
import { Loading } from "../../components/States.tsx";
import type { Facts } from "../../parts/tranche/explained.ts";
import { WithFacts } from "../../parts/tranche/WithFacts.tsx";
import { useTranche } from "../../parts/tranche/useTranche.ts";
import { Tile } from "../../parts/loans/LoanCard.tsx";
import type { MarketFormatter } from "./marketFormatter.tsx";
import type { Rates } from "../../parts/loans/useRates.ts";

interface LoanTermsProps {
  market: Market;
  after: Loan;
  rates: Rates;
  formatter: MarketFormatter;
}

/** What a loan costs, beside what its shares yield and can lose, and how they come back. */
export function LoanTerms({ market, after, rates, formatter }: LoanTermsProps) {
  const { loan: words, percent } = formatter;
  const facility = useCoins().facilityOf(market.params.collateralToken);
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
      <Caution lead={words.neverSold}>
        {formatter.sentences([
          words.getBack,
          rates.topBps === undefined ? words.rises : words.risesTo(percent(rates.topBps)),
        ])}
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
  return (
    <>
      <Tile
        label={isPlain ? words.yields : earned.label}
        className={earned.className}
        note={next === undefined ? earned.note : words.nextPayment(count(next.assets))}
      >
        {earned.text}
      </Tile>
      <Tile label={loss.label} className={loss.className} note={loss.note}>
        {loss.text}
      </Tile>
    </>
  );
}
