import { basename } from "node:path";

import { id } from "ethers";
import { Type } from "typebox";

import { Failure, messageOf } from "../../base/failure.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import { withoutAssumptions } from "../../model/deal/assumptions.ts";
import type { ReadingRules } from "../../model/deal/reading.ts";
import { parseMarked } from "../../model/dealFigures.ts";
import { parseDeal, type Deal } from "../../model/dealFile.ts";
import { MAX_DEAL_BYTES } from "../../protocol/files/json.ts";
import { readDealJson } from "../deal/dealJson.ts";
import { plainLines } from "../printer.ts";

const asWritten = (json: unknown) => json;

/** How a state file knows its deal: by the values as they are written, so that another version can go on with it. */
export function dealHashOf(file: string, change = asWritten): string {
  return id(
    JSON.stringify(parseMarked(Type.Unknown(), basename(file), change(readJsonFile(file, MAX_DEAL_BYTES))).content),
  );
}

/** The rules of the version that began a run, by the options in its state file. */
export function rulesOfRun(options: Readonly<Record<string, string>>): ReadingRules {
  return { isOlder: !("ownership" in options), repaysBeforeRent: !("dealRules" in options) };
}

export function readDealFile(file: string, change = asWritten, rules?: ReadingRules): Deal {
  return withoutAssumptions(parsed(file, change, rules).content);
}

/** Reads a deal that is about to be signed, and prints its notes, because its author may not have run the check. */
export function readDealWithNotes(file: string, rules?: ReadingRules): Deal {
  const { content, notes } = parsed(file, asWritten, rules);
  process.stderr.write(plainLines(notes.map((note) => `Note on ${basename(file)}: ${note}`)));
  return withoutAssumptions(content);
}

function parsed(file: string, change: typeof asWritten, rules?: ReadingRules) {
  try {
    return parseDeal(basename(file), change(readDealJson(file, rules)), rules);
  } catch (error) {
    throw new Failure("Config_Deal", `cannot use the deal ${file}: ${messageOf(error)}; see: rackbond deal --check`);
  }
}
