import { Stack, Text } from "@mantine/core";
import { E4, MJ_PER_WH } from "../../../../server/protocol/units.ts";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { Section } from "../../../components/Section.tsx";
import { Warning } from "../../../components/Warning.tsx";
import { countText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { WhoSees } from "../../../sealed/SealedNote.tsx";
import { proofWords } from "../../../parts/fleet/auditProofWords.ts";
import { CheckedStep } from "../CheckedStep.tsx";
import { Notice } from "../Notice.tsx";
import type { MeterResult } from "./checkMeter.ts";
import { meterWords } from "./meterWords.ts";

/** The verdict on a lot's hour, and what the hour added to its meter. */
export function MeterOutcome({ result, about, hasKeys }: { result: MeterResult; about: string; hasKeys: boolean }) {
  const words = useWords(meterWords);
  const proof = useWords(proofWords);
  const { language } = useLanguage();
  const { steps, hostCount, sealedCount, opened, growth, totals, isFinal } = result;
  const count = (value: bigint | number) => countText(value, language);
  if (result.verdict === "broken" || growth === undefined) {
    return (
      <Section title={proof.verdict} lead={about}>
        <Notice tone="bad" title={proof.broken}>
          {steps
            .filter(({ state }) => state === "failed")
            .map(({ name, refusal }) => (
              <div key={name}>
                {proof.brokenAt(words.steps[name])} {refusal?.code === "Seal_WrongKey" && words.wrongKey}
              </div>
            ))}
        </Notice>
      </Section>
    );
  }
  const figures = [
    [proof.available, growth.availableGpuSec, words.gpuSec],
    [proof.allocated, growth.allocatedGpuSec, words.gpuSec],
    [proof.smActive, growth.smActiveGpuSec, words.gpuSec],
    [words.gpuEnergy, growth.gpuEnergyWh, "Wh"],
    [words.itEnergy, growth.itEnergyWh, "Wh"],
    [proof.work, growth.workUnits, ""],
  ] as const;
  const cappedWh = ((totals?.cappedE4MJ ?? 0n) + E4 * MJ_PER_WH - 1n) / (E4 * MJ_PER_WH);
  return (
    <Section title={proof.verdict} lead={about}>
      <Stack>
        <Notice tone="good" title={words.proven}>
          {words.hosts(count(hostCount), count(sealedCount))} {isFinal ? proof.stateFinal : proof.stateSubmitted}
        </Notice>
        {hasKeys && sealedCount > 0 && (
          <Text size="sm" fw={600} role="status" className={opened.length === 0 ? "warn" : "good"}>
            {opened.length === 0 ? words.opensNone : words.opens(count(opened.length), count(sealedCount))}
          </Text>
        )}
        <Figures perRow={3}>
          {figures.map(([label, value, unit]) => (
            <Figure key={label} label={label}>
              {count(value)}
              <span className="unit">{unit}</span>
            </Figure>
          ))}
        </Figures>
        {cappedWh > 0n && opened.length < sealedCount && <Warning>{words.capped(count(cappedWh))}</Warning>}
        {sealedCount > 0 && <WhoSees hostCount={sealedCount} />}
      </Stack>
    </Section>
  );
}

export function MeterSteps({ result: { steps, sealedCount, verdict } }: { result: MeterResult }) {
  const words = useWords(meterWords);
  const proof = useWords(proofWords);
  const isOpenLot = verdict === "proven" && sealedCount === 0;
  return (
    <Section title={proof.steps} lead={words.stepsLead}>
      <Stack gap="md">
        {steps
          .filter(({ name, state }) => !isOpenLot || (name !== "sum" && state !== "open"))
          .map((step, at) => (
            <CheckedStep
              key={step.name}
              step={step}
              place={at + 1}
              title={words.steps[step.name]}
              hint={words.hints[step.name]}
              whyOpen={
                sealedCount === 0 ? proof.notChecked : step.name === "hidden" ? words.needsKey : words.needsAllKeys
              }
            />
          ))}
      </Stack>
    </Section>
  );
}
