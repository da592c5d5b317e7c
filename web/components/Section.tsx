import { Box, Group, Stack } from "@mantine/core";
import type { ReactNode } from "react";

interface SectionProps {
  title: string;
  lead?: ReactNode;
  actions?: ReactNode;
  /** Without a card, for content that is a list of cards. */
  isBare?: boolean;
  /** A note at the foot of the card, below a line. */
  footer?: ReactNode;
  className?: string;
  id?: string;
  children: ReactNode;
}

/** A part of a page: one card with its heading inside. */
export function Section({ title, lead, actions, isBare = false, footer, className = "", id, children }: SectionProps) {
  return (
    <section id={id} className={`section ${isBare ? "" : "card"} ${className}`}>
      <header>
        <Box flex={lead === undefined ? "auto" : "1 1 12rem"} maw={760} miw={0}>
          <h2>{title}</h2>
          {lead !== undefined && (
            <Box className="dim" mt={3}>
              {lead}
            </Box>
          )}
        </Box>
        {actions !== undefined && <Group gap="xs">{actions}</Group>}
      </header>
      {isBare ? <Stack>{children}</Stack> : children}
      {footer && <footer>{footer}</footer>}
    </section>
  );
}
