import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync } from "node:fs";
import { join } from "node:path";

import type { Closing } from "../../server/base/closing.ts";
import { seatPort } from "../chaos/oracles.ts";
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
  const ports = new Set<number>();
  while (ports.size <= API_DATABASE) ports.add(await seatPort());
  const urls = [...ports].map((port) => `http://127.0.0.1:${port}`);
  const oracleUrls = urls.slice(0, API_DATABASE);
  const placeOf = (index: number) => ({
    RACKBOND_PORT: String([...ports][index]),
    DATABASE_URL: postgres.urlOf(index, postgres.port),
  });
  const programs = [
    ...cast.oracles.map((reportKey, index) => ({
      name: `oracle${index}`,
      args: ["oracle"],
      env: {
        ...placeOf(index),
        ...timing.oracleEnv,
        RACKBOND_PEERS: oracleUrls.join(","),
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
  const running = new Set<string>();
  const started = programs.map(({ name, args, env }) => {
    const own = { ...stage.env, ...env, RACKBOND_DATA: name, RACKBOND_RPC_URL: accounts.get(name)!.url };
    const child = spawn(process.execPath, [PROGRAM, ...args], { cwd: folder, env: own });
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (chunk: Buffer) => {
        appendFileSync(join(folder, `${name}.log`), chunk);
        if (/^rackbond: (\w+ at http|keeper 0x)/m.test(chunk.toString())) running.add(name);
      });
    return { name, child, ended: once(child, "close") };
  });
  closing.add(async () => {
    for (const { child } of started) child.kill("SIGTERM");
    const timer = setTimeout(() => started.forEach(({ child }) => child.kill("SIGKILL")), STOP_MS);
    await Promise.all(started.map(({ ended }) => ended));
    clearTimeout(timer);
  });
  await stage.until("all services run", () => {
    const failed = started.find(({ child }) => child.exitCode !== null);
    if (failed !== undefined) throw new Error(`${failed.name} did not start; see ${failed.name}.log`);
    return running.size === programs.length;
  });
  await stage.run(cast.operator, "operator publish", { lot: 1, oracles: oracleUrls.join(","), "allow-private": true });
  return { oracleUrls, apiUrl: urls[API_DATABASE]!, accounts };
}
