import { expect } from "chai";

import type { LotDetail } from "../../../server/schemas/api.ts";
import { compareInventory, readInventory } from "../../../server/audit/inventory.ts";
import { doubledBoards } from "../../../server/audit/servedLots.ts";
import { FileFault } from "../../../server/protocol/files/text.ts";

const uuid = (n: number) => `GPU-12345678-ABCD-1234-1234-00000000000${n}`;
const boardsOf = (...names: string[]) => names.map((name) => ({ name, nodeId: 7n }));
const listOf = (...rows: string[]) => readInventory(Buffer.from(rows.join("\n")));

describe("an auditor's inventory", () => {
  it("is read as a spreadsheet saves it: UTF-16, a title, semicolons, lower case, a serial taken for a number", () => {
    const rows = [
      "Visit of hall 2",
      "Rack;Serial Number;GPU UUID",
      `A1;1654923000101,0;${uuid(1).toLowerCase()}`,
      ";;",
      'A2;"=""0654923000102""";',
    ];
    const listed = readInventory(Buffer.from(`\ufeff${rows.join("\r\n")}`, "utf16le"));
    expect(listed).to.deep.equal([
      { line: 3, names: ["1654923000101", uuid(1)] },
      { line: 5, names: ["0654923000102"] },
    ]);
  });

  it("is refused with its line and a remedy", () => {
    const faultOf = (...rows: string[]) => {
      try {
        return listOf(...rows);
      } catch (error) {
        return (error as FileFault).in("list.csv");
      }
    };
    expect(faultOf("rack,host", "A1,a")).to.equal("list.csv:1: the list needs the column uuid or serial, or both");
    expect(faultOf("serial", "1.65492E+12")).to.contain("list.csv:2: 1.65492E+12 is what a spreadsheet left");
    expect(faultOf("serial,rack", ",A1")).to.contain("list.csv:2: this row names no GPU");
    expect(faultOf("serial", "=1+1")).to.equal('list.csv:2: "=1+1" is neither a UUID nor a serial number');
    expect(faultOf("uuid")).to.contain("the list has no GPUs");
    expect(() => readInventory(Uint8Array.of(0x50, 0x4b, 3, 4))).to.throw(FileFault, "save it as CSV");
  });

  it("equals a lot in any order of its rows, by whichever name the lot registered", () => {
    const listed = listOf("uuid,serial", `${uuid(2)},SERIAL-2`, `${uuid(1)},SERIAL-1`);
    const compared = compareInventory(listed, boardsOf(uuid(1), "SERIAL-2"));
    expect(compared).to.deep.equal({ foundCount: 2, differences: [], lacksUuids: false });
  });

  it("names each board that differs", () => {
    const listed = listOf("uuid,serial", `${uuid(1)},SERIAL-1`, `${uuid(2)},`, `${uuid(2)},`, `${uuid(4)},`);
    const registered = boardsOf(uuid(1), uuid(2), uuid(3), "SERIAL-1");
    const { foundCount, differences } = compareInventory(listed, registered, [
      { lotId: 9n, boards: boardsOf(uuid(2)) },
    ]);
    expect(foundCount).to.equal(2);
    expect(differences).to.deep.equal([
      { kind: "repeated", name: uuid(2), line: 4, firstLine: 3 },
      { kind: "missing", name: uuid(3), deviceIndex: 2, nodeId: 7n },
      { kind: "registeredTwice", name: "SERIAL-1", line: 2, deviceIndex: 3 },
      { kind: "extra", name: uuid(4), line: 5 },
      { kind: "elsewhere", name: uuid(2), line: 3, lotId: 9n },
    ]);
  });

  it("says so if it has only serials and the lot only UUIDs", () => {
    expect(compareInventory(listOf("serial", "SERIAL-1"), boardsOf(uuid(1)))).to.include({
      foundCount: 0,
      lacksUuids: true,
    });
  });
});

describe("boards that are registered twice", () => {
  it("are counted for each pair of lots, and paired with the attested lot, against which a copy can be proven", () => {
    const lotOf = (id: number, evidenceClass: number, ...names: string[]) => ({
      lotId: BigInt(id),
      lot: { lotId: String(id), evidenceClass } as LotDetail,
      boards: boardsOf(...names),
    });
    const lots = [lotOf(1, 0, uuid(1)), lotOf(2, 0, uuid(3), uuid(2), uuid(1)), lotOf(3, 1, uuid(1), uuid(2))];
    const found = doubledBoards(lots).map(({ boardCount, places }) => [
      boardCount,
      ...places.map(({ lot, deviceIndex }) => `${lot.lotId}/${deviceIndex}`),
    ]);
    expect(found).to.deep.equal([
      [1, "3/0", "1/0"],
      [2, "3/1", "2/1"],
    ]);
  });
});
