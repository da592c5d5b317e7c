import type { Result } from "ethers";

import { inTurn } from "../../chain/events.ts";
import { listingOf } from "../../protocol/currencies.ts";
import { PERMITS, selectorOf } from "../../protocol/permits.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { ADMIN_ROLE_ID, PUBLIC_ROLE_ID } from "../../protocol/restricted.ts";
import type { Governance, OfficeCall } from "./authority.ts";
import { contractBy, decodeCall } from "./names.ts";

// The calls of an office that begin new business. An older deployment takes none of them, and all others stay possible.

type Rule = true | ((values: Result, governance: Governance) => boolean | Promise<boolean>);

const OPENINGS: Readonly<Record<string, Rule>> = {
  "facilities.create": true,
  "facilities.createWithLetting": true,
  "facilities.createWithTerms": true,
  "facilities.createWithDebtTerms": true,
  "facilities.createWithOwnership": true,
  "facilities.addVersion": true,
  "markets.createMarket": true,
  "markets.enableIrm": true,
  "markets.enableLltv": true,
  "markets.resumeBorrowing": true,
  "vault.raiseCap": true,
  "vault.subscribe": true,
  "vault.buy": true,
  "vault.resume": true,
  // The same call changes the price feed of a listed token, which a running deal can need.
  "currencies.list": async ([token], { contracts, deployment }) =>
    (await listingOf(contracts, deployment, token as string)) === undefined,
  "gate.listHolder": async ([account, isListed], governance) =>
    isListed === true && (await isUnusedModule(governance, account as string)),
  "authority.grantRole": ([roleId]) => Object.values(PERMITS).some((permit) => permit.roleId === roleId),
  // Either of these roles opens a permit to everybody.
  "authority.setTargetFunctionRole": ([, selectors, roleId]) =>
    (roleId === ADMIN_ROLE_ID || roleId === PUBLIC_ROLE_ID) &&
    Object.values(PERMITS).some((permit) => (selectors as string[]).includes(selectorOf(permit))),
};

/** Whether a call would begin new business on an older deployment. */
export async function isRefusedOpening(governance: Governance, { to, data }: OfficeCall): Promise<boolean> {
  const { deployment } = governance;
  const kind = contractBy(deployment, to)?.kind;
  const call = isOlderSystem(deployment.addresses) && kind && decodeCall(kind, data, deployment.addresses);
  if (!call) return false;
  const rule = OPENINGS[`${kind}.${call.fragment.name}`];
  return rule === true || ((await rule?.(call.values, governance)) ?? false);
}

/** A module that holds shares may be listed again, so that its borrowers can add collateral and its depositors leave. */
async function isUnusedModule({ contracts, deployment }: Governance, account: string): Promise<boolean> {
  const kind = contractBy(deployment, account)?.kind;
  if (kind !== "markets" && kind !== "leverage" && kind !== "vault") return false;
  const tokens = deployment.facilities.flatMap(({ classTokens }) => classTokens);
  const held = await inTurn(tokens, (token) => contracts.classToken(token).balanceOf(account));
  return held.every((shares) => shares === 0n);
}
