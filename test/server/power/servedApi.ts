import { join } from "node:path";

import { until, type Served } from "../agent/places.ts";
import type { MarketStage } from "../../worlds/market.ts";
import { startService } from "../../worlds/commands.ts";
import { databaseOf } from "../../worlds/database.ts";

const PATIENCE_MS = 120_000;

/** Runs `rackbond api` for a deployment file in the stage's folder, and waits until it has the newest block. */
export async function serveApi({ folder, rpcUrl, provider }: MarketStage, deployment: string): Promise<Served> {
  const env = {
    RACKBOND_DEPLOYMENT: deployment,
    RACKBOND_RPC_URL: rpcUrl,
    RACKBOND_DATA: `${deployment}.data`,
    DATABASE_URL: await databaseOf(join(folder, `${deployment}.data`)),
    RACKBOND_REQUESTS_PER_MINUTE: "1000000",
  };
  const { url, stop } = await startService(folder, env, "api");
  const close = async () => {
    await stop();
  };
  try {
    const newest = String(await provider.getBlockNumber());
    const blockOf = async () => (await fetch(`${url}/v1/summary`)).headers.get("x-block-number");
    await until(async () => (await blockOf()) === newest, "the newest block in the API", PATIENCE_MS);
    return { url, close };
  } catch (error) {
    await close();
    throw error;
  }
}
