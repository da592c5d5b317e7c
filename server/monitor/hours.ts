import { SETTLE_SEC } from "../agent/prometheus.ts";
import { openSpool } from "../agent/spool.ts";
import { signReading } from "../attestation/nodekey.ts";
import { fileInOneBlock, type Program } from "../local.ts";
import { utcText } from "../protocol/calendar.ts";
import { someOf } from "../protocol/files/records.ts";
import { counted } from "../protocol/plural.ts";
import { DAY_SEC, HOUR_SEC } from "../protocol/seconds.ts";
import { gpuTimeOf } from "../protocol/telemetry/gpuTime.ts";
import { readingDomain, sentJson, type ReadingJson } from "../protocol/telemetry/reading.ts";
import { epochEndAt, epochOf, epochStartAt } from "../protocol/units.ts";
import { commandLine } from "../wording/deadlineWords.ts";
import { explained } from "../wording/refusals/explain.ts";
import { dayOf, declarationsOf } from "./declarations.ts";
import { clockAt, pathIn, prometheusOf, type Settings } from "./folder.ts";
import { foundWith } from "./fleet.ts";
import { importOf } from "./history.ts";
import type { Ledger } from "./ledger.ts";
import { followHosts, nodesOf, renewLots } from "./lots.ts";
import { dueEpoch, measureHour, skippingLostHours } from "./measuring.ts";

// Pulls, signs and reports the hours in order. Prometheus keeps the scrapes, so a pull that fails leaves nothing behind.
//
// Only this file moves the chain's clock, and only to just after an hour that Prometheus has shown to be over. So no hour
// becomes too old for a report, a change of the hosts lands in its own hour, and a wrong clock never reaches the chain.

/** A backlog is filed at least this often, so that progress shows and a signal is heeded. */
const BATCH_MS = 10_000;

/** The last hour that can be filed together with an earlier one. A batch ends with its day, and before the hosts change. */
export function batchEndOf(epoch: bigint, due: bigint, changeTimes: readonly number[]): bigint {
  const midnightAt = Math.ceil(Number(epochEndAt(epoch)) / DAY_SEC) * DAY_SEC;
  const laterTimes = changeTimes.filter((at) => at >= epochEndAt(epoch));
  return epochOf(BigInt(Math.min(midnightAt, Number(epochEndAt(due)), ...new Set(laterTimes)))) - 1n;
}

