import { useQuery } from "@tanstack/react-query";
import { Autocomplete, Button, Select, Stack, Tabs, Text, Textarea, TextInput } from "@mantine/core";
import { useEffect, useRef, useState, type DragEvent, type SyntheticEvent } from "react";
import { useSearchParams } from "wouter";
import type { LotDetail } from "../../../server/schemas/api.ts";
import type { DeviceProof } from "../../../server/protocol/telemetry/proof.ts";
import { Refusal, demand } from "../../../server/protocol/refusal.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { isSealed } from "../../../server/protocol/telemetry/reading.ts";
import { proofFileText, type ProofOrigin } from "../../../server/audit/proofFile.ts";
import { ApiProblem, fetchAnswer, problemOf, useApiQuery } from "../../api/api.tsx";
import { readChosenText } from "../../chosenText.ts";
import { FileChooser } from "../../components/FileChooser.tsx";
import { Fold } from "../../components/Fold.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { Problem } from "../../components/States.tsx";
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

/** The text of a proof, which is empty while there is none. */
export interface Taken {
  readonly text: string;
  /** What the visitor typed for the GPU, if the proof was requested from this server. */
  readonly askedName?: string;
}

/** A request for a proof. It ends when an input changes or the next request begins, and its proof is dropped then. */
interface ProofRequest {
  isOpen: () => boolean;
  take: (taken: Taken) => void;
}

