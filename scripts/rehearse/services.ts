import { join } from "node:path";

import type { Closing } from "../../server/base/closing.ts";
import { freePort } from "../../server/base/freePort.ts";
import { launch } from "../../world/launch.ts";
import { startProvider, type Plan, type Provider } from "./provider.ts";
import { API_DATABASE, PROGRAM, type Stage } from "./stage.ts";

/** Four oracles, the keeper and the API: each is a process with its own account at a provider. */
export interface Services {
  readonly oracleUrls: readonly string[];
  readonly apiUrl: string;
  readonly accounts: ReadonlyMap<string, Provider>;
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
      env: {
        ...placeOf(index),
        ...timing.oracleEnv,
        RACKBOND_PEER_PORT: String(peerPorts[index]),
        RACKBOND_PEERS: peerPorts.map((port) => `http://127.0.0.1:${port}`).join(","),
        RACKBOND_REPORT_KEY: keyOf(reportKey),
        RACKBOND_GAS_KEY: keyOf(stage.gasKeys[index]!),
        RACKBOND_INGEST_THREADS: "0",
      },
    })),
    { name: "keeper", args: ["keeper", ...(timing.keeperArgs ?? [])], env: { RACKBOND_GAS_KEY: keyOf(cast.keeper) } },
    {
      name: "api",
      args: ["api"],
      env: { ...placeOf(API_DATABASE), ...timing.apiEnv, RACKBOND_FILES: "oracle0/files" },
    },
  ];
  const accounts = new Map<string, Provider>();
  for (const { name } of programs) {
    const account = await startProvider(stage.network, timing.plan());
    closing.add(() => account.close());
    accounts.set(name, account);
  }
  const started = programs.map(({ name, args, env }) => {
    const variables = { ...stage.env, ...env, RACKBOND_DATA: name, RACKBOND_RPC_URL: accounts.get(name)!.url };
    const logFile = join(folder, `${name}.log`);
    return launch([process.execPath, PROGRAM, ...args], { folder, variables, logFile, stopMs: STOP_MS });
  });
  closing.add(() => Promise.all(started.map(({ stop }) => stop())));
  await Promise.all(started.map(({ ready }) => ready()));
  await stage.run(cast.operator, "operator publish", { lot: 1, oracles: oracleUrls.join(","), "allow-private": true });
  return { oracleUrls, apiUrl: urls[API_DATABASE]!, accounts };
}
