import { formatEther, type JsonRpcProvider } from "ethers";

import { plainLines } from "../printer.ts";

// What `--fund` pays: gas money for the keys that a deployment needs.

/** An account that is to get gas money, and what it is. */
export interface Payee {
  readonly account: string;
  readonly what: string;
}

const STEP = "fund";

/** The name of the step that pays an account. */
export function fundingStep(account: string): string {
  return `${STEP} ${account}`;
}

export function isFundingStep(name: string): boolean {
  return name.startsWith(`${STEP} `);
}

/** The payees that are plain keys, each once. A contract may refuse coins or keep them for good, so it gets none. */
export async function plainKeysAmong(provider: JsonRpcProvider, payees: readonly Payee[]): Promise<Payee[]> {
  const keys = new Map<string, Payee>();
  for (const payee of payees) {
    const { account, what } = payee;
    if ((await provider.getCode(account)) === "0x") keys.set(account, keys.get(account) ?? payee);
    else process.stderr.write(plainLines([`Note: ${what} ${account} has code, so --fund sends it nothing.`]));
  }
  return [...keys.values()];
}

/** Shows who is paid, before anything is sent. */
export function showFunding(payees: readonly Payee[], eachWei: bigint): void {
  const totalWei = eachWei * BigInt(payees.length);
  const lead =
    payees.length === 0
      ? "--fund finds no key that is still to be paid."
      : `--fund sends ${formatEther(eachWei)} of the chain's coins to each of these keys, ${formatEther(totalWei)} in all:`;
  process.stderr.write(plainLines([lead, ...payees.map(({ account, what }) => `  ${account}  ${what}`)]));
}
