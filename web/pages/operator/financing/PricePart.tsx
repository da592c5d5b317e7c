import { Group, List, Stack, Text } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { roundedColumns } from "../../../../server/wording/shownAmounts.ts";
import type { Advance } from "../../../../server/schemas/operators.ts";
import { RENT_USES, type Price } from "../../../../server/schemas/price.ts";
import { PRICE_WORDS, priceAssumptions, priceWarnings } from "../../../../server/wording/priceWords.ts";
import { useApiQuery } from "../../../api/api.tsx";
import { Amount } from "../../../components/Amount.tsx";
import { AmountField, useAmountInput } from "../../../components/AmountField.tsx";
import { DataTable } from "../../../components/DataTable.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { Answered } from "../../../components/States.tsx";
import { amountText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { useUnitText } from "../../../signs.tsx";
import type { Money } from "../../../parts/fleet/money.ts";
import { financingWords } from "../../../parts/servicing/financingWords.ts";
import { usePriceFormatter } from "../../../parts/servicing/usePriceFormatter.ts";

const TYPING_MS = 400;

/** What a pledge to one facility would cost the lot's operator. */
export function PricePart({ lotId, advance, money }: { lotId: string; advance: Advance; money: Money }) {
  const words = useWords(financingWords);
  const { language } = useLanguage();
  const draw = useAmountInput(money.decimalCount);
  const rent = useAmountInput(money.decimalCount);
  const [drawAssets] = useDebouncedValue(draw.units?.toString(), TYPING_MS);
  const [rentAssets] = useDebouncedValue(rent.units?.toString(), TYPING_MS);
  const answer = useApiQuery("/v1/lots/:lotId/financing/:address", {
    params: { lotId, address: advance.facility },
    query: { drawAssets, rentAssets },
  });
  return (
    <Stack gap="sm" className="surface" p="md" data-testid="price">
      <h3>{words.priceTitle}</h3>
      <Group align="flex-start">
        <AmountField label={words.priceDraw} input={draw} unit={money.unit} />
        <AmountField label={words.priceRent} input={rent} unit={money.unit} />
      </Group>
      <Answered of={answer}>
        {({ gap, price }) =>
          price === null ? (
            <Text size="sm">{PRICE_WORDS[language].gaps[gap!]}</Text>
          ) : (
            <Forecast name={advance.name} price={price} money={money} />
          )
        }
      </Answered>
    </Stack>
  );
}

type Row = Price["totals"] & { readonly title: string; readonly owedAssets?: string };

function Forecast({ name, price, money }: { name: string; price: Price; money: Money }) {
  const { language } = useLanguage();
  const unitText = useUnitText();
  const caption = useWords(financingWords).priceDates(unitText(money.unit));
  const words = PRICE_WORDS[language];
  const digits = (assets: string) => amountText(assets, money.decimalCount, language);
  const format = usePriceFormatter(money);
  const uses = RENT_USES.filter((use) => use !== "otherLotsAssets" || price.lotCount > 1);
  const rows = roundedColumns(price.dates, uses, money.decimalCount).map((date) => ({
    ...date,
    title: format.day(date.dueAt),
  }));
  return (
    <>
      <Figures perRow={5}>
        <Figure label={words.rate}>{format.percent(price.allInRateBps)}</Figure>
        <Figure label={words.deposit}>
          <Amount assets={price.depositAssets} {...money} />
        </Figure>
        <Figure label={words.cost}>
          <Amount assets={price.totalCostAssets} {...money} />
        </Figure>
        <Figure label={words.uses.backAssets}>
          <Amount assets={price.totals.backAssets} {...money} />
        </Figure>
        <Figure label={words.free} tone={price.freeAt === null ? "bad" : undefined} isText>
          {price.freeAt === null ? words.notFree : format.day(price.freeAt)}
        </Figure>
      </Figures>
      {priceWarnings(price, format).map((line) => (
        <Text key={line} size="sm">
          {line}
        </Text>
      ))}
      <b>{words.assumptions}</b>
      <List size="sm" c="dimmed">
        {priceAssumptions(price, format).map((line, place) => (
          <List.Item key={place}>{line}</List.Item>
        ))}
      </List>
      <Fold title={caption}>
        <DataTable<Row>
          caption={`${name}: ${caption}`}
          rows={[...rows, { ...price.totals, title: words.total }]}
          rowKey={({ title }) => title}
          columns={[
            { key: "date", title: words.date, cell: ({ title }) => title },
            ...uses.map((use) => ({
              key: use,
              title: words.uses[use],
              isFigure: true,
              cell: (row: Row) => digits(row[use]),
            })),
            { key: "owed", title: words.owed, isFigure: true, cell: (row) => row.owedAssets && digits(row.owedAssets) },
          ]}
        />
      </Fold>
    </>
  );
}
