import { marketNow } from "../actions/lending/marketNow.ts";
import type { ApiClient } from "../base/apiClient.ts";
import { inTurn } from "../chain/events.ts";
import { owedAssets } from "../model/market.ts";
import { interfacesOf } from "../protocol/contracts.ts";
import { collateralPrices } from "../protocol/financing/collateralSale.ts";
import { minedReceipt } from "../protocol/mined.ts";
import { isContractFailure } from "../protocol/nodeError.ts";
import { DAY_SEC } from "../protocol/units.ts";
import type { Facility } from "../schemas/api.ts";
import type { Liquidation, Market } from "../schemas/markets.ts";
import { incomeNotices, liquidationNotice, riskNotices, type LoanPlace } from "./loanWording.ts";
import type { Notice } from "./notice.ts";
import { priceOutlookOf, type Chain } from "./priceFalls.ts";
import { createAmountFormatter } from "./wording.ts";

// An account's loans in the lending markets. The API does not say whose a position is, so the chain is asked.

type Api = Pick<ApiClient, "list" | "request">;

/** A liquidation is still told after an outage of this program of up to this length. */
const RECENT_SEC = 7n * DAY_SEC;

/** Returns the check of an account's loans against shares of these facilities. */
export function loanWatch(api: Api) {
  /** By transaction and place in the chain, so a liquidation that a re-org has moved is read again. */
  let known = new Map<string, boolean>();

  return async (chain: Chain, account: string, facilities: readonly Facility[]): Promise<Notice[]> => {
    const markets = (await api.list<Market>("v1/markets", "after")).flatMap((market) => {
      const facility = facilities.find(({ address }) => address === market.facility);
      return facility === undefined ? [] : [{ market, facility }];
    });
    if (markets.length === 0) return [];
    const nowAt = BigInt((await chain.provider.getBlock("latest"))!.timestamp);
    const areOwn = new Map<string, boolean>();
    const notices = await inTurn(markets, async ({ market, facility }) => {
      const { id, symbol, params } = market;
      if (params.loanToken !== facility.asset) return [];
      const money = createAmountFormatter(facility.assetDecimalCount, facility.assetSymbol);
      const place = { id, symbol, money, decimalCount: facility.assetDecimalCount };
      const found = await positionNotices(api, chain, account, { market, facility, place, nowAt });
      const { items } = await api.request<{ items: Liquidation[] }>("GET", `v1/markets/${id}/liquidations?limit=200`);
      for (const one of items.filter(({ liquidatedAt }) => nowAt < BigInt(liquidatedAt) + RECENT_SEC)) {
        const key = `${one.transactionHash}/${one.eventId}`;
        areOwn.set(key, known.get(key) ?? (await isLiquidationOf(chain, account, one)));
        if (areOwn.get(key)!) found.push(liquidationNotice(place, one));
      }
      return found;
    });
    known = areOwn;
    return notices.flat();
  };
}

/** Says once that loans cannot be watched without a node, if anybody has one. */
export async function unwatchedLoanNotices(api: Api): Promise<Notice[]> {
  const markets = await api.list<Market>("v1/markets", "after");
  if (markets.every(({ borrowerCount }) => borrowerCount === 0)) return [];
  const text =
    'If this account borrows against shares, add "rpc" to the settings. Without it, no liquidation is announced.';
  return [{ id: "loan/unwatched", subject: "LoanAtRisk", severity: "notice", text, page: "markets", isRecord: true }];
}

async function positionNotices(
  api: Api,
  chain: Chain,
  account: string,
  { market, facility, place, nowAt }: { market: Market; facility: Facility; place: LoanPlace; nowAt: bigint },
): Promise<Notice[]> {
  const { markets } = chain.contracts;
  const { id } = market;
  const params = { ...market.params, lltv: BigInt(market.params.lltv) };
  const [{ borrowShares }, incomeAssets] = await Promise.all([
    markets.position(id, account),
    market.paysIncome ? markets.claimableIncome(params, account) : 0n,
  ]);
  const income = incomeNotices(place, incomeAssets, borrowShares > 0n);
  if (borrowShares === 0n) return income;
  const [{ totals, position }, prices, flaggedAt] = await Promise.all([
    marketNow(chain, { id, params }, account),
    collateralPrices(chain.contracts, params),
    markets.flaggedAt(id, account),
  ]);
  // The income repays the debt before any share is sold. What a flag has left of it may be frozen, and does not count.
  const debtAssets = owedAssets(totals, position.borrowShares) - (flaggedAt > 0n ? 0n : incomeAssets);
  if (debtAssets <= 0n) return income;
  const outlook = await priceOutlookOf(api, chain, facility, market.classIndex!, nowAt).catch((error: unknown) => {
    if (isContractFailure(error)) return null;
    throw error;
  });
  const { collateralShares } = position;
  const loan = { debtAssets, collateralShares, lltvWad: params.lltv, price: prices?.exitPrice ?? null, flaggedAt };
  return [...riskNotices(place, loan, outlook), ...income];
}

async function isLiquidationOf({ provider, deployment }: Chain, account: string, one: Liquidation): Promise<boolean> {
  const receipt = await minedReceipt(provider, one.transactionHash);
  if (receipt === undefined) throw new Error(`its node does not know the liquidation in ${one.transactionHash}`);
  return receipt.logs.some((log) => {
    const event =
      log.address === deployment.addresses.markets ? interfacesOf(deployment.addresses).markets.parseLog(log) : null;
    if (event?.name !== "Liquidate") return false;
    const { id, borrower, repaidAssets } = event.args.toObject() as Record<string, unknown>;
    return id === one.marketId && borrower === account && repaidAssets === BigInt(one.repaidAssets);
  });
}
