import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { storeReadings, storeReport } from "../../../server/cli/measure/filedHours.ts";
import type { Peer } from "../../../server/oracle/peers.ts";
import { openRetention, type Retention, type RetentionOptions } from "../../../server/oracle/retention.ts";
import { DAY_SEC, epochEndAt } from "../../../server/protocol/units.ts";
import { openArchive, type ArchivePlace } from "../../../server/store/archive/archive.ts";
import { archiveStatusOf } from "../../../server/store/archive/ledger.ts";
import { openFiles, type Files } from "../../../server/store/files.ts";
import { inventoryOf } from "../../../server/store/queries.ts";
import type { Store } from "../../../server/store/store.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { EPOCH, all, domain, fleetOf, publish } from "./hours.ts";

/** The retention, in hours. */
export const KEPT = 8n * 24n;

/** One oracle's database, files and retention, without a chain. Call it in a `describe`; each test starts empty. */
export function retentionBench() {
  const fleet = fleetOf(24);
  const own = {} as {
    root: string;
    store: Store;
    files: Files;
    /** A new place restarts the retention. */
    place: ArchivePlace;
    peers: Pick<Peer, "file">[];
    warnings: string[];
  };
  let running: { retention: Retention; place: ArchivePlace } | undefined;
  let [finalEpoch, lastEpoch] = [0n, 0n];
  const newFolder = () => mkdtempSync(join(own.root, "folder-"));

  before(async () => {
    own.root = mkdtempSync(join(tmpdir(), "rackbond-retention-"));
    own.store = await openStoreIn(own.root);
  });
  beforeEach(async () => {
    await own.store.db.query("truncate readings, equivocations, reports, archived_hours, kv, blocks cascade");
    own.files = await openFiles(newFolder());
    [own.place, own.peers, own.warnings, lastEpoch] = [{ filesFolder: own.files.folder }, [], [], 0n];
  });
  afterEach(() => running?.retention.stop());
  after(async () => {
    await own.store.close();
    rmSync(own.root, { recursive: true, force: true });
  });

  const open = (other: Partial<RetentionOptions> = {}) =>
    openRetention({
      db: own.store.db,
      place: own.place,
      domain,
      oracleIds: [0],
      retentionDays: 8,
      maxDelaySec: 3n * DAY_SEC,
      clock: { now: () => epochEndAt(finalEpoch) + DAY_SEC },
      peers: () => own.peers,
      epochs: () => Promise.resolve({ firstEpoch: EPOCH, lastEpoch, finalEpoch }),
      log: { info: () => undefined, warn: (line) => own.warnings.push(line) },
      ...other,
    });

  /** Takes a turn at the time when so many hours after the first are Final, and returns what the metrics then show. */
  async function turn(finalHour: bigint, other?: Partial<RetentionOptions>) {
    finalEpoch = EPOCH + finalHour;
    if (running?.place !== own.place) {
      await running?.retention.stop();
      running = { retention: open(other), place: own.place };
    }
    await running.retention.turn();
    return (await archiveStatusOf(own.store.db))!;
  }

  /** Reports an hour of three nodes, without those that were late. */
  async function file(hour: bigint, lateCount = 0) {
    lastEpoch = EPOCH + hour;
    const readings = fleet.readingsOf(lastEpoch, 0);
    await storeReadings(own.store.db, readings);
    const published = await publish(own.files, lastEpoch, fleet.lots, readings.slice(lateCount));
    await storeReport(own.store.db, published.report);
    return { ...published, readings };
  }

  async function whereIs({ report: { epoch, dataHash }, lines }: Awaited<ReturnType<typeof file>>, at = own.place) {
    const set = await openArchive(at).setOf(dataHash);
    if (set !== undefined) expect(await all(set.lines())).to.deep.equal(lines);
    const { length } = await inventoryOf(own.store.db, 0, epoch);
    const hasFile = await own.files.has("readings", dataHash);
    return [length > 0 && `${length} rows`, hasFile && "file", set && "archive"].filter(Boolean).join(", ");
  }

  return { own, fleet, newFolder, open, turn, file, whereIs };
}
