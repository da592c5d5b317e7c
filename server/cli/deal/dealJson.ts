import { Failure, messageOf } from "../../base/failure.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import { hasDraws, parseDrawnDeal, splitDelivery, type DrawnDeal } from "../../model/deal/draws.ts";
import { withProposedTable } from "../../model/deal/drawsReview.ts";
import type { ReadingRules } from "../../model/deal/reading.ts";
import { parseWithRepeats } from "../../model/deal/repeats.ts";
import { MAX_DEAL_BYTES } from "../../protocol/files/json.ts";

/** The JSON of a deal file, with the fields that it repeats. */
export function readDealJson(file: string, rules?: ReadingRules): unknown {
  return readJsonFile(file, MAX_DEAL_BYTES, rules?.isOlder ? JSON.parse : parseWithRepeats);
}

/** The ordinary deal file of the draw that `--draw` names, counted from 1. */
export function selectDraw(file: string, json: unknown, number: number): object {
  if (!hasDraws(json)) throw new Failure("Config_Deal", `${file} has no draws; leave --draw out`);
  let drawn: DrawnDeal;
  try {
    drawn = parseDrawnDeal(file, json);
  } catch (error) {
    throw new Failure("Config_Deal", messageOf(error), { cause: error });
  }
  const count = drawn.draws.deliveries.length;
  if (number > count) throw new Failure("Config_Deal", `--draw must be from 1 to ${count}, the deliveries of ${file}`);
  return withProposedTable(splitDelivery(drawn, number - 1));
}
