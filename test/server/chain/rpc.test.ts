import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { gzipSync } from "node:zlib";

import { expect } from "chai";

import { isOutage } from "../../../server/base/outage.ts";
import { scaledMs } from "../../../server/base/timeLimit.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import type { JsonRpcProvider } from "ethers";

import { failureOf } from "../keys/bench.ts";
import { refusalOf } from "../agent/bench.ts";

const CHAIN_ID = 4_711;
const KEY = "access-key-of-the-service";

interface Asked {
  readonly id: number;
  readonly params: readonly [{ readonly data: string }];
}

type Fault = (request: IncomingMessage, response: ServerResponse, body: string) => void;

/** A JSON-RPC service that answers as it is told. */
interface Fake {
  readonly url: string;
  head: number;
  chainId: number;
  /** Answers in place of the service, while it is set. */
  fault: Fault | undefined;
  askedCount: number;
}

describe("several JSON-RPC services", () => {
  const servers: Server[] = [];
  let fakes: Fake[];
  let provider: JsonRpcProvider | undefined;
  let lines: string[];

  const serve = async (): Promise<Fake> => {
    const server = createServer((request, response) => {
      fake.askedCount += 1;
      const chunks: Buffer[] = [];
      request.on("data", (chunk: Buffer) => chunks.push(chunk));
      request.on("end", () => {
        const body = Buffer.concat(chunks).toString();
        if (fake.fault !== undefined) {
          fake.fault(request, response, body);
          return;
        }
        const { id, method } = JSON.parse(body) as { id: number; method: string };
        const results: Record<string, unknown> = {
          eth_chainId: fake.chainId,
          eth_blockNumber: fake.head,
          test_who: servers.indexOf(server),
        };
        response.end(JSON.stringify({ jsonrpc: "2.0", id, result: results[method] ?? null }));
      });
    });
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${KEY}`;
    const fake: Fake = { url, head: 100, chainId: CHAIN_ID, fault: undefined, askedCount: 0 };
    return fake;
  };

  before(async () => (fakes = [await serve(), await serve(), await serve()]));
  after(() => servers.forEach((server) => server.close()));
  beforeEach(() => {
    lines = [];
    for (const fake of fakes) Object.assign(fake, { head: 100, chainId: CHAIN_ID, fault: undefined, askedCount: 0 });
  });
  afterEach(() => {
    provider?.destroy();
    for (const server of servers) server.closeAllConnections();
    for (const line of lines) expect(line).not.to.contain(KEY);
  });

  const connect = async (count: number, timeoutMs = scaledMs(30_000)) => {
    const urls = fakes
      .slice(0, count)
      .map(({ url }) => url)
      .join(", ");
    const options = {
      timeoutMs,
      restMs: 60_000,
      compareEveryMs: 0,
      lagCount: 3,
      patienceMs: 0,
      log: (line: string) => lines.push(line),
    };
    return (provider = await connectChain(urls, CHAIN_ID, options));
  };
  const who = () => provider!.send("test_who", []) as Promise<number>;

  it("the first of the list is asked", async () => {
    await connect(3);
    expect(await who()).to.equal(0);
  });

  const faults: Record<string, Fault> = {
    "does not answer in time": () => undefined,
    "breaks the connection": (_, response) => response.destroy(),
    "limits the rate": (_, response) => response.writeHead(429).end(),
    "limits the rate in JSON": (_, response) =>
      response.end('{"jsonrpc":"2.0","id":1,"error":{"code":-32005,"message":"limit exceeded"}}'),
    "has used up the credits of a second": (_, response) =>
      response.end('{"jsonrpc":"2.0","id":1,"error":{"code":-32012,"message":"credits limited to 330/sec"}}'),
    "is down": (_, response) => response.writeHead(502).end("bad gateway"),
    "talks HTML": (_, response) => response.end("<html>"),
    "talks other JSON": (_, response) => response.end('["no", null]'),
  };
  for (const [name, fault] of Object.entries(faults))
    it(`one that ${name} is replaced by the next, and avoided for a while`, async () => {
      await connect(2, name === "does not answer in time" ? scaledMs(500) : undefined);
      fakes[0]!.fault = fault;
      expect(await who()).to.equal(1);
      fakes[0]!.fault = undefined;
      const asked = fakes[0]!.askedCount;
      expect(await who()).to.equal(1);
      expect(fakes[0]!.askedCount).to.equal(asked);
      expect(lines.join()).to.contain("the chain is asked at");
    });

  it("one of another chain is never asked, whether it was so from the start or changed", async () => {
    fakes[0]!.chainId = 1;
    await connect(2);
    expect(await who()).to.equal(1);
    expect(lines.join()).to.contain("Chain_WrongId");
  });

  it("one that cannot tell its chain counts as away, so that a starting service waits for it", async () => {
    fakes[0]!.fault = (_, response) =>
      response.end('{"jsonrpc":"2.0","id":1,"error":{"code":-32603,"message":"starting"}}');
    expect(await connectChain(fakes[0]!.url, CHAIN_ID).catch(isOutage)).to.equal(true);
  });

  it("the connection to one that does not answer is closed", async () => {
    await connect(2, scaledMs(500));
    const closed = Promise.withResolvers();
    fakes[0]!.fault = (_, response) => response.once("close", closed.resolve);
    expect(await who()).to.equal(1);
    await closed.promise;
  });

  it("a compressed answer of many chunks is read whole", async () => {
    provider = await connectChain(fakes[0]!.url, CHAIN_ID);
    const result = Array.from({ length: 200_000 }, (_, index) => index).join();
    fakes[0]!.fault = (_, response, body) => {
      const answer = JSON.stringify({ jsonrpc: "2.0", id: (JSON.parse(body) as Asked).id, result });
      response.writeHead(200, { "content-encoding": "gzip" }).end(gzipSync(answer));
    };
    expect(await who()).to.equal(result);
  });

  it("one that is behind is passed over, and asked again when it caught up", async () => {
    await connect(3);
    fakes[0]!.head = 96;
    expect(await who()).to.equal(1);
    fakes[0]!.head = 97;
    expect(await who()).to.equal(0);
  });

  it("of three, one that claims a head far ahead does not make the others count as lagging", async () => {
    await connect(3);
    fakes[2]!.head = 10 ** 9;
    expect(await who()).to.equal(0);
  });

  describe("contract calls that are made together", () => {
    /** The size of each batch that the service got; a call by itself is 1. */
    let sizes: number[];

    const ask = (count: number) =>
      Promise.all(
        Array.from({ length: count }, async (_, place) => {
          const call = { to: null, data: `0x${place.toString(16).padStart(2, "0")}` };
          try {
            return (await provider!.send("eth_call", [call])) as string;
          } catch (error) {
            return `reverts ${(error as { data: string }).data}`;
          }
        }),
      );
    /** A service that takes batches of some size; the calls return their own data, except one, which reverts. */
    const takes =
      (most: number, refuse: (response: ServerResponse) => void): Fake["fault"] =>
      (_, response, body) => {
        const asked = [JSON.parse(body) as Asked | Asked[]].flat();
        sizes.push(asked.length);
        if (asked.length > most) {
          refuse(response);
          return;
        }
        const answers = asked.map(({ id, params: [{ data }] }) =>
          data === "0x02"
            ? { jsonrpc: "2.0", id, error: { code: 3, message: "execution reverted", data: "0xabcdef01" } }
            : { jsonrpc: "2.0", id, result: data },
        );
        response.end(JSON.stringify(body.startsWith("[") ? answers.reverse() : answers[0]));
      };
    const returned = ["0x00", "0x01", "reverts 0xabcdef01", "0x03", "0x04"];

    beforeEach(async () => {
      sizes = [];
      await connect(1);
    });

    it("are batches of ten at most, in which one may revert", async () => {
      fakes[0]!.fault = takes(10, () => undefined);
      expect(await ask(5)).to.deep.equal(returned);
      expect(sizes).to.deep.equal([5]);
      await ask(23);
      expect(sizes.sort()).to.deep.equal([10, 10, 3, 5]);
    });

    const refusals: Record<string, (response: ServerResponse) => void> = {
      "a status": (response) => response.writeHead(400).end("Batch of more than 3 requests are not allowed"),
      "an error": (response) => response.end('{"jsonrpc":"2.0","id":null,"error":{"code":-32600,"message":"no"}}'),
    };
    for (const [name, refuse] of Object.entries(refusals))
      it(`are smaller for a service that refuses them with ${name}, and single for one that takes none`, async () => {
        fakes[0]!.fault = takes(3, refuse);
        expect((await ask(10)).slice(0, 5)).to.deep.equal(returned);
        expect(Math.max(...sizes.slice(1))).to.equal(3);
        sizes = [];
        await ask(6);
        expect(sizes).to.deep.equal([3, 3]);
        fakes[0]!.fault = takes(1, refuse);
        expect(await ask(5)).to.deep.equal(returned);
        sizes = [];
        await ask(2);
        expect(sizes).to.deep.equal([1, 1]);
      });
  });

  it("when all fail, the last reason is given, without the address's key", async () => {
    await connect(2);
    for (const fake of fakes) fake.fault = (_, response) => response.writeHead(503).end();
    const failure = await failureOf(who);
    expect(failure.message).to.contain("status 503");
    expect(`${failure.message} ${failure.stack}`).not.to.contain(KEY);
  });

  it("no failure of a single service holds the address's key", async () => {
    await connect(1, scaledMs(500));
    for (const fault of Object.values(faults)) {
      fakes[0]!.fault = fault;
      const failure = await failureOf(who);
      expect(`${failure.message} ${failure.stack} ${String(failure.cause)}`).not.to.contain(KEY);
    }
    fakes[0]!.fault = undefined;
    fakes[0]!.chainId = 1;
    expect((await refusalOf(() => connect(1))).message).not.to.contain(KEY);
  });
});
