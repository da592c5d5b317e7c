import { Alert, Button, Checkbox, Group, Select, Stack, Text, TextInput } from "@mantine/core";
import { useInputState } from "@mantine/hooks";
import { useState } from "react";
import { AGENT_PLACES, AGENT_UNIT, agentEnvironment } from "../../../server/protocol/agentSettings.ts";
import { WALL_UNITS, findNamedUnit } from "../../../server/protocol/wallUnits.ts";
import type { LotDetail } from "../../../server/schemas/api.ts";
import { useApiQuery } from "../../api/api.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { Hint } from "../../components/Hint.tsx";
import { Section } from "../../components/Section.tsx";
import { useWords } from "../../language.tsx";
import { isSealedLot } from "../../sealed/SealedNote.tsx";
import { agentWords } from "../../parts/fleet/agentWords.ts";
import { CopyBlock } from "../../parts/fleet/CopyBlock.tsx";
import { useOracleAddresses } from "./useOracleAddresses.ts";
import { InstallFold } from "./way/EnrolPart.tsx";

const START = `sudo systemctl daemon-reload
sudo systemctl enable --now rackbond-agent
curl -s http://127.0.0.1:9464/healthz
`;

interface AgentSetupProps {
  lot: LotDetail;
  /** With "auto", each host finds its node by its GPUs. */
  nodeId: string;
}

/** The files with which an enrolled host runs its agent. */
export function AgentSetup({ lot, nodeId }: AgentSetupProps) {
  const words = useWords(agentWords);
  const [exporter, setExporter] = useState("http://127.0.0.1:9400/metrics");
  // nvidia-smi needs the GPUs' device files.
  const unit = exporter.includes("nvidia-smi")
    ? AGENT_UNIT.replace("PrivateDevices=true", "PrivateDevices=false")
    : AGENT_UNIT;
  return (
    <>
      <FilesPart lot={lot} />
      <SettingsPart lot={lot} nodeId={nodeId} exporter={exporter} onExporter={setExporter} />
      <Section title={words.unitTitle} lead={words.unitLead}>
        <Stack>
          <InstallFold />
          <CopyBlock
            title={words.unit}
            text={unit}
            place="/etc/systemd/system/rackbond-agent.service"
            file="rackbond-agent.service"
          />
          <CopyBlock title={words.start} text={START} />
        </Stack>
      </Section>
    </>
  );
}

function FilesPart({ lot }: { lot: LotDetail }) {
  const words = useWords(agentWords);
  return (
    <Section title={words.filesTitle}>
      <Stack gap="md">
        <Group justify="space-between" gap="sm" align="flex-start">
          <HostFile title={words.identitiesFile} path={AGENT_PLACES.devices} hint={words.identitiesHint} />
          <Button
            component="a"
            href={`/v1/files/identities/${lot.identityRoot}`}
            download="identities.ndjson"
            variant="default"
            size="xs"
            leftSection={<Glyph name="download" size={14} />}
          >
            {words.download}
          </Button>
        </Group>
        <HostFile title={words.keyFile} path={AGENT_PLACES.key} hint={words.keyHint} />
      </Stack>
    </Section>
  );
}

function HostFile({ title, path, hint }: { title: string; path: string; hint: string }) {
  return (
    <Stack gap={2}>
      <Text size="sm" fw={600}>
        {title}{" "}
        <Text span size="sm" c="dimmed" fw={400} className="mono">
          {path}
        </Text>
      </Text>
      <Hint>{hint}</Hint>
    </Stack>
  );
}

const LOOPBACK = /^https?:\/\/(?:localhost|127\.|\[::1\])/;

interface SettingsPartProps extends AgentSetupProps {
  exporter: string;
  onExporter: (exporter: string) => void;
}

