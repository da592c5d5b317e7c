import { formatUnits } from "ethers";

import { printable } from "../../base/apiClient.ts";

// The result of a verb for people: one line per field. A field's name says what it measures (docs/adr/0004-units.md).

/** The decimals of amounts, for printing them. */
export interface Decimals {
  readonly assets: number;
  readonly shares: number;
  readonly vaultShares: number;
}

const USUAL: Decimals = { assets: 6, shares: 6, vaultShares: 12 };

/** Prints a result on standard output. */
export function printForPeople(result: object, isJson: boolean): void {
  const text = isJson ? JSON.stringify(result, asText) : linesOf(result).join("\n");
  process.stdout.write(`${text}\n`);
}

export function asText(_: string, value: unknown): unknown {
  return typeof value === "bigint" ? String(value) : value;
}

/** Amounts with their decimals, times in UTC, nested objects indented. An object may name decimals of its own. */
export function linesOf(result: object, outer = USUAL, indent = ""): string[] {
  const own = result as { decimals?: Decimals; assetDecimalCount?: number; shareDecimalCount?: number };
  const given = own.decimals ?? outer;
  const decimals = {
    assets: own.assetDecimalCount ?? given.assets,
    shares: own.shareDecimalCount ?? own.assetDecimalCount ?? given.shares,
    vaultShares: given.vaultShares,
  };
  return Object.entries(result).flatMap(([name, value]: [string, unknown]) => {
    if (name === "decimals" || name.endsWith("DecimalCount") || (Array.isArray(value) && value.length === 0)) return [];
    if (Array.isArray(value) && typeof value[0] !== "object")
      return [printable(`${indent}${name}: ${value.join(" ")}`)];
    if (typeof value === "object" && value !== null)
      return [value]
        .flat()
        .flatMap((one: object) => [printable(`${indent}${name}:`), ...linesOf(one, decimals, `${indent}  `)]);
    return [printable(`${indent}${name}: ${shown(name, value, decimals)}`)];
  });
}

function shown(name: string, given: unknown, { assets, shares, vaultShares }: Decimals): string {
  const text = given === null ? "none" : `${given as string | number | boolean | bigint}`;
  if (!/^-?\d+$/.test(text)) return text;
  const value = BigInt(text);
  if (/Assets$|^assets$/.test(name)) return formatUnits(value, assets);
  if (/VaultShares$|^vaultShares$/.test(name)) return formatUnits(value, vaultShares);
  if (/supplyShares$/.test(name)) return text; // a part of a market's total, without a unit of its own
  if (/Shares$|^shares$/.test(name)) return formatUnits(value, shares);
  if (name.endsWith("Wad")) return formatUnits(value, 18);
  if (name.endsWith("Bps")) return `${formatUnits(value, 2)} %`;
  if (name.endsWith("At")) return value === 0n ? "never" : new Date(Number(value) * 1000).toISOString();
  return text;
}
