import { expect } from "chai";
import { BrowserProvider, toBeHex, type TransactionRequest } from "ethers";
import { network } from "hardhat";
import { FailedAction } from "../../web/wallet/chain.ts";
import type { Eip1193Provider } from "../../web/wallet/eip1193.ts";
import { untilMined } from "../../web/wallet/following.ts";
import { WalletSigner, type Sent } from "../../web/wallet/walletSigner.ts";
import { RpcError } from "./metaMask.ts";

// Transactions wait in the node's pool until a test mines them. The wallet replaces them there, as "speed up" and
// "cancel" do.

const POLL_MS = 5;
const PATIENCE_MS = 100;
const GWEI = 10n ** 9n;

describe("portal: following a transaction that the wallet replaces", () => {
  const stage = async ({ isHidden = false } = {}) => {
    const { provider: node, ethers } = await network.create();
    const [owner, other] = (await ethers.getSigners()).map(({ address }) => address) as [string, string];
    const coin = await ethers.deployContract("TestStable");
    await node.request({ method: "evm_setAutomine", params: [false] });
    const { hash: deployment } = coin.deploymentTransaction()!;
    let failure: "node" | "chain" | undefined;
    let onAnswer: ((method: string) => void) | undefined;
    const wallet: Eip1193Provider = {
      async request({ method, params }) {
        // Some nodes never show a transaction, because it went to a private pool or was replaced first.
        if (failure === "node") throw new RpcError(-32603, "the node is away");
        if (failure === "chain" && method === "eth_chainId") return "0x1";
        const isShown = !isHidden || method !== "eth_getTransactionByHash" || (params as string[])[0] === deployment;
        const answer = isShown ? ((await node.request({ method, params })) as unknown) : null;
        onAnswer?.(method);
        return answer;
      },
    };
    const provider = new BrowserProvider(wallet, undefined, { cacheTimeout: -1 });
    const signer = new WalletSigner(provider, owner);
    const feesOf = (gwei: bigint) => ({
      maxFeePerGas: toBeHex(gwei * GWEI),
      maxPriorityFeePerGas: toBeHex(gwei * GWEI),
    });
    return {
      owner,
      other,
      to: await coin.getAddress(),
      call: coin.interface.encodeFunctionData("mint", [other, 5n]),
      refused: coin.interface.encodeFunctionData("transfer", [other, 10n ** 30n]),
      mine: () => node.request({ method: "evm_mine" }),
      send: (request: TransactionRequest) => signer.sendTransaction({ gasLimit: 100_000n, ...request }),
      /** Sends a replacement, as the wallet does by itself. */
      async sendAgain(nonce: number, call: { to: string; data?: string; value?: string }, gwei = 50n): Promise<string> {
        const params = [{ from: owner, gas: "0x186a0", nonce: toBeHex(nonce), ...feesOf(gwei), ...call }];
        return (await node.request({ method: "eth_sendTransaction", params })) as string;
      },
      follow: (sent: Sent, waitMs?: { key: number; contract: number }) =>
        untilMined(provider, sent, { pollMs: POLL_MS, patienceMs: PATIENCE_MS }, waitMs).then(
          ({ hash }) => hash,
          (error: unknown) => {
            if (error instanceof FailedAction) return error.code;
            throw error;
          },
        ),
      fail: (what: typeof failure) => (failure = what),
      /** Waits until the follower has looked for its transaction. */
      seen: () =>
        new Promise<void>((resolve) => {
          onAnswer = (method) => {
            if (method === "eth_getTransactionByHash") resolve();
          };
        }),
      pause: () => new Promise((resolve) => setTimeout(resolve, 20 * POLL_MS)),
    };
  };

  for (const isHidden of [false, true]) {
    const where = isHidden ? "never showed" : "showed";
    it(`ends with the same call under its new hash, where the node ${where} the old one`, async () => {
      const s = await stage({ isHidden });
      const sent = await s.send({ to: s.to, data: s.call });
      const outcome = s.follow(sent);
      await s.seen();
      const faster = await s.sendAgain(sent.nonce, { to: s.to, data: s.call });
      await s.mine();
      expect(faster).to.not.equal(sent.hash);
      expect(await outcome).to.equal(faster);
    });

    it(`says that it was cancelled, where the node ${where} the old hash`, async () => {
      const s = await stage({ isHidden });
      const sent = await s.send({ to: s.to, data: s.call });
      const outcome = s.follow(sent);
      await s.seen();
      await s.sendAgain(sent.nonce, { to: s.owner, value: "0x0" });
      await s.mine();
      expect(await outcome).to.equal("Transaction_Cancelled");
    });
  }

  it("finds the new hash many blocks later, and does not take a later cancellation for its own", async () => {
    const s = await stage({ isHidden: true });
    const sent = await s.send({ to: s.to, data: s.call });
    const faster = await s.sendAgain(sent.nonce, { to: s.to, data: s.call });
    for (let count = 0; count < 10; count++) await s.mine();
    await s.sendAgain(sent.nonce + 1, { to: s.owner, value: "0x0" });
    for (let count = 0; count < 10; count++) await s.mine();
    expect(await s.follow(sent, { key: 1_000, contract: 0 })).to.equal(faster);
  });

  it("compares with what the wallet sent, where the visitor changed an amount", async () => {
    const s = await stage();
    const sent = await s.send({ to: s.to, data: s.call });
    const { hash, from, to, value, nonce } = sent;
    const outcome = s.follow({ hash, from, to, value, nonce, data: s.refused });
    await s.seen();
    const faster = await s.sendAgain(sent.nonce, { to: s.to, data: s.call });
    await s.mine();
    expect(await outcome).to.equal(faster);
  });

  it("says that another transaction took its place", async () => {
    const s = await stage();
    const sent = await s.send({ to: s.to, data: s.call });
    const outcome = s.follow(sent);
    await s.seen();
    await s.sendAgain(sent.nonce, { to: s.other, value: "0x1" });
    await s.mine();
    expect(await outcome).to.equal("Transaction_Replaced");
  });

  it("is not misled by transactions that the wallet sent before", async () => {
    for (const isHidden of [false, true]) {
      const s = await stage({ isHidden });
      const first = await s.send({ to: s.other, value: 1n });
      const second = await s.send({ to: s.to, data: s.call });
      const outcome = s.follow(second);
      await s.sendAgain(first.nonce, { to: s.owner, value: "0x0" });
      await s.mine();
      expect(await outcome).to.equal(second.hash);
    }
  });

  it("does not take a cancellation that was mined during the prompt for its own", async () => {
    const s = await stage({ isHidden: true });
    await s.mine();
    const earlier = await s.send({ to: s.other, value: 1n });
    await s.sendAgain(earlier.nonce, { to: s.owner, value: "0x0" });
    await s.mine();
    // A node that shows no pending transactions gave the earlier one's nonce when the prompt opened.
    const sent = Object.assign(await s.send({ to: s.to, data: s.call }), { nonce: earlier.nonce, sentBlock: 2 });
    expect(await s.follow(sent, { key: 0, contract: 0 })).to.equal("Transaction_Pending");
    await s.mine();
    expect(await s.follow(sent)).to.equal(sent.hash);
  });

  it("finds a cancellation that was mined between two waits", async () => {
    const s = await stage({ isHidden: true });
    const sent = await s.send({ to: s.to, data: s.call });
    expect(await s.follow(sent, { key: 0, contract: 0 })).to.equal("Transaction_Pending");
    await s.sendAgain(sent.nonce, { to: s.owner, value: "0x0" });
    await s.mine();
    expect(await s.follow(sent, { key: 1_000, contract: 0 })).to.equal("Transaction_Cancelled");
  });

  it("ends the wait for a transaction that no block takes, by the limit for its kind of account", async () => {
    const s = await stage();
    const sent = await s.send({ to: s.to, data: s.call });
    expect(await s.follow(sent, { key: 0, contract: Infinity })).to.equal("Transaction_Pending");
    Object.assign(sent, { from: s.to });
    expect(await s.follow(sent, { key: Infinity, contract: 0 })).to.equal("Transaction_Pending");
  });

  it("waits while the wallet is on another chain, and tells the visitor when its node is away", async () => {
    const s = await stage();
    const outcome = s.follow(await s.send({ to: s.to, data: s.call }));
    const isOver = () => Promise.race([outcome, s.pause().then(() => "waiting")]);
    s.fail("chain");
    await s.pause();
    await s.pause();
    expect(await isOver()).to.equal("waiting");
    s.fail("node");
    expect(await outcome).to.equal("Transaction_Unseen");
  });

  it("says that it reverted, also when it was sped up", async () => {
    const s = await stage();
    const sent = await s.send({ to: s.to, data: s.refused });
    const outcome = s.follow(sent);
    await s.seen();
    await s.sendAgain(sent.nonce, { to: s.to, data: s.refused });
    await s.mine();
    expect(await outcome).to.equal("Transaction_Reverted");
  });
});
