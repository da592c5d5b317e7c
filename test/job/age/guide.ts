import { execFileSync } from "node:child_process";

import { guideBlocks } from "../pilot/party.ts";

/**
 * The arguments of each command in a block of the pilot's guide, for another lot than the first. Bash fills in the words
 * and writes the block's files.
 */
export function commandsOf(block: string, folder: string, words: Record<string, string>): string[][] {
  const lines = guideBlocks()
    .get(block)!
    .replace(/(?<=--lots? )1\b/g, "$LOT");
  const script = String.raw`rackbond() { printf '%s\0' "$@"; echo; }` + `\n${lines}`;
  const env = { PATH: process.env["PATH"], ...words };
  const printed = execFileSync("bash", ["--norc", "-euc", script], { cwd: folder, env, encoding: "utf8" });
  return printed
    .split("\0\n")
    .slice(0, -1)
    .map((line) => line.split("\0"));
}
