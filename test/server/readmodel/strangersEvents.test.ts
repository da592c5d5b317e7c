import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { toBeHex } from "ethers";

import { insertBlocks, type View } from "../../../server/chain/events.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { leasesAfter } from "../../../server/readmodel/lease/leases.ts";
import { readParties } from "../../../server/readmodel/lease/numberedInvoices.ts";
import { liensOf } from "../../../server/readmodel/registry/identities.ts";
import { profilesAfter } from "../../../server/readmodel/registry/profiles.ts";
import type { Store } from "../../../server/store/store.ts";
import { openStoreIn } from "../../worlds/database.ts";

// Counts the events that PostgreSQL reads for an answer, which does not depend on the machine's speed.

const COUNT = 6_000;
const [LESSOR, LESSEE, PAYEE, STRANGER] = [1, 2, 3, 4].map((n) => toBeHex(n, 20)) as [string, string, string, string];
const BLOCKS = [1n, 2n, 3n, 4n].map((number) => ({ number, hash: toBeHex(number, 32) as Hex, time: number }));
const TERMS = { ...NO_CLAUSES, lotId: "1", lessee: LESSEE, payee: PAYEE, periodCount: "12" };

describe("lookups beside thousands of events from strangers", () => {
  let folder: string;
  let store: Store;
  let storedCount = 0;

  /** Stores an event `count` times. In the arguments, `#` stands for a number of five digits that counts up. */
  async function tell(block: number, contract: string, name: string, args: object, count = 1): Promise<void> {
    const text = JSON.stringify(args, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));
    await store.db.query(
      `insert into events (block, log_index, tx_hash, address, contract, name, args)
       select $1, $2 + n, (select hash from blocks limit 1), '', $3, $4, replace($5, '#', (10000 + n)::text)::jsonb
       from generate_series(1, $6::int) n`,
      [block, storedCount, contract, name, text, count],
    );
    storedCount += count;
  }

  const setName = (block: number, account: string, name: string, count = 1) =>
    tell(block, "profiles", "ProfileSet", { account, name, website: "" }, count);

  const countReads = <T>(read: (view: View) => Promise<T>) =>
    store.transaction(async (db) => {
      const countSoFar = async () => {
        const { rows } = await db.query<{ count: bigint }>(
          "select seq_tup_read + idx_tup_fetch count from pg_stat_xact_user_tables where relname = 'events'",
        );
        return Number(rows[0]!.count);
      };
      await db.query("set local max_parallel_workers_per_gather = 0"); // their reads would not be counted
      const beforeCount = await countSoFar();
      const answer = await read({ db, head: BLOCKS.at(-1)! });
      return { answer, readCount: (await countSoFar()) - beforeCount };
    });

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-events-"));
    store = await openStoreIn(folder);
    await insertBlocks(store.db, BLOCKS);
    await tell(1, "registry", "LotRegistered", { lotId: "1", operator: LESSOR });
    await setName(1, LESSOR, "First");
    await setName(1, LESSEE, "Removed");
    await setName(2, LESSEE, "");
    await setName(3, LESSEE, "Lessee");
    await setName(3, LESSOR, "Second");
    await setName(3, PAYEE, "Early");
    await setName(4, PAYEE, "Payee");
    await setName(4, STRANGER, "Old", COUNT);
    await setName(4, STRANGER, "");
    await setName(4, `0x${"1".repeat(35)}#`, "", COUNT);
    await setName(4, `0x${"9".repeat(40)}`, "Last");
    await tell(1, "leases", "Opened", { leaseId: "1", lotId: "1", lessee: LESSEE, terms: TERMS });
    await tell(4, "leases", "Opened", { leaseId: "#", lotId: "#", lessee: STRANGER, terms: TERMS }, COUNT);
    // From about this many on, a walk back through all assignments looks cheaper than the index by lease.
    await tell(4, "leases", "Assigned", { leaseId: "#", to: STRANGER }, 10 * COUNT);
    await tell(1, "registry", "LienTaken", { lotId: "1", holder: PAYEE });
    await tell(4, "registry", "LienOffered", { lotId: "1", to: "#" }, COUNT);
    await store.db.query("analyze events");
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true });
  });

  it("read only an invoice's own parties, with their names at its issue or else their present ones", async () => {
    const invoices = [2n, 3n].map((block) => ({ block, lotId: "1", lessee: LESSEE, payee: PAYEE }));
    const { answer, readCount } = await countReads((view) => readParties(view, invoices));
    expect(answer).to.deep.equal([
      { lessor: LESSOR, lessorName: "First", lesseeName: "", payeeName: "Payee" },
      { lessor: LESSOR, lessorName: "Second", lesseeName: "Lessee", payeeName: "Early" },
    ]);
    expect(readCount).to.be.within(1, 50);
  });

  it("read each name at most once for the list of all profiles", async () => {
    const { answer, readCount } = await countReads((view) => profilesAfter(view, { limit: 10 }));
    expect(answer.map(({ name }) => name)).to.deep.equal(["Second", "Lessee", "Payee", "Last"]);
    expect(readCount).to.be.below(2 * COUNT);
  });

  it("read only an account's own names for its profile", async () => {
    const { answer, readCount } = await countReads((view) => profilesAfter(view, { limit: 10 }, [PAYEE]));
    expect(answer).to.deep.equal([{ account: PAYEE, name: "Payee", website: null, setAt: "4" }]);
    expect(readCount).to.be.within(1, 50);
  });

  it("give a lot's newest offers of a lien, which hide no lien that was taken, and count the others", async () => {
    const { liens, omittedLienCount } = (await countReads((view) => liensOf(view, [1n]))).answer;
    const newest = Array.from({ length: 10 }, (_, index) => String(10_000 + COUNT - 9 + index));
    expect([liens.map(({ account }) => account), omittedLienCount]).to.deep.equal([[PAYEE, ...newest], COUNT - 10]);
  });

  for (const filter of [{ lessee: LESSEE }, { lotId: 1n }])
    it(`read only the leases of one ${Object.keys(filter)[0]}`, async () => {
      const { answer, readCount } = await countReads((view) => leasesAfter(view, { limit: 10 }, filter));
      expect(answer.map(({ leaseId }) => leaseId)).to.deep.equal(["1"]);
      expect(readCount).to.be.within(1, 50);
    });
});
