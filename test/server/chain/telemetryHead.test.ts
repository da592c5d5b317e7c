import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { insertBlocks, insertEvents } from "../../../server/chain/events.ts";
import { telemetryHead } from "../../../server/chain/telemetryHead.ts";
import { ZERO_BYTES32 } from "../../../server/protocol/bytes.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { aggregate, initialState } from "../../../server/protocol/telemetry/aggregate.ts";
import { buildReport, reportCall } from "../../../server/protocol/telemetry/report.ts";
import type { Store } from "../../../server/store/store.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { FACTORS } from "../../worlds/withOracles.ts";

describe("the head of the telemetry, from stored events", () => {
  let folder: string;
  let store: Store;
  let block = 0n;
  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-head-"));
    store = await openStoreIn(folder);
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  async function emit(name: string, fields: object): Promise<void> {
    const text = JSON.stringify(fields, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));
    const args = JSON.parse(text) as Record<string, never>;
    await insertBlocks(store.db, [{ number: ++block, hash: keccakText(String(block)), time: block }]);
    const place = { block, logIndex: 0, txHash: ZERO_BYTES32, address: "" };
    await insertEvents(store.db, [{ ...place, contract: "telemetry", name, args }]);
  }

  function submit(epoch: bigint, ...lotIds: bigint[]): Promise<void> {
    const lots = lotIds.map((lotId) => ({ lotId, gpuCount: 8n, tdpW: 700n, site: FACTORS }));
    const report = buildReport(
      aggregate(epoch, initialState(epoch), lots, []),
      ZERO_BYTES32,
      ZERO_BYTES32,
      ZERO_BYTES32,
    );
    const filing = { epoch, reportHash: ZERO_BYTES32, submittedAt: 1n, signerBitmap: 7n };
    return emit("Submitted", { ...filing, report: reportCall(report) });
  }

  const lastLotIds = async () => (await telemetryHead(store.db)).prior.meters.map(({ lotId }) => lotId);

  it("has the meters of the last standing report, also when an hour that was rolled back is then skipped", async () => {
    await emit("Opened", { epoch: 10n, maxDelaySec: 1n });
    await submit(10n, 1n);
    await submit(11n, 1n, 2n);
    await emit("Resolved", { epoch: 11n, rolledBack: false });
    await emit("Skipped", { epoch: 12n, skipHash: ZERO_BYTES32, submittedAt: 1n });
    expect(await lastLotIds(), "upheld").to.deep.equal([1n, 2n]);
    await emit("Resolved", { epoch: 11n, rolledBack: true });
    expect(await lastLotIds(), "rolled back").to.deep.equal([1n]);
    await emit("Skipped", { epoch: 11n, skipHash: ZERO_BYTES32, submittedAt: 1n });
    expect(await lastLotIds(), "skipped").to.deep.equal([1n]);
    await submit(12n, 1n, 3n);
    await emit("Skipped", { epoch: 13n, skipHash: ZERO_BYTES32, submittedAt: 1n });
    expect(await lastLotIds(), "reported again").to.deep.equal([1n, 3n]);
  });
});
