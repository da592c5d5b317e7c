import type { LotBudget } from "../schemas/energy.ts";
import { pueText } from "./energyLines.ts";

// The sentences about an operating budget that the portal shares with the commands and the notices.

type Amount = (assets: string) => string;

const en = {
  title: "Operating budget",
  row: (row: LotBudget, amount: Amount) =>
    `${row.lotId === "0" ? "For every" : `Lot ${row.lotId},`} ${row.gpuCount} × ${row.model}: the servers draw ${row.itW / 1000} kW at a PUE of ${pueText(row.pueE4)}, and a MWh costs ${amount(row.mwhPriceAssets)}. ` +
    `A month's colocation costs ${amount(row.colocationAssets)}, and staff, spares and insurance ${amount(row.otherAssets)}.`,
  overFeeTitle: "Operating costs are above the fee",
  overFee: (month: string, cost: string, fee: string, budgeted: string) =>
    `Operating costs with metered power are ${cost} in ${month}, but the fee for them is ${fee}. The budget is ${budgeted}. ` +
    "The operator bears the shortfall, and the rent is at risk if it cannot pay its site.",
};

const ja: typeof en = {
  title: "運営予算",
  row: (row, amount) =>
    `${row.lotId === "0" ? `${row.model} ${row.gpuCount}基あたり` : `ロット${row.lotId}（${row.model} ${row.gpuCount}基）`}：サーバーの消費電力${row.itW / 1000} kW、PUE ${pueText(row.pueE4)}、電力単価は1 MWhあたり${amount(row.mwhPriceAssets)}。` +
    `月額のコロケーション費は${amount(row.colocationAssets)}、人件費・予備部品・保険料は${amount(row.otherAssets)}です。`,
  overFeeTitle: "運営実費が運営報酬を上回っています",
  overFee: (month, cost, fee, budgeted) =>
    `${month}の運営実費は計測電力ベースで${cost}ですが、それに充てる運営報酬は${fee}です。予算は${budgeted}です。` +
    "不足分はGPU事業者が負担します。拠点への支払いができなくなると、賃料が止まるおそれがあります。",
};

export const BUDGET_WORDS = { en, ja };
