import { join } from "node:path";

import type { Closing } from "../../server/base/closing.ts";
import { freePort } from "../../server/base/freePort.ts";
import { launch, type Running } from "../../world/launch.ts";
import { startProvider, type Plan, type Provider } from "./provider.ts";
import { API_DATABASE, PROGRAM, type Stage } from "./stage.ts";

/** Four oracles, the keeper and the API: each is a process with its own account at a provider. */
export interface Services {
  readonly oracleUrls: readonly string[];
  readonly apiUrl: string;
  readonly accounts: ReadonlyMap<string, Provider>;
  stop(name: string): Promise<unknown>;
  /** Starts a stopped program again with further arguments. `settings` replaces those of the timing. */
  start(name: string, moreArgs: readonly string[], settings?: NodeJS.ProcessEnv): Promise<Running>;
}

/** The settings that differ between compressed time and real time. */
export interface Timing {
  readonly plan: () => Plan;
  readonly oracleEnv: NodeJS.ProcessEnv;
  readonly apiEnv?: NodeJS.ProcessEnv;
  readonly keeperArgs?: readonly string[];
}

const STOP_MS = 20_000;

/** Starts the services, and gives the oracles the lot's identities. Their logs are in the stage's folder. */
export async function startServices(stage: Stage, timing: Timing, closing: Closing): Promise<Services> {
  const { cast, folder, postgres, keyOf } = stage;
  const ports = await Promise.all(Array.from({ length: API_DATABASE + 1 }, freePort));
  const urls = ports.map((port) => `http://127.0.0.1:${port}`);
  const oracleUrls = urls.slice(0, API_DATABASE);
  const peerPorts = await Promise.all(oracleUrls.map(() => freePort()));
  const placeOf = (index: number) => ({
    RACKBOND_PORT: String(ports[index]),
    DATABASE_URL: postgres.urlOf(index, postgres.port),
  });
  const programs = [
    ...cast.oracles.map((reportKey, index) => ({
      name: `oracle${index}`,
      args: ["oracle"],
      timingEnv: timing.oracleEnv,
      env: {
        ...placeOf(index),
        RACKBOND_PEER_PORT: String(peerPorts[index]),
        RACKBOND_PEERS: peerPorts.map((port) => `http://127.0.0.1:${port}`).join(","),
        RACKBOND_REPORT_KEY: keyOf(reportKey),
        RACKBOND_GAS_KEY: keyOf(stage.gasKeys[index]!),
        RACKBOND_INGEST_THREADS: "0",
      },
    })),
    {
      name: "keeper",
      args: ["keeper", ...(timing.keeperArgs ?? [])],
      timingEnv: {},
      env: { RACKBOND_GAS_KEY: keyOf(cast.keeper) },
    },
    {
      name: "api",
      args: ["api"],
      timingEnv: timing.apiEnv,
      env: { ...placeOf(API_DATABASE), RACKBOND_FILES: "oracle0/files" },
    },
  ];
  const accounts = new Map<string, Provider>();
  for (const { name } of programs) {
    const account = await startProvider(stage.network, timing.plan());
    closing.add(() => account.close());
    accounts.set(name, account);
  }
  const started = new Map<string, Running>();
  const start: Services["start"] = async (name, moreArgs, settings) => {
    const { args, timingEnv, env } = programs.find((one) => one.name === name)!;
    const variables = {
      ...stage.env,
      ...(settings ?? timingEnv),
      ...env,
      RACKBOND_DATA: name,
      RACKBOND_RPC_URL: accounts.get(name)!.url,
    };
    const logFile = join(folder, `${name}.log`);
    const running = launch([process.execPath, PROGRAM, ...args, ...moreArgs], {
      folder,
      variables,
      logFile,
      stopMs: STOP_MS,
    });
    started.set(name, running);
    await running.ready();
    return running;
  };
  closing.add(() => Promise.all([...started.values()].map(({ stop }) => stop())));
  await Promise.all(programs.map(({ name }) => start(name, [])));
  await stage.run(cast.operator, "operator publish", { lot: 1, oracles: oracleUrls.join(","), "allow-private": true });
  return { oracleUrls, apiUrl: urls[API_DATABASE]!, accounts, start, stop: (name) => started.get(name)!.stop() };
}
