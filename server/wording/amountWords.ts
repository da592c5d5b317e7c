import { formatAssets } from "../protocol/units.ts";

// Amounts in words, as on a cheque. A wrong decimal mark changes one character of the digits, but the whole sentence.

const ONES = (
  "zero one two three four five six seven eight nine ten " +
  "eleven twelve thirteen fourteen fifteen sixteen seventeen eighteen nineteen"
).split(" ");
const TENS = "twenty thirty forty fifty sixty seventy eighty ninety".split(" ");
const THOUSANDS = ["", " thousand", " million", " billion", " trillion", " quadrillion", " quintillion"];

const KANJI = "〇一二三四五六七八九";
const KANJI_PLACES = ["千", "百", "十", ""];
const MYRIADS = ["", "万", "億", "兆", "京", "垓"];

/** The most digits before the decimal mark that have words here. */
const MAX_DIGIT_COUNT = 21;

/** An amount in base units, in words. One that is too large for words stays in digits. */
export function amountWords(units: bigint, decimalCount: number, language: "en" | "ja"): string {
  const digits = formatAssets(units, decimalCount);
  const [whole = "0", fraction = ""] = digits.split(".");
  if (whole.length > MAX_DIGIT_COUNT) return digits;
  const places = Array.from(fraction, Number);
  if (language === "ja")
    return `${japanese(BigInt(whole))}${fraction === "" ? "" : "点"}${places.map((digit) => KANJI[digit]).join("")}`;
  return [english(BigInt(whole)), ...(fraction === "" ? [] : ["point"]), ...places.map((digit) => ONES[digit])].join(
    " ",
  );
}

function english(whole: bigint): string {
  return spelled(whole, 1000n, (group, place) => `${belowThousand(group)}${THOUSANDS[place]}`).join(" ") || "zero";
}

function belowThousand(count: number): string {
  if (count < 20) return ONES[count]!;
  const rest = count % (count < 100 ? 10 : 100);
  if (count < 100) return `${TENS[Math.floor(count / 10) - 2]}${rest === 0 ? "" : `-${ONES[rest]}`}`;
  return `${ONES[Math.floor(count / 100)]} hundred${rest === 0 ? "" : ` ${belowThousand(rest)}`}`;
}

function japanese(whole: bigint): string {
  return (
    spelled(whole, 10_000n, (group, place) => `${belowMyriad(group, place > 0)}${MYRIADS[place]}`).join("") || "〇"
  );
}

/** Ten and a hundred have no "one" before them. A thousand has it only before 万 and the larger units. */
function belowMyriad(count: number, isBeforeUnit: boolean): string {
  return Array.from(String(count).padStart(KANJI_PLACES.length, "0"), (digit, at) => {
    const place = KANJI_PLACES[at]!;
    if (digit === "0") return "";
    const isBare = digit === "1" && place !== "" && !(place === "千" && isBeforeUnit);
    return `${isBare ? "" : KANJI[Number(digit)]}${place}`;
  }).join("");
}

/** The words of each group of digits that is not zero, the largest first. */
function spelled(whole: bigint, size: bigint, wordsOf: (group: number, place: number) => string): string[] {
  const groups: string[] = [];
  for (let [rest, place] = [whole, 0]; rest > 0n; rest /= size, place++)
    if (rest % size !== 0n) groups.unshift(wordsOf(Number(rest % size), place));
  return groups;
}
