import { Link, useLocation } from "wouter";
import { useModules } from "../api/modules.ts";
import { useWords } from "../language.tsx";
import { MENU, menuHrefOf, type MenuLink } from "./entries.ts";
import { shellWords } from "../words/shell.ts";

/** The links of each group of the menu, without those of closed modules. */
export function useMenu() {
  const { isInUse, isOlder, isLoading } = useModules();
  const linksOf = (group: keyof typeof MENU) =>
    MENU[group]
      .filter(({ module }) => module === undefined || isInUse(module))
      .map((link) => (isOlder ? { ...link, name: link.olderName ?? link.name } : link));
  return { linksOf, isLoading };
}

export function MenuLinks({ links }: { links: readonly MenuLink[] }) {
  const words = useWords(shellWords);
  const [location] = useLocation();
  const current = menuHrefOf(location);
  return links.map(({ href, name }) => (
    <Link key={href} href={href} aria-current={href === location ? "page" : href === current || undefined}>
      {words[name]}
    </Link>
  ));
}
