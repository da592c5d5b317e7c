import { ZeroAddress, type Wallet } from "ethers";

import type { ActionContext } from "../../server/actions/action.ts";
import { farSideOf } from "../../server/actions/trading/farPrice.ts";
import { readShareValue, type ShareValue } from "../../server/actions/trading/shareValue.ts";
import { bookIn, fillsPlan } from "../../server/actions/trading/fills.ts";
import { amountsAt, orderPlan } from "../../server/actions/trading/orders.ts";
import { unitOf } from "../../server/actions/stablecoin/wallet.ts";
import { priceWad } from "../../server/model/book.ts";
import type { SignedOffer } from "../../server/model/offers.ts";
import { min } from "../../server/protocol/bigints.ts";
import type { OrderRecord } from "../../server/schemas/exchange.ts";
import type { FacilityValue } from "../../server/schemas/values.ts";
import { answerOrRefusal, send } from "../../server/protocol/contracts.ts";
import { HOUR_SEC } from "../../server/protocol/seconds.ts";
import { BPS } from "../../server/protocol/units.ts";
import { headAt } from "../blockTime.ts";
import { equip } from "./faucet.ts";
import { carryOut } from "./plans.ts";
import type { Scene } from "./scene.ts";
import { enrolTrader } from "./traders.ts";

// The simulated dealer in the classes of the facility that pays. It uses the same book and plans as visitors, and reads
// all that it knows from the book and the chain, so a restart or a jump in time changes nothing for it.

/** How far its quotes are from the middle of exit and entry price, and how far one may drift until it is replaced. */
const [MARGIN_BPS, DRIFT_BPS] = [25n, 10n];
/** A quote is for one part in so many of its class. */
const QUOTE_PARTS = 20n;
const QUOTE_DAY_COUNT = 2n;
/** The most that it bids for, so that its money covers both classes. */
const MAX_QUOTE_SHARES = 250_000_000_000n;

interface Dealer extends ActionContext {
  readonly signer: Wallet;
  readonly scene: Scene;
}

/** Fills fair orders that other visitors left, and keeps a bid and an ask for each class that has a usable value. */
export async function deal(scene: Scene): Promise<void> {
  const { cast, addresses, provider, deployment } = scene;
  const api = await scene.api.as(cast.dealer);
  const contracts = scene.as(cast.dealer);
  const [signer, account] = [cast.dealer.connect(provider), cast.dealer.address];
  const asset = await unitOf({ contracts }, addresses.asset);
  const dealer: Dealer = { scene, signer, account, deployment, provider, contracts, asset, api };
  const { classes } = await api.request<FacilityValue>("GET", `v1/facilities/${scene.facilities.performing}/value`);
  // A loan's borrower keeps its equity, so there is none to trade.
  const isLoan = (await contracts.facility(scene.facilities.performing).borrower()) !== ZeroAddress;
  for (const { token, classIndex, isUsable, totalShares, accruedAssets } of isLoan ? classes.slice(0, -1) : classes) {
    const { asks, bids } = await bookIn(dealer, token);
    const own = [...asks, ...bids].filter(({ order }) => order.maker === account);
    const value = isUsable ? await readShareValue(dealer, token) : undefined;
    if (value?.isAppraised !== true || value.exitWad === 0n) {
      for (const { order } of own) await send(contracts.exchange.cancel(order));
      continue;
    }
    await enrolTrader(scene, cast.dealer, "Simulated Dealer", addresses.exchange);
    const shares = min(BigInt(totalShares) / QUOTE_PARTS, MAX_QUOTE_SHARES);
    await restock(dealer, token, classIndex === 0 ? cast.investors[1]! : cast.equity, shares);
    const left = await listLeftOrders(dealer, token);
    // An order that is refused, perhaps because its maker has just cancelled it, does not hold up the others.
    for (const offer of [...asks, ...bids])
      if (!own.includes(offer) && left.includes(offer.orderHash))
        await answerOrRefusal(fillIfFair(dealer, offer, value));

    const accruedWad = priceWad({ assets: BigInt(accruedAssets), shares: BigInt(totalShares) });
    const heldShares = await contracts.classToken(token).balanceOf(account);
    for (const isSell of [true, false]) {
      const cleanWad = quotedWad(value, isSell) - accruedWad;
      await keepQuote(dealer, own, { token, isSell, cleanWad, shares: isSell ? min(shares, heldShares) : shares });
    }
  }
}

