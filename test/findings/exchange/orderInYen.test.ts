import { expect } from "chai";
import { MaxUint256, ZeroAddress, id } from "ethers";

import { termsOf } from "../../../server/model/offers.ts";
import { signOrder, type Order } from "../../../server/protocol/order.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { TEMPLATE, withWorld, type CommandWorld } from "../facility/commandWorld.ts";

// Beside each honest trade stands its abuse.

describe("Order files in another currency", function () {
  this.timeout(900_000);
  let w: CommandWorld;
  let deal: Awaited<ReturnType<CommandWorld["raise"]>>;
  withWorld(async (world) => {
    w = world;
    deal = await w.raise(TEMPLATE, [1n]);
    await deal.perform();
    await w.months([1n], 0, 1);
    await deal.tokens[0]!.connect(w.alice).approve(w.addresses.exchange, MaxUint256);
  });

  /** Alice sells, and Bob runs the guide's command. Returns its exit code. */
  async function fill(terms: Pick<Order, "shareToken" | "shares" | "asset" | "assets">, more: string) {
    const rest = { maxAccruedAssets: 0n, maxFeeBps: 100n, expiresAt: 2n ** 40n, nonce: 0n, salt: id("salt") };
    const order = { maker: w.alice.address, taker: ZeroAddress, isSell: true, ...terms, ...rest };
    const exchange = await w.ethers.getContractAt("ShareExchange", w.addresses.exchange);
    const signature = await signOrder(w.alice, domainOf(await exchange.eip712Domain()), order);
    w.write("order.json", JSON.stringify({ order: termsOf(order), signature }));
    return (
      await w.run(
        w.bob,
        `invest fill --order order.json --side buy --facility ${deal.address} --class 0 --shares 1000 --limit-price 200000${more}`,
      )
    ).code;
  }
  const inYen = (yen: bigint, more = ` --asset ${w.yen.target as string}`) =>
    fill(
      {
        shareToken: deal.classTokens[0]!,
        shares: 1_000n * w.unit,
        asset: w.yen.target as string,
        assets: yen * 10n ** 18n,
      },
      more,
    );

  it("honest: 1,000 shares sell for 147,000 yen", async () => expect(await inYen(147_000n)).to.equal(0));
  it("abuse: a limit in dollars is not read in yen", async () => expect(await inYen(147_000n, "")).to.equal(1));
  it("abuse: they do not sell for 147,000,000 yen", async () => expect(await inYen(147_000_000n)).to.equal(1));
});
