import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { JsonRpcProvider, Transaction, type BaseWallet } from "ethers";

import { startGeth, type Fork, type GethOptions } from "../../scripts/rehearse/geth.ts";
import type { Closing } from "../../server/base/closing.ts";
import { FastSigningKey } from "../../server/base/secp256k1.ts";
import { TRANSACTION_GAS, TRIAL_GAS } from "../../server/protocol/gasLimit.ts";

// Sends transactions to Geth without the product's own checks, so that only the node's limits apply.

export const FORKS = ["osaka", "amsterdam"] as const;

/** Under Amsterdam, gas above the cap pays only for new state. This is enough for the largest contract. */
const MOST_GAS = { osaka: TRANSACTION_GAS, amsterdam: 2n * TRIAL_GAS };

/** A call, or the creation of a contract. */
export interface Sent {
  readonly to: string | null;
  readonly data: string;
}

export async function startMeasuring(options: Omit<GethOptions, "folder">, closing: Closing) {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-geth-"));
  closing.add(() => rmSync(folder, { recursive: true, force: true }));
  const geth = await startGeth({ ...options, folder }, closing);
  const { url, chainId } = geth;
  const provider = new JsonRpcProvider(url, chainId, { staticNetwork: true, batchMaxCount: 1, cacheTimeout: -1 });
  closing.add(() => provider.destroy());

  /** Signs a call with all the gas that it can have. */
  const signed = (wallet: BaseWallet, { to, data }: Sent, nonce: number) => {
    const gas = { gasLimit: MOST_GAS[options.fork], maxFeePerGas: 2e9, maxPriorityFeePerGas: 1e9 };
    const transaction = Transaction.from({ type: 2, chainId, nonce, to, data, ...gas });
    transaction.signature = new FastSigningKey(wallet.privateKey).sign(transaction.unsignedHash);
    return transaction.serialized;
  };
  /** The gas that each transaction of the newest block paid for; undefined for one that failed. */
  const newestGas = async () => {
    const receipts = (await provider.send("eth_getBlockReceipts", ["latest"])) as { status: string; gasUsed: string }[];
    return receipts.map(({ status, gasUsed }) => (Number(status) === 1 ? Number(gasUsed) : undefined));
  };
  /** Sends a call through the pool, and mines it. */
  const gasOf = async (wallet: BaseWallet, call: Sent) => {
    const raw = signed(wallet, call, await provider.getTransactionCount(wallet.address));
    await provider.send("eth_sendRawTransaction", [raw]);
    await geth.onSent(raw);
    const gas = await newestGas();
    expect(gas).to.have.length(1);
    return gas[0];
  };
  /** Makes one block of transactions that must all succeed. That is much quicker than a block for each. */
  const blockOf = async (raws: readonly string[], at?: number) => {
    await geth.mine(at, raws);
    const gas = await newestGas();
    expect(gas).to.have.length(raws.length).and.not.include(undefined);
    return gas;
  };
  return { geth, provider, signed, gasOf, blockOf };
}

/** Prints a measurement, and compares it with the manual's table. `row` has the first two cells, such as `report | 10`. */
export function expectStated(fork: Fork, row: string, gas: number | undefined): void {
  const measured = `${row} | ${fork}: ${gas ?? "fails"}`;
  process.stdout.write(`      ${measured}\n`);
  const page = readFileSync(join(import.meta.dirname, "../../docs/reference/figures.md"), "utf8");
  const line = page
    .replaceAll(/ +/g, " ")
    .split("\n")
    .find((one) => one.startsWith(`| ${row} |`));
  const stated = line?.split("|")[3 + FORKS.indexOf(fork)]?.trim();
  if (gas === undefined) expect(stated, measured).to.equal("fails");
  else expect(Math.abs(Number(stated?.replace(",", "")) * 1e6 - gas) <= gas / 100, measured).to.equal(true);
}
