import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { inspect } from "node:util";
import { gzipSync } from "node:zlib";

import { expect } from "chai";
import { ZeroAddress, toBeHex } from "ethers";

import { codeOf, messageOf } from "../../../server/base/failure.ts";
import { ownNodes } from "../../../server/base/ownNodes.ts";
import { chainReader } from "../../../server/chain/chainReader.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { SYSTEM_CONTRACTS } from "../../../server/protocol/systemContracts.ts";
import { runHere } from "../../worlds/commands.ts";
import { serve, type Served } from "../agent/places.ts";

const CHAIN_ID = 31_337;
const PASSWORD = "CANARY/pw";
const LOGIN = Buffer.from(`firm:${PASSWORD}`).toString("base64");
const SECRETS = new RegExp(`CANARY|${LOGIN}`);
const deployment = {
  id: "0".repeat(36),
  chainId: CHAIN_ID,
  startBlock: 0,
  addresses: Object.fromEntries(["asset", "rateModel", ...SYSTEM_CONTRACTS].map((name) => [name, ZeroAddress])),
  facilities: [],
  indexFeeds: [],
  identities: [],
} as unknown as Deployment;

type Answer = (request: IncomingMessage, response: ServerResponse, id: unknown) => void;

/** All that a service knows of the key. */
const echo = ({ url, headers }: IncomingMessage) => `${url} ${headers.authorization} ${PASSWORD}`;
const FAILURES: Readonly<Record<string, Answer>> = {
  "drops the connection": (request) => void request.socket.destroy(),
  "repeats the key in plain text": (request, response) =>
    void response.writeHead(401, { "content-type": "text/plain" }).end(`no access for ${echo(request)}`),
  "repeats the key all over its error": (request, response, id) => {
    const said = echo(request);
    response.end(JSON.stringify({ id, error: { code: -32_000, message: `denied: ${said}`, data: { said } }, said }));
  },
};

describe("a provider's key in the address of a node", function () {
  this.timeout(120_000);
  let node: Served;
  let folder: string;
  let rpcUrl: string;
  let answer: Answer;

  before(async () => {
    node = await serve((request, response) => {
      void text(request).then((body) => {
        const [{ id, method }] = [JSON.parse(body)].flat() as [{ id: unknown; method: string }];
        if (method === "eth_chainId") response.end(JSON.stringify({ id, result: toBeHex(CHAIN_ID) }));
        else answer(request, response, id);
      });
    });
    rpcUrl = `${node.url.replace("//", `//firm:${encodeURIComponent(PASSWORD)}@`)}/v2/CANARYpath0123456789?key=CANARYq`;
    folder = mkdtempSync(join(tmpdir(), "rackbond-key-"));
    writeFileSync(join(folder, "deployment.json"), JSON.stringify(deployment));
  });
  after(async () => {
    await node.close();
    rmSync(folder, { recursive: true, force: true });
  });

  const decimalsAt = (url: string) => chainReader({ rpcUrl: url, deployment }).decimalCountOf(ZeroAddress);

  for (const [name, failure] of Object.entries(FAILURES)) {
    it(`is in no part of a service's error if the node ${name}`, async () => {
      answer = failure;
      const provider = await connectChain(rpcUrl, CHAIN_ID, { outageMs: 0 });
      const asked = [provider.getBlockNumber(), provider.call({ to: ZeroAddress }), provider.getLogs({})];
      for (const outcome of await Promise.allSettled([...asked, decimalsAt(rpcUrl)])) {
        expect(outcome.status).to.equal("rejected");
        expect(inspect(outcome, { depth: null })).to.not.match(SECRETS);
      }
      provider.destroy();
    });
  }

  it("is not printed by prove or audit, which name the node's host", async () => {
    answer = FAILURES["drops the connection"]!;
    for (const command of ["prove", "audit"]) {
      const args = [command, "--deployment", "deployment.json", "--rpc", rpcUrl, "--files", folder];
      const { code, out, said } = await runHere(folder, {}, args);
      expect([code, out]).to.deep.equal([1, ""]);
      expect(said).to.include(`${node.url}: ECONNRESET`).and.to.not.match(SECRETS);
    }
  });

  it("is not repeated when a command does not know the option that has it", async () => {
    const { code, said } = await runHere(folder, {}, ["keeper", `--node=${rpcUrl}`]);
    expect([code, said.split("\n")[0]]).to.deep.equal([2, `error: unknown option '--node=${node.url}/…'`]);
  });

  it("is not repeated when the address is mistyped", async () => {
    for (const url of ["node.invalid/CANARYpath0123456789", "firm:CANARY@127.0.0.1", "ws://127.0.0.1/CANARY"])
      for (const asked of [() => connectChain(url, CHAIN_ID, { patienceMs: 0 }), async () => await decimalsAt(url)])
        expect(await asked().then(() => "CANARY", messageOf), url).to.not.match(SECRETS);
  });

  describe("of an audit", () => {
    const sixFor = (id: unknown) => JSON.stringify({ id, result: toBeHex(6, 32) });

    it("may be a password, as for the services", async () => {
      answer = ({ headers }, response, id) =>
        void response.end(headers.authorization === `Basic ${LOGIN}` ? sixFor(id) : "no");
      expect(await decimalsAt(rpcUrl)).to.equal(6);
    });

    it("may be missing, with plain http to another host", async () => {
      ownNodes.set("http://geth:8545", (body) => {
        const { id, method } = JSON.parse(body) as { id: unknown; method: string };
        const answered = method === "eth_chainId" ? JSON.stringify({ id, result: toBeHex(CHAIN_ID) }) : sixFor(id);
        return Promise.resolve(Buffer.from(answered));
      });
      expect(await decimalsAt("http://geth:8545").finally(() => ownNodes.delete("http://geth:8545"))).to.equal(6);
    });

    it("does not lift the limit on an answer, also if that comes packed", async () => {
      const packed = gzipSync(Buffer.alloc(129 << 20), { level: 1 });
      answer = (_, response) => void response.writeHead(200, { "content-encoding": "gzip" }).end(packed);
      expect(await decimalsAt(rpcUrl).catch(codeOf)).to.equal("Url_TooLong");
    });
  });
});
