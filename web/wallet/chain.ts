import { contractsAt, explainRevert, type Contracts } from "../../server/protocol/contracts.ts";
import type { Addresses, PublicDeployment } from "../../server/protocol/deployment.ts";
import { Refusal } from "../../server/protocol/refusal.ts";
import { describeError, keepReadable } from "../errorText.ts";
import { catchUpWithNode } from "./catchUp.ts";
import type { Eip1193Provider } from "./eip1193.ts";
import { walletFaultOf, WalletProblem } from "./walletFault.ts";
import { openNode, type NodeOptions, type WalletNode } from "./walletNode.ts";
import { WalletSigner } from "./walletSigner.ts";

// Access to the chain through the wallet. This module is loaded only when something is sent, signed or read from a
// contract.

/** The chain as a connected account sees it: it signs for these contracts, and they answer at the newest block. */
export interface Chain extends WalletNode {
  contracts: Contracts;
  deployment: PublicDeployment;
  addresses: Addresses;
  signer: WalletSigner;
  /** With its checksum, as contracts and events give addresses. A wallet may spell it in lower case. */
  account: string;
  chainId: number;
}

/** Opens the chain through a wallet's provider. */
export async function openChain(
  wallet: Eip1193Provider,
  account: string,
  deployment: PublicDeployment,
  options?: NodeOptions,
): Promise<Chain> {
  await demandSelected({ wallet, account });
  const node = openNode(wallet, deployment, options);
  const signer = new WalletSigner(node.provider, account);
  const { addresses, chainId } = deployment;
  const contracts = contractsAt(addresses, signer);
  return { ...node, contracts, deployment, addresses, signer, account: signer.address, chainId };
}

/** Throws unless the wallet is open and has this account selected. */
export async function demandSelected({ wallet, account }: Pick<Chain, "wallet" | "account">): Promise<void> {
  const first = async (method: string) => ((await wallet.request({ method })) as string[])[0];
  // The second request opens a wallet that is locked.
  const selected = (await first("eth_accounts")) ?? (await first("eth_requestAccounts"));
  if (selected === undefined) throw new WalletProblem("Wallet_Locked");
  demandAccount({ account: selected }, account);
}

/**
 * Waits until the wallet has the page's block and its node's newest transactions, and returns the block that it then has.
 * A preview at an earlier one could contradict the page, or refuse what somebody has just allowed.
 */
export async function demandBlock({ wallet, provider }: Chain, pageBlock: number): Promise<number> {
  await provider.getNetwork(); // throws if the wallet is on another chain, whose blocks have other numbers
  const blockNumber = await catchUpWithNode(wallet, pageBlock);
  if (blockNumber === undefined) throw new FailedAction("Wallet_Behind", {});
  return blockNumber;
}

/**
 * Throws if the account is not the one that the action was planned for. Otherwise one account could pay while another
 * one receives.
 */
export function demandAccount({ account }: Pick<Chain, "account">, planned: string): void {
  if (account.toLowerCase() !== planned.toLowerCase())
    throw new FailedAction("Account_Changed", { planned, connected: account });
}

/** Why an action failed: the contract's own error with its numbers, or the wallet's message. */
export class FailedAction extends Error {
  readonly code: string;
  readonly facts: Readonly<Record<string, string>>;

  constructor(code: string, facts: Readonly<Record<string, string>>, message = code) {
    super(message);
    this.name = "FailedAction";
    this.code = code;
    this.facts = facts;
  }
}

/** The reason for a failure, from whatever was thrown. */
export function failureOf(error: unknown): FailedAction {
  if (error instanceof FailedAction) return error;
  // A refusal with a code that commands promise can have a cause that says more.
  if (error instanceof Refusal && error.cause !== undefined) return failureOf(error.cause);
  const refusal = error instanceof Refusal ? error : explainRevert(error);
  if (refusal !== undefined) return new FailedAction(refusal.code, textsOf(refusal.facts), refusal.message);
  const fault = walletFaultOf(error);
  if (fault !== undefined) return new FailedAction(fault, {});
  const {
    code,
    shortMessage,
    message,
    facts,
    info,
    error: reported,
  } = Object(error) as {
    code?: unknown;
    shortMessage?: string;
    message?: string;
    facts?: Record<string, unknown>;
    info?: { error?: { message?: string } };
    error?: { message?: string };
  };
  const reportedAs = (name: string, said: string | undefined) => new FailedAction(name, {}, keepReadable(said));
  if (code === "Chain_NodeLate") return new FailedAction("Wallet_Behind", {});
  // ethers reports any error of a node during a call as "missing revert data".
  if (code === "CALL_EXCEPTION")
    return reportedAs(code, shortMessage === "missing revert data" ? info?.error?.message : shortMessage);
  // ethers has no words for it, but the wallet or its node does.
  if (code === "UNKNOWN_ERROR") return reportedAs("Wallet_Failed", reported?.message);
  // A browser's errors have numbers too.
  const isOfWallet = typeof code === "number" && !(error instanceof DOMException);
  if (isOfWallet || code === "NONCE_EXPIRED" || code === "REPLACEMENT_UNDERPRICED")
    return reportedAs("Wallet_Failed", shortMessage ?? message);
  const name = typeof code === "string" && /^[A-Z][a-z]\w*_\w+$/.test(code) ? code : "Portal_Failed";
  const text = describeError(error);
  return new FailedAction(name, text.ja === text.en ? textsOf(facts ?? {}) : text, text.en);
}

function textsOf(facts: Readonly<Record<string, unknown>>): Record<string, string> {
  return Object.fromEntries(Object.entries(facts).map(([name, value]) => [name, String(value)]));
}
