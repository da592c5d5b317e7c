import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { deserialize, serialize } from "node:v8";
import { gunzipSync } from "node:zlib";

import type { JsonRpcProvider } from "ethers";

import { connectChain } from "../../server/chain/provider.ts";
import { startChain, type LocalChain, type LocalChainOptions } from "../../world/chain.ts";
import { builtOnce } from "./once.ts";
import { revertWhenSettled } from "./reverting.ts";

// A world takes a hundred transactions or more. They are sent once in a run, and each test's chain starts from the
// result. That chain has all blocks and events, but the state of the last block only, like a node that prunes.

/** A chain and a folder. */
export interface Site {
  readonly folder: string;
  readonly chain: LocalChain;
  readonly provider: JsonRpcProvider;
}

/** A test's own chain and folder. `stop` ends the one and removes the other. */
export interface OwnSite extends Site {
  readonly stop: () => Promise<void>;
}

type Rules = Pick<LocalChainOptions, "genesisAt" | "isStrict" | "chainId">;

export interface Recipe<Facts> extends Rules {
  /** Recipes with the same name must build the same world. */
  readonly name: string;
  /** Sends the transactions and writes the files. Returns plain data, such as addresses; bigints are allowed. */
  readonly build: (site: Site) => Promise<Facts>;
}

/** Starts an empty chain in a new folder. */
export function startEmptyChain(rules: Rules): Promise<OwnSite> {
  return start(rules);
}

/** Starts a copy of a world: its chain, the files of its folder, and what its recipe returned. */
export async function startCopy<Facts>(recipe: Recipe<Facts>): Promise<OwnSite & { readonly facts: Facts }> {
  const built = await builtOnce(recipe.name, (folder) => build(recipe, folder));
  const site = await start(recipe, join(built, "state.json"));
  cpSync(join(built, "files"), site.folder, { recursive: true });
  return { ...site, facts: deserialize(readFileSync(join(built, "facts"))) as Facts };
}

async function build<Facts>(recipe: Recipe<Facts>, built: string): Promise<void> {
  const folder = join(built, "files");
  mkdirSync(folder);
  const { chain, provider, stop } = await start(recipe);
  try {
    writeFileSync(join(built, "facts"), serialize(await recipe.build({ folder, chain, provider })));
    const packed = (await provider.send("anvil_dumpState", [])) as string;
    writeFileSync(join(built, "state.json"), gunzipSync(Buffer.from(packed.slice(2), "hex")));
  } finally {
    await stop();
  }
}

async function start({ genesisAt, isStrict, chainId }: Rules, stateFile?: string): Promise<OwnSite> {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-world-"));
  const chain = await startChain({
    genesisAt,
    isStrict,
    chainId,
    port: 0,
    folder,
    isKept: false,
    isUnguarded: true,
    stateFile,
  });
  const provider = await connectChain(chain.url, chain.chainId);
  revertWhenSettled(provider);
  const stop = async () => {
    provider.destroy();
    await chain.stop();
    rmSync(folder, { recursive: true, force: true });
  };
  return { folder, chain, provider, stop };
}
