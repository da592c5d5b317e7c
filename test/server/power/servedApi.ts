import { spawn } from "node:child_process";
import { join } from "node:path";

import { end, until, type Served } from "../agent/places.ts";
import type { MarketStage } from "../keeper/marketStage.ts";

const PROGRAM = join(import.meta.dirname, "../../../server/cli/rackbond.ts");
const PATIENCE_MS = 120_000;

/** Runs `rackbond api` for a deployment file in the stage's folder, and waits until it has the newest block. */
export async function serveApi({ folder, rpcUrl, provider }: MarketStage, deployment: string): Promise<Served> {
  const env = {
    PATH: process.env["PATH"],
    RACKBOND_DEPLOYMENT: deployment,
    RACKBOND_RPC_URL: rpcUrl,
    RACKBOND_PORT: "0",
    RACKBOND_DATA: `${deployment}.data`,
    RACKBOND_MAX_DELAY_MS: "60000",
    RACKBOND_REQUESTS_PER_MINUTE: "1000000",
  };
  const child = spawn(process.execPath, [PROGRAM, "api"], { cwd: folder, env, stdio: ["ignore", "ignore", "pipe"] });
  const close = async () => {
    await end(child, "SIGTERM");
  };
  try {
    const url = await new Promise<string>((resolve, reject) => {
      let said = "";
      child.stderr.on("data", (chunk: Buffer) => {
        const found = /api at (\S+)/.exec((said += chunk.toString()))?.[1];
        if (found !== undefined) resolve(found);
      });
      child.once("close", () => reject(new Error(said)));
    });
    const newest = String(await provider.getBlockNumber());
    const blockOf = async () => (await fetch(`${url}/v1/summary`)).headers.get("x-block-number");
    await until(async () => (await blockOf()) === newest, "the newest block in the API", PATIENCE_MS);
    return { url, close };
  } catch (error) {
    await close();
    throw error;
  }
}
