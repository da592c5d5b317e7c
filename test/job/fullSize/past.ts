import { AbiCoder, keccak256, toBeHex, toQuantity } from "ethers";

import { askChain } from "../../../scripts/chaos/pace.ts";
import { gapHash, openAgedNode, type AgedNode } from "../../../scripts/rehearse/agedNode.ts";
import type { LogRequest, RpcLog } from "../../../server/chain/logs.ts";
import { isWanted } from "../../../server/chain/logsBloom.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { DAY_SEC, HOUR_SEC } from "../../../server/protocol/seconds.ts";
import type { Meter } from "../../../server/protocol/telemetry/meter.ts";
import { hashFiling, meterWordsOf, type Filing } from "../../../server/protocol/telemetry/report.ts";
import { idle, later, pack } from "../../contracts/reports.ts";
import { lotsOf } from "../../worlds/crowded.ts";

// Three years of 350 lots are 26,000 transactions of 90 kB, which no local chain takes in reasonable time. So the node
// invents their events, in empty blocks between the real ones: a report each hour, and each lot's recorded meter each day.
// They have the real size, but no signatures and no published files, and their meters advance twice a day.

export const BLOCK_SEC = 12;
/** A report is filed so long after its hour, and a midnight's meters are recorded with the report 25 hours later. */
export const FILED_SEC = 60;
export const RECORDED_HOURS = 25;
/** Infura's limit. */
const MOST_LOG_COUNT = 10_000;
/** Places in the telemetry's storage (test/snapshots/storage.txt). */
const SLOTS = { epochs: 260, commitments: 263, firsts: 266 };

const { telemetry: ABI } = INTERFACES;
const [SUBMITTED, RECORDED] = [ABI.getEvent("Submitted"), ABI.getEvent("Recorded")];
const digitsOf = (value: number | bigint) => value.toString(16).padStart(64, "0");
const wordOf = (value: number | bigint): Hex => `0x${digitsOf(value)}`;

/** An hour with an invented report. */
export interface InventedHour {
  readonly epoch: number;
  readonly block: number;
}

interface Options {
  readonly url: string;
  readonly telemetry: string;
  readonly startEpoch: number;
  readonly lotCount: number;
}

export type Past = ReturnType<typeof openPast>;

