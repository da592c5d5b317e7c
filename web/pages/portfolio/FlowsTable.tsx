import type { BasisMethod, Flow, Portfolio } from "../../../server/schemas/money.ts";
import { useList } from "../../api/api.tsx";
import { Amount } from "../../components/Amount.tsx";
import { ListTable, type Column } from "../../components/DataTable.tsx";
import { When } from "../../components/When.tsx";
import { amountText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { portfolioWords } from "./portfolioWords.ts";

interface FlowsProps {
  account: string;
  method: BasisMethod;
  portfolio: Portfolio;
}

/** The history of the account's shares. */
export function FlowsTable({ account, method, portfolio }: FlowsProps) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const asked = { params: { address: account }, query: { method } };
  const flows = useList("/v1/accounts/:address/flows", "after", asked);
  const decimalsOf = ({ asset }: Flow) => portfolio.totals.find((one) => one.asset === asset)?.assetDecimalCount ?? 0;
  const money = (flow: Flow, assets: string) =>
    assets === "0" ? null : <Amount assets={assets} decimalCount={decimalsOf(flow)} unit={flow.assetSymbol} />;
  const shares = (flow: Flow, count: string) => (count === "0" ? null : amountText(count, decimalsOf(flow), language));
  const columns: Column<Flow>[] = [
    { title: words.at, cell: ({ at }) => <When at={at} /> },
    { title: words.kind, cell: ({ kind }) => words.kinds[kind] },
    { title: words.holding, cell: ({ symbol }) => symbol },
    { title: words.shares, isFigure: true, cell: (flow) => shares(flow, flow.shares) },
    { title: words.assets, isFigure: true, cell: (flow) => money(flow, flow.assets) },
    { title: words.accrued, isFigure: true, cell: (flow) => money(flow, flow.accruedAssets) },
    { title: words.income, isFigure: true, cell: (flow) => money(flow, flow.incomeAssets) },
    {
      title: words.cost,
      isFigure: true,
      cell: (flow) => (flow.unknownCostShares === undefined ? money(flow, flow.basisAssets) : words.unknown),
    },
    {
      title: words.gain,
      isFigure: true,
      cell: (flow) => (flow.uncertainGainAssets === undefined ? money(flow, flow.gainAssets) : words.unknown),
    },
    { title: words.held, isFigure: true, cell: (flow) => amountText(flow.heldShares, decimalsOf(flow), language) },
  ];
  return <ListTable of={flows} caption={words.history} columns={columns} rowKey={({ key }) => key} />;
}
