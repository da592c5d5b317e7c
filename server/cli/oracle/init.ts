import { existsSync } from "node:fs";
import { join, resolve } from "node:path";

import { InvalidArgumentError, type Command } from "commander";

import { Failure } from "../../base/failure.ts";
import { keyUriFrom } from "../../keys/uri.ts";
import { CARD_FILE, readFolderSettings, variablesOf } from "../../oracle/folder.ts";
import { KEEPER_ADDRESS_FILE, prepareFolder, type PreparedFolder } from "../../oracle/prepareFolder.ts";
import { demandAccepted, type Accepting } from "../../protocol/losses.ts";
import { counted } from "../../protocol/plural.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { explained } from "../../wording/refusals/explain.ts";
import { withAccepting } from "../accepting.ts";
import { printResult, wholeNumber } from "../commandContext.ts";
import { MARK_FILE } from "../service.ts";

interface Flags extends Accepting {
  readonly name?: string;
  readonly chainId?: number;
  readonly rpc?: string;
  readonly url?: string;
  readonly peerUrl?: string;
  readonly port?: string;
  readonly peerPort?: string;
  readonly allowPrivate?: boolean;
  readonly reportKey?: string;
  readonly gasKey?: string;
  readonly data?: string;
  readonly databaseUrl?: string;
  readonly portalUrl?: string;
  readonly portalPort?: string;
  readonly portalDatabaseUrl?: string;
  readonly keeperPort?: string;
  readonly json?: boolean;
}

/** Adds `rackbond oracle init`. Its keys have no default from the environment, which may hold a person's own. */
export function addInit(command: Command): void {
  withAccepting(command.command("init <folder>"), "noMark")
    .description("make an oracle's keys, settings and signed card; a repeat keeps them and changes only what is given")
    .option("--name <text>", "the firm's name, which everybody will see")
    .option("--chain-id <id>", "id of the chain", chainIdIn)
    .option("--rpc <url>", "JSON-RPC addresses of the chain, comma-separated; default at first: RACKBOND_RPC_URL")
    .option("--url <url>", "https address at which agents reach this oracle")
    .option("--peer-url <url>", "https address at which the other oracles reach it")
    .option("--port <port>", "port behind --url; default: 3010, or that of an http address")
    .option("--peer-port <port>", "port behind --peer-url; default: 3020, or that of an http address")
    .option("--allow-private", "follow other firms' cards into private networks; default: if --peer-url is in one")
    .option("--json", "print the result as one line of JSON")
    .optionsGroup("For what exists already:")
    .option("--report-key <uri>", "URI of the report key (docs/guide/running/keys.md); default: a new keystore")
    .option("--gas-key <uri>", "URI of the gas key; default: a new keystore")
    .option("--data <folder>", "data folder, which has the report key's mark; default: data in the folder")
    .option("--database-url <url>", "PostgreSQL server of the oracle; default: the embedded one")
    .optionsGroup("For the platform:")
    .option("--portal-url <url>", "https address of the portal; also prepares the API and the keeper")
    .option("--portal-port <port>", "port behind --portal-url; default: 3000, or that of an http address")
    .option("--portal-database-url <url>", "PostgreSQL server of the API; default: an embedded one of its own")
    .option("--keeper-port <port>", "port of the keeper's probe and metrics; default: 3002")
    .action(init);
}

