import { id, type Wallet } from "ethers";

import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { filingAt } from "../../server/protocol/filingAt.ts";
import { DAY_SEC, HOUR_SEC } from "../../server/protocol/seconds.ts";
import { unpackMeter } from "../../server/protocol/telemetry/meter.ts";
import { fund } from "../../world/seed.ts";
import { Pen, idle, later, type Reading } from "../contracts/reports.ts";
import type { Stage } from "./stage.ts";

// Continues the demo with a day on which everything happens that a figure could get wrong. The test signs the reports
// with the oracles' keys, so it knows each meter.

/** The hours of that day, counted from midnight. */
const SKIPPED_HOURS = [3, 10];
const NEW_LOT_HOUR = 6;
const CURTAILED_HOURS = [12, 13];
const DARK_HOUR = 15;
/** The day is final a day later, and then the keeper stores it in the feed. */
const HOUR_COUNT = 49;
const COST_ASSETS = 200_000_000_000n;

/** An hour in which only half of a lot's GPUs were available. The others were down, or curtailed. */
function halfHour(before: Reading, isCurtailed: boolean): Reading {
  const halfCount = before.gpuCount / 2n;
  const curtailedGpuSec = before.curtailedGpuSec + (isCurtailed ? halfCount * BigInt(HOUR_SEC) : 0n);
  return { ...later({ ...before, gpuCount: halfCount }), gpuCount: before.gpuCount, curtailedGpuSec };
}

/** The operator registers a lot of eight GPUs, and the facility that takes lots draws on it. */
async function addLot({ job, funding }: Stage): Promise<Reading> {
  const { provider, world, fleet } = job;
  const { cast, deployment } = world;
  const { addresses } = deployment;
  const as = (wallet: Wallet) => contractsAt(addresses, wallet.connect(provider));
  const nowAt = (await provider.getBlock("latest"))!.timestamp;
  const { registry, bonds } = as(cast.operator);
  const { model } = fleet[0]!;
  await send(registry.registerLot(1, id(model.name), 8, COST_ASSETS, nowAt, id("a new lot")));
  const lotId = await registry.lotCount();
  await send(as(cast.auditor).registry.attest(lotId, 3, nowAt + 365 * DAY_SEC, id("inventory")));
  const bondAssets = await bonds.requiredLotAssets(lotId);
  await fund({ provider, addresses }, cast.operator, addresses.bonds, bondAssets);
  await send(bonds.post(await bonds.lotBondId(lotId), bondAssets));
  await send(registry.offerLien(lotId, funding));
  const facility = as(cast.sponsor).facility(funding);
  await send(facility.startFunding());
  await send(facility.draw(lotId, COST_ASSETS / 4n));
  return { ...idle(lotId), tdpW: BigInt(model.tdpW) };
}

/**
 * Passes that day and the 25 hours after it. The oracles skip two hours, a new lot begins, it and lot 1 are curtailed,
 * and lot 2 has an outage.
 */
export async function passEventfulDay(stage: Stage) {
  const { job } = stage;
  const { program, provider, world } = job;
  const dayAt = Math.ceil((Number(program.nextEpoch()) * HOUR_SEC) / DAY_SEC) * DAY_SEC;
  while (Number(program.nextEpoch()) * HOUR_SEC < dayAt) await job.passInBulk(dayAt);

  const dayEpoch = program.nextEpoch();
  const telemetry = program.contracts.telemetry.connect(world.cast.transmitter.connect(provider));
  const signers = world.cast.oracles.toSorted((a, b) => (BigInt(a.address) < BigInt(b.address) ? -1 : 1));
  const pen = new Pen(telemetry, signers, undefined as never); // the job moves the clock
  const prior = await filingAt(telemetry, dayEpoch - 1n);
  Object.assign(pen, { epoch: dayEpoch, prior });
  let lots = prior.meters.map((words): Reading => ({ ...unpackMeter(words), lotId: words.lotId, tdpW: words.tdpW }));
  let newLotId = 0n;
  for (let hour = 0; hour < HOUR_COUNT; hour++) {
    if (hour === NEW_LOT_HOUR) {
      lots.push(await addLot(stage));
      newLotId = lots.at(-1)!.lotId;
    }
    await job.tick(dayAt + (hour + 1) * HOUR_SEC);
    if (SKIPPED_HOURS.includes(hour)) {
      await pen.note(await pen.notice());
      continue;
    }
    const curtailedIds = CURTAILED_HOURS.includes(hour) ? [1n, newLotId] : [];
    lots = lots.map((lot) => {
      if (curtailedIds.includes(lot.lotId)) return halfHour(lot, true);
      return lot.lotId === 2n && hour === DARK_HOUR ? halfHour(lot, false) : later(lot);
    });
    await pen.note(await pen.report(lots));
  }
  await program.keep(BigInt((await provider.getBlock("latest"))!.timestamp));
  await program.follow();
  return {
    dayEpoch,
    lastEpoch: pen.epoch - 1n,
    skippedEpochs: SKIPPED_HOURS.map((hour) => dayEpoch + BigInt(hour)),
    newLotId,
  };
}
