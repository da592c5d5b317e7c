import { expect } from "chai";

import { kindOf, type NodeErrorKind } from "../../../server/protocol/nodeError.ts";

const CASES: Record<string, Partial<Record<NodeErrorKind, string[]>>> = {
  eth_sendRawTransaction: {
    known: [
      "already known",
      "AlreadyKnown",
      "Known transaction",
      "transaction already imported",
      "tx already in mempool",
    ],
    nonceUsed: ["nonce too low: next nonce 5, tx nonce 4", "OldNonce, Current nonce: 5"],
    underpriced: [
      "replacement transaction underpriced",
      "max fee per gas less than block base fee",
      "FeeTooLow",
      "FeeTooLowToCompete",
      "Gas price below configured minimum gas price",
      "transaction gas price below minimum",
      "gas price too low",
    ],
    rejected: [
      "unknown transaction type",
      "nonce too high",
      "NonceGap, Future nonce. Expected nonce: 5",
      "Upfront cost exceeds account balance",
      "Transaction fee cap exceeded",
      "intrinsic gas too low",
      "Internal error: sender is banned",
    ],
    failed: [
      "internal error",
      "request timed out",
      "txpool is full",
      "Initial sync is still in progress",
      "queue full",
      "sequencer pending tx pool full, please try again",
      "in-flight transaction limit reached for delegated accounts",
      "gapped-nonce tx from delegated accounts",
      "authority already reserved",
    ],
  },
  eth_call: {
    reverted: ["execution reverted: internal error", "execution reverted: header not found"],
    halted: ["out of gas", "invalid opcode: INVALID", "EVM error StackUnderflow", "invalid jump destination"],
    late: ["header not found"],
    pruned: [
      "missing trie node 12ab",
      "World state unavailable",
      "state at block #5 is pruned",
      "old data not available due to pruning",
    ],
    limited: [
      "too many requests",
      "Too many requests, reason: call rate limit exhausted, retry in 10s",
      "Your app has exceeded its compute units per second capacity",
      "Monthly capacity limit exceeded",
    ],
    rejected: ["response too large"],
    failed: ["words that nobody knows"],
  },
  eth_getLogs: {
    rejected: ["request timed out", "words that nobody knows"],
    failed: ["internal error"],
    pruned: ["pruned history unavailable"],
  },
  eth_getBlockByNumber: { pruned: ["pruned history unavailable"] },
  eth_getTransactionReceipt: { failed: ["transaction indexing is in progress"] },
};

describe("the meaning of a node's error", () => {
  for (const [method, kinds] of Object.entries(CASES))
    it(`follows from its words, under either common code: ${method}`, () => {
      for (const [kind, messages] of Object.entries(kinds))
        for (const message of messages)
          for (const code of [-32_000, -32_603]) expect(kindOf({ code, message }, method), message).to.equal(kind);
    });

  it("is a revert if it carries a contract's error, whatever its words", () => {
    const error = { code: -32_603, message: "Internal error", data: { data: "0x12345678" } };
    expect(kindOf(error, "eth_call")).to.equal("reverted");
  });
});
