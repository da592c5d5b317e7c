import { SimpleGrid, Stack, Text } from "@mantine/core";
import { TERM_WORDS, termLines, type ShownTerms } from "../../../../server/protocol/leasing/termLines.ts";
import { useLanguage } from "../../../language.tsx";
import type { Money } from "../money.ts";
import { useFormatter } from "../useFormatter.ts";
import { shortHex } from "../../../format.ts";

/** The token of a lease. The decimals of another token than the settlement token are not known, so it counts in base units. */
export function moneyOfTerms({ asset }: Pick<ShownTerms, "asset">, money: Money): Money {
  return asset.toLowerCase() === money.asset.toLowerCase()
    ? money
    : { asset, unit: `× ${shortHex(asset)}`, decimalCount: 0 };
}

/** Every term of a lease. */
export function TermsList({ terms, money }: { terms: ShownTerms; money: Money }) {
  const words = TERM_WORDS[useLanguage().language];
  const lines = termLines(terms, { ...useFormatter(moneyOfTerms(terms, money)), words });
  return (
    <SimpleGrid
      component="dl"
      cols={{ base: 1, xs: 2, md: 3 }}
      spacing="sm"
      verticalSpacing="xs"
      m={0}
      data-testid="terms"
    >
      {lines.map(({ label, text }) => (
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
