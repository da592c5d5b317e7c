import { Alert, Text } from "@mantine/core";
import type { Facility } from "../../../../server/schemas/api.ts";
import { BUDGET_WORDS } from "../../../../server/wording/budgetWords.ts";
import { useApiQuery } from "../../../api/api.tsx";
import { useMoney } from "../../../components/Money.tsx";
import { useLanguage } from "../../../language.tsx";
import { useAmountText } from "../../../signs.tsx";

/** The warning that a facility's lots cost more to run than its fee pays. */
export function CostAlert({ facility: { address, lotIds } }: { facility: Facility }) {
  const words = BUDGET_WORDS[useLanguage().language];
  const amount = useAmountText(useMoney());
  const energy = useApiQuery(
    "/v1/facilities/:address/energy",
    lotIds.length === 0 ? null : { params: { address } },
  ).data;
  if (energy?.comparison?.isOverFee !== true) return null;
  const { metered, budgeted, feeAssets } = energy.comparison;
  return (
    <Alert
      color="yellow"

      mb="sm"
      title={words.overFeeTitle}
      role="note"
      styles={{ title: { color: "var(--mantine-color-text)" } }}
    >
      <Text size="sm">
        {words.overFee(energy.month, amount(metered.costAssets), amount(feeAssets), amount(budgeted.costAssets))}
      </Text>
    </Alert>
  );
}
