import { inBoth } from "../../../language.tsx";

/** Texts about a facility's operating budget and its meters. */
export const energyWords = inBoth({
  en: {
    title: "Energy and operating costs",
    lead: "The budget that the sponsor signed, beside what the meters counted.",
    month: "Month",
    noLots: "No pledged lot was in service in this month.",
    TripleNet: (lots: string) => `Triple-net lots: ${lots}. The lessee pays for their power and space.`,
    NoBudget: (lots: string) => `Lots without a published budget: ${lots}. What they cost to run is not counted here.`,
    cost: "Cost with metered power",
    ofBudget: "Budget",
    fee: "Fee earned",
    feeNote: (share: string, rent: string, isInvoiced: boolean) =>
      `${share} of ${rent} of rent${isInvoiced ? "" : ", not all invoiced yet"}`,
    left: "Fee less cost",
    leftNote: "The operator keeps a surplus and bears a shortfall.",
    pueTenth: "0.1 of PUE is worth",
    pueTenthNote: "Saved in this period if the PUE is that much lower, spent if it is higher.",
    item: "Item",
    metered: "Metered",
    difference: "Difference",
    servers: "Energy of the servers",
    site: "Energy at the site",
    power: (price: string) => `Power at ${price} a MWh`,
    unmeasured: (hours: string) => `Power for unmeasured GPU-hours (${hours})`,
    colocation: "Colocation",
    other: "Staff, spares and insurance",
    atBudget: "Counted as budgeted",
    variances: (load: string, pue: string) =>
      `Of the difference in power, ${load} comes from the servers' load and ${pue} from the PUE.`,
    paid: (amount: string) =>
      `The fee is paid once its rent is collected, usually in a later month. Paid during the month shown: ${amount}.`,
    source: (from: string, until: string, version: number) =>
      `From ${from} until ${until}, with the budget of prospectus version ${version}. The PUE is the factor that the oracles publish for the site, and the price is the budget's. Neither is read from a bill. To recompute:`,
  },
  ja: {
    title: "電力と運営費",
    lead: "スポンサーが署名した予算と、メーターの計測値を比較します。",
    month: "対象月",
    noLots: "この月に稼働していた担保ロットはありません。",
    TripleNet: (lots: string) => `トリプルネットのロット：${lots}。電力と設置場所の費用はリース先が負担します。`,
    NoBudget: (lots: string) => `予算が公開されていないロット：${lots}。その運営費はここに含まれません。`,
    cost: "運営費（計測電力ベース）",
    ofBudget: "予算",
    fee: "発生した手数料",
    feeNote: (share: string, rent: string, isInvoiced: boolean) =>
      `賃料${rent}の${share}${isInvoiced ? "" : "（未請求分を含む）"}`,
    left: "手数料と運営費の差額",
    leftNote: "余剰も不足もGPU事業者に帰属します。",
    pueTenth: "PUE 0.1あたりの金額",
    pueTenthNote: "対象期間の金額です。PUEが0.1下がれば節約、上がれば追加の費用になります。",
    item: "項目",
    metered: "計測値",
    difference: "差異",
    servers: "サーバーの電力量",
    site: "拠点での電力量",
    power: (price: string) => `電気料金（1 MWhあたり${price}）`,
    unmeasured: (hours: string) => `未計測の${hours} GPU時間の電気料金`,
    colocation: "コロケーション費",
    other: "人件費・予備部品・保険料",
    atBudget: "予算どおりに計上する費用",
    variances: (load: string, pue: string) =>
      `電気料金の差異のうち、${load}はサーバーの負荷、${pue}はPUEによるものです。`,
    paid: (amount: string) => `手数料は賃料の回収後、通常は翌月以降に支払われます。対象月中の支払額は${amount}です。`,
    source: (from: string, until: string, version: number) =>
      `対象期間は${from}から${until}まで、予算は目論見書の第${version}版のものです。PUEはオラクルが公開する拠点の係数、単価は予算の値で、いずれも請求書に基づくものではありません。再計算するには：`,
  },
});
