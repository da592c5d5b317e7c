import { id, ZeroAddress, ZeroHash } from "ethers";

import type { LeaseTermsJson } from "../../protocol/leasing/drafts.ts";
import { makeFirmExit } from "../../protocol/leaseTerms.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import { parseAssets } from "../../protocol/units.ts";
import { amountOf, optionRentOf, type Deal, type DealLease } from "../dealFile.ts";
import { calendarOf, later } from "../dealTerms.ts";

/** What a lease needs besides its deal. */
export interface LeasePlace {
  readonly lotId: bigint;
  readonly lessee: string;
  /** The lot's lien holder, else its operator. */
  readonly payee: string;
  readonly asset: string;
  /** The token's decimals; by default those of the deal. */
  readonly assetDecimalCount?: number;
}

/** What version 0.3.0 gave a deal's lease as its `documentHash`. No document has this hash. */
export function placeholderHashOf(deal: Deal, lease: DealLease): string {
  return id(`${deal.name}, lease of ${deal.lots[lease.lot]!.name}`);
}

/** The terms of a deal's lease, in the form of a draft. */
export function leaseTermsOf(deal: Deal, lease: DealLease, place: LeasePlace): LeaseTermsJson {
  const { assetDecimalCount = deal.currency?.decimals ?? 6 } = place;
  const unitsOf = (amount = "0") => String(parseAssets(amount, assetDecimalCount));
  const rentSteps = (lease.steps ?? []).map(({ fromMonth, rentBps }) => ({ fromPeriodIndex: fromMonth, rentBps }));
  const lastRentAssets = (optionRentOf(deal, lease) * BigInt(unitsOf("1"))) / amountOf(deal, "1");
  const { months: renewalPeriodCount = 0, rentBps: renewalRentBps = 0 } = lease.renewal ?? {};
  const { minPeriodCount, noticeSec, ...prices } = makeFirmExit({
    periodCount: lease.months,
    renewalPeriodCount,
    purchaseAssets: BigInt(unitsOf(lease.purchase)),
    lastRentAssets,
  });
  return {
    lotId: String(place.lotId),
    lessee: place.lessee,
    payee: place.payee,
    asset: place.asset,
    pricing: lease.pricing,
    startAt: String(later(calendarOf(deal).startAt, lease.startMonth)),
    periodCount: lease.months,
    baseRentAssets: unitsOf(lease.rent),
    ...(rentSteps.length > 0 && { rentSteps }),
    gpuHourRateAssets: unitsOf(lease.gpuHourRate),
    index: { source: ZeroAddress, participationBps: 0, floorAssets: "0", capAssets: "0" },
    efficiency: { metric: "None", targetUnits: 0, sharedBps: 0, maxBps: 0, kWhRateAssets: "0" },
    payment: {
      dueSec: lease.dueDays * DAY_SEC,
      lateFeeBps: lease.lateFeeBps,
      cureSec: lease.cureDays * DAY_SEC,
      prepaidMonthCount: 0,
      depositAssets: unitsOf(lease.deposit),
    },
    exit: {
      minPeriodCount,
      noticeSec,
      renewalPeriodCount,
      renewalRentBps,
      ...prices,
      ...(lease.exit && {
        minPeriodCount: lease.exit.firmMonths,
        noticeSec: lease.exit.noticeDays * DAY_SEC,
        terminationFeeAssets: unitsOf(lease.exit.fee),
      }),
    },
    tripleNet: lease.tripleNet,
    relatedParty: false,
    lesseeBucket: lease.bucket,
    countries: [],
    sla: lease.sla.map((step) => ({ ...step })),
    documentHash: lease.documentHash ?? ZeroHash,
    salt: ZeroHash,
  };
}

/** Up to version 0.10.0, the file of an operator's loan told of an exit only in this sentence of its `about`. */
export function statedExitOf({ about }: Pick<Deal, "about">): string | undefined {
  return /The lessee may leave from \d{4}-\d\d-\d\d, which simulations of this deal leave out/.exec(about)?.[0];
}
