import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { CompilerOutput } from "hardhat/types/solidity";

import { messageOf } from "../../server/base/failure.ts";
import { launch } from "../../world/launch.ts";
import { compileJson } from "../compiler/solc.ts";
import { ROOT, fileText, put } from "../packages/files.ts";
import type { SlitherResult } from "./slitherResults.ts";

// Installs Slither in cache/, and runs it on the syntax trees that our compiler makes. Hardhat's build-info is not used,
// because its jobs overlap and contain the mocks, and after a partial build also outdated sources.

/** The second package reads the file that `exportOf` makes. */
const PACKAGES = ["slither-analyzer==0.11.6", "crytic-compile==0.4.2"];
const ENVIRONMENT = join(ROOT, "cache/slither");
const PYTHON = join(ENVIRONMENT, "bin/python");
/** crytic-compile's number for a project that solc compiles directly. */
const SOLC_PLATFORM = 1;

/**
 * Slither fails to resolve some calls through `using`, so its copy of the sources spells them out, with the same meaning
 * and lines. It takes a sum's type from the narrower first operand, and misses the reentrancy guard's library. It
 * also reads a conditional only inside a function.
 */
const SPELLINGS: readonly (readonly [RegExp, string])[] = [
  [/\((book\.postedShares|_register\.supplyShares|holding\.shares)( [-+] [-+\w ]+\)\.toUint)/g, "(uint256($1)$2"],
  [/(_reentrancyGuardStorageSlot\(\))\.asBoolean\(\)\.tload\(/g, "TransientSlot.tload(TransientSlot.asBoolean($1)"],
  [/(_reentrancyGuardStorageSlot\(\))\.asBoolean\(\)\.tstore\(/g, "TransientSlot.tstore(TransientSlot.asBoolean($1), "],
  [
    /(immutable MAX_LOT_COUNT =) (.*)/g,
    "$1 _maxLots(); function _maxLots() private view returns (uint256) { return $2 }",
  ],
];

interface Report {
  readonly success: boolean;
  readonly error: string | null;
  readonly results: { readonly detectors?: SlitherResult[] };
}

async function install(): Promise<void> {
  const doneFile = join(ENVIRONMENT, "installed");
  if (existsSync(PYTHON) && existsSync(doneFile) && readFileSync(doneFile, "utf8") === PACKAGES.join(" ")) return;
  try {
    await launch(["python3", "-m", "venv", "--clear", ENVIRONMENT]).output();
    await launch([PYTHON, "-m", "pip", "install", "--quiet", ...PACKAGES]).output();
  } catch (cause) {
    const remedy = "install Python 3.10 or newer with its venv module, and check that pip reaches PyPI";
    throw new Error(`Slither could not be installed; ${remedy}.\n${messageOf(cause)}`, { cause });
  }
  writeFileSync(doneFile, PACKAGES.join(" "));
}

/**
 * Copies the sources and their imports to `folder`, and returns them in crytic-compile's export format. No detector
 * needs bytecode, so none is made.
 */
function exportOf(root: string, paths: readonly string[], folder: string): object {
  const read = (path: string) => {
    const original = readFileSync(path.startsWith("@") ? join(ROOT, "node_modules", path) : join(root, path), "utf8");
    const copy = SPELLINGS.reduce((text, [pattern, spelled]) => text.replace(pattern, spelled), original);
    put(folder, path, copy);
    return copy;
  };
  const input = {
    language: "Solidity",
    sources: Object.fromEntries(paths.map((path) => [path, { content: read(path) }])),
    settings: { outputSelection: { "*": { "": ["ast"], "*": ["abi"] } } },
  };
  const output = JSON.parse(compileJson(input, (path) => ({ contents: read(path) }))) as CompilerOutput;
  const errors = (output.errors ?? []).filter(({ severity }) => severity === "error");
  if (errors.length > 0) throw new Error(errors.map(({ formattedMessage }) => formattedMessage).join("\n"));

  const namesOf = (path: string) => ({ absolute: join(folder, path), relative: path, short: path, used: path });
  const noCode = { bin: "", "bin-runtime": "", srcmap: "", "srcmap-runtime": "", libraries: {} };
  const sources = Object.entries(output.sources).map(([path, source]) => {
    const shared = { ...noCode, filenames: namesOf(path), is_dependency: path.startsWith("@") };
    const contracts = Object.entries(output.contracts?.[path] ?? {}).map(
      ([name, contract]) => [name, { ...contract, ...shared }] as const,
    );
    return [path, { ...source, contracts: Object.fromEntries(contracts) }] as const;
  });
  const { version } = JSON.parse(fileText("node_modules/solc/package.json")) as { version: string };
  const all = {
    compiler: { compiler: "solc", version, optimized: true },
    source_units: Object.fromEntries(sources),
    filenames: Object.keys(output.sources).map(namesOf),
  };
  return { crytic_version: "0.0.2", type: SOLC_PLATFORM, working_dir: folder, compilation_units: { all } };
}

/** The results of all detectors for these files below `root`, and for what they import. */
export async function runSlither(root: string, paths: readonly string[]): Promise<SlitherResult[]> {
  await install();
  const folder = mkdtempSync(join(tmpdir(), "rackbond-slither-"));
  try {
    writeFileSync(join(folder, "contracts_export.json"), JSON.stringify(exportOf(root, paths, folder)));
    // A comment in a contract must not hide a result. The fixed seed keeps the order in which Slither walks its sets.
    const flags = ["--json", "report.json", "--fail-none", "--show-ignored-findings"];
    const variables = { PYTHONHASHSEED: "0", VIRTUAL_ENV: ENVIRONMENT };
    const running = launch([PYTHON, "-m", "slither", "contracts_export.json", ...flags], { folder, variables });
    await running.output();
    const report = JSON.parse(readFileSync(join(folder, "report.json"), "utf8")) as Report;
    if (!report.success) throw new Error(`Slither failed: ${String(report.error)}`);
    // Slither only logs this, reports success, and leaves out many results of the function's whole contract.
    const unread = running.transcript().match(/Impossible to generate IR.*/g);
    if (unread !== null)
      throw new Error(
        `Slither cannot read some code; add it to SPELLINGS in ${import.meta.filename}.\n${unread.join("\n")}`,
      );
    return report.results.detectors ?? [];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
