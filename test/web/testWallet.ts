import { createRequire } from "node:module";
import {
  BrowserProvider,
  concat,
  dataLength,
  getBytes,
  id,
  Interface,
  keccak256,
  solidityPacked,
  toQuantity,
  type InterfaceAbi,
  type TypedDataField,
  type Wallet,
} from "ethers";
import type { Call } from "../../server/actions/action.ts";
import type { Eip1193Provider } from "../../web/wallet/eip1193.ts";
import { RpcError } from "./metaMask.ts";
import { walletNode, type NodeHabits } from "./walletNode.ts";

// A wallet with the habits of a real one, and a person who confirms whatever it asks. `eth_accounts` is empty until the
// page has asked to connect.

export interface Habits extends NodeHabits {
  /** The only chain that it knows at first, if that is not the test's. */
  readonly otherChainId?: number | undefined;
  /** It offers atomic batches (EIP-5792). With `declined`, its owner then refuses the upgrade of the account. */
  readonly batches?: "offered" | "declined";
  /** Each transaction reaches the chain, but the answer of its node is lost. */
  readonly dropsAnswers?: boolean;
}

export interface TestWallet extends Eip1193Provider {
  readonly address: string;
  /** What was signed or sent, in order. */
  readonly requests: readonly string[];
  /** The nodes of the chains that it was offered. */
  readonly offered: readonly string[];
  /** The tokens that it was asked to list. */
  readonly watched: readonly object[];
  /** Rejects a request to sign or send, as a user would: the next one, or the one after `otherCount` others. */
  rejectNext(otherCount?: number): void;
  /** Waits for the next such request, and leaves it unanswered until the resulting function is called. */
  holdNext(): Promise<() => void>;
  /** Selects another account. Without one, the page loses its permission. */
  select(key: Wallet | undefined): Promise<void>;
}

/** Safe's MultiSendCallOnly serves as the code of an upgraded account (EIP-7702). It checks no caller, so it suits only tests. */
const MULTI_SEND = createRequire(import.meta.url)(
  "@safe-global/safe-contracts/build/artifacts/contracts/libraries/MultiSendCallOnly.sol/MultiSendCallOnly.json",
) as { abi: InterfaceAbi; deployedBytecode: string };
const DELEGATE = id("the code of upgraded accounts").slice(0, 42);
const BATCH_GAS = 8_000_000;

