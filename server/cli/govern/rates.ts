import { InvalidArgumentError } from "commander";
import { Contract, ZeroAddress, encodeBytes32String, formatUnits, isError, parseUnits, toUtf8Bytes } from "ethers";

import { Failure } from "../../base/failure.ts";
import { DOLLAR } from "../../protocol/currencies.ts";
import { demandContract } from "../../protocol/systemContracts.ts";
import { accessOf, type Governance, type Intent, type OfficeCall } from "./authority.ts";
import { timeText } from "./outline.ts";
import { proposing } from "./transactions.ts";

// The verbs for the rates that come from outside: listing a currency with its feed, and publishing a reference rate.

const FEED = [
  "function decimals() view returns (uint8)",
  "function latestRoundData() view returns (uint80, int256, uint256, uint256, uint80)",
];
const MAX_AGE_HOURS = 168n;

export interface ListingFlags {
  readonly feed?: string;
  readonly maxAgeHours?: bigint;
  readonly baseRate?: bigint;
}

/** Reads a percentage with so many decimals. It needs its sign, because 0.04 could mean 4 % too. */
export function percentIn(decimalCount: number, isSigned = false): (text: string) => bigint {
  const form = new RegExp(`^(${isSigned ? "-?" : ""}\\d{1,2}(?:\\.\\d{1,${decimalCount}})?)\\s*%$`);
  return (text) => {
    const [, digits] = form.exec(text.normalize("NFKC").trim().replace(",", ".").replace("−", "-")) ?? [];
    if (digits !== undefined) return parseUnits(digits, decimalCount);
    const range = isSigned ? "between -100 and 100" : "from 0 to below 100";
    throw new InvalidArgumentError(`write a percentage ${range} with at most ${decimalCount} decimals, such as 4.25%`);
  };
}

export function currencyCodeIn(text: string): string {
  if (!/^[a-z]{3}$/i.test(text)) throw new InvalidArgumentError("write the three letters of a currency, such as JPY");
  return text.toUpperCase();
}

export function indexNameIn(text: string): string {
  if (/^[ -~]{1,31}$/.test(text) && text === text.trim()) return text;
  throw new InvalidArgumentError("write its name as deal files do, in at most 31 ASCII characters, such as SOFR");
}

/** Lists a token, or changes its feed, age and base rate. */
export function listing(code: string, token: string, { feed, maxAgeHours, baseRate }: ListingFlags): Intent {
  return async (governance, from) => {
    const currencies = demandContract(governance.contracts, "currencies");
    const isDollar = code === DOLLAR;
    if ([feed, maxAgeHours, baseRate].some((given) => (given === undefined) !== isDollar))
      throw new Failure(
        "Config_Argument",
        `a token in ${code} needs ${isDollar ? "none" : "each"} of --feed, --max-age-hours and --base-rate`,
      );
    if (maxAgeHours !== undefined && (maxAgeHours < 1n || maxAgeHours > MAX_AGE_HOURS))
      throw new Failure("Config_Argument", `--max-age-hours must be from 1 to ${MAX_AGE_HOURS}`);
    if ((await governance.provider.getCode(token)) === "0x")
      throw new Failure("Config_Argument", `there is no token at ${token}; look up its address for this chain`);
    if (feed !== undefined) process.stderr.write(`By this feed, 1 ${code} is ${await priceText(governance, feed)}.\n`);
    const terms = [feed ?? ZeroAddress, (maxAgeHours ?? 0n) * 3600n, baseRate ?? 0n] as const;
    return await madeOrProposed(
      governance,
      from,
      await currencies.list.populateTransaction(token, toUtf8Bytes(code), ...terms),
    );
  };
}

/** Publishes the rate of an index. A mistyped name would be a new index, so the rate before is shown. */
export function publishing(index: string, rateE7: bigint): Intent {
  return async (governance, from) => {
    const rates = demandContract(governance.contracts, "referenceRates");
    const indexId = encodeBytes32String(index);
    const last = await rates.rateBefore(indexId, governance.nowAt + 1);
    process.stderr.write(
      last.publishedAt === 0n
        ? `${index} has no rate yet, so no facility follows it. Check the name.\n`
        : `${index} has been ${formatUnits(last.rateE7, 5)} % since ${timeText(Number(last.publishedAt))}.\n`,
    );
    return await madeOrProposed(governance, from, await rates.publish.populateTransaction(indexId, rateE7));
  };
}

async function madeOrProposed(governance: Governance, from: string, call: OfficeCall): Promise<OfficeCall> {
  return (await accessOf(governance, from, call)).delaySec === 0 ? call : proposing(governance, call);
}

/** A feed's newest price. No contract can see that a feed is quoted the other way round, so a person has to. */
async function priceText({ provider }: Governance, address: string): Promise<string> {
  const feed = new Contract(address, FEED, provider);
  try {
    const decimalCount = (await feed.getFunction("decimals")()) as bigint;
    const [, answer, , pricedAt] = (await feed.getFunction("latestRoundData")()) as [bigint, bigint, bigint, bigint];
    return `${formatUnits(answer, decimalCount)} USD, as of ${timeText(Number(pricedAt))}`;
  } catch (error) {
    if (!isError(error, "CALL_EXCEPTION") && !isError(error, "BAD_DATA")) throw error;
    throw new Failure("Config_Argument", `--feed ${address} gives no price; name a Chainlink feed on this chain`);
  }
}
