import { Stack } from "@mantine/core";
import { Link } from "wouter";
import { isLive } from "../../../server/actions/trading/orders.ts";
import { counted } from "../../../server/protocol/plural.ts";
import type { OrderRecord } from "../../../server/schemas/exchange.ts";
import { useWholeList } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { DataTable } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Problem } from "../../components/States.tsx";
import { inBoth, useLanguage, useWords } from "../../language.tsx";
import { columnsOf } from "../../parts/tranche/trade/OwnOrders.tsx";
import { useTradeFormatter, type TradeProps } from "../../parts/tranche/trade/tradeFormatter.tsx";
import { tradeHref } from "../../parts/tranche/tradeHref.ts";
import { fullName } from "../../parts/tranche/trancheTexts.ts";

const orderWords = inBoth({
  en: {
    title: "Open orders",
    lead: "Others can take these until they end, or until you cancel them.",
    hours: "GPU-hours",
    standing: (count: number) => counted(count, "standing order"),
    bids: (count: number) => counted(count, "bid"),
    resales: (count: number) => counted(count, "resale"),
    comma: ", ",
    notCounted: "Your net value leaves out GPU-hours, and the money that their orders and bids hold.",
  },
  ja: {
    title: "有効な注文",
    lead: "期限が来るか取り消すまで、約定する可能性があります。",
    hours: "GPU時間",
    standing: (count) => `指値注文${count}件`,
    bids: (count) => `入札${count}件`,
    resales: (count) => `転売${count}件`,
    comma: "、",
    notCounted: "GPU時間と、その注文や入札に預けた資金は、純資産に含まれません。",
  },
});

/** The account's orders for shares that have not ended, and what it has open in the compute market. */
export function OpenOrders({ account }: { account: string }) {
  const words = useWords(orderWords);
  const { facilityOf } = useCoins();
  const own = { params: { address: account }, query: { limit: 200 } };
  // An order that cannot be filled now, as for lack of money, can be filled later.
  const orders = useWholeList("/v1/orders", "before", { query: { maker: account, status: "all", limit: 200 } });
  const standing = useWholeList("/v1/compute/accounts/:address/orders", "before", own);
  const bids = useWholeList("/v1/compute/accounts/:address/bids", "before", own);
  const resales = useWholeList("/v1/compute/listings", "before", { query: { seller: account, limit: 200 } });
  const live = (orders.data ?? []).filter(({ status }) => isLive(status));
  const tranches = [...Map.groupBy(live, ({ order }) => order.shareToken)].flatMap(([token, rows]) => {
    const facility = facilityOf(token);
    const of = facility?.classes.find((one) => one.token === token);
    return facility && of ? [<TrancheOrders key={token} facility={facility} of={of} rows={rows} />] : [];
  });
  const describe = (text: (count: number) => string, rows: readonly unknown[] = []) =>
    rows.length === 0 ? [] : [text(rows.length)];
  const hours = [
    ...describe(
      words.standing,
      standing.data?.filter(({ heldAssets }) => heldAssets !== "0"),
    ),
    ...describe(
      words.bids,
      bids.data?.filter(({ state }) => state === "Open"),
    ),
    ...describe(words.resales, resales.data),
  ];
  const failed = [orders, standing, bids, resales].find(({ problem }) => problem !== undefined);
  if (tranches.length + hours.length === 0 && failed === undefined) return null;
  return (
    <Section title={words.title} lead={words.lead}>
      <Stack>
        {failed?.problem && <Problem problem={failed.problem} onRetry={failed.retry} />}
        {tranches}
        {hours.length > 0 && (
          <div>
            <h3>{words.hours}</h3>
            <p>
              <Link href="/compute/hours">{hours.join(words.comma)}</Link>
            </p>
            <small>{words.notCounted}</small>
          </div>
        )}
      </Stack>
    </Section>
  );
}

function TrancheOrders({ facility, of, rows }: TradeProps & { rows: OrderRecord[] }) {
  const name = fullName({ facility, language: useLanguage().language }, of);
  const columns = columnsOf(useTradeFormatter({ facility, of }));
  return (
    <div>
      <h3>
        <Link href={tradeHref(facility.address, of.classIndex)}>{name}</Link>
      </h3>
      <DataTable caption={name} columns={columns} rows={rows} rowKey={({ orderHash }) => orderHash} />
    </div>
  );
}
