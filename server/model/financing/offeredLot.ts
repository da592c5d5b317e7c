import { min, minus, sum } from "../../protocol/bigints.ts";
import type { OfferedLot } from "../debtLimits.ts";
import { periodStartAt, rentAt } from "../lease.ts";
import { bookValueAt, type Collateral } from "./loanValue.ts";
import type { Letting } from "./rents.ts";

/** What secures a new deal's debt in a registered lot. `lease` is the take-or-pay lease that is listed with it. */
export function offerLeasedLot(
  collateral: Pick<Collateral, "cost" | "commissionedAt" | "residualBps" | "indexFactor" | "firmPart">,
  lease: Letting | undefined,
  isRated: boolean,
  fundedAt: bigint,
): OfferedLot {
  // A fallen index lowers the book value. A risen one may fall again, so it counts for nothing.
  const cautious = { ...collateral, indexFactor: Math.min(1, collateral.indexFactor) };
  const firmBps = BigInt(Math.round(collateral.firmPart * 10_000));
  const { purchaseAssets = 0n, terminationFeeAssets = 0n } = lease?.terms.exit ?? {};
  const countFirm = (months: OfferedLot["rents"]) =>
    months
      .filter(({ endAt }) => endAt > fundedAt)
      .map(({ endAt, assets }) => ({ endAt, assets: (assets * firmBps) / 10_000n }));
  return {
    bookAssetsAt: (timeAt) => BigInt(Math.floor(bookValueAt(cautious, Number(timeAt)))),
    rents: countFirm(lease === undefined ? [] : listBindingRents(lease)),
    boundMonths: countFirm(
      lease === undefined ? [] : listMonths(lease, countMostMonths(lease)).slice(lease.settledCount),
    ),
    isRated,
    optionAssets: purchaseAssets === 0n ? undefined : minus(purchaseAssets, terminationFeeAssets),
  };
}

/** The months that a lessee cannot leave, and then the cheaper of leaving and staying. */
function listBindingRents(lease: Letting): OfferedLot["rents"] {
  const { minPeriodCount, terminationFeeAssets } = lease.terms.exit;
  const months = listMonths(lease, lease.periodCount);
  const firmCount = Math.max(minPeriodCount, lease.settledCount);
  const later = months.slice(firmCount);
  const exitAssets = min(terminationFeeAssets, sum(later.map(({ assets }) => assets)));
  return [...months.slice(lease.settledCount, firmCount), ...(later[0] ? [{ ...later[0], assets: exitAssets }] : [])];
}

function countMostMonths({ terms, periodCount, endAt }: Letting): number {
  return endAt === undefined ? terms.periodCount + terms.exit.renewalPeriodCount : periodCount;
}

function listMonths(lease: Letting, length: number): OfferedLot["rents"] {
  return Array.from({ length }, (_, index) => ({
    endAt: periodStartAt(lease, index + 1),
    assets: rentAt(lease, index),
  }));
}
