import { expect } from "chai";
import { id } from "ethers";
import { signOrder } from "../../../server/protocol/order.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { EVIDENCE_BPS, LIMITS, RECEIVABLES_BPS } from "../../contracts/capitalValues.ts";
import { A, enforcementWorld, LOT_1, LOT_2 } from "../../contracts/enforcementWorld.ts";
import { at, DAY, FOREVER } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";

// Nobody may profit by entering the vault before income arrives and leaving after it (docs/rules/capital.md §3).
// Interest by 30/360 once accrued in whole days, so a large deposit a second before midnight took that day's interest
// from the other holders.

describe("Findings: interest that accrues at midnight", () => {
  it("entering the vault a second before midnight and leaving an hour after earns an hour's interest", async () => {
    const w = await enforcementWorld();
    const { ethers, networkHelpers, asset, gate, registry, meters, leases, facility, tokens, unit } = w;
    const { alice, bob, carol } = w;
    await w.perform();
    const authority = await w.manager.getAddress();
    const index = await ethers.deployContract("MockIndex");
    const valuation = await ethers.deployContract("Valuation", [authority, registry, meters, leases, index, LIMITS]);
    await valuation.setHaircuts(EVIDENCE_BPS as never, RECEIVABLES_BPS as never);
    await valuation.setCurve(id(MODEL), await networkHelpers.time.latest(), 400 * DAY, 0, [10_000]);
    const exchange = await ethers.deployContract("ShareExchange", [authority, valuation, w.servicer]);
    const Holdings = await (await ethers.deployContract("Holdings")).getAddress();
    const settings = { name: "Income", symbol: "INC", asset, gate, valuation, exchange };
    const vault = await ethers.deployContract(
      "IncomeVault",
      [authority, { ...settings, maxDiscountBps: 100, maxDailyLossBps: 200 }],
      { libraries: { Holdings } },
    );
    await gate.listHolder(vault, true);
    await vault.list(facility, A, 1_000_000n * unit);
    for (const who of [bob, carol]) await asset.connect(who).approve(vault, ethers.MaxUint256);
    const appraise = async (lotIds: bigint[]) => {
      const now = await networkHelpers.time.latest();
      await meters.setReportedUntil(now - (now % 3600));
      await valuation.appraise(facility, lotIds);
    };

    // The first date is paid; Carol's money is in the senior class by way of the vault.
    await w.deposit(100_000n * unit);
    await w.distributeAt(0);
    const midnightAt = at("2027-02-15");
    await networkHelpers.time.increaseTo(midnightAt - 60);
    await appraise([LOT_1, LOT_2]);
    const shares = 300_000n * unit;
    const { entryAssets } = await valuation.classValue(facility, A);
    const price = (shares * entryAssets) / (600_000n * unit);
    await vault.connect(carol).deposit(price + 10_000n * unit, carol);
    await tokens[A]!.connect(alice).approve(exchange, ethers.MaxUint256);
    const order = {
      maker: alice.address,
      taker: ethers.ZeroAddress,
      shareToken: await tokens[A]!.getAddress(),
      asset: await asset.getAddress(),
      isSell: true,
      shares,
      assets: price - unit,
      maxAccruedAssets: 0n,
      maxFeeBps: 100n,
      expiresAt: BigInt(FOREVER),
      nonce: 0n,
      salt: ethers.ZeroHash,
    };
    const domain = domainOf(await exchange.eip712Domain());
    await vault.buy(order, await signOrder(alice, domain, order), shares, price);

    const paid = 30_000_000n * unit;
    await networkHelpers.time.setNextBlockTimestamp(midnightAt - 1);
    await vault.connect(bob).deposit(paid, bob);
    await vault.connect(bob).requestRedeem(await vault.balanceOf(bob), bob, bob);
    await networkHelpers.time.increase(3600);
    await appraise([LOT_1, LOT_2]);
    await vault.fulfil();
    const got = await vault.maxWithdraw(bob);
    // 12 % a year on less than 300,000: 4 an hour, 92 a day.
    expect(got, `paid ${paid}`).to.be.at.most(paid + 8n * unit);
  });
});
