import { dataLength } from "ethers";

import type { LotFeed } from "../../types/telemetry/LotFeed.ts";
import { max, min } from "../protocol/bigints.ts";
import { answerOrRefusal, send, type Contracts } from "../protocol/contracts.ts";
import { isChainNode, newestBlock, TRANSACTION_GAS } from "../protocol/gasLimit.ts";
import { Refusal } from "../protocol/refusal.ts";
import { emptyMeter, unpackMeter, type Meter } from "../protocol/telemetry/meter.ts";
import { filingCall, type Filing } from "../protocol/telemetry/report.ts";
import { DAY_SEC, EPOCH_SEC, HOUR_SEC } from "../protocol/units.ts";
import type { Turn } from "./action.ts";
import type { Recorder } from "./meters.ts";

// Stores each lot's newest Final day in the telemetry feed (docs/reference/feed.md).

/** The feed gives no older day. */
const MAX_AGE_SEC = 7n * DAY_SEC;
const DAY_EPOCHS = DAY_SEC / EPOCH_SEC;
/** Arbitrum takes signed transactions of 95,000 bytes, which is the least among the networks of the guide. */
const MOST_DATA_BYTES = 94_800;
const ID_BYTES = 32;
/** No batch is split further, whatever a node says. So a day takes at most seven transactions. */
const LEAST_COUNT = 50;

/** A day, with the filings of the hour before it and of its last hour. */
interface Day {
  readonly dayAt: bigint;
  readonly opening: Filing;
  readonly closing: Filing;
}

/** Returns the feed's part of a turn. `chosenIds` are the only lots that it updates, if they are given. */
export function feedKeeper(
  { lotFeed, telemetry }: Contracts,
  recorder: Recorder,
  chosenIds?: readonly bigint[],
): (turn: Turn) => Promise<void> {
  if (lotFeed === undefined || chosenIds?.length === 0) return () => Promise.resolve();
  let checked = { dayAt: 0n, at: 0n };

  /** Whether less than an hour of a lot's day was observed, because the rest was skipped or curtailed. */
  const isEmpty = async (lotId: bigint, { dayAt, opening, closing }: Day): Promise<boolean> => {
    const [start, end] = [meterIn(opening, lotId), meterIn(closing, lotId)];
    const toEpoch = dayAt / EPOCH_SEC - 1n;
    const fromEpoch = max(toEpoch - DAY_EPOCHS, (await telemetry.firstEpoch(lotId)) - 1n);
    const skippedCount = (await telemetry.skippedCount(toEpoch)) - (await telemetry.skippedCount(fromEpoch));
    const hourGpuSec = end.gpuCount * EPOCH_SEC;
    const curtailedGpuSec = end.curtailedGpuSec - start.curtailedGpuSec;
    return (toEpoch - fromEpoch - skippedCount) * hourGpuSec - curtailedGpuSec < hourGpuSec;
  };

  /** Whether the feed has a lot's day. Undefined for a lot without evidence, whose day the feed does not show. */
  const isStored = async (lotId: bigint, day: Day): Promise<boolean | undefined> => {
    const answer = await answerOrRefusal(lotFeed.latest(lotId));
    if (!(answer instanceof Refusal)) return answer.updatedAt >= day.dayAt;
    if (answer.code !== "Feed_NoRecentDay") return undefined;
    // An empty day is stored as no day at all.
    return answer.facts["updatedAt"] === "0" && (await isEmpty(lotId, day));
  };

  return async (turn) => {
    const { nowAt } = turn;
    // An update makes hours permanent, which a second halt might still want to reach.
    if ((await telemetry.haltedFromEpoch()) !== 0n) return;
    const dayAt = await recorder.newestDayAt(nowAt, MAX_AGE_SEC);
    // A stored day is checked again each hour, for a re-org or a lot that has regained its evidence.
    if (dayAt === undefined || (dayAt === checked.dayAt && nowAt < checked.at + HOUR_SEC)) return;
    const toEpoch = dayAt / EPOCH_SEC - 1n;
    const day = {
      dayAt,
      opening: await recorder.filingOf(toEpoch - DAY_EPOCHS),
      closing: await recorder.filingOf(toEpoch),
    };
    const lotIds = day.closing.meters.map(({ lotId }) => lotId).filter((lotId) => chosenIds?.includes(lotId) ?? true);
    const areStored = await Promise.all(lotIds.map((lotId) => isStored(lotId, day)));
    // Lots without evidence go along with the others. On their own they are due only once a week.
    const dueIds = areStored.includes(false) ? lotIds.filter((_, place) => areStored[place] !== true) : [];
    await update(lotFeed, day, dueIds, turn);
    checked = { dayAt, at: nowAt };
  };
}

function meterIn({ meters }: Filing, lotId: bigint): Meter {
  const words = meters.find((one) => one.lotId === lotId);
  return words === undefined ? emptyMeter(0n) : unpackMeter(words);
}

/** Sends the largest batches that the network takes, because each one has to repeat both filings. */
async function update(lotFeed: LotFeed, day: Day, lotIds: readonly bigint[], { act }: Turn): Promise<void> {
  if (lotIds.length === 0) return;
  const args = [day.dayAt, filingCall(day.opening), filingCall(day.closing)] as const;
  const fixedBytes = dataLength(lotFeed.interface.encodeFunctionData("update", [...args, []]));
  const roomCount = Math.floor((MOST_DATA_BYTES - fixedBytes) / ID_BYTES);
  let count = Math.max(Math.min(roomCount, lotIds.length), LEAST_COUNT);
  const mostGas = await mostBatchGas(lotFeed);
  // A node that gives an estimate up says so in many ways. Any other error comes again when the batch is sent.
  const fits = (batch: bigint[]) =>
    lotFeed.update.estimateGas(...args, batch).then(
      (gasUnits) => gasUnits <= mostGas,
      () => false,
    );
  const date = new Date(Number(day.dayAt - DAY_SEC) * 1000).toISOString().slice(0, 10);
  for (let from = 0; from < lotIds.length; from += count) {
    while (count > LEAST_COUNT && !(await fits(lotIds.slice(from, from + count))))
      count = Math.max(Math.ceil(count / 2), LEAST_COUNT);
    const batch = lotIds.slice(from, from + count);
    const lots = batch.length === 1 ? `lot ${batch[0]}` : `${batch.length} lots from ${batch[0]} to ${batch.at(-1)}`;
    await act({ verb: "update", subject: `the feed of ${lots}, for ${date}` }, () =>
      send(lotFeed.update(...args, batch)),
    );
  }
}

/** A transaction that needs more than half a block waits long for room, and the keeper's next calls wait behind it. */
async function mostBatchGas({ runner }: LotFeed): Promise<bigint> {
  const provider = runner?.provider;
  return isChainNode(provider)
    ? min(TRANSACTION_GAS, (await newestBlock(provider)).room.blockGas / 2n)
    : TRANSACTION_GAS;
}
