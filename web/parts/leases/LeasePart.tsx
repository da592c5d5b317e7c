import { Group, Stack, Text, TextInput } from "@mantine/core";
import { useState } from "react";
import { Link } from "wouter";
import { addMonths } from "../../../server/protocol/calendar.ts";
import { LESSEE_FIELD, prepayRent } from "../../../server/actions/lessee/paying.ts";
import { renewLease } from "../../../server/actions/lessee/renewal.ts";
import { settleLease, terminateLease } from "../../../server/actions/operator/leases.ts";
import type { Invoice, Lease } from "../../../server/schemas/leases.ts";
import { downGpuSecOf } from "../../../server/protocol/leasing/maintenance.ts";
import { proofPath } from "../../../server/wording/papers/invoice.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { hrefOf, useApiQuery, useList } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { Amount } from "../../components/Amount.tsx";
import { ListTable } from "../../components/DataTable.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { LeaseTerm } from "../../components/LeaseTerm.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { amountText, countText, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { ActionForm } from "../../action/ActionForm.tsx";
import { InvoicesPart } from "./InvoicesPart.tsx";
import { leasesWords } from "./leasesWords.ts";
import { useMoneyOf, type Money } from "../fleet/money.ts";
import { useIsOwn } from "../fleet/whose.ts";
import { LeaseState } from "./LeasesPart.tsx";
import { MaintenancePart } from "./MaintenancePart.tsx";
import { maintenanceWords } from "./maintenanceWords.ts";
import { TermsList } from "./TermsList.tsx";
import { useFacilityName } from "./useFacilityName.ts";

/** One lease: its terms, its state and its invoices. */
export function LeasePart({ leaseId }: { leaseId: string }) {
  const moneyOf = useMoneyOf();
  const words = useWords(leasesWords);
  const lease = useApiQuery("/v1/leases/:leaseId", { params: { leaseId } });
  const { language } = useLanguage();
  const { account } = useWallet();
  const isOwn = useIsOwn();
  // A paying agent types the lessee. The page never fills it in, because anybody can send a link to its own lease.
  const [paidFor, setPaidFor] = useState("");
  return (
    <div data-testid="lease">
      <Answered of={lease}>
        {(data) => (
          <>
            <Section title={words.leaseTitle(leaseId)} actions={<LeaseActs lease={data} />}>
              <Parties lease={data} />
              <Text mb="md">
                <LeaseTerm lease={data} />
              </Text>
              <EarlyEnd lease={data} />
              <Sums lease={data} money={moneyOf(data)} />
              {account !== undefined && !isOwn(data.lessee) && (
                <TextInput
                  mt="md"
                  maw={440}
                  label={LESSEE_FIELD.label[language]}
                  description={LESSEE_FIELD.hint?.[language]}
                  autoComplete="off"
                  spellCheck={false}
                  value={paidFor}
                  onChange={(event) => setPaidFor(event.currentTarget.value)}
                />
              )}
            </Section>
            <InvoicesPart of={{ lease: leaseId }} paidFor={paidFor.trim()} />
            {data.settledCount < data.endCount && (
              <Section title={words.prepay} lead={words.prepayLead(moneyOf(data).unit)}>
                <Stack maw={440} gap="xs">
                  <ActionForm action={prepayRent} fixed={{ lease: leaseId, lessee: paidFor }} />
                </Stack>
              </Section>
            )}
            {data.settledCount > 0 && <Calculation lease={data} money={moneyOf(data)} />}
            <Section title={words.termsTitle}>
              <TermsList terms={data} />
            </Section>
            <MaintenancePart lease={data} />
          </>
        )}
      </Answered>
    </div>
  );
}

interface LeaseProps {
  lease: Lease;
  money: Money;
}

function LeaseActs({ lease }: { lease: Lease }) {
  const words = useWords(leasesWords);
  const { account } = useWallet();
  const chainTimeAt = useApiQuery("/v1/summary").data?.chainTimeAt;
  const monthEndAt = addMonths(BigInt(lease.startAt), lease.settledCount + 1);
  const isMonthOver = chainTimeAt !== undefined && BigInt(chainTimeAt) >= monthEndAt;
  if (lease.settledCount === lease.endCount) return <LeaseState lease={lease} />;
  const isLessee = account !== undefined && lease.lessee.toLowerCase() === account.toLowerCase();
  return (
    <Group gap="xs">
      <LeaseState lease={lease} />
      {isMonthOver && (
        <ActionButton
          size="xs"
          variant="default"
          action={planned(words.settleTitle(lease.leaseId), (context) =>
            settleLease.plan(context, { lease: BigInt(lease.leaseId) }),
          )}
        >
          {words.settle}
        </ActionButton>
      )}
      {isLessee && lease.endAt === null && lease.exit.renewalPeriodCount > 0 && lease.isRenewed !== true && (
        <ActionButton
          size="xs"
          variant="default"
          action={planned(renewLease.title, (context) => renewLease.plan(context, { lease: BigInt(lease.leaseId) }))}
        >
          {words.renew}
        </ActionButton>
      )}
      {isLessee && !lease.isInDefault && lease.endAt === null && (
        <ActionButton
          size="xs"
          variant="default"
          action={planned(words.terminateTitle(lease.leaseId), (context) =>
            terminateLease.plan(context, { lease: BigInt(lease.leaseId) }),
          )}
        >
          {words.terminate}
        </ActionButton>
      )}
    </Group>
  );
}

/** Whose lease it is, and the facility that gets its rent. */
function Parties({ lease: { lessee, payee } }: { lease: Lease }) {
  const words = useWords(leasesWords);
  const name = useFacilityName(payee);
  return (
    <Text size="sm" component="div" mb="md">
      {words.lessee}: <AddressText value={lessee} />
      {name !== undefined && (
        <div data-testid="assignment">
          {words.assigned} <Link href={`/facilities/${payee}`}>{name}</Link> · {words.assignedHint}
        </div>
      )}
    </Text>
  );
}

/** When and why a lease ends early, if it does. */
function EarlyEnd({ lease: { endAt, endCause } }: { lease: Lease }) {
  const words = useWords(leasesWords);
  if (endCause === undefined) return null;
  return (
    <Text mb="md" data-testid="early-end">
      {words.endsEarly} <When at={endAt} isLocal /> · {words.endCauses[endCause]}
    </Text>
  );
}

function Sums({ lease, money }: LeaseProps) {
  const words = useWords(leasesWords);
  const { language } = useLanguage();
  const shown = (assets: string) => <Amount assets={assets} {...money} />;
  return (
    <Figures perRow={6}>
      <Figure label={words.periods}>
        {words.ofPeriods(countText(lease.settledCount, language), countText(lease.endCount, language))}
      </Figure>
      <Figure label={words.invoiced}>{shown(lease.invoicedAssets)}</Figure>
      <Figure label={words.paid}>{shown(lease.paidAssets)}</Figure>
      <Figure label={words.owed} tone={lease.owedAssets === "0" ? undefined : "bad"}>
        {shown(lease.owedAssets)}
      </Figure>
      <Figure label={words.escrow}>{shown(lease.prepaidAssets)}</Figure>
      <Figure label={words.deposit}>{shown(lease.depositAssets)}</Figure>
    </Figures>
  );
}

function Calculation({ lease, money }: LeaseProps) {
  const words = useWords(leasesWords);
  const { language } = useLanguage();
  const { leaseId } = lease;
  const asked = { params: { leaseId }, query: { limit: 200 } };
  const invoices = useList("/v1/leases/:leaseId/invoices", "after", asked);
  const amount = (assets: string) => <Amount assets={assets} {...money} />;
  const down = useWords(maintenanceWords);
  const excused = useApiQuery("/v1/leases/:leaseId/maintenance", { params: { leaseId } }).data?.excused;
  const gpuHours = (gpuSec: bigint | string) => amountText((BigInt(gpuSec) * 100n) / 3600n, 2, language);
  const maintainedSecOf = ({ periodIndex }: Invoice) =>
    BigInt(excused?.find((one) => one.periodIndex === periodIndex)?.gpuSec ?? 0n);
  const excusedIn = (row: Invoice) => (excused === undefined ? "…" : gpuHours(maintainedSecOf(row)));
  const curtailedIn = (row: Invoice) =>
    excused === undefined ? "…" : gpuHours(BigInt(row.curtailedGpuSec) - maintainedSecOf(row));
  return (
    <Section title={words.calculationTitle}>
      <ListTable
        of={invoices}
        empty={<Empty title={words.noInvoices}>{words.noInvoicesHint}</Empty>}
        caption={words.calculationTitle}
        rowKey={({ periodIndex, kind }) => `${kind} ${periodIndex}`}
        listHref={hrefOf("/v1/leases/:leaseId/invoices", asked)}
        columns={[
          {
            title: words.period,
            cell: ({ kind, isDamages, periodIndex, fromAt }) =>
              kind === "Rent" ? (
                <>
                  {periodIndex + 1} · <When at={fromAt} isDateOnly />
                </>
              ) : (
                words[isDamages === true ? "damages" : "fee"]
              ),
          },
          {
            title: words.availability,
            isFigure: true,
            cell: (row) => (row.kind === "Rent" ? percentText(row.availabilityBps, language) : "—"),
          },
          { title: down.maintenance, isFigure: true, cell: (row) => (row.kind === "Rent" ? excusedIn(row) : "—") },
          { title: words.curtailed, isFigure: true, cell: (row) => (row.kind === "Rent" ? curtailedIn(row) : "—") },
          {
            title: down.downtime,
            isFigure: true,
            cell: (row) => (row.kind === "Rent" ? gpuHours(downGpuSecOf(row)) : "—"),
          },
          {
            title: words.rent,
            isFigure: true,
            cell: (row) => amount(String(BigInt(row.baseAssets) + BigInt(row.meteredAssets))),
          },
          { title: words.credit, isFigure: true, cell: (row) => amount(row.slaCreditAssets) },
          {
            title: words.efficiency,
            isFigure: true,
            cell: (row) => <Amount assets={BigInt(row.bonusAssets) - BigInt(row.excessCreditAssets)} {...money} />,
          },
          { title: words.total, isFigure: true, cell: (row) => amount(row.dueAssets) },
          {
            title: "",
            cell: (row) => row.kind === "Rent" && <Link href={proofPath(lease.lotId, row)!}>{words.proof}</Link>,
          },
        ]}
      />
    </Section>
  );
}
