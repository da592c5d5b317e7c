import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { request, type IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

import { expect } from "chai";

import { startChain, type LocalChain } from "../../../world/chain.ts";
import { hiddenAddress } from "../../../server/localChain/engine.ts";
import { commandLineOf } from "../../../server/localChain/orphans.ts";
import { answerTo, resultOf } from "../../../server/localChain/rpc.ts";

const MINE = JSON.stringify({ jsonrpc: "2.0", id: 1, method: "evm_mine", params: [] });
const FOREIGN = "https://foreign.example";
const UPGRADE = {
  connection: "upgrade",
  upgrade: "websocket",
  "sec-websocket-version": "13",
  "sec-websocket-key": "AAAAAAAAAAAAAAAAAAAAAA==",
};

describe("findings: any web page could change the local chain", function () {
  this.timeout(120_000);

  for (const [name, kind] of [
    ["anvil", { isKept: false }],
    ["a chain that is kept", { isKept: true }],
    ["Hardhat's node", { isKept: false, engine: "hardhat" }],
  ] as const)
    describe(name, () => {
      let folder: string;
      let chain: LocalChain;
      before(async () => {
        folder = mkdtempSync(join(tmpdir(), "rackbond-origins-"));
        chain = await startChain({ genesisAt: 1, port: 0, folder, ...kind });
      });
      after(async () => {
        await chain.stop();
        rmSync(folder, { recursive: true });
      });

      const height = async () => Number(await resultOf(chain.url, "eth_blockNumber"));
      const ask = (method: string, given: Record<string, string>) =>
        new Promise<IncomingMessage>((resolve, reject) => {
          const headers = { "content-type": "application/json", ...given };
          const sent = request(chain.url, { method, headers, agent: false }, (answer) => resolve(answer.resume()));
          sent.on("upgrade", resolve).on("error", reject);
          sent.end(method === "POST" ? MINE : undefined);
        });

      it("executes nothing for a foreign page, a rebound name or a WebSocket", async () => {
        const before = await height();
        const origins = [FOREIGN, "null", "http://localhost.foreign.example", "http://127.0.0.1.foreign.example:3000"];
        const answers = await Promise.all([
          ...origins.map((origin) => ask("POST", { origin })),
          ask("POST", { origin: FOREIGN, "content-type": "text/plain" }),
          ask("POST", { host: "foreign.example:8545" }),
          ask("OPTIONS", { origin: FOREIGN }),
          ask("GET", { origin: FOREIGN, ...UPGRADE }),
        ]);
        for (const { statusCode, headers } of answers)
          expect([statusCode, headers["access-control-allow-origin"]]).to.deep.equal([403, undefined]);
        expect(await height()).to.equal(before);
      });

      it("serves the portal and wallets", async () => {
        const before = await height();
        const origins = [
          "http://127.0.0.1:3000",
          "http://localhost:3000",
          "chrome-extension://abc",
          "moz-extension://1-a",
        ];
        for (const origin of origins)
          for (const method of ["OPTIONS", "POST"]) {
            const { headers } = await ask(method, { origin, host: "localhost:8545" });
            expect(headers["access-control-allow-origin"]).to.equal(origin);
          }
        expect(await height()).to.equal(before + origins.length);
      });
    });

  it("gives the engine a port to which `fetch` does not connect", async () => {
    const { host, port } = await hiddenAddress();
    const refusal = await fetch(`http://${host}:${port}`).catch((error: unknown) => (error as Error).cause);
    expect(refusal).to.have.property("message", "bad port");
  });
});

describe("a private chain", function () {
  this.timeout(120_000);
  let folder: string;
  let chain: LocalChain;
  const start = async () =>
    (chain = await startChain({ genesisAt: 1, port: 0, folder, isKept: true, isPrivate: true }));
  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-private-"));
    await start();
  });
  after(async () => {
    await chain.stop();
    rmSync(folder, { recursive: true });
  });

  it("takes nothing without its secret, which is new at each start", async () => {
    const { pathname: earlier } = new URL(chain.url);
    await resultOf(chain.url, "evm_mine");
    await chain.stop();
    const { origin } = new URL((await start()).url);
    for (const path of ["", "/direct", earlier])
      expect((await answerTo(origin + path, { method: "evm_mine" })).error?.message, path).to.contain("private");
    const upgraded = await new Promise<IncomingMessage>((resolve, reject) => {
      request(origin, { headers: UPGRADE, agent: false }, resolve).on("upgrade", resolve).on("error", reject).end();
    });
    expect(upgraded.resume().statusCode).to.equal(403);
    expect(await resultOf(chain.url, "eth_blockNumber")).to.equal("0x1");
  });

  it("leaves other users no way to its engine", function () {
    if (process.platform !== "linux") this.skip();
    const { pid } = JSON.parse(readFileSync(join(folder, "chain.run.json"), "utf8")) as { pid: number };
    const [, host, socket] = /--host.([\d.]+).*--ipc.([^\s\0]+)/.exec(commandLineOf(pid)) ?? [];
    expect(host).to.equal("127.255.255.255");
    expect(statSync(dirname(socket!)).mode & 0o077).to.equal(0);
  });
});
