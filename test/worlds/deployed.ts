import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { deploy } from "../../server/deploy/deploy.ts";
import { toDeploymentId, type Deployment } from "../../server/protocol/deployment.ts";
import { castOf, type Cast } from "../../world/cast.ts";
import { startCopy, type OwnSite, type Site } from "./chain.ts";

// The world "deployed": the contracts as a deployment makes them, with nothing registered. It is 1 January 2026.

const GENESIS_AT = Date.UTC(2026, 0, 1) / 1000;

/** Starts a copy of the world. Its folder has the file deployment.json. With a `chainId`, it stands for a public chain. */
export async function startDeployed(
  chainId?: number,
): Promise<OwnSite & { readonly deployment: Deployment; readonly cast: Cast }> {
  const cast = castOf("deployed", 1);
  const { facts: deployment, ...site } = await startCopy({
    name: `deployed${chainId ?? ""}`,
    ...(chainId !== undefined && { chainId }),
    genesisAt: GENESIS_AT,
    async build(empty) {
      const made = await deployOn(empty, cast, GENESIS_AT);
      writeFileSync(join(empty.folder, "deployment.json"), JSON.stringify(made));
      return made;
    },
  });
  return { ...site, deployment, cast };
}

/** Gives gas money to those of the cast who send transactions, and deploys. Hours are reported from `startAt` on. */
export async function deployOn({ chain, provider }: Site, cast: Cast, startAt: number): Promise<Deployment> {
  const { admin, operator, sponsor, equity, auditor, keeper, saver, investors, lessees } = cast;
  for (const { address } of [admin, operator, sponsor, equity, auditor, keeper, saver, ...investors, ...lessees])
    await provider.send("anvil_setBalance", [address, `0x${"f".repeat(20)}`]);
  const addresses = await deploy({
    admin: admin.connect(provider),
    auditor: auditor.address,
    oracles: cast.oracles.map(({ address }) => address),
    startEpoch: BigInt(startAt / 3600),
  });
  const { chainId } = chain;
  return {
    id: toDeploymentId(randomUUID()),
    chainId,
    startBlock: 0,
    addresses,
    facilities: [],
    indexFeeds: [],
    identities: [],
  };
}
