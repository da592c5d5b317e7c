import { join } from "node:path";

import type { AddHelpTextContext } from "commander";

import { readAtMost } from "../base/boundedFile.ts";
import { openClosing, toldToEnd, type Closing } from "../base/closing.ts";
import { loadConfig, type Config, type SettingName } from "../base/config.ts";
import { SETTINGS } from "../base/settings.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { readJsonFile } from "../base/jsonFile.ts";
import { outlasting } from "../base/outage.ts";
import type { StoreOptions } from "../store/store.ts";
import { FileFault, decodeText } from "../protocol/files/text.ts";
import { parseDeployment, type Deployment } from "../protocol/deployment.ts";
import { helpList } from "./help.ts";

// Shared by the processes that run until they are stopped: their settings, and closing everything in the right order.

/** The high-water mark of an oracle, in its data folder. */
export const MARK_FILE = "report.mark";

/** Starts a service with the settings, prints its address, and closes what it opened when the process is stopped. */
export async function running(
  name: string,
  needed: readonly SettingName[],
  start: (config: Config, closing: Closing) => Promise<string>,
): Promise<void> {
  const closing = openClosing();
  try {
    const place = await start(configWith(needed), closing);
    process.stderr.write(`rackbond: ${name} at ${place}\n`);
    await toldToEnd();
  } finally {
    await closing.close();
  }
}

/** Like `running`, but a start is repeated as long as the database or the chain is away. */
export const runningPatiently: typeof running = (name, needed, start) =>
  running(name, needed, (config, closing) =>
    outlasting(
      () => start(config, closing),
      async (line) => {
        process.stderr.write(`rackbond: the ${name} waits: ${line}\n`);
        await closing.close();
      },
    ),
  );

/** Takes a turn at this interval until the process is stopped. An error is logged, and the next turn tries again. */
export async function repeating(name: string, turn: () => Promise<unknown>, everyMs: number): Promise<void> {
  const end = toldToEnd().then(() => true);
  for (let isEnding = false; !isEnding;) {
    await turn().catch((error: unknown) => process.stderr.write(`rackbond: ${name}: ${messageOf(error)}\n`));
    let timer: NodeJS.Timeout | undefined;
    const later = new Promise<boolean>((resolve) => (timer = setTimeout(() => resolve(false), everyMs)));
    isEnding = await Promise.race([end, later]);
    clearTimeout(timer);
  }
}

/** The settings of the environment. Names all that a service needs and lacks, not only the first. */
export function configWith(needed: readonly SettingName[]): Config {
  const config = loadConfig(process.env);
  const missing = needed.filter((name) => config[name] === undefined);
  if (missing.length > 0) throw missingSettings(missing);
  return config;
}

/** The part of a service's help that lists its settings. */
export function settingsHelp(needed: readonly SettingName[], usual: readonly SettingName[]) {
  const rowsOf = (names: readonly SettingName[]) =>
    names.map((name) => {
      const { env, description, default: value } = SETTINGS[name];
      return [env, `${description}${value === undefined ? "" : ` (default: ${value})`}`] as const;
    });
  return ({ command }: AddHelpTextContext): string =>
    [
      helpList(command, "Settings that it needs, as environment variables:", rowsOf(needed)),
      helpList(command, "Other usual settings (docs/reference/settings.md has all):", rowsOf(usual)),
    ].join("\n");
}

function missingSettings(names: readonly SettingName[]): Failure {
  const lines = names.map((name) => `set ${SETTINGS[name].env}: ${SETTINGS[name].description}`);
  return new Failure("Config_Missing", lines.join("\n"));
}

/** A setting that a service needs. Throws if it is missing. */
export function required<Name extends SettingName>(config: Config, name: Name): NonNullable<Config[Name]> {
  const value = config[name];
  if (value === undefined) throw missingSettings([name]);
  return value;
}

/** The store's options from the settings. Its messages go to standard error. */
export function storeOf({ dataDir, databaseUrl, postgresDir, statementTimeoutMs }: Config): StoreOptions {
  const log = (line: string) => process.stderr.write(`rackbond: ${line}\n`);
  return { dataDir, databaseUrl, postgresDir, statementTimeoutMs, log };
}

/** The folder of the published files. */
export function filesFolderOf({ filesDir, dataDir }: Config): string {
  return filesDir ?? join(dataDir, "files");
}

/** The deployment in the file that the settings name. */
export function deploymentOf(config: Config): Deployment {
  const file = required(config, "deploymentFile");
  let json: unknown;
  try {
    json = readJsonFile(file);
  } catch (error) {
    throw new Failure("Config_Unreadable", `${SETTINGS.deploymentFile.env}: ${file}: ${messageOf(error)}`);
  }
  return parseDeployment(json);
}

const MAX_TEXT_BYTES = 1 << 20;

/** The text of a file that a setting names. */
export function readText(file: string, env: string): string {
  try {
    return decodeText(readAtMost(file, MAX_TEXT_BYTES));
  } catch (error) {
    const line = error instanceof FileFault && error.line !== undefined ? `line ${error.line}: ` : "";
    throw new Failure("Config_Unreadable", `${env}: ${line}${messageOf(error)}`);
  }
}
