import { Accordion, Group, Table, Text } from "@mantine/core";
import { useMemo, useState } from "react";
import { Link } from "wouter";
import type { Facility } from "../../../server/schemas/api.ts";
import type { CalendarDate, ClassDate, Payment } from "../../../server/schemas/facilities.ts";
import { hrefOf, useApiQuery, useWholeList } from "../../api/api.tsx";
import { Chart } from "../../components/Chart.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Money, useMoney } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { TableLink } from "../../components/TableLink.tsx";
import { When } from "../../components/When.tsx";
import { TableFrame } from "../../components/TableFrame.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { dealWords } from "../../words/deal.ts";
import { IncomeSection } from "../../parts/compute/IncomeSection.tsx";
import { facilityWords } from "../../parts/servicing/facilityWords.ts";
import { centsOfDate } from "../../parts/flow/cents.ts";
import { FlowSection } from "../../parts/flow/FlowSection.tsx";
import { trancheName } from "../../parts/tranche/trancheTexts.ts";
import { usePaymentWait } from "../../parts/servicing/paymentWait.ts";

const PAST_DATES = 6;
const COMING_DATES = 12;

/** Past payments and the calendar of coming ones. */
export function PaymentsTab({ facility }: { facility: Facility }) {
  const words = useWords(facilityWords);
  const asked = { params: { address: facility.address } };
  const calendar = useApiQuery("/v1/facilities/:address/calendar", asked);
  const payments = useWholeList("/v1/facilities/:address/payments", "before", asked);
  const paymentWait = usePaymentWait(facility);
  return (
    <>
      <FlowSection facility={facility} />
      <CashSection facility={facility} />
      <Section title={words.history} lead={words.historyLead}>
        <Answered of={payments} empty={<Empty title={words.noPayments}>{words.noPaymentsHint}</Empty>}>
          {(items) => (
            <>
              <Accordion multiple>
                {items.map((payment) => (
                  <PaymentItem key={payment.paymentIndex} payment={payment} facility={facility} />
                ))}
              </Accordion>
              <Group justify="flex-end" mt="xs">
                <TableLink href={hrefOf("/v1/facilities/:address/payments", asked)} />
              </Group>
            </>
          )}
        </Answered>
      </Section>
      <Section title={words.calendar} lead={words.calendarLead}>
        {paymentWait !== undefined && (
          <Text size="sm" mb="sm">
            {words.nextPayment}: {paymentWait}
          </Text>
        )}
        <Answered of={calendar} isEmpty={({ items }) => items.length === 0} empty={<Empty title={words.noCalendar} />}>
          {({ items }) => <Calendar facility={facility} dates={items} payments={payments.data ?? []} />}
        </Answered>
      </Section>
      {facility.paymentCount + facility.lotIds.length > 0 && <IncomeSection address={facility.address} />}
    </>
  );
}

/** The money that is not paid out yet, by kind. After the close, what came in since and was paid at once. */
function CashSection({ facility }: { facility: Facility }) {
  const words = useWords(facilityWords);
  const { language } = useLanguage();
  const { state, isOlder, collectionsAssets, principalAssets, reserveAssets, trappedAssets, classes } = facility;
  if (isOlder) return null;
  const shown: [label: string, assets: string, note?: string][] =
    state === "Closed"
      ? classes.map((of) => [trancheName(facility, of, language), of.recoveredAssets])
      : [
          [words.rent, String(BigInt(collectionsAssets) - BigInt(principalAssets))],
          [words.principalAccount, principalAssets, words.principalAccountNote],
          [words.reserve, reserveAssets],
          [words.trapped, trappedAssets],
        ];
  if (facility.deficiencyAssets !== "0")
    shown.push([words.deficiency, facility.deficiencyAssets, words.deficiencyNote]);
  return (
    <Section title={state === "Closed" ? words.afterClose : words.cashHeld}>
      <Figures>
        {shown.map(([label, assets, note]) => (
          <Figure key={label} label={label} note={note}>
            <Money assets={assets} isShort />
          </Figure>
        ))}
        {facility.nextPaymentAt !== null && (
          <Figure label={words.nextPayment} note={words.nextPaymentNote(String(facility.paymentCount))}>
            <When at={facility.nextPaymentAt} isDateOnly />
          </Figure>
        )}
      </Figures>
    </Section>
  );
}

