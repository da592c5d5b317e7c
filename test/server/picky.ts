import type { Signer } from "ethers";
import { deployed } from "../../server/protocol/contracts.ts";
import { MockPicky__factory } from "../../types/factories/mocks/MockPicky__factory.ts";

interface Node {
  getCode(address: string): Promise<string>;
  send(method: string, params: unknown[]): Promise<unknown>;
}

/**
 * Gives a stablecoin of a local chain the habit of USDT: it refuses a new allowance while some of the old one is left.
 * Balances and allowances stay.
 */
export async function makePicky(node: Node, deployer: Signer, token: string): Promise<void> {
  const picky = await deployed(new MockPicky__factory(deployer).deploy(6));
  await node.send("hardhat_setCode", [token, await node.getCode(await picky.getAddress())]);
}
