import { useQuery } from "@tanstack/react-query";
import { Autocomplete, Button, Group, Select, Stack, Tabs, Text, Textarea, TextInput } from "@mantine/core";
import { useEffect, useRef, useState, type DragEvent, type SyntheticEvent } from "react";
import { useSearchParams } from "wouter";
import type { LotDetail } from "../../../server/schemas/api.ts";
import type { DeviceProof } from "../../../server/protocol/telemetry/proof.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { isSealed } from "../../../server/protocol/telemetry/reading.ts";
import { proofFileText, type ProofOrigin } from "../../../server/audit/proofFile.ts";
import { ApiProblem, fetchAnswer, useApiQuery } from "../../api/api.tsx";
import { readChosenText } from "../../chosenText.ts";
import { FileChooser } from "../../components/FileChooser.tsx";
import { Fold } from "../../components/Fold.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { Fault } from "../../components/Warning.tsx";
import { epochText } from "../../format.ts";
import { MOST_GPU_COUNT } from "../../gpus/cells.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { saveFile } from "../../save.ts";
import { proofWords } from "../../parts/fleet/auditProofWords.ts";
import { boardIn } from "./anchors.ts";
import { found, identitiesUnder, registeredAnchor } from "./evidence.ts";
import { epochIn, hourText } from "./hourField.ts";
import { useLotOption } from "../../parts/fleet/lotOption.ts";

const SUGGESTED_COUNT = 40;
const TRIED_COUNT = 8;
const MOST_FILE_BYTES = 4 << 20;

interface ProofSourceProps {
  text: string;
  onText: (text: string) => void;
  /** Called when a whole proof has arrived, rather than a change of its text. */
  onTaken: () => void;
  /** Called with whether the proof that the page's address names is still on its way. */
  onAwaited: (isAwaited: boolean) => void;
  /** The contracts that this server belongs to. */
  origin: ProofOrigin | undefined;
}

/**
 * Lets the visitor choose a proof, by GPU and hour from this server or from a file, and shows its text, which can be
 * changed.
 */
export function ProofSource({ text, onText, onTaken, onAwaited, origin }: ProofSourceProps) {
  const words = useWords(proofWords);
  // The text as it was received, before any change.
  const [fetched, setFetched] = useState("");
  const take = (taken: string) => {
    setFetched(taken);
    onText(taken);
    onTaken();
  };
  return (
    <Stack gap="md">
      <Tabs defaultValue="api">
        <Tabs.List mb="sm">
          <Tabs.Tab value="api">{words.fromApi}</Tabs.Tab>
          <Tabs.Tab value="file">{words.fromFile}</Tabs.Tab>
        </Tabs.List>
        <Tabs.Panel value="api">
          <PickHour onProof={take} onAwaited={onAwaited} origin={origin} />
        </Tabs.Panel>
        <Tabs.Panel value="file">
          <DropFile onText={take} />
        </Tabs.Panel>
      </Tabs>
      <Fold title={words.text}>
        <Textarea
          aria-label={words.text}
          description={words.textHint}
          value={text}
          onChange={(event) => onText(event.currentTarget.value)}
          rows={8}
          spellCheck={false}
          classNames={{ input: "mono" }}
          styles={{ input: { fontSize: "0.75rem", whiteSpace: "pre", overflowX: "auto" } }}
        />
      </Fold>
      {text !== "" && (
        <Group gap="xs">
          <Button variant="default" size="xs" onClick={() => saveFile(proofFile(text))}>
            <Glyph name="download" size={14} />
            <span style={{ marginInlineStart: 6 }}>{words.save}</span>
          </Button>
          {fetched !== "" && text !== fetched && (
            <Button variant="subtle" size="xs" onClick={() => onText(fetched)}>
              {words.restore}
            </Button>
          )}
        </Group>
      )}
    </Stack>
  );
}

interface PickHourProps extends Pick<ProofSourceProps, "onAwaited" | "origin"> {
  onProof: (text: string) => void;
}

