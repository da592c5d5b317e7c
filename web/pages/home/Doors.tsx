import { SimpleGrid } from "@mantine/core";
import { Link } from "wouter";
import { Glyph } from "../../components/Glyph.tsx";
import { useWords } from "../../language.tsx";
import { useMenu } from "../../menu/links.tsx";
import { MAIN_ROLES } from "../../menu/entries.ts";
import { homeWords } from "../../words/home.ts";
import { shellWords } from "../../words/shell.ts";

/** The three main roles, each with all its pages. */
export function Doors() {
  const { doors } = useWords(homeWords);
  const shell = useWords(shellWords);
  const { linksOf } = useMenu();
  return (
    <SimpleGrid className="home-doors no-print" cols={{ base: 1, sm: 3 }} spacing={48} px="var(--pad)" pt={28}>
      {(["investor", "operator", "auditor"] as const).map((role) => (
        <section key={role}>
          <Link href={linksOf(role)[0]!.href} className="link" onClick={() => scrollTo(0, 0)}>
            <Glyph name={MAIN_ROLES[role]} /> {shell[role]}
          </Link>
          <h2>{doors[role]}</h2>
          <SimpleGrid cols={2} spacing={4}>
            {linksOf(role).map(({ href, name }) => (
              <Link key={href} href={href} className="dim" onClick={() => scrollTo(0, 0)}>
                {shell[name]}
              </Link>
            ))}
          </SimpleGrid>
        </section>
      ))}
    </SimpleGrid>
  );
}
