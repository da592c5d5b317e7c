import { realpathSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { requirePort } from "../api/listen.ts";
import { linkWithToken } from "../base/apiClient.ts";
import { openClosing, type Closing } from "../base/closing.ts";
import { codeOf, messageOf } from "../base/failure.ts";
import { processMark, takeLock } from "../base/lock.ts";
import { isOutage } from "../base/outage.ts";
import { SITE_FACTORS } from "../deploy/siteFactors.ts";
import { startProgram } from "../local.ts";
import { DAY_SEC } from "../protocol/seconds.ts";
import { shellWord } from "../protocol/shellWord.ts";
import { renameHosts, takeHostList } from "./changes.ts";
import { isDatabaseError, watchDatabase } from "./databaseWatch.ts";
import { declarationsOf, loansAt } from "./declarations.ts";
import {
  clockAt,
  exclusively,
  pathIn,
  requireOwner,
  serverVariables,
  settingsOf,
  writeJson,
  type Run,
  type Say,
} from "./folder.ts";
import { checkListEncoding, readEntries } from "./hostList.ts";
import { planImport } from "./history.ts";
import { openHours } from "./hours.ts";
import { ensureToken } from "./keys.ts";
import { connectLedger, isUnstarted, startChainIn } from "./ledger.ts";
import { limitWarnings, roomOf, roomText } from "./limits.ts";
import { openLoanSources } from "./loanSources.ts";
import { liveLots, renewLots } from "./lots.ts";
import { dueEpoch } from "./measuring.ts";
import { openNotices } from "./notices.ts";
import { requireTimely } from "./overdue.ts";
import { saveMonths } from "./reports.ts";

// `rackbond monitor start`: the chain, the oracles, the portal and the notices in one process.

const LOOK_MS = 1_000;
const RETRY_SEC = 30;
const UPKEEP_SEC = 300;

/** Runs the monitor until `signal` ends it. Throws if its chain or database fails, which a new start mends. */
export async function runMonitor(folder: string, signal: AbortSignal, say: Say): Promise<void> {
  const settings = settingsOf(folder);
  requireOwner(folder);
  const closing = openClosing();
  closing.add(takeLock(join(folder, "monitor.lock"), { code: "Monitor_InUse", what: folder, remedy: "stop it first" }));
  try {
    await requirePort(settings.host, settings.port, `with rackbond monitor init ${shellWord(folder)} --port`);
    let whyOpen: string | undefined;
    const checkReady = (nextEpoch: bigint) => requireTimely(nextEpoch, dueEpoch(settings), whyOpen);
    const { ledger, program, failed, apiUrl } = await exclusively(folder, say, () =>
      startParts(folder, closing, say, checkReady),
    );
    const notices = openNotices(ledger, apiUrl);
    const reportNext = openHours(ledger, program, settings);
    say(`each hour is reported a few minutes after its end; the portal is at ${apiUrl}`);
    let [retryAt, upkeepAt, checkAt] = [0, 0, 0];
    const databaseLog = join(pathIn(folder, "data"), "postgres.log");
    const queries = watchDatabase(databaseLog);
    const connections = watchDatabase(databaseLog);

    const reportHour = async () => {
      const epoch = program.nextEpoch();
      try {
        notices.warn("readings", await exclusively(folder, say, reportNext));
        whyOpen = undefined;
        queries.passed();
        if (program.nextEpoch() === epoch) await sleep(LOOK_MS); // the oracles are skipping old hours
        if (program.nextEpoch() > dueEpoch(settings)) upkeepAt = 0;
      } catch (error) {
        if (isOutage(error) && !/^(?:Prometheus|Url)_/.test(codeOf(error) ?? "")) throw error;
        if (isDatabaseError(error)) queries.failed(error);
        whyOpen = messageOf(error);
        say(`the hour stays open: ${whyOpen}`);
        retryAt = clockAt() + RETRY_SEC;
      }
    };
    let renamedAt = 0;
    const keepUp = async () => {
      upkeepAt = clockAt() + UPKEEP_SEC;
      if (Math.abs(clockAt() - renamedAt) > DAY_SEC) {
        renamedAt = clockAt();
        await renameHosts(ledger).catch((error: unknown) => say(`the hosts keep their names: ${messageOf(error)}`));
      }
      // While hours are overdue, the disk may be too full for the lock, and the notices must still go out.
      if (program.nextEpoch() > dueEpoch(settings))
        notices.warn("limits", limitWarnings(roomOf(folder, await exclusively(folder, say, () => renewLots(ledger)))));
      notices.warn("list", checkListEncoding(folder));
      const unsaved = (error: unknown) => [`The monthly report is not saved yet: ${messageOf(error)}`];
      notices.warn("report", await saveMonths(ledger, program.sources).catch(unsaved));
      await notices.send();
    };
    const checkDatabase = async () => {
      checkAt = clockAt() + RETRY_SEC;
      try {
        await program.checkDatabase();
        connections.passed();
      } catch (error) {
        connections.failed(error);
        say(`warning: the database takes no connection: ${messageOf(error)}`);
      }
    };
    let failure: Error | undefined;
    failed.catch((error: unknown) => (failure = error as Error));
    // A wait that seems longer than it was set for means that the clock was put back.
    const hasCome = (at: number) => at <= clockAt() || at > clockAt() + UPKEEP_SEC;
    while (!signal.aborted) {
      if (failure !== undefined) throw failure;
      if (hasCome(checkAt)) await checkDatabase();
      if (program.nextEpoch() <= dueEpoch(settings) && hasCome(retryAt)) await reportHour();
      else if (hasCome(upkeepAt)) await keepUp();
      else await sleep(LOOK_MS);
    }
  } finally {
    await closing.close();
  }
}

async function startParts(folder: string, closing: Closing, say: Say, checkReady: (nextEpoch: bigint) => void) {
  const { host, port } = settingsOf(folder);
  if (isUnstarted(folder)) readEntries(folder);
  const { url: rpcUrl, failed } = await startChainIn(pathIn(folder, "record"), closing, say, await planImport(folder));
  const ledger = await connectLedger(folder, rpcUrl, closing, say);
  await takeHostList(ledger);
  say(roomText(roomOf(folder, (await liveLots(ledger)).length)));
  const { keys, deployment } = ledger;
  const token = ensureToken(folder);
  const program = await startProgram({
    deployment,
    rpcUrl,
    environment: serverVariables(),
    store: { dataDir: pathIn(folder, "data") },
    filesFolder: pathIn(folder, "published"),
    oracleKeys: keys.oracles.map(({ privateKey }) => privateKey),
    transmitterKey: keys.transmitter.privateKey,
    keeperKey: keys.operator.privateKey,
    factors: { ...SITE_FACTORS, overheadE4: SITE_FACTORS.itPerGpuEnergyE4 },
    agents: [],
    api: { host, port },
    token,
    checkReady,
    followEveryMs: 5_000,
    monitor: {
      lenders: loansAt(declarationsOf(folder)).flatMap((loan) =>
        loan.lender === undefined ? [] : { address: loan.holder, name: loan.lender },
      ),
    },
    loansOf: (sources) => openLoanSources(folder, sources),
  });
  closing.add(() => program.stop());
  const apiUrl = linkWithToken(`http://127.0.0.1:${new URL(program.apiUrl).port || 80}`, token);
  const run: Run = { mark: processMark(process.pid)!, folder: realpathSync(folder), rpcUrl, apiUrl };
  writeJson(pathIn(folder, "run"), run);
  closing.add(() => rmSync(pathIn(folder, "run"), { force: true }));
  return { ledger, program, failed, apiUrl };
}
