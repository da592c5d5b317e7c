import { DAY_SEC } from "./seconds.ts";

/** The roles of the access manager by their ids, as the deployment hands them out (docs/rules/roles.md). */
export const AUTHORITY_ROLES = [
  "admin",
  "auditor",
  "slasher",
  "halter",
  "arbiter",
  "risk",
  "rater",
  "curator",
  "allocator",
  "guardian",
  "compliance",
  "freezer",
  "issuer",
  "lister",
  "limiter",
  "agent",
] as const;

/** How long the holders of these offices wait after the hand-over. The others act at once. */
export const OFFICE_DELAYS_SEC = {
  admin: 5 * DAY_SEC,
  risk: 2 * DAY_SEC,
  rater: DAY_SEC,
  compliance: 2 * DAY_SEC,
  issuer: 2 * DAY_SEC,
  lister: 2 * DAY_SEC,
} as const;

/** The security agent's two roles: for the standstill, and for its calls that sell or free collateral. */
export const AGENT_ROLE_ID = 15n;
export const ENFORCER_ROLE_ID = 20n;
export const ENFORCER_DELAY_SEC = 7 * DAY_SEC;

/** The office that a role's id belongs to; undefined for a permit or an unknown id. */
export function findOffice(roleId: bigint | string): (typeof AUTHORITY_ROLES)[number] | undefined {
  return AUTHORITY_ROLES[Number(BigInt(roleId) === ENFORCER_ROLE_ID ? AGENT_ROLE_ID : roleId)];
}

/** Roles that follow from what an account has: a site or a lot, a facility, a lease. */
export const OWN_ROLES = ["operator", "sponsor", "lessee"] as const;

export const ROLE_NAMES = [...AUTHORITY_ROLES, ...OWN_ROLES] as const;

/** A role that an account has on the chain. */
export type Role = (typeof ROLE_NAMES)[number];
