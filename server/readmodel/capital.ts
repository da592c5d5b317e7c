import { openRegistry, type Registry } from "../chain/registry.ts";
import type { Follower } from "../chain/follow.ts";
import type { Files } from "../store/files.ts";
import { tradingSources } from "./marketSources.ts";
import { operatorSources } from "./operator/operatorSources.ts";
import { credentialSources } from "./papers/credentials.ts";
import { prospectusSources } from "./papers/prospectuses.ts";
import { factSources, type FactsOptions } from "./registrySources.ts";

export type CapitalOptions = Omit<FactsOptions, "files" | "registry"> & {
  readonly files: Files;
  readonly follower: Pick<Follower, "version">;
  /** The registry of the oracles, if they run in this process. */
  readonly registry?: Registry;
};

// This registry only tells which nodes report for which lots. A site's factors do not matter for that.
const NO_FACTORS = { overheadE4: 10_000n, pueE4: 10_000n, cfeBps: 0n, gCO2ePerKWh: 0n, waterMlPerKWh: 0n };

export type CapitalSources = ReturnType<typeof openCapital>;

/**
 * The queries on credit, exchange, vault, prices, registry, bonds, access and lease drafts, for a program that follows
 * the chain itself. An answer is undefined if the thing does not exist. The routes decide who may see the account of a
 * position, the parties of a trade, or a draft.
 */
export function openCapital(options: CapitalOptions) {
  const { store, files, deployment, follower } = options;
  const registry =
    options.registry ??
    openRegistry({
      db: store.db,
      files,
      identities: deployment.identities,
      version: () => follower.version(),
      methodology: { factors: NO_FACTORS, exceptions: new Map() },
    });
  return {
    ...tradingSources(options),
    ...factSources({ ...options, registry }),
    ...operatorSources({ ...options, registry }),
    ...credentialSources(options),
    ...prospectusSources(options),
  };
}
