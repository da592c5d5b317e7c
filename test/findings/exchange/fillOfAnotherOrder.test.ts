import { expect } from "chai";
import { MaxUint256, ZeroAddress, id } from "ethers";

import { termsOf } from "../../../server/model/offers.ts";
import { signOrder, type Order } from "../../../server/protocol/order.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { TEMPLATE, withWorld, type CommandWorld } from "../facility/commandWorld.ts";

// Bob holds the example's equity, and has agreed to buy some of Alice's tranche A. The file that she hands him is a bid
// for all his equity. Only his flags can tell that from a sale that he means, so without them just the price is judged.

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
  async function fillBid(centsPerShare: bigint, flags = "") {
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

  it("holds: refuses 1.30 a share, which is 12 % below the value after haircuts", async () => {
    expect((await fillBid(130n)).said).to.contain("Invest_FarPrice");
  });

  it("sells no equity at 1.33 a share if he names another side, tranche or price", async () => {
    for (const flags of [" --side buy", ` --class 0 --facility ${deal.address}`, " --limit-price 1.34"])
      expect((await fillBid(133n, flags)).said, flags).to.contain("which is not what you have named");
    const meant = ` --side sell --class 1 --facility ${deal.address} --limit-price 1.33 --shares 10`;
    expect((await fillBid(133n, meant)).soldShares).to.equal(10);
  });

  it("sells none if he names only a facility, and the order's tranche is of another", async () => {
    const { soldShares, said } = await fillBid(133n, ` --shares 10 --facility ${w.alice.address}`);
    expect(soldShares, said).to.equal(0);
    expect(said).to.contain("which is not what you have named");
    expect((await fillBid(133n, ` --shares 10 --facility ${deal.address}`)).soldShares).to.equal(10);
  });

  it("holds: sells at 1.33 without a flag, as a seller's released script does", async () => {
    expect((await fillBid(133n, " --shares 10")).soldShares).to.equal(10);
  });

  it("sells none at 0.90 while a new input has voided the appraisal", async () => {
    await w.valuation.rate(w.lessee, { asOfAt: await w.time.latest(), maxAgeSec: 400 * DAY, lesseeBucket: 4 });
    const { soldShares, said } = await fillBid(90n);
    expect(soldShares, said).to.equal(0);
    expect(said).to.contain("Invest_FarPrice");
    for (const [cents, flags] of [
      [133n, ""],
      [90n, " --limit-price 0.90"],
      [90n, " --accept-price"],
    ] as const)
      expect((await fillBid(cents, ` --shares 10${flags}`)).soldShares, flags).to.equal(10);
  });
});
