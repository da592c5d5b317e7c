import { ZeroHash, type Block, type JsonRpcProvider, type Wallet } from "ethers";

import { owedAssets as debtOf } from "../server/model/market.ts";
import { contractsAt, explainRevert, send, sendAppraisal } from "../server/protocol/contracts.ts";
import type { Deployment } from "../server/protocol/deployment.ts";
import { signOrder, type Order } from "../server/protocol/order.ts";
import { Refusal } from "../server/protocol/refusal.ts";
import { isOlderSystem } from "../server/protocol/released.ts";
import { DAY_SEC } from "../server/protocol/seconds.ts";
import { domainOf } from "../server/protocol/typed.ts";
import { BPS, WAD } from "../server/protocol/units.ts";
import type { FleetLot } from "./fleet.ts";
import { fixDay } from "./quotes.ts";
import type { World } from "./world.ts";
import { fund } from "./seed.ts";
import { dollars } from "./statement.ts";

/** The actions that lessees, investors and the lender take on their own as the months pass. */
export interface Actors {
  /**
   * Lessees pay their invoices; those with a fixed rent also prepay the next month. Returns whether an invoice was
   * paid.
   */
  payRent(): Promise<boolean>;
  /** At the end of a day publishers sign its price of compute. */
  endDay(at: number): Promise<void>;
  /**
   * After a payment date holders claim. After the first date the second investor sells shares to the saver, and the
   * first borrows, unless the deployment is an older one. After later ones the income of its shares repays that loan,
   * and in the end it takes the shares back.
   */
  afterPayment(paymentIndex: number): Promise<string[]>;
}

/** The loan as a part of its shares' lending price. The limit is half. */
const BORROW_BPS = 4_500n;
/**
 * The part of its shares that the second investor sells once, their price as a part of their principal, and the most
 * accrued interest in that sale.
 */
const [SALE_BPS, PRICE_BPS, ACCRUED_BPS] = [500n, 9_950n, 100n];
const PRICE_SCALE = 10n ** 36n;

/**
 * Visitors can change what the actors count on: they can revoke an attestation, for example. With `onRefusal`, an actor
 * that a contract refuses leaves that step out.
 */
