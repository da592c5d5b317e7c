import { Button, Stack, Text, Title } from "@mantine/core";
import { useState, type ReactNode } from "react";
import { Opened } from "../../components/Opened.tsx";
import { useFormatter } from "./formatter.tsx";

/**
 * The row of a list that the visitor acts on. An action often takes its row off the list, so the row is remembered: its
 * form stays, and says that the row is gone.
 */
export function useChosen<T>(rows: readonly T[] | undefined, keyOf: (row: T) => string) {
  const [chosen, choose] = useState<T>();
  const listed = chosen === undefined ? undefined : rows?.find((row) => keyOf(row) === keyOf(chosen));
  return { row: listed ?? chosen, isGone: listed === undefined, choose };
}

/** The button that chooses a row. */
export function ChooseButton(props: { onClick: () => void; children: string }) {
  return <Button size="compact-sm" variant="default" {...props} />;
}

/** The form of a chosen row, below its list. */
export function ChosenPanel({ title, isGone, children }: { title: string; isGone: boolean; children: ReactNode }) {
  const { words } = useFormatter();
  return (
    <Opened>
      <Stack gap="sm" mt="md" data-testid="chosen">
        <Title order={3} size="h5">
          {title}
        </Title>
        {isGone && <Text size="sm">{words.gone}</Text>}
        {children}
      </Stack>
    </Opened>
  );
}
