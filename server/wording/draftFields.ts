import { makeFirmExit } from "../protocol/leaseTerms.ts";
import type { LeaseTermsJson } from "../protocol/leasing/drafts.ts";
import { steppedRent } from "../protocol/leasing/rentSteps.ts";
import { DAY_SEC } from "../protocol/seconds.ts";
import { countryCodesOf } from "./countries.ts";
import type { Fault } from "./typed.ts";
import { typedAddress } from "./typedAddress.ts";
import { amountFault, numberIn, type TypedAmount, amountIn } from "./typedAmount.ts";
import { bpsIn } from "./typedRate.ts";
import { typedDayStart } from "./typedTime.ts";

// Converts the fields of the lease form, or the options of the command, to the terms of a lease.

/** One step of the service levels, in percent. */
export interface StepFields {
  readonly availability: string;
  readonly credit: string;
}

/** The form's fields as text. The form uses days and percent; terms have seconds and basis points. */
export interface DraftFields {
  readonly lotId: string;
  readonly lessee: string;
  readonly pricing: LeaseTermsJson["pricing"];
  readonly startDay: string;
  readonly months: string;
  readonly baseRent: string;
  /** Pairs such as 13:90: from this month on, counted from 1, so many percent of the rent. */
  readonly rentSteps: string;
  readonly gpuHourRate: string;
  readonly indexShare: string;
  readonly indexFloor: string;
  readonly indexCap: string;
  readonly metric: LeaseTermsJson["efficiency"]["metric"];
  readonly target: string;
  readonly sharedSaving: string;
  readonly maxSaving: string;
  readonly kWhRate: string;
  readonly dueDays: string;
  readonly lateFee: string;
  readonly cureDays: string;
  readonly prepaidMonths: string;
  readonly deposit: string;
  /** Empty if the lessee cannot leave early. The notice and the termination fee then count for nothing. */
  readonly minMonths: string;
  readonly noticeDays: string;
  readonly renewalMonths: string;
  readonly renewalRent: string;
  readonly terminationFee: string;
  readonly purchase: string;
  readonly isTripleNet: boolean;
  readonly isRelated: boolean;
  readonly bucket: string;
  /** Names or codes, separated by commas. */
  readonly countries: string;
  readonly sla: readonly StepFields[];
  readonly documentHash: string;
}

export type DraftField = keyof DraftFields;

/** The parts of the terms that are not in the form. */
export interface DraftPlace {
  readonly payee: string;
  readonly asset: string;
  readonly assetDecimalCount: number;
  /** The symbol or the currency of the token, which an amount may name. */
  readonly assetSymbol?: string;
  /** The source of an index-linked rate. */
  readonly indexSource: string;
  readonly salt: string;
}

/** A field whose text cannot be read as the required type. */
export interface FieldFault {
  readonly at: DraftField;
  readonly what: "number" | "whole" | "address" | "day" | "country" | "hash" | "steps";
  /** The two amounts that the text can mean. */
  readonly meanings?: readonly [string, string];
  /** The cause, where the reader can say more than `what` does. */
  readonly cause?: Fault;
}

const NOBODY = `0x${"0".repeat(40)}`;
const NO_HASH = `0x${"0".repeat(64)}`;
const MAX_U32 = 0xffff_ffff;
const MAX_BPS = 65_535;

/** The defaults of a deal file's lease, so that a facility gets the rent that its file counts: no exit, and no credits. */
export const USUAL: DraftFields = {
  lotId: "",
  lessee: "",
  pricing: "TakeOrPay",
  startDay: "",
  months: "36",
  baseRent: "",
  rentSteps: "",
  gpuHourRate: "",
  indexShare: "90",
  indexFloor: "",
  indexCap: "",
  metric: "None",
  target: "",
  sharedSaving: "50",
  maxSaving: "10",
  kWhRate: "",
  dueDays: "10",
  lateFee: "12",
  cureDays: "20",
  prepaidMonths: "0",
  deposit: "0",
  minMonths: "",
  noticeDays: "30",
  renewalMonths: "0",
  renewalRent: "",
  terminationFee: "0",
  purchase: "0",
  isTripleNet: false,
  isRelated: false,
  bucket: "4",
  countries: "",
  sla: [],
  documentHash: "",
};

