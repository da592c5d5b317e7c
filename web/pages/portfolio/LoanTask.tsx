import type { CSSProperties } from "react";
import { calmLimitWad, MARKET_TITLES, roomBpsOf } from "../../../server/actions/lending/markets.ts";
import { repayAllPlan } from "../../../server/actions/shares/claimAll.ts";
import { PRICE_SCALE } from "../../../server/model/market.ts";
import { loanCourseOf } from "../../../server/model/quote.ts";
import { minus } from "../../../server/protocol/bigints.ts";
import { ltvBpsOf } from "../../../server/protocol/cover.ts";
import { percentDownText, percentExactText, percentUpText } from "../../../server/wording/ratios.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { stressed } from "../../components/Vital.tsx";
import { bpsOfWad, dateText, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useClassPlans } from "../../parts/tranche/classPlan.ts";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import type { Loan } from "./figures.ts";
import { findMarket, type Books } from "./holdings.ts";
import { TaskLink, TaskRow, useTaskAmount } from "./TaskRow.tsx";
import { measureLoan, type LoanState } from "./tasks.ts";
import { taskWords } from "./taskWords.ts";

/** A loan that is near its limit, beyond it, or without a price. */
export function LoanTask({ books, loan, state }: { books: Books; loan: Loan; state: LoanState }) {
  const words = useWords(taskWords);
  const { language } = useLanguage();
  const amount = useTaskAmount(books.portfolio);
  const market = findMarket(books, loan);
  const token = market?.params.collateralToken;
  const [title, plan] = [useTrancheTitle()(token), useClassPlans(token).get(token ?? "")];
  const [price, lltvWad] = [BigInt(market?.priceScaled ?? 0), BigInt(market?.params.lltv ?? 0)];
  const [owedAssets, incomeAssets] = [BigInt(loan.borrowAssets), BigInt(loan.incomeAssets)];
  const collateralShares = BigInt(loan.collateralShares);
  const terms = { collateralShares, owedAssets, incomeAssets, price, lltvWad, borrowRateBps: loan.borrowRateBps };
  const fatal = plan && price > 0n ? loanCourseOf(plan, terms)?.keptFatal : undefined;
  const day = fatal && dateText(fatal.dueAt, language);
  const ltvBps = measureLoan(loan, market);
  const afterBps = ltvBpsOf(minus(owedAssets, incomeAssets), (collateralShares * price) / PRICE_SCALE);
  const income = amount(incomeAssets, loan.asset);
  const hasOthers = books.portfolio.loans.some((other) => other !== loan && other.borrowAssets !== "0");
  const actions =
    incomeAssets === 0n ? (
      <TaskLink href={`/markets/${loan.marketId}?tab=repay`} text={words.repayLoan} isMain />
    ) : (
      <>
        <ActionButton
          action={planned(MARKET_TITLES.repayFromIncome[language], (context) => repayAllPlan(context, [loan]))}
        />
        {afterBps !== null && (
          <small>{afterBps === 0 ? words.repaysAll : words.bringsTo(income, percentUpText(afterBps, 1))}</small>
        )}
      </>
    );
  return (
    <TaskRow
      title={hasOthers ? words.named(title ?? loan.symbol, words.loanTitles[state]) : words.loanTitles[state]}
      tone={state === "over" || state === "tight" ? "bad" : "warn"}
      gauge={ltvBps !== null && <Limit ltvBps={ltvBps} lltvWad={lltvWad} />}
      actions={actions}
    >
      {state === "over" || state === "unpriced" ? (
        <>
          {market?.blocklistedAccount !== undefined && words.blocklisted}
          {words[state]}
        </>
      ) : (
        <>
          {words.room(percentText(roomBpsOf({ healthWad: BigInt(loan.healthWad!) }), language, 1))}
          {day !== undefined && stressed(words.reachesLimit(day), day)}
        </>
      )}
    </TaskRow>
  );
}

/** The loan to value on a scale to 100 %, with the suggested limit and the one at which liquidation begins. */
function Limit({ ltvBps, lltvWad }: { ltvBps: number; lltvWad: bigint }) {
  const words = useWords(taskWords);
  const [calmBps, limitBps] = [bpsOfWad(calmLimitWad(lltvWad)), bpsOfWad(lltvWad)];
  const at = (bps: number) => `${Math.min(100, bps / 100)}%`;
  return (
    <div
      className="limit"
      style={{ "--at": at(ltvBps), "--calm": at(calmBps), "--limit": at(limitBps) } as CSSProperties}
    >
      <div>
        <b>{words.loanToValue(percentUpText(ltvBps, 1))}</b>
      </div>
      <div className="limit-track">
        <i />
        <i />
        <i />
      </div>
      <div className="limit-marks">
        <small>{words.suggested(percentDownText(calmBps, 0))}</small>
        <small className="bad">{words.limit(percentExactText(limitBps))}</small>
      </div>
    </div>
  );
}
