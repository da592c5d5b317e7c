import { openClosing, toldToEnd } from "../../server/base/closing.ts";
import { readJsonFile } from "../../server/base/jsonFile.ts";
import { requirePort } from "../../server/local.ts";
import { parseDeployment } from "../../server/protocol/deployment.ts";
import { isOlderSystem } from "../../server/protocol/released.ts";
import { describeOlderFolder } from "../olderFolder.ts";
import { openTrial, portsPlace, urlOf } from "./folder.ts";
import { keepTime, startCommand, openTrialChain } from "./network.ts";
import { prepareOracles } from "./oracles.ts";

/** Runs a trial's chain, oracles, keeper and API, each as a process, until this one is stopped or one of them ends. */
export async function runTrial(folder: string, say: (line: string) => void): Promise<void> {
  const trial = openTrial(folder);
  const stopped = toldToEnd();
  const closing = openClosing();
  try {
    const { provider, failed } = await openTrialChain(trial, closing);
    keepTime(provider, closing);
    const { oracles, apiPort } = trial;
    for (const port of [apiPort, ...oracles.map((oracle) => oracle.port)])
      await requirePort("127.0.0.1", port, portsPlace(trial));
    if (isOlderSystem(parseDeployment(readJsonFile(trial.at("deployment.json"))).addresses))
      say(describeOlderFolder("prepare a new folder with: rackbond trial prepare FOLDER"));
    const folders = await prepareOracles(trial);
    const start = (command: string, from: string, name = command) =>
      startCommand(trial, closing, name, [command, "--folder", from], { RACKBOND_PORT: undefined });
    const services = [...folders.map((one, n) => start("oracle", one, `oracle-${n}`)), start("api", folders[0]!)];
    const keeper = start("keeper", folders[0]!);
    const ended = Promise.race([stopped, failed, ...[...services, keeper].map((one) => one.ended)]);
    const listening = Promise.all(services.map((one) => one.listens())).then((all) => all.every(Boolean));
    if ((await Promise.race([ended, listening])) === true)
      say(`the trial runs; its portal is ${urlOf(apiPort)}, and its logs are in ${trial.at("logs")}`);
    await ended;
  } finally {
    await closing.close();
  }
}