function PaymentItem({ payment, facility }: { payment: Payment; facility: Facility }) {
  const words = useWords(facilityWords);
  const deal = useWords(dealWords);
  const { language } = useLanguage();
  const subjectOf = ({ kind, subjectIndex }: Payment["steps"][number]) => {
    const isOfClass = kind === "Interest" || kind === "Principal" || kind === "Turbo";
    return isOfClass ? trancheName(facility, facility.classes[subjectIndex]!, language) : undefined;
  };
  const cents = centsOfDate(payment, facility.assetDecimalCount);
  const paid = cents.steps;
  return (
    <Accordion.Item value={payment.paymentIndex}>
      <Accordion.Control px={0}>
        <Group justify="space-between" gap="md" pr="md" style={{ rowGap: 2 }}>
          <Text fw={600} w={{ base: "100%", xs: "auto" }}>
            <When at={payment.dueAt} isDateOnly />
          </Text>
          <span>
            <small>{words.net}</small>
            <Money assets={payment.netAssets} />
          </span>
          <span>
            <small>{words.service}</small>
            <Money
              assets={payment.serviceAssets}
              rounded={cents.of(payment.serviceAssets, ["Interest", "Principal"])}
            />
          </span>{" "}
        </Group>
      </Accordion.Control>
      <Accordion.Panel>
        <TableFrame label={words.steps(payment.paymentIndex)}>
          <Table className="table" verticalSpacing={5}>
            <Table.Thead>
              <Table.Tr>
                <Table.Th scope="col">{words.stepKind}</Table.Th>
                <Table.Th scope="col" className="end">
                  {words.stepDue}
                </Table.Th>
                <Table.Th scope="col" className="end">
                  {words.paid}
                </Table.Th>
              </Table.Tr>
            </Table.Thead>
            <Table.Tbody>
              {payment.steps.map((step, place) => (
                <Table.Tr key={step.stepIndex}>
                  <Table.Td>
                    {deal.step[step.kind]} <span className="unit">{subjectOf(step)}</span>
                  </Table.Td>
                  <Table.Td className="end">
                    <Money
                      assets={step.dueAssets}
                      rounded={step.dueAssets === step.paidAssets ? paid[place] : undefined}
                    />
                  </Table.Td>
                  <Table.Td className={`end ${BigInt(step.paidAssets) < BigInt(step.dueAssets) ? "warn" : ""}`}>
                    <Money assets={step.paidAssets} rounded={paid[place]} />
                  </Table.Td>
                </Table.Tr>
              ))}
            </Table.Tbody>
          </Table>
        </TableFrame>
        {payment.principalAssets !== "0" && (
          <Text size="sm" mt="xs">
            {words.fromPrincipal} <Money assets={payment.principalAssets} />
            {" · "}
            {words.prepaid} <Money assets={payment.prepaidAssets} />
          </Text>
        )}
        {payment.recourseAssets !== "0" && (
          <Text size="sm" mt="xs">
            {words.recourse} <Money assets={payment.recourseAssets} rounded={cents.recourse} />
          </Text>
        )}
        <Text size="sm" mt="xs">
          <Link href={`/audit/waterfall?facility=${facility.address}&date=${payment.paymentIndex}`}>
            {words.replay}
          </Link>
        </Text>
      </Accordion.Panel>
    </Accordion.Item>
  );
}

interface Row {
  date: CalendarDate;
  of: ClassDate;
}

interface CalendarProps {
  facility: Facility;
  dates: CalendarDate[];
  payments: readonly Payment[];
}

