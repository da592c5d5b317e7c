import { expect } from "chai";
import { ZeroAddress, ZeroHash } from "ethers";

import { checkOracle, runChecks } from "../../../../server/agent/check.ts";
import { handFile, oracleUrls } from "../../../../server/cli/operator/handOver.ts";
import type { Hex } from "../../../../server/protocol/bytes.ts";
import { serve, type Served } from "../../agent/places.ts";

/** It clears the terminal's line, and forges the next one. */
const FORGED = "\u001b[2K\r\nok      forged\u202e";

describe("the text of an oracle at a card's address", () => {
  let oracle: Served;
  let lines: string[];
  const print = (line: string) => void lines.push(line);
  const expectPlain = () => expect(lines.join("")).to.contain("forged").and.not.match(/\p{C}/u);

  before(async () => {
    oracle = await serve((request, response) => {
      const answer = { code: FORGED, detail: FORGED, chainId: 1, addresses: { telemetry: FORGED } };
      const status = request.method === "PUT" ? 400 : 200;
      request.resume().on("end", () => response.writeHead(status).end(JSON.stringify(answer)));
    });
  });
  beforeEach(() => void (lines = []));
  after(() => oracle.close());

  it("does not steer the terminal of an operator whose list it refuses", async () => {
    const lot = { lotId: 1n, identityRoot: ZeroHash as Hex };
    const handing = { ...lot, oracles: oracleUrls(oracle.url), isPrivateAllowed: true, onProgress: print };
    await handFile("identities", Buffer.from("\n"), handing).catch(() => undefined);
    expectPlain();
  });

  it("does not forge a line of agent check", async () => {
    const access = { oracle: oracle.url, isPrivateAllowed: true, timeoutMs: 60_000 };
    const run = () => checkOracle(access, { chainId: 1, telemetry: ZeroAddress }, Date.now);
    expect(await runChecks([{ what: "oracle", run }], print)).to.equal(false);
    expectPlain();
  });
});
