import { expect } from "chai";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { toBeHex } from "ethers";
import { insertBlocks, insertEvents } from "../../../server/chain/events.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import type { Json } from "../../../server/protocol/eventJson.ts";
import { emptyMeter, packMeter } from "../../../server/protocol/telemetry/meter.ts";
import { meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { lastHourReader, usesOf } from "../../../server/readmodel/telemetry/lastHour.ts";
import { viewsOf } from "../../../server/readmodel/views.ts";
import type { Store } from "../../../server/store/store.ts";
import { openStoreIn } from "../../worlds/database.ts";

const word = (value: number | bigint) => toBeHex(value, 32) as Hex;
const [operator, other, facility] = [toBeHex(1, 20), toBeHex(2, 20), toBeHex(3, 20)];

describe("read model of the last hour", () => {
  let folder: string;
  let store: Store;
  let lastHour: ReturnType<typeof lastHourReader>;
  let block = 0n;

  const told = async (contract: string, name: string, args: Record<string, Json>) => {
    block += 1n;
    await insertBlocks(store.db, [{ number: block, hash: word(block), time: block }]);
    await insertEvents(store.db, [{ block, logIndex: 0, txHash: word(block), address: other, contract, name, args }]);
  };
  /** A report that names only lot 1. */
  const reported = (epoch: number, allocatedGpuSec: bigint) => {
    const meterWords = meterWordsOf([packMeter(1n, 700n, { ...emptyMeter(2n), reportingCount: 2n, allocatedGpuSec })]);
    return told("telemetry", "Submitted", {
      epoch: String(epoch),
      reportHash: word(epoch),
      submittedAt: "999",
      report: { meterWords },
    });
  };
  const skipped = (epoch: string) => told("telemetry", "Skipped", { epoch, skipHash: word(0), submittedAt: "999" });

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-last-hour-"));
    store = await openStoreIn(join(folder, "data"));
    lastHour = lastHourReader(viewsOf(store), (lots) => Promise.resolve(lots));
    await told("registry", "SiteRegistered", { siteId: "1", country: "0x4649" });
    for (let id = 1; id <= 26; id++)
      await told("registry", "LotRegistered", {
        lotId: String(id),
        siteId: "1",
        operator: id <= 3 ? operator : other,
        lot: { gpuCount: "2" },
      });
    await told("registry", "Attested", { lotId: "1", level: "1", expiresAt: "9999" });
    // Lots count in the totals of all operators from their first attestation on, also after it has lapsed.
    for (let id = 2; id <= 26; id++)
      await told("registry", "Attested", { lotId: String(id), level: "1", expiresAt: "1" });
    await told("registry", "LienTaken", { lotId: "1", holder: facility });
    await told("registry", "LotRetired", { lotId: "3" });
  });

  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  it("counts the GPUs of a lot that no report names, but not its past hours, and leaves a gap for a skipped hour", async () => {
    expect((await lastHour({}, 0)).report).to.equal(null);
    await reported(100, 7200n);
    await skipped("101");
    await reported(102, 10_800n);
    await skipped("103");
    const { report, total, trendBps } = await lastHour({ operator }, 0);
    expect(report).to.include({ epoch: "102", state: "Submitted" });
    expect(total).to.include({ gpuCount: 4, newGpuCount: 2, reportingCount: 2, allocatedGpuSec: "3600" });
    expect(trendBps.slice(44)).to.deep.equal([null, 10_000, null, 5000]);
  });

  it("has silent lots first, and the totals of all on each page", async () => {
    const { lots, pageCount, total } = await lastHour({}, 1);
    expect([lots.map(({ lotId }) => lotId), pageCount, total.gpuCount]).to.deep.equal([["1"], 2, 50]);
  });

  it("has a lot that has fallen silent before one that no report has named yet", () => {
    const lots = ["1", "2"].map((lotId) => ({ lotId, modelName: "", gpuCount: 2, isFrozen: false, evidenceClass: 1 }));
    const uses = usesOf(lots, { newest: new Map(), allocated: [new Map([["2", null]])] }, [], 0);
    expect(uses.lots.map(({ lotId }) => lotId)).to.deep.equal(["2", "1"]);
  });

  it("marks a dispute of this hour and a halt, and drops a report that was rolled back", async () => {
    const doubts = async () => (await lastHour({ facility }, 0)).lots.map(({ doubt }) => doubt);
    await told("disputes", "Disputed", { disputeId: "1", lotId: "1", epoch: "100", operator, deadlineAt: "999" });
    expect(await doubts()).to.deep.equal([null]);
    await told("disputes", "Disputed", { disputeId: "2", lotId: "1", epoch: "102", operator, deadlineAt: "999" });
    expect(await doubts()).to.deep.equal(["Disputed"]);
    await told("telemetry", "Halted", { epoch: "102" });
    expect((await lastHour({}, 0)).report?.state).to.equal("Halted");
    await told("telemetry", "Resolved", { epoch: "102", rolledBack: true });
    const { report, total } = await lastHour({}, 0);
    expect([report?.epoch, total.allocatedGpuSec]).to.deep.equal(["100", "7200"]);
  });
});
