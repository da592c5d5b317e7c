import { toQuantity, ZeroAddress } from "ethers";
import type { Ethers } from "../../contracts/capitalValues.ts";

// The game's simulated chain. Its clock stands still until the game moves it, so any number of transactions share one
// second, as those of one block do. It also counts what has changed, so that a view is not read again without need.

export interface Log {
  readonly address: string;
  readonly topics: readonly string[];
  readonly data: string;
}

export interface Receipt {
  readonly status: string;
  readonly contractAddress: string | null;
  readonly logs: readonly Log[];
}

/** The key that every transaction and every move of the clock changes. */
export const ANYTHING = "anything";
/** The key that every move of the clock changes. */
export const TIME = "time";

/** The key that a contract's events change: all of them, or those with an account or an id among their topics. */
export function keyOf(address: string, subject?: string | bigint): string {
  const place = address.toLowerCase();
  return subject === undefined ? place : `${place}0x${BigInt(subject).toString(16).padStart(64, "0")}`;
}

/** The most that one transaction may use on a public chain (EIP-7825). */
const GAS = toQuantity(16_777_216);
/** Deployments of instrumented code, and the sheet's reads, need more. */
const MUCH_GAS = toQuantity(1_000_000_000);

/**
 * Code that calls the address in the first 20 bytes of its input with the rest. It returns what that call answers or
 * reverts with, and never reverts itself.
 */
const RELAY = "0x601436038060145f375f5f825f5f5f3560601c5af13d5f5f3e3d5ff3";

export class Chain {
  /** The events since the chain was last restored. */
  readonly logs: Log[] = [];
  private readonly provider: Ethers["provider"];
  private nowAt: number;
  private sentCount = 0;
  private version = 0;
  private restoredVersion = 0;
  private readonly versions = new Map<string, number>();
  private readonly answers = new Map<string, { readonly data: string; readonly version: number }>();

  /** @param provider must return the data of a revert in place of an error, whose stack trace would cost far more */
  constructor(provider: Ethers["provider"], nowAt: number) {
    [this.provider, this.nowAt] = [provider, nowAt];
  }

  now(): number {
    return this.nowAt;
  }

  /** The number of successful transactions since the chain was last restored. */
  sent(): number {
    return this.sentCount;
  }

  /** A number that grows whenever what the key stands for changes. */
  versionOf(key: string): number {
    return Math.max(this.restoredVersion, this.versions.get(key) ?? 0);
  }

  async pass(seconds: number): Promise<void> {
    this.nowAt += seconds;
    await this.request("evm_mine", [this.nowAt]);
    this.change([TIME]);
  }

  /** Returns a function that takes the chain back to this moment, as often as it is called. */
  async mark(): Promise<() => Promise<void>> {
    const nowAt = this.nowAt;
    let snapshotId = await this.request<string>("evm_snapshot", []);
    return async () => {
      await this.request("evm_revert", [snapshotId]);
      snapshotId = await this.request<string>("evm_snapshot", []);
      [this.nowAt, this.sentCount, this.restoredVersion] = [nowAt, 0, ++this.version];
      this.answers.clear();
      this.logs.length = 0;
    };
  }

  /** Runs `look`, which must send nothing, on the chain as it would be at a later time. */
  async foresee<T>(timeAt: number, look: () => Promise<T>): Promise<T> {
    const snapshotId = await this.request<string>("evm_snapshot", []);
    await this.request("evm_mine", [timeAt]);
    this.change([TIME]);
    try {
      return await look();
    } finally {
      await this.request("evm_revert", [snapshotId]);
      this.change([TIME]);
    }
  }

  /**
   * Returns what a call answers or reverts with. The answer is kept until `key` changes.
   * @param isRelayed whether `from` makes the call as a contract. The chain runs a call that reverts a second time for
   *   its stack trace, which costs many times more, and it does not see the revert behind a relay.
   */
  async call(from: string, to: string, data: string, key = ANYTHING, isRelayed = false): Promise<string> {
    const [question, version] = [from + to + data, this.versionOf(key)];
    const kept = this.answers.get(question);
    if (kept?.version === version) return kept.data;
    const params = isRelayed
      ? [{ from: ZeroAddress, to: from, data: to + data.slice(2), gas: GAS }, "latest", { [from]: { code: RELAY } }]
      : [{ from, to, data, gas: GAS }, "latest"];
    const answer = await this.request<string>("eth_call", params);
    this.answers.set(question, { data: answer, version });
    return answer;
  }

  /** Like `call`, for many views at once. */
  read(to: string, data: string): Promise<string> {
    return this.request("eth_call", [{ to, data, gas: MUCH_GAS }, "latest"]);
  }

  /** Sends a transaction, or deploys code if `to` is undefined. The receipt's status says whether it was refused. */
  async send(from: string, to: string | undefined, data: string, gasLimit?: bigint): Promise<Receipt> {
    await this.request("evm_setNextBlockTimestamp", [this.nowAt]);
    const gas = to === undefined ? MUCH_GAS : toQuantity(gasLimit ?? GAS);
    const hash = await this.request<string>("eth_sendTransaction", [{ from, to, data, gas }]);
    const receipt = await this.request<Receipt>("eth_getTransactionReceipt", [hash]);
    if (receipt.status !== "0x1") return receipt;
    ++this.sentCount;
    this.logs.push(...receipt.logs);
    this.change(receipt.logs.flatMap(({ address, topics }) => [address, ...topics.map((topic) => address + topic)]));
    return receipt;
  }

  request<T = unknown>(method: string, params: unknown[]): Promise<T> {
    return this.provider.send(method, params) as Promise<T>;
  }

  private change(keys: readonly string[]): void {
    ++this.version;
    for (const key of [ANYTHING, ...keys]) this.versions.set(key, this.version);
  }
}
