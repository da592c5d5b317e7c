import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { JsonRpcProvider } from "ethers";
import { startChain, type LocalChain } from "../../scripts/world/chain.ts";
import { buildWorld, type World, type WorldOptions } from "../../scripts/world/world.ts";
import { connectChain } from "../../server/chain/provider.ts";

// A world takes over a hundred transactions. A process sends them once, and starts each test's chain from the result.
// That chain has all blocks and events, and the state of the last block only: it is like a node that prunes.

interface Started {
  readonly folder: string;
  readonly chain: LocalChain;
  readonly provider: JsonRpcProvider;
  readonly stop: () => Promise<void>;
}

/** The chain's state, and the file in which `buildWorld` records the deployment. */
interface Built {
  readonly state: Buffer;
  readonly record: Buffer;
}

type Plan = Omit<WorldOptions, "provider" | "folder">;

const RECORD_FILE = "world.json";
const builtByPlan = new Map<string, Built>();

/** Starts a new chain, in a new folder, with the world of this plan on it. */
export async function startWorldOnChain(plan: Plan): Promise<Started & { world: World }> {
  const key = JSON.stringify(plan, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));
  const built = builtByPlan.get(key) ?? (await build(plan));
  builtByPlan.set(key, built);
  const started = await start(plan, built.state);
  const { folder, provider } = started;
  await provider.send("evm_setTime", [(await provider.getBlock("latest"))!.timestamp]); // anvil's clock is at the genesis
  writeFileSync(join(folder, RECORD_FILE), built.record); // with this file, `buildWorld` sends nothing
  return { ...started, world: await buildWorld({ ...plan, provider, folder }) };
}

async function build(plan: Plan): Promise<Built> {
  const { folder, provider, stop } = await start(plan);
  try {
    await buildWorld({ ...plan, provider, folder });
    const packed = (await provider.send("anvil_dumpState", [])) as string;
    return { state: gunzipSync(Buffer.from(packed.slice(2), "hex")), record: readFileSync(join(folder, RECORD_FILE)) };
  } finally {
    await stop();
  }
}

async function start({ genesisAt }: Plan, state?: Buffer): Promise<Started> {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-world-"));
  const stateFile = join(folder, "first.state.json");
  if (state !== undefined) writeFileSync(stateFile, state);
  const chain = await startChain({ genesisAt, port: 0, folder, isKept: false, stateFile: state && stateFile });
  const provider = await connectChain(chain.url, chain.chainId);
  const stop = async () => {
    provider.destroy();
    await chain.stop();
    rmSync(folder, { recursive: true, force: true });
  };
  return { folder, chain, provider, stop };
}
