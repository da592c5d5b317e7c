import { expect } from "chai";
import { walletChainOf } from "../../server/api/walletChain.ts";
import type { SettingName } from "../../server/base/config.ts";
import { switchWallet } from "../../web/wallet/walletChain.ts";
import { walletFaultOf } from "../../web/wallet/walletFault.ts";
import { testConfig } from "../server/testConfig.ts";
import { chainWallet, RpcError, type ChainWallet } from "./metaMask.ts";

const CHAIN_ID = 31_337;
const LOCAL = { rpcUrls: "http://127.0.0.1:8545" };
const PUBLIC = {
  ...LOCAL,
  publicUrl: "https://rackbond.example",
  chainName: "Rack Chain",
  chainCurrency: "RCK",
  walletRpcUrl: "https://rpc.example/v1",
  explorerUrl: "https://blocks.example",
};

describe("portal: switching a wallet to the contracts' chain", () => {
  const toOurs = (wallet: ChainWallet, settings: Partial<Record<SettingName, string>> = LOCAL) =>
    switchWallet(wallet, CHAIN_ID, () => Promise.resolve(walletChainOf(testConfig(settings), CHAIN_ID)));
  const faultOf = (work: Promise<void>) =>
    work.then(
      () => "none",
      (error: unknown) => walletFaultOf(error),
    );

  it("asks only to switch if the wallet knows the chain", async () => {
    const wallet = chainWallet();
    wallet.known.add(CHAIN_ID);
    await toOurs(wallet);
    expect(wallet.chainId).to.equal(CHAIN_ID);
    expect(wallet.offered).to.deep.equal([]);
  });

  it("offers an unknown chain as the settings describe it, whether or not the wallet then switches by itself", async () => {
    for (const isEager of [false, true]) {
      const wallet = chainWallet({ isEager });
      await toOurs(wallet, PUBLIC);
      expect(wallet.chainId).to.equal(CHAIN_ID);
      expect(wallet.offered).to.deep.equal([
        {
          chainId: "0x7a69",
          chainName: "Rack Chain",
          nativeCurrency: { name: "RCK", symbol: "RCK", decimals: 18 },
          rpcUrls: ["https://rpc.example/v1"],
          blockExplorerUrls: ["https://blocks.example"],
        },
      ]);
    }
  });

  it("recognizes an unknown chain where the wallet wraps the error, or has only words for it", async () => {
    const wraps = [
      (error: RpcError) => new RpcError(-32603, "Internal JSON-RPC error.", { originalError: error }),
      ({ message }: RpcError) => new RpcError(-32603, message),
      () => new RpcError(-32603, "このネットワークには対応していません"),
    ];
    for (const wrap of wraps) {
      const wallet = chainWallet({ wrap });
      await toOurs(wallet);
      expect(wallet.chainId).to.equal(CHAIN_ID);
      expect(wallet.offered[0]).to.not.have.property("blockExplorerUrls");
    }
  });

  it("says so if there is no public RPC address, and does not offer the API's own", async () => {
    const served = [
      { rpcUrls: "https://node.example/secret-key" },
      { rpcUrls: "http://127.0.0.1:8545/secret-key" },
      { ...LOCAL, host: "0.0.0.0" },
      { ...LOCAL, publicUrl: "https://rackbond.example" },
    ];
    for (const settings of served) {
      const wallet = chainWallet();
      expect(await faultOf(toOurs(wallet, settings)), JSON.stringify(settings)).to.equal("Wallet_UnknownChain");
      expect(wallet.calls).to.deep.equal(["wallet_switchEthereumChain"]);
    }
  });

  it("sends the visitor to the wallet's settings if the wallet has no such requests, or refuses the description", async () => {
    const without = (missing: string, code: number) => {
      const wallet = chainWallet();
      const request = wallet.request.bind(wallet);
      wallet.request = (call) =>
        call.method === missing ? Promise.reject(new RpcError(code, `${missing} failed`)) : request(call);
      return wallet;
    };
    expect(await faultOf(toOurs(without("wallet_switchEthereumChain", -32601)))).to.equal("Wallet_OtherChain");
    expect(await faultOf(toOurs(without("wallet_addEthereumChain", 4200)))).to.equal("Wallet_UnknownChain");
    expect(await faultOf(toOurs(without("wallet_addEthereumChain", -32602)))).to.equal("Wallet_UnknownChain");
  });

  it("passes on a refusal to add or to switch, and notices a wallet that stays where it is", async () => {
    expect(await faultOf(toOurs(chainWallet({ answers: [false] })))).to.equal("Wallet_Declined");
    expect(await faultOf(toOurs(chainWallet({ answers: [true, false] })))).to.equal("Wallet_Declined");
    const relayed = chainWallet({ answers: [false], wrap: ({ message }) => new RpcError(5000, message) });
    relayed.known.add(CHAIN_ID);
    expect([await faultOf(toOurs(relayed)), relayed.offered]).to.deep.equal(["Wallet_Declined", []]);
    const stubborn = chainWallet();
    const request = stubborn.request.bind(stubborn);
    stubborn.request = (call) => (call.method === "wallet_switchEthereumChain" ? Promise.resolve(null) : request(call));
    expect(await faultOf(toOurs(stubborn))).to.equal("Wallet_OtherChain");
  });
});
