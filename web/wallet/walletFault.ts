import type { RpcError } from "../../server/protocol/nodeError.ts";

// Why a wallet did not do what it was asked to do. Wallets report the same fault in different forms, and ethers wraps
// them once more.

export type WalletFault =
  | "Wallet_Declined"
  | "Wallet_Busy"
  | "Wallet_Locked"
  | "Wallet_Unable"
  | "Wallet_UnknownChain"
  | "Wallet_OtherChain"
  | "Wallet_Offline"
  | "Wallet_NoGas"
  | "Wallet_Unconfirmed"
  | "Wallet_NarrowSearch";

/** A fault that the portal itself found, for example a wallet that stays on another chain. */
export class WalletProblem extends Error {
  readonly code: WalletFault;

  constructor(code: WalletFault) {
    super(code);
    this.name = "WalletProblem";
    this.code = code;
  }
}

interface Reported {
  code?: unknown;
  message?: unknown;
}

const UNKNOWN_CHAIN = 4902;
/** The codes of EIP-1193, EIP-1474 and EIP-3085, and those of ethers. */
const FAULTS = new Map<unknown, WalletFault>([
  [4001, "Wallet_Declined"],
  ["ACTION_REJECTED", "Wallet_Declined"],
  // WalletConnect's code for the same.
  [5000, "Wallet_Declined"],
  [4100, "Wallet_Locked"],
  [4200, "Wallet_Unable"],
  [-32601, "Wallet_Unable"],
  [-32004, "Wallet_Unable"],
  [4900, "Wallet_Offline"],
  [4901, "Wallet_Offline"],
  [UNKNOWN_CHAIN, "Wallet_UnknownChain"],
  ["NETWORK_ERROR", "Wallet_OtherChain"],
  ["INSUFFICIENT_FUNDS", "Wallet_NoGas"],
  // The portal's own code, once ethers has wrapped it.
  ["Wallet_NarrowSearch", "Wallet_NarrowSearch"],
]);
const DECLINED = /\buser (rejected|denied|declined|cancell?ed)|(rejected|denied|declined|cancell?ed) by (the )?user/i;
const BUSY = -32002;
/** Where wallets, their relays and ethers put the error that they pass on. */
const WRAPPINGS = ["data", "originalError", "error", "info", "cause"] as const;
const DEPTH = 6;

/** The fault that an error reports, or undefined if it is not a wallet's. The innermost report is the most exact. */
export function walletFaultOf(error: unknown): WalletFault | undefined {
  if (error instanceof WalletProblem) return error.code;
  return reportsIn(error, DEPTH)
    .map(faultIn)
    .findLast((fault) => fault !== undefined);
}

/**
 * The answer of a wallet's node, which some wallets put inside their own error. Undefined if the error is the wallet's
 * own, or one of the portal, whose codes are names.
 */
export function nodeErrorIn(error: unknown): RpcError | undefined {
  const reports = reportsIn(error, DEPTH);
  if (typeof reports[0]?.code === "string" || walletFaultOf(error) !== undefined) return undefined;
  return reports.findLast(({ message }) => typeof message === "string") as RpcError | undefined;
}

/** The codes of an error and of those inside it. */
export function codesIn(error: unknown): unknown[] {
  return reportsIn(error, DEPTH).map(({ code }) => code);
}

function faultIn({ code, message }: Reported): WalletFault | undefined {
  const text = typeof message === "string" ? message : "";
  // Nodes use the wallets' code for "already asked" when a request took too long, and MetaMask when its node fails.
  if (code === BUSY) return /time[d ]?\s?out|RPC endpoint/i.test(text) ? undefined : "Wallet_Busy";
  if (/insufficient funds|enough funds/i.test(text) && !/revert/i.test(text)) return "Wallet_NoGas";
  // Relays and phones give a rejection other codes.
  if (DECLINED.test(text)) return "Wallet_Declined";
  if (/unrecognized chain/i.test(text)) return "Wallet_UnknownChain";
  return FAULTS.get(code);
}

/** An error and those inside it, the outermost first. */
function reportsIn(error: unknown, depth: number): Reported[] {
  if (typeof error !== "object" || error === null || depth === 0) return [];
  const inner = WRAPPINGS.flatMap((name) => reportsIn((error as Record<string, unknown>)[name], depth - 1));
  return [error, ...inner];
}
