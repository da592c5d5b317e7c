import { existsSync, globSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

import type { Command } from "commander";

import { readJsonFile } from "../../server/base/jsonFile.ts";
import { isShipped } from "../packages/artifacts.ts";
import { startChild } from "./child.ts";
import { abiParts, commandParts, type AbiItem, type Part } from "./surface.ts";

// Reads what a build offers out of its own code.

/** Its commands with their flags, its npm scripts and its settings. */
export async function commandsOf(build: string): Promise<Part[]> {
  const load = (path: string): Promise<unknown> => import(pathToFileURL(join(build, path)).href);
  const { program } = (await load("server/cli/program.ts")) as { program: () => Command | Promise<Command> };
  // Versions before 0.3.0 have their settings in the server's root.
  const settings = ["server/base/settings.ts", "server/settings.ts"].find((path) => existsSync(join(build, path)))!;
  const { SETTINGS } = (await load(settings)) as { SETTINGS: Record<string, { env: string }> };
  const { scripts } = readJsonFile(join(build, "package.json")) as { scripts: object };
  const lines = [
    ...Object.values(SETTINGS).map(({ env }) => `setting ${env}`),
    ...Object.keys(scripts).flatMap((name) => (name.startsWith("pre") ? [] : [`npm run ${name}`])),
  ];
  for (const script of ["start", "simulate"]) {
    const help = await startChild(build, [process.execPath, `scripts/${script}.ts`, "--help"]).output();
    for (const [flag] of help.matchAll(/(?<=^ {2})--[\w-]+/gm)) lines.push(`npm run ${script} -- ${flag}`);
  }
  return [...commandParts(await program()), ...lines.map((name) => ({ name }))];
}

interface Compiled {
  readonly contractName: string;
  readonly abi: readonly AbiItem[];
  readonly bytecode: string;
  readonly linkReferences: Record<string, object>;
}

/** The functions and events of its contracts. A library's functions serve only the contracts that are deployed with it. */
export function contractsOf(build: string): Part[] {
  const deployed = globSync("artifacts/contracts/**/*.json", { cwd: build })
    .filter(isShipped)
    .map((path) => readJsonFile(join(build, path)) as Compiled)
    .filter(({ bytecode }) => bytecode !== "0x");
  const libraries = deployed.flatMap(({ linkReferences }) => Object.values(linkReferences).flatMap(Object.keys));
  return deployed.flatMap(({ contractName, abi }) =>
    abiParts(contractName, libraries.includes(contractName) ? abi.filter(({ type }) => type === "event") : abi),
  );
}
