import { Text } from "@mantine/core";
import { useState, type CSSProperties } from "react";
import { max } from "../../../server/protocol/bigints.ts";
import type { Position } from "../../../server/schemas/money.ts";
import { roundedParts } from "../../../server/wording/shownAmounts.ts";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { useMoney } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { Loading } from "../../components/States.tsx";
import { dateText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import { Bare, useBareText } from "./amounts.tsx";
import { Line, PAYMENT_TONES } from "./Answers.tsx";
import { answerWords } from "./answerWords.ts";
import { PAYMENT_PARTS, sumPayments, type Payment } from "./figures.ts";
import { listVaults, type Books } from "./holdings.ts";
import type { Coming } from "./useComing.ts";

/** All payments that the account's tranches in one token are still to bring, as columns and as a table. */
export function ComingSection({ books, coming }: { books: Books; coming: Coming }) {
  const words = useWords(answerWords);
  const { language } = useLanguage();
  const { decimalCount } = useMoney();
  const [text, titleOf] = [useBareText(), useTrancheTitle()];
  const [hasTable, setHasTable] = useState(false);
  const { isLoading, payments, payers } = coming;
  const name = (some: Position[]) => some.map((one) => titleOf(one.token) ?? one.facilityName);
  const notes = [...coming.notes].map(([kind, some]) => (
    <Text key={kind} size="sm" mb="sm" className={kind === "arrears" || kind === "failed" ? "bad" : ""}>
      {words.noted(name(some), words.comingNotes[kind])}
    </Text>
  ));
  const last = payments.at(-1);
  if (isLoading || last === undefined)
    return (isLoading || notes.length > 0) && <Section title={words.coming}>{isLoading ? <Loading /> : notes}</Section>;
  const total = sumPayments(payments, decimalCount);
  const parts = PAYMENT_PARTS.filter((part) => total[part] > 0n);
  const hasVault = listVaults(books).some(({ valueAssets }) => valueAssets !== "0");
  const lends = books.portfolio.loans.some(({ supplyAssets, isWindingUp }) => supplyAssets !== "0" && !isWindingUp);
  const growing = hasVault || lends ? words.growing[!lends ? "vault" : hasVault ? "both" : "lent"] : "";
  const columns: Column<Payment>[] = [
    { title: words.due, cell: ({ dueAt }) => dateText(dueAt, language) },
    ...[...parts, "assets" as const].map((part) => ({
      title: part === "assets" ? words.sum : words.paymentParts[part],
      isFigure: true,
      cell: (payment: Payment) => <Bare assets={sumPayments([payment], decimalCount)[part]} />,
    })),
  ];
  return (
    <Section
      className="coming"
      title={words.comingTitle(payments.length, text(total.assets), dateText(last.dueAt, language, "month"))}
      lead={words.comingFrom(name(payers)) + growing}
      actions={
        <button type="button" className="link" aria-expanded={hasTable} onClick={() => setHasTable(!hasTable)}>
          {words.asTable} <Glyph name={hasTable ? "up" : "down"} />
        </button>
      }
    >
      {notes}
      <div className="coming-chart">
        <Years payments={payments} />
        <dl className="facts">
          {parts.toReversed().map((part) => (
            <Line key={part} label={words.paymentParts[part]} assets={total[part]} tone={PAYMENT_TONES[part]} />
          ))}
          <Line label={words.sum} assets={total.assets} />
        </dl>
      </div>
      {hasTable && <DataTable caption={words.coming} columns={columns} rows={payments} rowKey={({ dueAt }) => dueAt} />}
    </Section>
  );
}

/** A column for each payment date, as high as its amount, and the sum of each year. */
function Years({ payments }: { payments: Payment[] }) {
  const { language } = useLanguage();
  const { decimalCount } = useMoney();
  const text = useBareText();
  const years = [...Map.groupBy(payments, ({ dueAt }) => dateText(dueAt, language, "year"))];
  const sums = roundedParts(
    years.map(([, some]) => sumPayments(some, decimalCount).assets),
    decimalCount,
  );
  const mostAssets = payments.reduce((most, { assets }) => max(most, assets), 0n);
  const percent = (part: bigint, whole: bigint) => `${whole === 0n ? 0 : Number((1000n * part) / whole) / 10}%`;
  return (
    <div className="years-ahead" style={{ "--all": payments.length } as CSSProperties}>
      {years.map(([year, some], place) => (
        <div key={year} style={{ "--count": some.length } as CSSProperties}>
          <div aria-hidden="true">
            {some.map(({ dueAt, assets, interestAssets, principalAssets }) => {
              const style = {
                height: percent(assets, mostAssets),
                "--interest": percent(interestAssets, assets),
                "--scheduled": percent(interestAssets + principalAssets, assets),
              };
              return <i key={dueAt} title={`${dateText(dueAt, language)} · ${text(assets)}`} style={style} />;
            })}
          </div>
          <small>{year}</small>
          <b>
            <Bare assets={sums[place]!} />
          </b>
        </div>
      ))}
    </div>
  );
}
