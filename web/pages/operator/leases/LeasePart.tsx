import { Group } from "@mantine/core";
import { addMonths } from "../../../../server/protocol/calendar.ts";
import { payInvoice, settleLease, terminateLease } from "../../../../server/actions/operator/leases.ts";
import type { Invoice, Lease } from "../../../../server/schemas/leases.ts";
import { downGpuSecOf } from "../../../../server/protocol/leasing/maintenance.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { hrefOf, useAnswer, useList } from "../../../api/api.tsx";
import { Amount } from "../../../components/Amount.tsx";
import { DataTable } from "../../../components/DataTable.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { When } from "../../../components/When.tsx";
import { amountText, countText, percentText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { leasesWords } from "./leasesWords.ts";
import { useMoneyOf, type Money } from "../money.ts";
import { LeaseState } from "./LeasesPart.tsx";
import { MaintenancePart } from "./MaintenancePart.tsx";
import { maintenanceWords } from "./maintenanceWords.ts";
import { TermsList } from "./TermsList.tsx";

/** One lease: its terms, its state and its invoices. */
export function LeasePart({ leaseId }: { leaseId: string }) {
  const moneyOf = useMoneyOf();
  const words = useWords(leasesWords);
  const lease = useAnswer("/v1/leases/:leaseId", { params: { leaseId } });
  return (
    <div data-testid="lease">
      <Answered of={lease}>
        {(data) => (
          <>
            <Section title={words.leaseTitle(leaseId)} actions={<LeaseActs lease={data} />} isBare>
              <EarlyEnd lease={data} />
              <Sums lease={data} money={moneyOf(data)} />
              <div className="surface" style={{ padding: "14px 16px" }}>
                <TermsList terms={data} />
              </div>
            </Section>
            <MaintenancePart lease={data} />
            <Invoices lease={data} money={moneyOf(data)} />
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
  const chainTimeAt = useAnswer("/v1/summary").data?.chainTimeAt;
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

/** When and why a lease ends early, if it does. */
function EarlyEnd({ lease: { endAt, endCause } }: { lease: Lease }) {
  const words = useWords(leasesWords);
  if (endCause === undefined) return null;
  return (
    <p data-testid="early-end">
      {words.endsEarly} <When at={endAt} isLocal /> · {words.endCauses[endCause]}
    </p>
  );
}

function Sums({ lease, money }: LeaseProps) {
  const words = useWords(leasesWords);
  const { language } = useLanguage();
  const short = (assets: string) => <Amount assets={assets} {...money} isShort />;
  return (
    <Figures perRow={6}>
      <Figure label={words.periods}>
        {words.ofPeriods(countText(lease.settledCount, language), countText(lease.endCount, language))}
      </Figure>
      <Figure label={words.invoiced}>{short(lease.invoicedAssets)}</Figure>
      <Figure label={words.paid}>{short(lease.paidAssets)}</Figure>
      <Figure label={words.owed} tone={lease.owedAssets === "0" ? undefined : "bad"}>
        {short(lease.owedAssets)}
      </Figure>
      <Figure label={words.escrow}>{short(lease.prepaidAssets)}</Figure>
      <Figure label={words.deposit}>{short(lease.depositAssets)}</Figure>
    </Figures>
  );
}

function Invoices({ lease, money }: LeaseProps) {
  const words = useWords(leasesWords);
  const { language } = useLanguage();
  const { leaseId } = lease;
  const asked = { params: { leaseId }, query: { limit: 200 } };
  const invoices = useList("/v1/leases/:leaseId/invoices", "after", asked);
  const amount = (assets: string) => <Amount assets={assets} {...money} />;
  const down = useWords(maintenanceWords);
  const excused = useAnswer("/v1/leases/:leaseId/maintenance", { params: { leaseId } }).data?.excused;
  const gpuHours = (gpuSec: bigint | string) => amountText((BigInt(gpuSec) * 100n) / 3600n, 2, language);
  const maintainedSecOf = ({ periodIndex }: Invoice) =>
    BigInt(excused?.find((one) => one.periodIndex === periodIndex)?.gpuSec ?? 0n);
  const excusedIn = (row: Invoice) => (excused === undefined ? "…" : gpuHours(maintainedSecOf(row)));
  const curtailedIn = (row: Invoice) =>
    excused === undefined ? "…" : gpuHours(BigInt(row.curtailedGpuSec) - maintainedSecOf(row));
  const payTitle = ({ kind, periodIndex }: Invoice) =>
    kind === "Rent" ? words.payTitle(leaseId, String(periodIndex + 1)) : words.payFeeTitle(leaseId);
  return (
    <Section title={words.invoicesTitle}>
      <Answered of={invoices} empty={<Empty title={words.noInvoices}>{words.noInvoicesHint}</Empty>}>
        {(list) => (
          <DataTable<Invoice>
            caption={words.invoicesTitle}
            rows={list}
            rowKey={({ periodIndex, kind }) => `${kind} ${periodIndex}`}
            listHref={hrefOf("/v1/leases/:leaseId/invoices", asked)}
            more={invoices}
            columns={[
              {
                key: "month",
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
                key: "availability",
                title: words.availability,
                isFigure: true,
                cell: (row) => (row.kind === "Rent" ? percentText(row.availabilityBps, language) : "—"),
              },
              {
                key: "maintenance",
                title: down.maintenance,
                isFigure: true,
                cell: (row) => (row.kind === "Rent" ? excusedIn(row) : "—"),
              },
              {
                key: "curtailed",
                title: words.curtailed,
                isFigure: true,
                cell: (row) => (row.kind === "Rent" ? curtailedIn(row) : "—"),
              },
              {
                key: "downtime",
                title: down.downtime,
                isFigure: true,
                cell: (row) => (row.kind === "Rent" ? gpuHours(downGpuSecOf(row)) : "—"),
              },
              {
                key: "rent",
                title: words.rent,
                isFigure: true,
                cell: (row) => amount(String(BigInt(row.baseAssets) + BigInt(row.meteredAssets))),
              },
              { key: "credit", title: words.credit, isFigure: true, cell: (row) => amount(row.slaCreditAssets) },
              {
                key: "efficiency",
                title: words.efficiency,
                isFigure: true,
                cell: (row) => <Amount assets={BigInt(row.bonusAssets) - BigInt(row.excessCreditAssets)} {...money} />,
              },
              { key: "due", title: words.total, isFigure: true, cell: (row) => amount(row.dueAssets) },
              { key: "paid", title: words.paid, isFigure: true, cell: (row) => amount(row.paidAssets) },
              {
                key: "left",
                title: words.left,
                isFigure: true,
                cell: ({ leftAssets }) => <span className={leftAssets === "0" ? "" : "bad"}>{amount(leftAssets)}</span>,
              },
              { key: "until", title: words.dueAt, cell: (row) => <When at={row.dueAt} isLocal /> },
              {
                key: "act",
                title: "",
                cell: (row) =>
                  row.leftAssets !== "0" && (
                    <ActionButton
                      size="xs"
                      variant="default"
                      action={planned(payTitle(row), (context) =>
                        payInvoice.plan(context, { lease: BigInt(lease.leaseId), month: BigInt(row.periodIndex + 1) }),
                      )}
                    >
                      {words.pay}
                    </ActionButton>
                  ),
              },
            ]}
          />
        )}
      </Answered>
    </Section>
  );
}
