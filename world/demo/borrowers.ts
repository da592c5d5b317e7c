import type { Wallet } from "ethers";

import { owedAssets, PRICE_SCALE } from "../../server/model/market.ts";
import { min } from "../../server/protocol/bigints.ts";
import { answerOrRefusal, send } from "../../server/protocol/contracts.ts";
import { Refusal } from "../../server/protocol/refusal.ts";
import { BPS, DAY_SEC } from "../../server/protocol/units.ts";
import { headAt } from "../blockTime.ts";
import { fund } from "../seed.ts";
import type { Scene } from "./scene.ts";
import { enrolTrader } from "./traders.ts";

// The simulated users of the lending market. The income of the borrowers' shares repays their loans, and they then
// borrow again. The lender leaves only as much in the market as all loans need. On an older deployment the borrowers
// only repay.

/** Each borrower's loan as a part of its shares' lending price. */
const LOAN_BPS = [3_500n, 4_500n];
/** The utilization above which the rate rises steeply. */
const KINK_BPS = 9_000n;
/** A borrower gets one part in so many of the first investor's shares. */
const HOLDING_PARTS = 8n;
/** An older loan, and the market's money, may be off by one part in so many until somebody acts. */
const [LOAN_PARTS, SUPPLY_PARTS] = [20n, 500n];

/** Borrowers without debt take a loan, and the lender brings its supply to size. Both need a price. */
export async function borrowAndLend(scene: Scene): Promise<void> {
  const price = await answerOrRefusal(scene.as(scene.cast.lender).classPrice(marketOf(scene).oracle).price());
  if (price instanceof Refusal) return;
  const keep = scene.takesNewBusiness ? keepLoan : lowerOlderLoan;
  for (const [place, wallet] of scene.cast.borrowers.entries()) await keep(scene, wallet, place, price);
  if (scene.takesNewBusiness) await keepSupply(scene, 0n);
}

function sizeLoan(collateralShares: bigint, price: bigint, place: number): bigint {
  return (collateralShares * price * LOAN_BPS[place]!) / (PRICE_SCALE * BPS);
}

/** A loan of an older deployment can be liquidated, so its borrower repays what is above its size. */
async function lowerOlderLoan(scene: Scene, wallet: Wallet, place: number, price: bigint): Promise<void> {
  const [market, { markets }] = [marketOf(scene), scene.as(wallet)];
  const { collateralShares, borrowShares } = await markets.position(market.id, wallet.address);
  const wantedAssets = sizeLoan(collateralShares, price, place);
  const excessAssets = owedAssets(await markets.market(market.id), borrowShares) - wantedAssets;
  if (excessAssets > wantedAssets / LOAN_PARTS)
    await send(markets.repay(market, excessAssets, 0n, wallet.address, "0x"));
}

function marketOf({ deployment }: Scene) {
  return deployment.facilities[0]!.markets[0]!;
}

async function keepLoan(scene: Scene, wallet: Wallet, place: number, price: bigint): Promise<void> {
  const market = marketOf(scene);
  const { address } = wallet;
  const { markets } = scene.as(wallet);
  let position = await markets.position(market.id, address);
  if (position.collateralShares === 0n) {
    await enrolTrader(scene, wallet, `Simulated Borrower ${place + 1}`, scene.addresses.markets);
    const holder = scene.cast.investors[0]!;
    const token = scene.as(holder).classToken(market.collateralToken);
    const shares = (await token.balanceOf(holder.address)) / HOLDING_PARTS;
    if (shares === 0n) return;
    if ((await token.balanceOf(address)) === 0n) await send(token.transfer(address, shares));
    await send(markets.supplyCollateral(market, await token.balanceOf(address), address, "0x"));
    position = await markets.position(market.id, address);
  }
  if (position.borrowShares > 0n || (await markets.isBorrowingPaused(market.id))) return;
  // Income that was left over would repay the new loan at once.
  if ((await markets.claimableIncome(market, address)) > 0n) await send(markets.claimIncome(market, address, address));
  const assets = sizeLoan(position.collateralShares, price, place);
  if (assets === 0n) return;
  await keepSupply(scene, assets);
  await send(markets.borrow(market, assets, 0n, address, address));
}

/** Without loans the lender takes all out. */
async function keepSupply(scene: Scene, comingAssets: bigint): Promise<void> {
  const market = marketOf(scene);
  const { lender } = scene.cast;
  const { markets } = scene.as(lender);
  const [totals, { supplyShares }] = await Promise.all([
    markets.market(market.id),
    markets.position(market.id, lender.address),
  ]);
  const wantedAssets = ((totals.totalBorrowAssets + comingAssets) * BPS) / KINK_BPS;
  const moreAssets = wantedAssets - totals.totalSupplyAssets;
  if (moreAssets > wantedAssets / SUPPLY_PARTS) {
    await fund(scene, lender, scene.addresses.markets, moreAssets);
    await send(markets.supply(market, moreAssets, 0n, lender.address, "0x"));
  } else if (-moreAssets > wantedAssets / SUPPLY_PARTS && supplyShares > 0n) {
    const shares = min(supplyShares, (-moreAssets * totals.totalSupplyShares) / totals.totalSupplyAssets);
    await send(markets.withdraw(market, 0n, shares, lender.address, lender.address));
  } else if (totals.totalBorrowAssets > 0n && BigInt(await headAt(scene.provider)) > totals.lastUpdateAt + DAY_SEC) {
    // The market's stored totals grow only when interest is booked.
    await send(markets.accrueInterest(market));
  }
}
