import type { WalletChain } from "../../server/schemas/walletChain.ts";
import type { Eip1193Provider } from "./eip1193.ts";
import { walletFaultOf, WalletProblem } from "./walletFault.ts";

/**
 * Switches a wallet to a chain. After any error but a rejection, it offers the chain to the wallet (EIP-3085), because
 * wallets report an unknown chain in many ways. `describe` is asked only then.
 * Throws the wallet's error, or a `WalletProblem` if the wallet cannot use the chain.
 */
export async function switchWallet(
  wallet: Eip1193Provider,
  chainId: number,
  describe: () => Promise<WalletChain>,
): Promise<void> {
  const id = `0x${chainId.toString(16)}`;
  const change = () => wallet.request({ method: "wallet_switchEthereumChain", params: [{ chainId: id }] });
  const isThere = async () => Number(await wallet.request({ method: "eth_chainId" })) === chainId;
  try {
    await change();
  } catch (error) {
    const fault = walletFaultOf(error);
    if (fault === "Wallet_Declined") throw error;
    const chain = await describe();
    if (chain.rpcUrl === null && fault !== undefined) stuck(error);
    await add(wallet, id, chain);
    // Some wallets only add the chain, others also switch to it.
    if (!(await isThere())) await change().catch(stuck);
  }
  if (!(await isThere())) throw new WalletProblem("Wallet_OtherChain");
}

/** If a wallet cannot be asked to switch, visitors can still switch in the wallet itself. */
function stuck(error: unknown): never {
  throw walletFaultOf(error) === "Wallet_Unable" ? new WalletProblem("Wallet_OtherChain") : error;
}

/** Offers a chain. If the wallet cannot take it like this, visitors can still add it in the wallet itself. */
async function add(wallet: Eip1193Provider, id: string, chain: WalletChain): Promise<void> {
  if (chain.rpcUrl === null) throw new WalletProblem("Wallet_UnknownChain");
  try {
    await wallet.request({ method: "wallet_addEthereumChain", params: [parametersOf(id, chain)] });
  } catch (error) {
    const fault = walletFaultOf(error);
    throw fault === undefined || fault === "Wallet_Unable" ? new WalletProblem("Wallet_UnknownChain") : error;
  }
}

function parametersOf(chainId: string, { name, currency, rpcUrl, explorerUrl }: WalletChain) {
  return {
    chainId,
    chainName: name,
    nativeCurrency: { name: currency, symbol: currency, decimals: 18 },
    rpcUrls: [rpcUrl],
    // MetaMask refuses an empty list.
    ...(explorerUrl !== null && { blockExplorerUrls: [explorerUrl] }),
  };
}
