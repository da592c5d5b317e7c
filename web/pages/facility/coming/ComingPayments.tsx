import { Table } from "@mantine/core";
import { counted, plural } from "../../../../server/protocol/plural.ts";
import type { FacilityClass } from "../../../../server/schemas/facilities.ts";
import { centOf } from "../../../../server/wording/shownAmounts.ts";
import { Section } from "../../../components/Section.tsx";
import { Empty, Loading } from "../../../components/States.tsx";
import { amountText, dateText } from "../../../format.ts";
import { inBoth, useWords } from "../../../language.tsx";
import { createTokenFormatter, type Facts } from "../../../parts/tranche/explained.ts";
import { trancheName } from "../../../parts/tranche/trancheTexts.ts";
import { useTranche } from "../../../parts/tranche/useTranche.ts";
import { usePaymentWait } from "../../../parts/servicing/paymentWait.ts";
import { courseOf } from "./course.ts";

/** The whole units of money whose payments are shown while no amount is typed. */
export const EXAMPLE_AMOUNT = 1000n;

const comingWords = inBoth({
  en: {
    title: "Coming payments",
    Senior: (paid: string, name: string) => `${paid} of ${name} is scheduled to bring `,
    Residual: (paid: string, name: string) => `Nothing is promised. In the base case, ${paid} of ${name} brings `,
    level: (each: string, gap: number, count: number) =>
      `${each} ${plural(gap, "a month", `every ${counted(gap, "month")}`)}, ${counted(count, "time")}`,
    uneven: (all: string, count: number) => `${all} in ${counted(count, "payment")}`,
    withPrincipal: ". That includes your principal.",
    raising: "The amounts depend on the day on which the raise ends.",
    floating: "The amounts assume that today's floating rate stays.",
    behind: "The facility is behind with its payments, so these may come late or not at all.",
    even: (month: string) => `They add up to what you paid in ${month}`,
    short: "They add up to less than you paid",
    sum: "Sum of payments",
    due: "Due",
    amount: "Amount",
    all: (date: string) => `All, to ${date}`,
    none: "No coming payments are known for this amount of this tranche",
  },
  ja: {
    title: "今後の分配予定",
    Senior: (paid, name) => `${name}を${paid}購入すると、`,
    Residual: (paid, name) => `分配金は保証されません。基本シナリオでは、${name}を${paid}購入すると、`,
    level: (each, gap, count) => `${gap > 1 ? `${gap}か月ごとに` : "毎月"}${each}を${count}回`,
    uneven: (all, count) => `全${count}回で合計${all}を`,
    withPrincipal: "受け取る予定です（元本の償還を含む）。",
    raising: "金額は募集の終了日によって変わります。",
    floating: "現在の変動金利が続く場合の金額です。",
    behind: "延滞中のため、分配が遅れる、または行われないおそれがあります。",
    even: (month) => `${month}に購入額を回収予定`,
    short: "累計は購入額を下回ります",
    sum: "分配金の累計",
    due: "予定日",
    amount: "分配金",
    all: (date) => `合計（${date}まで）`,
    none: "このトランシェと金額では、分配予定を算出できません",
  },
});

/** What an amount invested in a tranche would be paid, and when that adds up to the amount. */
export function ComingPayments({ facts, of, assets }: { facts: Facts; of: FacilityClass; assets: bigint | undefined }) {
  const words = useWords(comingWords);
  const { facility, language } = facts;
  const { payments, paidAssets, isLoading } = useTranche(
    facts,
    of,
    assets ?? EXAMPLE_AMOUNT * 10n ** BigInt(facility.assetDecimalCount),
  );
  const wait = usePaymentWait(facility);
  const { sums, totalAssets, evenIndex, levelMonthCount } = courseOf(
    payments,
    paidAssets,
    centOf(facility.assetDecimalCount),
  );
  if (isLoading || totalAssets === 0n)
    return <Section title={words.title}>{isLoading ? <Loading /> : <Empty title={words.none}>{wait}</Empty>}</Section>;
  const money = createTokenFormatter(facts, amountText);
  const count = payments.length;
  const brought = levelMonthCount
    ? words.level(money(payments[0]!.assets), levelMonthCount, count)
    : words.uneven(money(totalAssets), count);
  const notes = [
    facility.arrears && words.behind,
    facility.state === "Raising" && words.raising,
    of.floating && words.floating,
    wait,
  ].filter(Boolean);
  const heightOf = (sum: bigint) => `${(100 * Number(sum)) / Math.max(Number(totalAssets), Number(paidAssets) * 1.2)}%`;
  const monthOf = (place: number) => dateText(payments[place]!.dueAt, language, "month");
  return (
    <Section
      title={words.title}
      lead={
        <>
          {words[of.kind](money(paidAssets), trancheName(facility, of, language))}
          <b>{brought}</b>
          {words.withPrincipal}
        </>
      }
      footer={notes.length > 0 && <small>{notes.join(" ")}</small>}
    >
      <div className="payback" data-testid="coming">
        <div>
          <div className="payback-bars">
            {sums.map((sum, place) => (
              <i
                key={place}
                data-even={sum >= paidAssets}
                style={{ height: heightOf(sum) }}
                title={`${monthOf(place)} · ${money(sum)}`}
              />
            ))}
            <small style={{ bottom: heightOf(paidAssets) }}>
              <span>{evenIndex < 0 ? words.short : words.even(monthOf(evenIndex))}</span>
            </small>
          </div>
          <div className="axis">
            <span>{monthOf(0)}</span> {words.sum} <span>{monthOf(count - 1)}</span>
          </div>
        </div>
        <Table
          className="table"
          verticalSpacing={7}
          aria-label={words.title}
          data={{
            head: [words.due, words.amount],
            body: [
              ...payments.slice(0, 3).map((one) => [dateText(one.dueAt, language), money(one.assets)]),
              [words.all(dateText(payments.at(-1)!.dueAt, language)), money(totalAssets)],
            ],
          }}
        />
      </div>
    </Section>
  );
}
