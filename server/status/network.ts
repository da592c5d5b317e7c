import type { JsonRpcProvider } from "ethers";

import { readBlock } from "../protocol/blocks.ts";
import { contractsAt, type Contracts } from "../protocol/contracts.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { isLocalChain } from "../protocol/localChain.ts";
import type { OracleCard } from "../protocol/oracleCards.ts";
import { counted } from "../protocol/plural.ts";
import type { Finding } from "./findings.ts";

// The chain as all checks see it.

/** Two clocks may differ by this much. It is half of what oracles tolerate by default. */
export const CLOCK_SEC = 60;
/** A node or a server that is further behind than this has stopped following the chain. */
const BEHIND_SEC = 600;

export interface Network {
  readonly deployment: Deployment;
  readonly provider: JsonRpcProvider;
  readonly contracts: Contracts;
  readonly head: { readonly number: number; readonly timeAt: number };
  /** How far this machine's clock was ahead of the newest block's time when that was read. */
  readonly headAgeSec: number;
  readonly signers: readonly string[];
}

/** A signer and its valid card, if the list has one. */
export interface Firm {
  readonly signer: string;
  readonly card: OracleCard | undefined;
  /** For a sentence: the card's name, or else the signer's address. */
  readonly name: string;
}

export async function readNetwork(deployment: Deployment, provider: JsonRpcProvider): Promise<Network> {
  const contracts = contractsAt(deployment.addresses, provider);
  const signers = [...(await contracts.telemetry.signers())];
  const { number, timestamp: timeAt } = await readBlock(provider);
  return { deployment, provider, contracts, signers, head: { number, timeAt }, headAgeSec: Date.now() / 1000 - timeAt };
}

export function chainFinding({ deployment: { chainId }, head, headAgeSec }: Network): Finding {
  const text = `chain ${chainId}, block ${head.number.toLocaleString("en-US")}`;
  if (isLocalChain(chainId)) return { state: "ok", text };
  if (headAgeSec > BEHIND_SEC)
    return {
      state: "fail",
      text: `${text}, which is ${spanText(headAgeSec)} old`,
      consequence:
        "If the chain has stopped, nothing is reported or paid. If only the node has, late reports stay unseen",
      remedy: "Check the node, this machine's clock, and whether the chain has stopped",
      // An old block shows neither late reports nor a server's lag.
      watch: { key: "behind", unknown: ["chain", "Reports"] },
    };
  if (headAgeSec < -CLOCK_SEC)
    return {
      state: "warn",
      text: `${text}, which is ${spanText(-headAgeSec)} ahead of this machine's clock`,
      consequence: "Services on this machine act late, and an oracle here may refuse readings",
      remedy: "Run an NTP client on this machine",
      watch: { key: "clock" },
    };
  return { state: "ok", text };
}

/** How far a server that has read so many blocks is behind the chain, in words; undefined if that is usual. */
export async function lagText({ provider, head }: Network, blockCount: string): Promise<string | undefined> {
  const number = Math.max(0, Number(blockCount) - 1);
  if (number >= head.number) return undefined;
  const block = await readBlock(provider, number).catch(() => undefined);
  if (block === undefined) return `${head.number - number} blocks behind the chain`;
  const lagSec = head.timeAt - block.timestamp;
  return lagSec > BEHIND_SEC ? `${spanText(lagSec)} behind the chain` : undefined;
}

/** Whether a server says that it belongs to this deployment. */
export function isOfDeployment(
  { chainId, addresses }: Deployment,
  said: { readonly chainId: number | string; readonly telemetry: string },
): boolean {
  return Number(said.chainId) === chainId && isSameAddress(said.telemetry, addresses.telemetry);
}

export function isSameAddress(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}

/** A duration in the largest unit of which it has two, rounded down. */
export function spanText(sec: number): string {
  if (sec < 120) return counted(Math.floor(sec), "second");
  if (sec < 7_200) return counted(Math.floor(sec / 60), "minute");
  return sec < 172_800 ? counted(Math.floor(sec / 3_600), "hour") : counted(Math.floor(sec / 86_400), "day");
}

export function namesOf(firms: readonly Pick<Firm, "name">[]): string {
  return new Intl.ListFormat("en-GB").format(firms.map(({ name }) => name));
}
