import { expect } from "chai";
import type { JsonRpcProvider, Transaction } from "ethers";

import { codeOf } from "../../../server/base/failure.ts";
import { firstFees, priceCapOf, suggestedFees } from "../../../server/chain/fees.ts";
import { forgottenReceipt } from "../../../server/chain/forgotten.ts";
import { readGasCosts } from "../../../server/chain/gasRunway.ts";
import { rentWaitOf } from "../../../server/chain/paymentWait.ts";
import { DAY, HOUR, NOW, at, casesOf, refused } from "../../worlds/scripted.ts";

describe("the fees of a transaction", () => {
  const nodeWith = (fees: object) =>
    ({
      getFeeData: () => Promise.resolve({ gasPrice: null, maxFeePerGas: null, maxPriorityFeePerGas: null, ...fees }),
      send: () => Promise.resolve({ gasLimit: "0x1000000", baseFeePerGas: "0x1" }),
    }) as unknown as JsonRpcProvider;

  it("are not taken for zero if the node names none", async () => {
    for (const fees of [{ maxFeePerGas: 1n }, { maxPriorityFeePerGas: 1n }])
      expect(await suggestedFees(nodeWith(fees)).catch(codeOf)).to.equal("Send_NoFees");
    expect(await readGasCosts(nodeWith({})).catch(codeOf)).to.equal("Chain_NoGasPrice");
  });

  it("keep to the cap for a unit of gas, and to that for the whole transaction", () => {
    const rules = { maxFeePerGasWei: 10n, maxFeeWei: 1_000n, bumpAfterMs: 0 };
    expect([50n, 100n, 101n].map((gasLimit) => priceCapOf(rules, gasLimit))).to.deep.equal([10n, 10n, 9n]);
  });

  it("are offered while the base fee is at the cap, and not above it", () => {
    const feesOf = (wei: bigint) => ({ maxFeePerGasWei: wei, priorityFeePerGasWei: wei });
    expect([10n, 11n].map((baseFeeWei) => firstFees(feesOf(20n), baseFeeWei, 10n))).to.deep.equal([
      feesOf(10n),
      undefined,
    ]);
  });
});

describe("a transaction that a node does not find by its hash", () => {
  const sent = (hash: string, nonce = 4, name = "me") => ({ hash, nonce, from: at(name) });
  let askedCount = 0;
  /** Searches blocks from 1 on, each with one transaction. The node finds only the hash `indexed`. */
  const outcomeOf = (blocks: ReturnType<typeof sent>[], hasReceipts = true, countAt?: (block: number) => number) => {
    askedCount = 0;
    const answerOf = (method: string, first: string, second: string) => {
      askedCount++;
      if (method === "eth_blockNumber") return blocks.length;
      if (method === "eth_getTransactionCount") return countAt?.(Number(second)) ?? Promise.reject(new Error("pruned"));
      if (method === "eth_getTransactionReceipt") return first === "indexed" ? {} : null;
      const own = blocks[Number(first) - 1];
      if (method === "eth_getBlockByNumber") return own === undefined ? null : { transactions: [own] };
      return hasReceipts ? [{ transactionHash: "other" }, { transactionHash: own!.hash }] : null;
    };
    const provider = {
      send: (method: string, [first, second]: [string, string]) => Promise.resolve(answerOf(method, first, second)),
      getNetwork: () => Promise.resolve(),
      _wrapTransactionReceipt: ({ transactionHash }: { transactionHash: string }) => ({ hash: transactionHash }),
    } as unknown as JsonRpcProvider;
    const versions = [sent("first"), sent("second")] as unknown as Transaction[];
    return forgottenReceipt(provider, versions, 0).then((receipt) => receipt?.hash ?? "replaced", codeOf);
  };

  it("is found in the blocks in any of its versions, past other senders and earlier nonces", async () => {
    expect(await outcomeOf([sent("first")])).to.equal("first");
    expect(await outcomeOf([sent("a", 4, "stranger"), sent("b", 3), sent("second")])).to.equal("second");
  });

  it("is found in few requests on a node with old states, and is not lost by one that gives wrong ones", async () => {
    const blocks = Array.from({ length: 5_000 }, () => sent("a", 9, "stranger"));
    [blocks[3_000], blocks[4_000]] = [sent("second"), sent("later", 5)];
    expect(await outcomeOf(blocks, true, (block) => (block > 3_000 ? 5 : 4))).to.equal("second");
    expect(askedCount).to.be.below(20);
    expect(await outcomeOf(blocks, true, (block) => (block > 4_000 ? 6 : 0))).to.equal("second");
  });

  it("counts as replaced if another one has its nonce, or if the node would have found it", async () => {
    for (const other of [sent("a"), sent("indexed", 4, "stranger")])
      expect(await outcomeOf([other])).to.equal("replaced");
  });

  it("is not called replaced if the node lacks its block or its receipt", async () => {
    expect([await outcomeOf([]), await outcomeOf([sent("first")], false)]).to.deep.equal(
      Array(2).fill("Chain_NoHistory"),
    );
  });
});

