import { expect } from "chai";
import { BrowserProvider, id, Interface, Wallet, type TransactionReceipt } from "ethers";
import { network } from "hardhat";
import type { Call, PortalApi } from "../../server/actions/action.ts";
import { typedAccountOn } from "../../server/wording/typedAddress.ts";
import { openDeferral, type ActionStep, type DeferredSignature } from "../../web/saved/deferred.ts";
import { checkExecution, sendRequests, takeSignature } from "../../web/saved/resuming.ts";
import { isOpen, purposesOf, repeatedBy, savedActionsIn } from "../../web/saved/savedActions.ts";
import type { Eip1193Provider } from "../../web/wallet/eip1193.ts";
import { untilMined } from "../../web/wallet/following.ts";
import { WalletSigner } from "../../web/wallet/walletSigner.ts";
import { deploySafes, type Safe } from "../../world/safe.ts";

const CHAIN_ID = 31_337;
const CALLS = new Interface([
  "function approve(address, uint256)",
  "function transfer(address, uint256)",
  "function mint(address, uint256)",
  "function record(uint256, bytes)",
]);
const TYPES = { Order: [{ name: "salt", type: "uint256" }] };
const CATCHING = { safeTxGas: 200_000 };

describe("portal: a Safe or a custody account", () => {
  let node: Eip1193Provider;
  let provider: BrowserProvider;
  let safes: Awaited<ReturnType<typeof deploySafes>>;
  let safe: Safe;
  let key: WalletSigner;
  let coin: string;

  before(async () => {
    const connection = await network.create();
    node = { request: (asked) => connection.provider.request(asked) };
    provider = new BrowserProvider(node, CHAIN_ID, { cacheTimeout: -1, staticNetwork: true });
    const [relayer, custodian] = await connection.ethers.getSigners();
    key = new WalletSigner(provider, custodian!.address);
    coin = await (await connection.ethers.deployContract("TestStable")).getAddress();
    safes = await deploySafes(relayer!);
  });
  beforeEach(async () => (safe = await safes.create()));

  const call = (label: string, ...args: unknown[]) => ({
    label,
    to: coin,
    data: CALLS.encodeFunctionData(label, args),
  });
  const payment = (units = 5n) => [call("approve", coin, units), call("transfer", coin, units)];
  const send = async ({ to, data }: Call) => (await key.sendTransaction({ to, data })).hash;
  const fund = (account: string) => send(call("mint", account, 100n));

  /** A browser in which an account is named. Everything that it resumes has been through JSON. */
  const browserOf = (account: string) => {
    const items = new Map<string, string>();
    const storage = {
      get length() {
        return items.size;
      },
      key: (place: number) => [...items.keys()][place]!,
      getItem: (name: string) => items.get(name)!,
      setItem: (name: string, text: string) => void items.set(name, text),
      removeItem: (name: string) => void items.delete(name),
    };
    const server = { isAway: false, bodies: [] as unknown[] };
    const request = (_method: string, _path: string, body?: object) =>
      server.isAway ? Promise.reject(new Error("away")) : Promise.resolve(server.bodies.push(body));
    const store = savedActionsIn(storage, "deployment", account);
    const on = { provider, account, store, api: { request } as PortalApi };
    const deferral = openDeferral(CHAIN_ID, account, on.api);
    const post = (body: object) => deferral.api.request("POST", "v1/orders", body).then(() => undefined);
    const order: ActionStep = {
      label: "order",
      async run(signer) {
        const signature = await signer.signTypedData({ name: "Exchange" }, TYPES, { salt: 7n });
        await post({ signature: `${signature}ff` });
        return call("record", 1n, signature);
      },
    };
    const save = async (plan: readonly ActionStep[]) => {
      const [savedBlock, steps] = [await provider.getBlockNumber(), await deferral.defer(plan)];
      const saved = store.add({ title: "", summary: [], purposes: purposesOf(plan), savedBlock, steps });
      const now = () => store.all().find((one) => one.key === saved.key)!;
      const state = () => (isOpen(now()) ? "open" : now().hasFailed ? "failed" : "done");
      return {
        now,
        request: (steps[0] as DeferredSignature).request,
        check: async (pasted = "") => (await checkExecution(on, now(), pasted)) ?? state(),
        sign: (pasted: string) => takeSignature(on, now(), pasted),
      };
    };
    return { on, store, server, post, order, save };
  };

  it("is named with its own chain's prefix, and with no other", () => {
    expect(typedAccountOn(` eth:${safe.address}`, 1).value).to.equal(safe.address);
    expect(typedAccountOn(`eth:${safe.address}`, 8453).fault?.en).to.contain("names a chain");
    expect(typedAccountOn(`eip155:10:${safe.address}`, 1).value).to.equal(undefined);
  });

  describe("saves calls", () => {
    it("and counts an execution once, and none from before or by another Safe", async () => {
      const { save } = browserOf(safe.address);
      const other = await safes.create();
      for (const { address } of [safe, other]) await fund(address);
      const earlier = await safe.execute(payment());
      const [first, second] = [await save(payment()), await save(payment())];
      expect(await first.check()).to.equal("notFound");
      expect(await first.check(earlier.hash)).to.equal("earlier");
      expect(await first.check("0x12")).to.equal("notHash");
      expect(await first.check(id("a safeTxHash"))).to.equal("notMined");
      expect(await first.check((await safe.execute(payment(6n))).hash)).to.equal("otherCalls");
      expect(await first.check((await other.execute(payment())).hash)).to.equal("unclear");
      await safe.execute(payment());
      expect([await first.check(), await second.check()]).to.deep.equal(["done", "notFound"]);
    });

    it("and finds their execution on a node that has forgotten its hash", async () => {
      const { on, save } = browserOf(safe.address);
      await fund(safe.address);
      const saved = await save(payment());
      const request: Eip1193Provider["request"] = (asked) =>
        /^eth_getTransaction(Receipt|ByHash)$/.test(asked.method) ? Promise.resolve(null) : node.request(asked);
      on.provider = new BrowserProvider({ request }, CHAIN_ID, { cacheTimeout: -1, staticNetwork: true });
      await safe.execute(payment(6n));
      expect(await saved.check()).to.equal("notFound");
      await safe.execute(payment());
      expect(await saved.check()).to.equal("done");
    });

    it("and looks for their execution page by page, without searching old pages again", async () => {
      const { on, save } = browserOf(safe.address);
      await fund(safe.address);
      const saved = await save(payment());
      const blockCounts: number[] = [];
      const request: Eip1193Provider["request"] = (asked) => {
        const [filter] = asked.params as [{ fromBlock: string; toBlock: string }];
        if (asked.method === "eth_getLogs") blockCounts.push(Number(filter.toBlock) - Number(filter.fromBlock) + 1);
        return node.request(asked);
      };
      on.provider = new BrowserProvider({ request }, CHAIN_ID, { cacheTimeout: -1, staticNetwork: true });
      await provider.send("hardhat_mine", [`0x${(25_000).toString(16)}`]);
      expect(await saved.check()).to.equal("notFound");
      await safe.execute(payment());
      expect(await saved.check()).to.equal("done");
      expect(blockCounts).to.deep.equal([10_000, 10_000, 5_000, 10_000, 5_001]);
    });

    it("and reports an inner failure, after which nothing is published and no repetition is feared", async () => {
      const { save, store, server, post } = browserOf(safe.address);
      const saved = await save([...payment(), { label: "publish", run: () => post({}) }]);
      const repeatCount = (steps: ActionStep[]) => repeatedBy(purposesOf(steps), store.all()).length;
      expect([repeatCount(payment(6n)), repeatCount([payment()[0]!, call("mint", coin, 1n)])]).to.deep.equal([1, 0]);
      expect((await safe.execute(payment(), CATCHING)).status).to.equal(1);
      expect([await saved.check(), server.bodies, repeatCount(payment())]).to.deep.equal(["failed", [], 0]);
    });

    it("and does not call them failed if the owners have executed them again", async () => {
      const saved = await browserOf(safe.address).save(payment());
      const failed = await safe.execute(payment(), CATCHING);
      await fund(safe.address);
      await safe.execute(payment());
      expect(await saved.check(failed.hash)).to.equal("done");
    });

    it("which a custodian sends one by one", async () => {
      await fund(key.address);
      const saved = await browserOf(key.address).save(payment());
      expect(await saved.check(await send(payment()[0]!))).to.equal("partly");
      expect(await saved.check(`https://example.org/tx/${await send(payment()[1]!)}`)).to.equal("done");
    });

    it("after the requests that need no signature, and up to a step that needs receipts", async () => {
      const { save, server, post } = browserOf(safe.address);
      const afterwards = { en: "Allocate", ja: "割り当て" };
      const late = { label: "allocate", afterwards, run: () => Promise.reject(new Error("no receipts")) };
      const saved = await save([{ label: "apply", run: () => post({ deal: 1 }) }, ...payment(), late]);
      expect(server.bodies).to.deep.equal([{ deal: 1 }]);
      expect(saved.now().steps).to.deep.equal([
        { kind: "calls", calls: payment() },
        { kind: "left", label: afterwards },
      ]);
    });
  });

  describe("saves a message", () => {
    it("and puts the owners' signature into the later requests and calls, also if the API was away", async () => {
      const { on, save, order, server } = browserOf(safe.address);
      const saved = await save([order]);
      const [first, second] = safe.owners.map((one) => one.signingKey.sign(saved.request.safeHash).serialized);
      expect(await saved.sign("signed")).to.equal("notSignature");
      expect(await saved.sign(first!)).to.equal("badSignature");
      expect(await saved.sign(await safe.sign(id("another message")))).to.equal("badSignature");
      server.isAway = true;
      expect(await saved.sign(`"${second}",\r\n${first}`).catch(String)).to.contain("away");
      server.isAway = false;
      await sendRequests(on, saved.now());
      const signature = await safe.signTypedData({ name: "Exchange" }, TYPES, { salt: 7n });
      expect(server.bodies).to.deep.equal([{ signature: `${signature}ff` }]);
      const calls = [{ ...call("record", 1n, signature), label: "order" }];
      expect(saved.now().steps[saved.now().doneCount]).to.deep.equal({ kind: "calls", calls });
    });

    it("which the Safe signs on chain", async () => {
      const { save, order, server } = browserOf(safe.address);
      const saved = await save([order]);
      expect(await saved.sign("0x")).to.equal("notSignedOnChain");
      await safe.signOnChain(saved.request.digest);
      await saved.sign("0x");
      expect(server.bodies).to.deep.equal([{ signature: "0xff" }]);
    });

    it("which a custodian signs with a recovery id of 0 or 1", async () => {
      const custodian = new Wallet(id("a custodian"));
      const { save, order, server } = browserOf(custodian.address);
      const saved = await save([order]);
      const { serialized, yParity } = custodian.signingKey.sign(saved.request.digest);
      expect(await saved.sign("0x")).to.equal("notSignedOnChain");
      await saved.sign(`${serialized.slice(2, -2)}0${yParity}`);
      expect(server.bodies).to.deep.equal([{ signature: `${serialized}ff` }]);
    });
  });

  describe("that is connected as a wallet", () => {
    /** Like Safe's provider, it answers with a hash of its own, and shows a waiting transaction without a signature. */
    const connected = async (account: string, execute: () => Promise<TransactionReceipt>) => {
      const seen = { gas: undefined as unknown, pollCount: 0 };
      const wallet: Eip1193Provider = {
        async request({ method, params }) {
          if (method === "eth_getTransactionByHash") return { hash: id("queued"), from: account };
          if (method === "eth_getTransactionReceipt")
            return ++seen.pollCount < 4 ? null : await node.request({ method, params: [(await execute()).hash] });
          if (method !== "eth_sendTransaction") return await node.request({ method, params: params! });
          seen.gas = (params as [{ gas?: string }])[0].gas;
          return id("queued");
        },
      };
      const own = new BrowserProvider(wallet, CHAIN_ID, { cacheTimeout: -1 });
      const sent = await new WalletSigner(own, account).sendTransaction(payment()[0]!);
      return { seen, follow: () => untilMined(own, sent, { pollMs: 1, patienceMs: -1 }) };
    };

    it("gets no gas limit, and is waited for while its owners sign", async () => {
      const { seen, follow } = await connected(safe.address, () => safe.execute([payment()[0]!]));
      expect([(await follow()).status, seen.gas]).to.deep.equal([1, undefined]);
    });

    it("is told of an inner failure", async () => {
      const { follow } = await connected(safe.address, () => safe.execute(payment(), CATCHING));
      expect(await follow().catch((error: unknown) => error)).to.include({ code: "Transaction_FailedInside" });
    });

    it("is a key if it only delegates to a contract (EIP-7702)", async () => {
      const { address } = new Wallet(id("a key with code"));
      await node.request({ method: "hardhat_setCode", params: [address, `0xef0100${coin.slice(2)}`] });
      expect(Number((await connected(address, () => safe.execute([]))).seen.gas)).to.be.at.least(271_000);
    });
  });
});
