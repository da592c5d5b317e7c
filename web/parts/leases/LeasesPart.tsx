import { UnstyledButton } from "@mantine/core";
import type { Lease } from "../../../server/schemas/leases.ts";
import { coinDigitCount, upToCents } from "../../../server/wording/shownAmounts.ts";
import { hrefOf, useList } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { AddressText } from "../../components/AddressText.tsx";
import { Amount } from "../../components/Amount.tsx";
import { DataTable } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { countText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { leasesWords } from "./leasesWords.ts";
import { Mark } from "../fleet/Mark.tsx";
import { useMoneyOf } from "../fleet/money.ts";
import { RentText } from "./RentText.tsx";

interface LeasesPartProps {
  /** The account whose leases are shown: as the operator of their lots or as their lessee. Undefined shows all. */
  party: string | undefined;
  ownLotIds: readonly string[] | undefined;
  chosenLeaseId: string | undefined;
  onChoose: (leaseId: string) => void;
}

/** Leases with their state and sums. */
export function LeasesPart({ party, ownLotIds, chosenLeaseId, onChoose }: LeasesPartProps) {
  const words = useWords(leasesWords);
  const { language } = useLanguage();
  const query = { limit: 200, lessee: ownLotIds?.length === 0 ? party : undefined };
  const leases = useList("/v1/leases", "after", { query });
  const isOf = ({ lessee, lotId }: Lease) =>
    party === undefined || lessee.toLowerCase() === party.toLowerCase() || ownLotIds?.includes(lotId) === true;
  const shown = { ...leases, data: leases.data?.filter(isOf) };
  const none = <Empty title={words.noLeases}>{party === undefined ? words.noLeasesAnyone : words.noLeasesHint}</Empty>;
  const moneyOf = useMoneyOf();
  const { currencies } = useCoins();
  // The sums are rounded up to the smallest coin, as the invoices are.
  const amount = (assets: string, lease: Lease) => {
    const money = moneyOf(lease);
    const digitCount = coinDigitCount(currencies?.find(({ asset }) => asset === lease.asset)?.code ?? null);
    return (
      <Amount
        assets={assets}
        {...money}
        digitCount={digitCount}
        rounded={upToCents(assets, money.decimalCount, digitCount)}
      />
    );
  };
  return (
    <Section title={words.leasesTitle}>
      <Answered of={shown} empty={none}>
        {(list) => (
          <DataTable<Lease>
            caption={words.leasesTitle}
            rows={list}
            rowKey={({ leaseId }) => leaseId}
            listHref={hrefOf("/v1/leases", { query })}
            more={leases}
            columns={[
              {
                title: words.lease,
                sortBy: ({ leaseId }) => BigInt(leaseId),
                cell: ({ leaseId }) => (
                  <UnstyledButton
                    onClick={() => onChoose(leaseId)}
                    aria-label={words.show(leaseId)}
                    aria-pressed={leaseId === chosenLeaseId}
                    fz="inherit"
                    fw={leaseId === chosenLeaseId ? 700 : 400}
                    c="var(--mantine-color-anchor)"
                    td={leaseId === chosenLeaseId ? undefined : "underline"}
                  >
                    {leaseId}
                  </UnstyledButton>
                ),
              },
              { title: words.lot, cell: ({ lotId }) => lotId },
              { title: words.lessee, cell: ({ lessee }) => <AddressText value={lessee} /> },
              { title: words.start, cell: ({ startAt }) => <When at={startAt} isDateOnly /> },
              { title: words.rent, isFigure: true, cell: (lease) => <RentText terms={lease} money={moneyOf(lease)} /> },
              {
                title: words.periods,
                isFigure: true,
                cell: ({ settledCount, endCount }) =>
                  words.ofPeriods(countText(settledCount, language), countText(endCount, language)),
              },
              { title: words.invoiced, isFigure: true, cell: (row) => amount(row.invoicedAssets, row) },
              { title: words.paid, isFigure: true, cell: (row) => amount(row.paidAssets, row) },
              {
                title: words.owed,
                isFigure: true,
                cell: (row) => (
                  <span className={row.owedAssets === "0" ? "" : "bad"}>{amount(row.owedAssets, row)}</span>
                ),
              },
              { title: words.state, cell: (lease) => <LeaseState lease={lease} /> },
            ]}
          />
        )}
      </Answered>
    </Section>
  );
}

/** The state of a lease. */
export function LeaseState({ lease }: { lease: Lease }) {
  const words = useWords(leasesWords);
  if (lease.isInDefault) return <Mark tone="bad">{words.inDefault}</Mark>;
  if (lease.purchaser !== null) return <Mark tone="plain">{words.bought}</Mark>;
  const isOver = lease.settledCount === lease.endCount;
  return isOver ? <Mark tone="plain">{words.ended}</Mark> : <Mark tone="good">{words.running}</Mark>;
}
