import { proposeCallPrices } from "../../../server/model/call/callPrices.ts";
import { EXTRA_MONTHS } from "../../../server/model/deal/letting.ts";
import { parseWithRepeats } from "../../../server/model/deal/repeats.ts";
import { resolveDeal } from "../../../server/model/deal/resolve.ts";
import { reviewOf, type Review } from "../../../server/model/deal/review.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { faultText } from "../../../server/model/dealFigures.ts";
import { GPU_CATALOGUE } from "../../../server/protocol/hardware/gpuModels.ts";
import { jsonOf } from "../../../server/protocol/files/json.ts";
import { FileFault } from "../../../server/protocol/files/text.ts";
import { readChosenText } from "../../chosenText.ts";
import { MAX_DEAL_LENGTH } from "../../../server/schemas/applications.ts";

// The form writes a deal file, so a typed deal and a loaded one are read and refused alike.

export type Typed = Record<keyof ReturnType<typeof typedIn>, string | number>;

export interface ReadDeal extends Omit<Review, "faults"> {
  readonly faults: readonly string[];
  /** The rule that each field breaks, if the form has written the file. A rule of no field is under `undefined`. */
  readonly fieldFaults?: ReadonlyMap<keyof Typed | undefined, string>;
}

/** The values of the fields that are chosen from a list. */
export const CHOICES: Partial<Record<keyof Typed, readonly string[]>> = {
  ownership: ["purchase", "loan"],
  currency: ["USD", "EUR", "JPY"],
  model: GPU_CATALOGUE.map(({ name }) => name),
  costPayer: ["operator", "lessee"],
  paymentFrequency: ["monthly", "quarterly", "half-yearly"],
  calendar: ["US", "TARGET", "JP", "weekends", "none"],
};

/** The form's fields, by subject. */
export const GROUPS = {
  deal: ["title", "ownership", "currency", "perDollar", "start", "termMonths"],
  hardware: ["model", "gpus", "country", "cost"],
  lease: ["rentPerGpuHour", "freeMonths", "stepDownPerYear", "dueDays", "costPayer"],
  debt: ["principal", "coupon", "paymentFrequency", "calendar", "callableMonth"],
  protection: ["reserveMonths", "minDscr"],
} as const satisfies Record<string, readonly (keyof Typed)[]>;

export function firstTyped(startOn: string): Typed {
  return typedIn(dealTemplate(startOn));
}

/** The places of the fields that the file has as they are typed. */
const PLACES = {
  ...placeUnder("", "title", "ownership", "start", "termMonths", "paymentFrequency"),
  ...placeUnder("", "reserveMonths", "callableMonth", "minDscr"),
  ...placeUnder("/lots/0", "model", "gpus", "country", "cost"),
  ...placeUnder("/lots/0/lease", "rentPerGpuHour", "freeMonths", "stepDownPerYear", "dueDays"),
  ...placeUnder("/classes/0", "principal", "coupon"),
};

function placeUnder<Name extends string>(place: string, ...names: Name[]) {
  return Object.fromEntries(names.map((name) => [name, `${place}/${name}`])) as Record<Name, string>;
}

const FIELDS_BY_PLACE = new Map<string, keyof Typed>([
  ...Object.entries(PLACES).map(([name, place]) => [place, name as keyof Typed] as const),
  ["/name", "title"],
  ["/currency", "currency"],
  ["/currency/perDollar", "perDollar"],
  ["/calendar", "calendar"],
  ["/classes/0/target", "principal"],
  ["/callPricesBps", "callableMonth"],
  ["/operatingCosts", "costPayer"],
]);

