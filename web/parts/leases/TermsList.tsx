import { SimpleGrid, Stack, Text } from "@mantine/core";
import { termText } from "../../../server/wording/shownAmounts.ts";
import { TERM_WORDS, termLines, type ShownTerms } from "../../../server/wording/termLines.ts";
import { leaseVerdict } from "../../../server/wording/papers/verdicts.ts";
import { DocumentCheck } from "../../components/DocumentCheck.tsx";
import { useLanguage } from "../../language.tsx";
import { useMoneyOf } from "../fleet/money.ts";
import { useFormatter } from "../fleet/useFormatter.ts";
import { useFacilityName } from "./useFacilityName.ts";

/** The terms that a lease has. Missing service levels and a missing legal contract are named too. */
export function TermsList({ terms }: { terms: ShownTerms }) {
  const moneyOf = useMoneyOf();
  const words = TERM_WORDS[useLanguage().language];
  const name = useFacilityName(terms.payee);
  const payee = name === undefined ? terms.payee : `${name}, ${terms.payee}`;
  const lines = termLines({ ...terms, payee }, { ...useFormatter(moneyOf(terms), termText), words });
  return (
    <SimpleGrid
      component="dl"
      cols={{ base: 1, xs: 2, md: 3 }}
      spacing="sm"
      verticalSpacing="xs"
      m={0}
      data-testid="terms"
    >
      {lines
        .filter(({ label, text }) => text !== words.none || label === words.sla || label === words.documentHash)
        .map(({ label, text }) => (
          <Stack key={label} gap={0}>
            <Text component="dt" size="xs" c="dimmed">
              {label}
            </Text>
            <Text component="dd" size="sm" m={0} style={{ overflowWrap: "anywhere" }}>
              {text}
              {label === words.documentHash && BigInt(terms.documentHash) !== 0n && (
                <DocumentCheck verdictOf={(hash) => leaseVerdict(hash, terms.documentHash)} />
              )}
            </Text>
          </Stack>
        ))}
    </SimpleGrid>
  );
}
