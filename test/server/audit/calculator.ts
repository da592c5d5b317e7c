import { parseAssets } from "../../../server/protocol/units.ts";

/** Computes a formula of working papers from its text, as a person with a calculator would, in base units. */
export function calculated(formula: string, decimalCount: number): bigint {
  const [, limit, left = "", right = ""] = /^(min|max)\((.*?); (.*)\)$/.exec(formula) ?? [];
  if (limit !== undefined) {
    const [a, b] = [calculated(left, decimalCount), calculated(right, decimalCount)];
    return a < b === (limit === "min") ? a : b;
  }
  const [, upward] = /^ceil\((.*)\)$/.exec(formula) ?? [];
  const added = (upward ?? formula).replace(
    /\(([\d.]+) % \+ ([\d.]+) %\)/,
    (_, index: string, spread: string) => `${(Number(index) + Number(spread)).toFixed(5)} %`,
  );
  const terms = `+ ${added}`.split(/ (?=[+-] )/).map((term) => {
    const [amount = "", ...factors] = term
      .slice(2)
      .replace(/[(),]/g, "")
      .split(/ (?=[×/] )/);
    let [over, under] = [parseAssets(amount, decimalCount), 1n];
    for (const factor of factors) {
      const [sign, number = "", percent] = factor.split(" ");
      if (sign === "/") under *= BigInt(number);
      else if (percent === "%") [over, under] = [over * parseAssets(number, 5), under * 10_000_000n];
      else over *= BigInt(number);
    }
    if (upward !== undefined) over += under - 1n;
    return (term.startsWith("-") ? -over : over) / under;
  });
  return terms.reduce((sum, term) => sum + term);
}
