import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { toBeHex, toQuantity, type Provider } from "ethers";

import { startFollower } from "../../../server/chain/follow.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { BOOK_EVENTS, eventsBetween } from "../../../server/protocol/systemEvents.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { DEPLOYMENT, at } from "../../worlds/scripted.ts";

const [ONE, OTHER] = [at("one"), at("other")];
const address = DEPLOYMENT.addresses.compute!;
const APPROVAL = { ...INTERFACES.compute.encodeEventLog("ApprovalForAll", [ONE, OTHER, false]), address };

describe("events of the compute market that anyone can make for little gas", () => {
  it("are left out of its book, which keeps each transfer that moves something", async () => {
    const single = (units: number) => INTERFACES.compute.encodeEventLog("TransferSingle", [ONE, ONE, OTHER, 1, units]);
    const batch = (units: number[]) =>
      INTERFACES.compute.encodeEventLog("TransferBatch", [ONE, ONE, OTHER, units.map(() => 1), units]);
    const logs = [APPROVAL, single(0), single(1), batch([]), batch([0, 0]), batch([0, 1])].map((log, index) => ({
      ...log,
      address,
      blockNumber: 1,
      index,
    }));
    const getLogs = ({ topics }: { topics: [string[]] }) =>
      Promise.resolve(logs.filter((log) => topics[0].includes(log.topics[0]!)));
    const events = await eventsBetween(
      { getLogs } as unknown as Provider,
      DEPLOYMENT,
      ["compute"],
      [1, 1],
      BOOK_EVENTS,
    );
    expect(events.map(({ index }) => index)).to.deep.equal([2, 5]);
  });

  it("let timers run while the follower decodes them, and are all stored", async () => {
    const COUNT = 4_000;
    let tickCount = 0;
    const ticksAtLogs = new Set<number>();
    const logs = Array.from({ length: COUNT }, (_, place) => ({
      ...APPROVAL,
      blockNumber: "0x2",
      blockHash: toBeHex(2, 32),
      transactionHash: toBeHex(1, 32),
      get logIndex() {
        ticksAtLogs.add(tickCount);
        return toQuantity(place);
      },
    }));
    const send = (method: string, [tag]: unknown[]) => {
      if (method === "eth_chainId") return Promise.resolve(DEPLOYMENT.chainId);
      if (method === "eth_getLogs") return Promise.resolve(logs);
      const number = tag === "latest" ? 3 : Number(tag);
      return Promise.resolve({ number, hash: toBeHex(number, 32), timestamp: number });
    };
    const folder = mkdtempSync(join(tmpdir(), "rackbond-cheap-"));
    const store = await openStoreIn(folder);
    const timer = setInterval(() => tickCount++, 1);
    try {
      const deployment = { ...DEPLOYMENT, startBlock: 1 };
      await startFollower({ store, provider: { send }, deployment, isOwnChain: true }).catchUp();
      expect((await store.db.query("select count(*)::int4 from events")).rows).to.deep.equal([{ count: COUNT }]);
      expect(ticksAtLogs.size).to.be.above(1);
    } finally {
      clearInterval(timer);
      await store.close();
      rmSync(folder, { recursive: true });
    }
  });
});
