import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { Command, Option } from "commander";

import { loadConfig, type Config } from "../../base/config.ts";
import { replaceFileSync } from "../../base/disk.ts";
import { Failure, codeOf, messageOf } from "../../base/failure.ts";
import { restoreEvents, saveEvents } from "../../chain/eventsBackup.ts";
import { FACT_NAMES } from "../../chain/registryFacts.ts";
import { filedPages, telemetryHead } from "../../chain/telemetryHead.ts";
import { faultText, neededFiles, registryEvents } from "../../oracle/auditFiles.ts";
import { claimStore } from "../../oracle/oracleHost.ts";
import { storedCard } from "../../oracle/prepareFolder.ts";
import { archiveOf } from "../../oracle/retention.ts";
import { utcText } from "../../protocol/calendar.ts";
import type { Report } from "../../protocol/telemetry/report.ts";
import { spanText } from "../../status/network.ts";
import type { ArchivePlace } from "../../store/archive/archive.ts";
import { hoursText, lackedHours } from "../../store/archive/checking.ts";
import { copyArchive } from "../../store/archive/copying.ts";
import { forgetHours } from "../../store/archive/ledger.ts";
import {
  copyFiles,
  findInnerBackups,
  hasBackup,
  readSavedAt,
  restoreRows,
  saveRows,
  writeSavedTime,
} from "../../store/backup.ts";
import type { Db } from "../../store/db.ts";
import { filesIn } from "../../store/files.ts";
import { runningPostgres } from "../../store/postgres.ts";
import { markOf } from "../../store/queries.ts";
import { openStore, urlOfEmbedded, type Store, type StoreOptions } from "../../store/store.ts";
import { printResult } from "../commandContext.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { withFolder } from "../folderOption.ts";
import { MARK_FILE, deploymentOf, filesFolderOf, storeOf } from "../service.ts";

// A backup never holds an oracle's high-water mark: with an old one the key could sign an hour twice. It holds the file
// that says that there was a mark, so that an oracle that lost its mark refuses to start.

const MADE_FILE = `${MARK_FILE}.made`;
/** An oracle that did not sign a report fetches its set within this time. */
const FETCHING_SEC = 600n;
/** PostgreSQL's codes for an unknown table and an unknown column. */
const NO_TABLE_OR_COLUMN = ["42P01", "42703"];

interface Flags {
  readonly json?: boolean;
  readonly allowMissing?: boolean;
  readonly service?: "oracle" | "api";
  readonly folder?: string;
}

/** `rackbond backup` and its verbs. They take the settings of the oracle or the API. */
export function backupCommand(): Command {
  const command = new Command("backup").description(DESCRIPTIONS.backup);
  command
    .command("save <folder>")
    .description("write a backup, or bring the one in this folder up to date; fails if it lacks a reported hour")
    .option("--allow-missing", "only warn of missing hours and files, as for an API that has no published files")
    .action(save);
  command
    .command("restore <folder>")
    .description("add the rows, files and events of a backup that are missing")
    .action(restore);
  for (const verb of command.commands)
    withFolder(verb, { service: () => verb.opts<Flags>().service ?? "oracle" })
      .addOption(
        new Option("--service <name>", "whose data in --folder is meant; default: oracle").choices(["oracle", "api"]),
      )
      .option("--json", "print the result as one line of JSON")
      .hook("preAction", () => {
        if (verb.opts<Flags>().service !== undefined && verb.getOptionValue("folder") === undefined)
          verb.error("error: --service needs --folder");
      });
  return command;
}

