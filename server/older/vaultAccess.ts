import { DAY_SEC } from "../protocol/seconds.ts";

// The roles and restricted functions of an older deployment's vaults. No later role may take one of these ids.

export const VAULT_ROLES = {
  CURATOR: { roleId: 7n, delaySec: 3 * DAY_SEC },
  ALLOCATOR: { roleId: 8n, delaySec: 0 },
  LIMITER: { roleId: 14n, delaySec: 0 },
} as const;

export type VaultOffice = keyof typeof VAULT_ROLES;

export const VAULT_OFFICES = Object.keys(VAULT_ROLES) as VaultOffice[];

/** The role of each function, and what the function does. */
export const VAULT_FUNCTIONS = {
  list: ["CURATOR", "lets the vault hold a tranche, up to a cap"],
  raiseCap: ["CURATOR", "raises the cap of a facility"],
  lowerCap: ["LIMITER", "lowers the cap of a facility; the vault keeps the shares that it has"],
  closeClass: ["LIMITER", "removes a tranche that owes the vault nothing, or offers a claim on a closed facility"],
  subscribe: ["ALLOCATOR", "subscribes in a raise, within the cap"],
  buy: ["ALLOCATOR", "fills a sell order, at the entry value at most"],
  sell: ["ALLOCATOR", "fills a buy order, at least at the exit value less the allowed discount"],
  pause: ["GUARDIAN", "pauses deposits and purchases; redemptions and sales go on"],
  suspend: ["GUARDIAN", "stops the filling of redemptions for three days, ahead of a markdown"],
  resume: ["RISK", "ends the pause of deposits and purchases"],
} as const;
