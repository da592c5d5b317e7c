import type { ApiClient } from "../../base/apiClient.ts";
import type { Currency } from "../../schemas/money.ts";
import type { Unit } from "../../wording/refusals/telling.ts";

/** The unit of the settlement token, which a portal lists first. */
export async function readSettlementUnit(api: ApiClient): Promise<Unit> {
  const { items } = await api.request<{ items: Currency[] }>("GET", "v1/currencies");
  return { symbol: items[0]!.assetSymbol, decimalCount: items[0]!.assetDecimalCount };
}
