import { expect } from "chai";
import { concat } from "ethers";
import { nodeKeyOf } from "../../world/cast.ts";
import { madeUpUuid } from "../../world/exporter.ts";
import { readListFile, readListFiles } from "../../web/pages/operator/register/readList.ts";
import { stepsOfLot } from "../../web/pages/operator/way/steps.ts";

const file = (name: string, lines: string[], encoding: BufferEncoding = "utf8") => ({
  name,
  bytes: Buffer.from(lines.map((line) => `${line}\r\n`).join(""), encoding),
});
const enrolled = (host: string, boards: string[]) => {
  const { x, y } = nodeKeyOf("way", host);
  const rows = boards.map((board) => `${madeUpUuid(board).toUpperCase()},,${host},${concat([x, y])}`);
  return file(`${host}.csv`, ["uuid,serial,hostname,node_point", ...rows]);
};
const [a, b] = [enrolled("a", ["1", "2"]), enrolled("b", ["3"])];
const rows = ["1", "2", "3"].map((board) => `NVIDIA L4, [N/A], ${madeUpUuid(board)}, 23034 MiB`);
const smi = file("all.csv", ["\ufeffname, serial, uuid, memory.total [MiB]", ...rows], "utf16le");
const read = (...files: (typeof a)[]) => readListFiles(files, new Map());

describe("portal: an operator's way", () => {
  describe("several files", () => {
    it("are the list that they would be as one file, in whatever order they are dropped", () => {
      const { identityRoot } = readListFile(Buffer.concat([a.bytes, b.bytes]), new Map());
      expect(read(b, smi, a)).to.deep.include({ identityRoot, faultCount: 0, modelNames: ["NVIDIA L4"] });
    });

    it("name an exported GPU whose host is not enrolled", () => {
      const { faults } = read(a, smi);
      expect(faults).to.have.length(1);
      expect(faults[0]).to.include({ file: "all.csv", line: 4, code: "DeviceList_NotEnrolled" });
    });

    it("pass over an exported display card, unless it is enrolled", () => {
      const card = file("card.csv", ["name,uuid", `NVIDIA DGX Display,${madeUpUuid("3")}`]);
      expect(read(a, card).faults).to.deep.equal([]);
      expect(read(a, b, card).faults[0]).to.include({ file: "card.csv", line: 2, code: "DeviceList_NotGpu" });
    });

    it("name both places of a repeated board, and the empty file of an enrolment that failed", () => {
      const { faults } = read(a, b, enrolled("c", ["4", "3"]), file("d.csv", []));
      expect(faults.map((one) => `${one.file} ${one.line} ${one.code}`)).to.deep.equal([
        "c.csv 3 DeviceList_Doubled",
        "d.csv 1 DeviceList_BadHeader",
      ]);
      expect(faults[0]!.what).to.contain("in line 2 of b.csv");
    });
  });

  it("is not finished without the identities, or before every host has reported", () => {
    expect(stepsOfLot({ evidenceClass: 0, lienHolder: null }, { isMet: true }, [])).to.include({
      register: "open",
      reading: "later",
    });
    const readingOf = (lastEpoch: string | null) =>
      stepsOfLot({ evidenceClass: 1, lienHolder: null }, { isMet: true }, [{ lastEpoch: "7" }, { lastEpoch }]).reading;
    expect([readingOf(null), readingOf("7")]).to.deep.equal(["open", "done"]);
  });

  it("asks for a missing deposit only once the lot is pledged", () => {
    const states = [null, "0x1"].map(
      (lienHolder) => stepsOfLot({ evidenceClass: 2, lienHolder }, { isMet: false }, []).bond,
    );
    expect(states).to.deep.equal(["optional", "open"]);
  });
});
