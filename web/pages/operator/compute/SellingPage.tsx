import type { Series } from "../../../../server/schemas/compute/series.ts";
import { useList } from "../../../api/api.tsx";
import { useIsOlderSystem } from "../../../api/olderSystem.ts";
import type { Column } from "../../../components/DataTable.tsx";
import { IfOpen } from "../../../components/IfOpen.tsx";
import { PageHead } from "../../../components/PageHead.tsx";
import { Section } from "../../../components/Section.tsx";
import { Empty } from "../../../components/States.tsx";
import { useWords } from "../../../language.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { shellWords } from "../../../words/shell.ts";
import { ChooseButton, useChosen } from "../../../parts/compute/Chosen.tsx";
import { LotIncomeSection } from "../../../parts/compute/IncomeSection.tsx";
import { useRecordColumns } from "../../../parts/compute/record.tsx";
import { SeriesTable } from "../../../parts/compute/SeriesTable.tsx";
import { InMarket, useFormatter } from "../../../parts/compute/formatter.tsx";
import { AccessPart } from "./AccessPart.tsx";
import { ManageForms } from "./ManageForms.tsx";
import { OfferPart } from "./OfferPart.tsx";
import { sellingWords } from "./sellingWords.ts";

/** The compute market for operators: their series, and the form that offers a lot. */
export default function SellingPage() {
  const words = useWords(sellingWords);
  const { yourSeries } = useWords(shellWords);
  const { account } = useWallet();
  const isOlderSystem = useIsOlderSystem();
  return (
    <>
      {isOlderSystem ? <PageHead title={yourSeries} /> : <PageHead title={words.title} lead={words.lead} />}
      {account === undefined ? (
        <Empty title={words.connect} />
      ) : (
        <InMarket key={account}>
          <OwnSeries seller={account} />
          <IfOpen module="spot">
            <OfferPart seller={account} />
          </IfOpen>
        </InMarket>
      )}
    </>
  );
}

function OwnSeries({ seller }: { seller: string }) {
  const { words: market, cash } = useFormatter();
  const words = useWords(sellingWords);
  const series = useList("/v1/compute/series", "before", { query: { seller, limit: 20 } });
  const { row: chosen, choose } = useChosen(series.data, ({ seriesId }) => seriesId);
  const sellable: Column<Series> = {
    key: "sellable",
    title: words.sellable,
    isFigure: true,
    cell: ({ funds }) => (funds.sellableAssets === null ? "—" : cash(funds.sellableAssets)),
  };
  const own: Column<Series>[] = [
    ...useRecordColumns(),
    ...(series.data?.some(({ funds }) => funds.sellableAssets !== null) === true ? [sellable] : []),
    {
      key: "action",
      title: market.action,
      cell: (row) => <ChooseButton onClick={() => choose(row)}>{words.manage}</ChooseButton>,
    },
  ];
  if (series.data?.length === 0) return null;
  return (
    <>
      <Section title={words.yours}>
        <SeriesTable of={series} own={own} empty={null} />
        {chosen !== undefined && <ManageForms key={chosen.seriesId} series={chosen} />}
      </Section>
      {chosen !== undefined && (
        <>
          <AccessPart seriesId={chosen.seriesId} />
          <LotIncomeSection lotId={chosen.lotId} asset={chosen.asset} />
        </>
      )}
    </>
  );
}
