import { hash } from "node:crypto";

import { buildWorld, type World, type WorldOptions } from "../../world/world.ts";
import { startCopy, type OwnSite } from "./chain.ts";
import { buildOlderWorld, type Release } from "./older.ts";

// The world "leased": what `npm start` has before its first hour. Lots are registered, financed by a facility and
// leased, and there is a market for loans.

type Plan = Omit<WorldOptions, "provider" | "folder"> & {
  /** The release whose contracts the system has; by default today's. */
  release?: Release | undefined;
};

/** Starts a copy of the world with this plan. */
export async function startLeased(plan: Plan): Promise<OwnSite & { readonly world: World }> {
  const text = JSON.stringify(plan, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));
  const site = await startCopy({
    name: `leased-${hash("sha256", text).slice(0, 16)}`,
    genesisAt: plan.genesisAt,
    async build({ provider, folder }) {
      const options = { ...plan, provider, folder };
      await (plan.release === undefined ? buildWorld(options) : buildOlderWorld(plan.release, options));
    },
  });
  // The folder has the record of the deployment, so nothing is sent.
  return { ...site, world: await buildWorld({ ...plan, provider: site.provider, folder: site.folder }) };
}
