import { GIVE_COVER, giveCoverState } from "../../actions/staff/openCover.ts";
import { Failure } from "../../base/failure.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { PERMITS } from "../../protocol/permits.ts";
import type { Intent } from "./authority.ts";
import { madeOrProposed, toAuthority } from "./transactions.ts";

/** Gives `Bonds.giveCover` a role that nobody holds. An administrator with a delay proposes that. */
export const closingCover: Intent = async (governance, from) => {
  if ((await giveCoverState(governance.contracts)) === "unclosable")
    throw new Failure(
      "Deploy_OlderContracts",
      "the contracts of this deployment are from before version 0.6.0, and cannot close giveCover; tell every insurer to use giveCoverTo",
    );
  const { bonds } = governance.deployment.addresses;
  const data = INTERFACES.authority.encodeFunctionData("setTargetFunctionRole", [
    bonds,
    [GIVE_COVER],
    PERMITS.CLOSED.roleId,
  ]);
  return await madeOrProposed(governance, from, toAuthority(governance, data));
};
