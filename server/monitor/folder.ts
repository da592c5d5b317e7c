import { existsSync, realpathSync, statSync } from "node:fs";
import { join, resolve } from "node:path";

import { Type, type Static } from "typebox";
import { Compile } from "typebox/compile";

import { openPrometheus, type Prometheus } from "../agent/prometheus.ts";
import { readAtMost } from "../base/boundedFile.ts";
import { replaceFileSync } from "../base/disk.ts";
import { Failure, codeOf } from "../base/failure.ts";
import { readJsonFile, readSettingsFile } from "../base/jsonFile.ts";
import { takeLock } from "../base/lock.ts";
import { until } from "../base/until.ts";
import { authorizationOf } from "../keys/login.ts";
import { isRunning } from "../localChain/orphans.ts";
import { parseDeployment } from "../protocol/deployment.ts";
import { Address, strict } from "../protocol/schemaTypes.ts";

// The files of a monitor's folder. docs/guide/monitor.md describes them.

export const FILES = {
  settings: "monitor.json",
  secret: "secret",
  token: "portal.token",
  hostList: "hosts.csv",
  fleet: "fleet.json",
  unit: "rackbond-monitor.service",
  run: "run.json",
  spool: "spool",
  /** The database and the oracles' marks, which a start makes again from the record. */
  data: "data",
  reports: "reports",
  /** The chain, the published files and the terms. It has no secret. */
  record: "record",
  deployment: "record/deployment.json",
  terms: "record/terms.json",
  declarations: "record/declarations.json",
  published: "record/files",
} as const;

export type Say = (line: string) => void;

const Text = Type.Optional(Type.String());
const Settings = Type.Object(
  {
    prometheus: Type.String(),
    tokenFile: Text,
    user: Text,
    passwordFile: Text,
    caFile: Text,
    tenant: Text,
    country: Type.String({ pattern: "^[A-Z]{2}$" }),
    /** Monitors up to 0.10.0 could store `exported_pod`, which reads as `pod`. */
    allocation: Type.Enum(["pod", "exported_pod", "dedicated"]),
    maxGapSec: Type.Integer({ minimum: 60, maximum: 600 }),
    importDays: Type.Optional(Type.Integer({ minimum: 0, maximum: 365 })),
    host: Type.Enum(["127.0.0.1", "0.0.0.0"]),
    port: Type.Integer({ minimum: 0, maximum: 65_535 }),
  },
  strict,
);
const Terms = Type.Object(
  { holder: Address, lender: Text, borrower: Text, lifeMonths: Text, advanceRate: Text },
  strict,
);
const Host = Type.Object({
  id: Type.String(),
  hostname: Type.String(),
  model: Type.String(),
  uuids: Type.Array(Type.String()),
  /** The mean power of its busiest GPU on the day when it was found. */
  seenWatts: Type.Number(),
  /** The day that its row last had. A spreadsheet may save that with the month first or last. */
  commissioned: Text,
  /** The scrape targets at which its GPUs were last found. */
  targets: Type.Optional(Type.Array(Type.String())),
  /** The listed name of an AMD board by its other id, since an exporter can stop showing either. */
  aliases: Type.Optional(Type.Record(Type.String(), Type.String())),
});
const [SETTINGS, TERMS, FLEET] = [Compile(Settings), Compile(Terms), Compile(Type.Array(Host))];

export type Settings = Static<typeof Settings>;
export const SETTING_NAMES = Object.keys(Settings.properties) as (keyof Settings)[];
/** The loan's terms, as the collateral report takes them. */
export type Terms = Static<typeof Terms>;
/** The GPUs of one model in one host: a row of the list of hosts, and a node in the registry. */
export type Host = Static<typeof Host>;

/** The process of a running monitor, and where it serves. Both addresses have their secrets. */
export interface Run {
  readonly mark: string;
  readonly folder: string;
  readonly rpcUrl: string;
  readonly apiUrl: string;
}

const MAX_CERTIFICATES_BYTES = 8 << 20;

export const clockAt = () => Math.floor(Date.now() / 1000);
export const pathIn = (folder: string, name: keyof typeof FILES) => resolve(folder, FILES[name]);
export const hasFile = (folder: string, name: keyof typeof FILES) => existsSync(pathIn(folder, name));
export const writeJson = (file: string, value: unknown) => replaceFileSync(file, `${JSON.stringify(value, null, 2)}\n`);
export const termsIn = (file: string): Terms => readSettingsFile(file, TERMS);
export const fleetOf = (folder: string): Host[] => readSettingsFile(pathIn(folder, "fleet"), FLEET);

export function settingsOf(folder: string): Settings {
  if (hasFile(folder, "settings")) return readSettingsFile(pathIn(folder, "settings"), SETTINGS);
  throw new Failure(
    "Config_NoMonitor",
    `${folder} has no ${FILES.settings}; check the path, or run rackbond monitor init`,
  );
}

export function deploymentOf(folder: string) {
  if (hasFile(folder, "deployment")) return parseDeployment(readJsonFile(pathIn(folder, "deployment")));
  throw new Failure(
    "Config_NoRecord",
    `${folder} has no ${FILES.deployment}; check the path, or run rackbond monitor start`,
  );
}

/**
 * The settings of the monitor's server. Variables that are meant for other services must not move its data. Its own
 * hourly work delays requests, and refusing them would not relieve it.
 */
export const serverVariables = () => ({
  RACKBOND_POSTGRES: process.env["RACKBOND_POSTGRES"],
  RACKBOND_MAX_DELAY_MS: "60000",
});

/** Paths in the settings are relative to the folder. */
export function prometheusOf(folder: string, settings: Settings): Prometheus {
  const { prometheus: url, user, tenant } = settings;
  const [tokenFile, passwordFile, caFile] = [settings.tokenFile, settings.passwordFile, settings.caFile].map(
    (path) => path && resolve(folder, path),
  );
  const login = authorizationOf({ tokenFile, user, passwordFile }, "Prometheus'");
  const authorities = caFile === undefined ? {} : { authorities: () => readAtMost(caFile, MAX_CERTIFICATES_BYTES) };
  return openPrometheus({ url, tenant, ...login, ...authorities });
}

/** The monitor that runs in the folder itself, and not in one that it was copied from. */
export function runOf(folder: string): Run | undefined {
  const run = hasFile(folder, "run") ? (readJsonFile(pathIn(folder, "run")) as Run) : undefined;
  return run !== undefined && run.folder === realpathSync(folder) && isRunning(run.mark) ? run : undefined;
}

/** Refuses another user, whose files and locks the monitor could not read. */
export function requireOwner(folder: string): void {
  const { uid } = statSync(pathIn(folder, "record"));
  if (uid !== (process.getuid?.() ?? uid))
    throw new Failure("Config_OtherUser", `${folder} belongs to user ${uid}; run this as that user: sudo -u '#${uid}'`);
}

/** Does work that needs the folder's files to agree. The service and the commands wait for each other here. */
export async function exclusively<T>(folder: string, say: Say, work: () => Promise<T> | T): Promise<T> {
  requireOwner(folder);
  let waitCount = 0;
  const take = () => {
    try {
      return takeLock(join(folder, "work.lock"), { code: "Monitor_InUse", what: folder, remedy: "wait for it" });
    } catch (error) {
      if (codeOf(error) !== "Monitor_InUse") throw error;
      if (++waitCount === 10) say(`waiting for another process to finish its work in ${folder}`);
      return undefined;
    }
  };
  const release = await until(take, "the folder's lock", { limitMs: Infinity, everyMs: 200 });
  return await Promise.resolve().then(work).finally(release);
}
