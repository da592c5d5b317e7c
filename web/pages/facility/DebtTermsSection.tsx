import { Stack, Text } from "@mantine/core";
import type { Facility } from "../../../server/schemas/api.ts";
import { DEBT_WORDS, debtLines } from "../../../server/wording/debtTerms.ts";
import { Section } from "../../components/Section.tsx";
import { useLanguage } from "../../language.tsx";
import { useFormatter } from "../../parts/fleet/useFormatter.ts";

/** The rules of floating coupons, a cut-off for rent and a shrinking reserve, for a facility that has any. */
export function DebtTermsSection({ facility }: { facility: Facility }) {
  const words = DEBT_WORDS[useLanguage().language];
  const { amount } = useFormatter({ decimalCount: facility.assetDecimalCount, unit: facility.assetSymbol });
  const rules = [facility.reserveRule, facility.cutOffDayCount, ...facility.classes.map(({ floating }) => floating)];
  if (rules.every((rule) => rule === undefined)) return null;
  return (
    <Section title={words.title}>
      <Stack component="dl" gap="xs" m={0} data-testid="debt-terms">
        {debtLines(facility, words, amount).map(({ label, text }, place) => (
          <div key={place}>
            <Text component="dt" size="xs" c="dimmed">
              {label}
            </Text>
            <Text component="dd" size="sm" m={0} style={{ overflowWrap: "anywhere" }}>
              {text}
            </Text>
          </div>
        ))}
      </Stack>
    </Section>
  );
}