function PickHour({ onProof, onAwaited, origin }: PickHourProps) {
  const words = useWords(proofWords);
  const { language } = useLanguage();
  const optionOf = useLotOption();
  const listed = useApiQuery("/v1/lots", { query: { isCounted: "true", limit: SUGGESTED_COUNT } });
  const lots = listed.data?.items ?? [];
  const lastEpoch = useApiQuery("/v1/summary").data?.lastEpoch ?? null;
  const [asked] = useSearchParams();
  const askedEpoch = /^\d{1,7}$/.exec(asked.get("epoch") ?? "")?.[0];
  const [chosenLot, setLot] = useState(asked.get("lot"));
  const [typed, setTyped] = useState(asked.get("device") ?? undefined);
  const [chosenHour, setHour] = useState(askedEpoch === undefined ? "" : hourText(BigInt(askedEpoch)));
  const [failure, setFailure] = useState("");
  const [isGetting, setGetting] = useState(false);
  const lotId = chosenLot ?? (lots.find(({ evidenceClass }) => evidenceClass > 0) ?? lots[0])?.lotId ?? "";
  const { data: lot, isLoading: isLotLoading } = useApiQuery(
    "/v1/lots/:lotId",
    lotId === "" ? null : { params: { lotId } },
  );
  const isLarge = lot !== undefined && lot.gpuCount > MOST_GPU_COUNT;
  const chooseLot = (chosen: string | null) => {
    setLot(chosen);
    setTyped(undefined);
  };
  const hour = chosenHour || (lastEpoch === null ? "" : hourText(BigInt(lastEpoch)));
  const { data: names, isLoading: areNamesLoading } = useQuery({
    queryKey: ["identities", lot?.identityRoot],
    queryFn: async () => (await identitiesUnder(lot?.identityRoot ?? ""))?.map(({ name }) => name) ?? [],
    enabled: lot !== undefined && !isLarge && typed !== asked.get("device"),
    staleTime: Infinity,
  });

  const device = typed ?? names?.[0] ?? "";
  // A link that names a lot and an hour proves that hour of one of the lot's GPUs without a further click.
  const form = useRef<HTMLFormElement>(null);
  const isLinked = askedEpoch !== undefined && !asked.has("absent");
  const isAsked = isLinked && lot?.lotId === asked.get("lot") && !areNamesLoading && origin !== undefined;
  const wasAsked = useRef(false);
  useEffect(() => {
    if (isAsked && !wasAsked.current) form.current?.requestSubmit();
    wasAsked.current ||= isAsked;
  }, [isAsked]);
  const isAwaited = isLinked && (isLotLoading || areNamesLoading || isGetting);
  useEffect(() => onAwaited(isAwaited), [isAwaited, onAwaited]);
  const prove = async (event: SyntheticEvent) => {
    event.preventDefault();
    setFailure("");
    const typedBoard = device === "" ? { anchor: undefined } : boardIn(device);
    if ("fault" in typedBoard) {
      setFailure(typedBoard.fault === "digitsLost" ? words.digitsLost : words.deviceBad);
      return;
    }
    setGetting(true);
    try {
      const epoch = String(epochIn(hour));
      const example = isAsked && typed === undefined ? await exampleOf(epoch, names ?? []) : undefined;
      if (example !== undefined) setTyped(example.name);
      const anchor = typedBoard.anchor ?? (lot && (await lastReported(epoch, lot)));
      if (anchor === undefined) {
        setFailure(words.noneReported);
        return;
      }
      const proof = example?.proof ?? (await proofOf(epoch, anchor, lot?.lotId));
      if (form.current === null) return; // The visitor has chosen another GPU meanwhile.
      onProof(origin === undefined ? JSON.stringify(proof, null, 2) : proofFileText(origin, proof));
    } catch (error) {
      const isAbsent = error instanceof ApiProblem && error.status === 404;
      setFailure(isAbsent ? words.absent : error instanceof Error ? error.message : String(error));
    } finally {
      setGetting(false);
    }
  };

  return (
    <form ref={form} onSubmit={(event) => void prove(event)}>
      <Stack gap="sm">
        {typeof listed.data?.next === "string" ? (
          <TextInput
            label={words.lot}
            description={lot && optionOf(lot).label}
            inputMode="numeric"
            value={lotId}
            onChange={({ currentTarget }) => chooseLot(currentTarget.value.replace(/\D/g, ""))}
          />
        ) : (
          <Select
            label={words.lot}
            data={lots.map(optionOf)}
            value={lotId}
            onChange={chooseLot}
            allowDeselect={false}
          />
        )}
        <Autocomplete
          label={words.gpu}
          description={words.deviceHint}
          placeholder={words.anyDevice}
          data={names ?? []}
          limit={SUGGESTED_COUNT}
          value={device}
          onChange={setTyped}
          classNames={{ input: "mono" }}
        />
        <TextInput
          type="datetime-local"
          step={3600}
          label={words.hour}
          description={lastEpoch === null ? words.noHour : words.hourHint(epochText(lastEpoch, language))}
          value={hour}
          onChange={(event) => setHour(event.currentTarget.value)}
        />
        {failure !== "" && <Fault>{failure}</Fault>}
        <Button
          type="submit"
          size="md"
          loading={isGetting}
          disabled={hour === "" || (device === "" && (lot === undefined || areNamesLoading))}
        >
          {words.get}
        </Button>
      </Stack>
    </form>
  );
}

