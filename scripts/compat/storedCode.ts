import { existsSync } from "node:fs";
import { basename, join } from "node:path";

import { readJsonFile } from "../../server/base/jsonFile.ts";
import { packOlderCode, readOlderCode } from "../../server/deploy/olderCode.ts";
import { shippedArtifacts, type Artifact } from "../packages/artifacts.ts";
import { commitOf } from "./older.ts";

// Compares server/older/code.json with a build of the version whose code it holds, and makes it from that build.

export const STORED_VERSION = "0.9.0";
/** A library with only internal functions is never deployed, and its code has fewer characters than this. */
const MIN_CODE_LENGTH = 600;

/** Whether a folder that `buildOf` gave has that version. */
export function isStoredVersion(build: string): boolean {
  return basename(build).startsWith(commitOf(STORED_VERSION));
}

/** A sentence for each contract whose stored code is missing, or differs from the build's. */
export function compareStoredCode(build: string): string[] {
  const pairs = pairWithOlder(build);
  if (pairs.length === 0) return [`${build} has no compiled contracts`];
  return pairs
    .filter(({ today, older }) => readOlderCode(today) !== older)
    .map(({ today }) => `${today.contractName} differs; run node scripts/compat/storeCode.ts`);
}

/** The content of the file, from a build. */
export function packBuild(build: string): Record<string, string> {
  const entries = pairWithOlder(build).map(({ today, older }) => [
    `${today.sourceName}:${today.contractName}`,
    packOlderCode(older, today.bytecode),
  ]);
  return Object.fromEntries(entries) as Record<string, string>;
}

function pairWithOlder(build: string): { today: Artifact; older: string }[] {
  return shippedArtifacts()
    .filter(({ path }) => existsSync(join(build, path)))
    .map((today) => ({ today, older: (readJsonFile(join(build, today.path)) as Artifact).bytecode }))
    .filter(({ older }) => older.length >= MIN_CODE_LENGTH);
}
