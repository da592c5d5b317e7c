import { facilityOfToken } from "../../actions/trading/shareValue.ts";
import type { Text } from "../../actions/figures.ts";
import { strayLeaseWarnings } from "../../actions/formerLeases.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import type { Governance, OfficeCall } from "./authority.ts";
import { contractBy } from "./names.ts";

/** An allocator who invests a vault's money hears of planted and former leases, like any other buyer. */
export async function vaultPurchaseWarnings(governance: Governance, { to, data }: OfficeCall): Promise<Text[]> {
  const call =
    contractBy(governance.deployment, to)?.kind === "vault" ? INTERFACES.vault.parseTransaction({ data }) : null;
  if (call?.name !== "subscribe" && call?.name !== "buy") return [];
  const bought = call.args[0] as string | { shareToken: string };
  const facility = await facilityOfToken(governance, typeof bought === "string" ? bought : bought.shareToken);
  return facility === undefined ? [] : await strayLeaseWarnings(governance, facility);
}
