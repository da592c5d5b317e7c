import { expect } from "chai";
import { ZeroAddress } from "ethers";
import { allocations } from "../../../server/cli/compute/views.ts";
import { openBook } from "../../../server/protocol/compute/book.ts";
import { SSH_KEY } from "../cli/compute/keys.ts";

// A device that is assigned late to an allocation belongs to it only from the hour of the assignment.

describe("finding: the key of an allocation that got its devices late", () => {
  it("is let in from the hour of its devices, not from its own first hour", () => {
    const hour = (index: number) => 1_800_000_000n + BigInt(index) * 3_600n;
    const [seriesId, allocationId] = [1n << 96n, 1n];
    const hours = { fromAt: hour(0), untilAt: hour(4) };
    const book = openBook();
    const tell = (name: string, args: object) => book.add({ name, args } as never);
    const terms = { ...hours, lotId: 1n, gpuCount: 1n, forward: { gpuCount: 0n } };
    const allocation = { rightId: seriesId, user: ZeroAddress, gpuCount: 1n };
    tell("SeriesIssued", { seriesId, terms, issuedUnits: 4n });
    tell("Allocated", { ...hours, allocationId, allocation, accessKey: SSH_KEY });
    tell("DevicesAssigned", { ...hours, allocationId, fromAt: hour(2), deviceIndexes: [0n] });

    const keysAt = (nowAt: bigint) =>
      allocations({ book, nowAt } as never, { lot: 1n, device: 0n, authorizedKeys: true });
    expect(keysAt(hour(2) - 1n)).to.deep.equal([]);
    expect(JSON.stringify(keysAt(hour(2)))).to.include(SSH_KEY);
  });
});
