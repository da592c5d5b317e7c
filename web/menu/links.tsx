import { NavLink, Stack, Text } from "@mantine/core";
import type { ReactNode } from "react";
import { Link, useLocation } from "wouter";
import { useWords } from "../language.tsx";
import { menuHrefOf, type MenuLink } from "../routes.tsx";
import { shellWords } from "../words/shell.ts";

export function MenuGroup({ title, children }: { title: string; children: ReactNode }) {
  return (
    <Stack gap={2} role="group" aria-label={title}>
      <Text size="xs" fw={600} c="dimmed" px="sm">
        {title}
      </Text>
      {children}
    </Stack>
  );
}

export function MenuLinks({ links }: { links: readonly MenuLink[] }) {
  const words = useWords(shellWords);
  const [location] = useLocation();
  return links.map(({ href, name }) => (
    <NavLink
      key={href}
      component={Link}
      href={href}
      label={words[name]}
      active={href === menuHrefOf(location)}
      aria-current={href === location ? "page" : undefined}
      className="menu-line"
    />
  ));
}
