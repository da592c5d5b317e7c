import { Checkbox, NativeSelect } from "@mantine/core";
import { useInputState } from "@mantine/hooks";
import { useState } from "react";
import { useApiQuery, useList } from "../../api/api.tsx";
import { useIsOlderSystem } from "../../api/olderSystem.ts";
import { IfOpen } from "../../components/IfOpen.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty, Loading } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { computeWords } from "../../parts/compute/computeWords.ts";
import { CurvesPart, ForwardsPart, HistoryPart } from "./PriceParts.tsx";
import { FindPart } from "./FindPart.tsx";
import { ResalesPart } from "./ResalesPart.tsx";
import { SeriesTable } from "../../parts/compute/SeriesTable.tsx";
import { InMarket } from "../../parts/compute/formatter.tsx";

/** The compute market for buyers: the matching, the series on offer, and prices. */
export default function ComputePage() {
  const words = useWords(computeWords);
  const isOlderSystem = useIsOlderSystem();
  const models = useApiQuery("/v1/models", { query: { limit: 200 } });
  const newest = useApiQuery("/v1/compute/series", { query: { isOpen: "true", limit: 1 } });
  const [chosen, choose] = useState<string>();
  const items = models.data?.items ?? [];
  const first = newest.data?.items[0]?.grade.modelId ?? items.toSorted((a, b) => b.lotCount - a.lotCount)[0]?.modelId;
  // The first model is kept: a new series of another one must not change what the visitor is buying.
  if (chosen === undefined && !newest.isLoading && first !== undefined) choose(first);
  return (
    <>
      <PageHead
        title={words.title}
        lead={isOlderSystem ? undefined : words.lead}
        actions={
          chosen !== undefined && (
            <NativeSelect
              label={words.model}
              data={items.map(({ modelId, name }) => ({ value: modelId, label: name }))}
              value={chosen}
              onChange={(event) => choose(event.currentTarget.value)}
            />
          )
        }
      />
      <InMarket>
        <Answered of={models} isEmpty={() => items.length === 0}>
          {() => (chosen === undefined ? <Loading /> : <OfModel model={chosen} />)}
        </Answered>
      </InMarket>
    </>
  );
}

function OfModel({ model }: { model: string }) {
  const words = useWords(computeWords);
  const series = useList("/v1/compute/series", "before", { query: { model, isOpen: "true" } });
  const [allowsSilent, setAllowsSilent] = useInputState(false);
  const offered = { ...series, data: series.data?.filter(({ lotRecord }) => allowsSilent || !lotRecord.isSilent) };
  return (
    <>
      <Checkbox mb="md" label={words.allowsSilent} checked={allowsSilent} onChange={setAllowsSilent} />
      <IfOpen module="spot">
        <FindPart model={model} allowsSilent={allowsSilent} />
      </IfOpen>
      <Section title={words.onOffer} lead={words.onOfferLead}>
        <SeriesTable of={offered} empty={<Empty title={words.noSeries}>{words.noSeriesLead}</Empty>} />
      </Section>
      <ResalesPart allowsSilent={allowsSilent} />
      <HistoryPart model={model} />
      <CurvesPart model={model} />
      <ForwardsPart model={model} />
    </>
  );
}