async function save(folder: string, { json = false, allowMissing = false }: Flags): Promise<void> {
  const given = loadConfig(process.env);
  // A running service holds its embedded database, so that one is read like any other server.
  const running = given.databaseUrl === undefined ? runningPostgres(given.dataDir) : undefined;
  const config = running === undefined ? given : { ...given, databaseUrl: urlOfEmbedded(running) };
  const { id } = deploymentOf(config);
  const isUpdate = await hasBackup(folder, id);
  const [rowCount, { hours, needed }] = await withStore(
    config,
    async (store) => [await saveRows(store, folder, id), await reportedHours(store, allowMissing)] as const,
    (db) => demandDataOf(db, id),
  );
  writeMade(folder, readMade(config.dataDir));
  writeSavedTime(folder);
  const backup = { filesFolder: join(folder, "files") };
  const copying = copyAll(placeOf(config), backup, false);
  const [copied] = await Promise.allSettled([copying]);
  // The events come last, because the chain has them too. A full disk must not cost the other data.
  const [events] = await Promise.allSettled([withStore(config, (store) => saveEvents(store, folder, id))]);
  const lacked = await lackedHours(backup, hours);
  const faults = (await needed.faultsIn(filesIn(backup.filesFolder))).map(faultText).join("\n");
  const failures = [
    events.status === "rejected" &&
      new Failure(
        "Backup_Incomplete",
        `the events were not saved (${messageOf(events.reason)}), so a restored server reads more of the chain; make room in ${folder}, and save again`,
      ),
    faults !== "" &&
      new Failure(
        "Backup_Incomplete",
        `an audit needs these files; delete damaged ones from the backup, and save again once the oracle has intact copies:\n${faults}`,
      ),
    lacked.length > 0 &&
      new Failure(
        "Backup_Incomplete",
        `the backup lacks the readings of ${hoursText(lacked)}; set RACKBOND_FILES and RACKBOND_ARCHIVE as the oracle has them, or save again once it has fetched these hours from its peers`,
      ),
  ].filter((one) => one !== false);
  for (const failure of failures) {
    if (failure === failures.at(-1) && copied.status === "fulfilled" && !allowMissing) throw failure;
    process.stderr.write(`rackbond: ${messageOf(failure)}\n`);
  }
  const [fileCount, hourCount] = [await copying, hours.length - lacked.length];
  const eventCount = events.status === "fulfilled" ? events.value : 0;
  printResult({ folder, isUpdate, rowCount, fileCount, hourCount, eventCount }, json);
}

/** Refuses a database of another deployment or another program, in which a backup must make no table. */
async function demandDataOf(db: Db, id: string): Promise<void> {
  const owner = await markOf(db, "deployment").catch((error: unknown) => {
    if (!NO_TABLE_OR_COLUMN.includes(codeOf(error) ?? "")) throw error;
  });
  if (owner !== id)
    throw new Failure(
      "Backup_NoData",
      `the database has nothing of deployment ${id}; set DATABASE_URL or RACKBOND_DATA as the service has them`,
    );
}

/** The hours and files that a backup must have, by the reports that the database has read from the chain. */
async function reportedHours({ db }: Store, allowMissing: boolean) {
  const head = await telemetryHead(db).catch((error: unknown) => {
    if (codeOf(error) !== "Head_Empty") throw error;
    if (!allowMissing)
      throw new Failure(
        "Backup_NoData",
        "the database has not read the chain yet, so the backup cannot be checked; start the service first, or give --allow-missing",
      );
  });
  const hours: Pick<Report, "epoch" | "dataHash">[] = [];
  const needed = neededFiles(await registryEvents(db, ...FACT_NAMES));
  if (head === undefined) return { hours, needed };
  for await (const { filed } of filedPages(db, head.firstEpoch, head.lastEpoch))
    for (const { report, submittedAt } of filed)
      if (submittedAt + FETCHING_SEC <= head.block.time) {
        hours.push({ epoch: report.epoch, dataHash: report.dataHash });
        needed.add(report);
      }
  return { hours, needed };
}

