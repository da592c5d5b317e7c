import { once } from "node:events";
import { request, setGlobalProxyFromEnv, type IncomingMessage } from "node:http";
import { Readable } from "node:stream";
import { zstdCompressSync } from "node:zlib";

import { expect } from "chai";

import { buildApp } from "../../../server/api/app.ts";
import { MAX_OPEN_COUNT } from "../../../server/api/peerListener.ts";
import { RELAY_HEADER, type Relay } from "../../../server/api/peerRelay.ts";
import { openClosing } from "../../../server/base/closing.ts";
import { codeOf, messageOf } from "../../../server/base/failure.ts";
import { sendOutbound } from "../../../server/base/outbound.ts";
import { peerClient } from "../../../server/oracle/peerClient.ts";
import { RENEW_MS, TOKEN_HEADER, tokenCheck, tokenSigner } from "../../../server/oracle/peerToken.ts";
import { ZERO_BYTES32, type Hex } from "../../../server/protocol/bytes.ts";
import type { Bundle } from "../../../server/protocol/telemetry/ballot.ts";
import { until } from "../../../world/until.ts";
import { CALLERS, DOMAIN, openPeerPort, signingWith, tokenOf } from "../../worlds/peerPorts.ts";
import { serve } from "../agent/places.ts";
import { testConfig } from "../testConfig.ts";
import { sampleSources } from "./sample.ts";

const SIGNERS = CALLERS.map(({ address }) => address);
const instance = { configDigest: ZERO_BYTES32, epoch: 1n, kind: 0 } as const;
const BUNDLE: Bundle = { instance, messages: [], reports: [], signatures: [], isAsking: true };
const timeoutMs = 600_000;

describe("a peer's token", () => {
  it("counts only at the oracle whose challenge it answers, and expires by that oracle's clock", async () => {
    let nowMs = 0;
    const [own, other] = [0, 1].map(() =>
      tokenCheck(
        DOMAIN,
        () => SIGNERS,
        () => nowMs,
      ),
    );
    const first = own!.challenge();
    const token = await tokenOf(first);
    expect(other!.callerOf(token.replace(first, other!.challenge())) ?? other!.callerOf(token)).to.equal(undefined);
    nowMs = 2 * RENEW_MS;
    expect(own!.challenge()).to.not.equal(first);
    expect(own!.callerOf(token)).to.contain(SIGNERS[0]);
    nowMs = 3 * RENEW_MS;
    expect(own!.callerOf(token)).to.equal(undefined);
  });

  it("counts while its key is among the signers, in whatever order", async () => {
    let signers = SIGNERS;
    const check = tokenCheck(DOMAIN, () => signers);
    const token = await tokenOf(check.challenge());
    signers = SIGNERS.toReversed();
    expect(check.callerOf(token)).to.contain(SIGNERS[0]);
    signers = SIGNERS.slice(1);
    expect(check.callerOf(token)).to.equal(undefined);
  });

  it("opens other lanes if another peer obtained it, but no more than there are signers", async () => {
    const check = tokenCheck(DOMAIN, () => SIGNERS);
    const tokens = await Promise.all([0, 1, 2, 3, 4, 5].map((place) => tokenOf(check.challenge(), CALLERS[0], place)));
    expect(new Set(tokens.map((token) => check.callerOf(token))).size).to.equal(4);
    expect(check.callerOf(tokens[1]!.replace("1.", "0."))).to.equal(undefined);
  });

  it("is signed once, again after the key failed, and at most once a second for a peer", async () => {
    let [count, nowMs] = [0, 0];
    const device = (preimage: Uint8Array) =>
      ++count === 1 ? Promise.reject(new Error("away")) : signingWith(CALLERS[0]!)(preimage);
    const signToken = tokenSigner(DOMAIN, device, () => nowMs);
    const sign = (challenge: Hex) => signToken({ challenge, place: 0 });
    expect(await sign(DOMAIN).catch(messageOf)).to.equal("away");
    await Promise.all([sign(DOMAIN), sign(DOMAIN)]);
    expect([await sign(ZERO_BYTES32).catch(codeOf), count]).to.deep.equal(["Peer_NewChallenge", 2]);
    nowMs = 1_000;
    expect(await sign(ZERO_BYTES32)).to.contain(ZERO_BYTES32);
  });
});

