import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

import type { InterfaceAbi } from "ethers";

import { Failure, messageOf } from "../base/failure.ts";

// Reads what the compiler made.

export interface Artifact {
  readonly contractName: string;
  readonly sourceName: string;
  readonly inputSourceName: string;
  readonly buildInfoId: string;
  readonly abi: InterfaceAbi;
  readonly bytecode: string;
  readonly deployedBytecode: string;
  readonly linkReferences: Record<string, Record<string, readonly { readonly start: number }[]>>;
}

const ARTIFACTS = join(import.meta.dirname, "../../artifacts");
/** The place of a library's address. */
const LINK = /__\$\w{34}\$__/g;

/** Whether a creation begins with some code, whatever stands in the places of its libraries. */
export function isCodeOf(creation: string, bytecode: string): boolean {
  const linked = bytecode.replace(LINK, (_, place: number) => creation.slice(place, place + 40));
  return bytecode !== "0x" && creation.startsWith(linked);
}

export function readArtifacts(): Artifact[] {
  const folder = join(ARTIFACTS, "contracts");
  if (!existsSync(folder)) throw noBuild("it has no contracts");
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".json"));
  return files.map((file) => readBuilt(join("contracts", file)) as Artifact);
}

export function readBuilt(file: string): unknown {
  try {
    return JSON.parse(readFileSync(join(ARTIFACTS, file), "utf8"));
  } catch (error) {
    throw noBuild(messageOf(error));
  }
}

export function noBuild(why: string): Failure {
  return new Failure(
    "Deploy_NoBuild",
    `cannot use the build in ${ARTIFACTS}: ${why}; run \`npm run build\`, or install the package again`,
  );
}
