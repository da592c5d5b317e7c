import { ZeroAddress } from "ethers";

import { min, minus, sum } from "../../protocol/bigints.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import { BPS } from "../../protocol/units.ts";
import { amountOf, countFirmMonths, measureFirmBps, rentOf, type Deal, type DealLease } from "../dealFile.ts";
import { calendarOf, facilityTermsOf, later } from "../dealTerms.ts";
import { measureOfferedGap, type Offer } from "../debtLimits.ts";
import type { Gap } from "../loanGap.ts";
import { bookOf } from "../risk/value.ts";
import { withoutAssumptions } from "./assumptions.ts";

/**
 * The largest gap of a deal file's loan, or undefined if it has none. A lessee is rated unless its lease says `unrated`,
 * so whoever has a chain sets that field from it first.
 */
export function findDealGap(deal: Deal): Gap | undefined {
  const gap = deal.ownership === "loan" ? measureOfferedGap(makeOffer(deal)) : undefined;
  return gap !== undefined && gap.assets > 0n ? gap : undefined;
}

/** What a deal file offers to its lenders, if its lots and leases are registered as it describes them. */
export function makeOffer(written: Deal): Offer {
  // A file's age of a lot counts, because the chain will count it too.
  const { lots: agedLots } = written;
  const deal = withoutAssumptions(written);
  const listed = deal.leases.filter(({ pricing }) => pricing === "TakeOrPay");
  return {
    terms: facilityTermsOf(
      deal,
      deal.fees.map(() => ZeroAddress),
    ),
    isLoan: deal.ownership === "loan",
    fundedAt: BigInt(calendarOf(deal).fundedAt),
    lots: deal.lots.map((lot, index) => {
      const aged = { ...lot, ageMonths: agedLots[index]!.ageMonths ?? 0 };
      const lease = listed.find((one) => one.lot === index);
      const boundMonths = lease === undefined ? [] : listRents(deal, lease);
      const [priceAssets, feeAssets] = [
        amountOf(deal, lease?.purchase ?? "0"),
        amountOf(deal, lease?.exit?.fee ?? "0"),
      ];
      return {
        bookAssetsAt: (timeAt) => BigInt(Math.floor(bookOf(deal, aged, Number(timeAt)))),
        rents: lease === undefined ? [] : keepFirm(lease, boundMonths, feeAssets),
        boundMonths,
        isRated: lease?.unrated !== true,
        optionAssets: priceAssets === 0n ? undefined : minus(priceAssets, feeAssets),
      };
    }),
    unpaidSec: BigInt(Math.max(0, ...listed.map(({ dueDays, cureDays }) => dueDays + cureDays)) * DAY_SEC),
    indexBps: deal.classes.map(({ floating }) =>
      floating === undefined ? 0n : BigInt(Math.min(Math.max(floating.assumedBps, floating.floorBps), floating.capBps)),
    ),
    currency: { code: deal.currency?.code ?? "USD", decimalCount: deal.currency?.decimals ?? 6 },
  };
}

/** The rent of each month after its largest credits, with the months of a renewal. */
function listRents(deal: Deal, lease: DealLease) {
  const startAt = later(calendarOf(deal).startAt, lease.startMonth);
  const { months: addedCount = 0, rentBps = 0 } = lease.renewal ?? {};
  return Array.from({ length: lease.months + addedCount }, (_, month) => {
    const assets = (rentOf(deal, lease, month) * (month < lease.months ? BPS : BigInt(rentBps))) / BPS;
    return { endAt: BigInt(later(startAt, month + 1)), assets: (assets * BigInt(measureFirmBps(lease))) / BPS };
  });
}

/** The months that a lessee cannot leave, and then the cheaper of leaving and staying. */
function keepFirm(lease: DealLease, rents: ReturnType<typeof listRents>, feeAssets: bigint) {
  const loose = rents.slice(countFirmMonths(lease), lease.months);
  const firmFeeAssets = (feeAssets * BigInt(measureFirmBps(lease))) / BPS;
  const assets = min(firmFeeAssets, sum(loose.map((month) => month.assets)));
  return [...rents.slice(0, countFirmMonths(lease)), ...(loose[0] ? [{ ...loose[0], assets }] : [])];
}
