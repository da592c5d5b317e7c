import { Button } from "@mantine/core";
import { useId } from "react";
import { Link } from "wouter";
import { healthOf } from "../../../server/model/market.ts";
import { loanCourseOf } from "../../../server/model/quote.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { useLabels } from "../../action/labels.ts";
import { Moment } from "../../action/Moment.tsx";
import { Onward } from "../../action/Onward.tsx";
import { useApiQuery } from "../../api/api.tsx";
import { Caution } from "../../components/Hint.tsx";
import { Loading } from "../../components/States.tsx";
import { useOwn } from "../../own.ts";
import type { Label } from "../../saved/deferred.ts";
import { useClassPlans } from "../../parts/tranche/classPlan.ts";
import type { MarketFormatter } from "./marketFormatter.tsx";
import { marketOf, ownMarket } from "../../parts/loans/marketNow.ts";

interface LoanEndingProps {
  market: Market;
  assets: bigint;
  done: Label;
  formatter: MarketFormatter;
}

/** The end of a loan's dialog: what was borrowed, and the dates and the price that matter for the whole loan. */
export function LoanEnding({ market, assets, done, formatter }: LoanEndingProps) {
  const { loan: words, cash, date, priceText } = formatter;
  const say = useLabels();
  const { collateralToken } = market.params;
  const plan = useClassPlans(collateralToken).get(collateralToken);
  // With a key of its own, no position from before the loan is shown.
  const own = useOwn(["new loan", useId()], (chain) => ownMarket(chain, market));
  const newest = useApiQuery("/v1/markets/:id", { params: { id: market.id } }).data ?? market;
  const { totals, price } = marketOf(newest);
  const { borrowRateBps } = newest;
  const now = own && { ...own, ...own.position, ...healthOf(totals, own.position, price), ...price, borrowRateBps };
  const course = plan && now?.price ? loanCourseOf(plan, { ...now, price: now.price }) : undefined;
  const [next, last] = [course?.dates[0], course?.repaidFatal ? undefined : course?.repayments.at(-1)];
  return (
    <>
      <h2>{say(done)}</h2>
      <ol className="timeline">
        <Moment when={words.today} what={words.arrived}>
          {cash(assets)}
        </Moment>
        {next && (
          <Moment when={date(next.dueAt)} what={words.nextDue}>
            {cash(next.paidAssets)}
          </Moment>
        )}
        {last?.owedAssets === 0n && <Moment when={date(last.dueAt)} what={words.ends} />}
      </ol>
      {now === undefined && <Loading lineCount={4} />}
      {now?.price && now.owedAssets > 0n && now.liquidationPrice ? (
        <Caution lead={words.beginsAt(priceText(now.liquidationPrice))}>
          {formatter.sentences([
            words.valueToday(priceText(now.price)),
            course?.keptFatal !== undefined && words.canBeginBy(date(course.keptFatal.dueAt, "month")),
          ])}
        </Caution>
      ) : null}
      <Onward>
        <Button component={Link} href={`/markets/${market.id}`} size="md">
          {words.seeLoan}
        </Button>
      </Onward>
    </>
  );
}
