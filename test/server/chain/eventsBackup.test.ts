import { existsSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { encodeBytes32String } from "ethers";

import { codeOf } from "../../../server/base/failure.ts";
import { forgetAbove, forgetAll, headBlock } from "../../../server/chain/events.ts";
import { EVENTS_FILE, restoreEvents, saveEvents } from "../../../server/chain/eventsBackup.ts";
import { startFollower } from "../../../server/chain/follow.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { markOf, setMark } from "../../../server/store/queries.ts";
import type { Store } from "../../../server/store/store.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

describe("the events in a backup", function () {
  this.timeout(120_000);
  let world: RunningWorld;
  let store: Store;
  let saved: { eventCount: number; rows: unknown; bytes: Buffer; snapshot: unknown };
  const file = () => join(world.folder, EVENTS_FILE);
  const restore = (id = world.deployment.id) => restoreEvents(store, world.folder, id);
  const rows = async (tables = ["blocks", "events", "class_balances", "class_incomes"]) => {
    const found = [];
    for (const table of tables) found.push((await store.db.query(`select * from ${table} order by 1, 2`)).rows);
    return found;
  };
  /** Follows the chain, and returns the first block whose events were asked for. */
  const catchUp = async () => {
    const fromBlocks: number[] = [];
    const ask = (method: string, params: unknown[]) => {
      if (method === "eth_getLogs")
        fromBlocks.push(Number((params[0] as { fromBlock?: string }).fromBlock ?? Infinity));
      return world.provider.send(method, params);
    };
    await startFollower({ store, provider: { send: ask as never }, deployment: world.deployment }).catchUp();
    return Math.min(...fromBlocks);
  };
  const registerSite = (zone: string) => {
    const { registry } = contractsAt(world.deployment.addresses, world.cast.operator.connect(world.provider));
    return send(registry.registerSite("0x5553", encodeBytes32String(zone)));
  };

  before(async () => {
    world = await startWorld();
    store = await openStoreIn(world.folder);
    await catchUp();
    const snapshot: unknown = await world.provider.send("evm_snapshot", []);
    await registerSite("taken back");
    await catchUp();
    await store.db.query(
      `update events set args = args || '{"text": "a\\u2028b\\n"}', log_data = '\\xff' where name = 'SiteRegistered'`,
    );
    await setMark(store.db, "replaced 0x1", "7");
    const eventCount = await saveEvents(store, world.folder, world.deployment.id);
    saved = { eventCount, rows: await rows(), bytes: readFileSync(file()), snapshot };
  });
  after(async () => {
    await store.close();
    await world.stop();
  });
  beforeEach(async () => {
    writeFileSync(file(), saved.bytes);
    await forgetAll(store.db);
  });

  it("come back as they were, with their sums and marks, and only once", async () => {
    await store.db.query("update kv set name = 'replaced 0x2' where name = 'replaced 0x1'");
    expect([await restore(), await restore()]).to.deep.equal([saved.eventCount, 0]);
    expect(saved.eventCount).to.be.greaterThan(100);
    expect(await rows()).to.deep.equal(saved.rows);
    expect([await markOf(store.db, "replaced 0x1"), await markOf(store.db, "replaced 0x2")]).to.deep.equal([
      "7",
      undefined,
    ]);
  });

  it("replace the blocks of a service that has begun to read anew", async () => {
    await catchUp();
    await forgetAbove(store.db, 60n);
    await restore();
    expect(await rows()).to.deep.equal(saved.rows);
  });

  it("leave the database as it was if the file is cut off, changed, empty or of another deployment", async () => {
    await catchUp();
    await forgetAbove(store.db, 60n);
    const before = await rows();
    const flipped = (place: number) => Buffer.from(saved.bytes.with(place, saved.bytes.at(place)! ^ 1));
    for (const bytes of [saved.bytes.subarray(0, -500), flipped(2_000), flipped(-30), Buffer.alloc(0)]) {
      writeFileSync(file(), bytes);
      expect(await restore().catch(codeOf)).to.equal("Backup_EventsUnusable");
    }
    writeFileSync(file(), saved.bytes);
    expect(await restore("another").catch(codeOf)).to.equal("Backup_EventsUnusable");
    expect(await rows()).to.deep.equal(before);
  });

  it("are not needed in an older backup", async () => {
    rmSync(file());
    expect(await restore()).to.equal(0);
  });

  it("are not replaced by an empty database, and a killed save's file is removed", async () => {
    await saveEvents(store, world.folder, world.deployment.id);
    expect(await restore()).to.equal(saved.eventCount);
    writeFileSync(`${file()}.1`, "");
    utimesSync(`${file()}.1`, 0, 0);
    await saveEvents(store, world.folder, world.deployment.id);
    expect(existsSync(`${file()}.1`)).to.equal(false);
  });

  it("leave only the gap to read, also if a re-org has taken their newest block back", async () => {
    await restore();
    const { number } = (await headBlock(store.db))!;
    await world.provider.send("evm_revert", [saved.snapshot]);
    for (const zone of ["one", "two"]) await registerSite(zone);
    expect(await catchUp()).to.equal(Number(number));
    const places = async () =>
      (await store.db.query("select block, log_index, tx_hash from events order by 1, 2")).rows;
    const restored = await places();
    await forgetAll(store.db);
    await catchUp();
    expect(restored).to.deep.equal(await places());
  });
});
