import { createECDH } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { Wallet, id, toQuantity } from "ethers";

import { openClosing, type Closing } from "../../server/base/closing.ts";
import { startProgram, type Program } from "../../server/local.ts";
import { INTERFACES } from "../../server/protocol/contracts.ts";
import { readingDomain } from "../../server/protocol/telemetry/reading.ts";
import { timedFetch } from "../../server/protocol/timedFetch.ts";
import { epochEndAt } from "../../server/protocol/units.ts";
import { diceOf } from "../chaos/dice.ts";
import { readingOf, remember, signed, simulateFleet } from "../chaos/fleet.ts";
import { CHAOS_FACTORS, layGround, type Ground } from "../chaos/ground.ts";
import { askChain } from "../chaos/pace.ts";
import { runHere } from "../rehearse/runHere.ts";
import { rowOf, type Row } from "./rows.ts";
import { cpuSecOf } from "./usage.ts";

// What the lots, sites and hosts of strangers cost the oracles, `audit` and `prove`. It needs Linux.

const SEED = "strangers";
const STRANGER_COUNT = 10_000;
/** The blocks of an hour. One host's reading arrives in each. */
const BLOCK_COUNT = 60;
const PER_BLOCK_COUNT = 50;
/** The targets in processor time: a minute for an hour or a command, and a tenth of a second for a block's reading. */
const [MOST_SEC, MOST_READING_MS] = [60, 100];

type Log = (line: string) => void;

export async function strangerRows(log: Log): Promise<Row[]> {
  const closing = openClosing();
  try {
    return await measure(closing, log);
  } finally {
    await closing.close();
  }
}

async function measure(closing: Closing, log: Log): Promise<Row[]> {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-strangers-"));
  closing.add(() => rmSync(folder, { recursive: true, force: true }));
  const fleet = simulateFleet(SEED, 1, BLOCK_COUNT, 8);
  const ground = await layGround(folder, SEED, fleet);
  closing.add(() => ground.close());
  const { chain, deployment, postgres } = ground;
  const program = await startProgram({
    deployment,
    rpcUrl: chain.url,
    factors: CHAOS_FACTORS,
    store: { dataDir: join(folder, "program"), databaseUrl: postgres.urlOf(0, postgres.port) },
    oracleKeys: ground.reportKeys.map(({ privateKey }) => privateKey),
    transmitterKey: ground.gasKeys[0]!.privateKey,
    keeperKey: ground.gasKeys[1]!.privateKey,
    agents: [],
    api: { host: "127.0.0.1", port: 0 },
  });
  closing.add(() => program.stop());
  const stranger = await openStranger(ground, program);
  const domain = readingDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
  const dice = diceOf(SEED, "readings");
  const databasePid = parseInt(readFileSync(join(folder, "postgres", "postgres", "postmaster.pid"), "latin1"));

  /** The processor time of this process and of the database. That of the chain is left out. */
  const timed = async (work: () => Promise<unknown>): Promise<number> => {
    const usedSec = () => (process.cpuUsage().user + process.cpuUsage().system) / 1e6 + cpuSecOf(databasePid);
    const beforeSec = usedSec();
    await work();
    return usedSec() - beforeSec;
  };

  /** The blocks of an hour, in which the readings of the hour before arrive and are reported. */
  const hour = async (inEachBlock?: () => Promise<unknown>) => {
    const epoch = program.nextEpoch();
    const startAt = Number(epochEndAt(epoch));
    let [hourSec, intakeSec] = [0, 0];
    for (const [place, node] of fleet[0]!.nodes.entries()) {
      const one = signed(domain, readingOf(node, epoch, dice), node.key);
      remember(node, one);
      const blockAt = startAt + place * Math.floor(3000 / BLOCK_COUNT);
      await askChain(chain.url, "evm_setNextBlockTimestamp", [blockAt]);
      await (inEachBlock?.() ?? askChain(chain.url, "evm_mine", []));
      hourSec += await timed(async () => {
        await program.follow();
        await program.directoryAt(BigInt(blockAt)); // as for a visitor of the fleet's page
      });
      intakeSec += await timed(() => postReading(program, one.json));
    }
    hourSec += await timed(async () => {
      const { report } = await program.closeEpoch(BigInt(startAt));
      if (report.devicesReportingCount !== report.devicesRegisteredCount) throw new Error("readings were left out");
    });
    const figures = { hourSec: hourSec + intakeSec, readingMs: (1000 * intakeSec) / BLOCK_COUNT };
    log(`epoch ${epoch}: ${figures.hourSec.toFixed(1)} s, and ${figures.readingMs.toFixed(1)} ms a reading`);
    return figures;
  };

  const commandSec = (...words: string[]) =>
    timed(async () => {
      const place = ["--deployment", ground.deploymentFile, "--rpc", chain.url, "--allow-private"];
      const { code, said } = await runHere(folder, {}, [...words, ...place, "--files", program.apiUrl]);
      if (code !== 0) throw new Error(`${words[0]} ended with ${code}: ${said}`);
    });
  const commands = async () => ({ audit: await commandSec("audit"), prove: await commandSec("prove", "--dry-run") });

  await hour(); // warms up
  await commands();
  const [alone, aloneSec] = [await hour(), await commands()];
  log(`registering ${STRANGER_COUNT} lots, sites and hosts`);
  await stranger.registerAll();
  await program.follow();
  const hours = { "10,000 strangers": await hour(), "and one more in each block": await hour(stranger.addSite) };
  const crowdedSec = await commands();

  const row = (name: string, unit: string, value: number, without: number, target = MOST_SEC) => {
    const tenths = (figure: number) => Number(figure.toFixed(1));
    const peer = { name: "no strangers", value: tenths(without) };
    return rowOf({ name, unit, value: tenths(value), peer, target });
  };
  return [
    ...Object.entries(hours).flatMap(([name, { hourSec, readingMs }]) => [
      row(`${name}, an hour`, "s", hourSec, alone.hourSec),
      row(`${name}, a reading`, "ms", readingMs, alone.readingMs, MOST_READING_MS),
    ]),
    row("10,000 strangers, audit", "s", crowdedSec.audit, aloneSec.audit),
    row("10,000 strangers, prove", "s", crowdedSec.prove, aloneSec.prove),
  ];
}

