import { existsSync } from "node:fs";
import { join } from "node:path";
import type { JsonRpcProvider } from "ethers";

import { replaceFileSync } from "../server/base/disk.ts";
import { readViewingKeys, sealingObstacle } from "../server/local.ts";
import { keyFileText } from "../server/protocol/sealed/keyFile.ts";
import { LEAST_HIDING_HOSTS, newSecret, type ViewingKeys } from "../server/protocol/sealed/keys.ts";
import type { FleetLot } from "./fleet.ts";
import type { World } from "./world.ts";

// A lot of the fleet is sealed for as long as the run's folder has its secret.

interface Run {
  readonly folder: string;
  readonly fleet: readonly FleetLot[];
  readonly world: World;
  readonly provider: JsonRpcProvider;
  readonly say: (text: string) => void;
}

/** The secret of each lot of the fleet that has one. A missing one is made if it is `wanted`. */
export async function secretsOf(run: Run, wanted: readonly boolean[]): Promise<(ViewingKeys | undefined)[]> {
  const obstacle = await sealingObstacle(run.provider, run.world.deployment);
  return run.fleet.map(({ hosts }, index) => {
    const lotId = BigInt(index + 1);
    const file = join(run.folder, `lot-${lotId}.secret`);
    if (!existsSync(file) && wanted[index] !== true) return undefined;
    if (obstacle !== undefined) throw new Error(`lot ${lotId} cannot be sealed in this folder's world: ${obstacle}`);
    if (!existsSync(file)) replaceFileSync(file, keyFileText(newSecret(lotId)));
    const warning = hosts.length < LEAST_HIDING_HOSTS ? ` (under ${LEAST_HIDING_HOSTS} hosts, so it hides little)` : "";
    run.say(`lot ${lotId} is sealed${warning}; its secret is in ${file}`);
    return readViewingKeys(file);
  });
}
