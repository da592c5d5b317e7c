// Limits how much of an oracle's time each sender can use. The cost of a stranger is bounded before anything is
// verified: requests per address (the API counts them), readings per address and per node, and signatures that fail
// verification, per address and in total. Once an address has delivered a valid reading of a node, it is trusted with
// that node until a signature in the node's name is false. So a flood of forged readings takes nothing from these
// senders.

export interface BudgetLimits {
  /** Readings that an address may send per minute. */
  readonly readingsPerMinute: number;
  /** Signatures from one address that may fail verification, per minute. */
  readonly failuresPerMinute: number;
  /** Signatures that may fail verification per second, over all addresses. */
  readonly failuresPerSec: number;
  /**
   * Readings that one node may send at once (its spool after days offline), and the time after which it may send one
   * more.
   */
  readonly nodeBurstCount: number;
  readonly nodeRefillMs: number;
}

export const BUDGET_LIMITS: BudgetLimits = {
  readingsPerMinute: 60_000,
  failuresPerMinute: 64,
  failuresPerSec: 500,
  nodeBurstCount: 200,
  nodeRefillMs: 20_000,
};

/** A token bucket: tokens return with time, up to `burst`. */
class Bucket {
  #tokens: number;
  #atMs: number;
  readonly #burst: number;
  readonly #perMs: number;

  constructor(burst: number, perMs: number, nowMs: number) {
    this.#tokens = burst;
    this.#atMs = nowMs;
    this.#burst = burst;
    this.#perMs = perMs;
  }

  left(nowMs: number): number {
    this.#tokens = Math.min(this.#burst, this.#tokens + Math.max(0, nowMs - this.#atMs) * this.#perMs);
    this.#atMs = nowMs;
    return this.#tokens;
  }

  /** Takes tokens. The balance may fall below zero, and recovers with time. */
  take(count: number, nowMs: number): void {
    this.#tokens = this.left(nowMs) - count;
  }

  waitMs(count: number, nowMs: number): number {
    return Math.max(0, (count - this.left(nowMs)) / this.#perMs);
  }
}

interface Address {
  readonly readings: Bucket;
  readonly failures: Bucket;
  /** The nodes whose readings it delivered, by index in the roster, the newest last. */
  readonly trusted: Set<number>;
}

const MAX_ADDRESSES = 20_000;
const MAX_TRUSTED = 16_384;

/** The limits for one batch. */
export interface Lease {
  readonly failureCount: number;
  readonly trustedNodes: Int32Array;
}

/** Counts what senders use. Times are milliseconds of a clock that never goes back. */
export class Budget {
  readonly #addresses = new Map<string, Address>();
  readonly #limits: BudgetLimits;
  readonly #failures: Bucket;
  readonly #nodes = new Map<number, Bucket>();
  readonly #homes = new Map<bigint, string>();
  readonly #homeCounts = new Map<string, number>();

  constructor(limits: BudgetLimits, nowMs: number) {
    this.#limits = limits;
    this.#failures = new Bucket(4 * limits.failuresPerSec, limits.failuresPerSec / 1000, nowMs);
  }

  /** Milliseconds until an address may send readings again; 0 if it may now. */
  waitMs(from: string, nowMs: number): number {
    const { readings, failures, trusted } = this.#addressOf(from, nowMs);
    const isTrusted = trusted.size > 0;
    return Math.ceil(Math.max(readings.waitMs(1, nowMs), isTrusted ? 0 : failures.waitMs(1, nowMs)));
  }

  /**
   * The limits for a batch of this address; `settle` then counts what it used. Batches at the same time can exceed the
   * limits together. The address then has to wait longer.
   */
  lease(from: string, nowMs: number, maxReadingCount = Infinity): Lease {
    const { failures, trusted } = this.#addressOf(from, nowMs);
    // The failures of others never take a batch's first try, which costs less than its request.
    const left = Math.floor(Math.min(failures.left(nowMs), Math.max(1, this.#failures.left(nowMs))));
    // Trust matters only to a batch that can use up its failures, and a large site's list is slow to copy.
    return { failureCount: Math.max(0, left), trustedNodes: Int32Array.from(maxReadingCount < left ? [] : trusted) };
  }

  /** The number of nodes whose last new reading came from this address. */
  trustedCount(from: string): number {
    return Math.min(this.#homeCounts.get(from) ?? 0, MAX_TRUSTED);
  }

  /** Notes where a new reading came from. A known one says nothing: readings are published, so anyone can repeat it. */
  noteNew(from: string, nodeId: bigint): void {
    const former = this.#homes.get(nodeId);
    if (former === from) return;
    this.#homes.set(nodeId, from);
    this.#homeCounts.set(from, (this.#homeCounts.get(from) ?? 0) + 1);
    if (former === undefined) return;
    const left = this.#homeCounts.get(former)! - 1;
    if (left === 0) this.#homeCounts.delete(former);
    else this.#homeCounts.set(former, left);
  }

  settle(
    from: string,
    was: { readonly readingCount: number; readonly failedCount: number; readonly falseNodes: Iterable<number> },
    nowMs: number,
  ): void {
    const { readings, failures, trusted } = this.#addressOf(from, nowMs);
    readings.take(was.readingCount, nowMs);
    failures.take(was.failedCount, nowMs);
    this.#failures.take(was.failedCount, nowMs);
    for (const node of was.falseNodes) trusted.delete(node);
  }

  /**
   * Counts a verified reading of a node; false if the node sends too many, with the `earlierCount` of the same batch.
   * The address is then trusted with this node.
   */
  admit(from: string, node: number, nowMs: number, earlierCount = 0): boolean {
    const { nodeBurstCount, nodeRefillMs } = this.#limits;
    let bucket = this.#nodes.get(node);
    if (bucket === undefined) this.#nodes.set(node, (bucket = new Bucket(nodeBurstCount, 1 / nodeRefillMs, nowMs)));
    const { trusted } = this.#addressOf(from, nowMs);
    trusted.delete(node);
    trusted.add(node);
    if (trusted.size > MAX_TRUSTED) trusted.delete(trusted.values().next().value as number);
    if (bucket.left(nowMs) < 1 + earlierCount) return false;
    bucket.take(1, nowMs);
    return true;
  }

  /** Counts readings against a node that was admitted. A negative count gives them back. */
  charge(node: number, count: number, nowMs: number): void {
    this.#nodes.get(node)?.take(count, nowMs);
  }

  /** Forgets the nodes, because their indexes mean other nodes in a new roster. */
  forgetNodes(): void {
    this.#nodes.clear();
    for (const { trusted } of this.#addresses.values()) trusted.clear();
  }

  #addressOf(from: string, nowMs: number): Address {
    let address = this.#addresses.get(from);
    if (address === undefined) {
      const { readingsPerMinute, failuresPerMinute } = this.#limits;
      address = {
        readings: new Bucket(readingsPerMinute, readingsPerMinute / 60_000, nowMs),
        failures: new Bucket(failuresPerMinute, failuresPerMinute / 60_000, nowMs),
        trusted: new Set(),
      };
    }
    // The address moves to the end, so that the one that was not seen for longest is forgotten first.
    this.#addresses.delete(from);
    this.#addresses.set(from, address);
    if (this.#addresses.size > MAX_ADDRESSES) this.#addresses.delete(this.#addresses.keys().next().value as string);
    return address;
  }
}
