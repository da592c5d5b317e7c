import { boardNameOf } from "../agent/node.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { someOf } from "../protocol/files/records.ts";
import { commandLine } from "../wording/deadlineWords.ts";
import { changesFor, declarationsOf, hostsAt, saveDeclarations, type Declarations } from "./declarations.ts";
import { FILES, clockAt, deploymentOf, exclusively, fleetOf, prometheusOf, settingsOf, type Say } from "./folder.ts";
import { asKnown, isOneModel, renamed } from "./fleet.ts";
import { readEntries } from "./hostList.ts";
import { saveFleet, wholeGpus } from "./init.ts";
import { withLedger, type Ledger } from "./ledger.ts";
import { datedFrom, declareTerms, type LoanOptions } from "./loans.ts";
import { followHosts, hostsOfOldLots, liveLots } from "./lots.ts";
import { newsSince } from "./news.ts";

// The changes to the collateral. Each is saved in one write of the declarations, which the lots then follow.

type Change = (declared: Declarations, ledger: Ledger) => Promise<void> | void;

async function declare(ledger: Ledger, change: Change): Promise<void> {
  const { folder, say } = ledger;
  const old = declarationsOf(folder);
  if (old.hosts.length === 0) {
    old.hosts = await hostsOfOldLots(ledger);
    // They are regrouped from now on, since an earlier hour may already be signed for the old lots.
    for (const host of hostsAt(old).values()) old.hosts.push({ ...host, ...datedFrom() });
  }
  const declared = structuredClone(old);
  await change(declared, ledger);
  // The fleet's file is the first to have a replacement, so this also completes one that was interrupted.
  const hosts = hostsAt(declared);
  for (const { id, uuids } of fleetOf(folder)) {
    const host = hosts.get(id);
    if (host && host.uuids.join() !== uuids.join()) declared.hosts.push({ ...host, ...datedFrom(), uuids });
  }
  saveDeclarations(folder, declared);
  for (const line of newsSince(old, declared)) say(line);
  await followHosts(ledger);
}

function declareIn(folder: string, say: Say, change: Change): Promise<void> {
  deploymentOf(folder);
  return withLedger(folder, say, (ledger) => declare(ledger, change));
}

function listedChanges({ folder, say }: Ledger, declared: Declarations) {
  const { entries, warnings } = readEntries(folder, declared);
  for (const text of warnings) say(`warning: ${text}`);
  for (const [model, { watts }] of new Map(declared.hosts.toReversed().map((host) => [host.model, host])))
    if (entries.some((one) => one.model === model && one.watts !== watts))
      say(`${model} keeps its ${watts} W, because a registered model's watts cannot change`);
  return changesFor(declared, entries, settingsOf(folder).country, clockAt());
}

/** At a start, takes what the list adds. What is pledged changes only by command. */
export async function takeHostList(ledger: Ledger): Promise<void> {
  const { folder, say } = ledger;
  await declare(ledger, (declared) => {
    const known = hostsAt(declared);
    try {
      const { added = [], changed } = Object.groupBy(listedChanges(ledger, declared), ({ id, loanId }) =>
        !known.has(id) || (loanId !== undefined && known.get(id)!.loanId === undefined) ? "added" : "changed",
      );
      declared.hosts.push(...added);
      if (changed !== undefined)
        say(
          `${FILES.hostList} differs from the record for ${someOf(changed.map(({ name }) => name))}; the reports stay as they are until you run ${commandLine(["monitor", "correct", folder])}`,
        );
    } catch (error) {
      // A list that is half edited must not stop the reports after a reboot.
      say(`going on with the registered lots only; to add hosts, ${messageOf(error)}`);
    }
    if (![...hostsAt(declared).values()].some(({ loanId }) => loanId !== undefined))
      say("no lot is pledged, so there is no monthly report");
  });
}

