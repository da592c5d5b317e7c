import type { PublicDeployment } from "./deployment.ts";
import { PERMITS, selectorOf } from "./permits.ts";
import { isOlderSystem } from "./released.ts";
import { ADMIN_ROLE_ID, PUBLIC_ROLE_ID } from "./restricted.ts";

// What a deployment has open (docs/guide/running/govern.md#modules). No file records that, because offices change it.

export type Module = "unsafeFacilities" | "lending" | "spot" | "auctions" | "power";

/** A limited module is open only to admitted accounts. */
export type ModuleState = "open" | "limited" | "closed";
export type Modules = Record<Module, ModuleState>;

/** The facts that decide the states. Commands ask a node for them, and the API its events. */
export interface Switches {
  mayHoldShares(contract: string): Promise<boolean>;
  roleOf(contract: string, selector: string): Promise<bigint>;
  membersOf(roleId: bigint): Promise<readonly string[]>;
}

type Admitted = "everybody" | readonly string[];

/** The state of each module. All are closed on an older deployment, and so is one whose contract is missing. */
export async function modulesOf(deployment: PublicDeployment, switches: Switches): Promise<Modules> {
  const { addresses } = deployment;
  if (isOlderSystem(addresses))
    return { unsafeFacilities: "closed", lending: "closed", spot: "closed", auctions: "closed", power: "closed" };
  const holdersOf = async (roleId: bigint): Promise<Admitted> =>
    roleId === PUBLIC_ROLE_ID ? "everybody" : await switches.membersOf(roleId);
  const admittedBy = async (permit: (typeof PERMITS)[keyof typeof PERMITS]): Promise<Admitted> => {
    const contract = addresses[permit.contract];
    if (contract === undefined) return [];
    const roleId = await switches.roleOf(contract, selectorOf(permit));
    return roleId === ADMIN_ROLE_ID ? "everybody" : await holdersOf(roleId);
  };
  const sellers = await admittedBy(PERMITS.SELLER);
  return {
    unsafeFacilities: stateOf(await admittedBy(PERMITS.CLOSED)),
    lending: (await switches.mayHoldShares(addresses.markets)) ? "open" : "closed",
    spot: stateOf(sellers),
    auctions: stateOf(inBoth(sellers, await admittedBy(PERMITS.AUCTIONEER))),
    power: stateOf(await admittedBy(PERMITS.PAYER)),
  };
}

function stateOf(admitted: Admitted): ModuleState {
  if (admitted === "everybody") return "open";
  return admitted.length > 0 ? "limited" : "closed";
}

function inBoth(first: Admitted, second: Admitted): Admitted {
  if (first === "everybody") return second;
  return second === "everybody" ? first : first.filter((account) => second.includes(account));
}
