import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { until } from "../../../server/base/until.ts";
import { insertBlocks, insertEvents } from "../../../server/chain/events.ts";
import { openRegistry } from "../../../server/chain/registry.ts";
import { ZERO_BYTES32 } from "../../../server/protocol/bytes.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import type { Db } from "../../../server/store/db.ts";
import { openFiles } from "../../../server/store/files.ts";
import type { Store } from "../../../server/store/store.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { FACTORS } from "../../worlds/withOracles.ts";

// Anyone can register lots, so the work for one more must not be that of reading all again.

describe("the registry's events, as an oracle reads them", () => {
  let folder: string;
  let store: Store;
  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-registry-events-"));
    store = await openStoreIn(folder);
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });
  beforeEach(() => store.db.query("delete from blocks"));

  /** Stores a block that registers these lots. Its time is ten times its number. */
  async function register(number: number, lotIds: number[], fork = ""): Promise<void> {
    const block = BigInt(number);
    await insertBlocks(store.db, [{ number: block, hash: keccakText(`${fork}${number}`), time: 10n * block }]);
    const lot = { gpuCount: "8", tdpW: "700", identityRoot: ZERO_BYTES32 };
    const place = { block, txHash: ZERO_BYTES32, address: "", contract: "registry", name: "LotRegistered" } as const;
    await insertEvents(
      store.db,
      lotIds.map((lotId) => ({ ...place, logIndex: lotId, args: { lotId: String(lotId), siteId: "1", lot } })),
    );
  }

  async function open(fetchIdentities = (_: string) => Promise.resolve(undefined)) {
    let [version, rowCount] = [0, 0];
    const db = {
      async query(text: string, values: unknown[]) {
        const result = await store.db.query(text, values);
        rowCount += result.rows.filter((row) => "args" in row).length;
        return result;
      },
    } as Db;
    const methodology = { factors: FACTORS, exceptions: new Map() };
    const files = await openFiles(join(folder, "files"));
    const registry = openRegistry({
      db,
      files,
      identities: [],
      fetchIdentities,
      methodology,
      version: () => version++,
    });
    const lotsAt = async (timeAt: bigint) => [...(await registry.at(timeAt)).lots.keys()].map(Number);
    return { registry, lotsAt, rowCount: () => rowCount };
  }

  it("are read again only from the last known block on, and not at all for an earlier time", async () => {
    const { lotsAt, rowCount } = await open();
    await register(1, [1, 2, 3]);
    await register(2, [4]);
    expect([await lotsAt(99n), rowCount()]).to.deep.equal([[1, 2, 3, 4], 4]);
    await register(3, [5]);
    expect([await lotsAt(99n), rowCount()]).to.deep.equal([[1, 2, 3, 4, 5], 6]);
    expect([await lotsAt(19n), await lotsAt(9n), rowCount()]).to.deep.equal([[1, 2, 3], [], 6]);
  });

  it("follow a re-org that replaces as many events as it removes", async () => {
    const { lotsAt } = await open();
    for (const number of [1, 2]) await register(number, [number]);
    await lotsAt(99n);
    await store.db.query("delete from blocks");
    for (const number of [1, 2, 3]) await register(number, [10 + number], "fork");
    expect(await lotsAt(99n)).to.deep.equal([11, 12, 13]);
  });

  it("include one that is found later in an old block", async () => {
    const { lotsAt } = await open();
    for (const number of [1, 3]) await register(number, [number]);
    await lotsAt(99n);
    await register(2, [2]);
    expect(await lotsAt(99n)).to.deep.equal([1, 2, 3]);
  });

  it("make it seek no identities of unreported lots while all of them would not fit into memory", async () => {
    const soughtWith = async (lotCount: number) => {
      await store.db.query("delete from blocks");
      await insertBlocks(store.db, [{ number: 1n, hash: keccakText("1"), time: 10n }]);
      const place = { block: 1n, txHash: ZERO_BYTES32, address: "", contract: "registry" } as const;
      await insertEvents(store.db, [
        { ...place, logIndex: 0, contract: "telemetry", name: "Opened", args: { epoch: "1", maxDelaySec: "3600" } },
      ]);
      for (let count = 1; count <= lotCount; count++) {
        const lotId = String(count);
        const lot = { gpuCount: String(2 ** 20), tdpW: "700", identityRoot: keccakText(lotId) };
        await insertEvents(store.db, [
          { ...place, logIndex: 2 * count, name: "LotRegistered", args: { lotId, siteId: "1", lot } },
          { ...place, logIndex: 2 * count + 1, name: "Attested", args: { lotId, level: "1", expiresAt: "99999" } },
        ]);
      }
      const sought = new Set<string>();
      const { registry } = await open((root) => Promise.resolve(void sought.add(root)));
      const { isCrowded } = await registry.at(99n);
      await until(() => isCrowded === true || sought.size === lotCount, "the search for all identities");
      return [sought.size, isCrowded];
    };
    expect([await soughtWith(4), await soughtWith(5)]).to.deep.equal([
      [4, false],
      [0, true],
    ]);
  });

  it("leave the intake its directory while newer ones are asked for", async () => {
    const { registry } = await open();
    await register(1, [1]);
    const ofIntake = await registry.at(10n);
    for (let number = 2; number < 9; number++) {
      await register(number, [number]);
      await registry.at(99n);
      expect(await registry.at(10n)).to.equal(ofIntake);
    }
  });
});