export async function postReading({ apiUrl }: Program, json: object): Promise<void> {
  const request = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(json) };
  const answer = await timedFetch(`${apiUrl}/v1/readings`, request);
  const text = await answer.text();
  if (!answer.ok) throw new Error(`a reading was refused: ${text}`);
}

/** An account that registers what no auditor attests. */
async function openStranger({ chain, deployment }: Ground, { contracts }: Program) {
  const from = new Wallet(id(SEED)).address;
  const code = INTERFACES.registry;
  const { modelId } = await contracts.registry.lot(1);
  await askChain(chain.url, "anvil_setBalance", [from, `0x${"f".repeat(20)}`]);
  await askChain(chain.url, "anvil_impersonateAccount", [from]);
  let nonce = 0;
  const transactionOf = (data: string, gas = 300_000) => {
    return { from, to: deployment.addresses.registry, data, gas: toQuantity(gas), nonce: toQuantity(nonce++) };
  };
  const site = code.encodeFunctionData("registerSite", ["0x5553", id(SEED)]);
  const lot = (place: number) =>
    code.encodeFunctionData("registerLot", [2, modelId, 8, 1, 1, id(`${SEED} lot ${place}`)]);
  return {
    addSite: () => askChain(chain.url, "eth_sendTransactionSync", [transactionOf(site)]),
    async registerAll() {
      await askChain(chain.url, "evm_setAutomine", [false]);
      for (let first = 0; first < STRANGER_COUNT; first += PER_BLOCK_COUNT) {
        const places = Array.from({ length: PER_BLOCK_COUNT }, (_, index) => first + index);
        const transactions = [
          ...places.flatMap((place) => [transactionOf(site), transactionOf(lot(place))]),
          transactionOf(code.encodeFunctionData("registerNodes", [2, places.map(pointOf)]), 60_000 * PER_BLOCK_COUNT),
        ];
        await Promise.all(transactions.map((one) => askChain(chain.url, "eth_sendTransaction", [one])));
        await askChain(chain.url, "evm_mine", []);
      }
      await askChain(chain.url, "evm_setAutomine", [true]);
      const { registry } = contracts;
      const counts = await Promise.all([registry.lotCount(), registry.siteCount(), registry.nodeCount()]);
      if (counts.some((count) => count <= STRANGER_COUNT)) throw new Error(`registrations failed: ${counts.join()}`);
    },
  };
}

function pointOf(place: number) {
  const key = createECDH("prime256v1");
  key.setPrivateKey(id(`${SEED} host ${place}`).slice(2), "hex");
  const point = key.getPublicKey("hex");
  return { x: `0x${point.slice(2, 66)}`, y: `0x${point.slice(66)}` };
}
