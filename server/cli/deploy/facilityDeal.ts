import { basename } from "node:path";

import { id } from "ethers";
import { Type } from "typebox";

import { Failure, messageOf } from "../../base/failure.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import { listAcceptedRisks } from "../../model/deal/acceptedRisks.ts";
import { withoutAssumptions } from "../../model/deal/assumptions.ts";
import { NEW_DEAL } from "../../model/deal/reading.ts";
import { demandNoRefusal, judgeTerms } from "../../model/deal/refusals.ts";
import { parseMarked } from "../../model/dealFigures.ts";
import { listLotAges, parseDeal, type Deal } from "../../model/dealFile.ts";
import { MAX_DEAL_BYTES } from "../../protocol/files/json.ts";
import { readDealJson } from "../deal/dealJson.ts";
import { plainLines } from "../printer.ts";

/** How a state file knows its deal: by the values as they are written, so that another version can go on with it. */
export function dealHashOf(file: string): string {
  return id(JSON.stringify(parseMarked(Type.Unknown(), basename(file), readJsonFile(file, MAX_DEAL_BYTES)).content));
}

export function readDealFile(file: string): Deal {
  return withoutAssumptions(parsed(file).content);
}

export function readLotAges(file: string): number[] {
  return listLotAges(parsed(file).content);
}

/** Reads a deal that is about to be signed, and prints its notes, because its author may not have run the check. */
export function readDealWithNotes(file: string): Deal {
  const { content, notes } = parsed(file);
  process.stderr.write(plainLines(notes.map((note) => `Note on ${basename(file)}: ${note}`)));
  return withoutAssumptions(content);
}

/**
 * Refuses a deal that may not be created, or only from an application. That keeps the deal on the server, which then
 * takes no prospectus without the accepted risk, and no subscription before that prospectus.
 */
export function demandDirectCreation(deal: Deal): void {
  demandNoRefusal(judgeTerms(deal));
  const [risk] = listAcceptedRisks(deal);
  if (risk !== undefined)
    throw new Failure(
      "Deal_NeedsProspectus",
      `the deal accepts a risk that its prospectus must state first, and this command cannot see to that; have the sponsor submit the file with: rackbond sponsor submit. ${risk.en}`,
    );
}

function parsed(file: string) {
  try {
    return parseDeal(basename(file), readDealJson(file), NEW_DEAL);
  } catch (error) {
    throw new Failure("Config_Deal", `cannot use the deal ${file}: ${messageOf(error)}; see: rackbond deal --check`);
  }
}
