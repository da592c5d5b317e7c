import type { PublicDeployment } from "../../protocol/deployment.ts";
import { demand } from "../../protocol/refusal.ts";
import type { ActionContext, Field } from "../action.ts";
import { addressField, amountField, optional } from "../fields.ts";

// How people name a class of a facility: by its symbol, or by its index.

/** A class of a facility. Senior classes come first, the residual class is last. */
export interface ClassPlace {
  readonly facility: string;
  readonly classIndex: bigint;
  readonly token: string;
}

export const AMOUNT = { en: "Amount", ja: "金額" };
export const SHARES = { en: "Shares", ja: "口数" };

const classField: Field<ClassPlace> = {
  kind: "symbol",
  label: { en: "Tranche", ja: "トランシェ" },
  about: "symbol of the tranche; or its index in the facility, where 0 is the most senior",
  byDefault: "0",
  suggest: (context) => symbolsOf(context, context.deployment.facilities.flatMap(classesOf)),
  read: (text, context, { facility }: { facility?: string }) => classNamed(context, text, facility),
};

/** The fields that name a class. */
export const CLASS_FIELDS = {
  facility: optional(
    addressField({ en: "Facility", ja: "案件" }, "address of the facility; needed with an index if there are several"),
  ),
  class: classField,
};

/** A number of shares of the class that `CLASS_FIELDS` name. */
export const SHARES_FIELD = amountField(
  SHARES,
  "number of shares, with decimals",
  (earlier: { class: ClassPlace }) => earlier.class.token,
);

/** The class with this symbol or index. Anyone can repeat a symbol, so one that several classes have is refused. */
async function classNamed(context: ActionContext, name: string, facility?: string): Promise<ClassPlace> {
  const { facilities } = context.deployment;
  const listed = facilities.filter(({ address }) => address.toLowerCase() === (facility ?? address).toLowerCase());
  const places = listed.length > 0 || facility === undefined ? listed : await readUnlisted(context, facility);
  if (facility !== undefined) demand(places.length > 0, "Invest_UnknownFacility", { address: facility });
  const all = places.flatMap(classesOf);
  if (/^\d{1,19}$/.test(name)) {
    demand(places.length === 1, "Invest_WhichFacility", { facilityCount: places.length });
    const found = all[Number(name)];
    demand(found !== undefined, "Invest_UnknownClass", { classIndex: BigInt(name), classCount: all.length });
    return found;
  }
  const symbols = await symbolsOf(context, all);
  const named = (names: readonly string[]) => all.filter((_, at) => names[at]!.toLowerCase() === name.toLowerCase());
  // A class also answers to its name in the deal file, where that leaves no doubt.
  const inDeals = symbols.map((symbol) => symbol.replace(/^RB\d+-/, "").replace(/^RES$/, "RESIDUAL"));
  const found = named(symbols).length > 0 ? named(symbols) : named(inDeals);
  demand(found.length === 1, "Invest_WhichClass", { symbol: name.slice(0, 40), classCount: found.length });
  return found[0]!;
}

type Place = Pick<PublicDeployment["facilities"][number], "address" | "classTokens">;

/** A facility that is newer than the deployment file, with its classes; none unless the deployment's factory has made it. */
async function readUnlisted({ contracts }: ActionContext, address: string): Promise<Place[]> {
  if (!(await contracts.facilities.isFacility(address))) return [];
  const facility = contracts.facility(address);
  const length = Number(await facility.classCount());
  return [
    { address, classTokens: await Promise.all(Array.from({ length }, (_, index) => facility.classToken(index))) },
  ];
}

function classesOf({ address, classTokens }: Place): ClassPlace[] {
  return classTokens.map((token, index) => ({ facility: address, classIndex: BigInt(index), token }));
}

function symbolsOf({ contracts }: ActionContext, classes: readonly ClassPlace[]): Promise<string[]> {
  return Promise.all(classes.map(({ token }) => contracts.classToken(token).symbol()));
}
