import { setTimeout as sleep } from "node:timers/promises";

import { ZeroAddress, toQuantity } from "ethers";

import { messageOf } from "../../server/base/failure.ts";
import { assetsOf } from "../../server/model/dealFigures.ts";
import { send } from "../../server/protocol/contracts.ts";
import { timedFetch } from "../../server/protocol/timedFetch.ts";
import type { Running } from "../../world/launch.ts";
import { fund } from "../../world/seed.ts";
import { askChain } from "../chaos/pace.ts";
import { BLOCKS_PER_SEC, STATE_COUNT } from "./agedNode.ts";
import { STEADY_COUNT } from "./network.ts";
import type { Opened } from "./opening.ts";
import type { Services } from "./services.ts";

// For some hours of its month, the L2 makes five blocks a second in real time and gives receipts before their blocks.
// That part begins just after the first day has become Final, when the keeper has several transactions to send.

/** The hours after which the keeper is stopped so that its work waits, and after which the fast part begins and ends. */
export const FAST_HOURS = { pause: 47, first: 50, last: 52 } as const;
const BLOCK_MS = 1_000 / BLOCKS_PER_SEC;
/** A block is sealed 1.6 seconds after its receipts. */
const UNSEALED_COUNT = 8;
/** An API that stood still during so many blocks would need a state that the node has dropped. */
const WATCHED_COUNT = 175;
const BOND = "1";

/** What happened in the fast part. */
export interface FastPart {
  readonly blockCount: number;
  readonly reportCount: number;
  /** The receipts that the oracles and the keeper got before their blocks. */
  readonly earlyCounts: { readonly oracles: number; readonly keeper: number };
  /** What the keeper sent in each turn in which it sent anything. */
  readonly turns: readonly (readonly string[])[];
  readonly api: { readonly answerCount: number; readonly mostLagCount: number };
}

/**
 * Begins the fast part, and tries the API, the keeper and a command in it. The blocks go on until the returned function
 * is called with the epoch whose report was sent last. Both throw if a check fails.
 */
export async function beginFastPart(
  opened: Opened,
  services: Services,
  mine: () => Promise<void>,
): Promise<(epoch: bigint) => Promise<FastPart>> {
  const { network, until, signal, log } = opened;
  const { telemetry } = opened.as(opened.cast.admin);
  log("five blocks a second, with early receipts");
  await services.stop("api");
  network.setPace(BLOCK_MS, 0);
  for (let count = 0; count < STEADY_COUNT; count++) await mine();
  const [firstNumber, firstEpoch] = [network.headNumber(), await telemetry.lastEpoch()];
  network.setPace(BLOCK_MS, UNSEALED_COUNT);
  const stop = new AbortController();
  const mining = (async () => {
    while (!stop.signal.aborted) await Promise.all([mine(), sleep(BLOCK_MS, undefined, { signal })]);
  })();
  mining.catch(() => undefined); // its error is thrown at the end of the part

  await demandFewStates(opened);
  // The API gets its default settings, and has to find the interval that this chain and node need.
  const [keeper] = await Promise.all([services.start("keeper", ["--json"]), services.start("api", [], {})]);
  const watching = watchApi(opened, services);
  const hasActed = () => turnsOf(keeper).length > 0;
  const outcomes = await Promise.allSettled([watching, postBond(opened), until("the keeper acts", hasActed)]);
  const failures = outcomes.flatMap((one) => (one.status === "rejected" ? [messageOf(one.reason)] : []));
  if (failures.length > 0) throw new Error(`with fast blocks:\n${failures.join("\n")}`);

  return async (epoch) => {
    await until(`the report of epoch ${epoch} is sealed`, async () => (await telemetry.lastEpoch()) >= epoch);
    stop.abort();
    await mining;
    network.setPace(1_000 * network.shape.blockSec, 0);
    const earlyCountOf = (prefix: string) =>
      [...services.accounts].reduce((sum, [name, one]) => sum + (name.startsWith(prefix) ? one.earlyCount : 0), 0);
    const part = {
      blockCount: network.headNumber() - firstNumber,
      reportCount: Number(epoch - firstEpoch),
      earlyCounts: { oracles: earlyCountOf("oracle"), keeper: earlyCountOf("keeper") },
      turns: turnsOf(keeper),
      api: await watching,
    };
    const text = fastPartText(part);
    if (Object.values(part.earlyCounts).includes(0) || part.turns.every(({ length }) => length < 2))
      throw new Error(`early receipts or a turn with several transactions are missing ${text}`);
    log(text);
    return part;
  };
}

