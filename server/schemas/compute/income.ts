import { Type, type Static } from "typebox";
import { Address, Amount, Month, strict } from "../../protocol/schemaTypes.ts";
import { byIncomeCategory } from "../../protocol/leasing/incomeCategories.ts";

// The REST API's answer about what a lot or a facility has earned.

/** The income that was paid in a month, in one token. `leaseAssets` is rent and fees; the price of a lot is not income. */
export const IncomeMonthSchema = Type.Object(
  {
    month: Month,
    asset: Address,
    ...byIncomeCategory(Amount),
    totalAssets: Amount,
  },
  strict,
);

export type IncomeMonth = Static<typeof IncomeMonthSchema>;
