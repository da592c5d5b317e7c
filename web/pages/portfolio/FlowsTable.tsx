import type { HistoryRow } from "../../../server/schemas/accountHistory.ts";
import type { BasisMethod } from "../../../server/schemas/money.ts";
import { nameActivity } from "../../../server/wording/papers/statementWords.ts";
import { useList } from "../../api/api.tsx";
import { Amount } from "../../components/Amount.tsx";
import { ListTable, type Column } from "../../components/DataTable.tsx";
import { When } from "../../components/When.tsx";
import { amountText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { portfolioWords } from "./portfolioWords.ts";

/** The history of the account's shares, deposits and loans. */
export function FlowsTable({ account, method }: { account: string; method: BasisMethod }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const history = useList("/v1/accounts/:address/history", "after", {
    params: { address: account },
    query: { method },
  });
  const money = (row: HistoryRow, assets: string) =>
    assets === "0" ? null : <Amount assets={assets} decimalCount={row.assetDecimalCount} unit={row.assetSymbol} />;
  const shares = (row: HistoryRow, count: string | null) => count && amountText(count, row.shareDecimalCount, language);
  const hasHeldMoney = history.data?.some(({ heldAssets }) => heldAssets !== "0") === true;
  const figure = (title: string, cell: Column<HistoryRow>["cell"]) => ({ key: title, title, isFigure: true, cell });
  const columns: Column<HistoryRow>[] = [
    { title: words.at, cell: ({ at }) => <When at={at} /> },
    { title: words.kind, wraps: true, cell: (row) => nameActivity(row, language) },
    { title: words.holding, cell: ({ symbol }) => symbol },
    figure(words.shares, (row) => shares(row, row.shares === "0" ? null : row.shares)),
    figure(words.assets, (row) => money(row, row.assets)),
    figure(words.accrued, (row) => money(row, row.accruedAssets)),
    ...(hasHeldMoney ? [figure(words.heldChange, (row) => money(row, row.heldAssets))] : []),
    figure(words.income, (row) => money(row, row.incomeAssets)),
    figure(words.cost, (row) => (row.unknownCostShares === undefined ? money(row, row.basisAssets) : words.unknown)),
    figure(words.gain, (row) => (row.uncertainGainAssets === undefined ? money(row, row.gainAssets) : words.unknown)),
    figure(words.held, (row) => shares(row, row.heldShares)),
  ];
  return <ListTable of={history} caption={words.history} columns={columns} rowKey={({ key }) => key} />;
}
