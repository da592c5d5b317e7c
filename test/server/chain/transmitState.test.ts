import { expect } from "chai";
import type { JsonRpcProvider } from "ethers";

import { finalNumber, finalityOf } from "../../../server/chain/finality.ts";
import { HOLDER, STABLE, transmitBench } from "./transmitBench.ts";

const MISSING = "missing trie node 5b3d (path ) state 0x5b3d is not available, not found";

describe("transmitter before a full node, which lacks old states", function () {
  const bench = transmitBench();
  const { rpc, item, start, mint, minted, queue, until, wallet } = bench;

  /** The provider, which knows the number of transactions only as of its newest block. */
  const forgetful = (): JsonRpcProvider =>
    new Proxy(bench.stage().provider, {
      get(target, name) {
        if (name === "getTransactionCount")
          return async (address: string, block: number | string) => {
            if (typeof block === "number" && block < (await target.getBlockNumber())) throw new Error(MISSING);
            return await target.getTransactionCount(address, block);
          };
        const value: unknown = Reflect.get(target, name, target);
        return typeof value === "function" ? (value.bind(target) as unknown) : value;
      },
    });

  it("a call whose effect another transaction had waits by itself; the ones after it are sent", async () => {
    const refused = {
      ...mint("theirs", 0n),
      data: STABLE.encodeFunctionData("transferFrom", [HOLDER, HOLDER, 1n]),
    };
    const transmitter = start({
      confirmationCount: 4,
      isEffective: async ({ key }, block) => {
        const { provider } = bench.stage();
        const call = { id: 1, jsonrpc: "2.0" as const, method: "eth_call", params: [{ to: HOLDER, data: "0x" }] };
        if (block < (await provider.getBlockNumber()))
          throw provider.getRpcError(call, { id: 1, error: { code: -32_000, message: MISSING } });
        return key === "theirs";
      },
    });
    await queue(refused);
    await queue(mint("k", 5n));
    await transmitter.pass();
    expect(await minted()).to.equal(5n);
    expect((await item("theirs")).status).to.equal("queued");
    for (let i = 0; i < 3; i++) await rpc("evm_mine");
    await transmitter.pass();
    expect(await item("theirs")).to.deep.include({ status: "done", txHash: null });
  });

  it("such a call costs no requests in each round while it waits, and holds up no new one", async () => {
    const headNumber = await bench.stage().provider.getBlockNumber();
    let askedCount = 0;
    const isEffective = (_: unknown, block: number) => {
      askedCount += 1;
      return Promise.resolve(block >= headNumber);
    };
    const transmitter = start({ confirmationCount: 4, blockMs: 60_000, isEffective });
    await queue({ ...mint("theirs", 0n), data: STABLE.encodeFunctionData("transferFrom", [HOLDER, HOLDER, 1n]) });
    for (let i = 0; i < 3; i++) await transmitter.pass();
    expect(askedCount).to.equal(2); // at the newest block and at the final one
    await queue(mint("k", 5n));
    await transmitter.pass();
    await until(async () => (await minted()) === 5n);
  });

  it("a nonce that another transaction took is given up once that was so for long enough", async () => {
    await rpc("evm_setAutomine", false);
    const transmitter = start({ confirmationCount: 3 }, { provider: forgetful() });
    await queue(mint("k", 5n));
    await transmitter.pass();
    const { nonce, txHash } = await item("k");
    await rpc("anvil_dropTransaction", txHash);
    const fees = { maxFeePerGas: 10n ** 11n, maxPriorityFeePerGas: 10n ** 9n };
    await wallet().sendTransaction({ to: HOLDER, nonce: Number(nonce), ...fees });
    await rpc("evm_mine");
    await transmitter.pass();
    expect(await item("k")).to.deep.include({ status: "sent", nonce });
    await until(
      async () => (await minted()) === 5n,
      async () => {
        await rpc("evm_mine");
        await transmitter.pass();
      },
    );
    expect((await item("k")).nonce).to.equal(nonce! + 1n);
  });
});

describe("what makes a block final", () => {
  const chain = (final: Record<string, unknown>) => ({
    send: (_: string, [tag]: [string]) =>
      tag in final ? Promise.resolve(final[tag]) : Promise.reject(Object.assign(new Error("no tag"), { error: {} })),
  });
  const numberOf = (final: Record<string, unknown>, finalTag?: "safe" | "finalized") =>
    finalNumber(chain(final), 100, { confirmationCount: 12, finalTag });

  it("is the chain's own tag, or a number of blocks where the chain has none", async () => {
    const tags = { safe: { number: "0x40" }, finalized: null };
    expect(await numberOf(tags)).to.equal(89);
    expect(await numberOf(tags, "safe")).to.equal(64);
    expect(await numberOf(tags, "finalized")).to.equal(89);
    expect(await numberOf({}, "safe")).to.equal(89);
  });

  it("depends on the chain's block interval by default", () => {
    const unsaid = { confirmationCount: undefined, finality: undefined };
    expect(finalityOf(12_000, unsaid)).to.deep.equal({ confirmationCount: 12, finalTag: undefined });
    expect(finalityOf(250, unsaid)).to.deep.equal({ confirmationCount: 600, finalTag: "safe" });
    expect(finalityOf(2_000, { ...unsaid, finality: "blocks" }).finalTag).to.equal(undefined);
    expect(finalityOf(2_000, { ...unsaid, confirmationCount: 3 })).to.deep.equal({
      confirmationCount: 3,
      finalTag: undefined,
    });
    expect(finalityOf(0, unsaid).confirmationCount).to.equal(12);
  });
});
