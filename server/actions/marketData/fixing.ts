import { answerOrRefusal, type Contracts } from "../../protocol/contracts.ts";
import { nameFlag } from "../../protocol/losses.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import {
  agreeingQuotes,
  dollarText,
  fixArguments,
  jumpText,
  medianWad,
  type IndexLimits,
  type Quote,
  type SignedQuote,
} from "./quotes.ts";

// Decides which days of the GPU price index can be fixed, and with which quotes.

type Index = Contracts["computeIndex"];
type Day = Pick<Quote, "modelId" | "dayAt">;

/** The contract compares a rate with the newest one only if that is at most this much older. */
const MEMORY_SEC = 30n * DAY_SEC;

export interface Fixing extends Day {
  readonly rateWad: bigint;
  readonly quotes: readonly SignedQuote[];
  /** The outliers, and the quotes of a publisher that signed two rates. */
  readonly leftOut: readonly SignedQuote[];
}

export interface UnfixedDay extends Day {
  readonly reason: string;
  /** No later day of the model has a rate, so its index is falling behind. */
  readonly isBehind: boolean;
}

/** A day needs the quotes of more than half of the publishers. */
export function neededCountOf(publisherCount: number, leastCount: bigint): number {
  return Math.max(Number(leastCount), Math.floor(publisherCount / 2) + 1);
}

export async function limitsOf(index: Index): Promise<IndexLimits> {
  const [leastCount, publisherCount, maxSpreadBps, maxDeviationBps] = await Promise.all([
    index.minQuoteCount(),
    index.publisherCount(),
    index.maxSpreadBps(),
    index.maxDeviationBps(),
  ]);
  return { neededCount: neededCountOf(Number(publisherCount), leastCount), maxSpreadBps, maxDeviationBps };
}

/**
 * The error with which the contract refuses one quote; undefined if it accepts the quote. The contract has no view for
 * this. It is given the same quote several times, and objects to the second only after it has checked the first.
 */
export async function refusalOf(index: Index, quote: SignedQuote, limits: IndexLimits): Promise<string | undefined> {
  const copies = Array<SignedQuote>(limits.neededCount).fill(quote);
  const answer = await answerOrRefusal(index.fix.staticCall(...fixArguments(copies)));
  return answer instanceof Refusal && answer.code !== "ComputeIndex_Unsorted" ? answer.code : undefined;
}

/**
 * Sorts valid quotes of open days into the days that can be fixed, oldest first, and those that cannot. The contract
 * accepts any jump on a day before its newest one. Such a day is fixed only if `isJumpAccepted`, because otherwise a
 * rate that was refused today would pass unnoticed tomorrow.
 */
export async function fixingsOf(index: Index, valid: readonly SignedQuote[], isJumpAccepted = false) {
  const limits = await limitsOf(index);
  const fixings: Fixing[] = [];
  const unfixed: UnfixedDay[] = [];
  const sorted = valid.toSorted((a, b) => Number(a.dayAt - b.dayAt));
  for (const [modelId, ofModel] of Map.groupBy(sorted, (quote) => quote.modelId)) {
    let [newestAt, newestWad] = await index.newest(modelId);
    const reasons = new Map<bigint, string>();
    for (const [dayAt, all] of Map.groupBy(ofModel, (quote) => quote.dayAt)) {
      const quotes = chosenOf(all, limits);
      if (typeof quotes === "string") {
        reasons.set(dayAt, quotes);
        continue;
      }
      const [rateWad, isNewest] = [medianWad(quotes), dayAt > newestAt];
      const jump = jumpText(rateWad, newestWad, limits);
      if (jump !== undefined && (isNewest ? dayAt - newestAt <= MEMORY_SEC : !isJumpAccepted)) {
        const remedy = isNewest ? "the index refuses that for 30 days" : `if it is right, add ${nameFlag("rate")}`;
        reasons.set(dayAt, `${jump}; ${remedy}`);
        continue;
      }
      const leftOut = all.filter((quote) => !quotes.some(({ publisher }) => publisher === quote.publisher));
      fixings.push({ modelId, dayAt, rateWad, quotes, leftOut });
      if (isNewest) [newestAt, newestWad] = [dayAt, rateWad];
    }
    for (const [dayAt, reason] of reasons) unfixed.push({ modelId, dayAt, reason, isBehind: dayAt > newestAt });
  }
  return { fixings, unfixed };
}

/** The quotes that fix one day, or the reason why none do. Copies of a quote count once. */
function chosenOf(all: readonly SignedQuote[], limits: IndexLimits): SignedQuote[] | string {
  const quotes: SignedQuote[] = [];
  let doubled = "";
  for (const [publisher, own] of Map.groupBy(all, (quote) => quote.publisher))
    if (own.every(({ rateWad }) => rateWad === own[0]!.rateWad)) quotes.push(own[0]!);
    else doubled += `; ${publisher} signed two rates, so neither counts`;
  const { neededCount, maxSpreadBps } = limits;
  if (quotes.length < neededCount) return `it has ${quotes.length} of the ${neededCount} required quotes${doubled}`;
  const rates = quotes.map(({ publisher, rateWad }) => `${dollarText(rateWad)} by ${publisher}`).join(", ");
  return (
    agreeingQuotes(quotes, limits) ??
    `no ${neededCount} of its quotes lie within ${Number(maxSpreadBps) / 100} % of each other: ${rates}${doubled}`
  );
}
