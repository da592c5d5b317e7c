import { expect } from "chai";
import { Wallet } from "ethers";
import { network } from "hardhat";
import type { PublicDeployment } from "../../server/protocol/deployment.ts";
import { promptsOf } from "../../web/action/prompts.ts";
import { goOn, type Run, type Running } from "../../web/action/run.ts";
import type { ActionStep } from "../../web/saved/deferred.ts";
import { checkExecution } from "../../web/saved/resuming.ts";
import { repeatedBy, savedActionsIn } from "../../web/saved/savedActions.ts";
import { batchingOf } from "../../web/wallet/batches.ts";
import { failureOf, openChain } from "../../web/wallet/chain.ts";
import type { Eip1193Provider } from "../../web/wallet/eip1193.ts";
import { RpcError } from "./metaMask.ts";
import { openTestWallet, type Habits } from "./testWallet.ts";

type Request = Eip1193Provider["request"];
const PAYEE = "0x000000000000000000000000000000000000dEaD";

describe("portal: the prompts of an action", () => {
  const call = (byteCount = 4): ActionStep => ({ label: "", to: PAYEE, data: `0x${"00".repeat(byteCount)}` });
  const late = (more: object): ActionStep => ({ label: "", run: () => Promise.resolve(undefined), ...more });
  const shown = (steps: ActionStep[], canBatch = true) =>
    promptsOf(steps, canBatch).map(({ from, until, asks }) => `${asks} ${until - from}`);

  it("are one for each row of known calls, and none for what the page does itself", () => {
    const steps = [late({ asks: "nothing" }), call(), call(), late({ asks: "signature" }), call(), late({})];
    expect(shown(steps)).to.deep.equal(["batch 2", "signature 1", "transaction 1", "transaction 1"]);
    expect(shown(steps, false)).to.have.length(5);
    expect(shown([call(), late({ inBatch: call() })])).to.deep.equal(["batch 2"]);
  });

  it("keep a batch within what a wallet and a block take", () => {
    expect(shown(Array.from({ length: 12 }, () => call()))).to.deep.equal(["batch 10", "batch 2"]);
    expect(shown([call(), call(12_800), call(12_800)])).to.deep.equal(Array(3).fill("transaction 1"));
  });
});

