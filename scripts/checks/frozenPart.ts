import { createHash } from "node:crypto";
import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join, sep } from "node:path";

import { listLoaded } from "./imports.ts";
import { SOLIDITY_TESTS, setOf, testFiles } from "./sets.ts";

// CI leaves out the part `contracts` only while the contracts and its tests are those on which it has last passed.

const ROOT = join(import.meta.dirname, "../..");
export const PASSED_FILE = "test/contractsPassed.txt";

export const listFrozenPart = () => [SOLIDITY_TESTS, ...testFiles().filter((file) => setOf(file) === "contracts")];

/** The contracts, their frozen hashes, and the part's tests with their fixtures. */
export function listFrozenInputs(): string[] {
  const sources = globSync(["contracts/**/*.sol", `${SOLIDITY_TESTS}/**/*.sol`], { cwd: ROOT });
  const loaded = listLoaded(listFrozenPart().filter((file) => file !== SOLIDITY_TESTS));
  return [
    "test/snapshots/bytecode.txt",
    ...sources.map((file) => file.replaceAll(sep, "/")),
    ...loaded.filter((file) => file.startsWith("test/")),
  ].sort();
}

/** Reads the inputs now, so that a change during a run is not recorded as tested. */
export function openFrozenRecord(root = ROOT, inputs: readonly string[] = listFrozenInputs()) {
  const hash = createHash("sha256");
  for (const file of inputs) hash.update(`${file}\0`).update(readFileSync(join(root, file)));
  const line = `${hash.digest("hex")}\n`;
  const file = join(root, PASSED_FILE);
  return {
    isDue: !existsSync(file) || readFileSync(file, "utf8") !== line,
    notePassed: () => writeFileSync(file, line),
  };
}
