import type { HardhatEthersSigner } from "@nomicfoundation/hardhat-ethers/types";
import type { BaseContract, BytesLike, TransactionResponse, Log, TransactionReceipt } from "ethers";
import { hexlify, toQuantity } from "ethers";

import { send } from "../server/protocol/contracts.ts";
import { hardhatNetwork } from "../world/hardhat.ts";

/** Hardhat's network in this process, with a clock that only the simulation moves. */
export interface Chain {
  /** All accounts; the network signs for them. */
  signers: HardhatEthersSigner[];
  chainId: bigint;
  nowAt(): number;
  /** The next transaction is mined at this time, unless it has passed. */
  moveTo(timeAt: number): void;
  /** Runs a task at its time, before the first transaction that is later. Tasks of one time keep their order. */
  at(timeAt: number, task: () => Promise<unknown>): void;
  /** Mines an empty block at this time, so that views answer for it. */
  mineAt(timeAt: number): Promise<void>;
  /** Sets the clock to this time, after transactions that were sent without it. */
  catchUp(timeAt: number): void;
  /** Sends one transaction, a second after the last one. If it reverts, this throws the contract's own error. */
  send(call: () => Promise<TransactionResponse>): Promise<TransactionReceipt>;
  /** Deploys a contract, a second after the last transaction. */
  place<T extends BaseContract>(deploy: () => Promise<T>): Promise<T>;
  /** Sends a transaction whose calldata is already encoded. */
  sendRaw(from: string, to: string, calldata: BytesLike): Promise<void>;
  /** A contract's events from a block on, including that block. */
  logsSince(address: string, fromBlock: number): Promise<Log[]>;
  ethCall: (params: unknown[]) => Promise<unknown>;
  blockNumber(): Promise<number>;
  sentCount(): number;
  close(): Promise<void>;
}

/** The gas limit of a block: more than a month of hourly reports fits in. */
const BLOCK_GAS = 1_000_000_000;
const ACCOUNTS = 40;

export async function openChain(startAt: number): Promise<Chain> {
  const network = await hardhatNetwork({
    gas: 16_777_216,
    gasPrice: 2_000_000_000,
    initialDate: new Date(startAt * 1000).toISOString(),
    blockGasLimit: BLOCK_GAS,
    accounts: { count: ACCOUNTS, accountsBalance: 10n ** 26n },
  });
  const connection = await network.create();
  const { ethers, provider } = connection;
  const signers = await ethers.getSigners();
  const { chainId } = await ethers.provider.getNetwork();
  let nowAt = startAt;
  let sent = 0;
  let minedAt = startAt;
  const agenda: { timeAt: number; task: () => Promise<unknown> }[] = [];
  let isInTask = false;
  const runTasks = async () => {
    isInTask = true;
    while (agenda.length > 0 && agenda[0]!.timeAt <= nowAt) {
      const [{ timeAt, task }, wantedAt] = [agenda.shift()!, nowAt];
      nowAt = Math.max(minedAt, timeAt - 1);
      await task();
      nowAt = Math.max(nowAt, wantedAt);
    }
    isInTask = false;
  };
  const tick = async () => {
    if (!isInTask) await runTasks();
    minedAt = ++nowAt;
    sent += 1;
    await provider.request({ method: "evm_setNextBlockTimestamp", params: [nowAt] });
  };
  return {
    signers,
    chainId,
    nowAt: () => nowAt,
    moveTo(timeAt) {
      nowAt = Math.max(nowAt, timeAt - 1);
    },
    at(timeAt, task) {
      agenda.splice(agenda.findLastIndex((one) => one.timeAt <= timeAt) + 1, 0, { timeAt, task });
    },
    async mineAt(timeAt) {
      nowAt = Math.max(nowAt, timeAt - 1);
      if (!isInTask) await runTasks();
      minedAt = ++nowAt;
      await provider.request({ method: "evm_mine", params: [nowAt] });
    },
    catchUp(timeAt) {
      minedAt = nowAt = timeAt;
    },
    async send(call) {
      await tick();
      return await send(call());
    },
    async place(deploy) {
      await tick();
      return await deploy();
    },
    async sendRaw(from, to, calldata) {
      await tick();
      const transaction = { from, to, data: hexlify(calldata), gas: toQuantity(BLOCK_GAS) };
      const hash: unknown = await provider.request({ method: "eth_sendTransaction", params: [transaction] });
      const receipt = (await provider.request({ method: "eth_getTransactionReceipt", params: [hash] })) as {
        status: string;
      };
      if (receipt.status !== "0x1") throw new Error(`the chain refused reports at ${nowAt}`);
    },
    logsSince: (address, fromBlock) => ethers.provider.getLogs({ address, fromBlock }),
    ethCall: (params) => provider.request({ method: "eth_call", params }),
    blockNumber: () => ethers.provider.getBlockNumber(),
    sentCount: () => sent,
    close: () => connection.close(),
  };
}
