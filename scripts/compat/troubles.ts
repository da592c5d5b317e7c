import type { JsonRpcProvider, Wallet } from "ethers";

import { contractsAt, send, sendAppraisal } from "../../server/protocol/contracts.ts";
import type { Deployment } from "../../server/protocol/deployment.ts";
import { WAD } from "../../server/protocol/units.ts";
import { fund } from "../../world/seed.ts";
import { CAST } from "./stage.ts";

const PRICE_SCALE = 10n ** 36n;

/**
 * Adds to an older chain what its main job never leaves behind: a redemption that waits, and a liquidated loan. The job
 * has made a vault deposit and an open loan itself.
 */
export async function addTroubles(provider: JsonRpcProvider, deployment: Deployment): Promise<void> {
  const { addresses, facilities, identities } = deployment;
  const as = (wallet: Wallet) => contractsAt(addresses, wallet.connect(provider));
  const { saver, lender, keeper } = CAST;
  const borrower = CAST.investors[1]!;

  const { vault } = as(saver).released!;
  await send(vault.requestRedeem((await vault.balanceOf(saver)) / 2n, saver, saver));

  const { address, markets } = facilities[0]!;
  const params = { ...markets[0]!, lltv: BigInt(markets[0]!.lltv) };
  const own = as(borrower);
  const lotIds = [];
  for (const { lotId } of identities) if (await own.facility(address).isPledged(lotId)) lotIds.push(BigInt(lotId));
  await sendAppraisal(as(keeper).valuation, address, lotIds);
  const shares = (await own.classToken(params.collateralToken).balanceOf(borrower)) / 10n;
  const valueAssets = (shares * (await own.classPrice(params.oracle).price())) / PRICE_SCALE;
  await fund({ provider, addresses }, lender, addresses.markets, 3n * valueAssets);
  await send(as(lender).released!.markets.supply(params, valueAssets, 0, lender, "0x"));
  await send(own.classToken(params.collateralToken).approve(addresses.markets, shares));
  await send(own.released!.markets.supplyCollateral(params, shares, borrower, "0x"));
  await send(own.released!.markets.borrow(params, (valueAssets * params.lltv) / WAD - 2n, 0, borrower, borrower));
  const bidder = as(lender).released!.markets;
  // With all money lent, the loan's interest outgrows its collateral's, and takes it above its limit within a minute.
  const { totalSupplyAssets, totalBorrowAssets } = await bidder.market(params.id);
  await send(bidder.withdraw(params, totalSupplyAssets - totalBorrowAssets - 10n ** 6n, 0, lender, lender));
  await provider.send("evm_mine", [(await provider.getBlock("latest"))!.timestamp + 60]);
  await send(bidder.flag(params, borrower));
  const { borrowShares } = await bidder.position(params.id, borrower);
  await send(bidder.liquidate(params, borrower, 0, borrowShares / 2n, "0x"));
}
