import { Readable } from "node:stream";

import { expect } from "chai";
import Fastify from "fastify";

import { diceOf } from "../../../scripts/chaos/dice.ts";
import { readingOf, signed, simulateFleet } from "../../../scripts/chaos/fleet.ts";
import { peerClient } from "../../../server/oracle/peerClient.ts";
import { ASKED_AT_ONCE, type Peer } from "../../../server/oracle/peers.ts";
import { ZERO_BYTES32 } from "../../../server/protocol/bytes.ts";
import { parseReadingSet } from "../../../server/protocol/telemetry/publication.ts";
import { MAX_DEVICES } from "../../../server/protocol/telemetry/reading.ts";

describe("a peer's large answer", () => {
  const app = Fastify().all("/*", () => answer);
  let answer: string;
  let peer: Peer;
  before(async () => {
    peer = peerClient({ url: await app.listen({ host: "127.0.0.1", port: 0 }), timeoutMs: 60_000 });
  });
  after(() => app.close());

  it("is read if it has the largest readings that a proposer asks for", async () => {
    const node = simulateFleet("wide", 1, 1, MAX_DEVICES)[0]!.nodes[0]!;
    const { json } = signed(ZERO_BYTES32, readingOf(node, 1n, diceOf("wide", "hours")), node.key);
    answer = JSON.stringify(Array(ASKED_AT_ONCE).fill(json));
    expect(await peer.readings(1n, [])).to.have.length(ASKED_AT_ONCE);
  });

  it("is not parsed if it has over a million values, nor is such a line of a set", async () => {
    for (answer of [`[${"0,".repeat(1_000_000)}0]`, "[".repeat(1_000_001)]) {
      expect(await peer.readings(1n, []).then(() => "read", String)).to.contain("Lines_TooManyValues");
      expect(await parseReadingSet([answer]).catch(String)).to.contain("Lines_TooManyValues");
    }
  });

  it("is not parsed if it has a very long key", async () => {
    answer = JSON.stringify([{ [`${"k".repeat(1 << 22)},"short`]: 0 }]);
    expect(await peer.readings(1n, []).then(() => "read", String)).to.contain("Lines_OddKey");
  });

  it("is closed if a set's first line is refused", async () => {
    const lines = Readable.from(["junk", "more"]);
    expect(await parseReadingSet(lines).catch(String)).to.contain("ReadingSet_Malformed");
    expect(lines.destroyed).to.equal(true);
  });

  it("leaves one entry of an inventory for each wanted node", async () => {
    answer = [1, 2, 2, 3].map((nodeId) => `${nodeId} ${ZERO_BYTES32}\n`).join("");
    const held = await peer.inventory(1n, (nodeId) => nodeId > 1n);
    expect(held.map(({ nodeId }) => nodeId)).to.deep.equal([2n, 3n]);
  });
});
