import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";

import { Command } from "commander";

import { listen } from "../../api/listen.ts";
import { buildPeerListener } from "../../api/peerListener.ts";
import type { Closing } from "../../base/closing.ts";
import type { Config } from "../../base/config.ts";
import { chooseGraceSec } from "../../base/hourPace.ts";
import { openDeskApart } from "../../oracle/deskApart.ts";
import type { DeskNote } from "../../oracle/deskThread.ts";
import type { Oracle } from "../../oracle/oracle.ts";
import { openPeerBook } from "../../oracle/peerBook.ts";
import { watchPeers } from "../../oracle/peerPlaces.ts";
import { urlOfEmbedded } from "../../store/store.ts";
import { tokenCheck, tokenSigner, type SignToken } from "../../oracle/peerToken.ts";
import { withArchive } from "../../store/archive/archive.ts";
import { epochOfCall } from "../../oracle/filing.ts";
import { feeRulesOf } from "../../chain/fees.ts";
import { finalityOf } from "../../chain/finality.ts";
import { paceOf } from "../../chain/pace.ts";
import { startTransmitter } from "../../chain/transmit.ts";
import { GasSigner } from "../../keys/gasSigner.ts";
import { markedSigner } from "../../keys/marks.ts";
import { newestEpochs } from "../../readmodel/telemetry/epochs.ts";
import { viewsOf } from "../../readmodel/views.ts";
import { ballotDomain } from "../../protocol/telemetry/ballot.ts";
import { readingDomain } from "../../protocol/telemetry/reading.ts";
import { domainOf, domainSeparator } from "../../protocol/typed.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { withFolder } from "../folderOption.ts";
import { MARK_FILE, deploymentOf, filesFolderOf, runningPatiently, settingsHelp } from "../service.ts";
import { setMark } from "../../store/queries.ts";
import { addBond } from "./bond.ts";
import { addCheck } from "./check.ts";
import { addInit } from "./init.ts";
import {
  HEAP_FLAGS,
  ORACLE_ID,
  ORACLE_MARK,
  clockOf,
  hostOf,
  neededBy,
  openKeys,
  placeRulesOf,
  readMethodology,
} from "./parts.ts";
import { watchSelf } from "./selfWatch.ts";
import { supervisePublic } from "./supervisor.ts";

const NEEDED = ["deploymentFile", "rpcUrls", "reportKey", "gasKey"] as const;
const USUAL = [
  "peerUrls",
  "passwordFile",
  "host",
  "port",
  "peerPort",
  "dataDir",
  "databaseUrl",
  "methodologyFile",
  "mode",
] as const;
const RELAY_WARNING =
  "the public port passes requests on to the voting process, so the public can delay the vote; set RACKBOND_PEER_PORT, " +
  "and turn RACKBOND_PEER_RELAY off when all peers use that port (docs/guide/running/services.md)";
const STEP_EVERY_MS = 500;
/** An agent that could not deliver tries again within five minutes. */
const RESEND_SEC = 360;
/** How often an outbox without open calls looks whether a re-org took an old one back. */
const IDLE_MS = 600_000;
/** With the 2 of the desk and the 8 of the public process, an oracle has 16. */
const CONNECTION_COUNT = 6;

/** `rackbond oracle`: runs one of the n oracles until it is stopped. This process votes, and its child serves the public. */
export function oracleCommand(): Command {
  const command = withFolder(new Command("oracle"), { service: "oracle" })
    .description(DESCRIPTIONS.oracle)
    .enablePositionalOptions()
    .addHelpText("after", settingsHelp(NEEDED, USUAL))
    .action(run);
  addInit(command);
  addCheck(command);
  addBond(command);
  return command;
}

async function run(): Promise<void> {
  setFlagsFromString(HEAP_FLAGS.join(" "));
  await runningPatiently("oracle", neededBy(NEEDED), startServing);
}

