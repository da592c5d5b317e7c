import { join } from "node:path";

import type { Wallet } from "ethers";

import type { Closing } from "../../server/base/closing.ts";
import { messageOf } from "../../server/base/failure.ts";
import { castOf } from "../../world/cast.ts";
import type { Running } from "../../world/launch.ts";
import { startChild } from "./child.ts";

// What the checks of one release's data share.

export interface Upgrade {
  readonly version: string;
  /** The folder of the older build. */
  readonly older: string;
  /** The data of its main job. */
  readonly data: string;
  readonly hasDemo: boolean;
  /** Every process that is started is added here, to be stopped at the end. */
  readonly closing: Closing;
  readonly report: (check: string, faults: readonly string[]) => void;
}

/** The keys of the main job with its default seed. They are the same in every release. */
export const CAST = castOf("1", 0);

/** Those who have shares, loans or deposits. */
export function listHolders({ hasDemo }: Pick<Upgrade, "hasDemo">): Wallet[] {
  const { investors, borrowers, dealer, equity, saver, lender } = CAST;
  // The lender comes last, because it can take out only what the borrowers have repaid.
  return [...investors, ...(hasDemo ? [...borrowers, dealer] : []), equity, saver, lender];
}

/** The settings with which `rackbond` works on a data folder as an account. */
export function buildSettings(data: string, rpcUrl: string, account: Wallet) {
  return {
    RACKBOND_DATA: data,
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: rpcUrl,
    RACKBOND_GAS_KEY: `plain:${account.privateKey}`,
  };
}

/** Starts a build's `rackbond` in the data folder. */
export function commandsOn({ data, closing }: Upgrade, rpcUrl: string, apiPort = 0) {
  return (build: string, line: string, account = CAST.investors[0]!): Running => {
    const child = startChild(data, [process.execPath, join(build, "server/cli/rackbond.ts"), ...line.split(" ")], {
      ...buildSettings(data, rpcUrl, account),
      RACKBOND_PORT: String(apiPort),
    });
    closing.add(() => child.stop());
    return child;
  };
}

export const faultOf = (error: unknown) => [messageOf(error)];
export const faultsOf = (child: Running) => child.output().then(() => [], faultOf);