describe("portal: sending the steps of an action", () => {
  let connection: Awaited<ReturnType<typeof network.create>>;
  before(async () => (connection = await network.create()));

  /** An account with 100 units, and a run that pays these amounts. `tamper` stands between the page and the wallet. */
  async function paying(amounts: number[], habits: Habits = {}, tamper = (ask: Request): Request => ask) {
    const key = new Wallet(Wallet.createRandom().privateKey);
    const node: Eip1193Provider = { request: (asked) => connection.provider.request(asked) };
    const coin = await connection.ethers.deployContract("TestStable");
    await coin.mint(key.address, 100);
    await node.request({ method: "hardhat_setBalance", params: [key.address, "0xde0b6b3a7640000"] });
    const wallet = openTestWallet(node, key, habits);
    const addresses = new Proxy({}, { get: () => PAYEE });
    const deployment = { chainId: 31_337, startBlock: 0, addresses } as PublicDeployment;
    const spelled = key.address.toLowerCase(); // as MetaMask gives it
    const chain = await openChain({ request: tamper((asked) => wallet.request(asked)) }, spelled, deployment);
    const kept = new Map<string, string>();
    const storage = {
      get length() {
        return kept.size;
      },
      key: (place: number) => [...kept.keys()][place]!,
      getItem: (name: string) => kept.get(name)!,
      setItem: (name: string, value: string) => void kept.set(name, value),
      removeItem: (name: string) => void kept.delete(name),
    };
    const store = savedActionsIn(storage, "", key.address);
    const to = await coin.getAddress();
    const steps = amounts.map((units) => ({
      label: `Pay ${units}`,
      to,
      data: coin.interface.encodeFunctionData("transfer", [PAYEE, units]),
    }));
    const run: Run = { steps, doneCount: 0, receipts: [], hashes: [] };
    const about = { title: "Pay", summary: [], purposes: [] };
    const canBatch = (await batchingOf(chain)) !== undefined;
    const on: Running = { chain, canBatch, isSlow: false, store, about, onWait: () => undefined, isLeft: () => false };
    const outcome = (other: Partial<Running> = {}) =>
      goOn(run, { ...on, pace: { pollMs: 1, patienceMs: 50 }, ...other }).then(
        () => "done",
        (error: unknown) => failureOf(error).code,
      );
    return { wallet, key, chain, run, store, outcome, paid: async () => Number(await coin.balanceOf(PAYEE)) };
  }
  const BATCHES = { batches: "offered" } as const;

  it("gives a plan the account as the contracts spell it, so that it finds what the account holds", async () => {
    const { chain, key } = await paying([]);
    expect(chain.account).to.equal(key.address);
  });

  it("goes on after a rejection without repeating a step", async () => {
    const { wallet, run, outcome, paid } = await paying([1, 2, 4]);
    wallet.rejectNext(1);
    expect([await outcome(), run.doneCount, await paid()]).to.deep.equal(["Wallet_Declined", 1, 1]);
    expect([await outcome(), run.receipts.length, await paid()]).to.deep.equal(["done", 3, 7]);
  });

  it("asks for nothing more once its dialog is gone, or the wallet has another account", async () => {
    const { wallet, run, outcome, paid } = await paying([1, 2]);
    await outcome({ isLeft: () => run.doneCount > 0 });
    await wallet.select(new Wallet(Wallet.createRandom().privateKey));
    expect([await outcome(), await paid()]).to.deep.equal(["Account_Changed", 1]);
  });

  it("asks a wallet with batches once, and counts the events once", async () => {
    const { wallet, run, store, outcome, paid } = await paying([1, 2, 4], BATCHES);
    expect([await outcome(), wallet.requests, await paid()]).to.deep.equal(["done", ["wallet_sendCalls"], 7]);
    expect([run.receipts.flatMap(({ logs }) => logs).length, store.all()]).to.deep.equal([3, []]);
  });

  it("says that a batch which reverted had no effect", async () => {
    const { run, store, outcome, paid } = await paying([1, 200], BATCHES);
    expect([await outcome(), await paid(), run.open, store.all()]).to.deep.equal(["Batch_Failed", 0, undefined, []]);
  });

  it("can send single steps after the wallet refused the upgrade", async () => {
    const { store, outcome, paid } = await paying([1, 2], { batches: "declined" });
    expect([await outcome(), store.all()]).to.deep.equal(["Batch_Refused", []]);
    expect([await outcome({ canBatch: false }), await paid()]).to.deep.equal(["done", 3]);
  });

  const LOSSES: Record<string, (ask: Request) => Request> = {
    "loses its answer": (ask) => async (asked) => {
      const answer = await ask(asked);
      if (asked.method === "wallet_sendCalls") throw new RpcError(-32_603, "Internal error");
      return answer;
    },
    "reports it as never sent": (ask) => (asked) =>
      asked.method === "wallet_getCallsStatus" ? Promise.resolve({ status: 400 }) : ask(asked),
    "reports it as reverted after speeding it up": (ask) => (asked) =>
      asked.method === "wallet_getCallsStatus" ? Promise.resolve({ status: 500 }) : ask(asked),
  };
  for (const [loss, tamper] of Object.entries(LOSSES))
    it(`finds a batch in the blocks if the wallet ${loss}`, async () => {
      const { wallet, outcome, paid } = await paying([1, 2], { ...BATCHES, blockMs: 0 }, tamper);
      expect([await outcome(), wallet.requests.length, await paid()]).to.deep.equal(["done", 1, 3]);
    });

  /** What a node says about the account's nonce in a block that is not among its newest 128. */
  const OLD_STATES: Record<string, (ask: Request, asked: Parameters<Request>[0]) => Promise<unknown>> = {
    "has old states": (ask, asked) => ask(asked),
    "has dropped old states": () => Promise.reject(new RpcError(-32_000, "missing trie node")),
    "gives the newest state for old ones": (ask, { method, params }) =>
      ask({ method, params: [(params as string[])[0], "latest"] }),
  };
  for (const [habit, answerOld] of Object.entries(OLD_STATES))
    it(`finds a lost batch after a long prompt and a late answer, if the node ${habit}`, async () => {
      const isQuick = habit === "has old states";
      const pass = async (count: number) => {
        for (let left = count; left > 0; left--) await connection.provider.request({ method: "evm_mine" });
      };
      let fullCount = 0;
      const { outcome, paid } = await paying([1, 2], { ...BATCHES, blockMs: 0 }, (ask) => async (asked) => {
        const [, second] = (asked.params ?? []) as unknown[];
        if (asked.method === "eth_getBlockByNumber" && second === true) fullCount++;
        const isOld = async () => Number(second) < (await connection.ethers.provider.getBlockNumber()) - 128;
        if (asked.method === "eth_getTransactionCount" && (await isOld())) return await answerOld(ask, asked);
        if (asked.method !== "wallet_sendCalls") return await ask(asked);
        await pass(400);
        await ask(asked);
        await pass(isQuick ? 400 : 140);
        throw new RpcError(-32_603, "Internal error");
      });
      expect([await outcome(), await paid()]).to.deep.equal(["done", 3]);
      if (isQuick) expect(fullCount).to.equal(1);
    });

  it("finds a lost batch on a node without old states that fails after every few blocks", async () => {
    let [fullCount, isSent] = [0, false];
    const { outcome, paid } = await paying([1, 2], { ...BATCHES, blockMs: 0 }, (ask) => async (asked) => {
      const [, second] = (asked.params ?? []) as unknown[];
      if (asked.method === "eth_getBlockByNumber" && second === true && ++fullCount % 8 === 0)
        throw new RpcError(-32_603, "Internal error");
      const isOld = async () => Number(second) < (await connection.ethers.provider.getBlockNumber());
      if (isSent && asked.method === "eth_getTransactionCount" && (await isOld()))
        throw new RpcError(-32_000, "missing trie node");
      if (asked.method !== "wallet_sendCalls") return await ask(asked);
      await ask(asked);
      for (let count = 0; count < 20; count++) await connection.provider.request({ method: "evm_mine" });
      isSent = true;
      throw new RpcError(-32_603, "Internal error");
    });
    expect([await outcome({ pace: { pollMs: 1, patienceMs: 10_000 } }), await paid()]).to.deep.equal(["done", 3]);
  });

  it("does not take an earlier batch with the same calls for a lost one", async () => {
    let isLost = false;
    const { run, outcome, paid } = await paying([1, 2], { ...BATCHES, blockMs: 0 }, (ask) => async (asked) => {
      if (isLost && asked.method === "wallet_sendCalls") throw new RpcError(-32_603, "Internal error");
      return await ask(asked);
    });
    await outcome();
    [isLost, run.doneCount] = [true, 0];
    expect([await outcome(), await paid()]).to.deep.equal(["Batch_Unknown", 3]);
  });

  it("says that a transaction may take effect if the wallet's node lost the sequencer's answer", async () => {
    let message = "failed to publish transaction to any of the forwarding targets";
    const { run, outcome } = await paying([1], {}, (ask) => async (asked) => {
      if (asked.method !== "eth_sendTransaction") return await ask(asked);
      throw new RpcError(-32_603, "Internal JSON-RPC error.", { code: -32_000, message });
    });
    expect(await outcome()).to.equal("Wallet_Unconfirmed");
    [message, run.open] = ["intrinsic gas too low", undefined];
    expect(await outcome()).to.equal("Wallet_Failed");
  });

  it("finds a transaction whose answer was lost, once its node is back, and sends it only once", async () => {
    let isOffline = false;
    const { wallet, run, store, outcome, paid } = await paying([1, 2], { blockMs: 0 }, (ask) => async (asked) => {
      const answer = isOffline ? undefined : await ask(asked);
      isOffline ||= asked.method === "eth_sendTransaction" && wallet.requests.length === 1;
      if (isOffline) throw new Error("Failed to fetch");
      return answer;
    });
    for (let count = 0; count < 2; count++) expect(await outcome()).to.equal("Wallet_Unconfirmed");
    expect([run.doneCount, store.all().length, await paid()]).to.deep.equal([0, 1, 1]);
    isOffline = false;
    expect([await outcome(), run.receipts.length, store.all(), await paid()]).to.deep.equal(["done", 2, [], 3]);
  });

  it("does not take an earlier payment for one that may never have been sent", async () => {
    let isLost = false;
    const { run, outcome, paid } = await paying([1], { blockMs: 0 }, (ask) => async (asked) => {
      if (isLost && asked.method === "eth_sendTransaction") throw new Error("Failed to fetch");
      return await ask(asked);
    });
    await outcome();
    [isLost, run.doneCount] = [true, 0];
    expect(await outcome()).to.equal("Wallet_Unconfirmed");
    isLost = false;
    expect([await outcome(), await paid()]).to.deep.equal(["Wallet_Unconfirmed", 1]);
  });

  for (const [what, habits, left] of [
    ["a payment", {}, "Pay 2"],
    ["a batch", BATCHES, undefined],
  ] as const)
    it(`lets the saved actions find ${what} whose page was closed, and name the steps that are left`, async () => {
      const { chain, run, store, outcome } = await paying([1, 2], { ...habits, blockMs: 0 });
      await outcome({ store: { ...store, remove: () => undefined }, isLeft: () => run.doneCount > 0 });
      await checkExecution({ ...chain, store, api: undefined as never }, store.all()[0]!, "");
      const { steps, doneCount } = store.all()[0]!;
      expect([doneCount, steps[1]]).to.deep.equal([1, left && { kind: "left", label: left }]);
    });

  it("lists nothing as open after a rejection", async () => {
    const { wallet, store, outcome } = await paying([1]);
    wallet.rejectNext();
    expect([await outcome(), store.all()]).to.deep.equal(["Wallet_Declined", []]);
  });

  it("says that a server which gave no answer may have a request, until it takes the same one", async () => {
    const { run, store, outcome } = await paying([]);
    const outcomes = [];
    for (const code of ["Order_Expired", "Api_Unreachable", "Order_Expired", undefined]) {
      const posting = () => (code ? Promise.reject(Object.assign(new Error(code), { code })) : Promise.resolve());
      Object.assign(run, { steps: [{ label: "Publish", asks: "nothing", run: posting }] });
      const about = { title: "Order", summary: [], purposes: ["Publish"] };
      outcomes.push(`${await outcome({ about })} ${repeatedBy(["Publish"], store.all()).length}`);
    }
    expect(outcomes).to.deep.equal(["Order_Expired 0", "Request_Unanswered 1", "Request_Unanswered 1", "done 0"]);
  });

  it("never sends a batch again whose fate is unknown, not even as single steps", async () => {
    const late: Parameters<Request>[0][] = [];
    const { wallet, store, outcome, paid } = await paying([1, 2], { ...BATCHES, blockMs: 0 }, (ask) => (asked) => {
      if (asked.method !== "wallet_sendCalls") return ask(asked);
      late.push(asked);
      return Promise.reject(new RpcError(4900, "Disconnected"));
    });
    for (const canBatch of [true, true, false]) expect(await outcome({ canBatch })).to.equal("Batch_Unknown");
    expect([late.length, wallet.requests, store.all().length]).to.deep.equal([1, [], 1]);
    await wallet.request(late[0]!);
    expect([await outcome(), await paid(), store.all()]).to.deep.equal(["done", 3, []]);
  });
});
