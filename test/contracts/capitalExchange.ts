import { id } from "ethers";
import { orderHash, signOrder, signPaidOrder, type Order } from "../../server/protocol/order.ts";
import { domainOf } from "../../server/protocol/typed.ts";
import { FOREVER } from "./facilityWorld.ts";
import { UNIT, type CapitalStage } from "./capitalStage.ts";
import type { Signer } from "./capitalValues.ts";

// Adds the exchange to the capital stage.

export async function openExchange(stage: CapitalStage) {
  const { ethers, authority, asset, valuation, deals, holders, mallory, signers } = stage;
  const treasury = signers[13]!;
  const exchange = await ethers.deployContract("ShareExchange", [authority, valuation, treasury]);
  for (const account of [...holders, mallory]) {
    await asset.connect(account).approve(exchange, ethers.MaxUint256);
    for (const { tokens } of deals) {
      for (const token of tokens) await token.connect(account).approve(exchange, ethers.MaxUint256);
    }
  }
  const domain = domainOf(await exchange.eip712Domain());
  let salt = 0;
  const orders = new Map<string, Order>();
  /** Signs an order that never expires. A buy order is bound to the principal and income that were paid so far. */
  const order = async (maker: Signer, token: { getAddress(): Promise<string> }, changed: Partial<Order>) => {
    const whole: Order = {
      maker: maker.address,
      taker: ethers.ZeroAddress,
      shareToken: await token.getAddress(),
      asset: await asset.getAddress(),
      isSell: true,
      shares: UNIT,
      assets: UNIT,
      maxAccruedAssets: 0n,
      maxFeeBps: 100n,
      expiresAt: BigInt(FOREVER),
      nonce: 0n,
      salt: id(String(++salt)),
      ...changed,
    };
    orders.set(orderHash(domain, whole), whole);
    if (whole.isSell) return { order: whole, signature: await signOrder(maker, domain, whole) };
    const shares = await ethers.getContractAt("IRepaidShares", whole.shareToken);
    const maxPaidRay = (await shares.principalPerShareRay()) + (await shares.interestPerShareRay());
    return { order: whole, signature: await signPaidOrder(maker, domain, whole, maxPaidRay) };
  };
  return { exchange, treasury, order, orders };
}

export type CapitalExchange = Awaited<ReturnType<typeof openExchange>>;
