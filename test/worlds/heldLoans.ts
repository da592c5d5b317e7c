import { toBeHex, type JsonRpcApiProvider } from "ethers";

import { send, type Contracts } from "../../server/protocol/contracts.ts";
import type { MarketParamsStruct } from "../../types/credit/Markets.ts";

// For tests that need borrowed money, and are not about the wait for it. No time passes, and no report is needed.

/** The slot of `ClassPrice.aliveAt`. */
const ALIVE_SLOT = 1;

/** Makes a price say that its GPUs worked after every loan so far. */
export async function feignLife({ markets, classPrice }: Contracts, oracle: string): Promise<void> {
  const provider = markets.runner!.provider as JsonRpcApiProvider;
  const { timestamp } = (await provider.getBlock("latest"))!;
  await provider.send("hardhat_setStorageAt", [oracle, toBeHex(ALIVE_SLOT, 32), toBeHex(timestamp, 32)]);
  await provider.send("evm_mine", []);
  if ((await classPrice(oracle).aliveAt()) !== BigInt(timestamp)) throw new Error("aliveAt has moved to another slot");
}

/** Pays a borrower its held money. `contracts` need a signer, and the shares a price. */
export async function payHeldLoan(
  contracts: Contracts,
  params: MarketParamsStruct & { readonly oracle: string },
  borrower: string,
): Promise<void> {
  await feignLife(contracts, params.oracle);
  await send(contracts.markets.settleLoan(params, borrower));
}
