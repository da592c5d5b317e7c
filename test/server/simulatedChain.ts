import { type Transaction, getBytes, keccak256, toUtf8Bytes } from "ethers";

import { INTERFACES, type CurrentContract } from "../../server/protocol/contracts.ts";

// A chain in memory, as a node shows it by JSON-RPC: blocks with events and transactions. Tests mine its blocks.

const quantity = (value: number | bigint) => `0x${value.toString(16)}`;

export interface SimulatedLog {
  readonly address: string;
  readonly topics: readonly string[];
  readonly data: string;
}

export interface SimulatedBlock {
  readonly number: number;
  readonly hash: string;
  readonly header: Record<string, unknown>;
  readonly logs: readonly (SimulatedLog & Record<string, unknown>)[];
  readonly transactions: readonly Transaction[];
}

export interface SimulatedChain {
  readonly chainId: number;
  readonly blocks: SimulatedBlock[];
  /** Signed transactions that are not in a block yet. */
  readonly pool: Transaction[];
  /** Adds a block with these logs and all transactions of the pool. */
  mine(logs?: readonly SimulatedLog[]): SimulatedBlock;
  /** Adds blocks without logs. */
  mineEmpty(count: number): void;
  /** Removes the newest blocks; those that are mined then have other hashes. */
  drop(count: number): void;
}

/** An event of one of our contracts, as a log. */
export function eventLog(address: string, contract: CurrentContract, name: string, args: unknown[]): SimulatedLog {
  const event = INTERFACES[contract] as unknown as {
    encodeEventLog(name: string, args: unknown[]): Omit<SimulatedLog, "address">;
  };
  return { address, ...event.encodeEventLog(name, args) };
}

function bloomOf(logs: readonly SimulatedLog[]): string {
  const bits = new Set<number>();
  for (const item of logs.flatMap(({ address, topics }) => [address, ...topics])) {
    const words = new DataView(getBytes(keccak256(item)).buffer);
    for (const at of [0, 2, 4]) bits.add(words.getUint16(at) % 2_048);
  }
  const bloom = [...bits].reduce((sum, bit) => sum | (1n << BigInt(bit)), 0n);
  return `0x${bloom.toString(16).padStart(512, "0")}`;
}

/** `isCrowded`: the blocks have so many logs of others that their filter excludes nothing, as on Ethereum. */
export function simulatedChain({
  chainId = 4_711,
  blockSec = 12,
  startAt = 1_700_000_000,
  isCrowded = false,
} = {}): SimulatedChain {
  const blocks: SimulatedBlock[] = [];
  const pool: Transaction[] = [];
  let branch = 0;
  const chain: SimulatedChain = {
    chainId,
    blocks,
    pool,
    mine(logs = []) {
      const number = blocks.length;
      const hash = keccak256(toUtf8Bytes(`block ${number} of branch ${branch}`));
      const transactions = pool.splice(0);
      const header = {
        number: quantity(number),
        hash,
        parentHash: blocks.at(-1)?.hash ?? `0x${"0".repeat(64)}`,
        timestamp: quantity(startAt + Math.floor(number * blockSec)),
        logsBloom: isCrowded ? `0x${"ff".repeat(256)}` : bloomOf(logs),
        transactions: transactions.map((transaction) => transaction.hash),
        baseFeePerGas: quantity(10 ** 9),
        gasLimit: quantity(60_000_000),
        gasUsed: "0x0",
        miner: `0x${"00".repeat(20)}`,
        difficulty: "0x0",
        extraData: "0x",
      };
      const placed = logs.map((log, place) => ({
        ...log,
        blockNumber: header.number,
        blockHash: hash,
        logIndex: quantity(place),
        transactionIndex: "0x0",
        transactionHash: keccak256(toUtf8Bytes(`transaction ${place} of ${hash}`)),
        removed: false,
      }));
      const block = { number, hash, header, logs: placed, transactions };
      blocks.push(block);
      return block;
    },
    mineEmpty(count) {
      for (let i = 0; i < count; i++) chain.mine();
    },
    drop(count) {
      blocks.length -= count;
      branch += 1;
    },
  };
  chain.mine();
  return chain;
}
