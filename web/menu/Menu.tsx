import { Stack } from "@mantine/core";
import { lazy, Suspense, type MouseEvent } from "react";
import { useLocation } from "wouter";
import { useModules } from "../api/modules.ts";
import { useWords } from "../language.tsx";
import { MENU, menuHrefOf, PORTAL_ROLES } from "../routes.tsx";
import { shellWords } from "../words/shell.ts";
import { MenuGroup, MenuLinks } from "./links.tsx";
import { useRoles } from "./roles.ts";

// The menu stands outside the page's fence, so it does without the step if that cannot be loaded.
const NextStep = lazy(() => import("./NextStep.tsx").catch(() => ({ default: () => null })));

/** The pages of the account's roles, or what a visitor can look at. The other roles are folded. */
export function Menu({ onChosen }: { onChosen: () => void }) {
  const words = useWords(shellWords);
  const [location] = useLocation();
  const { roles, isLoading } = useRoles();
  const modules = useModules();
  const linksOf = (group: keyof typeof MENU) =>
    MENU[group].filter(({ module }) => module === undefined || modules.isInUse(module));
  const sights = roles.length === 0 ? linksOf("visitor") : [];
  const isCurrent = ({ href }: { href: string }) => href === menuHrefOf(location);
  const onClick = ({ target }: MouseEvent) => {
    if ((target as Element).closest("a") !== null) onChosen();
  };
  return (
    <Stack gap="md" onClick={onClick} aria-busy={isLoading || modules.isLoading} data-testid="menu">
      <Stack gap={2}>
        <MenuLinks links={MENU.first} />
      </Stack>
      {sights.length > 0 && (
        <MenuGroup title={words.lookAround}>
          <MenuLinks links={sights} />
        </MenuGroup>
      )}
      {roles.map((role) => (
        <MenuGroup key={role} title={words[role]}>
          <Suspense>
            <NextStep role={role} />
          </Suspense>
          <MenuLinks links={linksOf(role)} />
        </MenuGroup>
      ))}
      <MenuGroup title={words.otherPages}>
        {PORTAL_ROLES.filter((role) => !roles.includes(role) && linksOf(role).length > 0).map((role) => (
          <details key={role} open={MENU[role].some(isCurrent) && !sights.some(isCurrent)}>
            <summary className="menu-line">{words[role]}</summary>
            <Stack gap={2} ps="md">
              <MenuLinks links={linksOf(role)} />
            </Stack>
          </details>
        ))}
        <MenuLinks links={MENU.last} />
      </MenuGroup>
    </Stack>
  );
}
