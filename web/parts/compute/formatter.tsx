import { createContext, use, type ReactNode } from "react";
import { nextHourAt } from "../../../server/protocol/compute/sale.ts";
import { useApiQuery } from "../../api/api.tsx";
import { InMoney } from "../../components/Money.tsx";
import { Answered, Empty, Loading } from "../../components/States.tsx";
import { amountText, deadlineText, localTimeText, periodText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useSentence } from "../../signs.tsx";
import { useMoney, type Money } from "../fleet/money.ts";
import { computeWords } from "./computeWords.ts";

/** The token, the chain's time, and the texts and formats that the compute market's components and actions use. */
export interface Formatter {
  words: (typeof computeWords)["en"];
  money: Money;
  nowAt: number;
  /** The start of the first hour that has not begun. */
  nextAt: number;
  cash: (assets: bigint | string) => string;
  /** The price of a GPU-hour, which needs more digits. */
  price: (assets: bigint | string) => string;
  time: (at: bigint | number | string) => string;
  /** In the visitor's time zone, with UTC beside it. */
  localTime: (at: bigint | number | string) => string;
  period: (hours: { fromAt: number | string; untilAt: number | string }) => string;
  /** An amount in whole tokens, for a chart. */
  plotted: (assets: string | null) => number | null;
}

const PRICE_DIGIT_COUNT = 4;

const FormatterContext = createContext<Formatter | undefined>(undefined);

export function useFormatter(): Formatter {
  const formatter = use(FormatterContext);
  if (formatter === undefined) throw new Error("useFormatter outside of InMarket");
  return formatter;
}

/** Shows its content once the market is known, or says that the deployment has none. */
export function InMarket({ children }: { children: ReactNode }) {
  const words = useWords(computeWords) as Formatter["words"];
  const { language } = useLanguage();
  const sentence = useSentence();
  const money = useMoney();
  const deployment = useApiQuery("/v1/deployment").data;
  const summary = useApiQuery("/v1/summary");
  if (deployment !== undefined && deployment.addresses.compute === undefined)
    return <Empty title={words.noMarket}>{words.noMarketHint}</Empty>;
  return (
    <Answered of={summary}>
      {({ chainTimeAt }) => {
        if (money === undefined) return <Loading />;
        const { decimalCount, unit } = money;
        const time = (at: bigint | number | string) => deadlineText(at, language);
        const formatter: Formatter = {
          words,
          money,
          nowAt: Number(chainTimeAt),
          nextAt: Number(nextHourAt(BigInt(chainTimeAt))),
          cash: (assets) => sentence(`${amountText(assets, decimalCount, language)} ${unit}`),
          price: (assets) => sentence(`${amountText(assets, decimalCount, language, PRICE_DIGIT_COUNT)} ${unit}`),
          time,
          localTime: (at) => localTimeText(at, language),
          period: ({ fromAt, untilAt }) => periodText(fromAt, untilAt, language),
          plotted: (assets) => (assets === null ? null : Number(assets) / 10 ** decimalCount),
        };
        return (
          <FormatterContext value={formatter}>
            <InMoney of={money}>{children}</InMoney>
          </FormatterContext>
        );
      }}
    </Answered>
  );
}
