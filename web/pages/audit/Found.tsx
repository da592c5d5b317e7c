import { Anchor, Text } from "@mantine/core";
import { Link } from "wouter";
import type { IdentitySearch } from "../../../server/schemas/registry.ts";
import { AddressText } from "../../components/AddressText.tsx";
import { EvidenceText } from "../../components/Badges.tsx";
import { DataTable } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Empty } from "../../components/States.tsx";
import { Warning } from "../../components/Warning.tsx";
import { When } from "../../components/When.tsx";
import { countText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { linkToRecord, recordNames } from "../../parts/fleet/RecordLink.tsx";
import { recordsWords } from "./auditRecordsWords.ts";
import { Notice } from "./Notice.tsx";

/** What a search found: the finding, and the registrations, pledges and proven duplicates of the GPU. */
export function Found({ search }: { search: IdentitySearch }) {
  const words = useWords(recordsWords);
  const { ofLot } = useWords(recordNames);
  const { language } = useLanguage();
  const { anchor, places, claims, duplicates, liens, omittedLienCount } = search;
  const registrations = [...places.map((place) => ({ ...place, saidByLotIds: [] as string[] })), ...claims];
  return (
    <>
      <Text size="sm" c="dimmed" mb="xs" component="div">
        {words.anchor} <AddressText value={anchor} />
      </Text>
      <Finding search={search} proofHref="#duplicates" />
      <div style={{ height: 28 }} />
      <Section title={words.places}>
        <DataTable
          caption={words.places}
          rows={registrations}
          rowKey={({ lotId, identityRoot, deviceIndex }) => `${lotId} ${identityRoot} ${deviceIndex}`}
          empty={<Empty title={words.nowhere}>{words.nowhereHint}</Empty>}
          columns={[
            {
              title: words.lot,
              cell: (place) => (
                <Link className="link" href={linkToRecord(place.lotId, place.anchor)}>
                  {ofLot(place.lotId)}
                </Link>
              ),
            },
            { title: words.place, cell: ({ deviceIndex }) => countText(deviceIndex, language) },
            { title: words.host, cell: ({ nodeId }) => nodeId ?? "—" },
            { title: words.registeredAs, cell: ({ registeredName }) => <Names of={[registeredName]} /> },
            { title: words.otherNames, cell: (place) => <Names of={otherNames(place)} /> },
            {
              title: words.foundBy,
              cell: ({ saidByLotIds }) =>
                saidByLotIds.length === 0 ? words.byRegistry : words.byWord(saidByLotIds.join(", ")),
            },
            {
              title: words.state,
              cell: ({ state, isFrozen }) => (
                <span className={isFrozen ? "bad" : state === "Live" ? "good" : ""}>
                  {words[state]}
                  {isFrozen && ` · ${words.frozen}`}
                </span>
              ),
            },
            { title: words.from, cell: ({ fromAt }) => <When at={fromAt} isDateOnly /> },
            { title: words.until, cell: ({ untilAt }) => <When at={untilAt} isDateOnly /> },
            { title: words.operator, cell: ({ operator }) => <AddressText value={operator} /> },
            {
              title: words.evidence,
              wraps: true,
              cell: ({ evidenceClass }) => <EvidenceText evidenceClass={evidenceClass} />,
            },
            {
              title: words.lien,
              cell: ({ lienHolder }) => (lienHolder === null ? words.noLien : <AddressText value={lienHolder} />),
            },
          ]}
        />
      </Section>
      <Section
        title={words.liens}
        lead={omittedLienCount === undefined ? words.liensLead : words.omittedLiens(omittedLienCount)}
      >
        <DataTable
          caption={words.liens}
          rows={liens.map((lien, place) => ({ ...lien, place }))}
          rowKey={({ place }) => String(place)}
          empty={<Empty title={words.noLiens} />}
          columns={[
            { title: words.lot, cell: ({ lotId }) => lotId },
            { title: words.event, cell: ({ event }) => words[event] },
            { title: words.account, cell: ({ account }) => <AddressText value={account} /> },
            { title: words.when, cell: ({ at }) => <When at={at} /> },
            { title: words.transaction, cell: ({ transactionHash }) => <AddressText value={transactionHash} /> },
          ]}
        />
      </Section>
      {duplicates.length > 0 && (
        <Section title={words.duplicates}>
          <DataTable
            caption={words.duplicates}
            rows={duplicates}
            rowKey={({ transactionHash }) => transactionHash}
            columns={[
              { title: words.lot, cell: ({ lotId }) => lotId },
              { title: words.injured, cell: ({ injuredLotId }) => injuredLotId },
              { title: words.lien, cell: ({ lienHolder }) => <AddressText value={lienHolder} /> },
              { title: words.provenAt, cell: ({ provenAt }) => <When at={provenAt} /> },
              { title: words.bounty, cell: ({ bountyTo }) => <AddressText value={bountyTo} /> },
            ]}
          />
        </Section>
      )}
    </>
  );
}

function otherNames({ registeredName, uuid, serial, ueid }: IdentitySearch["places"][number]): string[] {
  return [uuid, serial, ueid].filter((name) => name !== null && name !== registeredName) as string[];
}

function Names({ of: names }: { of: readonly string[] }) {
  if (names.length === 0) return "—";
  return names.map((name) => (
    <div key={name} className="mono">
      {name}
    </div>
  ));
}

interface FindingProps {
  search: IdentitySearch;
  /** Where a double registration can be proven. */
  proofHref: string;
}

/** In how many lots a GPU is registered, and what the search could not see. */
export function Finding({ search, proofHref }: FindingProps) {
  const words = useWords(recordsWords);
  const { language } = useLanguage();
  const { unknownRoots, unnamedRoots } = search;
  return (
    <>
      <Outcome search={search} proofHref={proofHref} />
      {unknownRoots.length > 0 && (
        <Warning mt="xs">{words.unsearched(countText(unknownRoots.length, language))}</Warning>
      )}
      {unnamedRoots.length > 0 && (
        <Text size="sm" c="dimmed" mt="xs">
          {words.unnamed(countText(unnamedRoots.length, language))}
        </Text>
      )}
    </>
  );
}

function Outcome({ search, proofHref }: FindingProps) {
  const { places, claims, unknownRoots, unnamedRoots } = search;
  const words = useWords(recordsWords);
  const { language } = useLanguage();
  const liveLots = (list: readonly IdentitySearch["places"][number][]) =>
    new Set(list.filter(({ state }) => state === "Live").map(({ lotId }) => lotId)).size;
  const [registeredCount, liveCount] = [liveLots(places), liveLots([...places, ...claims])];
  if (registeredCount > 1) {
    return (
      <Notice tone="bad" title={words.twice(countText(registeredCount, language))}>
        {words.twiceHint}{" "}
        <Anchor href={proofHref} inherit>
          {words.toProof}
        </Anchor>
      </Notice>
    );
  }
  if (liveCount > 1) {
    return (
      <Notice tone="warn" title={words.claimed(countText(liveCount, language))}>
        {words.claimedHint}
      </Notice>
    );
  }
  if (liveCount === 1) {
    return (
      <Notice tone="good" title={words.unique}>
        {unknownRoots.length + unnamedRoots.length === 0 ? words.uniqueHint : words.uniqueSoFar}
      </Notice>
    );
  }
  if (places.length + claims.length > 0) {
    return (
      <Notice tone="warn" title={words.gone}>
        {words.goneHint}
      </Notice>
    );
  }
  const isSearchedWhole = unknownRoots.length + unnamedRoots.length === 0;
  return (
    <Notice tone="warn" title={isSearchedWhole ? words.nowhere : words.notFound}>
      {isSearchedWhole ? words.nowhereHint : words.notFoundHint}
    </Notice>
  );
}
