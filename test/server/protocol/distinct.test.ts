import { expect } from "chai";
import { distinctReadings } from "../../../server/protocol/telemetry/distinct.ts";
import type { Reading } from "../../../server/protocol/telemetry/reading.ts";

describe("protocol distinct", () => {
  const of = (nodeId: bigint, lotId: bigint, ...devices: [number, string][]) => ({
    reading: {
      nodeId,
      lotId,
      devices: devices.map(([deviceIndex, deviceId]) => ({ deviceIndex, deviceId })),
    } as unknown as Reading,
  });
  const nodes = (...readings: ReturnType<typeof of>[]) =>
    distinctReadings(readings).map(({ reading }) => reading.nodeId);

  it("leaves out a whole reading that repeats an index or a device of its lot, in any order of input", () => {
    const low = of(1n, 1n, [0, "a"], [1, "b"]);
    for (const high of [of(2n, 1n, [1, "c"]), of(2n, 1n, [2, "b"]), of(2n, 1n, [2, "c"], [3, "a"])]) {
      expect(nodes(low, high)).to.deep.equal([1n]);
      expect(nodes(high, low)).to.deep.equal([1n]);
    }
  });

  it("keeps a device that is in two lots, so that neither lot suffers for the other", () => {
    expect(nodes(of(2n, 2n, [0, "a"]), of(1n, 1n, [0, "a"]))).to.deep.equal([1n, 2n]);
  });

  it("keeps a reading that repeats only one that was left out", () => {
    const readings = [of(1n, 1n, [0, "a"]), of(2n, 1n, [0, "b"], [1, "c"]), of(3n, 1n, [1, "c"])];
    expect(nodes(...readings)).to.deep.equal([1n, 3n]);
  });
});