describe("the reason why a payment date waits for a lot's rent", () => {
  const lease = (settledCount: bigint, payee = "facility", endCount = 12n) => ({
    "leases.lease": { status: { settledCount, endCount, payee: at(payee) } },
  });
  const usual = {
    ...lease(1n),
    "leases.periodAt": (_: bigint, period: bigint) => ({ untilAt: NOW + (period - 1n) * 30n * DAY }),
    "leases.receivable": { assets: 0n },
    "compute.awaitedUntilAt": 0n,
    "telemetry.lastEpoch": 7n,
    "telemetry.haltedFromEpoch": 0n,
    "telemetry.challengeSec": 6n * HOUR,
  };
  const check = casesOf(usual, async ({ contracts, turn }) => {
    const date = { facility: at("facility"), dueAt: NOW + HOUR, lotId: 1n, untilAt: NOW + DAY };
    const facts = { leaseIdsOf: () => Promise.resolve([4n]), filedAt: () => Promise.resolve(NOW - 6n * HOUR) };
    const { rent, subject, cause } = await rentWaitOf(contracts, date, turn.nowAt, facts);
    return [subject ?? `period ${rent!.periodIndex}`, cause.kind];
  });
  const NO_LEASE = "lot 1, NotPaid";
  check("is a period that ended at the date's midnight", {}, "period 1, NotSettled");
  check("is none that ends after the cut-off", { "facility.debtTerms": { cutOffDayCount: 1n } }, NO_LEASE);
  check("is none of another payee", lease(1n, "other"), NO_LEASE);
  check("is none after the lease's end", lease(1n, "facility", 1n), NO_LEASE);
  check("is the refusal of its invoice", { "leases.settle": refused("Other") }, "period 1, Refused");
  const unrecorded = { "leases.settle": refused("Telemetry_NotRecorded", { epoch: 7n }) };
  const unreported = { ...unrecorded, "telemetry.lastEpoch": 6n };
  check("is an hour that is not reported", unreported, "period 1, HourNotReported");
  check("is a halt", { ...unreported, "telemetry.haltedFromEpoch": 5n }, "period 1, TelemetryHalted");
  check("is an hour that can be challenged", { ...unrecorded, nowAt: NOW - 1n }, "period 1, HourNotFinal");
  check("is not that hour once it is Final", unrecorded, "period 1, NotSettled");
  const invoiced = { ...lease(3n), "leases.receivable": { assets: 1n, dueAt: NOW } };
  check("is the date's own invoice until it is due", invoiced, "period 1, NotPaid");
  check("is not that invoice afterwards", { ...invoiced, nowAt: NOW + 1n }, NO_LEASE);
  check("is sold hours", { ...lease(2n), "compute.awaitedUntilAt": 1n }, "lot 1, HoursNotSettled");
});
