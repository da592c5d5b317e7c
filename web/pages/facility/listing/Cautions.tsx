import { Alert, Text } from "@mantine/core";
import type { Facility } from "../../../../server/schemas/api.ts";
import { callCautions, CAUTION_WORDS, plantingCautions } from "../../../../server/protocol/financing/cautions.ts";
import { KNOWN_ISSUES } from "../../../../server/protocol/financing/knownIssues.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { listingWords } from "../../../parts/tranche/listingWords.ts";

type CautionCode = keyof typeof CAUTION_WORDS | `FormerLease${string}`;

/** The cautions that describe a known issue. */
const ISSUE_NUMBERS: Partial<Record<CautionCode, number>> = { Callable: 15, NoOwner: 16 };

/** The protections that a facility lacks, each with what that means for a holder. */
export function Cautions({ facility }: { facility: Facility }) {
  const words = useWords(listingWords);
  const { language } = useLanguage();
  const chooseTitle = (code: keyof typeof words & CautionCode) => {
    const issue = KNOWN_ISSUES.find(({ number }) => number === ISSUE_NUMBERS[code]);
    return issue === undefined ? words[code] : words.knownIssue(issue.number, issue.title[language]);
  };
  const others = facility.cautions.map(({ code }) => ({ code, words: CAUTION_WORDS[code] }));
  return [...plantingCautions(facility), ...others, ...callCautions(facility)].map(({ code, words: text }) => (
    <Alert
      key={code}
      color={code === "OlderContracts" || code === "PlantedLease" ? "red" : "yellow"}
      mb="sm"
      title={chooseTitle(code)}
      role="note"
      styles={{ title: { color: "var(--mantine-color-text)" } }}
    >
      <Text size="sm">{text[language]}</Text>
    </Alert>
  ));
}