async function init(folder: string, flags: Flags): Promise<void> {
  const stored = readFolderSettings(folder);
  const forPortal = [flags.portalPort, flags.portalDatabaseUrl, flags.keeperPort].some((one) => one !== undefined);
  if (forPortal && flags.portalUrl === undefined && stored?.api === undefined)
    throw new Failure("Config_Missing", "the options of the portal and the keeper need --portal-url; add it");
  const formerData = stored && variablesOf(folder, stored, "oracle")["RACKBOND_DATA"];
  const hasMark = (data: string | undefined) => data !== undefined && existsSync(join(data, MARK_FILE));
  if (flags.data !== undefined && hasMark(formerData) && !hasMark(flags.data))
    throw new Failure(
      "Config_MarkLeft",
      `the report key's mark is in ${formerData!}; stop the oracle, and move that folder to ${flags.data} first`,
    );
  const data = flags.data ?? join(folder, "data");
  if (flags.reportKey !== undefined && stored === undefined && !hasMark(data))
    demandAccepted(flags, [
      {
        loss: "noMark",
        en: `${data} has no ${MARK_FILE}. If this report key has signed before, it could sign an hour twice and lose its bond, so name its data folder with --data.`,
      },
    ]);
  const keyOf = (uri: string | undefined) => uri && keyUriFrom(".", uri);
  const passwordFile = process.env["RACKBOND_PASSWORD_FILE"];
  const hasOwnKey = flags.reportKey !== undefined || flags.gasKey !== undefined;
  const prepared = await prepareFolder(folder, {
    ...flags,
    settings: {
      all: { RACKBOND_RPC_URL: flags.rpc ?? (stored === undefined ? process.env["RACKBOND_RPC_URL"] : undefined) },
      oracle: {
        RACKBOND_REPORT_KEY: keyOf(flags.reportKey),
        RACKBOND_GAS_KEY: keyOf(flags.gasKey),
        RACKBOND_PASSWORD_FILE: hasOwnKey ? passwordFile && resolve(passwordFile) : undefined,
        RACKBOND_DATA: flags.data && resolve(flags.data),
        RACKBOND_PORT: flags.port,
        RACKBOND_PEER_PORT: flags.peerPort,
        RACKBOND_PRIVATE_PEERS: flags.allowPrivate === true ? "on" : undefined,
        DATABASE_URL: flags.databaseUrl,
      },
      api: { RACKBOND_PORT: flags.portalPort, DATABASE_URL: flags.portalDatabaseUrl },
      keeper: { RACKBOND_KEEPER_PORT: flags.keeperPort },
    },
  }).catch((error: unknown) => {
    throw error instanceof Refusal ? new Failure("Config_Invalid", explained(error), { cause: error }) : error;
  });
  const { card, isSigned, keeperAddress } = prepared;
  const { reportAddress, gasAddress } = card;
  if (flags.json !== true) process.stdout.write(`${linesOf(folder, prepared).join("\n")}\n`);
  else printResult({ cardFile: join(folder, CARD_FILE), isSigned, reportAddress, gasAddress, keeperAddress }, true);
}

function linesOf(folder: string, { card, isSigned, madeKeyCount, keeperAddress, settings }: PreparedFolder): string[] {
  const { oracle, api } = settings;
  const passed = [
    [card.url, oracle["RACKBOND_PORT"]],
    [card.peerUrl, oracle["RACKBOND_PEER_PORT"]],
    [api?.["RACKBOND_PUBLIC_URL"], api?.["RACKBOND_PORT"]],
  ].filter(([url, port]) => String(url).startsWith("https:") && port !== undefined);
  const cardFile = join(folder, CARD_FILE);
  const lines = [
    madeKeyCount > 0
      ? `Made ${counted(madeKeyCount, "key")} and the settings in ${folder}. Back up the keys and the settings, but never restore an old report.mark.`
      : `Kept the keys, and wrote the settings in ${folder}. A running service takes them at its next start.`,
    isSigned
      ? `Send ${cardFile} to the platform. It has addresses and URLs, and no secret.`
      : `${cardFile} is unchanged.`,
    `Confirm your address ${card.reportAddress} with the platform over another channel.`,
    ...passed.map(([url, port]) => `Let your TLS proxy pass ${url} to port ${port} of this machine.`),
  ];
  if (keeperAddress === undefined) return lines;
  return [...lines, `The keeper's address is ${keeperAddress}. It is also in ${join(folder, KEEPER_ADDRESS_FILE)}.`];
}

function chainIdIn(text: string): number {
  const chainId = Number(wholeNumber(text));
  if (chainId < 1 || !Number.isSafeInteger(chainId)) throw new InvalidArgumentError("not the id of a chain");
  return chainId;
}
