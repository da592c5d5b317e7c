import { SimpleGrid, Stack, Text } from "@mantine/core";
import { termLines, type ShownTerms, type TermLine } from "../../../../server/protocol/leasing/termLines.ts";
import { useWords } from "../../../language.tsx";
import type { Money } from "../money.ts";
import { useFormatter } from "../useFormatter.ts";
import { termWords } from "./termWords.ts";
import { shortHex } from "../../../format.ts";

/** The token of a lease. The decimals of another token than the settlement token are not known, so it counts in base units. */
export function moneyOfTerms({ asset }: Pick<ShownTerms, "asset">, money: Money): Money {
  return asset.toLowerCase() === money.asset.toLowerCase()
    ? money
    : { asset, unit: `× ${shortHex(asset)}`, decimalCount: 0 };
}

/** Every term of a lease as a line. */
export function useTermLines(terms: ShownTerms, money: Money): TermLine[] {
  return termLines(terms, { ...useFormatter(moneyOfTerms(terms, money)), words: useWords(termWords) });
}

/** Every term of a lease. */
export function TermsList({ terms, money }: { terms: ShownTerms; money: Money }) {
  return (
    <SimpleGrid
      component="dl"
      cols={{ base: 1, xs: 2, md: 3 }}
      spacing="sm"
      verticalSpacing="xs"
      m={0}
      data-testid="terms"
    >
      {useTermLines(terms, money).map(({ label, text }) => (
        <Stack key={label} gap={0}>
          <Text component="dt" size="xs" c="dimmed">
            {label}
          </Text>
          <Text component="dd" size="sm" m={0} style={{ overflowWrap: "anywhere" }}>
            {text}
          </Text>
        </Stack>
      ))}
    </SimpleGrid>
  );
}
