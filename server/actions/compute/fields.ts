import { hoursOf, rightName, seriesName, type Series } from "../../protocol/compute/book.ts";
import { nextHourAt } from "../../protocol/compute/sale.ts";
import { plainValue } from "../../protocol/files/pasted.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import { HOUR_SEC, formatAssets } from "../../protocol/units.ts";
import { badValue } from "../../wording/typed.ts";
import { amountIn } from "../../wording/typedAmount.ts";
import { bpsIn } from "../../wording/typedRate.ts";
import { chainTimeAt, type ActionContext, type Field, type Input } from "../action.ts";
import { amountOf, optional } from "../fields.ts";
import type { Text } from "../figures.ts";
import { countField, hourField } from "../quantities.ts";
import { accessKeyIn, KEY_FAULTS } from "./accessKey.ts";
import { bookOf, factsOf, rightsOf, seriesOf, type ListingFacts, type RightFacts, type SeriesFacts } from "./book.ts";
import { LABELS } from "./plan.ts";

// The fields of the compute market's actions.

const MAX_PRICE_ASSETS = 2n ** 72n - 1n;
const MAX_ASSETS = 2n ** 128n - 1n;

/** Whole tokens as base units. */
export function assetsIn(text: string, { decimalCount, symbol }: Unit, most = MAX_ASSETS): bigint {
  const assets = amountOf(text, decimalCount, symbol, "Config_NoAmount");
  if (assets > most)
    throw badValue(
      text,
      "It is too large. Give a smaller amount.",
      "大きすぎます。金額を減らしてください。",
      "Config_NoAmount",
    );
  return assets;
}

/** The price of one GPU-hour. */
export function priceIn(text: string, asset: Unit): bigint {
  const assets = assetsIn(text, asset, MAX_PRICE_ASSETS);
  if (assets > 0n) return assets;
  throw badValue(text, "The price of a GPU-hour must be above 0.", "価格は0より大きい値です。", "Config_NoAmount");
}

/** Per cent in a range, as basis points. */
export function percentIn(text: string, leastBps: bigint, mostBps: bigint): bigint {
  const typed = bpsIn(text);
  if (typed.kind === "amount" && leastBps <= typed.units && typed.units <= mostBps) return typed.units;
  const [least, most] = [formatAssets(leastBps, 2), formatAssets(mostBps, 2)];
  const en = `It must be per cent from ${least} to ${most}, with at most two decimals.`;
  throw badValue(text, en, `${least}%から${most}%まで、小数点以下2桁までです。`);
}

/** Dollars for a MWh, in cents. No price has three decimals, so 1,234 may be a slip or two prices, and is refused. */
export function powerCentsIn(text: string): bigint | undefined {
  const typed = amountIn(text, 2, undefined, "USD");
  const isSound = typed.kind === "amount" && typed.units < 10n ** 9n && !/[.,]\d{3}/.test(plainValue(text));
  return isSound ? typed.units : undefined;
}

/** Dollars for a MWh, once or for each hour of a UTC day, as 24 prices in cents. */
export function powerPricesIn(text: string): readonly bigint[] {
  const listed = text.split(text.includes(";") ? ";" : ",");
  const prices = (listed.length === 24 ? listed : [text]).map(powerCentsIn);
  if (prices.every((cents) => cents !== undefined))
    return Array.from({ length: 24 }, (_, hour) => prices[hour % prices.length]!);
  const en = "Give dollars for a MWh like 45.50: one price, or 24 with commas or semicolons between them.";
  throw badValue(text, en, "MWhあたりのドルを45.50の形で、1個、またはカンマ区切りで24個入力してください。");
}

export function assetsField(label: Text, about: string): Field<bigint> {
  return { kind: "amount", label, about, read: (text, { asset }) => assetsIn(text, asset) };
}

export function priceField(label: Text, about: string): Field<bigint> {
  return { kind: "amount", label, about, read: (text, { asset }) => priceIn(text, asset) };
}

export function idField(label: Text, about: string): Field<bigint> {
  return countField(label, about, 1, Number.MAX_SAFE_INTEGER, "id");
}

export function gpusField(about: string, label: Text = LABELS.gpus): Field<bigint> {
  return countField(label, about, 1, 65_535);
}

/** One of some names, whatever its case, as its place among them. */
export function placeField(label: Text, names: readonly string[], about = names.join(", ")): Field<bigint> {
  const read = (text: string) => {
    const place = names.findIndex((name) => name.toLowerCase() === text.toLowerCase());
    demand(place !== -1, "Config_NoChoice", { text: text.slice(0, 60), choices: names.join(", ") });
    return BigInt(place);
  };
  return { kind: "kind", label, about, read, suggest: () => Promise.resolve([...names]) };
}