export function actorsOf(
  world: World,
  fleet: readonly FleetLot[],
  provider: JsonRpcProvider,
  onRefusal?: (subject: string, refusal: Refusal) => void,
): Actors {
  const { deployment, cast } = world;
  const { addresses } = deployment;
  const place = deployment.facilities[0] as Deployment["facilities"][number];
  const market = place.markets[0] as (typeof place.markets)[number];
  const params = { ...market, lltv: BigInt(market.lltv) };
  const as = (wallet: Wallet) => contractsAt(addresses, wallet.connect(provider));
  const context = { provider, addresses };

  const claim = async (holder: Wallet, token: string): Promise<bigint> => {
    const own = as(holder).classToken(token);
    const assets = await own.claimableAssets(holder.address);
    if (assets > 0n) await send(own.claim(holder.address));
    return assets;
  };

  /** Appraises all lots, as anyone may. The inputs were set and dated at the start. */
  const appraise = async () => {
    const lotIds = deployment.identities.map(({ lotId }) => BigInt(lotId));
    await sendAppraisal(as(cast.keeper).valuation, place.address, lotIds);
  };

  const borrow = async (): Promise<string> => {
    const [borrower] = cast.investors as [Wallet];
    const own = as(borrower);
    const [token] = place.classTokens as [string];
    const shares = (await own.classToken(token).balanceOf(borrower.address)) / 2n;
    await send(own.classToken(token).approve(addresses.markets, shares));
    await send(own.markets.supplyCollateral(params, shares, borrower.address, "0x"));
    const price = await own.classPrice(params.oracle).price();
    const assets = (((shares * price) / PRICE_SCALE) * BORROW_BPS) / 10_000n;
    const { totalSupplyAssets, totalBorrowAssets } = await own.markets.market(params.id);
    // In the demo the lender keeps little idle money in the market. It adds the loan, and a ninth that stays free.
    if (assets > totalSupplyAssets - totalBorrowAssets) {
      const lentAssets = assets + assets / 9n;
      await fund(context, cast.lender, addresses.markets, lentAssets);
      await send(as(cast.lender).markets.supply(params, lentAssets, 0n, cast.lender.address, "0x"));
    }
    await send(own.markets.borrow(params, assets, 0n, borrower.address, borrower.address));
    return `investor posts senior shares of ${dollars(shares)} and borrows ${dollars(assets)}, which is held for a day or two`;
  };

  const repay = async (): Promise<string> => {
    const [borrower] = cast.investors as [Wallet];
    const own = as(borrower);
    const { address } = borrower;
    const readDebt = async () =>
      debtOf(await own.markets.market(params.id), (await own.markets.position(params.id, address)).borrowShares);
    // The keeper sweeps the income, except on an older deployment.
    if (
      isOlderSystem(addresses) &&
      (await readDebt()) > 0n &&
      (await own.markets.claimableIncome(params, address)) > 0n
    )
      await send(own.markets.repayFromIncome(params, address));
    const debtAssets = await readDebt();
    if (debtAssets > 0n) return `the income of the investor's shares brings its debt down to ${dollars(debtAssets)}`;
    const { collateralShares } = await own.markets.position(params.id, address);
    if (collateralShares === 0n) return "investor owes nothing";
    await send(own.markets.claimIncome(params, address, address));
    await send(own.markets.withdrawCollateral(params, collateralShares, address, address));
    return `the investor's loan is repaid, and it takes back senior shares of ${dollars(collateralShares)}`;
  };

  /** The second investor signs a sell order, and the saver fills it. */
  const trade = async (): Promise<string> => {
    const seller = cast.investors[1] as Wallet;
    const [shareToken] = place.classTokens as [string];
    const own = as(seller);
    const { timestamp } = (await provider.getBlock("latest")) as Block;
    const shares = ((await own.classToken(shareToken).balanceOf(seller.address)) * SALE_BPS) / BPS;
    const principalAssets = (shares * (await own.facility(place.address).poolFactorWad(0))) / WAD;
    const order: Order = {
      maker: seller.address,
      taker: cast.saver.address,
      shareToken,
      asset: addresses.asset,
      isSell: true,
      shares,
      assets: (principalAssets * PRICE_BPS) / BPS,
      maxAccruedAssets: (shares * ACCRUED_BPS) / BPS,
      maxFeeBps: 0n,
      expiresAt: BigInt(timestamp + DAY_SEC),
      nonce: await own.exchange.minNonce(seller.address),
      salt: ZeroHash,
    };
    await send(own.classToken(shareToken).approve(addresses.exchange, shares));
    const signature = await signOrder(seller, domainOf(await own.exchange.eip712Domain()), order);
    const { priceAssets, accruedAssets } = await own.exchange.quote(order, shares);
    const paidAssets = priceAssets + accruedAssets;
    // Interest accrues every second until the trade is done, so the limit is above the quote.
    const limitAssets = priceAssets + order.maxAccruedAssets;
    await fund(context, cast.saver, addresses.exchange, limitAssets);
    await send(as(cast.saver).exchange.fill(order, signature, shares, limitAssets, cast.saver.address));
    return `investor sells senior shares of ${dollars(shares)} to a saver for ${dollars(paidAssets)}`;
  };

  /** Returns whether an invoice was paid. */
  const payLease = async (leaseId: bigint): Promise<boolean> => {
    const { terms, status } = await as(cast.keeper).leases.lease(leaseId);
    const lessee = cast.lessees.find(({ address }) => address === terms.lessee);
    if (lessee === undefined) return false; // the lessee is not in the cast
    let isPaid = false;
    const { leases } = as(lessee);
    const { settledCount, prepaidAssets, owedAssets } = status;
    const inToken = { provider, addresses: { ...addresses, asset: terms.asset } };
    for (let period = 0n; owedAssets > 0n && period < settledCount; period++) {
      const { assets: leftAssets, lateFeeAssets } = await leases.receivable(leaseId, period);
      if (leftAssets === 0n) continue;
      const assets = leftAssets + lateFeeAssets;
      await fund(inToken, lessee, addresses.leases, assets);
      await send(leases.pay(leaseId, period, assets));
      isPaid = true;
    }
    const isOver = settledCount === status.endCount;
    if (terms.baseRentAssets > prepaidAssets && !isOver) {
      const missing = terms.baseRentAssets - prepaidAssets;
      await fund(inToken, lessee, addresses.leases, missing);
      await send(leases.prepay(leaseId, missing));
    }
    return isPaid;
  };

  const apart = async <T>(subject: string, work: Promise<T>): Promise<T | undefined> => {
    try {
      return await work;
    } catch (error) {
      const refusal = error instanceof Refusal ? error : explainRevert(error);
      if (onRefusal === undefined || refusal === undefined) throw error;
      onRefusal(subject, refusal);
      return undefined;
    }
  };

  return {
    async endDay(at) {
      await fixDay(as(cast.keeper).computeIndex, cast.publishers, fleet, at - (at % DAY_SEC) - DAY_SEC);
    },
    async payRent() {
      let isPaid = false;
      const leaseCount = await as(cast.keeper).leases.leaseCount();
      for (let leaseId = 1n; leaseId <= leaseCount; leaseId++) {
        if (await apart(`rent of lease ${leaseId}`, payLease(leaseId))) isPaid = true;
      }
      return isPaid;
    },
    async afterPayment(paymentIndex) {
      const [senior, residual] = place.classTokens as [string, string];
      const claimed = [];
      for (const investor of cast.investors) claimed.push(await claim(investor, senior));
      const isOperatorsLoan = (await as(cast.keeper).facility(place.address).borrower()) === cast.operator.address;
      claimed.push(await claim(isOperatorsLoan ? cast.operator : cast.equity, residual));
      const story = [`holders claim ${claimed.map(dollars).join(" + ")}`];
      await apart("the appraisal", appraise());
      const firstSteps = isOlderSystem(addresses) ? [trade] : [trade, borrow];
      for (const step of paymentIndex === 0 ? firstSteps : [repay]) {
        const told = await apart(`a holder's ${step.name}`, step());
        if (told !== undefined) story.push(told);
      }
      return story;
    },
  };
}
