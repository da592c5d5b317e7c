import { expect } from "chai";
import { encodeBytes32String } from "ethers";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pruneBlocks } from "../../../server/chain/events.ts";
import { startFollower, type FollowOptions } from "../../../server/chain/follow.ts";
import type { Store } from "../../../server/store/store.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { startWorld, type RunningWorld } from "../../worlds/withProgram.ts";
import { openStoreIn } from "../../worlds/database.ts";

type Provider = FollowOptions["provider"];
type Send = Provider["send"];

interface KeptEvent {
  contract: string;
  address: string;
  tx_hash: string;
  log_index: number;
}

describe("follower", () => {
  let world: RunningWorld;
  let store: Store;

  before(async () => {
    world = await startWorld();
    const dataDir = join(world.folder, "database");
    mkdirSync(dataDir);
    store = await openStoreIn(dataDir);
  });

  after(async () => {
    await store.close();
    await world.stop();
  });

  const follower = (options: Partial<FollowOptions> = {}) =>
    startFollower({ store, provider: world.provider, deployment: world.deployment, ...options });

  /** Everything that is stored of the chain, except the ends of the ranges, which depend on when it was read. */
  const kept = async () => {
    const events = await store.db.query<KeptEvent>("select * from events order by block, log_index");
    const blocks = await store.db.query(
      "select * from blocks where number in (select block from events) order by number",
    );
    return { events: events.rows, blocks: blocks.rows };
  };

  const rebuilt = async (rangeCount?: number) => {
    await store.db.query("delete from blocks");
    await follower(rangeCount === undefined ? {} : { rangeCount }).catchUp();
    return await kept();
  };

  const sites = async () => {
    const { rows } = await store.db.query<{ zone: string }>(
      `select args ->> 'gridZone' zone from events where name = 'SiteRegistered' order by block, log_index`,
    );
    return rows.map(({ zone }) => zone);
  };

  const registerSite = async (zone: string) => {
    const { registry } = contractsAt(world.deployment.addresses, world.cast.operator.connect(world.provider));
    await send(registry.registerSite("0x5553", encodeBytes32String(zone)));
  };

  /** A provider that answers some methods in its own way. */
  const lying = (
    lies: Record<string, (params: unknown, truth: () => Promise<unknown>) => Promise<unknown>>,
  ): Provider => ({
    send: ((method: string, params: unknown[]) => {
      const truth = () => world.provider.send(method, params) as Promise<unknown>;
      return lies[method]?.(params, truth) ?? truth();
    }) as Send,
  });

  const refusal = async (provider: Provider) => {
    const before = await kept();
    const code = await follower({ provider })
      .catchUp()
      .then(
        () => "none",
        (error: unknown) => (error as { code?: string }).code ?? String(error),
      );
    expect(await kept(), "state").to.deep.equal(before);
    return code;
  };

  describe("catchUp", () => {
    it("reads every event of the deployment, facilities and tokens announced on the way included", async () => {
      const { events } = await rebuilt();
      const contracts = new Set(events.map(({ contract }) => contract));
      expect([...contracts].sort()).to.deep.equal([
        "authority",
        "bonds",
        "classToken",
        "computeIndex",
        "currencies",
        "disputes",
        "exchange",
        "facilities",
        "facility",
        "gate",
        "leases",
        "markets",
        "referenceRates",
        "registry",
        "telemetry",
        "valuation",
      ]);
      const logs = await world.provider.getLogs({
        address: [...new Set(events.map(({ address }) => address))],
        fromBlock: world.deployment.startBlock,
        toBlock: "latest",
      });
      expect(events.map(({ tx_hash, log_index }) => [tx_hash, log_index])).to.deep.equal(
        logs.map(({ transactionHash, index }) => [transactionHash, index]),
      );
    });

    it("reads the same in ranges of any size", async () => {
      const whole = await rebuilt();
      expect(await rebuilt(7)).to.deep.equal(whole);
      expect(await rebuilt(1)).to.deep.equal(whole);
    });

    it("goes on where an earlier follower ended, and twice at once reads nothing twice", async () => {
      await registerSite("restart");
      const [one, other] = [follower(), follower()];
      await Promise.allSettled([one.catchUp(), one.catchUp(), other.catchUp()]);
      await one.catchUp();
      expect(one.isCurrent()).to.equal(true);
      const live = await kept();
      expect(await rebuilt()).to.deep.equal(live);
    });
  });

  describe("two followers of one database", () => {
    it("both reach the head, and notice what the other has stored", async () => {
      const [one, other] = [follower(), follower()];
      await registerSite("both");
      await Promise.all([one.catchUp(), other.catchUp()]);
      const version = other.version();
      await registerSite("one");
      await one.catchUp();
      await other.catchUp();
      expect(other.version()).to.be.above(version);
    });

    it("never leave a gap: one whose head the other has deleted writes nothing", async () => {
      await follower().catchUp();
      await registerSite("gap");
      const provider = lying({
        eth_getLogs: async (_, truth) => {
          const logs = await truth();
          await store.db.query("delete from blocks where number > $1", [world.deployment.startBlock]);
          return logs;
        },
      });
      const error: unknown = await follower({ provider })
        .catchUp()
        .catch((refused: unknown) => refused);
      expect(error).to.be.an("error").and.have.property("code", "Follow_HeadMoved");
      await follower().catchUp();
      const live = await kept();
      expect(await rebuilt()).to.deep.equal(live);
    });
  });

  describe("re-org", () => {
    for (const depth of [1, 3, 12]) {
      for (const grown of [-1, 0, 2]) {
        const length = depth + grown;
        if (length < 0) continue;
        it(`${depth} blocks replaced by ${length}`, async () => {
          await follower().catchUp();
          const common = await sites();
          const snapshot = (await world.provider.send("evm_snapshot", [])) as string;
          for (let n = 0; n < depth; n++) await registerSite(`left ${n}`);
          await follower({ rangeCount: 2 }).catchUp();
          expect(await sites()).to.have.length(common.length + depth);

          await world.provider.send("evm_revert", [snapshot]);
          for (let n = 0; n < length; n++) await registerSite(`new ${n}`);
          await follower({ rangeCount: 2 }).catchUp();
          const live = await kept();
          const zones = Array.from({ length }, (_, n) => encodeBytes32String(`new ${n}`));
          expect(await sites()).to.deep.equal([...common, ...zones]);
          expect(await rebuilt()).to.deep.equal(live);
        });
      }
    }

    it("a branch that is left while its range is read leaves nothing behind", async () => {
      await follower().catchUp();
      const common = await sites();
      const snapshot = (await world.provider.send("evm_snapshot", [])) as string;
      await registerSite("left");
      let isLeft = false;
      const provider = lying({
        eth_getLogs: async (_, truth) => {
          const logs = await truth();
          if (!isLeft) {
            isLeft = true;
            await world.provider.send("evm_revert", [snapshot]);
            await registerSite("new");
          }
          return logs;
        },
      });
      await follower({ provider }).catchUp();
      expect(await sites()).to.deep.equal([...common, encodeBytes32String("new")]);
    });
  });

  describe("old blocks without events", () => {
    const numbers = async () => {
      const { rows } = await store.db.query<{ number: bigint }>("select number from blocks order by number");
      return rows.map(({ number }) => number);
    };
    const pruneAll = (to: bigint, limit: number) =>
      store.transaction(async (tx) => {
        for (let from = 0n; ;) {
          const last = await pruneBlocks(tx, from, to, limit);
          if (last === from) return;
          from = last;
        }
      });

    it("are deleted, but not the very first, nor the last of a month, which the month's report names", async () => {
      await follower().catchUp();
      const { events } = await kept();
      const before = await numbers();
      const first = before.at(-1)! + 1n;
      // Ten blocks, an hour from one to the next. February begins with the fifth.
      await store.db.query(
        `insert into blocks select $1 + n, decode(lpad(to_hex(n), 64, '0'), 'hex'), $2::int8 + (n - 4) * 3600
         from generate_series(0, 9) n`,
        [first, Date.UTC(2040, 1) / 1000],
      );
      await pruneAll(first + 9n, 4);
      const left = await numbers();
      expect(left.filter((number) => number >= first)).to.deep.equal([first + 3n, first + 9n]);
      expect(left[0]).to.equal(before[0]);
      expect((await kept()).events).to.deep.equal(events);
      await store.db.query("delete from blocks where number >= $1", [first]);
    });

    it("are not needed by a re-org that is deeper: the events after it are read again", async () => {
      const snapshot = (await world.provider.send("evm_snapshot", [])) as string;
      for (const zone of ["one", "two"]) {
        await registerSite(zone);
        for (let n = 0; n < 3; n++) {
          await world.provider.send("evm_mine", []);
          await follower().catchUp();
        }
      }
      const before = await numbers();
      await pruneAll(before.at(-1)!, 100);
      expect((await numbers()).length < before.length).to.equal(true);
      await world.provider.send("evm_revert", [snapshot]);
      await registerSite("other");
      await follower().catchUp();
      const live = await kept();
      expect(await rebuilt()).to.deep.equal(live);
    });

    it("are deleted by a follower that runs, those near the head excepted", async () => {
      await follower().catchUp();
      const from = (await numbers()).at(-1)!;
      await world.provider.send("hardhat_mine", ["0x3c"]);
      await follower().catchUp();
      await store.db.query(
        `insert into blocks select $1 + n, decode(lpad(to_hex(n), 64, '0'), 'hex'), time
         from generate_series(1, 59) n, (select time from blocks where number = $1) b on conflict do nothing`,
        [from],
      );
      const running = follower({ keptCount: 30 });
      const errors: unknown[] = [];
      const old = async () => (await numbers()).filter((number) => number > from && number < from + 30n);
      running.start(5, (error) => {
        errors.push(error);
      });
      while ((await old()).length > 3 && errors.length === 0) await sleep(20);
      for (let count = 0; count !== (await numbers()).length;) {
        count = (await numbers()).length;
        await sleep(50);
      }
      await running.stop();
      expect(errors).to.deep.equal([]);
      expect((await numbers()).filter((number) => number >= from + 30n)).to.have.length(31);
    });
  });

  describe("a node that lies", () => {
    beforeEach(async () => {
      await follower().catchUp();
      await registerSite("true");
    });

    it("is refused for another chain id", async () => {
      expect(await refusal(lying({ eth_chainId: () => Promise.resolve("0x1") }))).to.equal("Chain_WrongId");
    });

    it("is refused for a log of a contract or a block that was not asked for", async () => {
      const changed = (change: object) =>
        lying({ eth_getLogs: async (_, truth) => ((await truth()) as object[]).map((log) => ({ ...log, ...change })) });
      expect(await refusal(changed({ address: world.deployment.addresses.asset }))).to.equal("Follow_StrayLog");
      expect(await refusal(changed({ blockNumber: "0x1" }))).to.equal("Follow_StrayLog");
      expect(await refusal(changed({ removed: true }))).to.equal("Follow_StrayLog");
      expect(await refusal(changed({ topics: [`0x${"11".repeat(32)}`] }))).to.equal("Follow_UnknownEvent");
      expect(await refusal(changed({ blockHash: `0x${"22".repeat(32)}` }))).to.equal("Follow_ChainMoves");
    });

    it("is refused when it has none of the blocks kept, and nothing is forgotten", async () => {
      const provider = lying({
        eth_getBlockByNumber: async (_, truth) => ({ ...((await truth()) as object), hash: `0x${"33".repeat(32)}` }),
      });
      expect(await refusal(provider)).to.equal("Follow_OtherChain");
    });

    it("is asked again after an error, and nothing was lost", async () => {
      let failCount = 1;
      const provider = lying({
        eth_getLogs: (_, truth) => (failCount-- > 0 ? Promise.reject(new Error("timeout")) : truth()),
      });
      const one = follower({ provider });
      expect(await one.catchUp().catch(String)).to.equal("Error: timeout");
      expect(one.isCurrent()).to.equal(false);
      await one.catchUp();
      expect(one.isCurrent()).to.equal(true);
      const live = await kept();
      expect(await rebuilt()).to.deep.equal(live);
    });
  });
});