/** Returns the function that reports the next hour, or a batch of a backlog. That returns its warnings. */
export function openHours(ledger: Ledger, program: Program, settings: Settings) {
  const { folder, deployment, provider, say } = ledger;
  const prometheus = skippingLostHours(prometheusOf(folder, settings), say);
  const spool = openSpool(pathIn(folder, "spool"));
  const implausible = new Set<string>();
  let backlog = { tookMs: 0, hourCount: 0 };
  const { telemetry } = deployment.addresses;
  const domain = readingDomain(BigInt(deployment.chainId), telemetry);
  const imported = importOf(folder);
  const isImported = (epoch: bigint) => epochStartAt(epoch) < imported.untilAt;
  const lotsAt = async (at: bigint) =>
    [...(await program.directoryAt(at)).lots.values()].filter((lot) => !lot.isRetired);
  const namesAt = async (at: bigint) =>
    new Set((await lotsAt(at)).flatMap((lot) => lot.devices.map(({ name }) => name)));

  /** Signs for the GPUs that the registry had at the hour's end, unless that was done before a restart. */
  const sign = async (epoch: bigint, nodes: Awaited<ReturnType<typeof nodesOf>>) => {
    if ([...nodes.keys()].some((id) => spool.stateOf(id).epoch >= epoch)) return;
    const hosts = (await lotsAt(epochEndAt(epoch))).flatMap(({ lot: { lotId, tdpW }, devices }) =>
      [...Map.groupBy(devices.entries(), ([, { nodeId }]) => nodeId)].map(([nodeId, own]) => {
        const deviceIndex = new Map(own.map(([index, { name }]) => [name, index]));
        const found = foundWith(nodes.get(nodeId) ?? {});
        return { nodeId, lotId, deviceIndex, tdpW, ...found, hostname: String(nodeId), state: spool.stateOf(nodeId) };
      }),
    );
    const measured = await measureHour(prometheus, hosts, {
      ...settings,
      epoch,
      domain,
      olderNames: await namesAt(epochStartAt(epoch)),
      isImported: isImported(epoch),
      isLate: !isImported(epoch) && clockAt() > epochEndAt(epoch + 1n),
    });
    for (const name of measured.flatMap((one) => one.implausibleNames)) implausible.add(name);
    const states = new Map(measured.map(({ reading, state }) => [reading.nodeId, state]));
    const readings = measured.map(({ reading, hash }) =>
      sentJson(reading, signReading(nodes.get(reading.nodeId)!.key, hash)),
    );
    if (readings.length > 0) await spool.commit({ states, readings, dropped: [] });
  };

  /** Files signed hours. All oracles' keys are in this process, so a backlog does without their votes. */
  const file = async (first: bigint, last: bigint) => {
    const filedAt = Number(epochEndAt(last)) + SETTLE_SEC;
    if ((await ledger.headAt()) < filedAt) await provider.send("evm_mine", [filedAt]);
    await program.follow();
    if (first === last) return await program.closeEpoch(BigInt(filedAt), spool);
    const chain = { provider, telemetry, transmitter: ledger.keys.transmitter };
    return await program.closeEpochs(last, (callsAt) => fileInOneBlock(chain, callsAt), spool);
  };

  const sayProgress = (first: bigint, last: bigint, tookMs: number) => {
    const leftCount = Number(dueEpoch(settings) - last);
    backlog.tookMs += tookMs;
    backlog.hourCount += Number(last - first + 1n);
    const left = `about ${counted(Math.ceil((leftCount * backlog.tookMs) / backlog.hourCount / 60_000), "minute")} to go`;
    if (leftCount === 0) backlog = { tookMs: 0, hourCount: 0 };
    const hoursUntil = (at: bigint | number) => (Number(at) - imported.fromAt) / HOUR_SEC;
    if (isImported(last + 1n) && leftCount > 0)
      say(`imported ${hoursUntil(epochEndAt(last))} of ${hoursUntil(imported.untilAt)} hours; ${left}`);
    else if (isImported(first)) {
      const period = ["--from", dayOf(imported.fromAt), "--to", dayOf(imported.untilAt - 1)];
      const command = commandLine(["monitor", "report", folder, ...period, "--out", "history"]);
      say(`the history is imported; for its report, run: ${command}`);
    } else if (leftCount > 1) say(`catching up on ${leftCount} more hours; ${left}`);
  };

  return async (): Promise<string[]> => {
    const startedMs = performance.now();
    await followHosts(ledger);
    await renewLots(ledger);
    const first = await program.openEpoch();
    if (first === undefined || first > dueEpoch(settings)) return [];
    const nodes = await nodesOf(ledger);
    const changeTimes = declarationsOf(folder).hosts.map(({ fromAt }) => fromAt);
    const end = (await program.canCloseEpochs()) ? batchEndOf(first, dueEpoch(settings), changeTimes) : first;
    await sign(first, nodes);
    let last = first;
    try {
      for (; last < end && performance.now() < startedMs + BATCH_MS; last++) await sign(last + 1n, nodes);
    } catch {
      // The hours before this one are filed. The next call begins with it, and shows its error.
    }
    const readings: ReadingJson[] = [];
    for (const index of spool.closes()) for await (const { reading } of spool.read(index)) readings.push(reading);
    const { refusals } = await file(first, last);

    for (let epoch = first; epoch <= last; epoch++) {
      const gpus = readings
        .filter((reading) => BigInt(reading.epoch) === epoch)
        .filter(
          ({ nodeId }) => !refusals.some(({ facts }) => facts["nodeId"] === BigInt(nodeId) && facts["epoch"] === epoch),
        )
        .flatMap(({ devices }) => devices.map(gpuTimeOf));
      const working = gpus.filter(({ workingSec }) => workingSec > 0);
      const seen = `${working.length} of ${counted((await namesAt(epochEndAt(epoch))).size, "GPU")}`;
      if (!isImported(epoch))
        say(`reported the hour from ${utcText(epochStartAt(epoch))}: ${gpus.length === 0 ? "unobserved" : seen}`);
    }
    sayProgress(first, last, performance.now() - startedMs);
    await followHosts(ledger); // the clock has reached a new hour
    const refused = `Readings up to ${utcText(epochEndAt(last))} were refused. The first:`;
    const warnings = refusals.slice(0, 1).map((refusal) => `${refused} ${explained(refusal)}`);
    if (implausible.size > 0)
      warnings.push(
        `An hour's energy of ${someOf([...implausible])} is more than the model's watts allow, and is left out. Check the exporter's counter.`,
      );
    implausible.clear();
    return warnings;
  };
}
