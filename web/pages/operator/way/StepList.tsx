import { SimpleGrid, Stack, Text } from "@mantine/core";
import { useWords } from "../../../language.tsx";
import { Mark } from "../Mark.tsx";
import { STEPS, type Steps } from "./steps.ts";
import { wayWords } from "./wayWords.ts";

const TONES = { done: "good", open: "news", waiting: "warn", later: "plain" } as const;

/** All steps, each with its state. */
export function StepList({ steps }: { steps: Steps }) {
  const words = useWords(wayWords);
  const next = STEPS.find((step) => steps[step] === "open");
  return (
    <SimpleGrid
      component="ol"
      cols={{ base: 2, xs: 3, lg: 6 }}
      spacing="xs"
      p={0}
      mt={0}
      mb="xl"
      aria-label={words.way}
    >
      {STEPS.map((step) => (
        <Stack
          key={step}
          component="li"
          className="surface"
          gap={6}
          p="sm"
          align="flex-start"
          aria-current={step === next ? "step" : undefined}
          data-testid={`step-${step}`}
        >
          <Text size="sm" fw={600}>
            {words.steps[step]}
          </Text>
          <Mark tone={TONES[steps[step]]}>{words.states[steps[step]]}</Mark>
        </Stack>
      ))}
    </SimpleGrid>
  );
}
