import { id } from "ethers";

import { chainTimeAt, stepOf } from "../../actions/action.ts";
import { fixingsOf, limitsOf, refusalOf } from "../../actions/marketData/fixing.ts";
import { dollarText, fixArguments, type Quote, type SignedQuote } from "../../actions/marketData/quotes.ts";
import { modelNames } from "../../actions/operator/events.ts";
import { dayText } from "../../model/risk/figureWords.ts";
import { isAccepted, type Accepting } from "../../protocol/losses.ts";
import { counted } from "../../protocol/plural.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import { plainLines } from "../printer.ts";
import type { VerbContext, VerbResult } from "../verb.ts";
import { quoteFilesIn, readQuote } from "./quoteFiles.ts";

/** An index-linked lease waits for the rate of a month's first day until ten days after that month. */
const LOOK_BACK_SEC = 45n * DAY_SEC;

const REFUSALS: Readonly<Record<string, string>> = {
  ComputeIndex_NotListed: "its publisher is not listed",
  ComputeIndex_BadRate: "its rate is zero",
  ComputeIndex_BadSignature: "its signature is wrong; the file was changed, or signed for another deployment",
};

export interface FixingFlags extends Accepting {
  readonly quotes: string;
}

/** Fixes every recent day for which a folder has enough quotes. A bad file or day does not stop the others. */
export async function fixDays(context: VerbContext, flags: FixingFlags): Promise<VerbResult> {
  const { computeIndex } = context.contracts;
  const models = new Map((await modelNames(context)).map((name) => [id(name), name]));
  const { valid, refused, earlyCount } = await openQuotes(context, flags.quotes, models);
  const { fixings, unfixed } = await fixingsOf(computeIndex, valid, isAccepted(flags, "rate"));
  const nameOf = ({ modelId, dayAt }: Pick<Quote, "modelId" | "dayAt">) => `${models.get(modelId)!}, ${dayText(dayAt)}`;
  const notes = [
    ...refused.map(({ file, reason }) => `${file} is not used: ${reason}`),
    ...fixings
      .flatMap(({ leftOut }) => leftOut)
      .map((one) => `${nameOf(one)}: ${dollarText(one.rateWad)} by ${one.publisher} is left out`),
    ...unfixed.map((day) => `${nameOf(day)} cannot be fixed: ${day.reason}`),
    ...(earlyCount > 0 ? [`${counted(earlyCount, "quote")} must wait until the day is over (UTC)`] : []),
    ...(valid.length === 0 ? [`${flags.quotes} has nothing to fix now`] : []),
  ];
  if (notes.length > 0) process.stderr.write(plainLines(notes));
  const result = await context.carryOut(async () => ({
    steps: await Promise.all(
      fixings.map((day) =>
        stepOf(
          { en: `Fix ${nameOf(day)}`, ja: `${nameOf(day)}を確定` },
          computeIndex.fix.populateTransaction(...fixArguments(day.quotes)),
        ),
      ),
    ),
    effects: fixings.map((day) => ({ label: { en: nameOf(day), ja: nameOf(day) }, after: dollarText(day.rateWad) })),
    preview: {
      fixed: fixings.map(({ modelId, dayAt, rateWad, quotes }) => ({
        model: models.get(modelId),
        dayAt,
        rateWad,
        quoteCount: quotes.length,
      })),
      unfixed: unfixed.map(({ modelId, dayAt, reason }) => ({ model: models.get(modelId), dayAt, reason })),
      refused,
    },
  }));
  return refused.length > 0 || unfixed.some(({ isBehind }) => isBehind) ? { ...result, isAmiss: true } : result;
}

/** The quotes of recent days that have no rate yet, each checked by the contract. */
async function openQuotes(context: VerbContext, folder: string, models: ReadonlyMap<string, string>) {
  const { computeIndex } = context.contracts;
  const [nowAt, limits] = await Promise.all([chainTimeAt(context), limitsOf(computeIndex)]);
  const valid: SignedQuote[] = [];
  const refused: { file: string; reason: string }[] = [];
  const fixedDays = new Set<string>();
  let earlyCount = 0;
  for (const file of quoteFilesIn(folder, nowAt - LOOK_BACK_SEC)) {
    const quote = readQuote(file);
    if (typeof quote === "string" || !models.has(quote.modelId)) {
      refused.push({ file, reason: typeof quote === "string" ? quote : "its model is not registered" });
      continue;
    }
    const day = `${quote.modelId} ${quote.dayAt}`;
    if (fixedDays.has(day)) continue;
    const code = await refusalOf(computeIndex, quote, limits);
    if (code === undefined) valid.push(quote);
    else if (code === "ComputeIndex_Fixed") fixedDays.add(day);
    else if (code === "ComputeIndex_DayNotOver") earlyCount++;
    else refused.push({ file, reason: REFUSALS[code] ?? code });
  }
  return { valid, refused, earlyCount };
}
