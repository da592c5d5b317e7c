import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { toQuantity, type Wallet } from "ethers";

import { diceOf } from "../../../scripts/chaos/dice.ts";
import { readingOf, remember, signed, simulateFleet } from "../../../scripts/chaos/fleet.ts";
import { CHAOS_FACTORS, publishIdentities } from "../../../scripts/chaos/ground.ts";
import type { Closing } from "../../../server/base/closing.ts";
import { pagesOf } from "../../../server/base/pages.ts";
import { deploy } from "../../../server/deploy/deploy.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { withImplementations } from "../../../server/protocol/clones.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { toDeploymentId } from "../../../server/protocol/deployment.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { DAY_SEC, HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { NO_CARRY, aggregate, type AggregateState } from "../../../server/protocol/telemetry/aggregate.ts";
import { methodologyText } from "../../../server/protocol/telemetry/methodology.ts";
import { readingSetLines } from "../../../server/protocol/telemetry/publication.ts";
import { readingDomain } from "../../../server/protocol/telemetry/reading.ts";
import { buildReport, filingCall } from "../../../server/protocol/telemetry/report.ts";
import { openFiles } from "../../../server/store/files.ts";
import { castOf } from "../../../world/cast.ts";
import { Pen, type Report } from "../../contracts/reports.ts";
import { startEmptyChain } from "../../worlds/chain.ts";
import { lotsOf } from "../../worlds/crowded.ts";
import { advanceTo } from "../../worlds/withProgram.ts";
import { openDeals } from "./deals.ts";
import { FILED_SEC, openPast } from "./past.ts";

// A public chain on the day after a month's end, when the month's last meters have just become Final. Every lot has a lease
// since the month began. The last day has real reports and published files, and the earlier ones are invented (past.ts).

const SEED = "full size";
const CHAIN_ID = 11_155_111;
const [START_AT, END_AT] = [Date.UTC(2026, 0, 1) / 1000, Date.UTC(2026, 1, 1) / 1000];
/** The fewest days of reports. The deals are opened on the second one. */
export const MONTH_DAY_COUNT = 35;
/** The hours from the month's last one on. */
export const REAL_COUNT = 25;

export type Stage = Awaited<ReturnType<typeof setStage>>;

export async function setStage(lotCount: number, dayCount: number, closing: Closing, log: (line: string) => void) {
  const firstAt = END_AT + DAY_SEC - dayCount * DAY_SEC;
  const site = await startEmptyChain({ genesisAt: firstAt - HOUR_SEC, chainId: CHAIN_ID });
  closing.add(() => site.stop());
  const { folder, chain, provider } = site;
  const cast = castOf(SEED, 2);
  const { offices: _offices, oracles, ...parties } = cast;
  for (const { address } of Object.values(parties).flat())
    await provider.send("anvil_setBalance", [address, toQuantity(10n ** 22n)]);
  const startEpoch = firstAt / HOUR_SEC;
  const addresses = await deploy({
    admin: cast.admin.connect(provider),
    auditor: cast.auditor.address,
    oracles: oracles.map(({ address }) => address),
    startEpoch: BigInt(startEpoch),
  });
  const as = (wallet: Wallet) => contractsAt(addresses, wallet.connect(provider));
  const past = openPast({ url: chain.url, telemetry: addresses.telemetry, startEpoch, lotCount });

  log(`letting ${lotCount} lots after ${dayCount - MONTH_DAY_COUNT + 1} days of reports`);
  const genesisAt = START_AT - 2 * DAY_SEC;
  await past.passUntil(genesisAt + HOUR_SEC);
  const lots = simulateFleet(SEED, lotCount, 1, 8);
  const seeding = { seed: SEED, provider, addresses, cast, genesisAt, startAt: START_AT };
  const deals = await openDeals(seeding, lots, END_AT + DAY_SEC);
  const known = { id: toDeploymentId(randomUUID()), chainId: CHAIN_ID, startBlock: 0, addresses, identities: [] };
  const deployment = await withImplementations(provider, { ...known, ...deals });
  const [deploymentFile, filesFolder] = [join(folder, "deployment.json"), join(folder, "published")];
  writeFileSync(deploymentFile, JSON.stringify(deployment));
  await past.nameLots();
  await past.passUntil(END_AT);

  // The keeper has recorded each midnight. The contract needs those that the month's end reads.
  const { telemetry } = as(cast.transmitter);
  for (let at = START_AT; at < END_AT; at += DAY_SEC) await past.commit(at / HOUR_SEC - 1);
  for (const at of [START_AT, END_AT - 28 * DAY_SEC])
    for (const page of pagesOf(lotsOf(0, lotCount - 1), 100))
      await send(telemetry.record(at / HOUR_SEC - 1, filingCall(past.readFiling(at / HOUR_SEC - 1)), page));

  log(`reporting the last ${REAL_COUNT} hours`);
  await publishIdentities(filesFolder, lots);
  const files = await openFiles(filesFolder);
  const methodology = methodologyText({ factors: CHAOS_FACTORS, exceptions: new Map() });
  await files.put("methodologies", keccakText(methodology), [methodology]);
  const signers = oracles.toSorted((a, b) => (BigInt(a.address) < BigInt(b.address) ? -1 : 1));
  const pen = new Pen(telemetry, signers, undefined as never);
  const lastInvented = past.hours.at(-1)!.epoch;
  pen.prior = past.readFiling(lastInvented);
  let state: AggregateState = {
    epoch: BigInt(lastInvented),
    lots: past.readMeters(lastInvented).map(({ lotId, tdpW: _tdpW, ...meter }) => ({ lotId, meter, carry: NO_CARRY })),
  };
  const [domain, dice] = [readingDomain(BigInt(CHAIN_ID), addresses.telemetry), diceOf(SEED, "readings")];
  const metered = lots.map(({ lotId, tdpW }) => ({ lotId, tdpW, gpuCount: 8n, site: CHAOS_FACTORS }));
  const configDigest = (await telemetry.configDigest()) as Hex;

  async function reportHour(): Promise<void> {
    const epoch = state.epoch + 1n;
    const readings = lots.map(({ nodes: [node] }) => {
      const one = signed(domain, readingOf(node!, epoch, dice), node!.key);
      remember(node!, one);
      return { reading: one.reading, readingHash: one.hash, signature: one.json.signature as Hex };
    });
    const hour = aggregate(epoch, state, metered, readings);
    await files.put("readings", hour.dataHash, readingSetLines(epoch, hour.state, readings));
    const report = buildReport(hour, configDigest, pen.prior.reportHash, keccakText(methodology)) as Report;
    await advanceTo(provider, Number(report.periodEndAt) + FILED_SEC);
    const { blockNumber } = await send(pen.send(report));
    const submittedAt = BigInt((await provider.getBlock(blockNumber))!.timestamp);
    [state, pen.prior] = [hour.state, { reportHash: Pen.hash(report), submittedAt, meters: report.meters }];
  }

  for (let count = 0; count < REAL_COUNT; count++) await reportHour();
  await advanceTo(provider, END_AT + DAY_SEC + 5 * FILED_SEC);

  const lastDayEpoch = END_AT / HOUR_SEC;
  return { ...site, cast, deployment, deploymentFile, filesFolder, past, lotCount, lastDayEpoch };
}
