import type { DemoRole } from "../../server/schemas/demo.ts";
import type { AnnouncedWallet } from "../wallet/eip1193.ts";

// What the browser keeps of the demo wallet: a key for each role that was tried. The keys are worth nothing outside
// their world, and the next world gets new ones.

/** The demo wallet's name among the wallets (EIP-6963). */
export const DEMO_WALLET = "org.rackbond.demo";
const KEPT = "rackbond.demo";

export interface DemoWallet extends AnnouncedWallet {
  readonly role: DemoRole;
  readonly address: string;
}

export interface KeptWallet {
  readonly deploymentId: string;
  /** The role that was tried last. */
  readonly role: DemoRole;
  readonly keys: Partial<Record<DemoRole, string>>;
}

export function keptWallet(deploymentId: string): KeptWallet | undefined {
  try {
    const kept = JSON.parse(localStorage.getItem(KEPT) ?? "null") as KeptWallet | null;
    return kept?.deploymentId === deploymentId ? kept : undefined;
  } catch {
    return undefined; // new keys replace it
  }
}

export function keepWallet(wallet: KeptWallet): void {
  localStorage.setItem(KEPT, JSON.stringify(wallet));
}
