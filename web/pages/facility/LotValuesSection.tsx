import { Text } from "@mantine/core";
import type { Facility } from "../../../server/schemas/api.ts";
import type { LotValue } from "../../../server/schemas/values.ts";
import { CURVE_LINK_WORDS } from "../../../server/wording/indexWords.ts";
import { hrefOf, useAnswer, useList } from "../../api/api.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Money } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { percentText } from "../../format.ts";
import { inBoth, useLanguage, useWords } from "../../language.tsx";
import { collateralWords } from "./collateralWords.ts";

const WHOLE_BPS = 10_000;

const lotValueWords = inBoth({
  en: {
    title: "Value of each lot",
    lead: "What an appraisal would find now. After safety discounts, hardware counts as depreciated cost × working share, less a discount for weak verification. The working share is whole if the GPUs were available for 95% of the last 28 days.",
    netRent: "Future rent counts by the working share too.",
    feeShare: "Senior fees' share of the rent, already taken off each lot:",
    fixedFees: "Fixed senior fees until a sale, taken off the sum of the values after safety discounts:",
    inDoubt: "in doubt",
    book: "Depreciated cost",
    noIndex: "no index",
    share: "Working share",
    observed: "Meters up to",
    unobserved: "Not observed yet",
    haircut: "Discount for verification",
    rent: "Future rent in it",
    exit: "Value after safety discounts",
    entry: "Value before safety discounts",
    unknown: "hardware price unknown",
    auction: "auction's price",
  },
  ja: {
    title: "ロットごとの評価額",
    lead: "現時点で評価した場合の値です。掛目後の評価では、ハードウェアは減価償却後の価額 × 稼働係数から検証レベルに応じた掛目を引いた額になります。直近28日間の可用率が95%以上であれば、稼働係数は100%です。",
    netRent: "将来賃料にも稼働係数を掛けます。",
    feeShare: "賃料に対する優先費用の割合（各ロットで控除済み）：",
    fixedFees: "売却までの固定の優先費用（掛目後の評価額の合計から控除）：",
    inDoubt: "疑義あり",
    book: "減価償却後の価額",
    noIndex: "指数非連動",
    share: "稼働係数",
    observed: "メーターの基準日",
    unobserved: "未観測",
    haircut: "検証レベルの掛目",
    rent: "うち将来賃料",
    exit: "掛目後の評価額",
    entry: "掛目前の評価額",
    unknown: "ハードウェア価格は不明",
    auction: "競売価格",
  },
});

/** The value of each pledged lot, from its book value to its exit value. */
export function LotValuesSection({ facility: { address, hasWorkout } }: { facility: Facility }) {
  const words = useWords(lotValueWords);
  const { lot } = useWords(collateralWords);
  const { language } = useLanguage();
  const asked = { params: { address } };
  const lots = useList("/v1/facilities/:address/lot-values", "after", asked);
  const fees = useAnswer("/v1/facilities/:address/senior-fees", hasWorkout ? asked : null).data;
  const columns: Column<LotValue>[] = [
    { title: lot, cell: ({ lotId }) => lotId },
    {
      title: words.book,
      isFigure: true,
      cell: ({ bookAssets, followsIndex }) => (
        <>
          <Money assets={bookAssets} />
          {!followsIndex && <span className="unit warn">{words.noIndex}</span>}
        </>
      ),
    },
    {
      title: words.share,
      isFigure: true,
      cell: ({ workingShareBps }) => (
        <span className={workingShareBps < WHOLE_BPS ? "warn" : ""}>{percentText(workingShareBps, language)}</span>
      ),
    },
    {
      title: words.observed,
      cell: ({ observation }) => (observation === null ? words.unobserved : <When at={observation.dayAt} isDateOnly />),
    },
    {
      title: words.haircut,
      isFigure: true,
      cell: ({ evidenceHaircutBps }) => percentText(evidenceHaircutBps, language, 0),
    },
    {
      title: words.exit,
      isFigure: true,
      cell: ({ exitAssets, isKnown, rentDoubt, auctionPriceAssets }) => (
        <>
          <Money assets={exitAssets} />
          {!isKnown && <span className="unit warn">{rentDoubt === null ? words.unknown : words.inDoubt}</span>}
          {auctionPriceAssets === exitAssets && <span className="unit warn">{words.auction}</span>}
        </>
      ),
    },
    { title: words.rent, isFigure: true, cell: (one) => <Money assets={one.contractedAssets} /> },
    { title: words.entry, isFigure: true, cell: (one) => <Money assets={one.entryAssets} /> },
  ];
  if (lots.data?.length === 0) return null;
  return (
    <Section title={words.title} lead={hasWorkout ? `${words.lead} ${words.netRent}` : words.lead}>
      <Answered of={lots}>
        {(items) => (
          <>
            <DataTable
              caption={words.title}
              columns={columns}
              rows={items}
              rowKey={({ lotId }) => lotId}
              listHref={hrefOf("/v1/facilities/:address/lot-values", asked)}
              more={lots}
            />
            <Text size="sm" mt="sm">
              {items.every(({ followsIndex }) => followsIndex) ? (
                CURVE_LINK_WORDS.follows[language]
              ) : (
                <>
                  <span className="warn">{words.noIndex}</span>: {CURVE_LINK_WORDS.fixed[language]}
                </>
              )}
            </Text>
          </>
        )}
      </Answered>
      {fees !== undefined && (
        <Text size="sm" mt="sm">
          {words.feeShare} {percentText(fees.rentBps, language)}
          <br />
          {words.fixedFees} <Money assets={fees.fixedAssets} />
        </Text>
      )}
    </Section>
  );
}
