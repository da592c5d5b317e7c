import { expect } from "chai";

import { openReplay } from "../../../server/chain/computeBook.ts";
import { allocationIn, chainOf } from "../../../server/protocol/compute/allocations.ts";
import { rightIdOf } from "../../../server/protocol/compute/rights.ts";
import type { PlainEvent } from "../../../server/protocol/plainEvent.ts";
import { HOUR_SEC } from "../../../server/protocol/units.ts";
import { bookingsOf, tenantOf } from "../../../server/provider/tenants.ts";
import { SSH_KEY } from "../cli/compute/keys.ts";

// One buyer extends each GPU of a series hour by hour, and the seller takes the last hours back one at a time.

const [GPUS, HOURS, END] = [8n, 700n, 200n];
const rightOver = (fromIndex: bigint, untilIndex: bigint) =>
  rightIdOf({ seriesKey: 1n, fromIndex, untilIndex, priceAssets: 1n });
const event = (name: PlainEvent<"compute">["name"], args: object) =>
  ({ name, args: { seriesId: rightOver(0n, HOURS), ...args } }) as PlainEvent<"compute">;

function* history() {
  const terms = { lotId: 1n, gpuCount: GPUS, fromAt: 0n, untilAt: HOURS * HOUR_SEC, forward: { gpuCount: 0n } };
  yield event("SeriesIssued", { terms, issuedUnits: GPUS * HOURS });
  yield event("SeriesHosted", { hostGpuCount: 1n });
  for (let at = 0n; at < GPUS * HOURS; at++) {
    const [allocationId, index] = [at + 1n, at / GPUS];
    const fromAt = index * HOUR_SEC;
    const allocation = { rightId: rightOver(index, index + 1n), user: "bob", gpuCount: 1n };
    yield event("Allocated", { allocationId, allocation, fromAt, untilAt: fromAt + HOUR_SEC, accessKey: SSH_KEY });
    if (index > 0n) yield event("Extended", { allocationId: allocationId - GPUS, nextId: allocationId });
    yield event("DevicesAssigned", { allocationId, fromAt, deviceIndexes: [at % GPUS] });
  }
  for (let index = HOURS - 1n; index >= END; index--) {
    yield event("SeriesEnded", { endAt: index * HOUR_SEC, refundAssets: 0n, shortfall: { isPenalised: false } });
    yield event("RightRefunded", { allocationId: index * GPUS + 1n });
  }
}

describe("a book with thousands of extensions and hundreds of early ends", function () {
  this.timeout(60_000);

  it("gives its cuts, chains and tenants within three seconds of the processor", async () => {
    const before = process.cpuUsage();
    const market = { ...(await openReplay()(history())), nowAt: 0n };
    const host = { name: "gpu-1", lot: 1, firstDevice: 0, gpus: 1 };
    expect(market.cuts.get(1n)?.paidUntilAt).to.equal(HOURS * HOUR_SEC);
    expect(chainOf(allocationIn(market.book, 2n)!)).to.have.length(Number(HOURS));
    expect(tenantOf(host, bookingsOf(market, new Set([1])), 0n, false)?.untilAt).to.equal(END * HOUR_SEC);
    expect(process.cpuUsage(before).user).to.be.below(3_000_000);
  });

  it("has no cuts for the provider of another lot", async () => {
    expect((await openReplay(new Set([2]))(history())).cuts.size).to.equal(0);
  });

  it("lets a timer run during the replay", async () => {
    let hasRun = false;
    setTimeout(() => (hasRun = true));
    function* flood() {
      for (let count = 0; count < 2_000_000 && !hasRun; count++) yield event("OrderClosed", { orderId: 1n });
    }
    await openReplay()(flood());
    expect(hasRun).to.equal(true);
  });
});
