import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

import { chainClock, systemClock, type Clock } from "../../base/clock.ts";
import type { Closing } from "../../base/closing.ts";
import { deriveKeyRules, openSigner, type KeySigner } from "../../keys/signer.ts";
import { openIntake, type Intake } from "../../ingest/intake.ts";
import { openOracleHost, type OracleHost, type OracleHostOptions } from "../../oracle/oracleHost.ts";
import type { PlaceRules } from "../../oracle/peerPlaces.ts";
import { archiveOf } from "../../oracle/retention.ts";
import { parseMethodology, type Methodology } from "../../protocol/telemetry/methodology.ts";
import { cardListBeside } from "../../base/cardFiles.ts";
import type { Config, SettingName } from "../../base/config.ts";
import { Failure } from "../../base/failure.ts";
import { chooseGraceSec } from "../../base/hourPace.ts";
import { SETTINGS } from "../../base/settings.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { filesFolderOf, readText, required, storeOf } from "../service.ts";

// The parts that an oracle and its intakes make from the same settings.

/** Rows in the database name their oracle by number. This process runs only one. */
export const ORACLE_ID = 0;
/** An oracle sets this mark in its database. Readings in any other database would reach no report. */
export const ORACLE_MARK = "oracle";
/**
 * On a large machine, V8 would let a heap grow to four times what is in use, and keep 128 MiB for short-lived objects.
 * These flags trade some processor time for that memory. Short-lived objects get a fixed space: with V8's initial
 * 1 MiB, most would outlive it, and to wake further threads for so small a collection costs more than it saves.
 */
export const HEAP_FLAGS = [
  "--heap-growing-percent=25",
  "--min-semi-space-size=8",
  "--max-semi-space-size=8", // limits a new process, where the next flag has no effect
  "--semi-space-growth-factor=1", // limits a running one, where the previous flag comes too late
  "--no-parallel-scavenge",
];

interface HostParts extends Pick<OracleHostOptions, "peers" | "onHead"> {
  readonly connectionCount?: number;
}

export async function hostOf(
  config: Config,
  deployment: Deployment,
  { peers, onHead, connectionCount }: HostParts,
): Promise<OracleHost> {
  const methodology = readMethodology(config);
  return await openOracleHost({
    deployment,
    rpcUrl: required(config, "rpcUrls"),
    store: { ...storeOf(config), connectionCount },
    filesFolder: filesFolderOf(config),
    archive: archiveOf(config),
    methodology,
    peers,
    onHead,
  });
}

/** These settings, and RACKBOND_PEERS unless a list of cards is beside the deployment file. */
export function neededBy(needed: readonly SettingName[]): readonly SettingName[] {
  const file = process.env[SETTINGS.deploymentFile.env];
  return file !== undefined && existsSync(cardListBeside(file)) ? needed : [...needed, "peerUrls"];
}

export type OracleKeys = Record<"report" | "gas", KeySigner>;

export async function openKeys(config: Config, chainId: number, closing: Closing): Promise<OracleKeys> {
  const rules = deriveKeyRules(config, chainId);
  const report = await openSigner(required(config, "reportKey"), rules, SETTINGS.reportKey.env);
  closing.add(() => report.close());
  const gas = await openSigner(required(config, "gasKey"), rules, SETTINGS.gasKey.env);
  closing.add(() => gas.close());
  if (gas.address === report.address)
    throw new Failure("Config_SameKey", `the report key and the gas key are both ${gas.address}; use two keys`);
  return { report, gas };
}

export function placeRulesOf(config: Config, { chainId }: Deployment, keys: OracleKeys): PlaceRules {
  return {
    peerUrls: config.peerUrls,
    listFile: cardListBeside(required(config, "deploymentFile")),
    chainId,
    reportAddress: keys.report.address,
    gasAddress: keys.gas.address,
    isPrivateAllowed: config.privatePeers === "on",
  };
}

export function clockOf(config: Config, oracleHost: OracleHost): Clock {
  const offsetSec = Number(config.clockOffsetSec);
  return config.clock === "chain" ? chainClock(() => oracleHost.followedAt(), offsetSec) : systemClock(offsetSec);
}

export function intakeOf(
  config: Config,
  oracleHost: OracleHost,
  chainId: number,
  domain: Hex,
  log: (line: string) => void,
): Intake {
  const { store } = oracleHost;
  const clock = clockOf(config, oracleHost);
  return openIntake({
    store,
    registry: oracleHost.registry,
    sealingObstacle: oracleHost.sealingObstacle,
    oracleIds: [ORACLE_ID],
    domain,
    now: () => clock.now(),
    window: { maxDelaySec: oracleHost.maxDelaySec, skewSec: BigInt(config.skewSec) },
    followedAt: () => oracleHost.followedAt(),
    graceSec: chooseGraceSec(config, chainId),
    threadCount: config.ingestThreads,
    readingsPerMinute: config.readingsPerMinute,
    nodeBurstCount: config.nodeBurstCount,
    waitingBytes: config.ingestBytes,
    log,
  });
}

export function readMethodology(config: Config): Methodology {
  const file = config.methodologyFile ?? join(dirname(required(config, "deploymentFile")), "methodology.json");
  if (!existsSync(file))
    throw new Failure("Config_Missing", `set ${SETTINGS.methodologyFile.env}, or add the missing file ${file}`);
  return parseMethodology(readText(file, SETTINGS.methodologyFile.env).trim());
}
