import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";

import { readCard } from "../../base/cardFiles.ts";
import { replaceFileSync } from "../../base/disk.ts";
import { Failure } from "../../base/failure.ts";
import { unreadableText } from "../../base/unreadable.ts";
import { newestCards, type CardList, type OracleCard } from "../../protocol/oracleCards.ts";
import { printable } from "../../protocol/printable.ts";
import { plainLines } from "../printer.ts";

// The folder of cards that the oracle firms have sent. A card signs only itself, so a person confirms whose it is.

export interface FiledCard {
  readonly file: string;
  readonly card: OracleCard;
}

/** Accounts that must not be an oracle's key, by what they are. */
export type OtherKeys = Readonly<Record<string, string | undefined>>;

const CARD_FILE = "card.json";
const MAX_ORACLE_COUNT = 256;

/** Whether the telemetry contract takes this many oracles: 3f+1, where f is at least 1. */
export function isOracleCount(count: number): boolean {
  return count >= 4 && count <= MAX_ORACLE_COUNT && count % 3 === 1;
}

/** The verified cards in FOLDER/NAME.json and FOLDER/NAME/card.json. */
export function readCardFolder(folder: string, chainId: number): FiledCard[] {
  let names: string[];
  try {
    names = readdirSync(folder);
  } catch (error) {
    throw new Failure("Config_Cards", unreadableText(`the folder of cards ${folder}`, error));
  }
  const visible = names.filter((name) => !name.startsWith(".")).sort();
  return visible.flatMap((name) => {
    const path = join(folder, name);
    const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
    const file = isFolder ? join(path, CARD_FILE) : path;
    if (isFolder ? existsSync(file) : /\.json$/i.test(name)) return [{ file, card: readCard(file, chainId) }];
    process.stderr.write(plainLines([`Note: ${path} is not read; a card is NAME.json or NAME/${CARD_FILE}.`]));
    return [];
  });
}

/** Refuses cards that cannot be the oracles of one deployment. Returns them in the order of the signers on-chain. */
export function oracleSetOf(folder: string, filed: readonly FiledCard[], others: OtherKeys): OracleCard[] {
  const owners = new Map<string, string>();
  for (const [what, account] of Object.entries(others)) if (account !== undefined) owners.set(account, what);
  for (const { file, card } of filed) {
    const parts = {
      "report key": card.reportAddress,
      "gas key": card.gasAddress,
      name: JSON.stringify(card.name.toLowerCase()),
      URL: card.url,
      // One proxy can serve both ports of an oracle.
      ...(card.peerUrl !== card.url && { "peer URL": card.peerUrl }),
    };
    for (const [part, value] of Object.entries(parts)) {
      const owner = owners.get(value);
      if (owner !== undefined)
        throw new Failure(
          "Config_Cards",
          `${printable(`${file}: its ${part} ${value} is also ${owner}`)}; each oracle needs its own, so remove the card or ask its firm for another`,
        );
      owners.set(value, `the ${part} in ${file}`);
    }
  }
  if (!isOracleCount(filed.length))
    throw new Failure(
      "Config_Cards",
      `${folder} has ${filed.length} cards; the number must be 3f+1, where f oracles may fail: 4, 7, 10 … up to ${MAX_ORACLE_COUNT}`,
    );
  return newestCards(filed.map(({ card }) => card));
}

/** Shows whom the cards name, for a person to compare. */
export function showCards(cards: readonly OracleCard[]): void {
  const lines = cards.flatMap(({ name, reportAddress, gasAddress, url, peerUrl }) => [
    `  ${name}`,
    `    report key ${reportAddress}, gas key ${gasAddress}`,
    `    readings at ${url}, peers at ${peerUrl}`,
  ]);
  const lead = "Anybody can make a card under any name. Confirm each report key with its firm over another channel:";
  process.stderr.write(plainLines([lead, ...lines]));
}

/** Replaces the list of oracles. Every user may read it, because services run as other users. */
export function writeCardList(file: string, list: CardList): void {
  replaceFileSync(file, `${JSON.stringify(list, null, 2)}\n`, 0o644);
}
