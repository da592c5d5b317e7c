import { INTERFACES } from "./contracts.ts";
import { vaultsOf } from "./currencies.ts";
import type { PublicDeployment } from "./deployment.ts";
import { OWNERLESS_CREATIONS, PERMITS, selectorOf } from "./permits.ts";
import { ADMIN_ROLE_ID, PUBLIC_ROLE_ID } from "./restricted.ts";

// What a deployment has open (docs/guide/running/govern.md#modules). No file records that, because offices change it.

export type Module = "unsafeFacilities" | "lending" | "vault" | "spot" | "auctions" | "power";

/** A limited module is open only to admitted accounts. A limited vault takes deposits, but cannot invest them. */
export type ModuleState = "open" | "limited" | "closed";
export type Modules = Record<Module, ModuleState>;

/** The facts that decide the states. Commands ask a node for them, and the API its events. */
export interface Switches {
  mayHoldShares(contract: string): Promise<boolean>;
  isPaused(vault: string): Promise<boolean>;
  roleOf(contract: string, selector: string): Promise<bigint>;
  membersOf(roleId: bigint): Promise<readonly string[]>;
  /** Contracts before 0.5.0 ignore the role of a permit. */
  lacksPermits(): Promise<boolean>;
}

type Admitted = "everybody" | readonly string[];

/** The state of each module. One whose contract the deployment lacks is closed. */
export async function modulesOf(deployment: PublicDeployment, switches: Switches): Promise<Modules> {
  const { addresses } = deployment;
  const holdersOf = async (roleId: bigint): Promise<Admitted> =>
    roleId === PUBLIC_ROLE_ID ? "everybody" : await switches.membersOf(roleId);
  const admittedBy = async (permit: (typeof PERMITS)[keyof typeof PERMITS]): Promise<Admitted> => {
    const contract = addresses[permit.contract];
    if (contract === undefined) return [];
    const roleId = await switches.roleOf(contract, selectorOf(permit));
    return roleId === ADMIN_ROLE_ID || (await switches.lacksPermits()) ? "everybody" : await holdersOf(roleId);
  };
  let unsafeFacilities = stateOf(await admittedBy(PERMITS.CLOSED));
  for (const name of OWNERLESS_CREATIONS) {
    if (unsafeFacilities !== "closed") break;
    const { selector } = INTERFACES.facilities.getFunction(name);
    unsafeFacilities = stateOf(await holdersOf(await switches.roleOf(addresses.facilities, selector)));
  }
  const sellers = await admittedBy(PERMITS.SELLER);
  const vaults = vaultsOf(deployment).map(({ address }) => address);
  return {
    unsafeFacilities,
    lending: (await switches.mayHoldShares(addresses.markets)) ? "open" : "closed",
    vault: await stateOfVaults(vaults, switches),
    spot: stateOf(sellers),
    auctions: stateOf(inBoth(sellers, await admittedBy(PERMITS.AUCTIONEER))),
    power: stateOf(await admittedBy(PERMITS.PAYER)),
  };
}

/** The state of the most open of these vaults. */
export async function stateOfVaults(vaults: readonly string[], switches: Switches): Promise<ModuleState> {
  let state: ModuleState = "closed";
  for (const vault of vaults) {
    if (await switches.isPaused(vault)) continue;
    if (await switches.mayHoldShares(vault)) return "open";
    state = "limited";
  }
  return state;
}

function stateOf(admitted: Admitted): ModuleState {
  if (admitted === "everybody") return "open";
  return admitted.length > 0 ? "limited" : "closed";
}

function inBoth(first: Admitted, second: Admitted): Admitted {
  if (first === "everybody") return second;
  return second === "everybody" ? first : first.filter((account) => second.includes(account));
}
