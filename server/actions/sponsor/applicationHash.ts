import { concat, dataSlice, id, isHexString, toBeHex } from "ethers";

import { isLocalChain } from "../../protocol/localChain.ts";
import type { Application } from "../../schemas/applications.ts";
import type { ActionContext } from "../action.ts";

// An application's hash binds its deal and its parties for somebody who did not submit it. Its last eight bytes are the
// application's id, so a command needs no search to find it.

/** People keep these hashes, so what goes into them must not change. */
export function hashApplication(application: Application): string {
  const { applicationId, deal, dealRules = 0, asset, sponsor, operator, lessees, payees, submittedAt } = application;
  const accounts = [[asset, sponsor, operator], lessees, payees].map((list) => list.map((one) => one.toLowerCase()));
  const hash = id(JSON.stringify([BigInt(applicationId).toString(), deal, dealRules, accounts, submittedAt]));
  return concat([dataSlice(hash, 0, 24), toBeHex(applicationId, 8)]);
}

export function isApplicationHash(name: string): boolean {
  return isHexString(name, 32);
}

/** The id in an application's name, which is that id or the application's hash. */
export function readApplicationId(name: string): string {
  return isApplicationHash(name) ? BigInt(dataSlice(name, 24)).toString() : name;
}

/** Whether a command may sign for an application of this name. Under a bare id, the portal chooses the deal. */
export function isBindingName({ deployment }: Pick<ActionContext, "deployment">, name: string): boolean {
  return isApplicationHash(name) || isLocalChain(deployment.chainId);
}

/** The `--application` of a printed command. A hash of the portal's own answer would check nothing, so it is a blank. */
export function spellApplication(context: Pick<ActionContext, "deployment">, name: string): string {
  return isBindingName(context, name) ? name : "HASH";
}
