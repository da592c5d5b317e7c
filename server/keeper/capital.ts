import { marketNow } from "../actions/lending/marketNow.ts";
import { bidPaidRayOf } from "../actions/shares/paidPerShare.ts";
import { rangeOf, saleOf } from "../model/liquidation.ts";
import { healthOf } from "../model/market.ts";
import { olderPaidPrice } from "../older/liquidation.ts";
import { isOlder } from "../older/marks.ts";
import { min } from "../protocol/bigints.ts";
import { answerOr, answerOrRefusal, send, type Contracts } from "../protocol/contracts.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { collateralPrices, flagOf, pricesFor } from "../protocol/financing/collateralSale.ts";
import type { PlainEvent } from "../protocol/plainEvent.ts";
import { Refusal } from "../protocol/refusal.ts";
import { BPS } from "../protocol/units.ts";
import { causeOf, type Cause } from "../protocol/waits.ts";
import type { Act, Turn } from "./action.ts";
import { openDarkLots } from "./darkLots.ts";
import { openFollower } from "./follower.ts";
import { stoppedPayer } from "./tokens.ts";

// The keeper's work for the markets, which anyone may do. It flags borrowers who owe too much, lowers their asked prices,
// and liquidates them as far as the keeper's own money goes, unless a lot is dark. It removes the flags of those who are
// healthy again.

type Place = Deployment["facilities"][number];
type MarketPlace = Place["markets"][number];

/**
 * The keeper bids only for a loan that is this far above its limit. A borrower can pass the limit itself within a minute,
 * by interest, and would otherwise sell all its shares to the keeper in rounds, at a price that it knows to be stale.
 */
const EXCESS_BPS = 200n;

/** By market: the accounts that have ever borrowed. */
function openBorrowers() {
  const borrowers = new Map<string, Set<string>>();
  const add = ({ name, args }: PlainEvent<"markets">) => {
    if (name === "Borrow") borrowers.set(args.id, (borrowers.get(args.id) ?? new Set<string>()).add(args.onBehalf));
  };
  return { borrowers, add };
}

/** Watches the borrowers of the deployment's markets. */
export function marketKeeper(
  contracts: Contracts,
  deployment: Deployment,
  keeper: string,
  follower = openFollower(contracts.markets.runner!.provider!, deployment),
) {
  const source = { names: ["markets"] as const, events: ["Borrow"], open: openBorrowers, isUrgent: true };
  const follow = follower.follow(source);
  const findDarkLots = openDarkLots(contracts);

  return async (turn: Turn): Promise<void> => {
    const places = deployment.facilities.flatMap(({ address, markets }) =>
      markets.map((place) => ({ address, place })),
    );
    if (places.length === 0) return;
    const borrowers = (await follow(turn.nowAt, () => false))?.borrowers;
    for (const { address, place } of places) {
      for (const borrower of borrowers?.get(place.id) ?? []) {
        const subject = `${borrower} in market ${place.id}`;
        await turn.isolate(subject, async () => {
          const cause = await watch(
            contracts,
            place,
            borrower,
            { keeper, darkLotIds: () => findDarkLots(address) },
            turn,
          );
          if (cause !== undefined) turn.defer({ subject, cause });
        });
      }
    }
  };
}

/**
 * Flags a borrower who owes too much or takes its next step, and liquidates the position. Returns the cause if that has
 * to wait. Removes the flag of a healthy one.
 */
async function watch(
  contracts: Contracts,
  place: MarketPlace,
  borrower: string,
  { keeper, darkLotIds }: { readonly keeper: string; readonly darkLotIds: () => Promise<bigint[]> },
  { act, defer, isDryRun }: Turn,
): Promise<Cause | undefined> {
  const { markets } = contracts;
  const params = { ...place, lltv: BigInt(place.lltv) };
  const position = await markets.position(place.id, borrower);
  if (position.borrowShares === 0n) return undefined;
  const isFlagged = (await markets.flaggedAt(place.id, borrower)) > 0n;
  const refusal = await answerOrRefusal(markets.flag.staticCall(params, borrower));
  const subject = `${borrower} in market ${place.id}`;
  if (!(refusal instanceof Refusal)) {
    // While nobody can repay or bid, a flag would only raise the bonus, and a step lower the price.
    const stop = await stoppedPayer(contracts, place.loanToken, await markets.getAddress());
    if (stop !== undefined) return stop;
    await act({ verb: isFlagged ? "step" : "flag", subject }, () => send(markets.flag(params, borrower)));
    // The income of the collateral may have cured the loan.
    if (!isDryRun && (await markets.flaggedAt(place.id, borrower)) === 0n) return undefined;
  } else if (refusal.code === "Market_Healthy") {
    if (isFlagged) await act({ verb: "unflag", subject }, () => send(markets.unflag(params, borrower)));
    return undefined;
  } else if (refusal.code !== "Market_AlreadyFlagged") {
    // Without a usable price nobody knows who owes too much.
    defer({ subject: `market ${place.id}`, cause: causeOf(refusal) });
    return undefined;
  }
  const offer = await weighOffer(contracts, place, borrower);
  if ("kind" in offer) return offer;
  // Worthless shares cost nothing, and their sale writes the bad debt off.
  const lotIds = offer.exitPrice === 0n ? [] : await darkLotIds();
  return lotIds.length > 0 ? { kind: "LotDark", lotIds } : await liquidate(contracts, place, offer, keeper, act);
}