export const ALLOCATION = idField(LABELS.allocation, "id of the allocation");
export const GPUS = { ...gpusField("number of GPUs"), byDefault: "1" };
export const LIMIT = priceField(LABELS.maxPrice, "most to pay for one GPU-hour");

/** The text of a public key, which the command line reads from a file. No refusal repeats the text, which may be a secret. */
export const KEY: Field<string> = {
  kind: "file",
  label: LABELS.accessKey,
  about: "public SSH key that the operator lets onto the GPUs; everybody can see it",
  read(text) {
    const { key, fault } = accessKeyIn(text);
    if (key === undefined) throw new Refusal("Config_NoAccessKey", KEY_FAULTS[fault!]);
    return key;
  },
};

/** A series by its id in decimal, as the API has it, or by the first hexadecimal digits of that. */
export const SERIES: Field<SeriesFacts> = {
  kind: "name",
  label: { en: "Series", ja: "シリーズ" },
  about: 'name or id of the series, as "list" shows it',
  suggest: async (context) => [...(await bookOf(context)).book.series.values()].map((one) => seriesName(one.seriesId)),
  async read(text, context) {
    const market = await bookOf(context);
    const digits = text.toLowerCase().replace(/^0x/, "");
    const isIt = ({ seriesId }: Series) =>
      String(seriesId) === text || (digits.length >= 6 && seriesId.toString(16).padStart(64, "0").startsWith(digits));
    const found = [...market.book.series.values()].filter(isIt);
    if (found.length === 1) return factsOf(market, found[0]!);
    const en =
      found.length === 0
        ? 'There is no such series; "rackbond compute list --all" shows their names.'
        : 'Several series begin so. Give the whole id, which "rackbond compute list --json" shows.';
    throw badValue(text, en, "シリーズを特定できません。ID全体を入力してください。", "Compute_UnknownSeries");
  },
};

/** One of the account's rights, by its name or id. */
export const RIGHT: Field<RightFacts> = {
  kind: "name",
  label: { en: "Right", ja: "保有GPU時間" },
  about: 'name or id of the right, as "positions" shows it',
  suggest: async (context) => rightsOf(await bookOf(context), context.account).map(({ rightId }) => rightName(rightId)),
  async read(text, context) {
    const held = rightsOf(await bookOf(context), context.account);
    const found = held.filter(({ rightId }) => [rightName(rightId), String(rightId)].includes(text));
    // Anybody can send the account a right, also one whose series was made to have the same short name.
    if (found.length === 1) return found[0]!;
    const en =
      found.length === 0
        ? `${context.account} holds no right of this name; "rackbond compute positions" shows its rights.`
        : `${context.account} holds several rights of this name; "rackbond compute positions --json" shows their ids.`;
    throw badValue(text, en, "保有GPU時間を特定できません。IDを入力してください。", "Compute_UnknownRight");
  },
};

export const LISTING_ID = idField({ en: "Resale", ja: "転売" }, "id of the resale");

export const LISTING: Field<ListingFacts> = {
  ...LISTING_ID,
  about: "buy from another holder",
  async read(text, context, earlier) {
    const listingId = await LISTING_ID.read(text, context, earlier);
    const market = await bookOf(context);
    const listing = market.book.listings.get(listingId);
    if (listing === undefined) throw notListed(listingId);
    const series = seriesOf(market, listing.rightId);
    return { ...hoursOf(series, listing.rightId), listingId, series: factsOf(market, series) };
  },
};

export function notListed(listingId: bigint): Refusal {
  return new Refusal("Compute_NotListed", {
    en: `Listing ${listingId} is not open; "rackbond compute list" shows the others.`,
    ja: `出品${listingId}は終了しています。`,
  });
}

/** The fields that name some hours. */
export const SPAN = {
  from: optional(
    hourField(LABELS.start, 'first hour, such as "2027-01-04 14:00" or "tomorrow 09:00"; default: the next'),
  ),
  hours: optional(countField(LABELS.hourCount, "number of hours", 1, 744)),
  until: optional(hourField(LABELS.end, "end of the last hour, in place of --hours")),
};

export async function spanOf(context: Pick<ActionContext, "provider">, { from, until, hours }: Input<typeof SPAN>) {
  demand((until === undefined) !== (hours === undefined), "Config_NoHours", {
    en: "Say how long with either --hours or --until.",
    ja: "時間数と終了のどちらか一方を入力してください。",
  });
  const fromAt = from ?? nextHourAt(await chainTimeAt(context));
  const untilAt = until ?? fromAt + hours! * HOUR_SEC;
  demand(untilAt > fromAt, "Config_NoHours", {
    en: "The end must be later than the start.",
    ja: "終了は開始より後にしてください。",
  });
  return { fromAt, untilAt };
}
