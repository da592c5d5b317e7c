import { SimpleGrid } from "@mantine/core";
import { Glyph } from "../../components/Glyph.tsx";
import { useWords } from "../../language.tsx";
import { homeWords } from "../../words/home.ts";

/** How a GPU-hour becomes a payout, in four steps. */
export function PathOfAnHour() {
  const { path, pathNotes } = useWords(homeWords);
  return (
    <SimpleGrid component="ol" cols={{ base: 1, xs: 2, md: 4 }} my={6} p={0}>
      {(["rack", "shield", "paper", "order"] as const).map((step) => (
        <li key={step} style={{ display: "flex", gap: 12 }}>
          <span className="disc">
            <Glyph name={step} />
          </span>
          <div>
            <b>{path[step]}</b>
            <small>{pathNotes[step]}</small>
          </div>
        </li>
      ))}
    </SimpleGrid>
  );
}
