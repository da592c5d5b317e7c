import { expect } from "chai";
import { toQuantity, Wallet } from "ethers";
import { network } from "hardhat";
import { answerLate } from "../../scripts/rehearse/lateNode.ts";
import type { PublicDeployment } from "../../server/protocol/deployment.ts";
import { goOn, type Running } from "../../web/action/run.ts";
import type { ActionStep } from "../../web/saved/deferred.ts";
import { failureOf, openChain } from "../../web/wallet/chain.ts";
import type { Eip1193Provider } from "../../web/wallet/eip1193.ts";
import { RpcError } from "./metaMask.ts";
import { openTestWallet } from "./testWallet.ts";

const CHAIN_ID = 84_532;
const LATE_MS = 2_000;
const PAYEE = "0x000000000000000000000000000000000000dEaD";

type Request = Eip1193Provider["request"];

describe("portal: an approval and its call, behind a late node", () => {
  let connection: Awaited<ReturnType<typeof network.create>>;
  before(async () => (connection = await network.create({ override: { chainId: CHAIN_ID } })));

  /** The requests that `isLate` picks reach a node that learns of each block two seconds after the others. */
  async function opened(isLate: (method: string) => boolean, tamper = (ask: Request): Request => ask) {
    const key = new Wallet(Wallet.createRandom().privateKey);
    const node: Eip1193Provider = { request: (asked) => connection.provider.request(asked) };
    const coin = await connection.ethers.deployContract("TestStable");
    await coin.mint(key.address, 100);
    await node.request({ method: "hardhat_setBalance", params: [key.address, "0xde0b6b3a7640000"] });
    const wallet = openTestWallet(node, key, { blockMs: 0 });
    const headNow = async () => Number(await node.request({ method: "eth_blockNumber" }));
    const heads = [{ number: await headNow(), atMs: 0 }];
    const balanced: Request = async ({ method, params = [] }) => {
      if (!isLate(method)) {
        const result = await wallet.request({ method, params });
        if (method === "eth_sendTransaction") heads.push({ number: await headNow(), atMs: Date.now() });
        return result;
      }
      const { number } = heads.findLast(({ atMs }) => Date.now() - atMs >= LATE_MS)!;
      const call = { id: 1, method, params: params as unknown[] };
      const { result, error } = await answerLate(call, number, async (asked) => ({
        result: await node.request(asked as typeof call),
      }));
      if (error !== undefined) throw new RpcError(-32_603, "Internal JSON-RPC error.", error);
      return result;
    };
    const addresses = new Proxy({}, { get: () => PAYEE });
    const deployment = { chainId: CHAIN_ID, startBlock: 0, addresses } as PublicDeployment;
    const chain = await openChain({ request: tamper(balanced) }, key.address, deployment);
    const to = await coin.getAddress();
    const approval = { label: "", to, data: coin.interface.encodeFunctionData("approve", [key.address, 7]) };
    const payment = (units: bigint) => ({
      label: "",
      to,
      data: coin.interface.encodeFunctionData("transferFrom", [key.address, PAYEE, units]),
    });
    const allowance = () => chain.contracts.classToken(to).allowance(key.address, key.address);
    const outcomeOf = (step: ActionStep) => {
      const store = { add: () => ({}), remove: () => undefined };
      const on = { chain, store, canBatch: false, isSlow: false, onWait: () => undefined, isLeft: () => false };
      return goOn({ steps: [approval, step], doneCount: 0, receipts: [], hashes: [] }, on as unknown as Running).then(
        async () => Number(await coin.balanceOf(PAYEE)),
        (error: unknown) => failureOf(error).code,
      );
    };
    return { chain, node, coin, payment, allowance, outcomeOf };
  }

  it("pays although the estimate reaches the late node", async () => {
    const { payment, outcomeOf } = await opened((method) => method === "eth_estimateGas");
    expect(await outcomeOf(payment(7n))).to.equal(7);
  });

  it("pays what a step reads after the approval, if every other read reaches the late node", async () => {
    const counts = new Map<string, number>();
    const isLate = (method: string) =>
      /^eth_(get|call|estimate|block)/.test(method) &&
      counts.set(method, (counts.get(method) ?? 0) + 1).get(method)! % 2 === 1;
    const { payment, allowance, outcomeOf } = await opened(isLate);
    expect(await outcomeOf({ label: "", run: async () => payment(await allowance()) })).to.equal(7);
  });

  it("pays although the node at first has no newest block", async () => {
    let missedCount = 0;
    const { payment, outcomeOf } = await opened(
      () => false,
      (ask) => (call) =>
        call.method === "eth_getBlockByNumber" && missedCount++ < 2 ? Promise.resolve(null) : ask(call),
    );
    expect(await outcomeOf(payment(7n))).to.equal(7);
  });

  it("still gives the contract's own refusal", async () => {
    const { payment, outcomeOf } = await opened(() => false);
    expect(await outcomeOf(payment(8n))).to.equal("ERC20InsufficientAllowance");
  });

  it("pays through a wallet that takes no block in an estimate", async () => {
    const { payment, outcomeOf } = await opened(
      () => false,
      (ask) => (call) =>
        call.method === "eth_estimateGas" && (call.params as unknown[]).length > 1
          ? Promise.reject(new RpcError(-32_602, "too many arguments, want at most 1"))
          : ask(call),
    );
    expect(await outcomeOf(payment(7n))).to.equal(7);
  });

  it("repeats a preview's call at a block that the late node lacks", async () => {
    let lateCount = 2;
    const { chain, node, coin } = await opened((method) => method === "eth_call" && lateCount-- > 0);
    await coin.mint(PAYEE, 3);
    const blockTag = toQuantity((await node.request({ method: "eth_blockNumber" })) as string);
    const token = chain.contracts.classToken(await coin.getAddress());
    expect(await token.balanceOf(PAYEE, { blockTag })).to.equal(3n);
  });
});
