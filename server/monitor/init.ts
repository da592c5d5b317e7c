import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync } from "node:fs";

import { boardNameOf } from "../agent/node.ts";
import type { FoundGpu, GpuUse } from "../agent/prometheus.ts";
import { replaceFileSync } from "../base/disk.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { someOf } from "../protocol/files/records.ts";
import { gpusText, notWholeGpu } from "../protocol/hardware/modelNames.ts";
import { counted } from "../protocol/plural.ts";
import { DAY_SEC } from "../protocol/seconds.ts";
import { commandLine } from "../wording/deadlineWords.ts";
import { changesFor, declarationsOf, hostsAt, loansAt, saveDeclarations, type Declarations } from "./declarations.ts";
import { dryRunLines, expectedOf } from "./dryRun.ts";
import { asKnown, mergedFleet } from "./fleet.ts";
import {
  SETTING_NAMES,
  clockAt,
  exclusively,
  fleetOf,
  hasFile,
  pathIn,
  prometheusOf,
  settingsOf,
  writeJson,
  type Host,
  type Say,
  type Settings,
} from "./folder.ts";
import { MAX_COST, readEntries, updatedList, withHostList, type Filling } from "./hostList.ts";
import { keysOf } from "./keys.ts";
import { centsIn, declareTerms, loanNamed, loanText, notifyFileOf, type LoanOptions } from "./loans.ts";
import { costCentsOf, gpuCountOf, lotGroupsOf } from "./lots.ts";
import { moneyText, newsSince } from "./news.ts";
import { writeUnit } from "./unit.ts";

// Finds the fleet in Prometheus, and writes or updates a monitor's folder.

/** What is left out stays as it is, and an empty text removes a setting. */
export type InitOptions = Partial<Settings> & LoanOptions & Omit<Filling, "costPerGpu"> & { costPerGpu?: string };

/** ZZ stands for an unknown country. The gap allows for one lost scrape at Prometheus' default of a minute. */
const DEFAULTS = { country: "ZZ", allocation: "pod", maxGapSec: 150, host: "127.0.0.1", port: 3000 } as const;

