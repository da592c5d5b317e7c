import type { ApiClient } from "../../base/apiClient.ts";
import type { Facility, Summary } from "../../schemas/api.ts";
import type { Currency } from "../../schemas/money.ts";
import type { PublicDeployment } from "../../protocol/deployment.ts";
import type { Unit } from "../../wording/refusals/telling.ts";

/** A token's unit as a portal knows it; by default that of the settlement token. */
export async function unitAt(api: ApiClient, token?: string): Promise<Unit> {
  const { addresses } = await api.request<PublicDeployment>("GET", "v1/deployment");
  // The API of an older deployment may have no list of currencies.
  const path = addresses.currencies === undefined ? "v1/facilities" : "v1/currencies";
  const { items } = await api.request<{ items: (Currency | Facility)[] }>("GET", path);
  const found = items.find(({ asset }) => asset === (token ?? addresses.asset));
  const { assetDecimalCount } = found ?? (await api.request<Summary>("GET", "v1/summary"));
  return { symbol: found?.assetSymbol ?? "", decimalCount: assetDecimalCount };
}