/** The terms from the form, or the list of fields that cannot be read. `locale` decides about decimal marks. */
export function termsFromFields(
  fields: DraftFields,
  place: DraftPlace,
  locale?: string,
): LeaseTermsJson | FieldFault[] {
  const faults: FieldFault[] = [];
  const refuse = (at: DraftField, what: FieldFault["what"]) => void faults.push({ at, what });
  /** A decimal number in units of its last digit. */
  const units = (at: DraftField, what: "number" | "whole", typed: TypedAmount): bigint => {
    if (typed.kind === "amount") return typed.units;
    if (typed.kind === "two") faults.push({ at, what, meanings: typed.meanings });
    else if (typed.currency === undefined) refuse(at, what);
    else faults.push({ at, what, cause: amountFault(typed, place.assetDecimalCount, place.assetSymbol) });
    return 0n;
  };
  const atMost = (max: number, at: DraftField, what: "number" | "whole", value: bigint): number => {
    if (value <= BigInt(max)) return Number(value);
    refuse(at, what);
    return 0;
  };
  const assets = (at: DraftField): string =>
    String(units(at, "number", amountIn(fields[at] as string, place.assetDecimalCount, locale, place.assetSymbol)));
  const whole = (at: DraftField, factor = 1, max = MAX_U32): number =>
    atMost(max, at, "whole", units(at, "whole", numberIn(fields[at] as string, 0, locale)) * BigInt(factor));
  const bps = (at: DraftField, text = fields[at] as string): number =>
    atMost(MAX_BPS, at, "number", units(at, "number", bpsIn(text)));
  const typedTarget = fields.metric === "Pue" ? bpsIn(fields.target, "x") : numberIn(fields.target, 0, locale);
  const target = (): number => atMost(MAX_U32, "target", "number", units("target", "number", typedTarget));
  const isLinked = fields.pricing === "IndexLinked";
  const isMeasured = fields.metric !== "None";
  const [start, lessee] = [typedDayStart(fields.startDay), typedAddress(fields.lessee)];
  if (start.fault !== undefined) faults.push({ at: "startDay", what: "day", cause: start.fault });
  if (lessee.fault !== undefined) faults.push({ at: "lessee", what: "address", cause: lessee.fault });
  if (fields.lotId === "") refuse("lotId", "whole");
  const countries = countryCodesOf(fields.countries);
  if (countries === undefined) refuse("countries", "country");
  const documentHash = fields.documentHash.trim().toLowerCase() || NO_HASH;
  if (!/^0x[0-9a-f]{64}$/.test(documentHash)) refuse("documentHash", "hash");
  const renewalPeriodCount = whole("renewalMonths");
  const [periodCount, purchaseAssets] = [whole("months"), assets("purchase")];
  const written = fields.minMonths.trim() !== "" && {
    minPeriodCount: whole("minMonths"),
    noticeSec: whole("noticeDays", DAY_SEC),
    terminationFeeAssets: assets("terminationFee"),
    purchaseAssets,
  };
  const rentSteps = rentStepsIn(fields.rentSteps);
  if (rentSteps === null) refuse("rentSteps", "steps");
  const baseRentAssets = fields.pricing === "TakeOrPay" ? assets("baseRent") : "0";
  const lastRentAssets = steppedRent(BigInt(baseRentAssets), rentSteps ?? undefined, periodCount - 1);
  const terms: LeaseTermsJson = {
    lotId: fields.lotId,
    lessee: lessee.value ?? NOBODY,
    payee: place.payee,
    asset: place.asset,
    pricing: fields.pricing,
    startAt: String(start.value ?? 0),
    periodCount,
    baseRentAssets,
    gpuHourRateAssets: fields.pricing === "Metered" ? assets("gpuHourRate") : "0",
    index: {
      source: isLinked ? place.indexSource : NOBODY,
      participationBps: isLinked ? bps("indexShare") : 0,
      floorAssets: isLinked ? assets("indexFloor") : "0",
      capAssets: isLinked ? assets("indexCap") : "0",
    },
    efficiency: {
      metric: fields.metric,
      targetUnits: isMeasured ? target() : 0,
      sharedBps: isMeasured ? bps("sharedSaving") : 0,
      maxBps: isMeasured ? bps("maxSaving") : 0,
      kWhRateAssets: isMeasured ? assets("kWhRate") : "0",
    },
    payment: {
      dueSec: whole("dueDays", DAY_SEC),
      lateFeeBps: bps("lateFee"),
      cureSec: whole("cureDays", DAY_SEC),
      prepaidMonthCount: fields.pricing === "TakeOrPay" ? whole("prepaidMonths") : 0,
      depositAssets: assets("deposit"),
    },
    exit: {
      ...makeFirmExit({ periodCount, renewalPeriodCount, purchaseAssets: BigInt(purchaseAssets), lastRentAssets }),
      ...written,
      renewalPeriodCount,
      renewalRentBps: renewalPeriodCount > 0 ? bps("renewalRent") : 0,
    },
    tripleNet: fields.isTripleNet,
    relatedParty: fields.isRelated,
    lesseeBucket: whole("bucket", 1, 255),
    countries: countries ?? [],
    sla: fields.isTripleNet
      ? []
      : fields.sla.map(({ availability, credit }) => ({
          availabilityBps: bps("sla", availability),
          creditBps: bps("sla", credit),
        })),
    documentHash,
    salt: place.salt,
    ...(rentSteps && { rentSteps }),
  };
  return faults.length > 0 ? faults : terms;
}

