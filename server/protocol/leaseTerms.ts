import { Leases__factory } from "../../types/factories/lease/Leases__factory.ts";
import type { LeaseTermsJson } from "./leasing/drafts.ts";
import { hexOf, type Hex } from "./bytes.ts";
import { INTERFACES } from "./contracts.ts";
import { asContractsTake } from "./telemetry/signature.ts";
import { EFFICIENCY_METRICS, PRICINGS } from "./lease.ts";
import { areStepsGentle } from "./leasing/rentSteps.ts";
import type { TypedSigner } from "./order.ts";
import { structDigest, structHash, structOf, typedStruct, type Domain } from "./typed.ts";
import { BPS, DAY_SEC } from "./units.ts";

// The terms of a lease that is not open yet: the form that the contract takes, the lessee's signature, and the errors
// with which the contract would refuse them (contracts/lease/LeaseTerms.sol).

/** The EIP-712 types of the terms, read from the ABI. */
export const TERMS = structOf(Leases__factory.abi, "open", "terms");
export const STEPPED_TERMS = typedStruct("SteppedTerms", {
  SteppedTerms: [
    { name: "terms", type: "Terms" },
    { name: "steps", type: "RentStep[]" },
  ],
  ...TERMS.types,
  ...structOf(Leases__factory.abi, "openWithSteps", "steps").types,
});

const MAX_PERIOD_COUNT = 240;
export const MAX_AHEAD_SEC = 366 * 86_400;
/** The notice of a lease that its lessee cannot terminate. Contracts before 0.4.0 refuse it. */
export const NO_NOTICE_SEC = 2 ** 32 - 1;
const MAX_DUE_SEC = 91 * 86_400;
const MAX_SLA_COUNT = 8;
const MAX_RENT_STEP_COUNT = 10;
const MAX_COUNTRY_COUNT = 16;
const MAX_ASSETS = 2n ** 128n - 1n;
const MAX_DECIMAL_COUNT = 18;
const NOBODY = `0x${"0".repeat(40)}`;

/** Terms as `Leases.open` takes them: without the steps of the rent. */
export function contractTerms({ rentSteps: _, ...terms }: LeaseTermsJson) {
  const { index, efficiency, payment, exit } = terms;
  const { kWhRateAssets } = efficiency;
  return {
    ...terms,
    lotId: BigInt(terms.lotId),
    pricing: PRICINGS.indexOf(terms.pricing),
    startAt: BigInt(terms.startAt),
    baseRentAssets: BigInt(terms.baseRentAssets),
    gpuHourRateAssets: BigInt(terms.gpuHourRateAssets),
    index: { ...index, floorAssets: BigInt(index.floorAssets), capAssets: BigInt(index.capAssets) },
    efficiency: {
      ...efficiency,
      metric: EFFICIENCY_METRICS.indexOf(efficiency.metric),
      kWhRateAssets: BigInt(kWhRateAssets),
    },
    payment: { ...payment, depositAssets: BigInt(payment.depositAssets) },
    exit: {
      ...exit,
      terminationFeeAssets: BigInt(exit.terminationFeeAssets),
      purchaseAssets: BigInt(exit.purchaseAssets),
    },
    countries: terms.countries.map(countryBytes),
  };
}

/** The call of the leases that opens signed terms. */
export function openingData(terms: LeaseTermsJson, signature: string): string {
  const { leases } = INTERFACES;
  return terms.rentSteps === undefined
    ? leases.encodeFunctionData("open", [contractTerms(terms), signature])
    : leases.encodeFunctionData("openWithSteps", [contractTerms(terms), terms.rentSteps, signature]);
}

/** What a lessee signs for terms in the contract's form. */
export function signedOf(terms: Record<string, unknown>, steps: readonly object[] | undefined) {
  return steps === undefined ? { struct: TERMS, value: terms } : { struct: STEPPED_TERMS, value: { terms, steps } };
}

/** A country's code as the contracts store it. */
export function countryBytes(code: string): Hex {
  return hexOf(new TextEncoder().encode(code));
}

/** The digest that the lessee signs. It is also the draft's id. */
export function termsDigest(domain: Domain, terms: LeaseTermsJson): Hex {
  const { struct, value } = signedOf(contractTerms(terms), terms.rentSteps);
  return structDigest(struct, domain, value);
}

/** The key under which `Leases.leaseByTerms` says whether terms were opened or voided. It leaves out the steps. */
export function hashTerms(terms: LeaseTermsJson): Hex {
  return structHash(TERMS, contractTerms(terms));
}

