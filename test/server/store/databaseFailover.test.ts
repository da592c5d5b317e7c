import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { codeOf } from "../../../server/base/failure.ts";
import { setMark } from "../../../server/store/queries.ts";
import type { Store } from "../../../server/store/store.ts";
import { openStoreIn } from "../../worlds/database.ts";

describe("a store after a failover", function () {
  this.timeout(120_000);
  let folder: string;
  let store: Store;
  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-failover-"));
    store = await openStoreIn(folder);
  });
  afterEach(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  // The pool's one connection is read-only after this, as on a demoted server. A new one can write.
  const DEMOTE = "set default_transaction_read_only = on";
  const twice = async (work: () => Promise<unknown>) => {
    await store.db.query(DEMOTE);
    return [await work().then(() => "done", codeOf), await work().then(() => "done", codeOf)];
  };

  it("gives up a connection to the former primary after one failed write, in a transaction or not", async () => {
    expect(await twice(() => store.transaction((tx) => setMark(tx, "test", "1")))).to.deep.equal(["25006", "done"]);
    expect(await twice(() => setMark(store.db, "test", "2"))).to.deep.equal(["25006", "done"]);
  });

  it("takes no lock there", async () => {
    expect(await twice(() => store.tryLock("sender"))).to.deep.equal(["Store_Unreachable", "done"]);
  });

  it("no longer holds a lock that it took there", async () => {
    const connection = await store.transaction((tx) => Promise.resolve(tx));
    const lock = (await store.tryLock("sender"))!;
    expect(await lock.isHeld()).to.equal(true);
    await connection.query(DEMOTE);
    expect(await lock.isHeld()).to.equal(false);
  });
});
