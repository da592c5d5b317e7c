import { existsSync, mkdirSync } from "node:fs";
import { basename, join } from "node:path";

import { givesRoot } from "../../actions/duplicates/verified.ts";
import { openHostKeys } from "../../actions/operator/hostKeys.ts";
import { replaceFileSync } from "../../base/disk.ts";
import { Failure } from "../../base/failure.ts";
import { AGENT_PLACES, AGENT_SETTINGS, agentEnvironment } from "../../protocol/agentSettings.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import type { Board } from "../../protocol/telemetry/boardNames.ts";
import { readText } from "../service.ts";
import type { ChainContext } from "../verb.ts";
import { writeBoards } from "./boardFiles.ts";

// The two files that every host of a lot gets: the agents' settings, and the lot's GPUs.

export interface AgentFiles {
  /** The operator's folder of published files. */
  readonly folder: string;
  readonly deployment: Deployment;
  readonly lotId: bigint;
  readonly boards: readonly Board[];
  readonly oracles: readonly URL[];
  readonly isPrivateAllowed: boolean;
}

/** The settings that follow from the lot and the oracles. An operator's own choice of any other is kept. */
const RENEWED = ["lotId", "chainId", "telemetry", "oracle", "allowPrivate"] as const;

/** Writes both files, and returns the name of the one with the settings. */
export async function writeAgentFiles(given: AgentFiles): Promise<string> {
  const { deployment, lotId } = given;
  const folder = join(given.folder, `lot-${lotId}`);
  const file = join(folder, basename(AGENT_PLACES.environment));
  const fresh = agentEnvironment({
    nodeId: "auto",
    lotId: String(lotId),
    devices: AGENT_PLACES.devices,
    chainId: String(deployment.chainId),
    telemetry: deployment.addresses.telemetry,
    key: `pem:${AGENT_PLACES.key}`,
    oracle: given.oracles.map(({ href }) => href.replace(/\/$/, "")).join(),
    allowPrivate: given.isPrivateAllowed ? "yes" : "no",
  });
  const nameIn = (line: string) => line.split("=")[0]!.trim();
  const linesOf = (text: string) => text.trimEnd().split(/\r?\n/);
  const before = linesOf(existsSync(file) ? readText(file, file) : fresh);
  const renewed = linesOf(fresh).filter((line) => RENEWED.some((name) => AGENT_SETTINGS[name].env === nameIn(line)));
  const lines = [...renewed, ...before.filter((line) => !renewed.map(nameIn).includes(nameIn(line)))];
  mkdirSync(folder, { recursive: true });
  // The agents run as another user, and neither file has a secret.
  await writeBoards(join(folder, basename(AGENT_PLACES.devices)), given.boards, 0o644);
  replaceFileSync(file, `${lines.join("\n")}\n`, 0o644);
  return file;
}

/** The GPUs of a lot, from the first source whose list gives the root that the registry has. */
export async function registeredBoards(context: ChainContext, lotId: bigint): Promise<readonly Board[]> {
  const { registry } = context.contracts;
  const { identityRoot } = await registry.lot(lotId);
  const hostKeys = openHostKeys(context);
  const boards = await context.boardsOf?.(identityRoot as Hex, (found) => givesRoot(found, identityRoot, hostKeys));
  if (boards === undefined)
    throw new Failure(
      "Operator_NoIdentities",
      `neither this machine nor an oracle has the identities of lot ${lotId} (${identityRoot}); give --publish the folder that was used to register it`,
    );
  return boards;
}
