import { codeText, type ListedToken } from "../../protocol/currencies.ts";
import { WAD } from "../../protocol/units.ts";
import type { IncomeEvent } from "./facts.ts";

// Keeps the listed tokens, their daily fixings and their converted indices, from events (docs/rules/rates.md).

export function openCurrencies() {
  const tokens = new Map<string, ListedToken>();
  const fixings: { readonly token: string; readonly dayAt: bigint; readonly priceWad: bigint }[] = [];
  const indices = new Map<string, { readonly source: string; readonly token: string }>();
  return {
    add({ name, args }: IncomeEvent): void {
      if (name === "RateFixed") fixings.push(args);
      else if (name === "IndexConverted") indices.set(args.index, args);
      else if (name === "CurrencyListed")
        tokens.set(args.token, {
          token: args.token,
          code: codeText(args.code),
          decimalCount: Number(args.decimalCount),
        });
    },
    listed: (token: string) => tokens.get(token),
    /** The index in dollars behind an index. */
    sourceOf: (index: string) => indices.get(index)?.source ?? index,
    /** The rate of an index for a day on which its source has this rate; 0 if there is none. */
    convertedWad(index: string, sourceWad: bigint, dayAt: bigint): bigint {
      const token = indices.get(index)?.token;
      if (token === undefined) return sourceWad;
      const fixing = fixings.findLast((one) => one.token === token && one.dayAt <= dayAt);
      return fixing === undefined ? 0n : (sourceWad * WAD) / fixing.priceWad;
    },
  };
}
