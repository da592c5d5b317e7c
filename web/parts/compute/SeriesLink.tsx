import { Anchor } from "@mantine/core";
import { Link } from "wouter";
import type { SeriesName } from "../../../server/schemas/compute/series.ts";
import { seriesName } from "../../../server/protocol/compute/book.ts";
import { useWords } from "../../language.tsx";
import { computeWords } from "./computeWords.ts";

/** The name of a series, as the command line has it too, and where its GPUs are. */
export function SeriesLink({ of }: { of: Omit<SeriesName, "modelName"> & { modelName?: string } }) {
  const words = useWords(computeWords);
  return (
    <>
      <Anchor component={Link} href={`/compute/series/${of.seriesId}`} className="mono" size="sm">
        {seriesName(BigInt(of.seriesId))}
      </Anchor>
      <span className="unit" style={{ whiteSpace: "inherit" }}>
        {of.modelName && `${of.modelName} ·`} {words.lotIn(of.lotId, of.country)}
      </span>
    </>
  );
}
