import type { JsonRpcApiProvider, Provider, Signer } from "ethers";

import { MockLikeCircle__factory } from "../../types/factories/mocks/MockIssuerTokens.sol/MockLikeCircle__factory.ts";
import { MockLikeTether__factory } from "../../types/factories/mocks/MockIssuerTokens.sol/MockLikeTether__factory.ts";

export const ISSUERS = ["Tether", "Circle"] as const;
export type Issuer = (typeof ISSUERS)[number];

/** Makes a world's test token behave like an issuer's, with all its balances. Only Tether's has the fee and destroys. */
export async function issuedBy(issuer: Issuer, token: string, signer: Signer) {
  const node = signer.provider as Provider & Pick<JsonRpcApiProvider, "send">;
  const { bytecode } = issuer === "Tether" ? MockLikeTether__factory : MockLikeCircle__factory;
  await node.send("hardhat_setCode", [token, await node.send("eth_call", [{ data: bytecode }, "latest"])]);
  return MockLikeTether__factory.connect(token, signer);
}
