import { Button, Group } from "@mantine/core";
import { useState } from "react";
import { Link } from "wouter";
import { planFromTexts } from "../../../server/actions/fields.ts";
import { payInvoice } from "../../../server/actions/lessee/paying.ts";
import type { NumberedInvoice } from "../../../server/schemas/invoices.ts";
import { coinDigitCount, exactDigitCount, upToCents } from "../../../server/wording/shownAmounts.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useWholeList } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { Amount } from "../../components/Amount.tsx";
import { DataTable } from "../../components/DataTable.tsx";
import { Hint } from "../../components/Hint.tsx";
import { InEnglish } from "../../components/InEnglish.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { Mark } from "../fleet/Mark.tsx";
import { useMoneyOf } from "../fleet/money.ts";
import { leasesWords } from "./leasesWords.ts";

const TONES = { Open: "warn", Overdue: "bad", Paid: "good" } as const;
const FIRST_PAID_COUNT = 6;

type Owner = { lessee: string } | { lease: string };

/** The invoices of a lessee or a lease: all unpaid ones, the most urgent first, and then the newest that are paid. */
export function InvoicesPart({ of, paidFor = "" }: { of: Owner; paidFor?: string }) {
  const words = useWords(leasesWords);
  const moneyOf = useMoneyOf();
  const [paidCount, setPaidCount] = useState(FIRST_PAID_COUNT);
  const invoices = useWholeList("/v1/invoices", "after", { query: { ...of, limit: 200 } });
  const all = invoices.data?.toSorted((a, b) => Number(a.dueAt) - Number(b.dueAt)) ?? [];
  const paid = all.filter(({ state }) => state === "Paid").reverse();
  const csv = all.length > 0 && (
    <Button
      component="a"
      href={`/v1/invoices.csv?${new URLSearchParams(of).toString()}`}
      download
      size="xs"
      variant="default"
    >
      {words.saveCsv}
      <InEnglish />
    </Button>
  );
  if (invoices.data?.length === 0 && "lessee" in of) return null;
  return (
    <Section title={words.invoicesTitle} lead={words.invoicesLead} actions={csv}>
      <Answered of={invoices} empty={<Empty title={words.noInvoices}>{words.noInvoicesHint}</Empty>}>
        {() => (
          <DataTable<NumberedInvoice>
            caption={words.invoicesTitle}
            rows={[...all.filter(({ state }) => state !== "Paid"), ...paid.slice(0, paidCount)]}
            rowKey={({ number }) => number}
            more={{ hasMore: paid.length > paidCount, isLoadingMore: false, more: () => setPaidCount(Infinity) }}
            columns={[
              { title: words.invoice, cell: (row) => <Subject invoice={row} /> },
              {
                title: words.payee,
                wraps: true,
                cell: ({ payee, payeeName, isPayeeFacility }) =>
                  isPayeeFacility ? (
                    <Link href={`/facilities/${payee}`}>{payeeName}</Link>
                  ) : (
                    <AddressText value={payee} />
                  ),
              },
              {
                title: words.total,
                isFigure: true,
                cell: (row) => <Amount {...owedIn(row, row.dueAssets)} {...moneyOf(row)} />,
              },
              {
                title: words.left,
                isFigure: true,
                cell: (row) => <Amount {...owedIn(row, row.leftAssets)} {...moneyOf(row)} />,
              },
              { title: words.dueAt, cell: (row) => <When at={row.dueAt} isLocal /> },
              {
                title: words.state,
                cell: ({ state }) => <Mark tone={TONES[state]}>{words.invoiceStates[state]}</Mark>,
              },
              {
                title: "",
                cell: (row) => <InvoiceActs invoice={row} of={paidFor === "" ? of : { ...of, lessee: paidFor }} />,
              },
            ]}
          />
        )}
      </Answered>
    </Section>
  );
}

function Subject({ invoice: { number, kind, isDamages, fromAt, untilAt } }: { invoice: NumberedInvoice }) {
  const words = useWords(leasesWords);
  return (
    <>
      {number}
      <Hint isSmall>
        {kind === "Rent" ? (
          <>
            <When at={fromAt} isDateOnly /> – <When at={BigInt(untilAt!) - 1n} isDateOnly />
          </>
        ) : (
          words[isDamages === true ? "damages" : "fee"]
        )}
      </Hint>
    </>
  );
}

function InvoiceActs({ invoice: { number, state }, of }: { invoice: NumberedInvoice; of: Owner }) {
  const words = useWords(leasesWords);
  const { language } = useLanguage();
  // The API has supplied the number, so the plan compares it with the lessee or the lease that the list was asked for.
  const texts = { ...of, invoice: number };
  return (
    <Group gap={4} wrap="nowrap">
      <Button
        component="a"
        href={`/v1/invoices/${number}.pdf?language=${language}`}
        download
        aria-label={`PDF ${number}`}
        size="xs"
        variant="default"
      >
        PDF
      </Button>
      {state !== "Paid" && (
        <ActionButton
          size="xs"
          action={planned(words.payTitle(number), (context) => planFromTexts(payInvoice, context, texts))}
        >
          {words.pay}
        </ActionButton>
      )}
    </Group>
  );
}

/** An amount as the invoice's PDF has it: rounded up to the smallest coin, or exact in an unlisted token. */
function owedIn({ currency, assetDecimalCount }: NumberedInvoice, assets: string) {
  const digitCount = coinDigitCount(currency);
  return currency === null
    ? { assets, digitCount: exactDigitCount(BigInt(assets), assetDecimalCount) }
    : { assets, digitCount, rounded: upToCents(assets, assetDecimalCount, digitCount) };
}
