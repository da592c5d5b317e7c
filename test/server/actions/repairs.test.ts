import { expect } from "chai";

import { compareLists, warnOfNames } from "../../../server/actions/operator/repairs.ts";
import { withNames } from "../../../server/protocol/hardware/addedNames.ts";
import { keepRows, listHostedGpus } from "../../../server/protocol/hardware/keptRows.ts";
import { DeviceListReader } from "../../../server/protocol/telemetry/deviceList.ts";
import { textOfPoint } from "../../../server/protocol/telemetry/nodePoint.ts";
import { nodeKeyOf } from "../../../world/cast.ts";

const uuidOf = (gpu: string) => `GPU-5A5A5A5A-1111-4222-8333-00000000000${gpu}`;
const serialOf = (gpu: string) => `SERIAL-${gpu}`;

/** A list from a text such as "a1 b2", in which GPU 1 is in host a, and GPU 2 in host b. */
function makeList(text: string, columns = ["uuid"], findSerial = serialOf) {
  const reader = new DeviceListReader({ pointOfFile: () => expect.fail("no key is in a file") });
  reader.take([...columns, "hostname", "node_point"], 1);
  for (const [row, [host = "", gpu = ""]] of text.split(" ").entries()) {
    const names = columns.map((kind) => (kind === "uuid" ? uuidOf(gpu) : findSerial(gpu)));
    reader.take([...names, host, textOfPoint(nodeKeyOf("repairs", host))], row + 2);
  }
  const list = reader.end();
  expect(list.faults).to.deep.equal([]);
  return list;
}

const makeGpus = (...given: Parameters<typeof makeList>) => listHostedGpus(makeList(...given));
const BOTH = ["uuid", "serial"];

describe("a lot's new list", () => {
  describe("is arranged like the registered one", () => {
    it("with each known GPU in its row, and a new one in a free row of its host", () => {
      const list = keepRows(makeList("b8 b4 a2 a9"), makeGpus("a1 a2 b3 b4"));
      expect(list.identityRoot).to.equal(makeList("a9 a2 b8 b4").identityRoot);
      expect([...list.lines]).to.deep.equal([5, 4, 2, 3]);
      const moved = keepRows(makeList("c9 c3 a2 a1"), makeGpus("a1 a2 b3 b4"));
      expect(moved.identityRoot).to.equal(makeList("a1 a2 c3 c9").identityRoot);
    });

    it("under the registered names, whichever the file has, and forgets no other name", () => {
      const bySerial = makeList("a1 a2", ["serial"]);
      const named = listHostedGpus(bySerial).map((gpu, row) => ({ ...gpu, uuid: uuidOf(String(row + 1)) }));
      for (const [before, columns, root] of [
        [listHostedGpus(bySerial), BOTH, bySerial.identityRoot],
        [named, ["serial"], bySerial.identityRoot],
        [named, ["uuid"], bySerial.identityRoot],
        [makeGpus("a1 a2", BOTH), ["serial"], makeList("a1 a2").identityRoot],
      ] as const) {
        const list = keepRows(makeList("a2 a1", [...columns]), before);
        expect(list).to.include({ identityRoot: root, withoutUuidCount: 0 });
        const stored = withNames(
          list.names.map((name) => ({ name, nodeId: 1n })),
          list,
          1n,
        );
        expect(stored[0]).to.include({ uuid: uuidOf("1"), serial: serialOf("1") });
      }
    });

    it("but takes another UUID for another GPU, also with the same serial", () => {
      const serial = () => "MODULE-1";
      const ofModule = keepRows(makeList("a9 a1", BOTH, serial), makeGpus("a1 a2", BOTH, serial));
      expect(ofModule.names).to.deep.equal([uuidOf("1"), uuidOf("9")]);
      expect(keepRows(makeList("a9", BOTH, serial), makeGpus("a1", BOTH, serial)).names).to.deep.equal([uuidOf("9")]);
    });
  });

  describe("is compared with the registered one", () => {
    const compare = (text: string) => compareLists(makeGpus("a1 a2 a3 b4 b5 b6"), makeGpus(text));

    it("and names the GPU that must leave its host first", () => {
      for (const text of ["a9 a2 a3 b4 b5 b6", "b1 a2 a3 b4 b5 b6"]) {
        expect(compare(text)).to.include({ reportingCount: 5, riskedCount: 2 });
        expect(compare(text).leaving.map(({ name }) => name)).to.deep.equal([uuidOf("1")]);
      }
    });

    it("and stops all GPUs of a host with a new key, or with a GPU in another row", () => {
      expect(compare("a1 a2 a3 c4 c5 c6")).to.deep.include({ reportingCount: 3, leaving: [], added: [] });
      expect(compare("a1 a2 a3 c4 c5 c6").moved).to.have.length(3);
      expect(compare("a2 a1 a3 b4 b5 b6")).to.include({ reportingCount: 3, stoppedCount: 3 });
    });

    it("and warns of a new GPU without the name that the lot's exporter shows", () => {
      const warn = (model: string, before: string[], added: string[]) =>
        warnOfNames(makeGpus("a1", before), makeGpus("a9", added), model)
          .map(({ en }) => en)
          .join();
      expect(warn("NVIDIA H100", ["uuid"], ["serial"])).to.contain(
        "known by their UUID, which is missing for SERIAL-9",
      );
      expect(warn("NVIDIA H100", BOTH, ["uuid"])).to.equal("");
      expect(warn("AMD Instinct MI300X", BOTH, ["uuid"])).to.contain("known by their serial number");
      expect(warn("AMD Instinct MI300X", ["serial"], BOTH)).to.contain("Give the serial number alone");
      expect(warn("AMD Instinct MI300X", ["uuid"], ["uuid"])).to.equal("");
    });
  });
});
