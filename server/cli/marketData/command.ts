import { Command, InvalidArgumentError } from "commander";

import { dollarText } from "../../actions/marketData/quotes.ts";
import { indexStatusOf } from "../../actions/marketData/status.ts";
import { dayText } from "../../model/risk/figureWords.ts";
import { utcText } from "../../protocol/calendar.ts";
import { counted } from "../../protocol/plural.ts";
import { CURVE_LINK_WORDS } from "../../wording/indexWords.ts";
import { typedDayStart } from "../../wording/typedTime.ts";
import { withAccepting } from "../accepting.ts";
import { withKey, withPlace, type PlaceOptions, type SendingOptions } from "../commandContext.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { indented } from "../printer.ts";
import { argumentOf } from "../typedArgument.ts";
import { flatJson, runReading, runSending, runWithKey, type ChainContext, type VerbResult } from "../verb.ts";
import { fixDays, type FixingFlags } from "./fixDays.ts";
import { PRICE_COLUMNS } from "./priceFile.ts";
import { quoteDay, type QuotingFlags } from "./quoting.ts";

type Lists = ReadonlyMap<string, readonly string[]>;

/** `rackbond index`: the GPU price index (docs/guide/running/market-data.md). */
export function indexCommand(): Command {
  const command = new Command("index").description(DESCRIPTIONS.index);
  withAccepting(withKey(command.command("quote"), "publisher"), "rate")
    .description("sign a day's quotes from a price file, as a publisher; this costs no gas")
    .requiredOption("--prices <file>", "CSV file with the columns date, model and price, in dollars for one GPU-hour")
    .option("--out <folder>", "folder for the signed quotes", "quotes")
    .option("--day <date>", "the day to quote (UTC); default: yesterday", (text) => argumentOf(typedDayStart(text)))
    .option("--model <ours[=theirs]>", "quote only this model, with its name in the file; may be repeated", withPair)
    .option("--where <column=value>", "use only these rows, such as kind=on-demand; may be repeated", withCondition)
    .option("--column <ours=theirs>", 'a column under another name, such as "price=Net"; may be repeated', withTitle)
    .action((flags: SendingOptions & QuotingFlags, own: Command) =>
      runWithKey(flags, own, {}, (context) => quoteDay(context, flags)),
    );
  withAccepting(withKey(command.command("fix"), "sender", "rackbond-index.json"), "rate")
    .description("fix each of the last 45 days that has enough quotes; anyone may do this")
    .option("--quotes <folder>", "folder with the publishers' signed quotes, also in subfolders", "quotes")
    .action((flags: SendingOptions & FixingFlags, own: Command) =>
      runSending(flags, own, { whose: "sender", isRepeatable: true, json: flatJson }, (context) =>
        fixDays(context, flags),
      ),
    );
  withPlace(command.command("status"))
    .description("show the publishers, each model's newest rate, and whether values follow it")
    .action((flags: PlaceOptions) => runReading(flags, {}, status));
  return command;
}

async function status(context: ChainContext): Promise<VerbResult> {
  const json = await indexStatusOf(context);
  const { publishers, neededCount, models } = json;
  const lines = [
    `${counted(publishers.length, "publisher")}; a day needs ${counted(neededCount, "quote")}`,
    ...indented(publishers),
  ];
  for (const { model, dayAt, rateWad, isLive, referenceWad, staleAt } of models) {
    const rate = rateWad === null ? "no rate yet" : `${dollarText(rateWad)} on ${dayText(dayAt!)}`;
    const link =
      referenceWad === null
        ? CURVE_LINK_WORDS.fixed.en
        : `The value follows the index, from a reference of ${dollarText(referenceWad)}. Without a newer rate it is stale after ${utcText(staleAt!)}.`;
    lines.push(`${model}: ${rate}; ${isLive ? "live" : "not live"}`, ...indented([link]));
  }
  return { json, lines, isAmiss: models.some(({ isLive, referenceWad }) => referenceWad !== null && !isLive) };
}

/** The parts of `name=value`. The value is empty if there is none. */
function pairOf(text: string): [name: string, value: string] {
  const [name = "", value = ""] = text.split(/=(.*)/s);
  return [name.trim(), value.trim()];
}

function withPair(text: string, before: Lists | undefined): Lists {
  const [name, value] = pairOf(text);
  return new Map(before).set(name, [...(before?.get(name) ?? []), ...(value === "" ? [] : [value])]);
}

function withCondition(text: string, before: Lists | undefined): Lists {
  if (pairOf(text).includes("")) throw new InvalidArgumentError("write a column, =, and a value: kind=on-demand");
  return withPair(text.toLowerCase(), before);
}

function withTitle(text: string, before: QuotingFlags["column"]): QuotingFlags["column"] {
  const [ours, theirs] = pairOf(text);
  if (!Object.hasOwn(PRICE_COLUMNS, ours) || theirs === "")
    throw new InvalidArgumentError("must be date, model or price, then =, then the name in the file");
  return { ...before, [ours]: theirs };
}