export function openPast({ url, telemetry, startEpoch, lotCount }: Options) {
  const aged = openAgedNode(url);
  const hours: InventedHour[] = [];
  const address = telemetry.toLowerCase();
  const endAt = (epoch: number) => (epoch + 1) * HOUR_SEC;

  /** The hours that a report's meters have counted. Only the two last reports of a day are up to date. */
  const countHours = (epoch: number) => {
    const dayHourCount = (endAt(epoch) % DAY_SEC) / HOUR_SEC;
    return Math.max(0, epoch + 1 - startEpoch - (dayHourCount === 23 ? 0 : dayHourCount));
  };
  const readMeters = (epoch: number) =>
    lotsOf(1, lotCount).map((lot) => later(idle(BigInt(lot)), BigInt(countHours(epoch))));
  const readFiling = (epoch: number): Filing => ({
    reportHash: wordOf(epoch),
    submittedAt: BigInt(endAt(epoch) + FILED_SEC),
    meters: readMeters(epoch).map(pack),
  });
  /** The midnight whose meters are recorded in the block of an hour's report. */
  const findRecorded = (epoch: number) =>
    endAt(epoch - RECORDED_HOURS) % DAY_SEC === 0 && epoch - RECORDED_HOURS >= startEpoch
      ? epoch - RECORDED_HOURS
      : undefined;

  let last = { hourCount: -1, words: "" };
  /** ethers takes 100 ms to encode a report, so the data is joined here. */
  function listLogs({ epoch, block }: InventedHour): RpcLog[] {
    const hourCount = countHours(epoch);
    if (last.hourCount !== hourCount)
      last = { hourCount, words: meterWordsOf(readFiling(epoch).meters).join("").replaceAll("0x", "") };
    const report = [0, epoch, epoch * HOUR_SEC, endAt(epoch), 0, epoch - 1, epoch, 0, 8 * lotCount, 8 * lotCount];
    const head = [endAt(epoch) + FILED_SEC, 7, 0x60, ...report, 0x160, 4 * lotCount].map(digitsOf).join("");
    const events = [{ topics: [SUBMITTED.topicHash, wordOf(epoch), wordOf(epoch)], data: `0x${head}${last.words}` }];
    const recorded = findRecorded(epoch);
    const fields = RECORDED.inputs[2]!.components!.map(({ name }) => name as keyof Meter);
    for (const meter of recorded === undefined ? [] : readMeters(recorded))
      events.push({
        topics: [RECORDED.topicHash, wordOf(meter.lotId), wordOf(recorded!)],
        data: `0x${fields.map((name) => digitsOf(meter[name])).join("")}`,
      });
    const place = { address, blockNumber: toQuantity(block), blockHash: gapHash(block), transactionIndex: "0x0" };
    return events.map((event, at) => ({
      ...place,
      ...event,
      logIndex: toQuantity(at),
      transactionHash: wordOf(block),
    }));
  }

  const answer: AgedNode["answer"] = async (call, ask) => {
    const { fromBlock, toBlock, ...filter } = (call.params[0] ?? {}) as LogRequest;
    const isAsked = [filter.address ?? address].flat().some((one) => one.toLowerCase() === address);
    if (call.method !== "eth_getLogs" || toBlock === undefined || !isAsked) return await aged.answer(call, ask);
    const [, epochTopic] = filter.topics ?? [];
    const chosen = hours.filter(
      ({ block, epoch }) =>
        block >= Number(fromBlock) && block <= Number(toBlock) && (!epochTopic || Number(epochTopic) === epoch),
    );
    const isWhole = filter.topics?.[0] === undefined;
    if (isWhole && chosen.length * (1 + lotCount / 24) > MOST_LOG_COUNT)
      return { error: { code: -32_005, message: `query returned more than ${MOST_LOG_COUNT} results` } };
    const real = await aged.answer(call, ask);
    if (real.error !== undefined) return real;
    const isOfReports = isWhole || [SUBMITTED, RECORDED].some((one) => filter.topics![0]?.includes(one.topicHash));
    const invented = isOfReports ? chosen.flatMap(listLogs).filter((log) => isWanted(log, filter)) : [];
    const logs = invented.concat(real.result as RpcLog[]);
    return { result: logs.sort((a, b) => Number(a.blockNumber) - Number(b.blockNumber)) };
  };

  const store = (slot: string, value: string) => askChain(url, "anvil_setStorageAt", [telemetry, slot, value]);
  const slotIn = (mapping: number, key: number) =>
    keccak256(AbiCoder.defaultAbiCoder().encode(["uint256", "uint256"], [key, mapping]));
  /** Lets the contract know an invented report, so that its meters can be recorded, or a real one can follow it. */
  const commit = (epoch: number) => store(slotIn(SLOTS.commitments, epoch), hashFiling(readFiling(epoch)));

  return {
    hours,
    /** The node with the invented events, and the same without them. */
    node: { ...aged, answer },
    bareNode: aged,
    countHours,
    readMeters,
    readFiling,
    findRecorded,
    listLogs,
    commit,
    /** Invents the reports of all hours that end before a full hour, and moves the chain to a few minutes before that. */
    async passUntil(untilAt: number): Promise<void> {
      const { timestamp } = (await askChain(url, "eth_getBlockByNumber", ["latest", false])) as { timestamp: string };
      const edgeAt = Math.ceil((Number(timestamp) + 1) / BLOCK_SEC) * BLOCK_SEC;
      await askChain(url, "evm_mine", [edgeAt]);
      const [edge, sec] = [await aged.numberOf("latest"), untilAt - HOUR_SEC + 5 * FILED_SEC - edgeAt];
      for (let epoch = startEpoch + hours.length; endAt(epoch) < untilAt; epoch++)
        hours.push({ epoch, block: edge + (endAt(epoch) + FILED_SEC - edgeAt) / BLOCK_SEC });
      await aged.age(sec, sec / BLOCK_SEC);
      const { epoch } = hours.at(-1)!;
      const before = (await askChain(url, "eth_getStorageAt", [telemetry, toQuantity(SLOTS.epochs), "latest"])) as Hex;
      const epochs = (BigInt(endAt(epoch)) << 192n) | (BigInt(epoch) << 128n) | BigInt.asUintN(128, BigInt(before));
      await store(toQuantity(SLOTS.epochs), toBeHex(epochs, 32));
      await commit(epoch);
    },
    /** Lets the contract know that the first report has named every lot. */
    async nameLots(): Promise<void> {
      for (const lot of lotsOf(1, lotCount)) await store(slotIn(SLOTS.firsts, lot), wordOf(startEpoch));
    },
  };
}
