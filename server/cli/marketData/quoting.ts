import { existsSync } from "node:fs";

import { id } from "ethers";

import { chainTimeAt, pinned } from "../../actions/action.ts";
import { limitsOf } from "../../actions/marketData/fixing.ts";
import { dollarText, jumpText, signQuote } from "../../actions/marketData/quotes.ts";
import { modelNames } from "../../actions/operator/events.ts";
import { readAtMost } from "../../base/boundedFile.ts";
import { Failure } from "../../base/failure.ts";
import { unreadableText } from "../../base/unreadable.ts";
import { dayText } from "../../model/risk/figureWords.ts";
import { plainName } from "../../protocol/files/table.ts";
import { FileFault } from "../../protocol/files/text.ts";
import { GPU_MODELS } from "../../protocol/hardware/gpuModels.ts";
import { isAccepted, nameFlag, type Accepting } from "../../protocol/losses.ts";
import { counted } from "../../protocol/plural.ts";
import { domainOf } from "../../protocol/typed.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import { plainLines, visible } from "../printer.ts";
import type { KeyContext, VerbResult } from "../verb.ts";
import { MAX_PRICE_BYTES, pricesOf, type ModelPrice, type PriceQuery } from "./priceFile.ts";
import { quotePath, readQuote, writeQuote } from "./quoteFiles.ts";

export interface QuotingFlags extends Accepting {
  readonly prices: string;
  readonly out: string;
  readonly day?: bigint;
  readonly model?: PriceQuery["models"];
  readonly where?: PriceQuery["where"];
  readonly column?: PriceQuery["titles"];
}

/** Signs a day's quote for each model in a price file. A model that is held back does not stop the others. */
export async function quoteDay(context: KeyContext, flags: QuotingFlags): Promise<VerbResult> {
  const { account: publisher, contracts, signer, isDryRun } = context;
  const { computeIndex } = contracts;
  if (!(await computeIndex.isPublisher(publisher)))
    throw new Failure(
      "Index_NotPublisher",
      `${publisher} is not a listed publisher; the risk manager lists it with: rackbond govern list-publisher ${publisher}`,
    );
  const nowAt = await chainTimeAt(context);
  const dayAt = flags.day ?? pinned(context, "dayAt", nowAt - (nowAt % DAY_SEC) - DAY_SEC);
  if (dayAt > nowAt)
    throw new Failure(
      "Config_Argument",
      `--day has not begun; on the chain it is ${dayText(nowAt)} (UTC); choose an earlier day`,
    );
  const models = spellingsOf(await modelNames(context), flags.model);
  const prices = readPrices(flags, dayAt, models);
  const [limits, domain] = [await limitsOf(computeIndex), domainOf(await computeIndex.eip712Domain())];

  const quotes: (ModelPrice & { file: string })[] = [];
  const heldBack: { model: string; reason: string }[] = [];
  for (const model of models.keys()) {
    const price = prices.find((one) => one.model === model);
    const { newestWad } = await computeIndex.newest(id(model));
    if (price === undefined) {
      if (flags.model !== undefined || newestWad > 0n) heldBack.push({ model, reason: "the file has no price of it" });
      continue;
    }
    const quote = { publisher, modelId: id(model), dayAt, rateWad: price.rateWad };
    const file = quotePath(flags.out, quote);
    const isSigned = existsSync(file);
    const jump = isAccepted(flags, "rate") ? undefined : jumpText(quote.rateWad, newestWad, limits);
    const reason = isSigned
      ? conflictIn(file, quote.rateWad)
      : jump && `${jump}; if it is right, add ${nameFlag("rate")}`;
    if (reason !== undefined) {
      heldBack.push({ model, reason });
      continue;
    }
    if (!isSigned && !isDryRun) writeQuote(file, model, await signQuote(signer, domain, quote));
    quotes.push({ ...price, file });
  }
  const day = dayText(dayAt);
  return {
    json: { publisher, dayAt, quotes, heldBack },
    lines: [
      ...quotes.flatMap(({ model, rateWad, rowCount, lowestWad, highestWad, file }) => [
        `${model} on ${day}: ${dollarText(rateWad)} a GPU-hour, the median of ${counted(rowCount, "row")}` +
          (lowestWad === highestWad ? "" : ` from ${dollarText(lowestWad)} to ${dollarText(highestWad)}`),
        ...(isDryRun ? [] : [`  signed in ${file}`]),
      ]),
      ...heldBack.map(({ model, reason }) => `${model} on ${day} is not signed: ${reason}`),
    ],
    isAmiss: heldBack.length > 0,
  };
}

/** A signature cannot be taken back, and a second one would let whoever fixes the day choose. */
function conflictIn(file: string, rateWad: bigint): string | undefined {
  const signed = readQuote(file);
  if (typeof signed === "string") return `${file} is in the way: ${signed}`;
  if (signed.rateWad === rateWad) return undefined;
  return `you have signed ${dollarText(signed.rateWad)} already; only if ${file} has reached nobody, delete it and sign again`;
}

/** The models to quote, each with its names in a price file. */
function spellingsOf(registered: readonly string[], chosen: QuotingFlags["model"]): PriceQuery["models"] {
  const usualOf = (model: string) => [model, GPU_MODELS.find(({ name }) => name === model)?.priceName ?? model];
  if (chosen === undefined) return new Map(registered.map((model) => [model, usualOf(model)]));
  const models = new Map<string, string[]>();
  for (const [typed, names] of chosen) {
    const model = registered.includes(typed) ? typed : registered.find((name) => plainName(name) === plainName(typed));
    if (model === undefined)
      throw new Failure("Config_Argument", "--model names no registered model; rackbond index status lists them");
    models.set(model, [...(models.get(model) ?? []), ...(names.length > 0 ? names : usualOf(model))]);
  }
  return models;
}

function readPrices(flags: QuotingFlags, dayAt: bigint, models: PriceQuery["models"]): ModelPrice[] {
  const { prices: file, where = new Map<string, string[]>(), column: titles = {} } = flags;
  try {
    const query = { dayAt, isDayNamed: flags.day !== undefined, models, where, titles };
    const { prices, notes } = pricesOf(readAtMost(file, MAX_PRICE_BYTES), query);
    process.stderr.write(notes.map((note) => plainLines([`${file}: ${note}`])).join(""));
    if (prices.length > 0) return prices;
    throw new FileFault('no row has a price of a registered model; name one with --model "MODEL=name in the file"');
  } catch (error) {
    throw new Failure("Index_PriceFile", visible(unreadableText(file, error)));
  }
}