/** A loan as the keeper weighed it. Whatever its borrower does afterwards, the keeper pays for no more than this. */
interface Offer {
  readonly borrower: string;
  readonly borrowShares: bigint;
  readonly owedAssets: bigint;
  /** The most that the keeper pays for a share. */
  readonly exitPrice: bigint;
}

/** Reads a loan at one block. Returns the cause if the keeper does not bid for it now. */
async function weighOffer(contracts: Contracts, place: MarketPlace, borrower: string): Promise<Cause | Offer> {
  const provider = contracts.markets.runner!.provider!;
  const block = (await provider.getBlock("latest"))!;
  const markets = contracts.markets.connect({
    provider,
    call: (call) => provider.call({ ...call, blockTag: block.number }),
  });
  const [pinned, params] = [
    { ...contracts, markets },
    { ...place, lltv: BigInt(place.lltv) },
  ];
  const [{ totals, position }, incomeAssets] = await Promise.all([
    marketNow({ contracts: pinned }, { id: place.id, params }, borrower),
    markets.claimableIncome(params, borrower),
  ]);
  const prices = await pricesFor(position.collateralShares, () => collateralPrices(contracts, place));
  if (prices === null) return { kind: "TooDear" };
  const { exitPrice } = prices;
  const { owedAssets, maxAssets } = healthOf(totals, position, { price: exitPrice, lltvWad: params.lltv });
  if ((owedAssets - incomeAssets) * BPS < (maxAssets ?? 0n) * (BPS + EXCESS_BPS)) return { kind: "NearLimit" };
  const [range, nowAt] = [rangeOf(prices, totals, position), BigInt(block.timestamp)];
  const paidPrice = (await isOlder("markets", contracts.markets))
    ? olderPaidPrice(prices, params.lltv, await markets.flaggedAt(place.id, borrower), nowAt)
    : saleOf(range, params.lltv, await flagOf(pinned, place.id, borrower), nowAt).paidPrice;
  if (paidPrice > exitPrice) return { kind: "TooDear" };
  return { borrower, borrowShares: position.borrowShares, owedAssets, exitPrice };
}

/**
 * Repays as much of the debt as the keeper has money for. Returns the cause if it has none or may not hold the
 * collateral.
 */
async function liquidate(
  contracts: Contracts,
  place: MarketPlace,
  { borrower, borrowShares, owedAssets, exitPrice }: Offer,
  keeper: string,
  act: Act,
): Promise<Cause | undefined> {
  const { markets } = contracts;
  const params = { ...place, lltv: BigInt(place.lltv) };
  const coin = contracts.classToken(place.loanToken); // only its ERC-20 functions are used
  const heldAssets = await coin.balanceOf(keeper);
  if (!(await contracts.classToken(place.collateralToken).canReceive(keeper))) return { kind: "MayNotHold" };
  // A thousandth more than is owed, as interest grows until the block of the liquidation.
  const wholeAssets = (owedAssets * 1001n) / 1000n + 1n;
  const paidAssets = min(wholeAssets, heldAssets);
  const repaidShares = (borrowShares * paidAssets) / wholeAssets;
  if (repaidShares === 0n) return { kind: "NoMoney" };
  const stop = await stoppedPayer(contracts, place.loanToken, keeper);
  if (stop !== undefined) return stop;
  await act({ verb: "liquidate", subject: `${borrower} in market ${place.id}` }, async () => {
    const spender = await markets.getAddress();
    // The exact allowance is what limits the cost. Some tokens, such as USDT, change only an allowance of 0.
    const allowedAssets = await coin.allowance(keeper, spender);
    if (allowedAssets !== paidAssets) {
      if (allowedAssets > 0n) await send(coin.approve(spender, 0n));
      await send(coin.approve(spender, paidAssets));
    }
    const hasSeat = await answerOr(contracts.classToken(place.collateralToken).canTransfer(spender, keeper, 1n), true);
    // If the register of holders is full, only a bid passes. Its shares stay in the market as the keeper's collateral.
    if (hasSeat || (await isOlder("markets", markets)))
      await send(markets.liquidate(params, borrower, 0n, repaidShares, "0x"));
    else {
      const paidRay = await bidPaidRayOf({ contracts }, place.collateralToken);
      await send(markets.bid(params, borrower, 0n, repaidShares, exitPrice, paidRay));
    }
  });
  return undefined;
}
