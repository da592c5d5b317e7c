import { Alert, Text } from "@mantine/core";
import type { Facility } from "../../../../server/schemas/api.ts";
import { callCautions, CAUTION_WORDS, plantingCautions } from "../../../../server/protocol/financing/cautions.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { listingWords } from "../../../parts/tranche/listingWords.ts";

/** The protections that a facility lacks, each with what that means for a holder. */
export function Cautions({ facility }: { facility: Facility }) {
  const words = useWords(listingWords);
  const { language } = useLanguage();
  const { cautions, ruleCautions } = facility;
  const others = [...cautions, ...ruleCautions].map(({ code }) => ({
    code,
    words: CAUTION_WORDS[code],
  }));
  return [...plantingCautions(facility), ...others, ...callCautions(facility)].map(({ code, words: text }) => (
    <Alert
      key={code}
      color={code === "OlderContracts" || code === "PlantedLease" ? "red" : "yellow"}
      mb="sm"
      title={words[code]}
      role="note"
      styles={{ title: { color: "var(--mantine-color-text)" } }}
    >
      <Text size="sm">{text[language]}</Text>
    </Alert>
  ));
}
