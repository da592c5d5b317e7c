import { keccak256, type Provider } from "ethers";

import { isLocalChain } from "./localChain.ts";

/** The hash of the code of the token that `deploy --asset test` makes. Any token can take its name and symbol. */
export const TEST_MONEY_CODE_HASH = "0x2a30d9862aa7b5299ac7246e155e129619305be98759d160a83fdb16e06f9627";

/** Whether a token is the test stablecoin, which anyone can mint. */
export async function isTestMoney(provider: Pick<Provider, "getCode">, token: string): Promise<boolean> {
  return keccak256(await provider.getCode(token)) === TEST_MONEY_CODE_HASH;
}

/** Whether a deployment is on a public chain, and settles in another token than the test stablecoin. */
export async function hasRealMoney(chain: {
  readonly provider: Pick<Provider, "getCode">;
  readonly deployment: { readonly chainId: number; readonly addresses: { readonly asset: string } };
}): Promise<boolean> {
  const { chainId, addresses } = chain.deployment;
  return !isLocalChain(chainId) && !(await isTestMoney(chain.provider, addresses.asset));
}
