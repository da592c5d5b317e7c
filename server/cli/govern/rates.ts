import { InvalidArgumentError } from "commander";
import { Contract, ZeroAddress, encodeBytes32String, formatUnits, isError, toUtf8Bytes } from "ethers";

import { neededCountOf } from "../../actions/marketData/fixing.ts";
import { readAtMost } from "../../base/boundedFile.ts";
import { Failure } from "../../base/failure.ts";
import { unreadableText } from "../../base/unreadable.ts";
import { dayText } from "../../model/risk/figureWords.ts";
import { DOLLAR } from "../../protocol/currencies.ts";
import { demandAccepted, type Accepting } from "../../protocol/losses.ts";
import { counted } from "../../protocol/plural.ts";
import { demandContract } from "../../protocol/systemContracts.ts";
import { twoMeanings } from "../../wording/typedAmount.ts";
import { INDEX_NAME_RULE, indexNamed } from "../../wording/typedIndex.ts";
import { rateIn } from "../../wording/typedRate.ts";
import { averageOf, MAX_FED_BYTES, newestFedRate, type Average } from "../marketData/fedFile.ts";
import { visible } from "../printer.ts";
import type { Governance, Intent } from "./authority.ts";
import { timeText } from "./outline.ts";
import { madeOrProposed } from "./transactions.ts";

// The verbs for the rates that come from outside: listing a currency with its feed, publishing a reference rate, and
// listing the publishers of the GPU price index.

const FEED = [
  "function decimals() view returns (uint8)",
  "function latestRoundData() view returns (uint80, int256, uint256, uint256, uint80)",
];
const MAX_AGE_HOURS = 168n;
/** One percentage point. A central bank seldom moves its rate by more at once. */
const USUAL_MOVE_E7 = 100_000n;
/** The default cap of a floating coupon. */
const USUAL_MOST_E7 = 2_000_000n;

export interface ListingFlags {
  readonly feed?: string;
  readonly maxAgeHours?: bigint;
  readonly baseRate?: bigint;
}

export interface PublishingFlags extends Accepting {
  readonly rate?: bigint;
  readonly file?: string;
  readonly average?: Average;
  readonly exactName?: boolean;
}

/** Reads a percentage with so many decimals. It needs its sign, because 0.04 could mean 4 % too. */
export function percentIn(decimalCount: number, isSigned = false): (text: string) => bigint {
  const limit = 100n * 10n ** BigInt(decimalCount);
  return (text) => {
    const typed = rateIn(text, decimalCount);
    if (typed.kind === "two") throw new InvalidArgumentError(`it ${twoMeanings(typed.meanings)}`);
    if (typed.kind === "amount" && typed.units < limit && typed.units > (isSigned ? -limit : -1n)) return typed.units;
    const range = isSigned ? "between -100 and 100" : "from 0 to below 100";
    throw new InvalidArgumentError(`write a percentage ${range} with at most ${decimalCount} decimals, such as 4.25%`);
  };
}

export function currencyCodeIn(text: string): string {
  if (!/^[a-z]{3}$/i.test(text)) throw new InvalidArgumentError("write the three letters of a currency, such as JPY");
  return text.toUpperCase();
}

/** Checks a name and keeps it as typed, because the chain may know the index in that spelling. */
export function indexNameIn(text: string): string {
  if (indexNamed(text) !== undefined || fitsChain(text)) return text;
  throw new InvalidArgumentError(`write ${INDEX_NAME_RULE}`);
}

function fitsChain(name: string): boolean {
  return name.trim() !== "" && !/\p{C}/u.test(name) && toUtf8Bytes(name).length < 32;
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
export function publishing(typed: string, flags: PublishingFlags): Intent {
  return async (governance, from) => {
    const rates = demandContract(governance.contracts, "referenceRates");
    const lastOf = (name: string) => rates.rateBefore(encodeBytes32String(name), governance.nowAt + 1);
    const hasRate = async (name: string) => fitsChain(name) && (await lastOf(name)).publishedAt !== 0n;
    const index = flags.exactName === true ? typed : await spellingOf(typed, hasRate);
    if (index === undefined || !fitsChain(index)) throw new Failure("Config_Argument", `write ${INDEX_NAME_RULE}`);
    const rateE7 = flags.rate ?? rateInFile(flags, index, governance.nowAt);
    const [indexId, last] = [encodeBytes32String(index), await lastOf(index)];
    process.stderr.write(
      last.publishedAt === 0n
        ? `${index} has no rate yet, so no facility follows it. Check the name.\n`
        : `${index} has been ${formatUnits(last.rateE7, 5)} % since ${timeText(Number(last.publishedAt))}.\n`,
    );
    const [usualE7, why] =
      last.publishedAt === 0n
        ? [USUAL_MOST_E7, "unusual for an index"]
        : [USUAL_MOVE_E7, "more than one point from the last rate"];
    if (rateE7 > last.rateE7 + usualE7 || rateE7 < last.rateE7 - usualE7)
      demandAccepted(flags, [{ loss: "rate", en: `${formatUnits(rateE7, 5)} % is ${why}.` }]);
    return await madeOrProposed(governance, from, await rates.publish.populateTransaction(indexId, rateE7));
  };
}

function rateInFile({ file, average }: PublishingFlags, index: string, nowAt: number): bigint {
  if (file === undefined)
    throw new Failure("Config_Missing", "give the rate with --rate, or the New York Fed's file with --file");
  try {
    const { dayAt, rateE7 } = newestFedRate(readAtMost(file, MAX_FED_BYTES), index.toUpperCase(), nowAt, average);
    const days = averageOf(index.toUpperCase(), average);
    const what = days === undefined ? "overnight rate" : `${days}-day average`;
    process.stderr.write(`The newest ${what} in ${file} is ${formatUnits(rateE7, 5)} %, of ${dayText(dayAt)}.\n`);
    return rateE7;
  } catch (error) {
    throw new Failure(
      "Config_RateFile",
      `${visible(unreadableText(file, error))} (or give the rate itself with --rate)`,
    );
  }
}

/** Lists a publisher of the GPU price index, or takes it off the list. Each change can move the quorum. */
export function listingPublisher(publisher: string, isListed: boolean): Intent {
  return async (governance, from) => {
    const { computeIndex } = governance.contracts;
    if ((await computeIndex.isPublisher(publisher)) === isListed)
      throw new Failure(
        "Config_Argument",
        `${publisher} is ${isListed ? "already" : "not"} a publisher; rackbond index status lists them`,
      );
    const count = Number(await computeIndex.publisherCount()) + (isListed ? 1 : -1);
    const neededCount = neededCountOf(count, await computeIndex.minQuoteCount());
    process.stderr.write(`With ${counted(count, "publisher")}, a day needs ${counted(neededCount, "quote")}.\n`);
    if (!isListed && count < neededCount)
      process.stderr.write(
        "No day can be fixed then, and values that follow the index become stale within five days. List another publisher first.\n",
      );
    const call = await computeIndex.listPublisher.populateTransaction(publisher, isListed);
    return await madeOrProposed(governance, from, call);
  };
}

/** The name as deal files spell it, unless rates exist under the typed spelling, which a facility may follow. */
async function spellingOf(typed: string, hasRate: (name: string) => Promise<boolean>): Promise<string | undefined> {
  const usual = indexNamed(typed);
  if (usual === typed || !(await hasRate(typed))) return usual;
  if (usual === undefined || !(await hasRate(usual))) return typed;
  throw new Failure(
    "Config_Argument",
    `"${typed}" and "${usual}" are two indices on this chain. Add --exact-name for the first, or write the second.`,
  );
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
