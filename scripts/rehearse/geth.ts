import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { Transaction, ZeroAddress, ZeroHash, id, toQuantity } from "ethers";

import type { Closing } from "../../server/base/closing.ts";
import { freePort } from "../../server/base/freePort.ts";
import { openQueue } from "../../server/base/queue.ts";
import { launch, type Running } from "../../world/launch.ts";
import { until } from "../../world/until.ts";
import { askChain } from "../chaos/pace.ts";
import { gethProgram } from "./gethProgram.ts";

// A real go-ethereum with a chain of its own, on loopback and without peers. Its limits are its defaults. No consensus
// client drives it: the caller makes each block, at any time, so the node knows no `safe` or `finalized` block.

/** The forks whose gas prices are tried, with the gas of a block: Geth's default, and what was agreed for Amsterdam. */
export const BLOCK_GAS = { osaka: 60_000_000, amsterdam: 200_000_000 } as const;

export type Fork = keyof typeof BLOCK_GAS;

export interface GethOptions {
  readonly fork: Fork;
  /** It gets the node's data, and `geth.log`. */
  readonly folder: string;
  /** Sepolia's by default. */
  readonly chainId?: number;
  readonly genesisAt?: number;
  /** When a chain that starts under Osaka changes to Amsterdam. */
  readonly amsterdamAt?: number;
  readonly blockGas?: number;
  readonly flags?: readonly string[];
}

/** `startProvider(geth)` gives a URL that mines each transaction at once. */
export interface Geth {
  readonly url: string;
  readonly chainId: number;
  /** Makes a block of these signed transactions or else of the pool, by default twelve seconds after the last. */
  readonly mine: (at?: number, raws?: readonly string[]) => Promise<void>;
  /** Gives ether to accounts, in a new block. */
  readonly fund: (addresses: readonly string[], wei: bigint, at?: number) => Promise<void>;
  /** Waits until a block can take an accepted transaction. The pool gets ready only after the node has answered. */
  readonly untilPooled: (raw: string) => Promise<void>;
  /** Mines an accepted transaction. */
  readonly onSent: (raw: string) => Promise<void>;
  readonly stop: () => Promise<void>;
  /** Starts the stopped node again at the same URL, with further flags. */
  readonly start: (flags?: readonly string[]) => Promise<void>;
}

const SLOT_SEC = 12;
const GWEI = 10n ** 9n;

export async function startGeth(options: GethOptions, closing: Closing): Promise<Geth> {
  const { fork, folder, chainId = 11_155_111, genesisAt = Math.floor(Date.now() / 1_000) } = options;
  const { blockGas = BLOCK_GAS[fork], amsterdamAt = fork === "amsterdam" ? 0 : undefined } = options;
  const program = await gethProgram();
  const data = join(folder, "geth");
  await initChain(program, data, { chainId, genesisAt, blockGas, amsterdamAt });
  // No flag closes the port for peers, which would be open on every address.
  writeFileSync(join(data, "config.toml"), '[Node.P2P]\nListenAddr = ""\n');
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const command = [
    program,
    `--datadir=${data}`,
    `--config=${join(data, "config.toml")}`,
    `--networkid=${chainId}`,
    "--syncmode=full",
    "--nodiscover",
    "--maxpeers=0",
    "--nat=none",
    "--ipcdisable",
    "--authrpc.port=0",
    "--http",
    `--http.port=${port}`,
    "--http.api=eth,net,web3,testing",
    `--miner.gaslimit=${blockGas}`,
    ...(options.flags ?? []),
  ];
  let running: Running | undefined;
  const start: Geth["start"] = async (flags = []) => {
    running = launch([...command, ...flags], { logFile: join(folder, "geth.log") });
    await running.ready(async () => Number(await askChain(url, "eth_chainId", [])) === chainId);
  };
  const stop = async () => {
    await running?.stop();
  };
  closing.add(stop);
  await start();

  const queue = openQueue();
  let lastAt = genesisAt;
  const commit = (at: number | undefined, withdrawals: readonly object[], raws?: readonly string[]) =>
    queue.run(async () => {
      const blockAt = at ?? lastAt + SLOT_SEC;
      const attributes = {
        timestamp: toQuantity(blockAt),
        prevRandao: id(String(blockAt)),
        suggestedFeeRecipient: ZeroAddress,
        withdrawals,
        parentBeaconBlockRoot: ZeroHash,
        slotNumber: blockAt >= (amsterdamAt ?? Infinity) ? toQuantity(blockAt - genesisAt) : undefined,
      };
      await askChain(url, "testing_commitBlockV1", [attributes, raws ?? null, null]);
      lastAt = blockAt;
    });
  const untilPooled = async (raw: string) => {
    const { from, nonce, hash } = Transaction.from(raw);
    const isPooled = async () => Number(await askChain(url, "eth_getTransactionCount", [from, "pending"])) > nonce;
    await until(isPooled, `Geth's pool has ${hash}`, { everyMs: 5 });
  };
  return {
    url,
    chainId,
    start,
    stop,
    untilPooled,
    mine: (at, raws) => commit(at, [], raws),
    fund: (addresses, wei, at) =>
      commit(
        at,
        addresses.map((address) => ({ index: "0x0", validatorIndex: "0x0", address, amount: toQuantity(wei / GWEI) })),
      ),
    async onSent(raw) {
      await untilPooled(raw);
      await commit(undefined, []);
    },
  };
}

interface Genesis {
  readonly chainId: number;
  readonly genesisAt: number;
  readonly blockGas: number;
  readonly amsterdamAt: number | undefined;
}

/** Starts from the genesis of Geth's development mode, which has the system contracts of every fork. */
async function initChain(program: string, data: string, given: Genesis): Promise<void> {
  const template = JSON.parse(await launch([program, "--dev", "dumpgenesis"]).output()) as { config: object };
  const genesis = {
    ...template,
    config: { ...template.config, chainId: given.chainId, amsterdamTime: given.amsterdamAt, bogotaTime: undefined },
    timestamp: toQuantity(given.genesisAt),
    gasLimit: toQuantity(given.blockGas),
  };
  mkdirSync(data, { recursive: true });
  writeFileSync(join(data, "genesis.json"), JSON.stringify(genesis));
  await launch([program, "init", `--datadir=${data}`, join(data, "genesis.json")]).output();
}
