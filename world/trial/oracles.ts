import { mkdirSync } from "node:fs";

import { replaceFileSync } from "../../server/base/disk.ts";
import { freePort } from "../../server/base/freePort.ts";
import { prepareFolder } from "../../server/local.ts";
import { CARD_LIST_FILE, type OracleCard } from "../../server/protocol/oracleCards.ts";
import { LOCAL_CHAIN_ID } from "../chain.ts";
import { urlOf, type Trial } from "./folder.ts";

/**
 * Prepares each oracle's folder as `rackbond oracle init` does, writes the list of their cards, and returns the folders.
 * The first is the platform's. This is done at each start, so the folders follow the ports in the trial's own file.
 */
export async function prepareOracles(trial: Trial): Promise<string[]> {
  const { keys, oracles, apiPort, chainPort } = trial;
  // Nobody else needs the peers' ports and the keeper's, so any free ones will do.
  const taken = new Set([apiPort, ...oracles.map(({ port }) => port)]);
  const sparePort = async (): Promise<number> => {
    const port = await freePort();
    if (taken.has(port)) return await sparePort();
    taken.add(port);
    return port;
  };
  const folders = oracles.map((_, n) => trial.at(`oracle-${n}`));
  const cards: OracleCard[] = [];
  for (const [n, { reportKey, gasKey, port }] of oracles.entries()) {
    mkdirSync(folders[n]!, { recursive: true, mode: 0o700 });
    const { card } = await prepareFolder(folders[n]!, {
      name: `Oracle ${n}`,
      chainId: LOCAL_CHAIN_ID,
      url: urlOf(port),
      peerUrl: urlOf(await sparePort()),
      portalUrl: n === 0 ? urlOf(apiPort) : undefined,
      settings: {
        all: {
          RACKBOND_MODE: "development",
          RACKBOND_DEPLOYMENT: "../deployment.json",
          RACKBOND_RPC_URL: urlOf(chainPort),
        },
        oracle: {
          RACKBOND_REPORT_KEY: `plain:${reportKey}`,
          RACKBOND_GAS_KEY: `plain:${gasKey}`,
          RACKBOND_DATA: ".",
          RACKBOND_CONFIRMATIONS: "1", // blocks are rare here, and never replaced
        },
        // Without a public address, people can sign in under any name of this machine.
        api: { RACKBOND_DATA: "../api", RACKBOND_PUBLIC_URL: null },
        keeper: { RACKBOND_GAS_KEY: `plain:${keys.keeper}`, RACKBOND_KEEPER_PORT: String(await sparePort()) },
      },
    });
    cards.push(card);
  }
  replaceFileSync(trial.at(CARD_LIST_FILE), `${JSON.stringify({ cards }, null, 2)}\n`);
  return folders;
}
