import { basename } from "node:path";

import { Failure, messageOf } from "../../base/failure.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import { parseDeal, type Deal } from "../../model/dealFile.ts";

export function readDealFile(file: string): Deal {
  try {
    return parseDeal(basename(file), readJsonFile(file)).content;
  } catch (error) {
    throw new Failure("Config_Deal", `cannot use the deal ${file}: ${messageOf(error)}`);
  }
}
