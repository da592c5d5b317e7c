import { Alert, Group, SimpleGrid } from "@mantine/core";
import { planDrawnWithdrawal, waitingIn } from "../../../../server/actions/operator/financing.ts";
import { servicingSheet, type SheetRow, type SheetTable } from "../../../../server/actions/sponsor/servicingSheet.ts";
import { PAYING_STATES } from "../../../../server/protocol/deal.ts";
import type { Facility } from "../../../../server/schemas/api.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { useApiQuery } from "../../../api/api.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { StateBadge } from "../../../components/Badges.tsx";
import { DataTable, type Column } from "../../../components/DataTable.tsx";
import { Deadlines } from "../../../components/Deadlines.tsx";
import { Figure } from "../../../components/Figure.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { InMoney, Money } from "../../../components/Money.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered } from "../../../components/States.tsx";
import { useLanguage, useWords } from "../../../language.tsx";
import { useSentence } from "../../../signs.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { ActionLink } from "../../../action/ActionLink.tsx";
import { ReportsTab } from "../../../parts/servicing/ReportsTab.tsx";
import { HolderNotes } from "../../../parts/servicing/HolderNotes.tsx";
import { RunningDebt } from "../../../parts/servicing/RunningDebt.tsx";
import { useChainQuery } from "../../../parts/servicing/useChainQuery.ts";
import { sponsorWords } from "../sponsorWords.ts";

/** A column of texts up to this length is kept on one line. */
const SHORT_LENGTH = 12;

/** A facility after its draws: the next payment date, rent, covenants, duties and monthly reports. */
export function ServicingPart({ facility }: { facility: Facility }) {
  const words = useWords(sponsorWords);
  const { language } = useLanguage();
  const sentence = useSentence();
  const { address, borrower, sponsor } = facility;
  const { account } = useWallet();
  const { data: reader } = useChainQuery(["equity", address], async (context) => {
    const { token, totalShares } = facility.classes.at(-1)!;
    const shares = await context.contracts.classToken(token).balanceOf(context.account);
    return { account: context.account, hasEquity: shares > 0n && shares === BigInt(totalShares) };
  });
  const party = borrower !== null && borrower.toLowerCase() === account?.toLowerCase() ? borrower : sponsor;
  const answer = useApiQuery("/v1/facilities/:address/servicing", { params: { address } });
  return (
    <InMoney of={{ decimalCount: facility.assetDecimalCount, unit: facility.assetSymbol }}>
      <Standing facility={facility} nowAt={answer.data?.asOfAt} />
      <HolderNotes facility={facility} />
      <Answered of={answer}>
        {(servicing) =>
          servicingSheet(facility, servicing, language, reader).map(({ name, title, lead, warning, tables }) => (
            <div key={name} data-testid={name}>
              <Section title={sentence(title)} lead={lead && sentence(lead)}>
                {warning !== undefined && (
                  <Alert color="yellow" mb="md">
                    {sentence(warning)}
                  </Alert>
                )}
                {tables.length > 0 && (
                  <SimpleGrid cols={{ base: 1, md: tables.length }} spacing={48} verticalSpacing="lg">
                    {tables.map((table) => (
                      <SheetRows key={table.heads[0]} table={table} />
                    ))}
                  </SimpleGrid>
                )}
              </Section>
            </div>
          ))
        }
      </Answered>
      <Deadlines facility={address} account={party} limit={50} isOwnOnly />
      <ReportsTab facility={facility} />
      <Fold title={words.allDeadlines} isSection>
        <Deadlines facility={address} />
      </Fold>
    </InMoney>
  );
}

/** The facility's state, and what the visitor can withdraw or repay. */
function Standing({ facility, nowAt }: { facility: Facility; nowAt: string | undefined }) {
  const words = useWords(sponsorWords);
  const { address, asset, state, arrears, callableAt, sponsor, paidOffAt, unwoundAt } = facility;
  const isSponsor = useWallet().account?.toLowerCase() === sponsor.toLowerCase();
  const { data: ownAssets = 0n } = useChainQuery(["waiting", address], async (context) => {
    const { claimAssets, incomeAssets } = await waitingIn(context, address);
    return claimAssets + incomeAssets;
  });
  const isOpen = paidOffAt === null && PAYING_STATES.includes(state) && state !== "Enforcement";
  const isCallable = facility.hasWorkout && isOpen && callableAt !== null && Number(callableAt) <= Number(nowAt);
  const mayPayOff = isSponsor && isCallable;
  const withdraw = planned(words.withdraw, (context) => planDrawnWithdrawal(context, address, asset));
  const buttons = (ownAssets > 0n || mayPayOff) && (
    <Group gap="sm">
      {ownAssets > 0n && <ActionButton size="xs" action={withdraw} />}
      {mayPayOff && (
        <ActionLink action="workout pay-off" fields={{ facility: address }}>
          {words.payOff}
        </ActionLink>
      )}
    </Group>
  );
  const badge = <StateBadge state={state} isInArrears={arrears !== null} isUnwound={unwoundAt !== null} />;
  return (
    <Section title={words.fields.principal} actions={badge} footer={buttons}>
      <RunningDebt facility={facility}>
        <Figure label={words.reserve}>
          <Money assets={facility.reserveAssets} />
        </Figure>
        {ownAssets > 0n && (
          <Figure label={words.yours}>
            <Money assets={ownAssets} />
          </Figure>
        )}
      </RunningDebt>
    </Section>
  );
}

function SheetRows({ table: { heads, rows, firstFigure = Infinity } }: { table: SheetTable }) {
  const sentence = useSentence();
  const columns = heads.map((title, place): Column<SheetRow> => ({
    key: title,
    title,
    isFigure: place >= firstFigure,
    wraps: place < firstFigure && rows.some(({ cells }) => place === 0 || cells[place]!.length > SHORT_LENGTH),
    cell: ({ cells, account, isAmiss, isTotal }) => (
      <span
        className={isAmiss ? "bad" : undefined}
        style={{ fontWeight: isTotal ? 600 : undefined, whiteSpace: place >= firstFigure ? "nowrap" : undefined }}
      >
        {sentence(cells[place]!)}
        {place === 0 && account && (
          <>
            : <AddressText value={account} />
          </>
        )}
      </span>
    ),
  }));
  return (
    <div style={{ minWidth: 0 }}>
      <DataTable caption={heads[0]!} columns={columns} rows={[...rows]} rowKey={(row) => String(rows.indexOf(row))} />
    </div>
  );
}
