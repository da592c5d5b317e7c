import { sum } from "../protocol/bigints.ts";
import type { Contracts } from "../protocol/contracts.ts";
import { vaultsOf, withVault, type Vault, type VaultPlace } from "../protocol/currencies.ts";
import type { PublicDeployment } from "../protocol/deployment.ts";

// What an account has in the vaults of an older deployment. The vaults of all releases have these views.

export interface HeldVault extends VaultPlace {
  readonly vault: Vault;
}

interface VaultRequest {
  readonly requestId: bigint;
  readonly waitingShares: bigint;
  readonly cancelledShares: bigint;
}

export interface VaultStake {
  readonly heldShares: bigint;
  readonly requests: readonly VaultRequest[];
  /** The shares of requests that the vault has not paid yet. */
  readonly waitingShares: bigint;
  /** The shares of cancelled requests, which stay in the vault until they are claimed. */
  readonly cancelledShares: bigint;
  /** What the vault has paid for requests, and keeps until it is taken. */
  readonly readyAssets: bigint;
}

/** The vaults in all currencies. A new deployment has none. */
export function listVaults(of: { readonly deployment: PublicDeployment; readonly contracts: Contracts }): HeldVault[] {
  return vaultsOf(of.deployment).map((place) => ({ ...place, vault: withVault(of.contracts, place).vault }));
}

export async function readVaultStake(vault: Vault, account: string): Promise<VaultStake> {
  const readRequest = async (requestId: bigint): Promise<VaultRequest> => {
    const [waitingShares, cancelledShares] = await Promise.all([
      vault.pendingRedeemRequest(requestId, account),
      vault.claimableCancelRedeemRequest(requestId, account),
    ]);
    return { requestId, waitingShares, cancelledShares };
  };
  const [heldShares, readyAssets, requests] = await Promise.all([
    vault.balanceOf(account),
    vault.maxWithdraw(account),
    vault.requestIds(account).then((requestIds) => Promise.all([...requestIds].map(readRequest))),
  ]);
  const waitingShares = sum(requests.map((one) => one.waitingShares));
  const cancelledShares = sum(requests.map((one) => one.cancelledShares));
  return { heldShares, requests, waitingShares, cancelledShares, readyAssets };
}