/** Undefined for no steps, null for a text that cannot be read. A comma ends a pair only before the next month. */
function rentStepsIn(text: string): LeaseTermsJson["rentSteps"] | null {
  const plain = text.normalize("NFKC").trim();
  if (plain === "") return undefined;
  const steps = [];
  for (const pair of plain.split(/(?<![,;、\s])[,;、\s]+(?=\d+\s*:)/)) {
    const [, month, percent = ""] = /^([1-9]\d{0,3})\s*:\s*([\d.,]+)\s*%?$/.exec(pair) ?? [];
    const typed = bpsIn(percent);
    if (typed.kind !== "amount" || typed.units > MAX_BPS) return null;
    steps.push({ fromPeriodIndex: Number(month) - 1, rentBps: Number(typed.units) });
  }
  return steps;
}

const FIELDS: readonly (readonly [at: string, field: DraftField])[] = [
  ["payee", "lotId"],
  ["lotId", "lotId"],
  ["asset", "lotId"],
  ["periodCount", "months"],
  ["startAt", "startDay"],
  ["baseRentAssets", "baseRent"],
  ["gpuHourRateAssets", "gpuHourRate"],
  ["rentSteps", "rentSteps"],
  ["index", "indexCap"],
  ["efficiency.kWhRateAssets", "kWhRate"],
  ["efficiency", "target"],
  ["payment.depositAssets", "deposit"],
  ["payment", "prepaidMonths"],
  ["exit.terminationFeeAssets", "terminationFee"],
  ["exit.purchaseAssets", "purchase"],
  ["exit", "renewalRent"],
  ["tripleNet", "isTripleNet"],
  ["countries", "countries"],
];

/** The form's field for a part of the terms. */
export function fieldOf(at: string): DraftField {
  return FIELDS.find(([part]) => part === at)?.[1] ?? (at.startsWith("sla") ? "sla" : "lotId");
}
