import { Button, Group, Select, Stack, Text } from "@mantine/core";
import { useState } from "react";
import { EvidenceText } from "../../../components/Badges.tsx";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import { MAX_INVENTORY_BYTES, readInventory, type SeenBoard } from "../../../../server/audit/inventory.ts";
import { someOf } from "../../../../server/protocol/files/records.ts";
import { FileFault } from "../../../../server/protocol/files/text.ts";
import { counted } from "../../../../server/protocol/plural.ts";
import { askFile } from "../../../api/api.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { FileChooser } from "../../../components/FileChooser.tsx";
import { InEnglish } from "../../../components/InEnglish.tsx";
import { PageHead } from "../../../components/PageHead.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { useDemo } from "../../../demo/useDemo.ts";
import { describeError } from "../../../errorText.ts";
import { countText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { saveFile } from "../../../save.ts";
import { SealedNote } from "../../../sealed/SealedNote.tsx";
import { MAX_UNATTESTED_COUNT, useComputed, useLiveLots } from "../computed.ts";
import { Notice } from "../Notice.tsx";
import { attestWords } from "./attestWords.ts";
import { Compared } from "./Compared.tsx";
import { EvidenceFiles } from "./EvidenceFiles.tsx";

/** The auditor's file: its boards, or why it cannot be read. `readCount` tells it from the files before. */
type Listed = { readonly name: string; readonly readCount: number } & Read;
type Read =
  { readonly boards: readonly SeenBoard[]; readonly unusedColumns: readonly string[] } | { readonly fault: string };

export default function AttestPage() {
  const words = useWords(attestWords);
  return (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <Answered of={useLiveLots()} empty={<Empty title={words.noLots}>{words.noLotsHint}</Empty>}>
        {(lots) => <Inventory lots={lots} />}
      </Answered>
      <EvidenceFiles />
    </>
  );
}

function Inventory({ lots }: { lots: readonly LotDetail[] }) {
  const words = useWords(attestWords);
  const { language } = useLanguage();
  const waitingLotId = useDemo()?.waitingLotId;
  const [chosenId, setLotId] = useState(() => new URLSearchParams(location.search).get("lot"));
  const lotId =
    chosenId ?? waitingLotId ?? lots.find(({ evidenceClass, isFrozen }) => evidenceClass === 0 && !isFrozen)?.lotId;
  const [listed, setListed] = useState<Listed>();
  const lot = lots.find((one) => one.lotId === lotId) ?? lots[0]!;
  const isSampled = waitingLotId === lot.lotId;
  const sample = useComputed(
    ["demo inventory", lot.lotId],
    async () => await askFile(`/v1/demo/lots/${lot.lotId}/inventory`),
    isSampled,
  ).data;
  const labelOf = ({ lotId: id, gpuCount, modelName, evidenceClass }: LotDetail) =>
    `${words.lotOf(id, countText(gpuCount, language), modelName)}${evidenceClass === 0 ? ` · ${words.waits}` : ""}`;
  const take = async (file: File | undefined) => {
    if (file === undefined) return;
    setLotId(lot.lotId); // The page stays with this lot when it is attested.
    const read = await boardsIn(file);
    setListed((before) => ({ name: file.name, readCount: (before?.readCount ?? 0) + 1, ...read }));
  };
  return (
    <>
      <Stack className="card" mb={24}>
        <Select
          label={words.lot}
          description={
            lots.filter(({ evidenceClass }) => evidenceClass === 0).length >= MAX_UNATTESTED_COUNT && words.moreLots
          }
          w={{ base: "100%", sm: 480 }}
          data={lots.map((one) => ({ value: one.lotId, label: labelOf(one) }))}
          value={lot.lotId}
          onChange={(value) => value !== null && setLotId(value)}
          allowDeselect={false}
        />
        <Figures perRow={4}>
          <Figure label={words.evidence} isText>
            <EvidenceText evidenceClass={lot.evidenceClass} />
          </Figure>
          <Figure label={words.site} isText>{`${lot.siteId} · ${lot.country}`}</Figure>
          <Figure label={words.operator} isText>
            <AddressText value={lot.operator} />
          </Figure>
          <Figure label={words.root} isText>
            <AddressText value={lot.identityRoot} />
          </Figure>
        </Figures>
        <SealedNote lots={[lot]} />
      </Stack>
      <Section title={words.list} lead={words.listLead}>
        <Stack>
          <Group
            className="surface"
            justify="space-between"
            style={{ padding: "20px 16px", borderStyle: "dashed" }}
            onDragOver={(event) => event.preventDefault()}
            onDrop={(event) => {
              event.preventDefault();
              void take(event.dataTransfer.files[0]);
            }}
          >
            <Text
              size="sm"
              {...(listed === undefined ? { c: "dimmed" } : { fw: 600 })}
              style={{ overflowWrap: "anywhere" }}
            >
              {listed?.name ?? words.drop}
            </Text>
            <Group gap="xs">
              {sample !== undefined && lot.evidenceClass === 0 && (
                <>
                  <Button
                    size="xs"
                    variant={listed === undefined ? "filled" : "default"}
                    onClick={() => void take(sample)}
                  >
                    {words.useDemo}
                  </Button>
                  <Button size="xs" variant="default" onClick={() => saveFile(sample)}>
                    {words.saveDemo}
                    <InEnglish />
                  </Button>
                </>
              )}
              <FileChooser
                label={words.choose}
                accept=".csv,.tsv,.txt,text/csv"
                onFile={(file) => void take(file)}
                size="xs"
              />
            </Group>
          </Group>
          {listed !== undefined && "boards" in listed && listed.unusedColumns.length > 0 && (
            <Text size="sm" role="note">
              {words.unusedColumns(someOf(listed.unusedColumns))}
            </Text>
          )}
          {listed !== undefined &&
            ("fault" in listed ? (
              <Notice tone="bad" title={words.unreadable}>
                {listed.fault}
              </Notice>
            ) : (
              <Compared key={lot.lotId} lot={lot} listed={listed.boards} readCount={listed.readCount} />
            ))}
        </Stack>
      </Section>
    </>
  );
}

async function boardsIn(file: File): Promise<Read> {
  try {
    if (file.size > MAX_INVENTORY_BYTES)
      throw new FileFault(`the file has ${counted(file.size, "byte")}; a list may have ${MAX_INVENTORY_BYTES}`);
    const unusedColumns: string[] = [];
    const boards = readInventory(new Uint8Array(await file.arrayBuffer()), (titles) => unusedColumns.push(...titles));
    return { boards, unusedColumns };
  } catch (error) {
    return { fault: error instanceof FileFault ? error.in(file.name) : describeError(error).en };
  }
}
