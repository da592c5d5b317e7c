import type { Signer } from "ethers";

import type { VaultOffice } from "../older/vaultAccess.ts";
import { INTERFACES, send } from "../protocol/contracts.ts";
import { vaultsOf } from "../protocol/currencies.ts";
import type { Addresses, Deployment } from "../protocol/deployment.ts";
import { isOlderSystem } from "../protocol/released.ts";
import {
  ALL_OFFICES,
  ALL_ROLES,
  FUNCTIONS,
  OFFICES,
  ROLES,
  listSeatRoles,
  roleCalls,
  type AnyOffice,
  type Governed,
  type Office,
} from "./governance.ts";

/** The account that holds each office after the hand-over. Only an older deployment may lack a security agent. */
export type Seats = Readonly<Record<Exclude<Office, "AGENT">, string> & Partial<Record<"AGENT" | VaultOffice, string>>>;

/** The offices of a deployment, the administrator's first. An older one also has those of its vaults. */
export function selectOffices(addresses: Pick<Addresses, "vault">): readonly AnyOffice[] {
  return isOlderSystem(addresses) ? ALL_OFFICES : OFFICES;
}

/** The offices that have an account, each with that account. */
export function filledSeats(seats: Seats): { office: AnyOffice; account: string }[] {
  return ALL_OFFICES.flatMap((office) => {
    const account = seats[office];
    return account === undefined ? [] : [{ office, account }];
  });
}

/** Each role that the seats give, with its account. */
export function listSeatedRoles(seats: Seats, addresses: Pick<Addresses, "vault">) {
  return filledSeats(seats).flatMap(({ office, account }) =>
    listSeatRoles(office, isOlderSystem(addresses)).map((role) => ({ role, account })),
  );
}

/** The roles that the deployer has until the hand-over, the administrator's first. */
export function listDeployersRoles(addresses: Pick<Addresses, "vault">): (keyof typeof ALL_ROLES)[] {
  return selectOffices(addresses).flatMap((office) => listSeatRoles(office, isOlderSystem(addresses)));
}

/** What the hand-over needs to know of a deployment. */
type Place = Pick<Deployment, "addresses" | "facilities" | "vaults">;

interface GovernedTarget {
  readonly contract: Governed;
  readonly target: string;
}

/** Every contract with restricted functions, and its kind. Each facility and each class token is one. */
export function governedTargets(
  deployment: Omit<Place, "facilities"> & {
    readonly facilities: readonly { readonly address: string; readonly classTokens: readonly string[] }[];
  },
): GovernedTarget[] {
  const { addresses, facilities } = deployment;
  const single = (Object.keys(FUNCTIONS) as Governed[]).filter(
    (kind): kind is Governed & keyof Addresses => kind in addresses,
  );
  return [
    ...single.map((contract): GovernedTarget => ({ contract, target: addresses[contract]! })),
    ...facilities.flatMap(({ address, classTokens }) => clonesOf(address, classTokens)),
  ];
}

function clonesOf(facility: string, classTokens: readonly string[]): GovernedTarget[] {
  return [
    { contract: "facility", target: facility },
    ...classTokens.map((target): GovernedTarget => ({ contract: "classToken", target })),
  ];
}

/**
 * The calls that an administrator makes after a facility was created. The factory cannot make them: only an
 * administrator can give functions their roles. Until then only the administrator can call the restricted functions of
 * the facility and its tokens, after its own delay.
 */
export function facilityCalls(facility: string, classTokens: readonly string[], isOlder = false): string[] {
  return clonesOf(facility, classTokens).flatMap(({ contract, target }) => roleCalls(contract, target, isOlder));
}

/** The call after which every change to a contract's access rules waits, even for an administrator without a delay. */
export function adminDelayCall(target: string): string {
  return INTERFACES.authority.encodeFunctionData("setTargetAdminDelay", [target, ROLES.ADMIN.delaySec]);
}

/** Gives every office to its new holder in one transaction, and revokes the deployer's roles. */
export async function handOver(deployment: Place, deployer: Signer, seats: Seats): Promise<void> {
  const data = handOverCall(deployment, await deployer.getAddress(), seats);
  await send(deployer.sendTransaction({ to: deployment.addresses.authority, data }));
}

/**
 * The call to the access manager that gives every office to its new holder, with its delay, and revokes the deployer's
 * roles. After it nobody can act without the delay of their role. The calls `first` are made before all that.
 */
export function handOverCall(deployment: Place, deployer: string, seats: Seats, first: readonly string[] = []): string {
  const call = INTERFACES.authority.encodeFunctionData.bind(INTERFACES.authority);
  if (Object.values(seats).includes(deployer)) throw new Error("who deployed keeps no role");
  const isOlder = isOlderSystem(deployment.addresses);
  const calls = [
    ...first,
    ...deployment.facilities.flatMap(({ address, classTokens }) => facilityCalls(address, classTokens, isOlder)),
    ...governedTargets(deployment).map(({ target }) => adminDelayCall(target)),
    ...vaultsOf(deployment).map(({ address }) => adminDelayCall(address)),
    ...listSeatedRoles(seats, deployment.addresses).map(({ role, account }) =>
      call("grantRole", [ALL_ROLES[role].roleId, account, ALL_ROLES[role].delaySec]),
    ),
    // The administrator's role is revoked last, because it is needed to revoke the others.
    ...listDeployersRoles(deployment.addresses)
      .toReversed()
      .map((role) => call("revokeRole", [ALL_ROLES[role].roleId, deployer])),
  ];
  return call("multicall", [calls]);
}
