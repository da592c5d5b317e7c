import { randomUUID } from "node:crypto";
import { mkdirSync, readFileSync, existsSync } from "node:fs";
import { join } from "node:path";

import type { JsonRpcProvider, Signer, Wallet } from "ethers";

import { replaceFileSync } from "../server/base/disk.ts";
import { withImplementations } from "../server/protocol/clones.ts";
import { parseDeployment, toDeploymentId, type Deployment } from "../server/protocol/deployment.ts";
import { castOf, type Cast } from "./cast.ts";
import { deploy, type SystemOptions } from "../server/deploy/deploy.ts";
import { seedDemo } from "./demo/seed.ts";
import type { FleetLot } from "./fleet.ts";
import { handOver, type Seats } from "../server/deploy/handover.ts";
import { chooseForm, seed } from "./seed.ts";

/** A deployed system, with everybody in it. */
export interface World {
  deployment: Deployment;
  cast: Cast;
  /** The cost of all lots, and the senior class's principal: the deal is scaled to them. */
  costAssets: bigint;
  seniorAssets: bigint;
  /** Whether the world was seeded for visitors. Its second facility raises then, and its third takes lots. */
  hasDemo: boolean;
}

export interface WorldOptions {
  seed: string;
  provider: JsonRpcProvider;
  fleet: FleetLot[];
  genesisAt: number;
  startAt: number;
  firstPaymentAt: number;
  /** The time from which the facility can be redeemed; by default never. */
  callableAt?: number;
  /** The facility's table of call prices; by default none, or par in a callable purchase. */
  callPricesWad?: readonly bigint[] | undefined;
  /** Whether the reserve is funded at closing. An empty one is filled before any principal is paid. */
  isReserveFunded?: boolean;
  /** Whether the facility lists its lots and its take-or-pay lease. As a loan, it is then made to their operator. */
  isListed?: boolean | undefined;
  /** Whether the facility buys its lots, which it then lists, each with a take-or-pay lease. Otherwise it lends on them. */
  isPurchase?: boolean | undefined;
  /** Whether a listed loan is one that the issuer's tools accept: its listed lease binds, and its size leaves no gap. */
  isFitToIssue?: boolean | undefined;
  /** Gives the operator a fee for its costs. They are added to the models' rates, or these include them. */
  operatingCosts?: "added" | "included" | undefined;
  /** Covenants of the facility that differ from the deal's. */
  covenants?: Partial<Record<"covenantCureSec" | "minCoverageBps", number>> | undefined;
  /** The first reported epoch (hours since 1970); by default the leases' first hour. */
  startEpoch?: bigint;
  /** Whether every role is given to its office, with its delay, after the world is seeded. */
  isHandedOver?: boolean;
  /** Whether a new world is seeded for visitors. */
  hasDemo?: boolean;
  /** The creation code of the prices, if it is not today's. */
  priceCode?: string | undefined;
  /** The folder for the deployment's file. If the file exists, its deployment is used. */
  folder: string;
}

interface KeptWorld {
  deployment: unknown;
  cost: string;
  senior: string;
  hasDemo?: boolean;
}

const COINS = 10n ** 24n;

/** The deployment of a folder. The first run makes it: contracts, facility, lots, leases and a market. */
export async function buildWorld(
  options: WorldOptions,
  deploySystem = deployCurrent,
  choose = chooseForm,
): Promise<World> {
  const { provider, fleet, folder } = options;
  const cast = castOf(options.seed, fleet.length);
  const file = join(folder, "world.json");
  if (existsSync(file)) {
    const kept = JSON.parse(readFileSync(file, "utf8")) as KeptWorld;
    return {
      deployment: parseDeployment(kept.deployment),
      cast,
      costAssets: BigInt(kept.cost),
      seniorAssets: BigInt(kept.senior),
      hasDemo: kept.hasDemo === true,
    };
  }
  await giveCoins(provider, cast);
  const startBlock = await provider.getBlockNumber();
  const { id, addresses } = await deploySystem(cast.admin.connect(provider), {
    auditor: cast.auditor.address,
    oracles: cast.oracles.map((oracle) => oracle.address),
    startEpoch: options.startEpoch ?? BigInt(options.startAt / 3600),
  });
  const seeding = { ...options, addresses, cast };
  const seeded = await seed(seeding, choose(seeding));
  const { hasDemo = false } = options;
  const added = hasDemo ? await seedDemo(seeding) : [];
  const { chainId } = await provider.getNetwork();
  const deployment = await withImplementations(provider, {
    id,
    chainId: Number(chainId),
    startBlock,
    addresses,
    facilities: [...seeded.facilities, ...added],
    indexFeeds: seeded.indexFeeds,
    identities: seeded.identities,
  });
  if (options.isHandedOver === true) {
    const seats = Object.entries(cast.offices).map(([office, { address }]) => [office, address]);
    await handOver(deployment, cast.admin.connect(provider), Object.fromEntries(seats) as Seats);
  }
  const { costAssets, seniorAssets } = seeded;
  mkdirSync(folder, { recursive: true });
  const kept: KeptWorld = { deployment, cost: String(costAssets), senior: String(seniorAssets), hasDemo };
  replaceFileSync(file, `${JSON.stringify(kept, null, 2)}\n`, 0o644);
  return { deployment, cast, costAssets, seniorAssets, hasDemo };
}

async function deployCurrent(admin: Signer, options: SystemOptions): Promise<Pick<Deployment, "id" | "addresses">> {
  return { id: toDeploymentId(randomUUID()), addresses: await deploy({ admin, ...options }) };
}

/** Gives gas money to everybody who sends transactions. The oracles' report keys and those who only sign get none. */
async function giveCoins(provider: JsonRpcProvider, cast: Cast): Promise<void> {
  const { offices, oracles: _oracles, publishers: _publishers, ...parties } = cast;
  const payers: Wallet[] = [...Object.values(parties).flat(), ...Object.values(offices)];
  for (const wallet of payers) {
    await provider.send("hardhat_setBalance", [wallet.address, `0x${COINS.toString(16)}`]);
  }
}
