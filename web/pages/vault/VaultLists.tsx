import type { VaultHolding, VaultRequest } from "../../../server/schemas/exchange.ts";
import { Link } from "wouter";
import { hrefOf, useList } from "../../api/api.tsx";
import { Amount } from "../../components/Amount.tsx";
import { ListTable, type Column } from "../../components/DataTable.tsx";
import { Fold } from "../../components/Fold.tsx";
import { Section } from "../../components/Section.tsx";
import { Empty } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { percentText } from "../../format.ts";
import { useLanguage, type Language } from "../../language.tsx";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import { useVaultQuery, type VaultFormatter } from "./vaultFormatter.tsx";
import { VaultOffers } from "./VaultOffers.tsx";

/** The vault's holdings, and the redemptions that wait. */
export function VaultLists({ formatter }: { formatter: VaultFormatter }) {
  const { words } = formatter;
  const { language } = useLanguage();
  const titleOf = useTrancheTitle();
  const asked = useVaultQuery();
  const holdings = useList("/v1/vault/holdings", "after", asked);
  const requests = useList("/v1/vault/requests", "after", asked);
  return (
    <>
      <VaultOffers holdings={holdings.data ?? []} formatter={formatter} />
      <Section title={words.holdings} lead={words.holdingsLead}>
        <ListTable
          of={holdings}
          empty={<Empty title={words.noHoldings} />}
          caption={words.holdings}
          columns={holdingColumns(formatter, titleOf)}
          rowKey={({ classToken }) => classToken}
          listHref={hrefOf("/v1/vault/holdings", asked)}
        />
      </Section>
      {requests.data?.length !== 0 && (
        <Fold title={words.queue} lead={words.queueLead} isSection>
          <ListTable
            of={requests}
            caption={words.queue}
            columns={requestColumns(formatter, language)}
            rowKey={({ requestId }) => requestId}
            listHref={hrefOf("/v1/vault/requests", asked)}
          />
        </Fold>
      )}
    </>
  );
}

function holdingColumns(
  { words, cash, coin }: VaultFormatter,
  titleOf: (token: string) => string | undefined,
): Column<VaultHolding>[] {
  const figure = (key: string, title: string, of: (holding: VaultHolding) => string): Column<VaultHolding> => ({
    key,
    title,
    isFigure: true,
    cell: (holding) => cash(BigInt(of(holding))),
    sortBy: (holding) => BigInt(of(holding)),
  });
  return [
    {
      title: words.class,
      cell: ({ symbol, facility, classToken }) => (
        <Link href={`/facilities/${facility}`} style={{ fontWeight: 600 }}>
          {titleOf(classToken) ?? symbol}
        </Link>
      ),
      sortBy: ({ symbol, classToken }) => titleOf(classToken) ?? symbol,
    },
    {
      title: words.held,
      isFigure: true,
      cell: ({ shares, symbol }) => <Amount assets={shares} decimalCount={coin.decimalCount} unit={symbol} />,
    },
    figure("exit", words.atExit, ({ exitAssets }) => exitAssets),
    figure("entry", words.atEntry, ({ entryAssets }) => entryAssets),
    figure("income", words.income, ({ incomeAssets }) => incomeAssets),
    figure("cap", words.cap, ({ facilityCapAssets }) => facilityCapAssets),
    {
      title: words.valued,
      cell: ({ computedAt, isUsable }) => (
        <>
          <When at={computedAt} />{" "}
          <span className={isUsable ? "good" : "warn"}>{isUsable ? words.usable : words.unusable}</span>
        </>
      ),
    },
  ];
}

function requestColumns({ words, shares, cash }: VaultFormatter, language: Language): Column<VaultRequest>[] {
  return [
    { title: words.request, cell: ({ requestId }) => `#${requestId}` },
    { title: words.opened, cell: ({ openedAt }) => <When at={openedAt} /> },
    { title: words.fillableFrom, cell: ({ fillableAt }) => <When at={fillableAt} isLocal /> },
    { title: words.pending, isFigure: true, cell: (one) => shares(BigInt(one.pendingShares)) },
    { title: words.filled, isFigure: true, cell: (one) => percentText(one.filledBps, language) },
    { title: words.paidAmount, isFigure: true, cell: (one) => cash(BigInt(one.claimableAssets)) },
  ];
}
