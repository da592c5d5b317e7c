import { Text } from "@mantine/core";
import type { ReactNode } from "react";
import { Glyph } from "./Glyph.tsx";

/** A dimmed paragraph that explains what stands beside it. */
export function Hint({ isSmall = false, children }: { isSmall?: boolean; children: ReactNode }) {
  return (
    <Text size={isSmall ? "xs" : "sm"} c="dimmed">
      {children}
    </Text>
  );
}

/** A warning whose first words are bold. */
export function Caution({ lead, children }: { lead: string; children: ReactNode }) {
  return (
    <p className="caution">
      <Glyph name="warn" />
      <span>
        <b>{lead}</b> {children}
      </span>
    </p>
  );
}
