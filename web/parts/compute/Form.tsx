import { Group, Stack } from "@mantine/core";
import type { ComponentProps } from "react";
import { ActionButton } from "../../action/action.tsx";

/** Fields above the button of their action. The other properties are the button's. */
export function Form({ children, ...button }: ComponentProps<typeof ActionButton>) {
  return (
    <Stack>
      {children}
      <Group>
        <ActionButton {...button} />
      </Group>
    </Stack>
  );
}
