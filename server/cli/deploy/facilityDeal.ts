import { basename } from "node:path";

import { id } from "ethers";
import { Type } from "typebox";

import { Failure, messageOf } from "../../base/failure.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import { withoutAssumptions } from "../../model/deal/assumptions.ts";
import { parseMarked } from "../../model/dealFigures.ts";
import { parseDeal, type Deal } from "../../model/dealFile.ts";
import { MAX_DEAL_BYTES } from "../../protocol/files/json.ts";
import { readDealJson } from "../deal/dealJson.ts";
import { plainLines } from "../printer.ts";

const asWritten = (json: unknown) => json;

/** How a state file knows its deal: by the values as they are written, so that another version can go on with it. */
export function dealHashOf(file: string): string {
  return id(JSON.stringify(parseMarked(Type.Unknown(), basename(file), readJsonFile(file, MAX_DEAL_BYTES)).content));
}

export function readDealFile(file: string, change = asWritten): Deal {
  return withoutAssumptions(parsed(file, change).content);
}

/** Reads a deal that is about to be signed, and prints its notes, because its author may not have run the check. */
export function readDealWithNotes(file: string): Deal {
  const { content, notes } = parsed(file, asWritten);
  process.stderr.write(plainLines(notes.map((note) => `Note on ${basename(file)}: ${note}`)));
  return withoutAssumptions(content);
}

function parsed(file: string, change: typeof asWritten) {
  try {
    return parseDeal(basename(file), change(readDealJson(file)));
  } catch (error) {
    throw new Failure("Config_Deal", `cannot use the deal ${file}: ${messageOf(error)}; see: rackbond deal --check`);
  }
}