function Calendar({ facility, dates, payments }: CalendarProps) {
  const words = useWords(facilityWords);
  const deal = useWords(dealWords);
  const [isWhole, setWhole] = useState(false);
  const next = dates.findIndex(({ state }) => state !== "Paid");
  const shown = isWhole
    ? dates
    : dates.slice(Math.max(0, next - PAST_DATES), next < 0 ? dates.length : next + COMING_DATES);
  const rows = shown.flatMap((date) => date.classes.filter(isShown).map((of): Row => ({ date, of })));
  const { language } = useLanguage();
  const isPaid = ({ date }: Row) => date.state === "Paid";
  const rounded = ({ date, of }: Row, assets: string | null, kinds: string[]) => {
    const payment = payments.find(({ paymentIndex }) => paymentIndex === date.paymentIndex);
    return (
      payment && centsOfDate(payment, facility.assetDecimalCount).of(assets, [...kinds, "Residual"], of.classIndex)
    );
  };
  const amount = (row: Row, kinds: string[], assets: string | null, missedAssets: string) => (
    <>
      <Money assets={assets} rounded={rounded(row, assets, kinds)} />
      {missedAssets !== "0" && (
        <Text size="xs" className="bad">
          {words.missed} <Money assets={missedAssets} />
        </Text>
      )}
    </>
  );
  const columns: Column<Row>[] = [
    { title: words.due, cell: ({ date }) => <When at={date.dueAt} isDateOnly /> },
    {
      title: words.state,
      cell: (row) =>
        row.of.interestMissedAssets === "0" && row.of.principalMissedAssets === "0" ? (
          <span className={isPaid(row) ? "good" : row.date.state === "Due" ? "warn" : ""}>
            {deal.dateState[row.date.state]}
          </span>
        ) : (
          <span className="bad">
            {row.of.interestPaidAssets === "0" && row.of.principalPaidAssets === "0" ? words.unpaid : words.partlyPaid}
          </span>
        ),
    },
    { title: words.class, cell: ({ of }) => trancheName(facility, facility.classes[of.classIndex]!, language) },
    {
      title: words.interest,
      isFigure: true,
      cell: (row) =>
        amount(
          row,
          ["Interest"],
          isPaid(row) ? row.of.interestPaidAssets : row.of.interestDueAssets,
          row.of.interestMissedAssets,
        ),
    },
    {
      title: words.principal,
      isFigure: true,
      cell: (row) =>
        amount(
          row,
          ["Principal", "Turbo"],
          isPaid(row) ? row.of.principalPaidAssets : row.of.principalDueAssets,
          row.of.principalMissedAssets,
        ),
    },
    { title: words.left, isFigure: true, cell: ({ of }) => <Money assets={of.outstandingAssets} /> },
  ];
  return (
    <>
      <ScheduleChart facility={facility} dates={dates} />
      <DataTable
        caption={words.calendar}
        columns={columns}
        rows={rows}
        rowKey={({ date, of }) => `${date.paymentIndex}-${of.classIndex}`}
        listHref={hrefOf("/v1/facilities/:address/calendar", { params: { address: facility.address } })}
        {...(shown.length < dates.length && {
          more: { hasMore: true, isLoadingMore: false, more: () => setWhole(true) },
        })}
      />
    </>
  );
}

/** Whether a class has a line for a date: only if it has a schedule or was paid something. */
function isShown({
  interestDueAssets,
  principalDueAssets,
  interestPaidAssets,
  principalPaidAssets,
}: ClassDate): boolean {
  const isScheduled = interestDueAssets !== null || principalDueAssets !== null;
  return isScheduled || interestPaidAssets !== "0" || principalPaidAssets !== "0";
}

function ScheduleChart({ facility, dates }: { facility: Facility; dates: CalendarDate[] }) {
  const words = useWords(facilityWords);
  const { language } = useLanguage();
  const { decimalCount, unit } = useMoney();
  const { times, series } = useMemo(() => {
    const leftOf = (date: CalendarDate, classIndex: number) => {
      const left = date.classes.find((one) => one.classIndex === classIndex)?.outstandingAssets ?? null;
      return left === null ? null : Number(left) / 10 ** decimalCount;
    };
    return {
      times: dates.map(({ dueAt }) => Number(dueAt)),
      series: facility.classes
        .filter(({ kind }) => kind === "Senior")
        .map((of) => ({
          label: trancheName({ classes: facility.classes }, of, language),
          unit,
          isStepped: true,
          isFilled: true,
          values: dates.map((date) => leftOf(date, of.classIndex)),
        })),
    };
  }, [dates, facility.classes, decimalCount, unit, language]);
  if (times.length < 2) return null;
  return <Chart label={words.scheduleChart} times={times} series={series} height={180} />;
}
