import { findUnbackedDebt, isEarning } from "../../model/depositWorth.ts";
import { owedAssets, type MarketTotals } from "../../model/market.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { FACILITY_STATES } from "../../protocol/deal.ts";
import { readInPages } from "../../protocol/pages.ts";
import { Refusal } from "../../protocol/refusal.ts";
import type { ActionContext } from "../action.ts";
import { sentence, type Text } from "../figures.ts";
import { pledgedLots } from "../pledgedLots.ts";
import { findBorrowers } from "./borrowers.ts";
import type { MarketNow, MarketPlace } from "./marketNow.ts";

// A deposit buys a part of a market's loans at par, and lets earlier depositors leave with its cash. The contract takes
// one as long as the shares have a price, which can outlast the first signs of a loss.

const CAUSES = {
  paused: { en: "the guardian has paused its loans", ja: "ガーディアンが貸付を停止している" },
  breach: { en: "its facility breaches a covenant", ja: "案件がコベナンツに違反している" },
  ending: { en: "its facility is ending", ja: "案件が終了に向かっている" },
  short: { en: "a loan owes more than its shares' lending price", ja: "担保の貸付基準価格を超える債務がある" },
  unpaid: (lotId: bigint) =>
    sentence(
      "the lessee of lot {0} is in default, or has left with rent unpaid",
      "ロット{0}のリース先が債務不履行になったか、賃料を未払いのまま退去した",
      lotId,
    ),
};

/** Refuses a deposit while the chain shows that the market or its facility is in trouble. */
export async function demandNoTrouble({ contracts }: ActionContext, market: MarketPlace, now: MarketNow) {
  const cause = now.state.isBorrowingPaused ? CAUSES.paused : await findTrouble(contracts, market);
  if (cause !== undefined) throw refuseDeposit(cause);
}

/** Refuses a deposit while a loan is above what its shares, their income and its held money would repay. */
export async function demandBackedLoans(
  context: ActionContext,
  { id, params }: MarketPlace,
  totals: MarketTotals,
  price: bigint,
): Promise<void> {
  const { markets } = context.contracts;
  const loans = await readInPages(await findBorrowers(context, id), async (borrower) => {
    const [{ borrowShares, collateralShares }, held, incomeAssets] = await Promise.all([
      markets.position(id, borrower),
      markets.heldLoan(id, borrower),
      markets.claimableIncome(params, borrower),
    ]);
    return { owedAssets: owedAssets(totals, borrowShares), collateralShares, heldAssets: held.assets, incomeAssets };
  });
  if (!isEarning(totals, findUnbackedDebt(loans, price), false)) throw refuseDeposit(CAUSES.short);
}

function refuseDeposit(cause: Text): Refusal {
  return new Refusal("Invest_MarketInTrouble", {
    en: `Nothing was lent in this market, because ${cause.en}. A deposit could bear a loss that has already happened. Choose another market, or try again when that has ended.`,
    ja: `${cause.ja}ため、この市場には貸し出せません。預け入れると、すでに発生した損失を負担するおそれがあります。別の市場を選ぶか、解消後にお試しください。`,
  });
}

async function findTrouble(contracts: Contracts, { params }: MarketPlace): Promise<Text | undefined> {
  if (await contracts.classPrice(params.oracle).isEnding()) return CAUSES.ending;
  const address = await contracts.classToken(params.collateralToken).facility();
  if (FACILITY_STATES[Number(await contracts.facility(address).state())] === "CashTrap") return CAUSES.breach;
  const lotIds = await pledgedLots(contracts)(address);
  const areUnpaid = await Promise.all(lotIds.map((lotId) => isLeftUnpaid(contracts, address, lotId)));
  const lotId = lotIds.find((_, place) => areUnpaid[place]);
  return lotId === undefined ? undefined : CAUSES.unpaid(lotId);
}

/** A lot forgets a lease in default once that is invoiced to its end. Only the debt then shows the default. */
async function isLeftUnpaid({ leases }: Contracts, facility: string, lotId: bigint): Promise<boolean> {
  const leaseId = await leases.leaseOf(lotId);
  return leaseId === 0n
    ? (await leases.owedAssets(lotId, facility)) > 0n
    : (await leases.standing(leaseId)).isInDefault;
}