function SettingsPart({ lot, nodeId, exporter, onExporter }: SettingsPartProps) {
  const words = useWords(agentWords);
  const deployment = useApiQuery("/v1/deployment").data;
  const { urls, isIncomplete } = useOracleAddresses();
  const [typedOracles, setOracles] = useState<string>();
  const oracles = typedOracles ?? urls.join(",");
  const [isPrivate, setPrivate] = useInputState(LOOPBACK.test(window.location.origin));
  const [allocation, setAllocation] = useState("pod");
  const [wallUrl, setWallUrl] = useInputState("");
  const [wallMetric, setWallMetric] = useInputState("");
  const [wallUnit, setWallUnit] = useState<string | null>(null);
  const isBare = wallMetric.trim() !== "" && findNamedUnit(wallMetric) === undefined;
  const isHalf = (wallUrl.trim() === "") !== (wallMetric.trim() === "");
  const [sealing, setSealing] = useState<Record<string, boolean>>({});
  const isSealed = sealing[lot.lotId] ?? isSealedLot(lot);
  const written = environmentOf({
    nodeId,
    lotId: lot.lotId,
    oracle: oracles.replace(/\s/g, ""),
    exporter: exporter.trim(),
    chainId: String(deployment?.chainId ?? ""),
    telemetry: deployment?.addresses.telemetry ?? "",
    key: `pem:${AGENT_PLACES.key}`,
    devices: AGENT_PLACES.devices,
    // An agent that has sealed must be told to stop.
    seal: isSealed ? AGENT_PLACES.seal : isSealedLot(lot) ? "no" : "",
    allocation,
    allowPrivate: isPrivate ? "yes" : "no",
    wallUrl: wallUrl.trim(),
    wallMetric: wallMetric.trim(),
    wallUnit: isBare ? (wallUnit ?? "") : "",
  });
  return (
    <Section title={words.settingsTitle} lead={words.settingsLead}>
      <Stack gap="sm" mb="lg">
        <Group align="flex-start" gap="sm" grow preventGrowOverflow={false}>
          <TextInput
            label={words.oracles}
            description={words.oraclesHint}
            error={typedOracles === undefined ? isIncomplete && words.oraclesUnknown : typedOracles === ""}
            value={oracles}
            onChange={(event) => setOracles(event.currentTarget.value)}
            miw={260}
          />
          <TextInput
            label={words.exporter}
            description={words.exporterHint}
            value={exporter}
            onChange={(event) => onExporter(event.currentTarget.value)}
            miw={260}
          />
          <Select
            label={words.allocation}
            description={<code>--allocation</code>}
            data={[
              { value: "pod", label: words.pod },
              { value: "dedicated", label: words.dedicated },
            ]}
            value={allocation}
            onChange={(chosen) => setAllocation(chosen ?? "pod")}
            allowDeselect={false}
            miw={220}
          />
        </Group>
        <Group align="flex-start" gap="sm" grow preventGrowOverflow={false}>
          <TextInput label={words.wall} description={words.wallHint} value={wallUrl} onChange={setWallUrl} miw={260} />
          <TextInput
            label={words.wallMetric}
            description={words.wallMetricHint}
            value={wallMetric}
            onChange={setWallMetric}
            miw={260}
          />
          {isBare && (
            <Select
              label={words.wallUnit}
              description={words.wallUnitHint}
              data={WALL_UNITS}
              value={wallUnit}
              onChange={setWallUnit}
              error={wallUnit === null}
              allowDeselect={false}
              miw={220}
            />
          )}
        </Group>
        <Checkbox label={words.isPrivate} checked={isPrivate} onChange={setPrivate} />
        <Checkbox
          label={words.seal}
          description={words.sealHint(AGENT_PLACES.seal)}
          checked={isSealed}
          onChange={(event) => setSealing({ ...sealing, [lot.lotId]: event.currentTarget.checked })}
        />
      </Stack>
      {isHalf || (isBare && wallUnit === null) ? (
        <Alert color="yellow" role="alert">
          {isHalf ? words.wallHalf : words.wallUnitMissing}
        </Alert>
      ) : "text" in written ? (
        <CopyBlock
          title={words.environment}
          text={written.text}
          place={AGENT_PLACES.environment}
          file={nodeId === "auto" ? "agent.env" : `agent-node-${nodeId}.env`}
        />
      ) : (
        oracles !== "" && (
          <Alert color="yellow" role="alert">
            {written.fault}
          </Alert>
        )
      )}
    </Section>
  );
}

function environmentOf(given: Parameters<typeof agentEnvironment>[0]): { text: string } | { fault: string } {
  try {
    return { text: agentEnvironment(given) };
  } catch (error) {
    return { fault: error instanceof Error ? error.message : String(error) };
  }
}
