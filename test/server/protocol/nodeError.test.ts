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
    nonceUsed: [
      "nonce too low: next nonce 5, tx nonce 4",
      "OldNonce, Current nonce: 5",
      'HTTP error 500 with body: {"error":{"message":"nonce too low"}}',
    ],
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
      "413 Request Entity Too Large",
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
      "failed to publish transaction to any of the forwarding targets",
      "publishing transactions not supported by this endpoint",
      "sequencer transaction forwarding not configured",
      'Post "https://sequencer.example": EOF',
      'Post "https://sequencer.example": dial tcp: lookup sequencer.example: no such host',
      "500 Internal Server Error: <html>",
      "520 : error code: 520",
      "403 Forbidden",
      "error sending request for url (https://sequencer.example/)",
      "HTTP error 521 with empty body",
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

  it("is no rate limit and no failure of the node if a request or its answer is too large", () => {
    const errors = [
      [-32_005, "MaxBatchResponseBodySize of 32768KB exceeded"], // Nethermind
      [-32_005, "Batch size limit exceeded"],
      [-32_005, "Number of requests exceeds max batch size"], // Besu
      [-32_005, "Filter address count exceeds limit"],
      [-32_003, "response too large"], // Geth
      [-32_600, "batch too large"],
      [-32_000, "batch limit 2 exceeded (can increase by --rpc.batch.limit). Requested batch of size: 3"], // Erigon
      [-32_007, "Request is too big"], // Reth
      [-32_008, "Response is too big"],
      [-32_011, "The batch response was too large"],
    ] as const;
    for (const [code, message] of errors)
      for (const method of ["eth_call", "eth_getBlockByNumber", "eth_getLogs"])
        expect(kindOf({ code, message }, method), message).to.equal("rejected");
  });

  it("is a revert if it carries a contract's error, whatever its words", () => {
    const error = { code: -32_603, message: "Internal error", data: { data: "0x12345678" } };
    expect(kindOf(error, "eth_call")).to.equal("reverted");
  });
});
