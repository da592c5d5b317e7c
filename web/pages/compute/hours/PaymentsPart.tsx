import type { HoursPayment } from "../../../../server/schemas/compute/holdings.ts";
import { useList } from "../../../api/api.tsx";
import { ListTable, type Column } from "../../../components/DataTable.tsx";
import { Section } from "../../../components/Section.tsx";
import { When } from "../../../components/When.tsx";
import { inBoth, useWords } from "../../../language.tsx";
import { useFormatter } from "../../../parts/compute/formatter.tsx";
import { SeriesLink } from "../../../parts/compute/SeriesLink.tsx";

const paymentWords = inBoth({
  en: {
    title: "Your payments",
    lead: "What you have paid and got in this market. What a seller's hours earn is in its lot's income.",
    at: "Time",
    kind: "Activity",
    amount: "Amount",
    held: (money: string) => `The premium of ${money} is paid once the hours are settled as delivered.`,
    kinds: {
      Bought: "Bought",
      BoughtResale: "Bought from a resale",
      Resold: "Resold",
      PremiumPaid: "Premium of a resale",
      PremiumReturned: "Premium returned for missed hours",
      OrderPlaced: "Standing order placed",
      OrderReturned: "Rest of a standing order",
      BidPlaced: "Bid placed",
      BidReturned: "Rest of a bid",
      Refunded: "Refund",
      BondPosted: "Bond posted",
      BondWithdrawn: "Bond withdrawn",
      Kept: "Refused by the token, and kept for you",
      Collected: "Kept money collected",
    },
  },
  ja: {
    title: "入出金",
    lead: "この市場での支払いと受取です。売り手のGPU時間の売上は、ロットの収入に計上されます。",
    at: "時刻",
    kind: "内容",
    amount: "金額",
    held: (money) => `上乗せ分の${money}は、提供済みとして精算された後に支払われます。`,
    kinds: {
      Bought: "購入",
      BoughtResale: "転売からの購入",
      Resold: "転売",
      PremiumPaid: "転売の上乗せ分",
      PremiumReturned: "未提供による上乗せ分の返金",
      OrderPlaced: "指値注文",
      OrderReturned: "指値注文の残額の返金",
      BidPlaced: "入札",
      BidReturned: "入札の残額の返金",
      Refunded: "返金",
      BondPosted: "保証金の差入",
      BondWithdrawn: "保証金の引出",
      Kept: "トークンが拒否したため市場が保管",
      Collected: "保管金の受取",
    },
  },
});

/** Each movement of an account's money in the compute market. It is shown only if there is any. */
export function PaymentsPart({ address }: { address: string }) {
  const { words: market, period, cash } = useFormatter();
  const words = useWords(paymentWords);
  const payments = useList("/v1/compute/accounts/:address/payments", "before", { params: { address } });
  // The rights above already ask the visitor to sign in.
  if ((payments.data ?? []).length === 0 && (payments.problem?.status ?? 401) === 401) return null;
  const columns: Column<HoursPayment>[] = [
    {
      title: words.kind,
      wraps: true,
      cell: ({ kind, heldAssets }) => (
        <>
          {words.kinds[kind]}
          {heldAssets !== "0" && <small style={{ display: "block" }}>{words.held(cash(heldAssets))}</small>}
        </>
      ),
    },
    { title: words.amount, isFigure: true, cell: ({ assets }) => cash(assets) },
    { title: words.at, cell: ({ paidAt }) => <When at={paidAt} /> },
    {
      title: market.hours,
      wraps: true,
      cell: ({ fromAt, untilAt }) => fromAt && untilAt && period({ fromAt, untilAt }),
    },
    { title: market.gpus, isFigure: true, cell: ({ gpuCount }) => gpuCount },
    { title: market.series, wraps: true, cell: ({ series }) => series && <SeriesLink of={series} /> },
  ];
  return (
    <Section title={words.title} lead={words.lead}>
      <ListTable of={payments} caption={words.title} columns={columns} rowKey={({ eventId }) => eventId} />
    </Section>
  );
}
