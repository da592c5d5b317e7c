import { globSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

import type { Command } from "commander";

import { readJsonFile } from "../../server/base/jsonFile.ts";
import { isShipped } from "../packages/artifacts.ts";
import type { Description } from "../packages/operations.ts";
import { startChild } from "./child.ts";
import { abiParts, commandParts, routeParts, type AbiItem, type Part } from "./surface.ts";

// Reads what a build offers out of its own code.

/** Its commands with their flags, its npm scripts and its settings. */
export async function commandsOf(build: string): Promise<Part[]> {
  const load = (path: string): Promise<unknown> => import(pathToFileURL(join(build, path)).href);
  const { program } = (await load("server/cli/program.ts")) as { program: () => Command | Promise<Command> };
  const { SETTINGS } = (await load("server/base/settings.ts")) as { SETTINGS: Record<string, { env: string }> };
  const { scripts } = readJsonFile(join(build, "package.json")) as { scripts: object };
  const parts: Part[] = [
    ...Object.values(SETTINGS).map(({ env }) => ({ name: `setting ${env}`, terms: [env] })),
    ...Object.keys(scripts).map((name) => ({ name: `npm run ${name}`, terms: [`npm run ${name}`] })),
  ];
  for (const script of ["start", "simulate"]) {
    const help = await startChild(build, [process.execPath, `scripts/${script}.ts`, "--help"]).output();
    for (const [flag] of help.matchAll(/(?<=^ {2})--[\w-]+/gm))
      parts.push({ name: `npm run ${script} -- ${flag}`, terms: [flag] });
  }
  return [...commandParts(await program()), ...parts];
}

interface Compiled {
  readonly contractName: string;
  readonly abi: readonly AbiItem[];
  readonly bytecode: string;
  readonly linkReferences: Record<string, object>;
}

/** Its routes, from the snapshot of its API's description. */
export function routesOf(build: string): Part[] {
  return routeParts(readJsonFile(join(build, "test/snapshots/openapi.json")) as Description);
}

/** Its contracts and libraries that have code. */
export function listDeployable(build: string): Compiled[] {
  return globSync("artifacts/contracts/**/*.json", { cwd: build })
    .filter(isShipped)
    .map((path) => readJsonFile(join(build, path)) as Compiled)
    .filter(({ bytecode }) => bytecode !== "0x");
}

/** The functions and events of its contracts. A library's functions serve only the contracts that are deployed with it. */
export function contractsOf(build: string): Part[] {
  const deployed = listDeployable(build);
  const libraries = deployed.flatMap(({ linkReferences }) => Object.values(linkReferences).flatMap(Object.keys));
  return deployed.flatMap(({ contractName, abi }) =>
    abiParts(contractName, libraries.includes(contractName) ? abi.filter(({ type }) => type === "event") : abi),
  );
}
