import { join } from "node:path";
import { setFlagsFromString } from "node:v8";

import { Command } from "commander";

import { AGENTS_BACKLOG, buildApp, listen } from "../../api/app.ts";
import type { Closing } from "../../base/closing.ts";
import type { Config } from "../../base/config.ts";
import { SETTINGS } from "../../base/settings.ts";
import { Failure } from "../../base/failure.ts";
import { openDeskApart } from "../../oracle/deskApart.ts";
import type { DeskNote } from "../../oracle/deskThread.ts";
import type { Oracle } from "../../oracle/oracle.ts";
import { urlOfEmbedded } from "../../store/store.ts";
import { openEvidenceIntake } from "../../ingest/evidenceIntake.ts";
import { withArchive } from "../../store/archive/archive.ts";
import { epochOfCall } from "../../oracle/filing.ts";
import { feeRulesOf } from "../../chain/fees.ts";
import { finalityOf } from "../../chain/finality.ts";
import { paceOf } from "../../chain/pace.ts";
import { startTransmitter } from "../../chain/transmit.ts";
import { GasSigner } from "../../keys/gasSigner.ts";
import { markedSigner } from "../../keys/marks.ts";
import { openSigner } from "../../keys/signer.ts";
import { openIdentityIntake } from "../../ingest/identityIntake.ts";
import { openNameIntake } from "../../ingest/nameIntake.ts";
import { namesDomain } from "../../audit/signedNames.ts";
import { openReadModel } from "../../readmodel/readmodel.ts";
import { readingDomain } from "../../protocol/telemetry/reading.ts";
import { domainOf, domainSeparator } from "../../protocol/typed.ts";
import { MARK_FILE, deploymentOf, filesFolderOf, required, runningPatiently, settingsHelp } from "../service.ts";
import { setMark } from "../../store/queries.ts";
import { ORACLE_ID, ORACLE_MARK, clockOf, hostOf, intakeOf, readMethodology } from "./parts.ts";

const NEEDED = ["deploymentFile", "rpcUrls", "reportKey", "gasKey", "peerUrls"] as const;
const USUAL = ["passwordFile", "host", "port", "dataDir", "databaseUrl", "methodologyFile", "mode"] as const;
const STEP_EVERY_MS = 500;
/** How often an outbox without open calls looks whether a re-org took an old one back. */
const IDLE_MS = 600_000;
/**
 * On a large machine, V8 would let a heap grow to four times what is in use, and keep 128 MiB for short-lived objects.
 * These flags trade some processor time for that memory.
 */
const HEAP_FLAGS = "--heap-growing-percent=25 --semi-space-growth-factor=1";

/** `rackbond oracle`: runs one of the n oracles until the process is stopped. */
export function oracleCommand(): Command {
  return new Command("oracle")
    .description(
      "run one oracle: it accepts readings, agrees on reports with the other oracles and sends them to the chain",
    )
    .addHelpText("after", settingsHelp(NEEDED, USUAL))
    .action(run);
}

async function run(): Promise<void> {
  setFlagsFromString(HEAP_FLAGS);
  await runningPatiently("oracle", NEEDED, startServing);
}

async function startServing(config: Config, closing: Closing): Promise<string> {
  const deployment = deploymentOf(config);
  const rules = { isProduction: config.mode === "production", passwordFile: config.passwordFile };
  const report = await openSigner(required(config, "reportKey"), rules, SETTINGS.reportKey.env);
  closing.add(() => report.close());
  const gas = await openSigner(required(config, "gasKey"), rules, SETTINGS.gasKey.env);
  closing.add(() => gas.close());
  if (gas.address === report.address)
    throw new Failure("Config_SameKey", `the report key and the gas key are both ${gas.address}; use two keys`);
  const peerUrls = required(config, "peerUrls").split(",");
  const peerFailures = new Map(peerUrls.map((url) => [url, 0]));
  const onNote = ({ line, peerUrl }: DeskNote) => {
    if (peerUrl !== undefined) peerFailures.set(peerUrl, peerFailures.get(peerUrl)! + 1);
    app.log.warn({ peer: peerUrl }, line);
  };
  const { dataDir } = config;
  const oracleHost = await hostOf(config, deployment, onNote);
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
  const deskSettings = {
    oracleId: ORACLE_ID,
    store: { dataDir, databaseUrl, statementTimeoutMs: config.statementTimeoutMs },
    filesFolder: filesFolderOf(config),
    identities: deployment.identities,
    methodology: readMethodology(config),
    methodologyHash: oracleHost.methodologyHash,
    peerUrls,
    peerTimeoutMs: config.roundMs,
    readingDomain: domain,
    maxDelaySec: oracleHost.maxDelaySec,
    skewSec: BigInt(config.skewSec),
    graceSec: BigInt(config.graceSec),
  };
  const oracle: Oracle = oracleHost.startOracle({
    desk: openDeskApart(
      deskSettings,
      clock,
      onNote,
      (claim) => oracle.signClaim(claim),
      () => oracleHost.sealingObstacle() === null,
    ),
    oracleId: ORACLE_ID,
    signer: marked,
    clock,
    transmitter,
    graceSec: BigInt(config.graceSec),
    skewSec: BigInt(config.skewSec),
    roundMs: config.roundMs,
    turnSec: config.turnSec,
    onRefusal: (refusal) => app.log.warn({ code: refusal.code, facts: shown(refusal.facts) }, refusal.message),
    onError: (error) => warn("a step of the oracle failed; trying again")(error),
    log: (line) => app.log.warn(line),
  });
  // Lookups get a registry of their own, so that they cannot delay or displace the one of the vote.
  const sources = openReadModel({ ...oracleHost, registry: undefined }, deployment);
  const identities = openIdentityIntake({ db: store.db, files });
  const names = openNameIntake({
    db: store.db,
    files,
    domain: namesDomain(deployment.chainId, deployment.addresses.registry),
  });
  const evidence = await openEvidenceIntake({
    db: store.db,
    provider,
    folder: join(filesFolderOf(config), "evidence"),
    formerFolder: join(dataDir, "evidence"),
    domain,
  });
  const intake = intakeOf(config, oracleHost, domain, (line) => app.log.warn(line));
  closing.add(() => intake.stop());
  const app = await buildApp({
    config,
    sources: { ...sources, readings: intake, identities, names, evidence },
    peers: { peer: oracle.peer, files: withArchive(files, oracleHost.archive) },
    peerFailures: () => [...peerFailures.values()],
    isOracle: true,
  });
  closing.add(() => app.close());
  closing.add(() => transmitter.stop());
  closing.add(() => oracle.stop());
  const url = await listen(app, config.host, config.port, AGENTS_BACKLOG);
  const follow = () => follower.catchUp().catch(warn("cannot read new blocks from the chain; trying again"));
  await follow();
  follower.afterEach(() => {
    oracle.wake();
    return Promise.resolve();
  });
  follower.start(pace.followMs, warn("cannot read new blocks from the chain; trying again"));
  transmitter.start(pace.outboxMs);
  oracle.start(STEP_EVERY_MS);
  const retention = oracleHost.openRetention(
    { oracleIds: [ORACLE_ID], retentionDays: config.retentionDays, log: app.log },
    async () => (await sources.standing()).finalEpoch,
  );
  closing.add(() => retention.stop());
  retention.start(config.archiveSec);
  return url;
}

function shown(facts: Readonly<Record<string, unknown>>): Record<string, string> {
  return Object.fromEntries(Object.entries(facts).map(([name, value]) => [name, String(value)]));
}