interface ProofSourceProps {
  text: string;
  onChange: (taken: Taken) => void;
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
export function ProofSource({ text, onChange, onTaken, onAwaited, origin }: ProofSourceProps) {
  const words = useWords(proofWords);
  // The proof as it was received, before any change.
  const [received, setReceived] = useState<Taken>();
  const changeCount = useRef(0);
  const root = useRef<HTMLDivElement>(null);
  const change = (next: Taken) => {
    changeCount.current++;
    onChange(next);
  };
  const begin = (): ProofRequest => {
    setReceived(undefined);
    change({ text: "" });
    const ownCount = changeCount.current;
    const isOpen = () => changeCount.current === ownCount && root.current !== null;
    const take = (taken: Taken) => {
      if (!isOpen()) return;
      setReceived(taken);
      onChange(taken);
      onTaken();
    };
    return { isOpen, take };
  };
  return (
    <Stack ref={root} gap="md">
      <Tabs defaultValue="api">
        <Tabs.List mb="sm">
          <Tabs.Tab value="api">{words.fromApi}</Tabs.Tab>
          <Tabs.Tab value="file">{words.fromFile}</Tabs.Tab>
        </Tabs.List>
        <Tabs.Panel value="api">
          <PickHour begin={begin} onAwaited={onAwaited} origin={origin} />
        </Tabs.Panel>
        <Tabs.Panel value="file">
          <DropFile begin={begin} />
        </Tabs.Panel>
      </Tabs>
      <Fold title={words.text}>
        <Textarea
          aria-label={words.text}
          description={words.textHint}
          value={text}
          onChange={(event) => change({ text: event.currentTarget.value })}
          rows={8}
          spellCheck={false}
          classNames={{ input: "mono" }}
          styles={{ input: { fontSize: "0.75rem", whiteSpace: "pre", overflowX: "auto" } }}
        />
      </Fold>
      {received?.askedName !== undefined && text === received.text && (
        <Button variant="default" size="xs" me="auto" onClick={() => saveFile(proofFile(text))}>
          <Glyph name="download" size={14} />
          <span style={{ marginInlineStart: 6 }}>{words.save}</span>
        </Button>
      )}
      {received !== undefined && text !== received.text && (
        <Button variant="subtle" size="xs" me="auto" onClick={() => change(received)}>
          {words.restore}
        </Button>
      )}
    </Stack>
  );
}

interface PickHourProps extends Pick<ProofSourceProps, "onAwaited" | "origin"> {
  /** Takes the result away, and begins a request. */
  begin: () => ProofRequest;
}

function PickHour({ begin, onAwaited, origin }: PickHourProps) {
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
  const [failure, setFailure] = useState<string | ApiProblem>();
  const [isGetting, setGetting] = useState(false);
  const lotId = chosenLot ?? (lots.find(({ evidenceClass }) => evidenceClass > 0) ?? lots[0])?.lotId ?? "";
  const {
    data: lot,
    isLoading: isLotLoading,
    problem: lotProblem,
  } = useApiQuery("/v1/lots/:lotId", lotId === "" ? null : { params: { lotId } });
  const isLarge = lot !== undefined && lot.gpuCount > MOST_GPU_COUNT;
  const restart = () => {
    setFailure(undefined);
    return begin();
  };
  const chooseLot = (chosen: string | null) => {
    restart();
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
  /** Hands the proof to its request, or returns why there is none. */
  const ask = async (request: ProofRequest): Promise<string | ApiProblem | undefined> => {
    const typedBoard = device === "" ? { anchor: undefined } : boardIn(device);
    if ("fault" in typedBoard) return typedBoard.fault === "digitsLost" ? words.digitsLost : words.deviceBad;
    const epoch = String(epochIn(hour));
    if (!/^\d+$/.test(epoch)) return words.noReport;
    try {
      const example = isAsked && typed === undefined ? await exampleOf(epoch, names ?? []) : undefined;
      const askedName = example?.name ?? device;
      if (request.isOpen()) setTyped(askedName);
      const anchor = typedBoard.anchor ?? (lot && (await lastReported(epoch, lot)));
      if (anchor === undefined) return words.noneReported;
      const proof = example?.proof ?? (await proofOf(epoch, anchor, lot?.lotId));
      const text = origin === undefined ? JSON.stringify(proof, null, 2) : proofFileText(origin, proof);
      request.take({ text, askedName });
      return undefined;
    } catch (error) {
      if (error instanceof Refusal) return words.otherProof;
      if (!(error instanceof ApiProblem && error.status === 404)) return problemOf(error as Error);
      return (await isUnreported(epoch)) ? words.noReport : words.absent;
    }
  };
  const prove = async (event: SyntheticEvent) => {
    event.preventDefault();
    const request = restart();
    // The form keeps what was asked, also when a newer hour is reported.
    setLot(lotId);
    setHour(hour);
    setGetting(true);
    const reason = await ask(request);
    setGetting(false);
    if (request.isOpen()) setFailure(reason);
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
        {lotProblem?.status === 404 && <Fault>{words.noLot(lotId)}</Fault>}
        <Autocomplete
          label={words.gpu}
          description={words.deviceHint}
          placeholder={words.anyDevice}
          data={names ?? []}
          limit={SUGGESTED_COUNT}
          value={device}
          onChange={(name) => {
            restart();
            setTyped(name);
          }}
          classNames={{ input: "mono" }}
        />
        <TextInput
          type="datetime-local"
          step={3600}
          label={words.hour}
          description={lastEpoch === null ? words.noHour : words.hourHint(epochText(lastEpoch, language))}
          value={hour}
          onChange={(event) => {
            restart();
            setHour(event.currentTarget.value);
          }}
        />
        {typeof failure === "string" ? <Fault>{failure}</Fault> : failure && <Problem problem={failure} />}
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

/** Whether the server says that an hour has no report. */
function isUnreported(epoch: string): Promise<boolean> {
  return found(fetchAnswer("/v1/epochs/:epoch", { params: { epoch } })).then(
    (detail) => !detail?.report,
    () => false,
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
  const under = async (deviceId: string) => {
    const proof = await fetchAnswer("/v1/epochs/:epoch/devices/:deviceId/proof", { params: { epoch, deviceId } });
    // A true proof of another GPU or hour would pass every step.
    const isAsked = proof.leaf.device.deviceId === deviceId && proof.leaf.epoch === epoch;
    demand(isAsked, "Proof_OtherDevice", { epoch, deviceId });
    return proof;
  };
  try {
    return await under(anchor);
  } catch (error) {
    const isAbsent = error instanceof ApiProblem && error.status === 404 && lotId !== undefined;
    const registered = isAbsent ? await registeredAnchor(lotId, anchor) : undefined;
    if (registered === undefined) throw error;
    return await under(registered);
  }
}

function DropFile({ begin }: Pick<PickHourProps, "begin">) {
  const words = useWords(proofWords);
  const [isOver, setOver] = useState(false);
  const [fault, setFault] = useState<string>();
  const take = (file: File | undefined) => {
    if (file === undefined) return;
    const request = begin();
    setFault(file.size > MOST_FILE_BYTES ? words.tooLarge : undefined);
    if (file.size <= MOST_FILE_BYTES)
      readChosenText(file).then(
        (text) => request.take({ text }),
        (error: unknown) => request.isOpen() && setFault((error as Error).message),
      );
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
