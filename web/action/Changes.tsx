import { Alert, Stack, Text } from "@mantine/core";
import type { ReactNode } from "react";
import { useWords } from "../language.tsx";
import type { Changed } from "./checking.ts";
import { dialogWords } from "./dialogWords.ts";
import { useLabels } from "./labels.ts";

/** Says that a confirmation sent nothing, and what differs from the preview that was confirmed. */
export function Changes({ changed, children }: { changed: Changed; children?: ReactNode }) {
  const words = useWords(dialogWords);
  const say = useLabels();
  const { hasActed, isBegun } = changed;
  const lines = changed.changes.map(({ was, is }) => ({ was: was && say(was), is: is && say(is) }));
  // Two labels can have one translation.
  const changes = [...new Map(lines.map((line) => [JSON.stringify(line), line])).values()];
  return (
    <Alert color="yellow" title={isBegun ? words.restHeldBack : words.heldBack} role="alert" data-testid="changed">
      <Stack gap="xs" style={{ overflowWrap: "anywhere" }}>
        {hasActed && <Text size="sm">{words.hasActed}</Text>}
        {changes.length > 0 && <Text size="sm">{words.hasChanged}</Text>}
        {changes.map(({ was, is }, place) => (
          <Text key={place} size="sm">
            {was !== undefined && <del style={{ display: "block" }}>{was}</del>}
            {is !== undefined && <b>{is}</b>}
          </Text>
        ))}
        {children}
      </Stack>
    </Alert>
  );
}
