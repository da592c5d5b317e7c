import { expect } from "chai";
import { MaxUint256, ZeroAddress, id } from "ethers";

import { termsOf } from "../../../server/model/offers.ts";
import { signOrder, type Order } from "../../../server/protocol/order.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { TEMPLATE, withWorld, type CommandWorld } from "../facility/commandWorld.ts";

// Bob holds the example's equity, and has agreed to buy some of Alice's tranche A. The file that she hands him is a bid
// for all his equity. Only his flags can tell that from a sale that he means, so they are required.

describe("Findings: invest fill, of another order than was agreed", function () {
  this.timeout(900_000);
  let w: CommandWorld;
  let deal: Awaited<ReturnType<CommandWorld["raise"]>>;
  withWorld(async (world) => {
    w = world;
    deal = await w.raise(TEMPLATE, [1n]);
    await deal.perform();
    await w.months([1n], 0, 11);
    await w.asset.transfer(w.alice, 10n ** 7n * w.unit);
    await w.asset.connect(w.alice).approve(w.addresses.exchange, MaxUint256);
  });

  /** Returns what Bob has lost in shares, and got in money. */
  async function fillBid(centsPerShare: bigint, flags: string) {
    const [equity, had] = [deal.tokens[1]!, await deal.cashOf(w.bob)];
    const shares = await equity.balanceOf(w.bob);
    const order: Order = {
      ...{ maker: w.alice.address, taker: ZeroAddress, isSell: false, shareToken: deal.classTokens[1]!, shares },
      ...{ asset: w.addresses.asset, assets: (shares * centsPerShare) / 100n, maxAccruedAssets: 0n },
      ...{ maxFeeBps: 100n, expiresAt: 2n ** 40n, nonce: 0n, salt: id("salt") },
    };
    const exchange = await w.ethers.getContractAt("ShareExchange", w.addresses.exchange);
    const signature = await signOrder(w.alice, domainOf(await exchange.eip712Domain()), order);
    w.write("order.json", JSON.stringify({ order: termsOf(order), signature }));
    const { text } = await w.run(w.bob, `invest fill --order order.json${flags}`);
    const soldShares = deal.whole(shares - (await equity.balanceOf(w.bob)));
    return { soldShares, said: `he got ${(await deal.cashOf(w.bob)) - had}\n${text}` };
  }

  const MEANT = { side: "sell", class: "1", shares: "10", "limit-price": "1.33" };
  const nameFlags = (changes: Record<string, string | undefined> = {}) =>
    Object.entries<string | undefined>({ ...MEANT, facility: deal.address, ...changes })
      .flatMap(([name, value]) => (value === undefined ? [] : ` --${name} ${value}`))
      .join("");

  it("sells nothing unless he names the side, the tranche, the shares and a limit", async () => {
    for (const name of Object.keys(MEANT)) {
      const { soldShares, said } = await fillBid(133n, nameFlags({ [name]: undefined }));
      expect([soldShares, said.includes(`--${name}`)], said).to.deep.equal([0, true]);
    }
  });

  it("holds: refuses 1.30 a share, which is 12 % below the value after haircuts", async () => {
    expect((await fillBid(130n, nameFlags({ "limit-price": "1.30" }))).said).to.contain("Invest_FarPrice");
  });

  it("sells only the shares that he names, and none if he names another side, tranche, price or token", async () => {
    for (const other of [{ side: "buy" }, { class: "0" }, { "limit-price": "1.34" }, { asset: deal.classTokens[0]! }])
      expect((await fillBid(133n, nameFlags(other))).said).to.contain("ask its maker for the agreed order");
    expect((await fillBid(133n, nameFlags({ facility: w.alice.address }))).soldShares).to.equal(0);
    expect((await fillBid(133n, nameFlags())).soldShares).to.equal(10);
  });
});
