import { ZeroHash } from "ethers";

import { leaseTermsOf } from "../../model/deal/leases.ts";
import { percent } from "../../model/deal/figureTexts.ts";
import { dayOf } from "../../model/deal/dates.ts";
import type { Deal, DealLease } from "../../model/dealFile.ts";
import { countNoticeDays, countRenewable, monthsLeftOf } from "../../model/financing/loanFile.ts";
import { lettingOf } from "../../model/financing/price.ts";
import type { Letting } from "../../model/financing/rents.ts";
import { periodStartAt, rentAt } from "../../model/lease.ts";
import { min } from "../../protocol/bigints.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { PRICINGS } from "../../protocol/lease.ts";
import type { LeaseTermsJson } from "../../protocol/leasing/drafts.ts";
import { steppedRent } from "../../protocol/leasing/rentSteps.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import { BPS, formatAssets } from "../../protocol/units.ts";

// Compares a lease on the chain with one of a deal file. A lease that is running counts from the month in which the
// file's begins. Rent in advance is left out, because it changes no invoice.

/** A field of a deal file, with what the chain and the file have for it. */
export type Difference = readonly [field: string, chain: string, file: string];

export type LiveLease = NonNullable<Awaited<ReturnType<typeof readLiveLease>>>;

/** How a lot on the chain stands to one of the file: it has so many of its GPUs. */
export interface Share {
  readonly gpuCount: bigint;
  readonly ofCount: bigint;
}

/** A lot's lease, unless it is over, in default, bought out or given notice. */
export async function readLiveLease(contracts: Contracts, lotId: bigint) {
  const leaseId = await contracts.leases.leaseOf(lotId);
  if (!(await contracts.leases.isIntact(lotId, leaseId))) return undefined;
  const { terms, status } = await contracts.leases.lease(leaseId);
  const letting = (await lettingOf(contracts, lotId, terms.asset))!;
  return { leaseId, terms, letting, depositAssets: status.depositAssets };
}

export function compareValue(field: string, chain: unknown, file: unknown): Difference[] {
  return String(chain) === String(file) ? [] : [[field, String(chain), String(file)]];
}

/** Compares an amount with its share of the file's. One that a file can only round may be a basis point off. */
export function compareAmount(
  field: string,
  [chainAssets, fileAssets]: readonly [bigint, bigint],
  { share, decimalCount, isRounded = false }: { share: Share; decimalCount: number; isRounded?: boolean },
): Difference[] {
  const wantedAssets = (fileAssets * share.gpuCount) / share.ofCount;
  // A file has six decimals.
  const lastAssets = 10n ** BigInt(Math.max(0, decimalCount - 6)) - 1n;
  const slackAssets = lastAssets + (isRounded || share.gpuCount !== share.ofCount ? wantedAssets / BPS : 0n);
  if (chainAssets >= wantedAssets - slackAssets && chainAssets <= wantedAssets + slackAssets) return [];
  return [[field, formatAssets(chainAssets, decimalCount), formatAssets(wantedAssets, decimalCount)]];
}

