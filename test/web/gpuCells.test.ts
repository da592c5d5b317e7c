import { expect } from "chai";
import type { DeviceLeafJson } from "../../server/protocol/telemetry/proof.ts";
import { FLAG_SEALED, FLAG_SM_UNKNOWN } from "../../server/protocol/telemetry/reading.ts";
import type { LotUse } from "../../server/schemas/lastHour.ts";
import { hasSilentGpus, isOverdue, leavesIn, lotCell, measuresOf, proofHref, traysOf } from "../../web/gpus/cells.ts";

const LOT: LotUse = {
  lotId: "7",
  modelName: "H100",
  gpuCount: 4,
  reportingCount: 2,
  allocatedGpuSec: "7200",
  smActiveGpuSec: "3600",
  gpuEnergyWh: "1000",
  facilityEnergyWh: "1600",
  activeGpuHoursPerMWh: "625",
  efficiencyBasis: { lotCount: 1, countedLotCount: 1, noEnergyCount: 0, noActivityCount: 0, sealedCount: 0 },
  isSealed: false,
  doubt: null,
};
const RESTING = {
  deviceIndex: 0,
  deviceId: "0xab",
  energyStartMJ: "5",
  energyEndMJ: "5",
  availableSec: "3600",
  allocatedSec: "0",
  smActiveMilliSec: "0",
  curtailedSec: "0",
  workUnits: "0",
  flagsBitmap: 0,
  droppedCount: 0,
};

function leaf(device: Partial<typeof RESTING>, nodeId = "1", lotId = "7"): DeviceLeafJson {
  return { leafIndex: 0, epoch: "10", lotId, nodeId, sequenceIndex: "1", device: { ...RESTING, ...device } };
}
const cellOf = (device: Partial<typeof RESTING>, lot = LOT) => traysOf(lot, [leaf(device)])[0]![0]!;

describe("the cells of the map of GPUs", () => {
  it("are idle only if a trusted reading measured an available GPU at rest", () => {
    expect(cellOf({})).to.include({ kind: "idle", activityBps: 0 });
    expect(cellOf({ flagsBitmap: FLAG_SEALED }))
      .to.include({ kind: "sealed" })
      .and.not.have.property("useBps");
    expect(cellOf({ flagsBitmap: FLAG_SM_UNKNOWN })).to.include({ kind: "unknown", activityBps: undefined });
    expect(cellOf({ availableSec: "0" }).kind).to.equal("down");
    expect(cellOf({}, { ...LOT, doubt: "Disputed" }).kind).to.equal("doubted");
    expect(traysOf(LOT, undefined)[0]![0]!.kind).to.equal("unread");
  });

  it("charge a GPU its part of the site's energy", () => {
    // A quarter of an hour of compute on 250 Wh, which are 400 Wh at the site: 0.25 / 0.0004.
    const cell = cellOf({ energyEndMJ: "900000005", allocatedSec: "1800", smActiveMilliSec: "900000" });
    expect(cell).to.include({ kind: "used", useBps: 5000, activityBps: 2500, energyWh: 250, perMWh: 625 });
    expect(cellOf({ allocatedSec: "1800" }).perMWh).to.equal(undefined);
  });

  it("score a GPU at 6 % of compute below one at 70 %, and one without the metric not at all", () => {
    const at = (percent: number, energyWh: number, flagsBitmap = 0) => {
      const hour = { smActiveMilliSec: String(percent * 36_000), energyEndMJ: String(energyWh * 3_600_000 + 5) };
      return cellOf({ ...hour, allocatedSec: "3600", flagsBitmap }).perMWh;
    };
    expect([at(0, 100), at(6, 150), at(70, 500)]).to.deep.equal([0, 250, 875]);
    expect([at(0, 100, FLAG_SM_UNKNOWN), at(70, 0)]).to.deep.equal([undefined, undefined]);
  });

  it("do not look better because GPUs are silent", () => {
    expect(lotCell(LOT)).to.include({ kind: "absent", useBps: 5000, activityBps: 2500, perMWh: 625 });
    expect(measuresOf({ ...LOT, reportingCount: 0 })).to.deep.equal({});
  });

  it("are no failure while no report names their lot, but are one once a reading is due", () => {
    const silent = { ...LOT, reportingCount: 0 };
    const kindsOf = (lot: LotUse) => [
      ...new Set([lotCell(lot), ...traysOf(lot, undefined).flat()].map(({ kind }) => kind)),
    ];
    for (const doubt of [null, "Unattested"] as const) {
      expect(kindsOf({ ...silent, doubt, newGpuCount: 4 })).to.deep.equal(["early"]);
      expect(kindsOf({ ...silent, doubt })).to.deep.equal(["absent"]);
    }
    expect(kindsOf({ ...silent, doubt: "Frozen", newGpuCount: 4 })).to.deep.equal(["doubted"]);
    expect([2, 1].map((newGpuCount) => hasSilentGpus({ ...LOT, newGpuCount }))).to.deep.equal([false, true]);
  });

  it("stand by host, and lead to the proof of a reading or of its absence", () => {
    const trays = traysOf(LOT, [leaf({}), leaf({ deviceIndex: 2, deviceId: "0xcd" }, "2")]);
    const links = trays.map((tray) => tray.map((cell) => proofHref(cell, "10").replace("/audit?lot=7&epoch=10&", "")));
    expect(links).to.deep.equal([["device=0xab"], ["absent=1", "absent=3"], ["device=0xcd"]]);
  });

  it("leave out a neighbouring lot, and do not take an answer that was cut short for absence", () => {
    const lines = [{ lotId: "7" }, leaf({}, "9", "6"), leaf({}), leaf({ deviceIndex: 1 })].map((line) =>
      JSON.stringify(line),
    );
    expect(leavesIn(lines.join("\n"), LOT).map(({ nodeId }) => nodeId)).to.deep.equal(["1", "1"]);
    expect(() => leavesIn(lines.slice(0, -1).join("\n"), LOT)).to.throw("incomplete");
  });

  it("are stale two hours after their hour, whether the oracles or the chain stopped", () => {
    // Epoch 10 ends at 39,600.
    expect([
      isOverdue("10", "46800", 46_800),
      isOverdue("10", "46801", 0),
      isOverdue("10", "39700", 46_801),
    ]).to.deep.equal([false, true, true]);
  });
});
