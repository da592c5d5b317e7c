import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

import { encryptKeystoreJsonSync, parseEther, type JsonRpcProvider, type Wallet } from "ethers";

import { connectChain } from "../../server/chain/provider.ts";
import type { Closing } from "../../server/base/closing.ts";
import { messageOf } from "../../server/base/failure.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { environmentWith } from "../../world/launch.ts";
import { until } from "../../world/until.ts";
import { simulateFleet, type SimNode } from "../chaos/fleet.ts";
import { seatPostgres, type PostgresSeat } from "../chaos/ground.ts";
import { castOf, type Cast } from "../../world/cast.ts";
import { startNetwork, type Network, type NetworkOptions } from "./network.ts";
import { compressedPlan, startProvider } from "./provider.ts";

export const PROGRAM = join(import.meta.dirname, "../../server/cli/rackbond.ts");
/** The API's database comes after those of the oracles. */
export const API_DATABASE = 4;
const WAIT_MS = 300_000;

export interface StageOptions extends NetworkOptions {
  readonly signal: AbortSignal;
  readonly log: (text: string) => void;
}

/** What there is before anything is deployed: a chain, databases, new keys and one GPU host. */
export interface Stage extends StageOptions {
  readonly network: Network;
  readonly postgres: PostgresSeat;
  /** For the parties that use a wallet and no command. */
  readonly provider: JsonRpcProvider;
  /** Its oracles are in the order of the signers. */
  readonly cast: Cast;
  readonly gasKeys: readonly Wallet[];
  readonly host: SimNode;
  /** The first of a coming month, when the lease and the reports begin. */
  readonly startAt: number;
  /** The settings of every process. */
  readonly env: NodeJS.ProcessEnv;
  /** Writes a keystore, and returns its URI. */
  readonly keyOf: (wallet: Wallet) => string;
  /** Runs `rackbond` with a party's key to its end, and returns its output. Each flag is an option. */
  readonly run: (wallet: Wallet, verbs: string, flags?: Record<string, string | number | true>) => Promise<string>;
  /** Waits until a condition holds. Throws after five minutes, or when the rehearsal is stopped. */
  readonly until: (what: string, isSo: () => boolean | Promise<boolean>, everyMs?: number) => Promise<unknown>;
}

export async function setStage(options: StageOptions, closing: Closing): Promise<Stage> {
  const { shape, folder, signal, log } = options;
  const genesisAt = Math.floor(Date.now() / 1_000);
  const soon = new Date((genesisAt + 2 * DAY_SEC) * 1_000);
  const network = await startNetwork(options, genesisAt, closing);
  const postgres = await seatPostgres(join(folder, "postgres"), closing);
  await postgres.renew(API_DATABASE);
  const account = await startProvider(network, compressedPlan());
  closing.add(() => account.close());
  const provider = await connectChain(account.url, shape.chainId);
  closing.add(() => provider.destroy());

  const cast = castOf(randomUUID(), 1);
  cast.oracles.sort((a, b) => (BigInt(a.address) < BigInt(b.address) ? -1 : 1));
  const gasKeys = castOf(randomUUID(), 0).oracles;
  const { admin, auditor, operator, sponsor, keeper, equity, investors, lessees } = cast;
  const payers = [admin, auditor, operator, sponsor, keeper, equity, ...investors, ...lessees, ...gasKeys];
  await network.fund(
    payers.map(({ address }) => address),
    parseEther("10"),
  );
  const password = randomUUID();
  writeFileSync(join(folder, "password"), password, { mode: 0o600 });
  const keyOf = ({ address, privateKey }: Wallet) => {
    const keystore = encryptKeystoreJsonSync({ address, privateKey }, password, { scrypt: { N: 1_024 } });
    writeFileSync(join(folder, `${address}.json`), keystore, { mode: 0o600 });
    return `keystore:${address}.json?password-file=password`;
  };
  const env = {
    RACKBOND_MODE: "production",
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: account.url,
  };
  return {
    ...options,
    network,
    postgres,
    provider,
    cast,
    gasKeys,
    env,
    keyOf,
    host: simulateFleet(randomUUID(), 1, 1)[0]!.nodes[0]!,
    startAt: Date.UTC(soon.getUTCFullYear(), soon.getUTCMonth() + 1) / 1_000,
    async run(wallet, verbs, flags = {}) {
      log(`rackbond ${verbs}`);
      const args = Object.entries(flags).map(([name, value]) => (value === true ? `--${name}` : `--${name}=${value}`));
      const own = { ...env, RACKBOND_GAS_KEY: keyOf(wallet) };
      const place = { cwd: folder, env: environmentWith(own), signal };
      try {
        return (await promisify(execFile)(process.execPath, [PROGRAM, ...verbs.split(" "), ...args], place)).stdout;
      } catch (cause) {
        // A check that fails prints its findings on standard output.
        throw new Error(`${messageOf(cause)}${(cause as { stdout?: string }).stdout ?? ""}`, { cause });
      }
    },
    until: (what, isSo, everyMs = 250) => until(isSo, what, { limitMs: WAIT_MS, everyMs, signal }),
  };
}
