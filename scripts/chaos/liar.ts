import { readFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { zstdCompressSync, zstdDecompressSync } from "node:zlib";

import { Wallet, keccak256, toUtf8Bytes } from "ethers";

import { SwitchingProvider } from "../../server/chain/rpc.ts";
import { TOKEN_HEADER, tokenSigner } from "../../server/oracle/peerToken.ts";
import {
  aggregate,
  initialState,
  type AggregateState,
  type VerifiedReading,
} from "../../server/protocol/telemetry/aggregate.ts";
import { ballotDomain, ballotPreimage, bundleJson, parseBundle } from "../../server/protocol/telemetry/ballot.ts";
import type { Instance, SignedMessage } from "../../server/protocol/telemetry/ballot.ts";
import type { Hex } from "../../server/protocol/bytes.ts";
import type { Message } from "../../server/protocol/telemetry/rounds.ts";
import { contractsAt } from "../../server/protocol/contracts.ts";
import { parseDeployment } from "../../server/protocol/deployment.ts";
import { keccakHex } from "../../server/protocol/keccak.ts";
import { linesOf } from "../../server/protocol/lines.ts";
import type { Lot } from "../../server/protocol/telemetry/lot.ts";
import { methodologyText } from "../../server/protocol/telemetry/methodology.ts";
import { FILE_LIMITS, checkReadingSet, readingSetLines } from "../../server/protocol/telemetry/publication.ts";
import {
  parseReading,
  readingDomain,
  readingHash,
  type SignedReadingJson,
} from "../../server/protocol/telemetry/reading.ts";
import {
  buildReport,
  reportHashOf,
  reportJson,
  reportPreimageOf,
  type Report,
} from "../../server/protocol/telemetry/report.ts";
import { domainOf, structOf } from "../../server/protocol/typed.ts";
import { epochEndAt } from "../../server/protocol/units.ts";
import { Telemetry__factory } from "../../types/factories/telemetry/Telemetry__factory.ts";
import { CHAOS_FACTORS } from "./ground.ts";

// A program that replaces an oracle, has its report key and lies. It accepts readings and forgets some, proposes false
// reports, tells its peers different things, votes for everything, and signs it all for the chain.

const env = (name: string): string => process.env[name] ?? "";
const self = Number(env("CHAOS_ORACLE"));
const peers = env("RACKBOND_PEERS").split(",");
const graceSec = BigInt(env("RACKBOND_GRACE_SEC"));
const wallet = new Wallet(env("RACKBOND_REPORT_KEY").replace("plain:", ""));
const deployment = parseDeployment(JSON.parse(readFileSync(env("RACKBOND_DEPLOYMENT"), "utf8")));
const provider = new SwitchingProvider([env("RACKBOND_RPC_URL")], deployment.chainId);
const { telemetry, registry } = contractsAt(deployment.addresses, provider);
const ballots = ballotDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
const domain = readingDomain(BigInt(deployment.chainId), deployment.addresses.telemetry);
const struct = structOf(Telemetry__factory.abi, "submit", "report");
const methodology = { factors: CHAOS_FACTORS, exceptions: new Map() };
const methodologyHash = keccak256(toUtf8Bytes(methodologyText(methodology))) as Hex;

const taken = new Map<string, Map<string, SignedReadingJson>>(); // by epoch, then node
const files = new Map<string, string>();
const heard = new Map<string, Hex>(); // values that honest oracles named, by epoch
let newestRound = 0;

const EVERY_MS = 100;
const ROUNDS_AHEAD = 3;

/** A false report that the other oracles are to believe. */
interface Lie {
  readonly value: Hex;
  readonly report: Report;
}

let lots: Lot[] | undefined;
let reportDomain: ReturnType<typeof domainOf> | undefined;
const lies = new Map<string, readonly [Lie, Lie]>();

const signToken = tokenSigner(ballots, (preimage) =>
  Promise.resolve(wallet.signingKey.sign(keccakHex(preimage)).compactSerialized as Hex),
);

/** Asks an oracle as the signer that this program is. */
async function ask(url: string, path: string, body?: unknown): Promise<Response> {
  const signal = AbortSignal.timeout(2_000);
  const { challenge } = (await (await fetch(`${url}/peer/v1/challenge`, { signal })).json()) as { challenge?: Hex };
  const token = challenge === undefined ? "" : await signToken({ challenge, place: peers.indexOf(url) });
  const headers = { [TOKEN_HEADER]: token, "content-type": "application/json" };
  const posting = body === undefined ? {} : { method: "POST", body: JSON.stringify(body) };
  return await fetch(`${url}/peer/v1/${path}`, { headers, signal, ...posting });
}

async function learn(): Promise<void> {
  reportDomain ??= domainOf(await telemetry.eip712Domain());
  lots ??= await Promise.all(
    deployment.identities.map(async ({ lotId }) => {
      const { gpuCount, tdpW } = await registry.lot(lotId);
      return { lotId: BigInt(lotId), gpuCount, tdpW, site: CHAOS_FACTORS };
    }),
  );
}

/**
 * Two false reports of the next epoch: one leaves readings out, the other has a reading with a signature that is not
 * its node's.
 */
async function makeLies(configDigest: Hex, epoch: bigint): Promise<readonly [Lie, Lie]> {
  const [before] = (await telemetry.queryFilter(telemetry.filters.Submitted(epoch - 1n))).slice(-1);
  let state: AggregateState = initialState(epoch);
  if (before !== undefined) {
    const { dataHash } = before.args.report;
    const answers = await Promise.allSettled(
      peers
        .filter((_, index) => index !== self)
        .map(async (url) => {
          const response = await ask(url, `files/readings/${dataHash}`);
          const plain = zstdDecompressSync(Buffer.from(await response.arrayBuffer()));
          return await checkReadingSet(domain, dataHash as Hex, linesOf([plain], FILE_LIMITS.readings));
        }),
    );
    const whole = answers.find((one) => one.status === "fulfilled");
    if (whole === undefined) throw new Error(`nobody has the set of ${epoch - 1n}`);
    state = whole.value.state;
  }
  // Uses only readings that another oracle holds, so they are valid: the false sets have no faults but the intended
  // ones.
  const [witness] = peers.filter((_, index) => index !== self);
  const answer = await ask(witness!, `inventory/${epoch}`);
  const sound = new Set((await answer.text()).split(/\s/));
  const all = [...(taken.get(String(epoch))?.values() ?? [])].map(({ reading: json, signature }): VerifiedReading => {
    const reading = parseReading(json);
    return { reading, readingHash: readingHash(domain, reading), signature: signature as Hex };
  });
  const held = all.filter((one) => sound.has(one.readingHash));
  const lie = (set: readonly VerifiedReading[]): Lie => {
    const sums = aggregate(epoch, state, lots!, set);
    const report = buildReport(
      sums,
      configDigest,
      (before?.args.reportHash ?? `0x${"0".repeat(64)}`) as Hex,
      methodologyHash,
    );
    files.set(report.dataHash, [...readingSetLines(epoch, sums.state, set)].map((line) => `${line}\n`).join(""));
    return { value: reportHashOf(struct, report), report };
  };
  const [first, ...rest] = held;
  const forged = first === undefined ? held : [{ ...first, signature: rest[0]?.signature ?? first.signature }, ...rest];
  return [lie(held.filter((_, index) => index % 3 !== 0)), lie(forged)];
}

function signed(instance: Instance, message: Message): SignedMessage {
  const { compactSerialized } = wallet.signingKey.sign(keccakHex(ballotPreimage(ballots, instance, message)));
  return { ...message, signature: compactSerialized as Hex };
}

/**
 * The messages for one peer. By epoch, the liar either tells two different lies, each to half of its peers, or tells
 * all the same lie, or repeats an honest value to half of them.
 */
function messagesFor(instance: Instance, pair: readonly [Lie, Lie], peer: number, signerCount: number) {
  const { epoch } = instance;
  const habit = Number(epoch % 3n);
  const lie = pair[habit === 0 ? peer % 2 : 0]!;
  const echo = heard.get(String(epoch));
  const value = habit === 2 ? (peer % 2 === 0 ? (echo ?? null) : null) : lie.value;
  const messages: SignedMessage[] = [];
  for (let round = Math.max(0, newestRound - 1); round <= newestRound + ROUNDS_AHEAD; round++) {
    if ((Number(epoch % BigInt(signerCount)) + round) % signerCount === self) {
      const validRound = habit === 1 && round > 0 ? round - 1 : -1;
      messages.push(signed(instance, { type: "proposal", signerIndex: self, round, validRound, value: lie.value }));
    }
    messages.push(signed(instance, { type: "prevote", signerIndex: self, round, value }));
    messages.push(signed(instance, { type: "precommit", signerIndex: self, round, value }));
  }
  const signatures = pair.map(({ value: of, report }) => {
    const preimage = reportPreimageOf(struct, reportDomain!, report);
    return {
      signerIndex: self,
      value: of,
      signature: wallet.signingKey.sign(keccakHex(preimage)).compactSerialized as Hex,
    };
  });
  const reports = pair.map(({ report }) => reportJson(report));
  return bundleJson({ instance, messages, reports, signatures, isAsking: true });
}

/** Notes which value the other oracles name, and in which round. */
function hear(json: unknown): void {
  const { instance, messages } = parseBundle(json);
  for (const { round, value } of messages) {
    newestRound = Math.max(newestRound, Math.min(round, newestRound + 1));
    const isLie = lies.get(String(instance.epoch))?.some((one) => one.value === value) === true;
    if (value !== null && !isLie) heard.set(String(instance.epoch), value);
  }
}

let sentEpoch = -1n;

async function sendLies(): Promise<void> {
  await learn();
  const [configDigest, lastEpoch, signers, block] = await Promise.all([
    telemetry.configDigest(),
    telemetry.lastEpoch(),
    telemetry.signers(),
    provider.getBlock("latest"),
  ]);
  const epoch = lastEpoch + 1n;
  if (BigInt(block?.timestamp ?? 0) < epochEndAt(epoch) + graceSec / 2n) return;
  if (sentEpoch !== epoch) newestRound = 0;
  sentEpoch = epoch;
  const instance: Instance = { configDigest: configDigest as Hex, epoch, kind: 0 };
  const pair = lies.get(String(epoch)) ?? (await makeLies(instance.configDigest, epoch));
  lies.set(String(epoch), pair);
  await Promise.allSettled(
    peers.map(async (url, peer) => {
      if (peer === self) return;
      const response = await ask(url, "messages", messagesFor(instance, pair, peer, signers.length));
      if (response.ok && response.status === 200) hear(await response.json());
    }),
  );
}

async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  if (request.url === "/peer/v1/challenge") return void response.writeHead(404).end();
  if (request.method === "GET") {
    const file = files.get(request.url?.split("/").at(-1) ?? "");
    if (request.url?.includes("/files/") === true && file === undefined) return; // no answer: the peer has to time out
    response.writeHead(200, { "content-type": "application/octet-stream" }).end(file && zstdCompressSync(file));
    return;
  }
  const json = JSON.parse(Buffer.concat(chunks).toString("utf8")) as object;
  if ("messages" in json) {
    hear(json);
    response.writeHead(204).end();
    return;
  }
  // Claims to have accepted everything.
  if ("signature" in json) {
    const { reading } = json as SignedReadingJson;
    const epoch = taken.get(reading.epoch) ?? new Map<string, SignedReadingJson>();
    taken.set(reading.epoch, epoch.set(reading.nodeId, json as SignedReadingJson));
  }
  response.writeHead(202, { "content-type": "application/json" }).end("[]");
}

for (const port of [env("RACKBOND_PORT"), env("RACKBOND_PEER_PORT")].filter(Boolean))
  createServer((request, response) => {
    answer(request, response).catch(() => response.destroy());
  }).listen(Number(port), "127.0.0.1");

for (;;) {
  await sendLies().catch((error: unknown) => console.error(String(error)));
  await sleep(EVERY_MS);
}
