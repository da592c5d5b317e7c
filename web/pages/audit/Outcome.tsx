import { Anchor, Button, Stack, Table, Text } from "@mantine/core";
import { Link } from "wouter";
import type { ProofEvidence, ProofStepName, ProvenHour } from "../../../server/audit/proofSteps.ts";
import { FLAG_SM_FROM_ENGINE, FLAG_SM_UNKNOWN, isSealed } from "../../../server/protocol/telemetry/reading.ts";
import { BPS, HOUR_SEC, MJ_PER_WH } from "../../../server/protocol/units.ts";
import { AddressText } from "../../components/AddressText.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Fold } from "../../components/Fold.tsx";
import { Hint } from "../../components/Hint.tsx";
import { Section } from "../../components/Section.tsx";
import { TableFrame } from "../../components/TableFrame.tsx";
import { countText, epochText, numberText, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { WhoSees } from "../../sealed/SealedNote.tsx";
import { sealedWords } from "../../sealed/sealedWords.ts";
import { proofWords } from "../../parts/fleet/auditProofWords.ts";
import { findName } from "./anchors.ts";
import { CheckedStep } from "./CheckedStep.tsx";
import { NoHistory } from "./NoHistory.tsx";
import { Notice } from "./Notice.tsx";
import { PaidFor } from "./PaidFor.tsx";

const TITLES = {
  form: ["stepForm", "stepFormHint"],
  signature: ["stepSignature", "stepSignatureHint"],
  hour: ["stepHour", "stepHourHint"],
  leaf: ["stepLeaf", "stepLeafHint"],
  path: ["stepPath", "stepPathHint"],
  publication: ["stepPublication", "stepPublicationHint"],
  report: ["stepReport", "stepReportHint"],
  standing: ["stepStanding", "stepStandingHint"],
  identity: ["stepIdentity", "stepIdentityHint"],
} as const satisfies Record<ProofStepName, unknown>;

interface OutcomeProps {
  hour: ProvenHour;
  evidence: ProofEvidence;
  /** What the visitor typed for the GPU. */
  askedName?: string | undefined;
  /** The chain's facts are still being requested. */
  isAsking: boolean;
  /** Downloads the identities of a large lot. */
  onIdentities: (() => void) | undefined;
}

/** The result of a proof, and every step of it. */
export function Outcome({ hour, evidence, askedName, isAsking, onIdentities }: OutcomeProps) {
  const words = useWords(proofWords);
  const { language } = useLanguage();
  const { steps, leaf } = hour;
  const name = leaf && findName(leaf.device.deviceId, [evidence.boardName, askedName]);
  return (
    <>
      <Section
        title={words.verdict}
        lead={leaf && words.placeOf(leaf.device.deviceIndex, String(leaf.lotId), epochText(leaf.epoch, language))}
      >
        {hour.verdict === "open" && evidence.missingHistory !== undefined ? <NoHistory /> : <Verdict hour={hour} />}
        {name !== undefined && (
          <Text size="sm" mt="sm" className="mono" style={{ overflowWrap: "anywhere" }}>
            {name}
          </Text>
        )}
        {leaf !== undefined && <Hour leaf={leaf} />}
      </Section>
      <Section title={words.steps}>
        <Stack gap="md">
          {steps.map((step, at) => {
            const [title, hint] = TITLES[step.name];
            return (
              <CheckedStep
                key={step.name}
                step={step}
                place={at + 1}
                title={words[title]}
                hint={words[hint]}
                whyOpen={words.notChecked}
                isAsking={isAsking}
              >
                <Shown name={step.name} hour={hour} evidence={evidence} />
                {step.name === "identity" && step.state === "open" && !isAsking && onIdentities && (
                  <Button variant="default" size="xs" me="auto" onClick={onIdentities}>
                    {words.getIdentities}
                  </Button>
                )}
              </CheckedStep>
            );
          })}
        </Stack>
      </Section>
    </>
  );
}

function Verdict({ hour: { verdict, steps } }: { hour: ProvenHour }) {
  const words = useWords(proofWords);
  if (verdict === "proven") {
    return (
      <Notice tone="good" title={words.proven}>
        {words.provenHint}
        {steps.some(({ state }) => state === "open") && <div>{words.identityOpen}</div>}
      </Notice>
    );
  }
  if (verdict === "open") {
    return (
      <Notice tone="warn" title={words.open}>
        {words.openHint}
      </Notice>
    );
  }
  return (
    <Notice tone="bad" title={words.broken}>
      {steps
        .filter(({ state }) => state === "failed")
        .map(({ name }) => (
          <div key={name}>{words.brokenAt(words[TITLES[name][0]])}</div>
        ))}
    </Notice>
  );
}

function Hour({ leaf }: { leaf: NonNullable<ProvenHour["leaf"]> }) {
  const words = useWords(proofWords);
  const { language } = useLanguage();
  const { sealed } = useWords(sealedWords);
  const { device } = leaf;
  const isFromEngine = (device.flagsBitmap & FLAG_SM_FROM_ENGINE) !== 0;
  const isHidden = isSealed(device);
  // The figures are in the units of the map of GPUs. The notes have them as they were signed.
  const time = (label: string, sec: bigint) => (
    <Figure label={label} note={`${countText(sec, language)} ${words.sec}`}>
      {percentText(Number(sec * BPS) / Number(HOUR_SEC), language, 1)}
    </Figure>
  );
  const said = (label: string, text: string) => <Figure label={label}>{text}</Figure>;
  const active = isFromEngine ? words.engineActive : words.smActive;
  const energyWh = (device.energyEndMJ - device.energyStartMJ) / MJ_PER_WH;
  return (
    <Stack gap="sm" mt="lg">
      <Figures>
        {time(words.available, device.availableSec)}
        {isHidden ? said(words.allocated, sealed) : time(words.allocated, device.allocatedSec)}
        {(device.flagsBitmap & FLAG_SM_UNKNOWN) !== 0
          ? said(active, words.notMeasured)
          : isHidden
            ? said(active, sealed)
            : time(active, device.smActiveMilliSec / 1000n)}
        {isHidden ? (
          said(words.energy, sealed)
        ) : (
          <Figure label={words.energy} note={`${countText(energyWh, language)} Wh`}>
            {numberText(Number(energyWh) / 1000, language)}
            <span className="unit">kWh</span>
          </Figure>
        )}
        {device.curtailedSec > 0n && time(words.curtailed, device.curtailedSec)}
        {(isHidden || device.workUnits > 0n) &&
          said(words.work, isHidden ? sealed : countText(device.workUnits, language))}
      </Figures>
      <Line label={`${words.node(String(leaf.nodeId))} · ${words.gpu}`} value={device.deviceId} />
      <PaidFor lotId={String(leaf.lotId)} epoch={String(leaf.epoch)} />
      {isSealed(device) && (
        <>
          <Text size="sm">{words.sealedHour}</Text>
          <WhoSees />
          <Anchor component={Link} href={`/audit/sealed?lot=${leaf.lotId}&epoch=${leaf.epoch}`} size="sm">
            {words.toMeter}
          </Anchor>
        </>
      )}
    </Stack>
  );
}

/** The figures that a step uses. */
function Shown({ name, hour, evidence }: { name: ProofStepName; hour: ProvenHour; evidence: ProofEvidence }) {
  const words = useWords(proofWords);
  const { proof, leaf } = hour;
  if (proof === undefined || leaf === undefined) return null;
  switch (name) {
    case "form":
    case "hour":
      return null;
    case "signature":
      return (
        <>
          {hour.readingHash !== undefined && <Line label={words.readingHash} value={hour.readingHash} />}
          {evidence.nodeKey !== undefined && evidence.nodeKey !== null && (
            <Line label={words.nodeKey} value={evidence.nodeKey.x} />
          )}
          <Fold title={words.showReading}>
            <pre className="mono proof-text">{JSON.stringify(proof.signed.reading, null, 1)}</pre>
          </Fold>
        </>
      );
    case "leaf":
      return hour.leafHash === undefined ? null : <Line label={words.leafHash} value={hour.leafHash} />;
    case "path":
      return (
        <Path hashes={hour.hashes} siblings={proof.proof} leafIndex={leaf.leafIndex} leafCount={proof.leafCount} />
      );
    case "publication":
      // The chain has no count of readings, so the one in the proof cannot be checked.
      return <Path hashes={hour.readingHashes} siblings={proof.signed.proof} leafIndex={proof.signed.leafIndex} />;
    case "report":
      return (
        <>
          {evidence.report !== undefined && <Line label={words.factRoot} value={evidence.report.readingsRoot} />}
          {evidence.report !== undefined && <Line label={words.factData} value={evidence.report.dataHash} />}
        </>
      );
    case "standing":
      if (evidence.filing === undefined) return null;
      return (
        <>
          {evidence.standing !== undefined && evidence.standing !== null && (
            <Text size="sm">{evidence.standing === "Final" ? words.stateFinal : words.stateSubmitted}</Text>
          )}
          <Line label={words.report} value={evidence.filing.reportHash} />
          <Line label={words.transaction} value={evidence.filing.transactionHash} />
        </>
      );
    case "identity":
      return evidence.identity === undefined ? null : <Line label={words.root} value={evidence.identity.root} />;
  }
}

function Line({ label, value }: { label: string; value: string }) {
  return (
    <Text size="xs" component="div">
      <Text span inherit c="dimmed">
        {label}{" "}
      </Text>
      <AddressText value={value} />
    </Text>
  );
}

interface PathProps {
  hashes: readonly string[] | undefined;
  siblings: readonly string[];
  leafIndex: number;
  leafCount?: number;
}

/** Every hash from a leaf to the root. */
function Path({ hashes, siblings, leafIndex, leafCount }: PathProps) {
  const words = useWords(proofWords);
  const { language } = useLanguage();
  const root = hashes?.at(-1);
  if (hashes === undefined || root === undefined) return null;
  const index = countText(leafIndex, language);
  return (
    <>
      <Hint isSmall>
        {leafCount === undefined ? words.leaf(index) : words.leafPlace(index, countText(leafCount, language))}
      </Hint>
      <Line label={words.rootHash} value={root} />
      <Fold title={words.showPath(String(hashes.length))}>
        <TableFrame label={words.stepPath}>
          <Table className="table" verticalSpacing={4} fz="xs">
            <Table.Thead>
              <Table.Tr>
                <Table.Th scope="col">{words.level}</Table.Th>
                <Table.Th scope="col">{words.hash}</Table.Th>
                <Table.Th scope="col">{words.sibling}</Table.Th>
              </Table.Tr>
            </Table.Thead>
            <Table.Tbody>
              {hashes.map((hash, level) => {
                const sibling = siblings[level];
                return (
                  <Table.Tr key={hash}>
                    <Table.Td>{level}</Table.Td>
                    <Table.Td>
                      <AddressText value={hash} />
                    </Table.Td>
                    <Table.Td>{sibling === undefined ? "—" : <AddressText value={sibling} />}</Table.Td>
                  </Table.Tr>
                );
              })}
            </Table.Tbody>
          </Table>
        </TableFrame>
      </Fold>
    </>
  );
}