export function compareLease(
  { terms, letting, depositAssets }: LiveLease,
  { deal, lease, lessee }: { deal: Deal; lease: DealLease; lessee: string | undefined },
  { asset, ...scale }: { asset: string; share: Share; decimalCount: number },
): Difference[] {
  if (terms.asset.toLowerCase() !== asset.toLowerCase()) return [["currency", terms.asset, asset]];
  const pricing = PRICINGS[Number(terms.pricing)]!;
  if ((pricing === "TakeOrPay") !== (lease.pricing === "TakeOrPay")) return [["pricing", pricing, lease.pricing]];
  const place = { lotId: 0n, lessee: terms.lessee, payee: terms.payee, asset, assetDecimalCount: scale.decimalCount };
  const filed = leaseTermsOf(deal, lease, place);
  let first = 0;
  while (periodStartAt(letting, first + 1) <= BigInt(filed.startAt)) first++;
  const months = Math.max(0, monthsLeftOf(letting, { dayAt: 0, first }));
  const amount = (field: string, chain: bigint, file: string) => compareAmount(field, [chain, BigInt(file)], scale);
  const { payment, index } = terms;
  const rateAssets = BigInt(filed.gpuHourRateAssets);
  const isInRange = pricing === "IndexLinked" && index.floorAssets <= rateAssets && rateAssets <= index.capAssets;
  const rate = [pricing === "IndexLinked" ? index.capAssets : terms.gpuHourRateAssets, rateAssets] as const;
  const { efficiencyCreditBps = 0 } = lease;
  return [
    ...(lessee === undefined ? [] : compareValue("lessee", terms.lessee.toLowerCase(), lessee.toLowerCase())),
    ...(terms.startAt > BigInt(filed.startAt)
      ? compareValue("start", dayOf(Number(terms.startAt)), dayOf(Number(filed.startAt)))
      : []),
    ...compareValue("months", months, lease.months),
    ...compareRents(letting, filed, { ...scale, first, months: Math.min(months, lease.months) }),
    ...(isInRange ? [] : compareAmount("gpuHourRate", rate, { ...scale, share: { gpuCount: 1n, ofCount: 1n } })),
    ...compareValue("dueDays", countDaysUp(payment.dueSec), lease.dueDays),
    ...compareValue("cureDays", countDaysUp(payment.cureSec), lease.cureDays),
    ...compareValue("lateFee", percent(Number(payment.lateFeeBps)), percent(lease.lateFeeBps)),
    ...amount("deposit", depositAssets, filed.payment.depositAssets),
    ...compareValue("tripleNet", terms.tripleNet, lease.tripleNet),
    ...compareValue("sla", describeCredits(terms.sla), describeCredits(lease.sla)),
    ...(terms.efficiency.maxBps > efficiencyCreditBps
      ? compareValue("efficiencyCredit", percent(Number(terms.efficiency.maxBps)), percent(efficiencyCreditBps))
      : []),
    ...amount("purchase", terms.exit.purchaseAssets, filed.exit.purchaseAssets),
    ...compareExits(letting, filed, { ...scale, first, months }),
    ...(filed.documentHash === ZeroHash ? [] : compareValue("documentHash", terms.documentHash, filed.documentHash)),
  ];
}

/** The lease's month in which the file's begins, and the months from then on. */
type Span = Parameters<typeof compareAmount>[2] & { readonly first: number; readonly months: number };

/** The first month whose rent differs. Only steps as they were signed are sure to fit a file. For others it may have the lowest rent. */
function compareRents(letting: Letting, filed: LeaseTermsJson, { first, months, ...scale }: Span): Difference[] {
  const rents = Array.from({ length: months }, (_, month) => rentAt(letting, first + month));
  const isStepped = rents.some((assets) => assets !== rents[0]);
  const isAsSigned =
    first === 0 && rents[0] === letting.terms.baseRentAssets && letting.periodCount <= letting.terms.periodCount;
  const compared = isStepped && !isAsSigned && filed.rentSteps === undefined ? [rents.reduce(min)] : rents;
  const found = compared.flatMap((assets, month) => {
    const fileAssets = steppedRent(BigInt(filed.baseRentAssets), filed.rentSteps, month);
    const field = month === 0 ? "rent" : `rent[${month}]`;
    // A step is a whole number of basis points of the first rent.
    const isNear = isStepped && assets > fileAssets && assets - fileAssets <= BigInt(filed.baseRentAssets) / BPS + 1n;
    return isNear ? [] : compareAmount(field, [assets, fileAssets], scale);
  });
  return found.slice(0, 1);
}

/** A notice and a fee count only if the lessee can leave. */
function compareExits(letting: Letting, filed: LeaseTermsJson, { first, months, ...scale }: Span): Difference[] {
  const [{ exit }, wanted] = [letting.terms, filed.exit];
  const firmMonths = Math.min(months, Math.max(0, exit.minPeriodCount - first));
  const [isLoose, isFiledLoose] = [firmMonths < months, wanted.minPeriodCount < filed.periodCount];
  const addedCount = countRenewable(letting);
  const fees = [exit.terminationFeeAssets, BigInt(wanted.terminationFeeAssets)] as const;
  return [
    ...(isLoose || isFiledLoose ? compareValue("exit.firmMonths", firmMonths, wanted.minPeriodCount) : []),
    ...(isLoose && isFiledLoose
      ? [
          ...compareValue("exit.noticeDays", countNoticeDays(exit.noticeSec), countNoticeDays(wanted.noticeSec)),
          ...compareAmount("exit.fee", fees, scale),
        ]
      : []),
    ...compareValue("renewal.months", addedCount, wanted.renewalPeriodCount),
    ...(addedCount > 0
      ? compareValue("renewal.rent", percent(Number(exit.renewalRentBps)), percent(wanted.renewalRentBps))
      : []),
  ];
}

function describeCredits(sla: readonly { availabilityBps: number | bigint; creditBps: number | bigint }[]): string {
  const steps = [...sla].map((step) => `${percent(Number(step.creditBps))} < ${percent(Number(step.availabilityBps))}`);
  return `[${steps.join(", ")}]`;
}

const countDaysUp = (sec: bigint) => Math.ceil(Number(sec) / DAY_SEC);
