import { formatAssets } from "../protocol/units.ts";

// Amounts in words, as on a cheque. A wrong decimal mark changes one character of the digits, but the whole sentence.
// Japanese brokers do not spell amounts out, so there are only English words.

const ONES = (
  "zero one two three four five six seven eight nine ten " +
  "eleven twelve thirteen fourteen fifteen sixteen seventeen eighteen nineteen"
).split(" ");
const TENS = "twenty thirty forty fifty sixty seventy eighty ninety".split(" ");
const THOUSANDS = ["", " thousand", " million", " billion", " trillion", " quadrillion", " quintillion"];

/** The most digits before the decimal mark that have words here. */
const MAX_DIGIT_COUNT = 21;

/** An amount in base units, in words. One that is too large for words stays in digits. */
export function amountWords(units: bigint, decimalCount: number): string {
  const digits = formatAssets(units, decimalCount);
  const [whole = "0", fraction = ""] = digits.split(".");
  if (whole.length > MAX_DIGIT_COUNT) return digits;
  const places = Array.from(fraction, Number);
  return [english(BigInt(whole)), ...(fraction === "" ? [] : ["point"]), ...places.map((digit) => ONES[digit])].join(
    " ",
  );
}

function english(whole: bigint): string {
  const groups: string[] = [];
  for (let [rest, place] = [whole, 0]; rest > 0n; rest /= 1000n, place++)
    if (rest % 1000n !== 0n) groups.unshift(`${belowThousand(Number(rest % 1000n))}${THOUSANDS[place]}`);
  return groups.join(" ") || "zero";
}

function belowThousand(count: number): string {
  if (count < 20) return ONES[count]!;
  const rest = count % (count < 100 ? 10 : 100);
  if (count < 100) return `${TENS[Math.floor(count / 10) - 2]}${rest === 0 ? "" : `-${ONES[rest]}`}`;
  return `${ONES[Math.floor(count / 100)]} hundred${rest === 0 ? "" : ` ${belowThousand(rest)}`}`;
}