export function fastPartText({ blockCount, reportCount, earlyCounts, turns, api }: FastPart): string {
  return [
    `in ${blockCount} blocks of ${BLOCK_MS / 1_000} s, on a node with ${STATE_COUNT} states:`,
    `  the oracles filed ${reportCount} reports, and got ${earlyCounts.oracles} early receipts`,
    `  the keeper got ${earlyCounts.keeper} early receipts; its turns sent ${turns.map((verbs) => verbs.join(" + ")).join(", then ")}`,
    "  `operator bond` sent an approval and the payment that needs it",
    `  the API answered ${api.answerCount} requests that call a contract, at most ${api.mostLagCount} blocks behind`,
  ].join("\n");
}

async function demandFewStates({ network }: Opened): Promise<void> {
  const dropped = toQuantity(network.headNumber() - STATE_COUNT - 1);
  const balance = await askChain(network.url, "eth_getBalance", [ZeroAddress, dropped]).catch(() => undefined);
  if (balance !== undefined) throw new Error(`the node keeps more than ${STATE_COUNT} states`);
}

/** The verbs of the keeper's turns. Throws if it has logged a failure, although a later turn may have made up for it. */
function turnsOf(keeper: Running): string[][] {
  const lines = keeper.transcript().split("\n").slice(0, -1);
  const failure = lines.find((line) => /^rackbond: keeper: (?!alert)/.test(line));
  if (failure !== undefined) throw new Error(`a turn failed: ${failure}`);
  const printed = lines.filter((line) => line.startsWith("{"));
  const sent = printed.map((line) => JSON.parse(line) as { at: string; verb?: string }).filter(({ verb }) => verb);
  return [...Map.groupBy(sent, ({ at }) => at).values()].map((turn) => turn.map(({ verb }) => verb!));
}

async function postBond({ cast: { operator }, provider, deployment: { addresses }, as, run }: Opened): Promise<void> {
  const { bonds, classToken } = as(operator);
  const standing = async () => await bonds.standingAssets(await bonds.lotBondId(1));
  const beforeAssets = await standing();
  await fund({ provider, addresses }, operator, addresses.bonds, assetsOf(BOND));
  await send(classToken(addresses.asset).approve(addresses.bonds, 0)); // the command has to send its own approval
  await run(operator, "operator bond", { lot: 1, amount: BOND });
  const paidAssets = (await standing()) - beforeAssets;
  if (paidAssets !== assetsOf(BOND)) throw new Error(`operator bond paid ${paidAssets} of ${assetsOf(BOND)}`);
}

async function watchApi({ network, facility, signal }: Opened, { apiUrl }: Services): Promise<FastPart["api"]> {
  const url = `${apiUrl}/v1/facilities/${facility.address}/next-payment`;
  const lagCounts: number[] = [];
  for (const lastNumber = network.headNumber() + WATCHED_COUNT; network.headNumber() < lastNumber;) {
    const answer = await timedFetch(url);
    const body = await answer.text();
    if (!answer.ok) throw new Error(`${url} answered ${answer.status}: ${body}`);
    const lagCount = network.headNumber() - Number(answer.headers.get("x-block-number") ?? 0);
    if (lagCount >= STATE_COUNT) throw new Error(`the API is ${lagCount} blocks behind, where the node has no state`);
    lagCounts.push(lagCount);
    await sleep(1_000, undefined, { signal });
  }
  return { answerCount: lagCounts.length, mostLagCount: Math.max(...lagCounts) };
}
