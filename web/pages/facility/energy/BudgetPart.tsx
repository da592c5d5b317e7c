import { Stack, Text, Title } from "@mantine/core";
import type { LotBudget } from "../../../../server/schemas/energy.ts";
import { BUDGET_WORDS } from "../../../../server/wording/budgetWords.ts";
import { useMoney } from "../../../components/Money.tsx";
import { useLanguage } from "../../../language.tsx";
import { useAmountText } from "../../../signs.tsx";

/** The operating budget of a prospectus, if it has one. */
export function BudgetPart({ budgets = [] }: { budgets: readonly LotBudget[] | undefined }) {
  const words = BUDGET_WORDS[useLanguage().language];
  const amount = useAmountText(useMoney());
  if (budgets.length === 0) return null;
  return (
    <Stack gap={6}>
      <Title order={3} size="h6">
        {words.title}
      </Title>
      {budgets.map((row, place) => (
        <Text key={place} size="sm" maw={760}>
          {words.row(row, amount)}
        </Text>
      ))}
    </Stack>
  );
}
