import { Stack, Text } from "@mantine/core";
import { computeTableAssets, listTablePeriods, type TablePeriod } from "../../../server/model/call/table.ts";
import { dateAt } from "../../../server/model/dates.ts";
import { CALLABLE_STATES } from "../../../server/protocol/financing/cautions.ts";
import { counted } from "../../../server/protocol/plural.ts";
import { BPS, WAD } from "../../../server/protocol/units.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import { CALL_PRICE_WORDS } from "../../../server/wording/callPrices.ts";
import { useApiQuery } from "../../api/api.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Fold } from "../../components/Fold.tsx";
import { Money } from "../../components/Money.tsx";
import { Answered } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { percentText } from "../../format.ts";
import { inBoth, useLanguage, useWords } from "../../language.tsx";

const callPriceWords = inBoth({
  en: {
    title: "Call prices",
    lead: "To end the deal early, the sponsor pays the highest of this table, the appraised value and the tranches' claims. That price is for all lots: it repays the senior tranches first, and the equity gets the rest.",
    loan: "The table does not apply to this loan while its sponsor holds the whole equity.",
    from: "Callable from",
    today: "Price of a call today",
    setBy: (floor: string) => `Set by ${floor}`,
    equity: "Of that, for the whole equity",
    beside: "Before fees. The facility's cash comes on top",
    unknown: "not known",
    unvalued: "The lots have no fresh value",
    until: "For a call before",
    later: "any later day",
    part: "Of the money drawn",
    price: "Least price",
    all: (count: number) => counted(count, "later price"),
  },
  ja: {
    title: "償還価格表",
    lead: "スポンサーが案件を期限前に終了するには、この表の価格、評価額、各トランシェの債権額のうち最も高い額を支払います。これは全ロットの価格で、先にシニアトランシェの返済に充てられ、残額が劣後持分に支払われます。",
    loan: "この融資では、スポンサーが劣後持分の全部を保有している間、この表は適用されません。",
    from: "期限前償還の開始日",
    today: "本日の償還価格",
    setBy: (floor) => `${floor}により決定`,
    equity: "うち劣後持分全体に残る額",
    beside: "手数料の控除前。案件の現金は別に支払われます",
    unknown: "不明",
    unvalued: "ロットの最新の評価額がありません",
    until: "この日より前の償還",
    later: "それ以降",
    part: "引き出し額に対する割合",
    price: "最低価格",
    all: (count) => `残りの${count}件の価格`,
  },
});

const FIRST_ROW_COUNT = 6;

interface CallPricesProps {
  facility: Facility;
  isOpen: boolean;
}

/** The price of a call today and the least prices to come, while a facility with a table of them can still be called. */
export function CallPricesPart({ facility, isOpen }: CallPricesProps) {
  const words = useWords(callPriceWords);
  const { callPrices, callableAt, state, paidOffAt, unwoundAt } = facility;
  if (callPrices === undefined || callableAt === null) return null;
  const isEmpty = callPrices.drawnAssets !== null && facility.lotIds.length === 0;
  if (!CALLABLE_STATES.includes(state) || paidOffAt !== null || unwoundAt !== null || isEmpty) return null;
  return (
    <Fold id="call-prices" title={words.title} lead={words.lead} isSection isOpen={isOpen}>
      <Prices facility={facility} table={callPrices} callableAt={BigInt(callableAt)} />
    </Fold>
  );
}

interface PricesProps {
  facility: Facility;
  table: NonNullable<Facility["callPrices"]>;
  callableAt: bigint;
}

function Prices({ facility, table, callableAt }: PricesProps) {
  const words = useWords(callPriceWords);
  const { language } = useLanguage();
  const outcomes = useApiQuery("/v1/facilities/:address/outcomes", { params: { address: facility.address } });
  const pricesWad = table.pricesWad.map(BigInt);
  const dates = { firstPaymentAt: BigInt(facility.firstPaymentAt), datesAt: facility.datesAt.map(BigInt) };
  const rows = listTablePeriods(pricesWad.length, (index) => dateAt(dates, index), callableAt).filter(
    ({ index, untilAt }) => index >= facility.paymentCount || untilAt === undefined,
  );
  const columns: Column<TablePeriod>[] = [
    { title: words.until, cell: ({ untilAt }) => (untilAt ? <When at={untilAt} isDateOnly /> : words.later) },
    { title: words.part, isFigure: true, cell: ({ index }) => percentText((pricesWad[index]! * BPS) / WAD, language) },
  ];
  const { drawnAssets } = table;
  if (drawnAssets !== null)
    columns.push({
      title: words.price,
      isFigure: true,
      cell: ({ index }) => <Money assets={computeTableAssets(pricesWad, index, BigInt(drawnAssets))} />,
    });
  const showRows = (caption: string, shown: TablePeriod[]) => (
    <DataTable caption={caption} columns={columns} rows={shown} rowKey={({ index }) => String(index)} />
  );
  const others = rows.length > FIRST_ROW_COUNT + 1 ? rows.slice(FIRST_ROW_COUNT) : [];
  return (
    <Stack data-testid="call-prices">
      <Answered of={outcomes}>
        {({ asOfAt, callPrice }) => (
          <Figures perRow={2}>
            {BigInt(asOfAt) < callableAt || drawnAssets === null ? (
              <Figure label={words.from} isText>
                <When at={callableAt} isDateOnly />
              </Figure>
            ) : callPrice === undefined ? (
              <Figure label={words.today} note={words.unvalued} isText>
                {words.unknown}
              </Figure>
            ) : (
              <>
                <Figure label={words.today} note={words.setBy(CALL_PRICE_WORDS[callPrice.binding][language])}>
                  <Money assets={callPrice.priceAssets} />
                </Figure>
                <Figure label={words.equity} note={words.beside}>
                  <Money assets={callPrice.equityAssets} />
                </Figure>
              </>
            )}
          </Figures>
        )}
      </Answered>
      <Text size="sm">{facility.ownership === "loan" ? words.loan : CALL_PRICE_WORDS.scope[language]}</Text>
      {showRows(words.title, rows.slice(0, rows.length - others.length))}
      {others.length > 0 && <Fold title={words.all(others.length)}>{showRows(words.all(others.length), others)}</Fold>}
    </Stack>
  );
}
