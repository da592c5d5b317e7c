import { GUARDED_LLTV_WAD, LLTV_WAD } from "../deploy/parameters.ts";
import { lacksCreationRole } from "../older/marks.ts";
import type { Contracts } from "../protocol/contracts.ts";
import { PERMITS, selectorOf } from "../protocol/permits.ts";
import { ADMIN_ROLE_ID } from "../protocol/restricted.ts";

/**
 * Whether `deploy --guarded` made this deployment. An administrator can close the factory of any deployment, so that mark
 * is enough only for the versions that enabled no lower LLTV.
 */
export async function isGuarded({
  contracts: { authority, facilities, markets },
}: {
  readonly contracts: Contracts;
}): Promise<boolean> {
  const [roleId, hasLower, hasUsual] = await Promise.all([
    authority.getTargetFunctionRole(facilities, selectorOf(PERMITS.CLOSED)),
    markets.isLltvEnabled(GUARDED_LLTV_WAD),
    markets.isLltvEnabled(LLTV_WAD),
  ]);
  const isClosed = roleId !== ADMIN_ROLE_ID;
  return hasLower ? isClosed || !hasUsual : isClosed && (await lacksCreationRole(markets));
}
