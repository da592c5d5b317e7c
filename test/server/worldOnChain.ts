import { hash } from "node:crypto";
import { copyFileSync, existsSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { JsonRpcProvider } from "ethers";
import { startChain, type LocalChain } from "../../world/chain.ts";
import { buildWorld, type World, type WorldOptions } from "../../world/world.ts";
import { connectChain } from "../../server/chain/provider.ts";

// A world takes over a hundred transactions. They are sent once in a run, and each test's chain starts from the result.
// That chain has all blocks and events, but the state of the last block only, like a node that prunes.

interface Started {
  readonly folder: string;
  readonly chain: LocalChain;
  readonly provider: JsonRpcProvider;
  readonly stop: () => Promise<void>;
}

type Plan = Omit<WorldOptions, "provider" | "folder">;

/** The file in which `buildWorld` records a deployment. If it finds one, it sends nothing. */
const RECORD_FILE = "world.json";
/** The processes of a run share this folder. It ends with the run, so no world is older than the code. */
let worlds = process.env["SUITE_WORLDS"];

/** Starts a new chain, in a new folder, with the world of this plan on it. */
export async function startWorldOnChain(plan: Plan): Promise<Started & { world: World }> {
  const text = JSON.stringify(plan, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));
  const built = join((worlds ??= folderOfProcess()), hash("sha256", text));
  const [stateFile, recordFile] = [`${built}.state.json`, `${built}.json`];
  if (!existsSync(recordFile)) await build(plan, stateFile, recordFile);
  const started = await start(plan, stateFile);
  const { folder, provider } = started;
  // A loaded anvil has the clock of its first block.
  await provider.send("evm_setTime", [(await provider.getBlock("latest"))!.timestamp]);
  copyFileSync(recordFile, join(folder, RECORD_FILE));
  return { ...started, world: await buildWorld({ ...plan, provider, folder }) };
}

/** Two processes may build one plan at once. Their chains are equal, and each file appears whole, the record last. */
async function build(plan: Plan, stateFile: string, recordFile: string): Promise<void> {
  const { folder, provider, stop } = await start(plan);
  try {
    await buildWorld({ ...plan, provider, folder });
    const packed = (await provider.send("anvil_dumpState", [])) as string;
    writeFileSync(join(folder, "state.json"), gunzipSync(Buffer.from(packed.slice(2), "hex")));
    renameSync(join(folder, "state.json"), stateFile);
    renameSync(join(folder, RECORD_FILE), recordFile);
  } finally {
    await stop();
  }
}

async function start({ genesisAt }: Plan, stateFile?: string): Promise<Started> {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-world-"));
  const chain = await startChain({ genesisAt, port: 0, folder, isKept: false, stateFile });
  const provider = await connectChain(chain.url, chain.chainId);
  const stop = async () => {
    provider.destroy();
    await chain.stop();
    rmSync(folder, { recursive: true, force: true });
  };
  return { folder, chain, provider, stop };
}

function folderOfProcess(): string {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-worlds-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
