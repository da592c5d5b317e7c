import { join } from "node:path";
import { parentPort, workerData } from "node:worker_threads";
import { concat, getBytes, id, Wallet } from "ethers";

import { FOLDER, load } from "./packages.ts";

// A wallet's background process, made of MetaMask's published controllers, middleware and keyring. No whole extension is
// published, so permissions, the choice of the chain and the person who confirms are ours. It runs in a thread of its
// own, whose `fetch` reaches nothing but the test's chain.

export interface Setting {
  readonly rpcUrl: string;
  readonly origin: string;
  readonly privateKey: string;
  /** The contract to which the account is upgraded. Without it the wallet offers no batches. */
  readonly delegate: string | undefined;
  /** Its node passes each transaction on, and then fails to answer. */
  readonly dropsAnswers: boolean;
}

interface Asked {
  readonly id: number;
  readonly method: string;
  readonly params?: readonly Record<string, string>[];
}

/** What the thread tells the test: a message for the page, a question to the person, or that an answer was dropped. */
export type Told = { readonly toPage: object } | { readonly prompt: string } | { readonly isDropped: true };

type Any = (...given: never[]) => unknown;
type Calls<Names extends string, Result = Promise<unknown>> = Record<Names, (...given: unknown[]) => Result>;
type Class<Instance> = new (options?: unknown) => Instance;
interface Response {
  result?: unknown;
}

const CHAIN_ID = "0x7a69";
const NETWORK = "test";
/** MetaMask's own node takes 10,000 blocks, which is more than a test's chain has. */
const SEARCH_COUNT = 500;

const { rpcUrl, origin, privateKey, delegate, dropsAnswers } = workerData as Setting;
const tell = (told: Told) => parentPort!.postMessage(told);

const anywhere = fetch;
globalThis.fetch = async (url, init) => {
  const href = url instanceof Request ? url.url : url.toString();
  // The controllers ask MetaMask's services, for fees among other things, and do without them.
  if (new URL(href).origin !== new URL(rpcUrl).origin) throw new Error(`${href} is not the test's chain`);
  const response = await anywhere(url, init);
  if (!dropsAnswers || typeof init?.body !== "string" || !init.body.includes("eth_sendRawTransaction")) return response;
  tell({ isDropped: true });
  throw new TypeError("Failed to fetch");
};

const { Messenger, MOCK_ANY_NAMESPACE } = load<{
  Messenger: Class<{ registerActionHandler(name: string, handler: Any): void }>;
  MOCK_ANY_NAMESPACE: string;
}>("@metamask/messenger");
const { JsonRpcEngine, createAsyncMiddleware } = load<{
  JsonRpcEngine: Class<
    Calls<"push", void> & Calls<"handle", Promise<{ error?: Record<"code" | "message" | "data", unknown> }>>
  >;
  createAsyncMiddleware: (handle: (request: Asked, response: Response, next: () => Promise<void>) => unknown) => Any;
}>("@metamask/json-rpc-engine");
const middleware = load<Calls<"createWalletMiddleware" | "providerAsMiddleware", Any>>(
  "@metamask/eth-json-rpc-middleware",
);
const batches = load<
  Calls<
    | `wallet${"SendCalls" | "GetCallsStatus" | "GetCapabilities"}`
    | "processSendCalls"
    | `get${"CallsStatus" | "Capabilities"}`
  >
>("@metamask/eip-5792-middleware");
const { TransactionController } = load<{
  TransactionController: Class<
    Calls<"addTransaction", Promise<{ result: Promise<string> }>> &
      Calls<"addTransactionBatch" | "isAtomicBatchSupported">
  >;
}>("@metamask/transaction-controller");
const { SignatureController } = load<{
  SignatureController: Class<Calls<"newUnsignedPersonalMessage" | "newUnsignedTypedMessage">>;
}>("@metamask/signature-controller");
const { default: Keyring } = load<{
  default: Class<Calls<"deserialize" | `sign${"Transaction" | "PersonalMessage" | "TypedData"}`>>;
}>("@metamask/eth-simple-keyring");
// The package exports its client, with the tracker of blocks and the caches, only inside a controller of all networks.
const { createNetworkClient } = load<Calls<"createNetworkClient", { provider: unknown }>>(
  join(FOLDER, "node_modules/@metamask/network-controller/dist/create-network-client.cjs"),
);

const messenger = new Messenger({ namespace: MOCK_ANY_NAMESPACE });
const client = createNetworkClient({
  configuration: { type: "custom", chainId: CHAIN_ID, rpcUrl, ticker: "ETH" },
  getRpcServiceOptions: () => ({ fetch, btoa }),
  getBlockTrackerOptions: () => ({}),
  messenger,
  isRpcFailoverEnabled: false,
});
const keyring = new Keyring();
await keyring.deserialize([privateKey]);
const address = new Wallet(privateKey).address.toLowerCase();
const account = { address, type: "eip155:eoa", metadata: { keyring: { type: "Simple Key Pair" } } };
const networks = { networkConfigurationsByChainId: { [CHAIN_ID]: { rpcEndpoints: [{ url: rpcUrl }] } } };
/** The controller takes a contract for upgrades only with the signature of a key that it is given. */
const flagKey = new Wallet(id("the key of feature flags"));
const upgrades = delegate && {
  supportedChains: [CHAIN_ID],
  contracts: {
    [CHAIN_ID]: [{ address: delegate, signature: flagKey.signMessageSync(getBytes(concat([delegate, CHAIN_ID]))) }],
  },
};

