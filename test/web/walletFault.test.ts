import { expect } from "chai";
import { BrowserProvider, toBeHex } from "ethers";
import { network } from "hardhat";
import { failureOf, openChain } from "../../web/wallet/chain.ts";
import type { Eip1193Provider } from "../../web/wallet/eip1193.ts";
import { RpcError } from "./metaMask.ts";

// What a visitor is told if the wallet does not send. The wallet's errors take the whole way, through ethers.

describe("portal: why a wallet does not send", () => {
  const stage = async (failures: Record<string, () => Promise<unknown>>) => {
    const { provider: node, ethers } = await network.create();
    const [owner] = await ethers.getSigners();
    const coin = await ethers.deployContract("TestStable");
    const wallet: Eip1193Provider = {
      request: (call) => failures[call.method]?.() ?? node.request(call),
    };
    const asset = await coin.getAddress();
    const addresses = new Proxy({}, { get: () => asset }) as Parameters<typeof openChain>[2]["addresses"];
    return {
      node,
      account: owner!.address,
      asset,
      open: (chainId = 31_337) =>
        openChain(wallet, owner!.address, {
          id: "",
          startBlock: 0,
          facilities: [],
          indexFeeds: [],
          chainId,
          addresses,
        }),
    };
  };
  const faultOf = async (failures: Record<string, () => Promise<unknown>>, chainId?: number): Promise<string> => {
    const { asset, open } = await stage(failures);
    try {
      await (await open(chainId)).contracts.classToken(asset).approve(asset, 1n);
      return "none";
    } catch (error) {
      return failureOf(error).code;
    }
  };
  const refusing = (code: number, message: string) => () => Promise.reject(new RpcError(code, message));

  it("names the cause of each refusal, as wallets report it", async () => {
    expect(await faultOf({})).to.equal("none");
    for (const [code, message, fault] of [
      [4001, "MetaMask Tx Signature: User denied transaction signature.", "Wallet_Declined"],
      [-32603, "Ledger device: Condition of use not satisfied (denied by the user?) (0x6985)", "Wallet_Declined"],
      [-32603, "Action cancelled by user", "Wallet_Declined"],
      [5000, "Rejected", "Wallet_Declined"],
      [-32603, "The request timed out. Request arguments: gas: 90000", "Wallet_Unconfirmed"],
      [4100, "The requested account and/or method has not been authorized by the user.", "Wallet_Locked"],
      [4200, "The wallet does not support eth_sendTransaction", "Wallet_Unable"],
      [-32601, "the method eth_sendTransaction does not exist/is not available", "Wallet_Unable"],
      [-32602, "Invalid transaction params: chainId does not match", "Wallet_Failed"],
      [-32000, "transaction underpriced", "Wallet_Failed"],
      [-32002, "Request of type 'eth_sendTransaction' already pending for origin.", "Wallet_Busy"],
      [-32000, "insufficient funds for gas * price + value: balance 0, tx cost 1", "Wallet_NoGas"],
    ] as const)
      expect(await faultOf({ eth_sendTransaction: refusing(code, message) }), message).to.equal(fault);
  });

  it("does not take a node's timeout for a request that waits in the wallet", async () => {
    expect(await faultOf({ eth_sendTransaction: refusing(-32002, "request timed out") })).to.equal(
      "Wallet_Unconfirmed",
    );
  });

  for (const [code, message] of [
    [-32_000, "already known"],
    [-32_000, "nonce too low"],
    [undefined, "Failed to fetch"],
    [-32_603, "HTTP request failed."],
    ["ECONNRESET", "socket hang up"],
    [-32_002, "RPC endpoint returned HTTP server error."],
    [4900, "The provider is disconnected from all chains."],
  ] as const)
    it(`says that a transaction may take effect after "${message}"`, async () => {
      const eth_sendTransaction = () => Promise.reject(Object.assign(new Error(message), { code }));
      expect(await faultOf({ eth_sendTransaction }), "a key").to.equal("Wallet_Unconfirmed");
      const eth_getCode = () => Promise.resolve("0x6080");
      expect(await faultOf({ eth_sendTransaction, eth_getCode }), "a contract").to.equal("Wallet_Unconfirmed");
    });

  it("says that the wallet is offline if that shows before it is asked to send", async () => {
    expect(await faultOf({ eth_getTransactionCount: refusing(4900, "Disconnected") })).to.equal("Wallet_Offline");
  });

  it("notices a locked wallet before it sends", async () => {
    const locked = () => Promise.resolve([]);
    expect(await faultOf({ eth_accounts: locked, eth_requestAccounts: locked })).to.equal("Wallet_Locked");
    const asked = refusing(-32002, "Already processing eth_requestAccounts. Please wait.");
    expect(await faultOf({ eth_accounts: locked, eth_requestAccounts: asked })).to.equal("Wallet_Busy");
  });

  it("notices a wallet on another chain", async () => {
    expect(await faultOf({}, 1)).to.equal("Wallet_OtherChain");
  });

  it("says that money for gas is missing if the visitor can only reject for that reason", async () => {
    const declined = refusing(4001, "User rejected the request.");
    const { node, account, asset, open } = await stage({ eth_sendTransaction: declined });
    const { contracts } = await open();
    await node.request({ method: "hardhat_setBalance", params: [account, toBeHex(1000)] });
    const error: unknown = await contracts
      .classToken(asset)
      .approve(asset, 1n)
      .catch((thrown: unknown) => thrown);
    expect(failureOf(error).code).to.equal("Wallet_NoGas");
  });

  it("passes a contract's own error through unchanged", async () => {
    const { node } = await stage({});
    const reverted = refusing(3, "execution reverted: insufficient funds");
    const provider = new BrowserProvider({
      request: (call) => (call.method === "eth_call" ? reverted() : node.request(call)),
    });
    const error: unknown = await provider.call({ to: null, data: "0x" }).catch((thrown: unknown) => thrown);
    expect(failureOf(error).code).to.equal("CALL_EXCEPTION");
  });
});
