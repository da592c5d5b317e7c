import { Group, Table, VisuallyHidden } from "@mantine/core";
import { Link } from "wouter";
import { debtsIn, netValueOf, ownProspectOf } from "../../../server/model/netValue.ts";
import type { Wealth } from "../../../server/schemas/money.ts";
import { useIsOlderSystem } from "../../api/olderSystem.ts";
import { Caution } from "../../components/Hint.tsx";
import { Section } from "../../components/Section.tsx";
import { Empty } from "../../components/States.tsx";
import { TableFrame } from "../../components/TableFrame.tsx";
import { useWords } from "../../language.tsx";
import { lendWords } from "../../parts/loans/lendWords.ts";
import { ProspectText } from "../../parts/tranche/ProspectText.tsx";
import { Bare, useBareText } from "./amounts.tsx";
import { hasDeposit, listTranches, listVaults, sumRepaying, type Books } from "./holdings.ts";
import { portfolioWords } from "./portfolioWords.ts";
import { FacilityLoanRow, FIGURE_COLUMNS, LentRow, LoanRow, Lost, Row, TrancheRow, VaultRow } from "./PositionRows.tsx";
import { useProspects, type Prospects } from "./useProspects.ts";

interface TableProps {
  /** The account's books in one token. */
  books: Books;
  of: Wealth;
}

/** All that the account owns and owes in one token, down to its net value. */
export function PositionsTable({ books, of, claimsApart }: TableProps & { claimsApart: boolean }) {
  const [words, lend] = [useWords(portfolioWords), useWords(lendWords)];
  const prospects = useProspects(books.portfolio);
  const { loans, facilityLoans = [] } = books.portfolio;
  const lent = loans.filter(hasDeposit);
  const pledged = loans.filter((loan) => loan.borrowAssets !== "0" || loan.collateralShares !== "0");
  const owes = of.debtAssets !== "0" || of.facilityDebtAssets !== "0";
  const repayingAssets = sumRepaying(books.portfolio, of.asset);
  const readyAssets = BigInt(of.claimableAssets) - repayingAssets;
  const held = { prospects, claimsApart };
  const rows = [
    ...listTranches(books).map((one) => <TrancheRow key={one.position.token} of={one} {...held} />),
    ...listVaults(books).map((one) => <VaultRow key={one.asset} of={one} prospects={prospects} />),
    ...lent.map((one) => <LentRow key={`lent ${one.marketId}`} books={books} of={one} prospects={prospects} />),
    of.heldAssets !== "0" && (
      <Row key="held" title={words.heldMoney} note={words.heldNote} value={<Bare assets={of.heldAssets} />} />
    ),
    readyAssets > 0n && <Row key="claim" title={words.claimable} value={<Bare assets={readyAssets} />} />,
    repayingAssets > 0n && <Row key="repaying" title={words.repaying} value={<Bare assets={repayingAssets} />} />,
    ...pledged.map((one) => <LoanRow key={one.marketId} books={books} of={one} />),
    ...facilityLoans.map((one) => <FacilityLoanRow key={one.facility} of={one} />),
  ].filter((row) => row !== false);
  const footer = (
    <Caution lead={owes ? words.debtRisk : words.risk}>
      <br />
      {lent.length > 0 && `${lend.canTakeAll} ${lend.ofTodaysLoans} `}
      {words.accruedNote} {words.notCounted}
    </Caution>
  );
  return (
    <Section title={words.owned} lead={rows.length > 0 ? words.ownedLead : undefined} footer={footer} className="owned">
      {rows.length === 0 && <NoPositions />}
      <TableFrame label={words.positionsIn(of.assetSymbol)}>
        <Table className="table figures" verticalSpacing={11} horizontalSpacing="sm">
          <Table.Thead>
            <Table.Tr>
              <Table.Th scope="col" data-title="">
                {words.holding}
              </Table.Th>
              {FIGURE_COLUMNS.map((column) => (
                <Table.Th key={column} scope="col" className="end" data-title={column === "value" ? "" : words[column]}>
                  {words[column]}
                </Table.Th>
              ))}
              <Table.Th scope="col" data-title="">
                <VisuallyHidden>{words.actions}</VisuallyHidden>
              </Table.Th>
            </Table.Tr>
          </Table.Thead>
          <Table.Tbody>
            {rows}
            {rows.length > 0 && <TotalRow books={books} of={of} prospects={prospects} owes={owes} />}
            <Row className="quiet" title={words.walletCash} value={<Bare assets={of.cashAssets} />} />
            <Row
              className="quiet"
              title={words.netWithCash}
              value={<Bare assets={netValueOf(of, of.assetDecimalCount)} />}
            />
          </Table.Tbody>
        </Table>
      </TableFrame>
    </Section>
  );
}

/** The sum of the rows above, with the yield and the loss of the account's own money. */
function TotalRow({ books, of, prospects, owes }: TableProps & { prospects: Prospects; owes: boolean }) {
  const words = useWords(portfolioWords);
  const text = useBareText();
  const holdings = [...prospects.values()];
  const own = {
    ...ownProspectOf(holdings, debtsIn(books.portfolio, of.asset)),
    isLoading: holdings.some(({ isLoading }) => isLoading),
  };
  const isOwing = owes && own.ownAssets !== null && own.ownAssets <= 0n;
  const base = own.ownAssets === null ? words.unknown : text(own.ownAssets);
  const figure = (name: "yieldBps" | "lossBps", tone: string) => (
    <b className={`figure small ${own[name] === null ? "" : tone}`}>
      {isOwing && own[name] === null ? "—" : <ProspectText of={own} name={name} />}
    </b>
  );
  return (
    <Row
      className="all"
      title={owes ? words.afterDebt : words.inAll}
      value={
        <b className="figure small">
          <Bare assets={netValueOf({ ...of, cashAssets: "0" }, of.assetDecimalCount)} />
        </b>
      }
      {...(holdings.length > 0 && {
        note: isOwing ? words.noOwnMoney : (owes ? words.onOwnMoney : words.onInvestments)(base),
        yearly: figure("yieldBps", (own.yieldBps ?? 0) < 0 ? "loss" : "yield"),
        inDefault: (
          <>
            {figure("lossBps", own.lossBps === 0 ? "" : "loss")}
            <Lost loss={own.loss} assets={own.ownAssets} />
          </>
        ),
      })}
    />
  );
}

export function NoPositions() {
  const words = useWords(portfolioWords);
  const isOlderSystem = useIsOlderSystem();
  return (
    <Empty title={words.noPositions}>
      {!isOlderSystem && words.noPositionsHint}
      <Group justify="center" mt="xs">
        <Link href="/">{words.toFacilities}</Link>
      </Group>
    </Empty>
  );
}