/** The hashes of the orders that are an hour old. Until then, another visitor can fill them. */
async function listLeftOrders({ api, scene }: Dealer, shareToken: string): Promise<string[]> {
  const untilAt = (await headAt(scene.provider)) - HOUR_SEC;
  const orders = await api!.list<OrderRecord>("v1/orders", "before", { shareToken });
  return orders.filter(({ receivedAt }) => Number(receivedAt) <= untilAt).map(({ orderHash }) => orderHash);
}

/** The dealer's ask or bid, with accrued interest. */
function quotedWad({ exitWad, entryWad }: ShareValue, isSell: boolean): bigint {
  return ((exitWad + entryWad) * (isSell ? BPS + MARGIN_BPS : BPS - MARGIN_BPS)) / (2n * BPS);
}

/** The faucet fills up the dealer's money. A simulated holder hands over shares, as long as it keeps as many. */
async function restock({ scene, account }: Dealer, token: string, holder: Wallet, shares: bigint): Promise<void> {
  await equip(scene, account, "buyer");
  const held = scene.as(holder).classToken(token);
  if ((await held.balanceOf(account)) < shares / 2n && (await held.balanceOf(holder.address)) >= 2n * shares)
    await send(held.transfer(account, shares));
}

/** It buys at up to its own ask, and sells down to its own bid. It takes no advantage of a price far from the value. */
async function fillIfFair(dealer: Dealer, offer: SignedOffer, value: ShareValue): Promise<void> {
  const { contracts, account } = dealer;
  const { order, fillableShares } = offer;
  const { priceAssets, accruedAssets } = await contracts.exchange.quote(order, order.shares);
  const atWad = priceWad({ assets: priceAssets + accruedAssets, shares: order.shares });
  const isFair = order.isSell ? atWad <= quotedWad(value, true) : atWad >= quotedWad(value, false);
  if (!isFair || farSideOf(atWad, value) !== undefined) return;
  const mostShares = order.isSell ? MAX_QUOTE_SHARES : await contracts.classToken(order.shareToken).balanceOf(account);
  await carryOut(dealer.signer, await fillsPlan(dealer, [{ offer, fillShares: min(fillableShares, mostShares) }]));
}

/** Replaces the order of one side if it has ended, has drifted, or is half filled. */
async function keepQuote(
  dealer: Dealer,
  own: readonly SignedOffer[],
  { token, isSell, cleanWad, shares }: { token: string; isSell: boolean; cleanWad: bigint; shares: bigint },
): Promise<void> {
  const side = own.filter(({ order }) => order.isSell === isSell);
  const kept = side.find(({ order, fillableShares }) => {
    const offWad = priceWad(order) - cleanWad;
    return (offWad < 0n ? -offWad : offWad) * BPS <= cleanWad * DRIFT_BPS && 2n * fillableShares >= shares;
  });
  for (const offer of side) if (offer !== kept) await send(dealer.contracts.exchange.cancel(offer.order));
  if (kept !== undefined || shares === 0n || cleanWad <= 0n) return;
  await dealer.scene.follow();
  const terms = { shareToken: token, asset: dealer.scene.addresses.asset, dayCount: QUOTE_DAY_COUNT };
  await carryOut(dealer.signer, await orderPlan(dealer, { ...terms, ...amountsAt(shares, cleanWad, isSell, true) }));
}
