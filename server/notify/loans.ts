import type { ActionContext } from "../actions/action.ts";
import type { ApiClient } from "../base/apiClient.ts";
import { inTurn } from "../chain/events.ts";
import { owedAssets, type MarketPosition } from "../model/market.ts";
import { readBlock } from "../protocol/blocks.ts";
import { trial } from "../protocol/contracts.ts";
import { Refusal } from "../protocol/refusal.ts";
import { isOlderSystem } from "../protocol/released.ts";
import type { Facility } from "../schemas/api.ts";
import type { Lease } from "../schemas/leases.ts";
import type { Market } from "../schemas/markets.ts";
import { listDepositNotices } from "./depositWording.ts";
import { readLoanChanges, type LoanChange } from "./loanChanges.ts";
import { describeChange, describeOlderLoan, incomeNotices, listHeldNotices, type LoanPlace } from "./loanWording.ts";
import type { Notice } from "./notice.ts";
import { createAmountFormatter } from "./wording.ts";

// An account's loans and deposits in the lending markets. The API does not say whose a position is, so the chain is asked.

type Api = Pick<ApiClient, "list" | "request">;
type Chain = Pick<ActionContext, "contracts" | "deployment" | "provider">;

interface Watched extends Chain {
  readonly account: string;
  readonly params: Omit<Market["params"], "lltv"> & { readonly lltv: bigint };
  readonly place: LoanPlace;
}

/** Returns the check of an account's positions in the markets of these facilities. */
export function loanWatch(api: Api) {
  /** By market. A search takes many requests, so it is repeated only when the loan has changed. */
  const searched = new Map<string, { state: string; changes: LoanChange[] }>();

  const checkLoan = async (watched: Watched, borrowShares: bigint): Promise<Notice[]> => {
    const { contracts, provider, account, params, place } = watched;
    const { assets, borrowedAt } = await contracts.markets.heldLoan(place.id, account);
    if (borrowedAt === 0n) return [];
    const nowAt = BigInt((await readBlock(provider)).timestamp);
    const [state, hasDebt] = [`${assets} ${borrowedAt} ${borrowShares}`, borrowShares > 0n];
    if (searched.get(place.id)?.state !== state)
      searched.set(place.id, { state, changes: await readLoanChanges(watched, place.id, { account, hasDebt, nowAt }) });
    const changes = searched.get(place.id)!.changes.map((change) => describeChange(place, change));
    if (assets === 0n) return changes;
    const answer = await trial(contracts.markets.settleLoan.staticCall(params, account));
    const refusalCode = answer instanceof Refusal ? answer.code : undefined;
    return [...changes, ...listHeldNotices(place, { assets, borrowedAt, hasDebt, refusalCode }, nowAt)];
  };

  return async (chain: Chain, account: string, facilities: readonly Facility[]): Promise<Notice[]> => {
    const { markets } = chain.contracts;
    const notices = await inTurn(await api.list<Market>("v1/markets", "after"), async (market) => {
      const { id, symbol } = market;
      const facility = facilities.find(({ address }) => address === market.facility);
      if (facility?.asset !== market.params.loanToken) return [];
      const money = createAmountFormatter(facility.assetDecimalCount, facility.assetSymbol);
      const place = { id, symbol, money, decimalCount: facility.assetDecimalCount };
      const watched = { ...chain, account, place, params: { ...market.params, lltv: BigInt(market.params.lltv) } };
      const [{ supplyShares, borrowShares, collateralShares }, incomeAssets] = await Promise.all([
        markets.position(id, account),
        markets.claimableIncome(watched.params, account),
      ]);
      return [
        ...(supplyShares > 0n ? await checkDeposit(api, watched, facility) : []),
        ...(isOlderSystem(chain.deployment.addresses)
          ? checkOlderLoan(watched, market, { borrowShares, collateralShares })
          : await checkLoan(watched, borrowShares)),
        ...incomeNotices(place, incomeAssets, borrowShares > 0n),
      ];
    });
    return notices.flat();
  };
}

/** Says once that loans and deposits cannot be watched without a node, if anybody has one. */
export async function unwatchedLoanNotices(api: Api): Promise<Notice[]> {
  const markets = await api.list<Market>("v1/markets", "after");
  if (markets.every(({ borrowerCount, supplierCount }) => borrowerCount + supplierCount === 0)) return [];
  const text =
    'If this account lends or borrows against shares, add "rpc" to the settings. Without it, you hear nothing of its deposits and loans.';
  return [{ id: "loan/unwatched", subject: "LoanAtRisk", severity: "notice", text, page: "markets", isRecord: true }];
}

function checkOlderLoan(
  { place, params }: Watched,
  market: Market,
  position: Pick<MarketPosition, "borrowShares" | "collateralShares">,
): Notice[] {
  const { borrowShares, collateralShares } = position;
  if (borrowShares === 0n) return [];
  const totals = {
    totalSupplyAssets: BigInt(market.totalSupplyAssets),
    totalSupplyShares: BigInt(market.totalSupplyShares),
    totalBorrowAssets: BigInt(market.totalBorrowAssets),
    totalBorrowShares: BigInt(market.totalBorrowShares),
  };
  const price = market.priceScaled === null ? null : BigInt(market.priceScaled);
  const debtAssets = owedAssets(totals, borrowShares);
  return [describeOlderLoan(place, { debtAssets, collateralShares, price, lltvWad: params.lltv })];
}

async function checkDeposit(api: Api, watched: Watched, facility: Facility): Promise<Notice[]> {
  const { contracts, deployment, account, params, place } = watched;
  const { markets } = contracts;
  const [leases, price, isPaused, isWindingUp] = await Promise.all([
    api.list<Lease>("v1/leases", "after", { payee: facility.address }),
    trial(contracts.classPrice(params.oracle).latestRoundData()),
    markets.isBorrowingPaused(place.id),
    !isOlderSystem(deployment.addresses) && markets.isWindingUp(params),
  ]);
  const answer = isWindingUp
    ? await trial(markets.collect.staticCall(params, account, account, { from: account }))
    : 0n;
  // A token that refuses the payment leaves nothing to collect.
  const collectableAssets = answer instanceof Refusal ? 0n : answer;
  const isInDoubt = price instanceof Refusal && price.code === "Valuation_RentInDoubt";
  return listDepositNotices(place, { facility, leases, isInDoubt, isPaused, isWindingUp, collectableAssets });
}