type Message = Record<"from" | "data", unknown>;
const HANDLERS: Record<string, Any> = {
  "AccountsController:getSelectedAccount": () => account,
  "AccountsController:getState": () => ({ internalAccounts: { accounts: { account } } }),
  "ApprovalController:addRequest": ({ type }: { type: string }) => (tell({ prompt: type }), Promise.resolve({})),
  "KeyringController:signPersonalMessage": ({ from, data }: Message) => keyring.signPersonalMessage(from, data),
  "KeyringController:signTypedMessage": ({ from, data }: Message, version: string) =>
    keyring.signTypedData(from, data, { version }),
  "LoggingController:add": () => undefined,
  "NetworkController:findNetworkClientIdByChainId": () => NETWORK,
  "NetworkController:getNetworkClientById": () => client,
  "NetworkController:getState": () => networks,
  "PreferencesController:getState": () => ({}),
  "RemoteFeatureFlagController:getState": () => ({ remoteFeatureFlags: { confirmations_eip_7702: upgrades } }),
};
for (const [name, handler] of Object.entries(HANDLERS)) messenger.registerActionHandler(name, handler);

let [chainId, isAdded, isConnected] = ["0x1", false, false];
const getAccounts = () => Promise.resolve(isConnected ? [address] : []);
const [yes, no] = [() => true, () => false];
const signatures = new SignatureController({ messenger });
const transactions = new TransactionController({
  messenger,
  disableSwaps: true,
  getCurrentNetworkEIP1559Compatibility: yes,
  getNetworkClientRegistry: () => ({ [NETWORK]: client }),
  getNetworkState: () => networks,
  getPermittedAccounts: getAccounts,
  incomingTransactions: { isEnabled: no },
  isFirstTimeInteractionEnabled: no,
  isSimulationEnabled: no,
  publicKeyEIP7702: flagKey.address,
  sign: (transaction: unknown, from: string) => keyring.signTransaction(from, transaction),
});

const hooks = {
  addTransactionBatch: (batch: unknown) => transactions.addTransactionBatch(batch),
  isAtomicBatchSupported: (asked: unknown) => transactions.isAtomicBatchSupported(asked),
  getDismissSmartAccountSuggestionEnabled: no,
  getIsSmartTransaction: no,
  getSendBundleSupportedChains: () => ({}),
  isAuxiliaryFundsSupported: no,
  isRelaySupported: no,
  validateSecurity: () => Promise.resolve(),
};
const BATCH_HOOKS = {
  getAccounts,
  getCallsStatus: (batchId: string) => batches.getCallsStatus(messenger, batchId),
  getCapabilities: (...asked: unknown[]) => batches.getCapabilities(hooks, messenger, ...asked),
  processSendCalls: (...asked: unknown[]) => batches.processSendCalls(hooks, messenger, ...asked),
};

const refusal = (code: number, message: string) => Object.assign(new Error(message), { code });
const networkState = () => ({ chainId, networkVersion: String(Number(chainId)), isConnected: true });
const choose = (prompt: string) => {
  tell({ prompt });
  [chainId, isAdded] = [CHAIN_ID, true];
  tell({ toPage: { jsonrpc: "2.0", method: "metamask_chainChanged", params: networkState() } });
  return null;
};
/** What the extension answers itself. */
const OWN: Partial<Record<string, () => unknown>> = {
  metamask_getProviderState: async () => ({ ...networkState(), accounts: await getAccounts(), isUnlocked: true }),
  eth_chainId: () => chainId,
  eth_requestAccounts: () => ((isConnected = true), getAccounts()),
  wallet_addEthereumChain: () => choose("addChain"),
  wallet_switchEthereumChain() {
    if (!isAdded) throw refusal(4902, "Unrecognized chain ID");
    return choose("switchChain");
  },
};

const engine = new JsonRpcEngine();
engine.push(
  createAsyncMiddleware(async (request, response, next) => {
    const { method, params: [first] = [] } = request;
    if (OWN[method] !== undefined) return void (response.result = await OWN[method]());
    if (method === "wallet_getCapabilities") return await batches.walletGetCapabilities(request, response, BATCH_HOOKS);
    if (method === "wallet_sendCalls") return await batches.walletSendCalls(request, response, BATCH_HOOKS);
    if (method === "wallet_getCallsStatus") return await batches.walletGetCallsStatus(request, response, BATCH_HOOKS);
    if (method.startsWith("wallet_")) throw refusal(-32_601, `${method} does not exist`);
    // A search up to the newest block has no number there, and is refused too.
    if (method === "eth_getLogs" && !(Number(first!["toBlock"]) - Number(first!["fromBlock"]) < SEARCH_COUNT))
      throw refusal(-32_602, `range exceeds limit of ${SEARCH_COUNT}`);
    await next();
    return undefined;
  }),
);
engine.push(
  middleware.createWalletMiddleware({
    getAccounts,
    processPersonalMessage: (...asked: unknown[]) => signatures.newUnsignedPersonalMessage(...asked),
    processTypedMessageV4: (...asked: unknown[]) =>
      signatures.newUnsignedTypedMessage(...asked, { parseJsonData: true }),
    processTransaction: async (transaction: unknown) =>
      await (
        await transactions.addTransaction(transaction, { networkClientId: NETWORK, origin })
      ).result,
  }),
);
engine.push(middleware.providerAsMiddleware(client.provider));

parentPort!.on("message", (request: Asked) => {
  void engine.handle({ ...request, origin, networkClientId: NETWORK }).then(({ error, ...answer }) => {
    // An error would lose its code between threads.
    tell({
      toPage: error ? { ...answer, error: { code: error.code, message: error.message, data: error.data } } : answer,
    });
  });
});
