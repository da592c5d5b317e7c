import { Stack, Text } from "@mantine/core";
import { useQueries } from "@tanstack/react-query";
import { sum } from "../../../server/protocol/bigints.ts";
import { YEAR_SEC } from "../../../server/protocol/seconds.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { Portfolio, Position, Wealth } from "../../../server/schemas/money.ts";
import type { Answers } from "../../api/answers.ts";
import { API_KEY, hrefOf, sharedAnswer } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { Chart } from "../../components/Chart.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { InMoney, Money } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { Loading } from "../../components/States.tsx";
import { timeText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import { equityPayments, ownPayments, ownShares, scheduledPayments, type Payment } from "./figures.ts";
import { portfolioWords } from "./portfolioWords.ts";

interface Held extends Position {
  of: Facility;
}

const isEquity = ({ of, classIndex }: Held) => of.classes[classIndex]!.kind === "Residual";

function paymentsQuery(held: Held) {
  const asked = { params: { address: held.facility } };
  const path = isEquity(held) ? "/v1/facilities/:address/outcomes" : "/v1/facilities/:address/calendar";
  return {
    queryKey: [API_KEY, hrefOf(path, asked), held.classIndex],
    retry: false,
    async queryFn() {
      const answer = await sharedAnswer<Answers[typeof path]>(hrefOf(path, asked));
      return "items" in answer ? scheduledPayments(answer.items, held.classIndex) : equityPayments(answer.outcomes);
    },
  };
}

/** The payments that the account's tranches are still to bring. */
export function ComingSection({ portfolio }: { portfolio: Portfolio }) {
  const words = useWords(portfolioWords);
  const { facilityOf } = useCoins();
  const titleOf = useTrancheTitle();
  const held = portfolio.positions.flatMap((position) => {
    const of = facilityOf(position.token);
    const isOver = of === undefined || of.state === "Closed" || of.state === "Refunding";
    return isOver || ownShares(position) === 0n ? [] : [{ ...position, of }];
  });
  // A raise may fail, so nothing is expected from it.
  const paying = held.filter(({ of }) => of.state !== "Raising");
  const answers = useQueries({ queries: paying.map(paymentsQuery) });
  if (held.length === 0) return null;
  const tranches = paying.map((one, place) => ({
    asset: one.asset,
    payments: answers[place]!.data ?? [],
    shares: ownShares(one),
    totalShares: BigInt(one.of.classes[one.classIndex]!.totalShares),
  }));
  const notes = [
    ["arrears", paying.filter(({ of }) => of.arrears !== null)],
    ["failed", paying.filter((_, place) => answers[place]!.isLoadingError)],
    ["equity", paying.filter((one, place) => isEquity(one) && tranches[place]!.payments.length > 0)],
    ["unscheduled", paying.filter((_, place) => answers[place]!.data?.length === 0)],
    ["raising", held.filter((one) => !paying.includes(one))],
  ] as const;
  return (
    <Section title={words.coming} lead={words.comingLead}>
      {notes
        .filter(([, some]) => some.length > 0)
        .map(([kind, some]) => (
          <Text key={kind} size="sm" mb="sm" className={kind === "arrears" || kind === "failed" ? "bad" : ""}>
            {some.map(({ token }) => titleOf(token)).join(", ")}: {words.comingNotes[kind]}
          </Text>
        ))}
      {answers.some(({ isPending }) => isPending) ? (
        <Loading />
      ) : (
        portfolio.wealth.map((coin) => (
          <Payments
            key={coin.asset}
            coin={coin}
            nowAt={Number(portfolio.asOfAt)}
            payments={ownPayments(tranches.filter(({ asset }) => asset === coin.asset))}
          />
        ))
      )}
    </Section>
  );
}

function Payments({ coin, nowAt, payments }: { coin: Wealth; nowAt: number; payments: Payment[] }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const { assetSymbol: unit, assetDecimalCount: decimalCount } = coin;
  const [next] = payments;
  if (next === undefined) return null;
  const totalOf = (some: Payment[]) => sum(some.map(({ assets }) => assets));
  const bars = (label: string, field: "assets" | "interestAssets") => ({
    label,
    unit,
    isBars: true,
    values: payments.map((one) => Number((one[field] * 100n) / 10n ** BigInt(decimalCount)) / 100),
  });
  return (
    <InMoney of={{ decimalCount, unit }}>
      <Stack gap="sm">
        <Figures perRow={3}>
          <Figure label={words.next} note={timeText(next.dueAt, language, true)}>
            <Money assets={next.assets} />
          </Figure>
          <Figure label={words.inAYear}>
            <Money assets={totalOf(payments.filter(({ dueAt }) => Number(dueAt) <= nowAt + YEAR_SEC))} />
          </Figure>
          <Figure label={words.inAll} note={words.until(timeText(payments.at(-1)!.dueAt, language, true))}>
            <Money assets={totalOf(payments)} />
          </Figure>
        </Figures>

        <Chart
          label={words.comingChart}
          times={payments.map(({ dueAt }) => Number(dueAt))}
          series={[bars(words.payment, "assets"), bars(words.income, "interestAssets")]}
        />
      </Stack>
    </InMoney>
  );
}
