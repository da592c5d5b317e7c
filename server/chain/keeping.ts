import { homedir } from "node:os";
import { join, resolve } from "node:path";

import { id } from "ethers";

import { SETTINGS } from "../base/settings.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { deployedContracts, type SystemContract } from "../protocol/systemContracts.ts";
import { isLocalChain } from "./pace.ts";

/** Where the long searches of one deployment at one node are kept, and who hears of them. */
export interface Keeping {
  /** Undefined if the user keeps nothing. */
  readonly folder: string | undefined;
  /** The files' names begin with it. It differs for another node's host, which can thus give a second opinion. */
  readonly name: string;
  /** The contracts that one pass reads together, in lower case. */
  readonly addresses: readonly string[];
  readonly startBlock: number;
  /** Takes the progress of a long search, and what has happened to the files. */
  readonly say: (line: string) => void;
  /** Whether it says which blocks came from the files, as an examination must. */
  readonly namesSource: boolean;
  /** A search of this contract says so anyway, because no counter would show that a role or a proposal is missing. */
  readonly authority: string;
}

export type KeptDeployment = Pick<Deployment, "chainId" | "startBlock"> & Partial<Pick<Deployment, "addresses">>;

/** The first two have hourly and daily events, which are found by their time. Anyone can emit the others' cheaply. */
const UNKEPT: readonly SystemContract[] = ["telemetry", "valuation", "profiles", "vault"];

/** Undefined for a local chain, which is short and may start again under the same addresses. */
export function keepingOf(
  urls: string | readonly string[],
  { chainId, startBlock, addresses: all }: KeptDeployment,
  { say = sayAsCommand, namesSource = false }: Partial<Pick<Keeping, "say" | "namesSource">> = {},
): Keeping | undefined {
  if (all === undefined || isLocalChain(chainId)) return undefined;
  const addresses = deployedContracts(all).flatMap(([name, at]) => (UNKEPT.includes(name) ? [] : at.toLowerCase()));
  const list = typeof urls === "string" ? urls.split(",") : urls;
  const hosts = new Set(list.map((url) => URL.parse(url.trim())?.host ?? ""));
  const owner = id(JSON.stringify([[...hosts].sort(), all.registry.toLowerCase(), startBlock]));
  const name = `${chainId}-${owner.slice(2, 18)}`;
  return {
    folder: eventsFolder(),
    name,
    addresses,
    startBlock,
    say,
    namesSource,
    authority: all.authority,
  };
}

export function sayAsCommand(line: string): void {
  process.stderr.write(`rackbond: ${line}\n`);
}

function eventsFolder(): string | undefined {
  const named = process.env[SETTINGS.eventsDir.env];
  if (named === "off") return undefined;
  return named ? resolve(named) : join(process.env["HOME"] || homedir(), ".rackbond", "events");
}
