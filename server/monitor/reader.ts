import { existsSync } from "node:fs";
import { copyFile, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { buildApp } from "../api/app.ts";
import { listen } from "../api/listen.ts";
import { linkWithToken } from "../base/apiClient.ts";
import { openClosing } from "../base/closing.ts";
import { loadConfig } from "../base/config.ts";
import { END_SIGNALS } from "../base/signals.ts";
import { makeToken } from "../base/tokens.ts";
import { requireContract } from "../localChain/chain.ts";
import { JOURNAL_FILE } from "../localChain/journal.ts";
import { STATE_FILE } from "../localChain/state.ts";
import { openFollowed } from "../oracle/oracleHost.ts";
import { openReadModel, type Sources } from "../readmodel/readmodel.ts";
import { deploymentOf, pathIn, serverVariables, type Run, type Say } from "./folder.ts";
import { startChainIn } from "./ledger.ts";
import { openLoanSources } from "./loanSources.ts";

/** Serves a folder's record while `work` runs. It needs no key, and keeps chain and database in a temporary folder. */
export async function withRecord<T>(
  folder: string,
  say: Say,
  work: (served: Pick<Run, "rpcUrl" | "apiUrl"> & { sources: Sources }) => Promise<T>,
): Promise<T> {
  const [deployment, record, closing] = [deploymentOf(folder), pathIn(folder, "record"), openClosing()];
  const dataDir = await mkdtemp(join(tmpdir(), "rackbond-record-"));
  closing.add(() => rm(dataDir, { recursive: true, force: true }));
  // No later start would find what an interrupt leaves here. The signal can come twice, from the terminal and from npm.
  let closed: Promise<void> | undefined;
  const close = () => (closed ??= closing.close());
  const interrupt = () => void close().finally(() => process.exit(130));
  for (const signal of END_SIGNALS) process.on(signal, interrupt);
  try {
    for (const name of [JOURNAL_FILE, STATE_FILE])
      if (existsSync(join(record, name))) await copyFile(join(record, name), join(dataDir, name));
    const { url: rpcUrl } = await startChainIn(dataDir, closing, say);
    const config = loadConfig(serverVariables(), { dataDir });
    const store = { dataDir, postgresDir: config.postgresDir };
    const filesFolder = pathIn(folder, "published");
    const followed = await openFollowed({ deployment, rpcUrl, store, filesFolder, isOwnChain: true });
    closing.add(() => followed.close());
    await requireContract(followed.provider, record, deployment.addresses.telemetry);
    await followed.follower.catchUp();
    const sources = openReadModel(followed, deployment);
    const [loans, token] = [openLoanSources(folder, sources), makeToken()];
    const app = await buildApp({ config, sources, monitor: { lenders: [] }, loans, token });
    closing.add(() => app.close());
    return await work({ rpcUrl, sources, apiUrl: linkWithToken(await listen(app, "127.0.0.1", 0), token) });
  } finally {
    await close();
    for (const signal of END_SIGNALS) process.off(signal, interrupt);
  }
}