/** Puts the list in force, or only its rows of one lot. */
export function correctHosts(folder: string, lot: number | undefined, say: Say): Promise<void> {
  return declareIn(folder, say, async (declared, ledger) => {
    const live = (await liveLots(ledger)).find(({ lotId }) => Number(lotId) === lot);
    const changes = listedChanges(ledger, declared).filter(
      ({ id }) => lot === undefined || live?.hosts.some((host) => host.id === id),
    );
    if (changes.length === 0)
      throw new Failure(
        "Monitor_NoChange",
        `no ${lot === undefined ? "host" : `live lot ${lot}`} differs from ${FILES.hostList}; change the rows and save the file, and leave out --lot to take all of them`,
      );
    declared.hosts.push(...changes);
  });
}

/** Puts a GPU that Prometheus shows in the place of another of the same model. */
export async function replaceGpu(folder: string, oldId: string, newId: string, say: Say): Promise<void> {
  const [gone, given] = [boardNameOf(oldId, {}), boardNameOf(newId, {})];
  const refused = (why: string) => new Failure("Monitor_BadReplacement", `${why}; check --old and --new`);
  const found = await prometheusOf(folder, settingsOf(folder)).discover(clockAt());
  const [gpu] = wholeGpus(
    asKnown(found, fleetOf(folder)).filter(({ uuid, otherIds = [] }) => [uuid, ...otherIds].includes(given)),
    say,
  );
  if (gpu === undefined) throw refused(`Prometheus has no GPU ${newId} in the last hour`);
  const come = gpu.uuid;
  await declareIn(folder, say, (declared) => {
    const fleet = fleetOf(folder);
    const other = [...hostsAt(declared).values()].find(({ uuids }) => uuids.includes(come));
    if (other !== undefined) throw refused(`${come} is recorded in ${other.name} already`);
    const recorded = [...hostsAt(declared).values()].find(({ uuids }) => uuids.includes(gone));
    if (fleet.some(({ id, uuids }) => id === recorded?.id && uuids.includes(come))) return; // it was interrupted
    const host = fleet.find(({ uuids }) => uuids.includes(gone));
    if (host === undefined || gone === come) throw refused(`the fleet has no other GPU ${oldId}`);
    if (!isOneModel(gpu.model, host.model))
      throw refused(`the old GPU is ${host.model}, but the new one is ${gpu.model}`);
    for (const one of fleet)
      one.uuids = one.uuids.filter((uuid) => uuid !== come).map((uuid) => (uuid === gone ? come : uuid));
    saveFleet(folder, fleet, declared);
  });
  say(`${come} counts from the running hour on`);
}

/** Takes GPUs out of the eligible collateral. An empty reason puts them back. */
export function excludeGpus(folder: string, ids: readonly string[], reason: string, day: string | undefined, say: Say) {
  return declareIn(folder, say, (declared) => {
    const dated = datedFrom(day);
    const hosts = [...hostsAt(declared).values(), ...hostsAt(declared, dated.fromAt + 1).values()];
    for (const id of ids) {
      const uuid = boardNameOf(id, {});
      const isKnown =
        reason === ""
          ? declared.exclusions.some((one) => one.uuid === uuid)
          : hosts.some(({ loanId, uuids }) => loanId !== undefined && uuids.includes(uuid));
      if (!isKnown)
        throw new Failure(
          "Monitor_UnknownGpu",
          `no ${reason === "" ? "excluded" : "pledged"} GPU has the UUID ${id}; copy it from the collateral report`,
        );
      declared.exclusions.push({ ...dated, uuid, reason });
    }
  });
}

export function stateDebt(folder: string, options: LoanOptions, say: Say): Promise<void> {
  settingsOf(folder);
  return exclusively(folder, say, () => {
    const old = declarationsOf(folder);
    const declared = structuredClone(old);
    declareTerms(folder, declared, options);
    saveDeclarations(folder, declared);
    for (const line of newsSince(old, declared)) say(line);
  });
}

/** Gives the hosts the names that Prometheus now has for them. */
export async function renameHosts({ folder, say }: Ledger): Promise<void> {
  const found = wholeGpus(await prometheusOf(folder, settingsOf(folder)).discover(clockAt()), () => undefined);
  await exclusively(folder, say, () => {
    const fleet = fleetOf(folder);
    for (const line of saveFleet(folder, renamed(fleet, asKnown(found, fleet)), declarationsOf(folder))) say(line);
  });
}