export function openTestWallet(
  chain: Eip1193Provider,
  first: Wallet,
  habits: Habits = {},
  emit: (event: string, value: unknown) => Promise<void> = () => Promise.resolve(),
): TestWallet {
  // Turn the cache off, or two transactions in a row would get the same nonce.
  const provider = new BrowserProvider(chain, undefined, { staticNetwork: true, cacheTimeout: -1 });
  const node = walletNode(chain, habits);
  const [requests, offered, watched] = [[] as string[], [] as string[], [] as object[]];
  const batchHashes = new Map<unknown, string>();
  let signer = first.connect(provider);
  let isOnChain = habits.otherChainId === undefined;
  let isConnected = false;
  let next: { otherCount: number; answer: () => Promise<void> } | undefined;

  const accounts = () => (isConnected ? [signer.address.toLowerCase()] : []);
  const chainId = async () =>
    isOnChain ? await chain.request({ method: "eth_chainId" }) : toQuantity(habits.otherChainId!);
  const isUpgraded = async () => (await provider.getCode(signer.address)) !== "0x";

  const prompt = async (method: string, from: unknown) => {
    if (!accounts().includes(String(from).toLowerCase())) throw new RpcError(4100, "The account is not authorized.");
    if (next !== undefined && next.otherCount-- === 0) await next.answer();
    requests.push(isOnChain ? method : `${method} on another chain`);
  };

  /** Nodes and wallets quote the transaction in such an error. */
  const dropAnswer = (data: string | null) => {
    if (habits.dropsAnswers === true) throw new RpcError(-32_603, `The connection was reset while sending ${data}`);
  };

  const sendCalls = async ({ from, calls }: { from: string; calls: Call[] }) => {
    if (habits.batches === "declined") throw new RpcError(5750, "The user rejected the upgrade.");
    await prompt("wallet_sendCalls", from);
    await provider.send("hardhat_setCode", [DELEGATE, MULTI_SEND.deployedBytecode]);
    const packed = calls.map(({ to, data }) =>
      solidityPacked(["uint8", "address", "uint256", "uint256", "bytes"], [0, to, 0, dataLength(data), data]),
    );
    const data = new Interface(MULTI_SEND.abi).encodeFunctionData("multiSend", [concat(packed)]);
    const nonce = await signer.getNonce("pending");
    const upgrade = (await isUpgraded()) || {
      type: 4,
      authorizationList: [await signer.authorize({ address: DELEGATE, nonce: nonce + 1 })],
    };
    const request = { to: from, data, nonce, gasLimit: BATCH_GAS, ...(upgrade !== true && upgrade) };
    const signed = await signer.signTransaction(await signer.populateTransaction(request));
    // A local chain mines a transaction that reverts, and then reports an error.
    await provider.broadcastTransaction(signed).catch((error: unknown) => {
      if (!/revert/i.test(String(error))) throw error;
    });
    dropAnswer(signed);
    // MetaMask takes no id from the page.
    const batchId = id(signed).slice(0, 34);
    batchHashes.set(batchId, keccak256(signed));
    return { id: batchId };
  };

  const callsStatus = async (batchId: unknown) => {
    const hash = batchHashes.get(batchId);
    if (hash === undefined) throw new RpcError(5730, "No matching bundle found");
    const receipt = (await provider.send("eth_getTransactionReceipt", [hash])) as { status: string } | null;
    if (receipt === null) return { status: 100 };
    return { status: receipt.status === "0x1" ? 200 : 500, atomic: true, receipts: [receipt] };
  };

  const request: TestWallet["request"] = async ({ method, params = [] }) => {
    const [given, second] = Array.isArray(params) ? params : [params];
    switch (method) {
      case "eth_accounts":
        return accounts();
      case "eth_requestAccounts":
        isConnected = true;
        await emit("accountsChanged", accounts());
        return accounts();
      case "eth_chainId":
        return await chainId();
      case "wallet_addEthereumChain":
        offered.push(...(given as { rpcUrls: string[] }).rpcUrls);
        return null;
      case "wallet_switchEthereumChain":
        if (!isOnChain && offered.length === 0) throw new RpcError(4902, "Unrecognized chain");
        isOnChain = true;
        await emit("chainChanged", await chainId());
        return null;
      case "wallet_watchAsset":
        watched.push((given as { options: object }).options);
        return true;
      case "personal_sign":
        await prompt(method, second);
        return await signer.signMessage(getBytes(given as string));
      case "eth_signTypedData_v4": {
        await prompt(method, given);
        const { domain, types, message } = JSON.parse(second as string) as {
          domain: Record<string, string>;
          types: Record<string, TypedDataField[]>;
          message: Record<string, unknown>;
        };
        const { EIP712Domain: _, ...own } = types;
        return await signer.signTypedData(domain, own, message);
      }
      case "eth_sendTransaction": {
        const { from, to, data = null, value = null, gas: gasLimit = null } = given as Partial<Record<string, string>>;
        const asked = signer;
        await prompt(method, from);
        const { hash } = await asked.sendTransaction({ to: to!, data, value, gasLimit });
        dropAnswer(data);
        return hash;
      }
    }
    if (habits.batches !== undefined && method === "wallet_getCapabilities")
      return { [String(await chainId())]: { atomic: { status: (await isUpgraded()) ? "supported" : "ready" } } };
    if (habits.batches !== undefined && method === "wallet_sendCalls")
      return await sendCalls(given as Parameters<typeof sendCalls>[0]);
    if (habits.batches !== undefined && method === "wallet_getCallsStatus") return await callsStatus(given);
    if (!/^(?:eth|net|web3)_/.test(method)) throw new RpcError(4200, `${method} is not supported`);
    return await node.request({ method, params });
  };

  return {
    request,
    address: first.address,
    requests,
    offered,
    watched,
    rejectNext(otherCount = 0) {
      next = { otherCount, answer: () => Promise.reject(new RpcError(4001, "User rejected the request.")) };
    },
    holdNext: () => new Promise((onAsked) => (next = { otherCount: 0, answer: () => new Promise(onAsked) })),
    async select(key) {
      isConnected = key !== undefined;
      signer = key?.connect(provider) ?? signer;
      await emit("accountsChanged", accounts());
    },
  };
}