/** A GPU of a lot that reported, found without the lot's identities: it precedes the empty place after the lot's end. */
async function lastReported(epoch: string, { lotId, gpuCount }: LotDetail): Promise<string | undefined> {
  const params = { epoch, lotId, deviceIndex: String(gpuCount) };
  const { below } = await fetchAnswer("/v1/epochs/:epoch/lots/:lotId/devices/:deviceIndex/absence", { params });
  return below?.leaf.lotId === lotId ? below.leaf.device.deviceId : undefined;
}

/** A GPU that was in use, among a few from all over the lot; or else one of these that reported at all. */
async function exampleOf(epoch: string, names: readonly string[]) {
  let first: { name: string; proof: DeviceProof } | undefined;
  for (let at = 0; at < names.length; at += Math.ceil(names.length / TRIED_COUNT)) {
    const name = names[at]!;
    const proof = await found(proofOf(epoch, identityAnchor(name), undefined));
    if (proof === undefined) continue;
    const { device } = proof.leaf;
    if (isSealed(device) || Number(device.smActiveMilliSec) > 0) return { name, proof };
    first ??= { name, proof };
  }
  return first;
}

/** The proof of a board's hour. Reports name a board only as it is registered, so its other names are looked up. */
async function proofOf(epoch: string, anchor: string, lotId: string | undefined): Promise<DeviceProof> {
  const under = (deviceId: string) =>
    fetchAnswer("/v1/epochs/:epoch/devices/:deviceId/proof", { params: { epoch, deviceId } });
  try {
    return await under(anchor);
  } catch (error) {
    const isAbsent = error instanceof ApiProblem && error.status === 404 && lotId !== undefined;
    const registered = isAbsent ? await registeredAnchor(lotId, anchor) : undefined;
    if (registered === undefined) throw error;
    return await under(registered);
  }
}

function DropFile({ onText }: { onText: (text: string) => void }) {
  const words = useWords(proofWords);
  const [isOver, setOver] = useState(false);
  const [fault, setFault] = useState<string>();
  const take = (file: File | undefined) => {
    if (file === undefined) return;
    setFault(file.size > MOST_FILE_BYTES ? words.tooLarge : undefined);
    if (file.size <= MOST_FILE_BYTES)
      readChosenText(file).then(onText, (error: unknown) => setFault((error as Error).message));
  };
  const onDrop = (event: DragEvent) => {
    event.preventDefault();
    setOver(false);
    take(event.dataTransfer.files[0]);
  };
  return (
    <Stack
      align="center"
      gap={6}
      p="lg"
      style={{
        border: `1px dashed ${isOver ? "var(--mantine-primary-color-filled)" : "var(--line)"}`,
        borderRadius: "var(--mantine-radius-md)",
      }}
      onDragOver={(event) => {
        event.preventDefault();
        setOver(true);
      }}
      onDragLeave={() => setOver(false)}
      onDrop={onDrop}
    >
      <Text fw={600}>{words.drop}</Text>
      <Text size="sm" c="dimmed" ta="center">
        {words.dropHint}
      </Text>
      {fault !== undefined && <Fault>{fault}</Fault>}
      <FileChooser label={words.choose} accept=".json,application/json" onFile={take} size="xs" />
    </Stack>
  );
}

function proofFile(text: string): File {
  return new File([text], "rackbond-proof.json", { type: "application/json" });
}