export async function initMonitor(folder: string, options: InitOptions, say: Say): Promise<void> {
  const { commissioned, watts } = options;
  const given = Object.fromEntries(SETTING_NAMES.map((name) => [name, options[name]]));
  const isNew = !hasFile(folder, "settings");
  const taken = (["secret", "hostList", "fleet", "data"] as const).map((name) => pathIn(folder, name)).find(existsSync);
  if (isNew && taken !== undefined && !hasFile(folder, "terms"))
    throw new Failure("Config_Invalid", `${taken} exists, and is not a monitor's; name a new folder`);
  const settings = changed<Settings>(isNew ? { prometheus: "", ...DEFAULTS } : settingsOf(folder), given);
  if (!settings.prometheus) throw new Failure("Config_Missing", "give the address of Prometheus with --prometheus");
  const [prometheus, nowAt] = [prometheusOf(folder, settings), clockAt()];
  const discovered = await prometheus.discover(nowAt);
  const found = wholeGpus(discovered, say);
  if (found.length === 0)
    throw new Failure(
      "Monitor_NoGpus",
      "Prometheus has no whole GPU in the last hour; check that it scrapes dcgm-exporter or AMD's device metrics exporter, and check the tenant and this machine's clock",
    );
  if (found.filter(({ stepSec = 0 }) => stepSec >= settings.maxGapSec).length > found.length / 2)
    throw new Failure(
      "Monitor_RareScrapes",
      `Prometheus' last two scrapes are ${settings.maxGapSec} seconds or more apart, which counts as downtime; give --max-gap-sec above its scrape interval`,
    );
  const uses = new Map(
    [...(await prometheus.useOf(nowAt - DAY_SEC, nowAt))].map(([id, use]) => [boardNameOf(id, {}), use]),
  );
  for (const line of useLines(found, uses)) say(line);
  const fleet = hasFile(folder, "fleet") ? fleetOf(folder) : [];
  const recorded = hasFile(folder, "terms") ? declarationsOf(folder) : undefined;
  // This one query covers a day of the whole fleet, so it can exceed a server's limits. It only serves a warning.
  const ofDay = await prometheus.seenInDay(nowAt).catch((error: unknown) => {
    say(`It is unknown whether the last day had GPUs that are silent now: ${messageOf(error)}.`);
    return [];
  });
  const expected = expectedOf(fleet, recorded, discovered, ofDay);
  for (const line of await dryRunLines(prometheus, settings, asKnown(found, fleet), expected)) say(line);

  mkdirSync(pathIn(folder, "record"), { recursive: true, mode: 0o700 });
  await exclusively(folder, say, () => {
    if (isNew) writeJson(pathIn(folder, "settings"), settings);
    if (!hasFile(folder, "secret") && !hasFile(folder, "deployment"))
      replaceFileSync(pathIn(folder, "secret"), `${randomBytes(32).toString("hex")}\n`);
    if (!hasFile(folder, "terms")) writeJson(pathIn(folder, "terms"), { holder: keysOf(folder).holder.address });
    const declared = declarationsOf(folder);
    const loanId = declareTerms(folder, declared, options);
    const news = newsSince(declarationsOf(folder), declared);
    const costOf = (text: string) => Number(centsIn(text, loanNamed(loansAt(declared), loanId).currency)) / 100;
    const costPerGpu = options.costPerGpu === undefined ? undefined : costOf(options.costPerGpu);
    if (costPerGpu !== undefined && (costPerGpu < 1 || costPerGpu > MAX_COST))
      throw new Failure("Config_Invalid", "--cost-per-gpu must be the price of one GPU, such as 30000");
    const known =
      hasFile(folder, "fleet") || hasFile(folder, "hostList") || hasFile(folder, "deployment") ? fleetOf(folder) : [];
    const onSwapped = (gone: string, come: FoundGpu) => {
      const command = commandLine(["monitor", "replace", folder, "--old", gone, "--new", come.uuid]);
      say(`${come.hostname} lacks a GPU and has a new one. If that is a replacement, run: ${command}`);
    };
    const listedIds = hasFile(folder, "hostList")
      ? withHostList(folder, (bytes) => updatedList(bytes, known, [], {}).ids)
      : new Set(known.map(({ id }) => id));
    const all = mergedFleet(known, asKnown(found, known), uses, onSwapped, listedIds);
    if (commissioned !== undefined) for (const host of all) host.commissioned ??= commissioned;
    const [added, filling] = [all.slice(known.length), { costPerGpu, commissioned, watts }];
    const list = hasFile(folder, "hostList")
      ? withHostList(folder, (bytes) => updatedList(bytes, all, added, filling))
      : updatedList(undefined, all, all, filling);
    writeJson(pathIn(folder, "settings"), settings);
    news.push(...saveFleet(folder, all, declared));
    replaceFileSync(pathIn(folder, "hostList"), list.text);
    writeUnit(folder);
    say(`Added ${counted(added.length, "row")} to ${pathIn(folder, "hostList")}.`);
    const left = all.filter(({ id, uuids }) => !list.ids.has(id) && uuids.length > 0);
    if (left.length > 0)
      say(
        `Left out until the list has a row with their id: ${someOf(left.map(({ id, hostname }) => `${id} (${hostname})`))}.`,
      );
    for (const line of [...news, ...pledgeLines(folder, declared)]) say(line);
    if (options.addLender !== undefined)
      say(`Name it in the column lender of its hosts, and list its recipients in ${notifyFileOf(loanId!)}.`);
  });
  say(`Then start the monitor, or restart it: ${commandLine(["monitor", "start", folder])}`);
}

