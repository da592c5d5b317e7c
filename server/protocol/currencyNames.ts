// Recognises a currency as people and accounting programs write it: by its code, its sign or its name.

const CODES = Intl.supportedValuesOf("currency");
/** The codes that mean a currency in any text, if they are in upper case. */
const PLAIN_CODES = new Set(
  `USD EUR GBP JPY CAD AUD NZD CHF CNY CNH RMB HKD SGD TWD NTD KRW INR SEK NOK DKK ISK PLN CZK HUF BGN RUB UAH KZT BRL MXN CLP
  AED SAR QAR KWD ILS EGP NGN ZAR THB MYR IDR VND PKR PHP TRY RON RSD COP ARS KES BHD OMR JOD`.split(/\s+/),
);
/** The codes that are also words, makers, people or places. */
const WORD_CODES = /^(?:ALL|AMD|BAM|BOB|BSD|COP|CUP|CVE|GEL|KGS|MAD|MOP|PEN|PHP|RON|RUB|SOS|SVC|TOP|TRY)$/i;
/** The names that several currencies have, or that people have too. */
const LOOSE_NAME =
  /^(?:pound|sterling|peso|franc|franken|rand|won|yuan|kron(?:a|e|or|er)|dirham|riyal|shekel|lira|ruble|baht|ringgit)s?$/i;
const LANGUAGES = ["en", "de", "fr", "es", "ja"];
/** The names that `Intl` does not know. */
const OTHER_NAMES: Readonly<Record<string, readonly string[]>> = {
  USD: ["US$", "$US", "dollar", "United States dollar", "ドル", "USドル", "美元"],
  JPY: ["yen", "円", "円建", "円建て", "JP¥"],
  GBP: ["sterling", "pound sterling"],
  CHF: ["Franken", "SFr"],
  CNY: ["RMB", "CNH", "yuan", "renminbi", "元", "人民币", "人民币元"],
  TWD: ["NTD"],
  KRW: ["원"],
  INR: ["rupee"],
  HUF: ["forint"],
  PLN: ["zloty", "złoty", "zł"],
  CZK: ["Kč"],
};
const SIGN = /^[a-z]{0,3}\p{Sc}$/iu;

/** A name without case, spaces, punctuation and the s of a plural. */
function plainSpelling(text: string): string {
  return text
    .normalize("NFKC")
    .toLowerCase()
    .replace(/(?<=\p{L}{4})s(?!\p{L})|[^\p{L}\p{N}\p{Sc}]/gu, "");
}

let names: ReadonlyMap<string, string> | undefined;

/** Each currency's code, by the plain spelling of the code and of its names. */
function codesByName(): ReadonlyMap<string, string> {
  if (names !== undefined) return names;
  const languages = LANGUAGES.map((language) => new Intl.DisplayNames(language, { type: "currency" }));
  const spellings = (code: string) => [code, ...languages.map((one) => one.of(code)!), ...(OTHER_NAMES[code] ?? [])];
  return (names = new Map(CODES.flatMap((code) => spellings(code).map((name) => [plainSpelling(name), code]))));
}

/** The currency that a whole text names: its code, or the text itself for a sign, which several may share. */
export function findCurrency(text: string): string | undefined {
  const codeOf = (name: string) => codesByName().get(plainSpelling(name));
  const [, code, name = ""] = /^([A-Z]{3})[ :(–-]+(.+)/.exec(text) ?? [];
  if (code !== undefined && codeOf(name) === code) return code; // HUF - Forint
  return codeOf(text) ?? (SIGN.test(text) ? text : undefined);
}

/** Whether a word can hardly mean anything but a currency, or thousands or millions of one, as TEUR does. */
export function isPlainCurrency(word: string): boolean {
  return PLAIN_CODES.has(word) || /^[TkKmM](?:USD|EUR|CHF|GBP|JPY)$/.test(word) || SIGN.test(word);
}

/** Whether a whole text is a currency's code, sign or name, and is rarely anything else. */
export function isClearCurrency(text: string): boolean {
  if (isPlainCurrency(text) || /^(?:Ft|kr|Fr)\.?$/.test(text)) return true;
  if (text.length > 40 || WORD_CODES.test(text) || LOOSE_NAME.test(text)) return false;
  return findCurrency(text) !== undefined;
}

/** Whether a text is a currency where one is expected: beside a number, or after "in". */
export function isLikelyCurrency(text: string): boolean {
  const isCode = CODES.includes(text) && !/^(?:ALL|AMD|KGS|MAD)$/.test(text);
  return isCode || isClearCurrency(text) || LOOSE_NAME.test(text);
}

/** The currency in which amounts are expected. */
export interface OwnCurrency {
  readonly symbol: string;
  readonly spellings: readonly string[];
  /** Whether a text names this currency and nothing else, as "$" and "USD - US Dollar" do. */
  readonly isNamedBy: (text: string) => boolean;
}

/** A currency by its code, or by a stablecoin's symbol, which has the code in it as USDC and JPYC do. */
export function describeCurrency(symbol: string): OwnCurrency {
  const code = CODES.find((one) => symbol.startsWith(one)) ?? CODES.find((one) => symbol.endsWith(one));
  const signs = (["symbol", "narrowSymbol"] as const).flatMap((currencyDisplay) => {
    if (code === undefined) return [];
    const parts = new Intl.NumberFormat("en", { style: "currency", currency: code, currencyDisplay }).formatToParts(1);
    return parts.find(({ type }) => type === "currency")!.value;
  });
  const known = [...codesByName()].flatMap(([name, one]) => (one === code ? name : []));
  const spellings = [symbol, ...signs, ...known].map(plainSpelling).filter((name) => name !== "");
  // NetSuite calls the dollar USA, and 840 is its number in ISO 4217.
  const cells = [...spellings, ...(code === "USD" ? ["usa", "840"] : [])];
  const pattern = new RegExp(`^(?:${cells.join("|").replaceAll("$", "\\$")}){1,3}$`);
  const isNamedBy = (text: string) => text.toLowerCase() === symbol.toLowerCase() || pattern.test(plainSpelling(text));
  return { symbol, spellings, isNamedBy };
}