async function restore(folder: string, { json = false, folder: firmFolder }: Flags): Promise<void> {
  const config = loadConfig(process.env);
  const { dataDir } = config;
  const deployment = deploymentOf(config);
  const inner = findInnerBackups(folder).join(" or ");
  const example = inner === "" ? "backup/oracle" : inner;
  if (!(await hasBackup(folder, deployment.id)))
    throw new Failure(
      "Backup_Missing",
      `${folder} holds no backup; name a folder that \`rackbond backup save\` wrote, such as ${example}`,
    );
  const savedAt = readSavedAt(folder);
  process.stderr.write(`${describeAge(folder, savedAt)}\n`);
  if (inner !== "") process.stderr.write(`Warning: ${inner} may be newer. If so, restore that one too.\n`);
  const made = readMade(folder);
  // An undated backup can still name the key that its oracle had before a rotation.
  const isOfFormerKey = savedAt !== undefined && hasNewerKey(firmFolder, made, savedAt);
  const [rowCount, eventCount] = await withStore(config, async (store) => {
    await claimStore(store, deployment);
    if (!isOfFormerKey && readMade(dataDir) === undefined) writeMade(dataDir, made);
    await forgetHours(store.db); // restored sets are archived and pruned like the others
    return [await restoreRows(store, folder), await restoreEvents(store, folder, deployment.id).catch(warnOfEvents)];
  });
  const fileCount = await copyAll({ filesFolder: join(folder, "files") }, placeOf(config), true);
  const hasMark = existsSync(join(dataDir, MARK_FILE));
  const isMarkLost = existsSync(join(dataDir, MADE_FILE)) && !hasMark;
  printResult({ rowCount, fileCount, isMarkLost, eventCount, savedAt: savedAt ?? null }, json);
  if (isOfFormerKey && !hasMark && !isMarkLost)
    process.stderr.write("The backup is of another report key. Start this oracle only if its key has never signed.\n");
  if (isMarkLost)
    process.stderr.write(
      "The oracle's high-water mark is lost, so it needs a new report key (docs/guide/running/pilot.md#a-lost-machine).\n",
    );
}

function describeAge(folder: string, savedAt: number | undefined): string {
  if (savedAt === undefined) return `The backup in ${folder} does not say when it was saved; look at its files' dates.`;
  const age = spanText(Math.max(0, Date.now() / 1000 - savedAt));
  return `The backup in ${folder} is from ${utcText(BigInt(savedAt))}, ${age} ago.`;
}

/** Whether the folder was made for another key after the backup. Such a key has not lost the backup's mark. */
function hasNewerKey(firmFolder: string | undefined, made: string | undefined, savedAt: number): boolean {
  const [signer, card] = [made?.trim() ?? "", firmFolder === undefined ? undefined : storedCard(firmFolder)];
  if (card === undefined || card.issuedAt < savedAt) return false;
  return /^0x[0-9a-f]{40}$/.test(signer) && signer !== card.reportAddress.toLowerCase();
}

/** The chain has the events too, so a restore succeeds without them. */
function warnOfEvents(error: unknown): number {
  process.stderr.write(`Warning: ${messageOf(error)}\n`);
  return 0;
}

function placeOf(config: Config): ArchivePlace {
  return { filesFolder: filesFolderOf(config), elsewhere: archiveOf(config) };
}

/** Copies the files, then the archive, even if a file is damaged. A set that is pruned meanwhile is in the archive. */
async function copyAll(from: ArchivePlace, to: ArchivePlace, isRestore: boolean): Promise<number> {
  const files = copyFiles(from.filesFolder, to.filesFolder, { renewsNames: !isRestore });
  await Promise.allSettled([files]);
  return (await copyArchive(from, to, { repairs: isRestore })) + (await files);
}

async function withStore<T>(
  config: Config,
  work: (store: Store) => Promise<T>,
  demandOwn?: StoreOptions["demandOwn"],
): Promise<T> {
  const store = await openStore({ ...storeOf(config), demandOwn });
  try {
    return await work(store);
  } finally {
    await store.close();
  }
}

/** The address of the key that has a mark in this folder, or had one. */
function readMade(folder: string): string | undefined {
  return existsSync(join(folder, MADE_FILE)) ? readFileSync(join(folder, MADE_FILE), "utf8") : undefined;
}

function writeMade(folder: string, made: string | undefined): void {
  if (made === undefined) return;
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  replaceFileSync(join(folder, MADE_FILE), made);
}
