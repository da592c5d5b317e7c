import { Group } from "@mantine/core";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { sum } from "../../../server/protocol/bigints.ts";
import type { Portfolio, Position } from "../../../server/schemas/money.ts";
import { useWholeList } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { Amount } from "../../components/Amount.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Empty } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { amountText, percentText, priceText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import { ownShares, vaultsIn } from "./figures.ts";
import { portfolioWords } from "./portfolioWords.ts";
import { TrancheActions, VaultActions } from "./PositionActions.tsx";
import { ProspectText } from "../../parts/tranche/ProspectPair.tsx";
import type { Prospects } from "./useProspects.ts";

const CELLS = ["holding", "shares", "cost", "value", "yearly", "inDefault", "claimable", "actions"] as const;

type Row = { key: string } & Partial<Record<(typeof CELLS)[number], ReactNode>>;

/** The tranches and vaults in which the account has shares or money. A column that no row fills is left out. */
export function PositionsTable({ portfolio, prospects }: { portfolio: Portfolio; prospects: Prospects }) {
  const words = useWords(portfolioWords);
  const rows = useRows(portfolio, prospects);
  const columns = CELLS.filter((key) => rows.some((row) => row[key] !== undefined)).map((key): Column<Row> => ({
    key,
    title: key === "actions" ? "" : words[key],
    isFigure: key !== "holding" && key !== "actions",
    cell: (row) => row[key],
  }));
  return (
    <DataTable
      caption={words.positions}
      columns={columns}
      rows={rows}
      rowKey={({ key }) => key}
      empty={
        <Empty title={words.noPositions}>
          {words.noPositionsHint}
          <Group justify="center" mt="xs">
            <Link href="/">{words.toFacilities}</Link>
          </Group>
        </Empty>
      }
    />
  );
}

function useRows(portfolio: Portfolio, prospects: Prospects): Row[] {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const { coinOf, facilityOf } = useCoins();
  const titleOf = useTrancheTitle();
  const allMarkets = useWholeList("/v1/markets", "after", { query: { limit: 200 } }).data ?? [];
  const moneyCells = (
    of: Pick<Position, "asset" | "costAssets" | "valueAssets" | "unknownCostShares">,
    readyAssets: bigint,
  ) => {
    const money = (assets: bigint | string) => <Amount assets={assets} {...coinOf(of.asset)} />;
    return {
      cost: of.unknownCostShares === undefined ? money(of.costAssets) : words.unknown,
      value: of.valueAssets === null ? words.unknown : money(of.valueAssets),
      claimable: readyAssets === 0n ? undefined : money(readyAssets),
    };
  };
  const prospectCells = (key: string, xirrBps: number | null = null) => {
    const of = prospects.get(key);
    return (
      of && {
        yearly: (
          <>
            <ProspectText of={of} name="yieldBps" />
            {xirrBps !== null && <small>{words.yearlySoFar(percentText(xirrBps, language))}</small>}
          </>
        ),
        inDefault: <ProspectText of={of} name="lossBps" />,
      }
    );
  };
  const tranches = portfolio.positions.flatMap((position): Row[] => {
    const { token, exitPriceWad, valueState = "None", xirrBps } = position;
    const markets = allMarkets.filter(({ params }) => params.collateralToken === token);
    const loans = portfolio.loans.filter(({ marketId }) => markets.some(({ id }) => id === marketId));
    const readyAssets = sum([position.claimableAssets, ...loans.map((loan) => loan.incomeAssets)].map(BigInt));
    // Shares with a loss may still get a recovery, and posted ones are still to be taken back.
    const isRepaid = facilityOf(token)?.state === "Closed" && position.lossAssets === "0" && loans.length === 0;
    if (readyAssets === 0n && (ownShares(position) === 0n || (isRepaid && position.valueAssets === "0"))) return [];
    const cells = moneyCells(position, readyAssets);
    return [
      {
        ...cells,
        key: token,
        holding: (
          <>
            <Link href={`/facilities/${position.facility}`}>{titleOf(token) ?? position.facilityName}</Link>
            <small>{position.symbol}</small>
          </>
        ),
        shares: <Shares position={position} />,
        value: (
          <>
            {cells.value}
            {exitPriceWad !== null && <ValueNote state={valueState} priceWad={exitPriceWad} />}
          </>
        ),
        ...prospectCells(token, xirrBps),
        actions: <TrancheActions position={position} markets={markets} loans={loans} isReady={readyAssets > 0n} />,
      },
    ];
  });
  const vaults = vaultsIn(portfolio).flatMap((vault): Row[] => {
    const { queuedShares, claimableAssets, shareDecimalCount } = vault;
    const shares = BigInt(vault.shares) + BigInt(queuedShares);
    if (shares === 0n && claimableAssets === "0") return [];
    return [
      {
        ...moneyCells(vault, BigInt(claimableAssets)),
        ...prospectCells(vault.asset),
        key: vault.asset,
        holding: (
          <>
            {words.vault}
            <small>{vault.symbol}</small>
          </>
        ),
        shares: (
          <>
            {amountText(shares, shareDecimalCount, language)}
            {queuedShares !== "0" && (
              <span className="unit">{words.queued(amountText(queuedShares, shareDecimalCount, language))}</span>
            )}
          </>
        ),
        actions: <VaultActions vault={vault} />,
      },
    ];
  });
  return [...tranches, ...vaults];
}

function Shares({ position }: { position: Position }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const { postedShares, frozenShares, unlockAt, assetDecimalCount } = position;
  return (
    <>
      {amountText(ownShares(position), assetDecimalCount, language)}
      {postedShares !== "0" && (
        <div className="unit">{words.posted(amountText(postedShares, assetDecimalCount, language))}</div>
      )}
      {frozenShares !== "0" && <span className="unit bad">{words.frozen}</span>}
      {unlockAt !== null && (
        <div className="unit">
          {words.locked} <When at={unlockAt} isLocal />
        </div>
      )}
    </>
  );
}

/** The price behind a value, or why there is none to act on. */
function ValueNote({ state, priceWad }: { state: NonNullable<Position["valueState"]>; priceWad: string }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  if (state === "Usable") return <span className="unit">{words.atPrice(priceText(priceWad, language))}</span>;
  return <span className={state === "Escrow" ? "unit" : "unit warn"}>{words.valueStates[state]}</span>;
}