/** The end of a lease's first day, from which its terms cannot be opened. */
export function lapseAtOf({ startAt }: LeaseTermsJson): bigint {
  return BigInt(startAt) + DAY_SEC;
}

/** A lessee's signature of terms. */
export async function signTerms(signer: TypedSigner, domain: Domain, terms: LeaseTermsJson): Promise<Hex> {
  const { struct, value } = signedOf(contractTerms(terms), terms.rentSteps);
  const signature = await signer.signTypedData(domain, struct.types, value);
  return asContractsTake(signature, termsDigest(domain, terms), terms.lessee);
}

/** The amount that the lessee pays when the lease is opened: prepaid rent and deposit. */
export function openingAssets({ baseRentAssets, payment }: LeaseTermsJson): bigint {
  return BigInt(baseRentAssets) * BigInt(payment.prepaidMonthCount) + BigInt(payment.depositAssets);
}

/** The current facts that a lease's terms are checked against. */
export interface TermsPlace {
  readonly nowAt: bigint;
  /** The lot's lien holder, else its operator. */
  readonly payee: string;
  readonly hasLien?: boolean;
  readonly country: string;
  readonly isRetired: boolean;
  readonly assetDecimalCount: number;
}

/** An error with which the contract would refuse the terms, and the field that it is about. */
export interface TermsFault {
  readonly at: string;
  readonly code: string;
}

/**
 * All errors that `Leases.open` has for these terms, in the order of its checks. The contract itself stops at the
 * first.
 */
export function termsFaults(terms: LeaseTermsJson, place: TermsPlace): TermsFault[] {
  const faults: TermsFault[] = [];
  const demand = (isMet: boolean, at: string, code: string) => {
    if (!isMet) faults.push({ at, code });
  };
  const isSized = (assets: string) => BigInt(assets) <= MAX_ASSETS;
  demand(isSame(terms.payee, place.payee), "payee", "Lease_WrongPayee");
  demand(!place.isRetired, "lotId", "Lease_LotRetired");
  demand(!isSame(terms.asset, NOBODY), "asset", "Lease_NoAsset");
  demand(terms.periodCount > 0 && terms.periodCount <= MAX_PERIOD_COUNT, "periodCount", "Lease_BadPeriods");
  const startAt = BigInt(terms.startAt);
  const earliestAt = place.nowAt - (place.nowAt % DAY_SEC);
  demand(startAt % DAY_SEC === 0n, "startAt", "Lease_NotMidnight");
  demand(startAt >= earliestAt, "startAt", "Lease_StartPassed");
  demand(startAt <= earliestAt + BigInt(MAX_AHEAD_SEC), "startAt", "Lease_StartTooFar");
  const rent = terms.pricing === "TakeOrPay" ? "baseRentAssets" : "gpuHourRateAssets";
  demand(isRentSound(terms), rent, "Lease_BadRent");
  demand(isIndexSound(terms, place.assetDecimalCount), "index", "Lease_BadIndex");
  demand(isEfficiencySound(terms.efficiency), "efficiency", "Lease_BadEfficiency");
  demand(isSized(terms.efficiency.kWhRateAssets), "efficiency.kWhRateAssets", "Lease_TooLarge");
  demand(isPaymentSound(terms), "payment", "Lease_BadPayment");
  demand(isSized(terms.payment.depositAssets), "payment.depositAssets", "Lease_TooLarge");
  demand(isExitSound(terms), "exit", "Lease_BadExit");
  demand(isSized(terms.exit.terminationFeeAssets), "exit.terminationFeeAssets", "Lease_TooLarge");
  demand(isSized(terms.exit.purchaseAssets), "exit.purchaseAssets", "Lease_TooLarge");
  const isPlain = terms.pricing === "TakeOrPay" && terms.sla.length === 0 && terms.efficiency.metric === "None";
  demand(!terms.tripleNet || isPlain, "tripleNet", "Lease_NotNet");
  demand(terms.countries.length <= MAX_COUNTRY_COUNT, "countries", "Lease_TooManyCountries");
  const isAllowed = terms.countries.length === 0 || terms.countries.includes(place.country);
  demand(isAllowed, "countries", "Lease_WrongCountry");
  demand(terms.sla.length <= MAX_SLA_COUNT, "sla", "Lease_SlaTooLong");
  const unsorted = terms.sla.findIndex((step, at) => !isStepSound(step, terms.sla[at - 1]));
  demand(unsorted === -1, `sla.${unsorted}`, "Lease_SlaUnsorted");
  demand(areRentStepsSound(terms), "rentSteps", "Lease_BadSteps");
  demand(terms.rentSteps === undefined || place.hasLien !== true, "rentSteps", "Lease_StepsUnderLien");
  return faults;
}

