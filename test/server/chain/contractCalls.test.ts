import { setImmediate as nextTurn } from "node:timers/promises";

import { expect } from "chai";
import { makeError, type JsonRpcProvider } from "ethers";

import { contractsAfter } from "../../../server/chain/contractsAt.ts";
import { MULTICALL, MULTICALL_ABI, type Call } from "../../../server/chain/contractCalls.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { INTERFACES, answerOrRefusal } from "../../../server/protocol/contracts.ts";
import { valueOf } from "../../../server/readmodel/facility/values.ts";
import { ADDRESS, HASH, sampleSources } from "../api/sample.ts";

const ZEROS = `0x${"00".repeat(1024)}`; // decodes as any answer of fixed size
const REVERT = INTERFACES.facilities.encodeErrorResult("Facilities_BadClass", [1n]);

describe("calls to contracts", () => {
  /** What went to the node, each with the block it was asked at. */
  let sent: { method: string; call: Call; at: unknown }[];
  let hasMulticall: boolean;
  /** What a contract returns; an error if it reverts. */
  let answer: (call: Call) => string | Error;

  const revertOf = (data: string | null) =>
    makeError("execution reverted", "CALL_EXCEPTION", {
      action: "call",
      data,
      reason: null,
      transaction: { to: null, data: "0x" },
      invocation: null,
      revert: null,
    });

  /** Makes the calls as Multicall3 does. */
  const together = (data: string): string => {
    const [calls] = MULTICALL_ABI.decodeFunctionData("aggregate3", data) as unknown as [
      { target: string; callData: string }[],
    ];
    const results = calls.map(({ target, callData }) => {
      const result = answer({ to: target, data: callData });
      return typeof result === "string" ? [true, result] : [false, (result as { data?: string | null }).data ?? "0x"];
    });
    return MULTICALL_ABI.encodeFunctionResult("aggregate3", [results]);
  };

  const send = ((method: string, [call, at]: [Call, unknown]) => {
    sent.push({ method, call, at });
    if (method === "eth_getCode") return Promise.resolve(hasMulticall ? "0x60" : "0x");
    const result = call.to === MULTICALL ? together(call.data) : answer(call);
    return typeof result === "string" ? Promise.resolve(result) : Promise.reject(result);
  }) as JsonRpcProvider["send"];

  const callCount = () => sent.filter(({ method }) => method === "eth_call").length;
  const open = () => {
    const provider = { send };
    const { addresses } = sampleSources().deployment();
    return (hash: Hex = HASH) => contractsAfter(provider, addresses, { hash });
  };

  beforeEach(() => {
    [sent, hasMulticall, answer] = [[], true, () => ZEROS];
  });

  it("are one request for the value of a facility, however many classes it has, at the block of the answer", async () => {
    const facility = (await sampleSources().facility(ADDRESS))!;
    for (const classCount of [1, 3, 20]) {
      sent = [];
      const classes = Array.from({ length: classCount }, (_, classIndex) => ({
        ...facility.classes[0]!,
        classIndex,
        kind: "Residual" as const,
      }));
      const head = { number: 1n, hash: HASH, time: 1n };
      const value = await valueOf(open()(), { facility: { ...facility, classes }, standings: [], head });
      expect(value.classes).to.have.length(classCount);
      expect(sent.map(({ method }) => method)).to.deep.equal(["eth_getCode", "eth_call"]);
      expect(sent[1]!.at).to.deep.equal({ blockHash: HASH });
    }
  });

  it("are sent by themselves where the chain has no Multicall3, which is asked once", async () => {
    hasMulticall = false;
    const contractsOf = open();
    const ask = async () => {
      const { registry } = contractsOf(`0x${String(sent.length).padStart(64, "0")}`);
      await Promise.all([registry.lotCount(), registry.nodeCount()]);
    };
    await ask();
    await ask();
    const methods = sent.map(({ method }) => method);
    expect(methods).to.deep.equal(["eth_getCode", "eth_call", "eth_call", "eth_call", "eth_call"]);
  });

  it("are gathered while the node answers earlier ones, but do not wait for an answer that never comes", async () => {
    const { addresses } = sampleSources().deployment();
    let isHung = false;
    const hanging = ((...asked: Parameters<typeof send>) => {
      const answered = send(...asked);
      return isHung ? new Promise(() => undefined) : answered;
    }) as typeof send;
    const { registry, bonds } = contractsAfter({ send: hanging }, addresses, { hash: HASH });
    await Promise.all([registry.lotCount(), registry.nodeCount()]);
    isHung = true;
    void bonds.ledgerAssets();
    while (callCount() < 2) await nextTurn();
    isHung = false;
    const [startMs, first] = [performance.now(), registry.changeCount(1)];
    await nextTurn();
    await nextTurn();
    const second = registry.changeCount(2);
    await nextTurn();
    // A machine that stalls here can use up the time for gathering.
    const hasStalled = performance.now() - startMs > 45;
    await Promise.all([first, second]);
    expect(callCount()).to.be.within(3, hasStalled ? 4 : 3);
  });

  it("are gathered too if only an older deployment has their functions", async () => {
    const addresses = { ...sampleSources().deployment().addresses, vault: ADDRESS };
    const { vault } = contractsAfter({ send }, addresses, { hash: HASH });
    await Promise.all([vault!.totalAssets(), vault!.freeAssets()]);
    expect(callCount()).to.equal(1);
  });

  it("are made once a block", async () => {
    const contractsOf = open();
    await Promise.all([contractsOf().registry.lotCount(), contractsOf().registry.lotCount()]);
    await contractsOf().registry.lotCount();
    expect(callCount()).to.equal(1);
    await contractsOf(`0x${"cd".repeat(32)}`).registry.lotCount();
    expect(callCount()).to.equal(2);
  });

  it("do not fail with one that reverts, whose error is kept too", async () => {
    const { registry, bonds } = open()();
    const selector = INTERFACES.registry.getFunction("nodeCount").selector;
    answer = ({ data }) => (data === selector ? revertOf(REVERT) : ZEROS);
    const ask = () => Promise.all([registry.lotCount(), answerOrRefusal(registry.nodeCount()), bonds.ledgerAssets()]);
    const [total, refusal, ledger] = await ask();
    expect([total, ledger]).to.deep.equal([0n, 0n]);
    expect(refusal).to.include({ code: "Facilities_BadClass" });
    const count = callCount();
    await ask();
    expect(callCount()).to.equal(count);
  });

  it("are made again by themselves if one may have used the gas of the others", async () => {
    const { registry } = open()();
    const selector = INTERFACES.registry.getFunction("nodeCount").selector;
    const starved = ({ data }: Call) => (data === selector ? `0x${"01".repeat(32)}` : revertOf(null));
    answer = (call) => (callCount() === 1 ? starved(call) : ZEROS);
    expect(await Promise.all([registry.lotCount(), registry.nodeCount()])).to.deep.equal([0n, 0n]);
    expect(callCount()).to.equal(3);
  });

  it("are asked again after the node had no answer", async () => {
    const { registry } = open()();
    answer = () => new Error("timeout");
    const error: unknown = await registry.lotCount().catch((refused: unknown) => refused);
    expect(error).to.have.property("code", "Chain_NoAnswer");
    answer = () => ZEROS;
    expect(await registry.lotCount()).to.equal(0n);
  });

  it("fail if the node lacks the block, instead of reporting a contract's refusal", async () => {
    const codeOf = async (work: Promise<unknown>) => {
      const error: unknown = await work.catch((refused: unknown) => refused);
      return (error as { code: string }).code;
    };
    const { registry } = open()();
    answer = () => revertOf(null);
    expect(await codeOf(registry.lotCount())).to.equal("Chain_NoAnswer");
    answer = ({ data }) => (data === "0x" ? "0x" : revertOf(null));
    expect(await codeOf(registry.lotCount())).to.equal("CALL_EXCEPTION");
  });

  it("are sent separately if they may change what the next one reads", async () => {
    const { leases, classPrice, registry } = open()();
    await Promise.all([
      leases.settle.staticCall(1n, 0n),
      classPrice(ADDRESS).price(),
      registry.lotCount(),
      registry.nodeCount(),
    ]);
    const alone = sent.filter(({ method, call }) => method === "eth_call" && call.to !== MULTICALL);
    expect(alone.map(({ call }) => call.data.slice(0, 10)).sort()).to.deep.equal(
      [INTERFACES.leases.getFunction("settle").selector, INTERFACES.classPrice.getFunction("price").selector].sort(),
    );
  });
});
