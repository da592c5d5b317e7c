import { join } from "node:path";

import { ZeroAddress } from "ethers";

import { ZERO_BYTES32, type Hex } from "../../../server/protocol/bytes.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import type { ViewingKeys } from "../../../server/protocol/sealed/keys.ts";
import { sealReading } from "../../../server/protocol/sealed/seal.ts";
import { totalsByLot } from "../../../server/protocol/sealed/totals.ts";
import { aggregate, initialState, type VerifiedReading } from "../../../server/protocol/telemetry/aggregate.ts";
import { noDrops } from "../../../server/protocol/telemetry/drops.ts";
import { readingSetLines } from "../../../server/protocol/telemetry/publication.ts";
import { readingDomain, readingHash, type Reading } from "../../../server/protocol/telemetry/reading.ts";
import { buildReport } from "../../../server/protocol/telemetry/report.ts";
import { epochEndAt, epochStartAt } from "../../../server/protocol/units.ts";
import { openProofs } from "../../../server/readmodel/telemetry/proofIndexes.ts";
import { openFiles } from "../../../server/store/files.ts";
import { Pen } from "../../contracts/reports.ts";
import { FREE, LEASED, MODEL, PLEDGED, USD, hour, startMarket } from "../../worlds/market.ts";
import { SSH_KEY } from "../cli/compute/keys.ts";
import { serveChain } from "./served.ts";

// The world with a compute market and its API. Its reports are made of readings, so that their leaves can be proven.

export type Metered = Awaited<ReturnType<typeof startMetered>>;

/** The seconds for which a device was available in an hour; undefined if no reading has it. */
export type Availability = (lotId: bigint, deviceIndex: number, hourIndex: number) => number | undefined;

const SITE = { overheadE4: 10_000n, pueE4: 10_000n, cfeBps: 0n, gCO2ePerKWh: 0n, waterMlPerKWh: 0n };
const FIRST_EPOCH = BigInt(hour(0) / 3600);
const IDLE = { energyStartMJ: 0n, energyEndMJ: 0n, allocatedSec: 0n, smActiveMilliSec: 0n, curtailedSec: 0n };

/** With `keys`, all hosts seal their readings. */
export async function startMetered(keys?: ViewingKeys) {
  const s = await startMarket();
  const { provider, deployment, contracts } = s;
  const domain = readingDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
  const files = await openFiles(join(s.folder, "published"));
  const api = await serveChain(provider, deployment, openProofs({ files, domain }));
  const oracles = s.cast.oracles.toSorted((a, b) => (BigInt(a.address) < BigInt(b.address) ? -1 : 1));
  const pen = new Pen(contracts.telemetry, oracles, undefined as never); // the world moves the clock itself
  const penDomain = await pen.domain();
  pen.domain = () => Promise.resolve(penDomain);
  pen.epoch = FIRST_EPOCH;
  const configDigest = (await contracts.telemetry.configDigest()) as Hex;
  const lotIds = [LEASED, PLEDGED, FREE];
  let state = initialState(FIRST_EPOCH);
  const rewind = await s.mark();

  const readingsOf = (epoch: bigint, availability: Availability) =>
    lotIds.flatMap((lotId): VerifiedReading[] => {
      const devices = [...Array(8).keys()].flatMap((deviceIndex) => {
        const sec = availability(lotId, deviceIndex, Number(epoch - FIRST_EPOCH));
        const named = { deviceIndex, deviceId: keccakText(`${lotId} ${deviceIndex}`), flagsBitmap: 0, droppedCount: 0 };
        return sec === undefined ? [] : [{ ...IDLE, ...named, availableSec: BigInt(sec), workUnits: 0n }];
      });
      const whole: Reading = {
        nodeId: lotId,
        lotId,
        epoch,
        sequenceIndex: epoch,
        prevReadingHash: ZERO_BYTES32,
        drops: noDrops(),
        periodStartAt: epochStartAt(epoch),
        periodEndAt: epochEndAt(epoch),
        itEnergy: null,
        devices,
      };
      if (devices.length === 0) return [];
      const reading = keys === undefined ? whole : sealReading(whole, keys);
      const hash = readingHash(domain, reading);
      return [{ reading, readingHash: hash, signature: `${hash}${hash.slice(2)}` as Hex }];
    });

  return {
    ...s,
    api,
    /** The lots that reports name. */
    lotIds,
    /** Issues a series with hosts of four GPUs. */
    async issueHosted(changed: Partial<typeof s.terms>, buyers: string[] = []) {
      const terms = { ...s.terms, ...changed };
      const bastion = { endpoint: "Bastion.example.com", hostKey: `${SSH_KEY} root@bastion`, daemon: ZeroAddress };
      const hosting = { hostGpuCount: 4, hasBuyerList: buyers.length > 0, bastion, buyers };
      await send(s.marketOf(s.cast.operator).issueHosted(terms, s.floor(USD), 10_000n * USD, hosting));
      return await contracts.compute!.seriesIdOf(terms);
    },
    /** Files the reports of all hours before this one, each at its end. */
    async report(until: number, availability: Availability = () => 3600, isPublished = true) {
      for (; pen.epoch < FIRST_EPOCH + BigInt(until); pen.epoch++) {
        const { epoch } = pen;
        const readings = readingsOf(epoch, availability);
        const lots = lotIds.map((lotId) => ({ lotId, gpuCount: 8n, tdpW: BigInt(MODEL.tdpW), site: SITE }));
        const result = aggregate(epoch, state, lots, readings, totalsByLot(lots, readings));
        ({ state } = result);
        if (isPublished) await files.put("readings", result.dataHash, readingSetLines(epoch, state, readings));
        const report = buildReport(result, configDigest, pen.prior.reportHash, keccakText("methodology"));
        await s.reach(Number(epochEndAt(epoch)));
        const { timestamp } = await (await send(pen.send(report))).getBlock();
        pen.prior = { reportHash: Pen.hash(report), submittedAt: BigInt(timestamp), meters: report.meters };
      }
    },
    /** Skips the next hour, when it is too late for its report. */
    async skip() {
      const notice = await pen.notice();
      await s.reach(Number(++pen.epoch * 3600n + (await contracts.telemetry.maxDelaySec())) + 1);
      const { timestamp } = await (await send(pen.send(notice))).getBlock();
      pen.prior = { ...pen.prior, reportHash: Pen.hash(notice), submittedAt: BigInt(timestamp) };
    },
    /** Brings the world back to its start. */
    async reset() {
      await rewind();
      lotIds.splice(3);
      state = initialState(FIRST_EPOCH);
      pen.epoch = FIRST_EPOCH;
      pen.prior = { reportHash: ZERO_BYTES32, submittedAt: 0n, meters: [] };
    },
    async stop() {
      await api.stop();
      await s.stop();
    },
  };
}
