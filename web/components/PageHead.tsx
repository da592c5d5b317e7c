import { Group, Stack, Text } from "@mantine/core";
import { useEffect, type ReactNode } from "react";

interface PageHeadProps {
  title: string;
  /** One sentence about what the page is for. */
  lead?: ReactNode;
  /** Actions for the whole page. */
  actions?: ReactNode;
  /** A link or label above the title, such as the way back to a list. */
  above?: ReactNode;
  /** A state, beside the title. */
  badge?: ReactNode;
  /** The key figures, at the right. */
  figures?: ReactNode;
}

/** A page's title, which is also the window's title. */
export function PageHead({ title, lead, actions, above, badge, figures }: PageHeadProps) {
  useEffect(() => {
    document.title = `${title} · Rackbond`;
  }, [title]);
  return (
    <Group className="page-head" justify="space-between" gap="14px 24px" mb="xl">
      <Stack gap={6} maw={760} miw={0} flex="1 1 22rem">
        {above}
        <Group gap="4px 14px">
          <h1 style={{ minWidth: 0 }}>{title}</h1>
          {badge}
        </Group>
        {lead !== undefined && (
          <Text c="dimmed" component="div">
            {lead}
          </Text>
        )}
      </Stack>
      {figures}
      {actions !== undefined && <Group gap="xs">{actions}</Group>}
    </Group>
  );
}
