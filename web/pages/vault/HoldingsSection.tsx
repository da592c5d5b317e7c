import type { ReactNode } from "react";
import { Link } from "wouter";
import type { TrancheOutlook, VaultProspects } from "../../../server/actions/shares/prospects.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import type { VaultHolding } from "../../../server/schemas/exchange.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { hrefOf, type Answer } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { StateBadge } from "../../components/Badges.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty, Loading } from "../../components/States.tsx";
import { TableLink } from "../../components/TableLink.tsx";
import { amountText, dateText, percentText, timeText } from "../../format.ts";
import { lossText } from "../../parts/tranche/trancheTexts.ts";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import { useUnitText } from "../../signs.tsx";
import { findPartBps, useVaultQuery, type VaultFormatter } from "./vaultFormatter.tsx";

/** A tranche that the vault may hold, or else its cash. */
interface Row {
  readonly holding?: VaultHolding;
  readonly assets: bigint;
}

interface HoldingsProps {
  formatter: VaultFormatter;
  holdings: Answer<VaultHolding[]>;
  prospects: VaultProspects | undefined;
}

/** What the vault holds, with the yield and the loss of each tranche. */
export function HoldingsSection({ formatter, holdings, prospects }: HoldingsProps) {
  const { words, language, vault, coin } = formatter;
  const { facilityOf } = useCoins();
  const unitText = useUnitText();
  const listed = holdings.data ?? [];
  const incomeAssets = sum(listed.map((one) => BigInt(one.incomeAssets)));
  const cashAssets = BigInt(vault.cashAssets) + incomeAssets;
  const columns = useColumns(formatter, prospects, incomeAssets);
  const held = listed.filter(({ shares }) => shares !== "0");
  const facilityCount = new Set(held.map(({ facility }) => facility)).size;
  const only = facilityCount === 1 ? facilityOf(held[0]!.classToken) : undefined;
  const toTitle = findPartBps(vault, cashAssets) < 5 ? words.allIn : words.onlyIn;
  const several = facilityCount > 1 ? words.spreadOver(facilityCount) : words.holdings;
  const rows = listed.map((holding) => ({ holding, assets: BigInt(holding.exitAssets) }));
  return (
    <Section
      title={only === undefined ? several : toTitle(shownName(only.name, language))}
      lead={`${facilityCount === 1 ? words.noSpread : ""} ${words.valuesIn(unitText(coin.unit))}`}
      actions={<TableLink href={hrefOf("/v1/vault/holdings", useVaultQuery())} />}
      footer={held.length > 0 && <small>{words.assumes}</small>}
      className="vault-holdings"
    >
      <Answered of={holdings} empty={<Empty title={words.noHoldings} />}>
        {() => (
          <DataTable<Row>
            caption={words.holdings}
            columns={rows.length > 1 ? columns : columns.map((column) => ({ ...column, sortBy: undefined }))}
            rows={[...rows, { assets: cashAssets }]}
            rowKey={({ holding }) => holding?.classToken ?? "cash"}
          />
        )}
      </Answered>
    </Section>
  );
}

function useColumns(formatter: VaultFormatter, prospects: VaultProspects | undefined, incomeAssets: bigint) {
  const { words, language, vault, coin, brief } = formatter;
  const { facilityOf } = useCoins();
  const titleOf = useTrancheTitle();
  const toName = (holding: VaultHolding) => titleOf(holding.classToken) ?? holding.symbol;
  const toHolding = (holding: VaultHolding) => {
    const facility = facilityOf(holding.classToken);
    return (
      <>
        <Link href={`/facilities/${holding.facility}`} className="link">
          {toName(holding)}
        </Link>{" "}
        {facility && (
          <StateBadge
            state={facility.state}
            isInArrears={facility.arrears !== null}
            isUnwound={facility.unwoundAt !== null}
          />
        )}
        <small>{words.heldShares(amountText(holding.shares, coin.decimalCount, language), holding.symbol)}</small>
      </>
    );
  };
  const toValueNotes = ({ exitAssets, entryAssets, computedAt, isUsable }: VaultHolding) => (
    <>
      {entryAssets !== exitAssets && <small>{words.atEntry(brief(BigInt(entryAssets), 2))}</small>}
      {computedAt !== "0" && (
        <small title={timeText(computedAt, language)}>{words.valuedOn(dateText(computedAt, language, "day"))}</small>
      )}
      {!isUsable && <small className="warn">{words.unusable}</small>}
    </>
  );
  const ofTranche = (title: string, show: (tranche: TrancheOutlook) => ReactNode): Column<Row> => ({
    title,
    isFigure: true,
    cell({ holding }) {
      if (holding === undefined) return null;
      if (holding.shares === "0") return "—";
      if (prospects === undefined) return <Loading lineCount={1} />;
      const tranche = prospects.tranches.find(({ classToken }) => classToken === holding.classToken);
      return (tranche && show(tranche)) ?? words.unknown;
    },
  });
  const columns: Column<Row>[] = [
    {
      title: words.holding,
      cell: ({ holding }) => (holding ? toHolding(holding) : <b>{words.cashRow}</b>),
      sortBy: ({ holding }) => (holding ? toName(holding) : words.cashRow),
    },
    { title: words.part, isFigure: true, cell: ({ assets }) => percentText(findPartBps(vault, assets), language, 1) },
    {
      title: words.value,
      isFigure: true,
      cell: ({ holding, assets }) => (
        <>
          <b>{brief(assets, 2)}</b>
          {holding && toValueNotes(holding)}
          {!holding && incomeAssets > 0n && <small>{words.toCollect(brief(incomeAssets, 2))}</small>}
        </>
      ),
      sortBy: ({ assets }) => assets,
    },
    {
      title: words.cap,
      isFigure: true,
      cell: ({ holding }) => holding && brief(BigInt(holding.facilityCapAssets), 2),
      sortBy: ({ holding }) => BigInt(holding?.facilityCapAssets ?? 0),
    },
    ofTranche(words.yieldColumn, ({ yieldBps }) => (yieldBps === null ? null : percentText(yieldBps, language))),
    ofTranche(words.lossColumn, ({ lossBps }) =>
      lossBps === null ? null : <span className={lossBps === 0 ? "" : "bad"}>{lossText(lossBps, language)}</span>,
    ),
    ofTranche(words.lastPayment, ({ maturityAt }) => maturityAt && dateText(maturityAt, language, "month")),
  ];
  return columns;
}