function isSame(address: string, other: string): boolean {
  return address.toLowerCase() === other.toLowerCase();
}

function isRentSound(terms: LeaseTermsJson): boolean {
  const [base, rate] = [BigInt(terms.baseRentAssets), BigInt(terms.gpuHourRateAssets)];
  if (terms.pricing === "TakeOrPay") return base > 0n && base <= MAX_ASSETS && rate === 0n;
  return base === 0n && rate > 0n === (terms.pricing === "Metered") && rate <= MAX_ASSETS;
}

function areRentStepsSound({ rentSteps: steps, pricing, periodCount }: LeaseTermsJson): boolean {
  if (steps === undefined) return true;
  const isRising = steps.every((step, at) => step.fromPeriodIndex < (steps[at + 1]?.fromPeriodIndex ?? periodCount));
  const isCounted = steps.length > 0 && steps.length <= MAX_RENT_STEP_COUNT;
  return pricing === "TakeOrPay" && isCounted && isRising && areStepsGentle(steps);
}

function isIndexSound({ pricing, index }: LeaseTermsJson, assetDecimalCount: number): boolean {
  const [floor, cap] = [BigInt(index.floorAssets), BigInt(index.capAssets)];
  const isSourced = !isSame(index.source, NOBODY);
  if (pricing !== "IndexLinked") return !isSourced && index.participationBps === 0 && floor === 0n && cap === 0n;
  const isPriced = index.participationBps > 0 && cap > 0n && floor <= cap && cap <= MAX_ASSETS;
  return isSourced && isPriced && assetDecimalCount <= MAX_DECIMAL_COUNT;
}

function isEfficiencySound(clause: LeaseTermsJson["efficiency"]): boolean {
  const { targetUnits, sharedBps, maxBps } = clause;
  const rate = BigInt(clause.kWhRateAssets);
  if (clause.metric === "None") return targetUnits === 0 && sharedBps === 0 && maxBps === 0 && rate === 0n;
  return targetUnits > 0 && isPart(sharedBps) && isPart(maxBps) && rate > 0n;
}

function isPart(bps: number): boolean {
  return bps > 0 && bps <= Number(BPS);
}

function isPaymentSound({ pricing, periodCount, payment }: LeaseTermsJson): boolean {
  const { dueSec, lateFeeBps, cureSec, prepaidMonthCount } = payment;
  const isPrepaid = pricing === "TakeOrPay" && prepaidMonthCount <= periodCount;
  const isTimely = dueSec <= MAX_DUE_SEC && cureSec <= MAX_AHEAD_SEC;
  return isTimely && lateFeeBps <= Number(BPS) && (isPrepaid || prepaidMonthCount === 0);
}

/**
 * The exit clause of a lease whose whole term is firm, for a deal file and a draft alike. An option can be used only after
 * the firm months, so it cuts off the last one, and `lastRentAssets` is added to its price.
 */
export function makeFirmExit(lease: {
  periodCount: number;
  renewalPeriodCount: number;
  purchaseAssets: bigint;
  lastRentAssets: bigint;
}) {
  const hasOption = lease.purchaseAssets > 0n;
  const cutAssets = hasOption ? lease.lastRentAssets : 0n;
  return {
    minPeriodCount: Math.max(0, lease.periodCount - Number(hasOption)),
    // A notice of any length could be timed to end an hour into that month, or into a renewal.
    noticeSec: cutAssets > 0n || lease.renewalPeriodCount > 0 ? NO_NOTICE_SEC : 0,
    // Values ignore the notice. With this fee they count the last rent as firm.
    terminationFeeAssets: String(cutAssets),
    purchaseAssets: String(lease.purchaseAssets + cutAssets),
  };
}

function isExitSound({ periodCount, exit }: LeaseTermsJson): boolean {
  const { noticeSec, renewalPeriodCount, renewalRentBps } = exit;
  const isBounded =
    (noticeSec <= MAX_AHEAD_SEC || noticeSec === NO_NOTICE_SEC) && renewalPeriodCount <= MAX_PERIOD_COUNT - periodCount;
  return isBounded && renewalPeriodCount > 0 === renewalRentBps > 0;
}

type SlaStep = LeaseTermsJson["sla"][number];

/** From step to step, the availability must fall and the credit must rise. Both are at most 100 %. */
function isStepSound({ availabilityBps, creditBps }: SlaStep, above: SlaStep | undefined): boolean {
  const isBelow = availabilityBps < (above?.availabilityBps ?? Number(BPS) + 1);
  return isBelow && creditBps > (above?.creditBps ?? 0) && creditBps <= Number(BPS);
}