async function startServing(config: Config, closing: Closing): Promise<string> {
  const deployment = deploymentOf(config);
  const { report, gas } = await openKeys(config, deployment.chainId, closing);
  const peerFailures = new Map<string | undefined, number>();
  const onNote = ({ line, peerUrl }: DeskNote) => {
    if (peerUrl !== undefined) peerFailures.set(peerUrl, (peerFailures.get(peerUrl) ?? 0) + 1);
    app.log.warn({ peer: peerUrl }, line);
  };
  const { dataDir } = config;
  const ballots = ballotDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
  const signToken: SignToken = tokenSigner(ballots, (preimage) => marked.signMessage(preimage));
  const watch = watchPeers(
    placeRulesOf(config, deployment, { report, gas }),
    openPeerBook(config.roundMs, signToken, onNote),
    (line) => app.log.warn(line),
  );
  const oracleHost = await hostOf(config, deployment, {
    peers: watch.peers,
    onHead: ({ lastSigners }) => watch.follow(lastSigners),
    connectionCount: CONNECTION_COUNT,
  });
  closing.add(() => oracleHost.close());
  const { store, provider, contracts, follower, files } = oracleHost;

  const separator = domainSeparator(domainOf(await contracts.telemetry.eip712Domain()));
  const marked = markedSigner(report, join(dataDir, MARK_FILE), separator);
  closing.add(() => marked.close());
  await setMark(store.db, ORACLE_MARK, report.address);
  const clock = clockOf(config, oracleHost);
  const pace = await paceOf(provider, deployment.chainId, config.pollSec);
  const transmitter = startTransmitter(store, new GasSigner(gas, provider), provider, {
    ...feeRulesOf(config),
    ...finalityOf(pace.blockMs, config),
    blockMs: pace.blockMs,
    idleMs: pace.isLocal ? 0 : IDLE_MS,
    isEffective: async ({ key }, blockTag) => (await contracts.telemetry.lastEpoch({ blockTag })) >= epochOfCall(key),
    log: (line) => app.log.warn(line),
  });
  const warn = (what: string) => (error: unknown) => app.log.warn({ err: error }, what);
  const domain = readingDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
  const databaseUrl = config.databaseUrl ?? urlOfEmbedded(store.embedded!);
  const graceSec = chooseGraceSec(config, deployment.chainId);
  const deskSettings = {
    oracleId: ORACLE_ID,
    store: { dataDir, databaseUrl, statementTimeoutMs: config.statementTimeoutMs },
    filesFolder: filesFolderOf(config),
    chainId: deployment.chainId,
    identities: deployment.identities,
    methodology: readMethodology(config),
    methodologyHash: oracleHost.methodologyHash,
    peerTimeoutMs: config.roundMs,
    readingDomain: domain,
    maxDelaySec: oracleHost.maxDelaySec,
    skewSec: BigInt(config.skewSec),
    graceSec: BigInt(graceSec),
  };
  const oracle: Oracle = oracleHost.startOracle({
    desk: openDeskApart(
      deskSettings,
      clock,
      onNote,
      (claim) => ("challenge" in claim ? signToken(claim) : oracle.signClaim(claim)),
      () => oracleHost.sealingObstacle() === null,
      watch.places,
    ),
    oracleId: ORACLE_ID,
    signer: marked,
    clock,
    transmitter,
    graceSec: BigInt(graceSec),
    // A clock that a script drives stands still while the oracle waits.
    startWaitSec: config.clock === "chain" || pace.isLocal ? 0n : BigInt(Math.max(RESEND_SEC, graceSec)),
    skewSec: BigInt(config.skewSec),
    roundMs: config.roundMs,
    turnSec: config.turnSec,
    onRefusal: (refusal) => app.log.warn({ code: refusal.code, facts: shown(refusal.facts) }, refusal.message),
    onError: (error) => warn("a step of the oracle failed; trying again")(error),
    log: (line) => app.log.warn(line),
  });
  const { peerPort } = config;
  const relaySecret = peerPort === undefined || config.peerRelay === "on" ? randomUUID() : undefined;
  const tokens = tokenCheck(ballots, () => oracle.signers());
  const app = await buildPeerListener({
    config,
    peer: oracle.peer,
    files: withArchive(files, oracleHost.archive),
    tokens,
    relaySecret,
  });
  closing.add(() => app.close());
  closing.add(() => transmitter.stop());
  closing.add(() => oracle.stop());
  const peerUrl = await listen(
    app,
    peerPort === undefined ? "127.0.0.1" : (config.peerHost ?? config.host),
    peerPort ?? 0,
  );
  closing.add(watch.start(peerUrl));
  if (relaySecret !== undefined) app.log.warn(RELAY_WARNING);
  const self = watchSelf(oracleHost, {
    address: report.address,
    gasAddress: gas.address,
    signers: () => oracle.signers(),
    places: watch.places,
    signToken,
    ownChallenge: () => tokens.challenge(),
    log: (line) => app.log.warn(line),
  });
  closing.add(() => self.stop());
  let turnCount = 0;
  const supervisor = supervisePublic(
    {
      config: { ...config, databaseUrl, reportKey: undefined, gasKey: undefined, passwordFile: undefined },
      relay: relaySecret === undefined ? undefined : { url: peerUrl, secret: relaySecret },
    },
    {
      signToken,
      log: (line) => app.log.error(line),
      state: () => ({
        isCurrent: follower.isCurrent(),
        gap: follower.gap(),
        version: follower.version(),
        turnCount,
        ...self.facts(),
        places: watch.places(),
        peerFailures: watch.places().map(({ url }) => peerFailures.get(url) ?? 0),
        cpuSec: (process.cpuUsage().user + process.cpuUsage().system) / 1e6,
        residentBytes: process.memoryUsage.rss(),
        chainRequests: [...provider.requestCounts()],
      }),
    },
  );
  closing.add(() => supervisor.stop());
  supervisor.url.catch(warn("the public process did not start; the oracle ends when it has read the chain"));
  const follow = () => follower.catchUp().catch(warn("cannot read new blocks from the chain; trying again"));
  await follow();
  supervisor.tell();
  follower.afterEach(() => {
    oracle.wake();
    turnCount++;
    supervisor.tell();
    return Promise.resolve();
  });
  follower.start(pace.followMs, warn("cannot read new blocks from the chain; trying again"));
  transmitter.start(pace.outboxMs);
  oracle.start(STEP_EVERY_MS);
  self.start();
  const retention = oracleHost.openRetention(
    { oracleIds: [ORACLE_ID], retentionDays: config.retentionDays, clock, log: app.log },
    async () => (await viewsOf(store)(newestEpochs)).finalEpoch,
  );
  closing.add(() => retention.stop());
  retention.start(config.archiveSec, 0);
  return await supervisor.url;
}

function shown(facts: Readonly<Record<string, unknown>>): Record<string, string> {
  return Object.fromEntries(Object.entries(facts).map(([name, value]) => [name, String(value)]));
}