/** Saves the fleet, and the declarations under its names. Returns a sentence for each host of the record with a new name. */
export function saveFleet(folder: string, fleet: readonly Host[], declared: Declarations): string[] {
  const names = new Map(fleet.map(({ id, hostname }) => [id, hostname]));
  const renamings = [...hostsAt(declared).values()].flatMap(({ id, name: from }) => {
    const to = names.get(id) ?? from;
    return to === from ? [] : { id, at: clockAt(), from, to };
  });
  if (renamings.length > 0) declared.renamings = [...(declared.renamings ?? []), ...renamings];
  for (const host of declared.hosts) host.name = names.get(host.id) ?? host.name;
  writeJson(pathIn(folder, "fleet"), fleet);
  saveDeclarations(folder, declared);
  return renamings.map(({ from, to }) => `${from} is now called ${to}.`);
}

/** What the list pledges to each lender, and how it differs from what is in force. */
function pledgeLines(folder: string, declared: Declarations): string[] {
  let list;
  try {
    list = readEntries(folder, declared);
  } catch (error) {
    return [`Now ${messageOf(error)}.`];
  }
  const changes = changesFor(declared, list.entries, settingsOf(folder).country, clockAt());
  const listed = { ...declared, hosts: [...declared.hosts, ...changes] };
  const lines = loansAt(declared).flatMap((loan) => {
    const hosts = [...hostsAt(listed).values()].filter(({ loanId }) => loanId === loan.loanId);
    const costText = (own: Readonly<typeof hosts>) =>
      `in ${counted(own.length, "host")}, at a cost of ${moneyText(costCentsOf(own), loan.currency)}`;
    return [
      `The list pledges to ${loanText(loan)}: ${counted(gpuCountOf(hosts), "GPU")} ${costText(hosts)}`,
      ...lotGroupsOf(hosts).map((own) => `  ${gpusText(gpuCountOf(own), own[0]!.model)} ${costText(own)}`),
    ];
  });
  const pending = declared.hosts.length === 0 ? [] : newsSince(declared, listed).map((line) => `  ${line}`);
  if (pending.length > 0) lines.push(`To put this in force, run ${commandLine(["monitor", "correct", folder])}:`);
  return [...lines, ...pending, ...list.warnings.map((text) => `Warning: ${text}.`)];
}

function changed<T extends object>(before: T, given: { [Name in keyof T]?: T[Name] | undefined }): T {
  const all = { ...before, ...Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)) };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== "")) as T;
}

/** The GPUs that a lot can hold, under their canonical names. */
export function wholeGpus(found: readonly FoundGpu[], say: Say): FoundGpu[] {
  return found.flatMap((gpu) => {
    const uuid = boardNameOf(gpu.uuid, {});
    const rule =
      notWholeGpu(gpu) ?? (uuid === "" || gpu.model === "" ? "its exporter gives no valid id or no model" : undefined);
    if (rule !== undefined) say(`Left out ${gpu.uuid} of ${gpu.hostname}: ${rule}.`);
    return rule === undefined ? [{ ...gpu, uuid }] : [];
  });
}

function useLines(found: readonly FoundGpu[], uses: ReadonlyMap<string, GpuUse>): string[] {
  const lines = [...Map.groupBy(found, ({ model }) => model)].map(([model, gpus]) => {
    const meanOf = (figure: keyof GpuUse, unit: string) => {
      const values = gpus.flatMap(({ uuid }) => uses.get(uuid)?.[figure] ?? []);
      return values.length === 0
        ? "absent"
        : `${Math.round(values.reduce((sum, one) => sum + one) / values.length)} ${unit}`;
    };
    const hosts = counted(new Set(gpus.map(({ hostname }) => hostname)).size, "host");
    return `  ${gpusText(gpus.length, model)} in ${hosts}: mean power ${meanOf("meanWatts", "W")}, activity ${meanOf("meanUtilizationPercent", "%")}`;
  });
  return ["The last 24 hours in Prometheus (unsigned, and in no report):", ...lines];
}
