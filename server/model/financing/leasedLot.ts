import { max, min, minus } from "../../protocol/bigints.ts";
import { countryText } from "../../protocol/bytes.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { convertedAssets, DOLLAR, rateRayOf, type ListedToken } from "../../protocol/currencies.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import { BPS } from "../../protocol/units.ts";
import type { LeaseTermsJson } from "../../protocol/leasing/drafts.ts";
import { openedLease } from "../committedRent.ts";
import type { DealCurrency } from "../deal/types.ts";
import { decimalOf } from "../dealFigures.ts";
import { isRentCounted } from "./covenants.ts";
import { LOAN_TERMS, type LeasedLot } from "./loanFile.ts";
import { residualAt } from "./loanValue.ts";
import { lettingOf, lockedDepositOf } from "./price.ts";

/** On exit, the contracts count an index for at most twice its reference. */
const MAX_INDEX_FACTOR = 2;

/**
 * Reads a lot whose model has a curve, and its intact take-or-pay lease in `token`. A lot without the evidence that a loan
 * needs is read as if it had it. A `draft` takes the place of the lease, whose id is then 0.
 */
export async function leasedLotOf(
  contracts: Contracts,
  lotId: bigint,
  token: ListedToken & { readonly dollarDecimalCount: number },
  nowAt: bigint,
  draft?: LeaseTermsJson,
): Promise<LeasedLot> {
  const { registry, valuation } = contracts;
  const rate = rateRayOf(contracts, token.token);
  const [lot, country, level, rates, workingBps, bookAssets, rateRay, leased, lockedDeposit] = await Promise.all([
    registry.lot(lotId),
    registry.country(lotId),
    registry.evidenceClass(lotId),
    valuation.rates(),
    valuation.workingShareBps(lotId),
    valuation.bookAssets(lotId),
    rate,
    draft ? draftedLease(draft) : readLease(contracts, lotId, token.token, nowAt),
    lockedDepositOf(contracts, lotId, rate),
  ]);
  const [{ name }, curve] = await Promise.all([registry.models(lot.modelId), valuation.curve(lot.modelId)]);
  const { leaseId, lease, isRated, terms, status } = leased;
  const isForeign = token.code !== DOLLAR;
  const baseRateBps = Number((isForeign ? await contracts.currencies!.currencyOf(token.token) : rates).baseRateBps);
  const dollarAssets = convertedAssets(10n ** BigInt(token.dollarDecimalCount), rateRay);
  const evidenceClass = Math.max(Number(level), LOAN_TERMS.minEvidenceClass);
  const costAssets = convertedAssets(lot.costAssets, rateRay);
  const aging = { commissionedAt: Number(lot.commissionedAt), residualBps: [...curve.residualBps].map(Number) };
  const byCurve = Number(lot.costAssets) * residualAt(aging, Number(nowAt));
  const isIndexed = curve.referenceWad > 0n && byCurve > 0;
  const partOf = (bps: bigint) => Number(bps) / 10_000;
  const worstBucket = rates.spreadBps.length - 1;
  const ratedBucket = max((await valuation.ratingOf(terms.lessee)).lesseeBucket, BigInt(terms.lesseeBucket));
  const expiries = await Promise.all(
    Array.from({ length: LOAN_TERMS.minEvidenceClass }, (_, index) => registry.levelExpiresAt(lotId, index + 1)),
  );
  const sla = [...terms.sla];
  return {
    lotId,
    leaseId,
    lot: {
      model: name,
      tdpW: Number(lot.tdpW),
      gpuCount: Number(lot.gpuCount),
      country: countryText(country),
      evidenceClass,
    },
    costAssets,
    currency: {
      code: token.code as DealCurrency["code"],
      decimals: token.decimalCount,
      ...(isForeign && { perDollar: decimalOf(dollarAssets / 10n ** BigInt(token.decimalCount - 6)), baseRateBps }),
    },
    collateral: {
      cost: Number(costAssets),
      ...aging,
      indexFactor: isIndexed ? Math.min(MAX_INDEX_FACTOR, Number(bookAssets) / byCurve) : 1,
      countedPart: partOf(workingBps) * partOf(BPS - rates.evidenceHaircutBps[evidenceClass]!),
      workingPart: partOf(workingBps),
      firmPart: partOf(minus(BPS, BigInt(sla.at(-1)?.creditBps ?? 0) + BigInt(terms.efficiency.maxBps))),
      discountRate: (baseRateBps + Number(rates.spreadBps[worstBucket])) / 10_000,
    },
    lease,
    clauses: {
      lessee: terms.lessee,
      bucket: isRated ? Math.min(worstBucket, Number(ratedBucket)) : worstBucket,
      lateFeeBps: Number(terms.payment.lateFeeBps),
      cureDays: Math.ceil(Number(terms.payment.cureSec) / DAY_SEC),
      tripleNet: terms.tripleNet,
      ...(Number(terms.efficiency.maxBps) > 0 && { efficiencyCreditBps: Number(terms.efficiency.maxBps) }),
      ...(BigInt(terms.documentHash) !== 0n && { documentHash: terms.documentHash }),
      sla: sla.map((step) => ({ availabilityBps: Number(step.availabilityBps), creditBps: Number(step.creditBps) })),
    },
    depositAssets: status.depositAssets,
    lockedDeposit,
    unpaidAssets: minus(status.owedAssets, status.prepaidAssets),
    attestedUntilAt: level < LOAN_TERMS.minEvidenceClass ? null : expiries.reduce(min),
    isRated,
  };
}

async function readLease(contracts: Contracts, lotId: bigint, asset: string, nowAt: bigint) {
  const [leaseId, lease, isRated] = await Promise.all([
    contracts.leases.leaseOf(lotId),
    lettingOf(contracts, lotId, asset),
    isRentCounted(contracts, lotId, nowAt),
  ]);
  const { terms, status } = await contracts.leases.lease(leaseId);
  return { leaseId, lease: lease!, isRated, terms, status };
}

/** A draft as it would be just after its opening, with an unrated lessee. */
function draftedLease(terms: LeaseTermsJson) {
  const { dueSec, prepaidMonthCount, depositAssets } = terms.payment;
  const prepaidAssets = BigInt(prepaidMonthCount) * BigInt(terms.baseRentAssets);
  const lease = { ...openedLease(terms), escrowAssets: prepaidAssets, dueSec: BigInt(dueSec) };
  const status = { depositAssets: BigInt(depositAssets), owedAssets: 0n, prepaidAssets };
  return { leaseId: 0n, lease, isRated: false, terms, status };
}