describe("an oracle's ports", () => {
  const closing = openClosing();
  afterEach(() => closing.close());
  const files = { find: () => ({ stored: () => Readable.from([zstdCompressSync("a file\n")]) }) } as never;

  /** The inventory of epoch 0 waits for the gate. */
  const start = async (options = {}) => {
    const gate = Promise.withResolvers<[]>();
    const asked: bigint[] = [];
    const inventory = (epoch: bigint) => (asked.push(epoch) && epoch === 0n ? gate.promise : []);
    const port = await openPeerPort({ peer: { inventory, exchange: () => BUNDLE } as never, files, ...options });
    closing.add(() => port.app.close());
    closing.add(() => gate.resolve([]));
    return { ...port, gate, asked };
  };
  const publicPort = async (relay?: Relay) => {
    const app = await buildApp({ config: testConfig(), sources: sampleSources(), peers: { files, relay } });
    closing.add(() => app.close());
    return await app.listen({ host: "127.0.0.1", port: 0 });
  };
  const clientOf = (url: string, index = 0) =>
    peerClient({ url, timeoutMs, tokenFor: (challenge) => tokenOf(challenge, CALLERS[index]) });

  it("refuse a stranger before its body has arrived", async () => {
    for (const { url } of [await start(), await start({ relaySecret: "secret" })])
      for (const claim of [{}, { [TOKEN_HEADER]: "0.0x.0x" }, { [RELAY_HEADER]: "undefined 192.0.2.1" }]) {
        const headers = { "content-type": "application/json", "content-length": 1000, ...claim };
        const begun = request(`${url}/peer/v1/messages`, { method: "POST", headers });
        begun.write("{");
        const [answer] = (await once(begun, "response")) as [IncomingMessage];
        answer.destroy();
        expect(answer.statusCode).to.equal(401);
      }
  });

  it("let a signer that asks too much hold up neither its own votes nor another signer", async () => {
    const { url, gate, asked } = await start();
    const greedy = clientOf(url);
    const all = Array.from({ length: MAX_OPEN_COUNT + 1 }, () => greedy.inventory(0n).catch(messageOf));
    expect(await Promise.race(all)).to.contain("429");
    expect(await greedy.file("readings", ZERO_BYTES32).catch(messageOf)).to.contain("429");
    expect(await greedy.exchange(BUNDLE)).to.deep.equal(BUNDLE);
    await clientOf(url, 1).inventory(1n);
    expect(asked).to.deep.equal([0n, 1n]);
    gate.resolve([]);
    await Promise.all(all);
    expect(await greedy.inventory(1n)).to.deep.equal([]);
  });

  it("answer a signer's first request after a restart", async () => {
    let check = tokenCheck(DOMAIN, () => SIGNERS);
    const tokens = { challenge: () => check.challenge(), callerOf: (token: string) => check.callerOf(token) };
    const client = clientOf((await start({ tokens })).url);
    await client.exchange(BUNDLE);
    check = tokenCheck(DOMAIN, () => SIGNERS);
    expect(await client.exchange(BUNDLE)).to.deep.equal(BUNDLE);
  });

  it("are not awaited beyond the time limit if the report key does not sign", async () => {
    const client = peerClient({
      url: (await start()).url,
      timeoutMs: 200,
      tokenFor: () => new Promise(() => undefined),
    });
    expect(await client.exchange(BUNDLE).catch(messageOf)).to.match(/did not sign|does not answer/);
  });

  it("are asked without a token if they are of version 0.3.0", async () => {
    const older = await serve(({ url }, response) =>
      response.writeHead(url!.endsWith("challenge") ? 404 : 200).end(`7 ${DOMAIN}\n`),
    );
    closing.add(older.close);
    expect(await clientOf(older.url).inventory(1n)).to.deep.equal([{ nodeId: 7n, readingHash: DOMAIN }]);
  });

  it("relay requests without a token, and keep a signer's lanes apart from them", async () => {
    const { url, asked } = await start({ relaySecret: "secret" });
    const front = await publicPort({ url, secret: "secret" });
    const older = peerClient({ url: front, timeoutMs });
    expect(await older.exchange(BUNDLE)).to.deep.equal(BUNDLE);
    older.inventory(0n).catch(() => undefined);
    await until(() => asked.length === 1, "the first inventory");
    expect(await clientOf(front).inventory(1n)).to.deep.equal([]);
  });

  it("relay past the proxy of the environment, which would get the relay's secret", async () => {
    const seen: unknown[] = [];
    const proxy = await serve(({ headers }, response) => void response.end(String(seen.push(headers[RELAY_HEADER]))));
    closing.add(proxy.close);
    const { url } = await start({ relaySecret: "secret" });
    const front = await publicPort({ url, secret: "secret" });
    closing.add(setGlobalProxyFromEnv({ HTTP_PROXY: proxy.url }));
    const { status } = await sendOutbound(new URL("/peer/v1/inventory/1", front), {
      timeoutMs,
      limitBytes: 1000,
      isPrivateAllowed: true,
    });
    expect({ seen, status }).to.deep.equal({ seen: [], status: 200 });
  });

  it("serve only files to the public once the relay is off", async () => {
    const url = await publicPort();
    for (const client of [clientOf(url), peerClient({ url, timeoutMs })])
      expect(await client.exchange(BUNDLE).catch(codeOf)).to.equal("Peer_WrongPort");
    for (const client of [clientOf(url), peerClient({ url, timeoutMs })])
      expect(await Readable.from((await client.file("readings", DOMAIN))!).toArray()).to.deep.equal(["a file"]);
  });
});
