import { SimpleGrid } from "@mantine/core";
import { useWords } from "../../../language.tsx";
import { STEPS, type Steps } from "./steps.ts";
import { wayWords } from "../../../parts/fleet/wayWords.ts";
import "../../../parts/fleet/operator.css";

/** All steps, each with its state. */
export function StepList({ steps }: { steps: Steps }) {
  const words = useWords(wayWords);
  const next = STEPS.find((step) => steps[step] === "open");
  return (
    <SimpleGrid component="ol" cols={{ base: 3, md: 6 }} spacing="xs" p={0} mt={0} mb="xl" aria-label={words.way}>
      {STEPS.map((step) => (
        <li
          key={step}
          className="way-step"
          data-state={steps[step]}
          aria-current={step === next ? "step" : undefined}
          data-testid={`step-${step}`}
        >
          <b>{words.steps[step]}</b>
          <small>{words.states[steps[step]]}</small>
        </li>
      ))}
    </SimpleGrid>
  );
}
