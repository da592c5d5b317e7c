import { Command } from "commander";

import { buildIntakeApp } from "../../api/app.ts";
import { AGENTS_BACKLOG, listen } from "../../api/listen.ts";
import type { Closing } from "../../base/closing.ts";
import type { Config } from "../../base/config.ts";
import { Failure } from "../../base/failure.ts";
import { openPeerBook, placesAt } from "../../oracle/peerBook.ts";
import { readingDomain } from "../../protocol/telemetry/reading.ts";
import { markOf } from "../../store/queries.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { ORACLE_MARK, hostOf, intakeOf } from "../oracle/parts.ts";
import { deploymentOf, required, runningPatiently, settingsHelp } from "../service.ts";

const NEEDED = ["deploymentFile", "rpcUrls", "databaseUrl", "peerUrls"] as const;
const USUAL = [
  "host",
  "port",
  "dataDir",
  "graceSec",
  "ingestThreads",
  "proxyCount",
  "methodologyFile",
  "mode",
] as const;
const LOOK_EVERY_MS = 500;

/** `rackbond intake`: stores readings in an oracle's database. It has no key, and leaves the chain's events to the oracle. */
export function intakeCommand(): Command {
  return new Command("intake")
    .description(DESCRIPTIONS.intake)
    .addHelpText("after", settingsHelp(NEEDED, USUAL))
    .action(() => runningPatiently("intake", NEEDED, startServing));
}

async function startServing(config: Config, closing: Closing): Promise<string> {
  const deployment = deploymentOf(config);
  const book = openPeerBook(config.roundMs, undefined, ({ line, peerUrl }) => app.log.warn({ peer: peerUrl }, line));
  book.set(placesAt(required(config, "peerUrls")));
  const host = await hostOf(config, deployment, { peers: book.peers });
  closing.add(() => host.close());
  if ((await markOf(host.store.db, ORACLE_MARK)) === undefined)
    throw new Failure(
      "Intake_NoOracle",
      "no oracle of this version has run on this database; set DATABASE_URL to the oracle's, and start the oracle first",
    );
  const domain = readingDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
  const intake = intakeOf(config, host, deployment.chainId, domain, (line) => app.log.warn(line));
  closing.add(() => intake.stop());
  const look = () => host.follower.notice().then(() => host.head());
  const app = await buildIntakeApp(config, intake, look);
  closing.add(() => app.close());

  let looking: Promise<unknown> | undefined;
  const turn = () =>
    (looking ??= look()
      .catch((error: unknown) => app.log.warn({ err: error }, "cannot read the oracle's database; trying again"))
      .finally(() => (looking = undefined)));
  await turn();
  const timer = setInterval(() => void turn(), LOOK_EVERY_MS);
  closing.add(async () => {
    clearInterval(timer);
    await looking;
  });
  return await listen(app, config.host, config.port, AGENTS_BACKLOG);
}
