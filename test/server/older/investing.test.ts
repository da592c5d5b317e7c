import { expect } from "chai";
import { AbiCoder, concat, keccak256, MaxUint256, type Wallet } from "ethers";

import { marketNow, type MarketPlace } from "../../../server/actions/lending/marketNow.ts";
import { openClosing } from "../../../server/base/closing.ts";
import { startKeeper } from "../../../server/keeper/keeper.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { USD } from "../../contracts/facilityWorld.ts";
import { openOlderVault, type WithVault } from "../../exit/olderVault.ts";
import { readRelease } from "../../worlds/older.ts";

const CODER = AbiCoder.defaultAbiCoder();

describe("an investor on a deployment of 0.10.0", function () {
  this.timeout(300_000);
  const closing = openClosing();
  let w: WithVault;
  let saver: Wallet;
  before(async () => {
    w = await openOlderVault(closing);
    ({ saver } = w.cast);
  });
  beforeEach(() => w.reset());
  after(() => closing.close());

  /** Opens a market that differs from the facility's own, and lends 100 in it. */
  async function openMarket(changes: Partial<MarketPlace["params"]>): Promise<MarketPlace> {
    const { loanToken, collateralToken, oracle, irm, lltv } = w.place.markets[0]!;
    const params = { loanToken, collateralToken, oracle, irm, lltv: BigInt(lltv), ...changes };
    await send(w.contracts.markets.createMarket(params));
    await w.give(w.holder, 100n * USD, w.deployment.addresses.markets);
    await send(w.as(w.holder).markets.supply(params, 100n * USD, 0n, w.holder, "0x"));
    const types = ["address", "address", "address", "address", "uint256"];
    return { id: keccak256(CODER.encode(types, Object.values(params))), params };
  }

  it("sees its vault shares and requests, which the keeper leaves alone", async () => {
    const vault = w.vaultOf(saver);
    const shares = await vault.balanceOf(saver);
    await send(vault.requestRedeem(shares / 100n, saver, saver));
    await w.wait(3600);
    const { keeper } = w.cast;
    const { timestamp } = (await w.provider.getBlock("latest"))!;
    await startKeeper(w.as(keeper), w.deployment).run(BigInt(timestamp));
    const shown = JSON.parse(await w.run(saver, "invest positions --json")) as { vault: object };
    expect(shown.vault).to.include({
      vaultShares: String(shares - shares / 100n),
      queuedVaultShares: String(shares / 100n),
      shareDecimalCount: 12,
    });
    expect(await w.run(saver, "invest positions")).to.include("rackbond exit redeem");
  });

  it("recovers a lost wallet's vault shares", async () => {
    const vault = w.vaultOf(saver);
    const shares = await vault.balanceOf(saver);
    await send(w.contracts.classToken(w.place.classTokens[0]!).recover(saver, w.holder));
    await w.run(w.holder, `invest recover --lost ${saver.address}`);
    expect(await vault.balanceOf(w.holder)).to.equal(shares);
  });

  it("repays a loan against vault shares, and gets them back", async () => {
    const [vault, { markets }] = [w.vaultOf(saver), w.as(saver)];
    const shares = await vault.balanceOf(saver);
    const { id, params } = await openMarket({ collateralToken: await vault.getAddress() });
    await send(vault.approve(markets, MaxUint256));
    await send(markets.supplyCollateral(params, shares, saver, "0x"));
    await send(markets.borrow(params, 50n * USD, 0n, saver, saver));
    await w.give(saver, USD);
    await w.run(saver, `exit close --yes --market ${id}`);
    expect([await vault.balanceOf(saver), ...(await markets.position(id, saver))]).to.deep.equal([shares, 0n, 0n, 0n]);
  });

  it("adds collateral to its debt, but borrows no more", async () => {
    await w.run(w.borrower, "invest supply-collateral --shares 10");
    expect(await w.run(w.borrower, "invest borrow --amount 1", 1)).to.include("Deployment_NoNewBusiness");
  });

  it("takes spare collateral back without repaying, and is told that strangers can liquidate", async () => {
    const before = await w.cashOf(w.borrower);
    expect(await w.run(w.borrower, "invest withdraw-collateral --shares 100")).to.include("anybody can liquidate");
    expect(await w.cashOf(w.borrower)).to.equal(before);
    expect(await w.run(w.borrower, "invest withdraw-collateral --shares 850", 1)).to.include("Market_Unhealthy");
    expect(await w.run(w.borrower, "invest positions")).to.include("anybody can liquidate");
  });

  it("leaves the market as a borrower and as a lender, with exit", async () => {
    const { lender } = w.cast;
    expect(await w.run(lender, "exit close --yes", 1)).to.include("until borrowers repay");
    await w.give(w.borrower, USD);
    for (const wallet of [w.borrower, lender]) {
      await w.run(wallet, "exit close --yes");
      expect([...(await w.contracts.markets.position(w.marketId, wallet))]).to.deep.equal([0n, 0n, 0n]);
    }
  });

  it("is shown its debt at an adaptive rate", async () => {
    const { contracts, holder } = w;
    const markets = CODER.encode(["address"], [w.deployment.addresses.markets]);
    const data = concat([readRelease("0.10.0").code["AdaptiveRate"]!, markets]);
    const irm = (await send(holder.connect(w.provider).sendTransaction({ data }))).contractAddress!;
    await send(contracts.markets.enableIrm(irm));
    const market = await openMarket({ irm });
    const own = w.as(w.borrower);
    await send(own.classToken(market.params.collateralToken).approve(own.markets, MaxUint256));
    await send(own.markets.supplyCollateral(market.params, 1_000n * USD, w.borrower, "0x"));
    await send(own.markets.borrow(market.params, 100n * USD, 0n, w.borrower, w.borrower));
    await w.wait(30 * 86_400);
    const { totals } = await marketNow(w, market, w.borrower.address);
    await send(contracts.markets.accrueInterest(market.params));
    expect(totals.totalBorrowAssets).to.be.above(101n * USD);
    expect((await contracts.markets.market(market.id)).totalBorrowAssets).to.be.closeTo(totals.totalBorrowAssets, 100n);
  });

  it("is not asked to fill a successor that lacks its money", async () => {
    const { facility } = await w.create("Two");
    const metered = w.cast.lessees[1]!;
    await w.give(metered, 10n * USD, w.deployment.addresses.leases);
    await send(w.as(metered).leases.prepay(2, 10n * USD));
    const said = await w.run(w.cast.sponsor, `exit move --yes --from ${w.place.address} --to ${facility}`, 1);
    expect(said).to.include("Deployment_NoNewBusiness");
  });
});
