import { Text } from "@mantine/core";
import type { ReactNode } from "react";
import type { ProofStepState } from "../../../server/audit/proofSteps.ts";
import type { Refusal } from "../../../server/protocol/refusal.ts";
import { Hint } from "../../components/Hint.tsx";
import { Step } from "../../components/Step.tsx";
import { Warning } from "../../components/Warning.tsx";

const STATES = { passed: "done", failed: "failed", open: "waiting" } as const;

/** A step of a proof as plain data, which a worker can send. */
export interface PlainStep<Name extends string = string> {
  readonly name: Name;
  readonly state: ProofStepState;
  readonly refusal?: Pick<Refusal, "code" | "facts"> | undefined;
}

interface CheckedStepProps {
  step: PlainStep;
  place: number;
  title: string;
  hint: string;
  /** What an open step lacks. */
  whyOpen: string;
  /** What an open step lacks is still being requested. */
  isAsking?: boolean;
  children?: ReactNode;
}

/** One step of a proof: what it checks, and why it is open or has failed. */
export function CheckedStep({ step, place, title, hint, whyOpen, isAsking = false, children }: CheckedStepProps) {
  const { name, state, refusal } = step;
  return (
    <div data-step={name} data-state={state}>
      <Step place={place} title={title} state={state === "open" && isAsking ? "running" : STATES[state]}>
        <Hint>{hint}</Hint>
        {state === "open" && !isAsking && <Warning>{whyOpen}</Warning>}
        {refusal !== undefined && (
          <div className="bad" role="alert">
            <Text size="sm" fw={600} className="mono">
              {refusal.code}
            </Text>
            {Object.entries(refusal.facts).map(([fact, value]) => (
              <Text key={fact} size="xs" className="mono" style={{ wordBreak: "break-all" }}>
                {fact} {String(value)}
              </Text>
            ))}
          </div>
        )}
        {children}
      </Step>
    </div>
  );
}