/** A sentence about the form's file, with the labels of the fields for their places. */
export function labelFields(text: string, labels: Record<keyof Typed, string>): string {
  return text.replace(/(?<![^\s(])(?:\/\w+)+/g, (place) => {
    const name = FIELDS_BY_PLACE.get(place);
    return name === undefined ? place : labels[name];
  });
}

/** The form's fields in a file of any shape. */
function typedIn(json: unknown) {
  const valueAt = (path: string) =>
    path
      .split("/")
      .slice(1)
      .reduce((value, key) => (value as Record<string, unknown> | undefined)?.[key], json);
  const at = (path: string, otherwise: string | number = "") => {
    const value = valueAt(path);
    return typeof value === "string" || typeof value === "number" ? value : otherwise;
  };
  const entries = Object.entries(PLACES).map(([name, place]) => [name, at(place)]);
  return {
    ...(Object.fromEntries(entries) as Record<keyof typeof PLACES, string | number>),
    currency: at("/currency/code", at("/currency")),
    perDollar: at("/currency/perDollar", "1"),
    calendar: at("/calendar", "none"),
    costPayer: valueAt("/lots/0/lease/tripleNet") === true ? "lessee" : "operator",
  };
}

/** Whether the form's deal has an equity that a table of call prices could protect. */
function isCallable({ ownership, callableMonth }: Typed): boolean {
  return ownership === "purchase" && String(callableMonth).trim() !== "";
}

/** The form's file. Its table of call prices follows every change of the other fields. */
export function fileOf(typed: Typed): object {
  const file = writeTerms(typed);
  const callPricesBps = isCallable(typed) ? proposeFor(file) : undefined;
  return { ...file, ...(callPricesBps && { callPricesBps }) };
}

function proposeFor(json: unknown): number[] | undefined {
  const { deal, reading } = resolveDeal(json);
  return reading.faults.length === 0 ? proposeCallPrices(deal) : undefined;
}

function writeTerms(typed: Typed): object {
  const { title, currency, start, termMonths, paymentFrequency, reserveMonths, model, gpus, country, cost } = typed;
  const { ownership, rentPerGpuHour, freeMonths, stepDownPerYear, dueDays, principal, coupon } = typed;
  const { perDollar, calendar, minDscr, callableMonth } = typed;
  const name =
    String(title)
      .toLowerCase()
      .match(/[a-z0-9]+/g)
      ?.join("-")
      .slice(0, 41) ?? "deal";
  const tripleNet = typed.costPayer === "lessee";
  const lease = { rentPerGpuHour, freeMonths, stepDownPerYear, dueDays, ...(tripleNet && { tripleNet }) };
  return {
    name,
    title,
    ownership,
    currency: currency === "USD" ? currency : { code: currency, perDollar },
    start,
    termMonths,
    paymentFrequency,
    ...(calendar !== "none" && { calendar }),
    lots: [{ model, gpus, country, cost, lease }],
    ...(!tripleNet && { operatingCosts: {} }),
    classes: [{ principal, coupon }],
    reserveMonths,
    minDscr,
    ...(String(callableMonth).trim() !== "" && { callableMonth }),
    letting: { extraMonths: EXTRA_MONTHS },
  };
}

export function textOf(typed: Typed): string {
  return JSON.stringify(fileOf(typed), null, 2);
}

/** The form that writes this file; undefined if the file says anything that the form cannot. */
export function typedOf(text: string): Typed | undefined {
  try {
    const json = jsonOf(new TextEncoder().encode(text), parseWithRepeats);
    const typed = typedIn(json);
    const isListed = Object.entries(CHOICES).every(([key, values]) =>
      values.includes(String(typed[key as keyof Typed])),
    );
    return isListed && JSON.stringify(fileOf(typed)) === JSON.stringify(json) ? typed : undefined;
  } catch (error) {
    if (!(error instanceof FileFault)) throw error;
    return undefined;
  }
}

export function readText(text: string): ReadDeal {
  try {
    const review = reviewOf(jsonOf(new TextEncoder().encode(text), parseWithRepeats));
    const faults = review.faults.map(({ path, value, rule }) => faultText(path, value, rule));
    // A word in the place of the debt is first read as its kind of repayment, so the last fault of a field counts.
    const fieldFaults = new Map(review.faults.map(({ path, rule }) => [FIELDS_BY_PLACE.get(path), rule]));
    return { ...review, faults, fieldFaults };
  } catch (error) {
    if (!(error instanceof FileFault)) throw error;
    return { deal: undefined, faults: [error.in("JSON")], summary: [], notes: [] };
  }
}

/** No encoding needs more for a character. */
const MAX_FILE_BYTES = 4 * MAX_DEAL_LENGTH;

/** The text of a deal file that the visitor has chosen. */
export async function fileText(file: File, tooLong: (maxLength: number) => string): Promise<string> {
  if (file.size > MAX_FILE_BYTES) throw new Error(tooLong(MAX_DEAL_LENGTH));
  return await readChosenText(file);
}
