import { Alert, Button, FileButton, Group, Loader, Stack, Text } from "@mantine/core";
import { useState, type DragEvent } from "react";
import { someOf } from "../../../../server/protocol/files/records.ts";
import type { DeviceList, ListedHost } from "../../../../server/protocol/telemetry/deviceList.ts";
import type { ColumnChoice } from "../../../../server/protocol/telemetry/deviceTable.ts";
import { AddressText } from "../../../components/AddressText.tsx";
import { DataTable } from "../../../components/DataTable.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { Glyph } from "../../../components/Glyph.tsx";
import { Hint } from "../../../components/Hint.tsx";
import { InEnglish } from "../../../components/InEnglish.tsx";
import { Section } from "../../../components/Section.tsx";
import { countText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { wayWords } from "../../../parts/fleet/wayWords.ts";
import { ColumnsPart } from "./ColumnsPart.tsx";
import type { FileLineFault, JoinedList } from "./joinLists.ts";
import { registerWords } from "./registerWords.ts";
import { lacksKeys, type Reading } from "./useDeviceList.ts";

const TEMPLATE = [
  "uuid,serial,hostname,node_point",
  "GPU-5f2c9a10-77aa-4c1e-9d3b-1b0f6e2d4a01,1654923000101,gpu-a-01,",
  "GPU-5f2c9a10-77aa-4c1e-9d3b-1b0f6e2d4a02,1654923000102,gpu-a-01,",
  "",
].join("\n");
const SHOWN_HOSTS = 50;

interface DevicesPartProps {
  reading: Reading;
  onFiles: (files: readonly File[]) => void;
  onColumns: (columns: ColumnChoice) => void;
  onClear: () => void;
}

/** The list of devices: the visitor drops a file, it is read row by row, and its faults are shown. */
export function DevicesPart({ reading, onFiles, onColumns, onClear }: DevicesPartProps) {
  const words = useWords(registerWords);
  const { steps } = useWords(wayWords);
  const template = (
    <Button
      component="a"
      href={`data:text/csv;charset=utf-8,${encodeURIComponent(TEMPLATE)}`}
      download="devices.csv"
      variant="subtle"
      size="xs"
      leftSection={<Glyph name="download" size={14} />}
      title={words.templateHint}
    >
      {words.template}
      <InEnglish />
    </Button>
  );
  return (
    <Section title={steps.upload} actions={template}>
      <Stack>
        <p className="dim">{words.listLead}</p>
        <Drop reading={reading} onFiles={onFiles} onClear={onClear} />
        {reading.kind === "refused" && (
          <Alert color="red" role="alert" title={words.unreadable}>
            {reading.what === "files" ? words.notOneList : reading.detail}
          </Alert>
        )}
        {lacksKeys(reading) && (
          <Alert color="yellow" role="alert" title={words.noKeys}>
            {words.noKeysHint}
          </Alert>
        )}
        {"mapping" in reading && reading.mapping !== undefined && (
          <ColumnsPart
            {...reading.mapping}
            isOpen={
              Object.keys(reading.mapping.columns).length > 0 ||
              (reading.kind === "read" && (lacksKeys(reading) || reading.list.faultCount > 0))
            }
            onChoose={onColumns}
          />
        )}
        {reading.kind === "read" &&
          !lacksKeys(reading) &&
          (reading.list.faultCount > 0 ? <Faults list={reading.list} /> : <Sound list={reading.list} />)}
      </Stack>
    </Section>
  );
}

function Drop({ reading, onFiles, onClear }: Omit<DevicesPartProps, "onColumns">) {
  const words = useWords(registerWords);
  const { language } = useLanguage();
  const [isOver, setOver] = useState(false);
  const onDrop = (event: DragEvent) => {
    event.preventDefault();
    setOver(false);
    onFiles([...event.dataTransfer.files]);
  };
  return (
    <div
      className="surface"
      data-testid="drop"
      style={{ padding: "20px 16px", borderStyle: "dashed", borderColor: isOver ? "var(--teal)" : "var(--control)" }}
      onDragOver={(event) => {
        event.preventDefault();
        setOver(true);
      }}
      onDragLeave={() => setOver(false)}
      onDrop={onDrop}
    >
      <Group justify="space-between" gap="sm" aria-live="polite">
        {reading.kind === "reading" ? (
          <Group gap="xs">
            <Loader size="xs" />
            <Text size="sm">
              {reading.file} · {words.reading(countText(reading.deviceCount, language))}
            </Text>
          </Group>
        ) : reading.kind === "read" ? (
          <Text size="sm">
            {words.listFile}: <b>{reading.file}</b>
            {reading.keyFileCount > 0 && ` · ${words.keyFiles(countText(reading.keyFileCount, language))}`}
          </Text>
        ) : (
          <Hint>{words.drop}</Hint>
        )}
        <Group gap="xs">
          {reading.kind !== "none" && (
            <Button variant="subtle" size="xs" onClick={onClear}>
              {words.remove}
            </Button>
          )}
          <FileButton
            onChange={onFiles}
            accept=".csv,.tsv,.txt,.pem,text/csv"
            multiple
            inputProps={{ "aria-label": words.choose }}
          >
            {(props) => (
              <Button {...props} variant="default" size="xs">
                {words.choose}
              </Button>
            )}
          </FileButton>
        </Group>
      </Group>
    </div>
  );
}

/** The faults of the list, as many as were kept. */
function Faults({ list }: { list: JoinedList }) {
  const words = useWords(registerWords);
  const { language } = useLanguage();
  const sentenceOf = (code: string) => (words as Record<string, unknown>)[code] as string | undefined;
  const { faults, faultCount } = list;
  return (
    <Stack gap="xs" data-testid="faults">
      <Alert
        color="red"
        role="alert"
        title={words.faultsTitle(countText(faultCount, language))}
        styles={{ root: { border: "1px solid var(--line)" } }}
      >
        {words.faultsLead}
      </Alert>
      <div style={{ maxHeight: 420, overflow: "auto" }}>
        <DataTable<FileLineFault>
          caption={words.faultsTitle(countText(faultCount, language))}
          rows={[...faults]}
          rowKey={({ file = "", line, code, what }) => `${file} ${line} ${code} ${what}`}
          columns={[
            ...(faults[0]?.file === undefined
              ? []
              : [{ key: "file", title: words.file, cell: ({ file }: FileLineFault) => file }]),
            { key: "line", title: words.line, isFigure: true, cell: ({ line }) => countText(line, language) },
            { key: "fault", title: words.fault, wraps: true, cell: ({ code }) => sentenceOf(code) ?? code },
            { key: "what", title: words.detail, wraps: true, cell: ({ what }) => <span className="mono">{what}</span> },
          ]}
        />
      </div>
      {faultCount > faults.length && <Hint>{words.faultsMore(countText(faultCount - faults.length, language))}</Hint>}
    </Stack>
  );
}

/** A summary of a list without faults. */
function Sound({ list }: { list: DeviceList }) {
  const words = useWords(registerWords);
  const { language } = useLanguage();
  const counts = new Uint32Array(list.hosts.length);
  for (const host of list.hostIndexes) counts[host]!++;
  const shown = list.hosts.slice(0, SHOWN_HOSTS).map((host, place) => ({ ...host, boardCount: counts[place]! }));
  return (
    <Stack gap="sm" data-testid="sound">
      <Group gap={6} className="good" role="status">
        <Glyph name="check" />
        <Text size="sm" fw={600}>
          {words.sound}
        </Text>
      </Group>
      <Figures>
        <Figure label={words.gpus}>{countText(list.names.length, language)}</Figure>
        <Figure label={words.hosts}>{countText(list.hosts.length, language)}</Figure>
        <Figure label={words.root} note={words.rootNote}>
          <Text component="span" fz="md" fw={500}>
            <AddressText value={list.identityRoot} />
          </Text>
        </Figure>
      </Figures>
      {list.unusedColumns.length > 0 && (
        <Text size="sm" role="note">
          {words.unusedColumns(someOf(list.unusedColumns))}
        </Text>
      )}
      {list.withoutUuidCount > 0 && (
        <Text size="sm" role="note">
          {words.withoutUuid(countText(list.withoutUuidCount, language))}
        </Text>
      )}
      <div style={{ maxHeight: 320, overflow: "auto" }}>
        <DataTable<ListedHost & { boardCount: number }>
          caption={words.hostTable}
          rows={shown}
          rowKey={({ hostname }) => hostname}
          columns={[
            { key: "host", title: words.host, cell: ({ hostname }) => hostname },
            { key: "boards", title: words.gpus, isFigure: true, cell: (row) => countText(row.boardCount, language) },
            { key: "key", title: words.nodeKey, cell: ({ keyHash }) => <AddressText value={keyHash} /> },
          ]}
        />
      </div>
      {list.hosts.length > SHOWN_HOSTS && (
        <Hint>{words.hostsMore(countText(list.hosts.length - SHOWN_HOSTS, language))}</Hint>
      )}
    </Stack>
  );
}
