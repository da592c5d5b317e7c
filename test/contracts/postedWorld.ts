import { createToken, USD } from "./facilityWorld.ts";

const WAD = 10n ** 18n;
export const PAR = 10n ** 36n;

/** A market on shares of a real class: Alice has posted 1,000 that earned 50, Bob has lent 10,000, Carol has nothing. */
export async function createPosted() {
  const w = await createToken();
  const { ethers, alice, bob, carol, mallory, asset, gate, token, issuer } = w;
  const markets = await ethers.deployContract("Markets", [await w.manager.getAddress()]);
  const irm = await ethers.deployContract("KinkedRate", [0n, WAD / 100n, WAD / 10n, (WAD * 9n) / 10n]);
  const oracle = await ethers.deployContract("MockPrice");
  const lltv = WAD / 2n;
  await oracle.set(PAR, true);
  await markets.enableIrm(irm);
  await markets.enableLltv(lltv);
  await gate.listHolder(markets, true);
  const params = { loanToken: asset, collateralToken: token, oracle, irm, lltv };
  await markets.createMarket(params);
  const [created] = await markets.queryFilter(markets.filters.CreateMarket());
  for (const account of [alice, bob, carol, mallory]) {
    await asset.connect(account).approve(markets, ethers.MaxUint256);
    await token.connect(account).approve(markets, ethers.MaxUint256);
  }
  await markets.connect(bob).supply(params, 10_000n * USD, 0, bob, "0x");
  await issuer.mint(alice.address, 1000n * USD);
  await markets.connect(alice).supplyCollateral(params, 1000n * USD, alice, "0x");
  await issuer.accrue(50n * USD, 0);
  return { ...w, markets, oracle, params, id: created!.args.id };
}
