import { Text } from "@mantine/core";
import type { ReactNode } from "react";

/** A dimmed paragraph that explains what stands beside it. */
export function Hint({ isSmall = false, children }: { isSmall?: boolean; children: ReactNode }) {
  return (
    <Text size={isSmall ? "xs" : "sm"} c="dimmed">
      {children}
    </Text>
  );
}
