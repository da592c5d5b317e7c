import { Button, Stack } from "@mantine/core";
import { useId, useState } from "react";
import { EvidenceText } from "../../../components/Badges.tsx";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import type { DoubledBoard } from "../../../../server/audit/servedLots.ts";
import { useApiQuery } from "../../../api/api.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { DataTable } from "../../../components/DataTable.tsx";
import { Hint } from "../../../components/Hint.tsx";
import { LongSearch } from "../../../components/LongSearch.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered } from "../../../components/States.tsx";
import { countText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { useChain } from "../../../wallet/useChain.ts";
import { useLongSearches } from "../../../wallet/useLongSearches.ts";
import { useAllLiveLots, useComputed } from "../computed.ts";
import { Notice } from "../Notice.tsx";
import { duplicatesWords } from "./duplicatesWords.ts";
import { ProofForm } from "./ProofForm.tsx";

/** More GPUs than these, or more than a page of lots, are compared only on request, because all their names are downloaded. */
const MOST_UNASKED_COUNT = 2_000;

/** The GPUs that are in two lots at once. */
export function Duplicates({ isAsked: isAskedFirst }: { isAsked: boolean }) {
  const words = useWords(duplicatesWords);
  const [isAsked, setAsked] = useState(isAskedFirst);
  return (
    <Section id="duplicates" title={words.title} lead={words.lead}>
      <Answered of={useApiQuery("/v1/lots", { query: { isRetired: "false", limit: 200 } })} isEmpty={() => false}>
        {({ items, next }) =>
          isAsked || (next === null && items.reduce((sum, { gpuCount }) => sum + gpuCount, 0) <= MOST_UNASKED_COUNT) ? (
            <AllLots />
          ) : (
            <Button variant="default" onClick={() => setAsked(true)}>
              {words.compare}
            </Button>
          )
        }
      </Answered>
    </Section>
  );
}

function AllLots() {
  return (
    <Answered of={useAllLiveLots()} isEmpty={() => false}>
      {(lots) => <Search lots={lots} />}
    </Answered>
  );
}

function Search({ lots }: { lots: readonly LotDetail[] }) {
  const words = useWords(duplicatesWords);
  const { language } = useLanguage();
  const openChain = useChain();
  const searches = useLongSearches();
  const ownChain = openChain && (() => openChain(searches.begin()));
  // A result may be the portal's, so it is not kept for a later visit, which would lack that mark.
  const visitId = useId();
  // Boards are compared again only if a root has changed. The rest of a lot is taken from the newest list.
  const searched = useComputed(
    ["doubled boards", visitId, lots.map(({ identityRoot }) => identityRoot).join(), openChain !== undefined],
    async () => await (await import("./search.ts")).searchDuplicates(lots, ownChain),
  );
  const newest = (lot: LotDetail) => lots.find(({ lotId }) => lotId === lot.lotId) ?? lot;
  return (
    <>
      <LongSearch of={searches} onAgain={searched.retry} mb="md" />
      <Answered of={searched}>
        {({ doubled, boardCount, lotCount, uncomparedIds, lacksFormer }) => (
          <>
            <Stack gap="xs" mb={doubled.length > 0 ? "xl" : 0}>
              <Notice
                tone={doubled.length > 0 ? "bad" : uncomparedIds.length > 0 || lacksFormer ? "warn" : "good"}
                title={doubled.length > 0 ? words.found(countText(doubled.length, language)) : words.none}
              >
                {words.noneHint(countText(boardCount, language), countText(lotCount, language))}{" "}
                {uncomparedIds.length > 0 && words.uncompared(uncomparedIds.join(", "))}{" "}
                {lacksFormer && words.lacksFormer}
              </Notice>
              <Hint>{words.beyond}</Hint>
            </Stack>
            {doubled.map(({ places: [a, b], ...board }) => (
              <Pair
                key={`${a.lot.lotId} ${b.lot.lotId}`}
                {...board}
                places={[
                  { ...a, lot: newest(a.lot) },
                  { ...b, lot: newest(b.lot) },
                ]}
              />
            ))}
          </>
        )}
      </Answered>
    </>
  );
}

function Pair({ name, boardCount, places }: DoubledBoard) {
  const words = useWords(duplicatesWords);
  const { language } = useLanguage();
  const [a, b] = [places[0].lot.lotId, places[1].lot.lotId];
  const title = a === b ? words.within(a) : words.pair(a, b);
  const lead = (
    <>
      {words.shared(countText(boardCount, language))}{" "}
      <span className="mono" style={{ overflowWrap: "anywhere" }}>
        {name}
      </span>
    </>
  );
  return (
    <Section title={title} lead={lead}>
      <Stack gap="sm">
        <DataTable
          caption={title}
          rows={[...places]}
          rowKey={({ lot, deviceIndex }) => `${lot.lotId} ${deviceIndex}`}
          columns={[
            { title: words.lot, cell: ({ lot }) => lot.lotId },
            { title: words.place, cell: ({ deviceIndex }) => countText(deviceIndex, language) },
            { title: words.operator, cell: ({ lot }) => <AddressText value={lot.operator} /> },
            { title: words.evidence, cell: ({ lot }) => <EvidenceText evidenceClass={lot.evidenceClass} /> },
            {
              title: words.lien,
              cell: ({ lot }) => (lot.lienHolder === null ? words.noLien : <AddressText value={lot.lienHolder} />),
            },
            {
              title: words.state,
              cell: ({ lot, formerRoot }) =>
                lot.isFrozen ? (
                  <span className="bad">{words.frozen}</span>
                ) : formerRoot === undefined ? (
                  words.active
                ) : (
                  words.former
                ),
            },
          ]}
        />
        <ProofForm places={places} />
      </Stack>
    </Section>
  );
}
