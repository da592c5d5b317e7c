import { dirname, join } from "node:path";

import { Failure, codeOf, messageOf } from "./failure.ts";
import { readJsonFile } from "./jsonFile.ts";
import {
  CARD_LIST_FILE,
  MAX_CARD_BYTES,
  MAX_CARD_LIST_BYTES,
  parseCardList,
  verifyCard,
  type CardList,
  type OracleCard,
} from "../protocol/oracleCards.ts";
import { printable } from "../protocol/printable.ts";
import { Refusal } from "../protocol/refusal.ts";
import { explained } from "../wording/refusals/explain.ts";

// The files of the oracles' cards. They come from other firms, so no message repeats their text as it is.

/** The path of the list that belongs to a deployment file. */
export function cardListBeside(deploymentFile: string): string {
  return join(dirname(deploymentFile), CARD_LIST_FILE);
}

/** The list in a file, whose cards are not verified yet; undefined if there is no such file. */
export function readCardList(file: string): CardList | undefined {
  try {
    return parseCardList(readJsonFile(file, MAX_CARD_LIST_BYTES));
  } catch (error) {
    if (codeOf(error) === "ENOENT") return undefined;
    throw new Failure(
      "Config_CardList",
      `cannot read the list of oracles ${file}: ${printable(messageOf(error))}; copy the file that the platform publishes`,
    );
  }
}

/** The verified card in a file. An error names the file. */
export function readCard(file: string, chainId: number): OracleCard {
  try {
    return verifyCard(readJsonFile(file, MAX_CARD_BYTES), chainId);
  } catch (error) {
    if (error instanceof Refusal) throw new Failure(error.code, printable(`${file}: ${explained(error)}`));
    throw new Failure(
      "Config_Card",
      `cannot read the card ${printable(`${file}: ${messageOf(error)}`)}; ask its firm for the card.json that \`rackbond oracle init\` wrote`,
    );
  }
}
