import { openClosing, toldToEnd } from "../../server/base/closing.ts";
import { freePort } from "../../server/base/freePort.ts";
import { requirePort } from "../../server/local.ts";
import { openTrial, portsPlace, urlOf } from "./folder.ts";
import { keepTime, startCommand, openTrialChain } from "./network.ts";

/** Runs a trial's chain, oracles, keeper and API, each as a process, until this one is stopped or one of them ends. */
export async function runTrial(folder: string, say: (line: string) => void): Promise<void> {
  const trial = openTrial(folder);
  const stopped = toldToEnd();
  const closing = openClosing();
  try {
    const { provider, failed } = await openTrialChain(trial, closing);
    keepTime(provider, closing);
    const { keys, oracles, apiPort } = trial;
    for (const port of [apiPort, ...oracles.map((oracle) => oracle.port)])
      await requirePort("127.0.0.1", port, portsPlace(trial));
    const served = (name: string, port: number) => ({ RACKBOND_DATA: trial.at(name), RACKBOND_PORT: String(port) });
    // Nobody else needs the peer ports, so they are not kept in the folder.
    const peerPorts: number[] = [];
    while (peerPorts.length < oracles.length) {
      const free = await freePort();
      if (free !== apiPort && oracles.every(({ port }) => port !== free)) peerPorts.push(free);
    }
    const services = [
      ...oracles.map(({ reportKey, gasKey, port }, n) =>
        startCommand(trial, closing, `oracle-${n}`, ["oracle"], {
          ...served(`oracle-${n}`, port),
          RACKBOND_REPORT_KEY: `plain:${reportKey}`,
          RACKBOND_GAS_KEY: `plain:${gasKey}`,
          RACKBOND_CONFIRMATIONS: "1", // blocks are rare here, and never replaced
          RACKBOND_PEER_PORT: String(peerPorts[n]),
          RACKBOND_PEERS: peerPorts.map(urlOf).join(),
        }),
      ),
      startCommand(trial, closing, "api", ["api"], {
        ...served("api", apiPort),
        RACKBOND_FILES: trial.at("oracle-0", "files"),
      }),
    ];
    const keeper = startCommand(trial, closing, "keeper", ["keeper"], { RACKBOND_GAS_KEY: `plain:${keys.keeper}` });
    const ended = Promise.race([stopped, failed, ...[...services, keeper].map((one) => one.ended)]);
    const listening = Promise.all(services.map((one) => one.listens())).then((all) => all.every(Boolean));
    if ((await Promise.race([ended, listening])) === true)
      say(`the trial runs; its portal is ${urlOf(apiPort)}, and its logs are in ${trial.at("logs")}`);
    await ended;
  } finally {
    await closing.close();
  }
}
